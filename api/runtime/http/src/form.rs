//! A strict `application/x-www-form-urlencoded` parser.

use crate::limits::{MAX_PARAMETER_NAME, MAX_PARAMETERS};

/// Parameters that may occur more than once (RFC 8707 §2, RFC 8693 §2.1).
const REPEATABLE: [&str; 2] = ["resource", "audience"];
/// The multi-line fields of our own pages, in addition to all fields whose name starts with [`MULTILINE_PREFIX`].
const MULTILINE_FIELDS: [&str; 3] = ["notes", "reason", "address"];
/// The name prefix of all other multi-line fields. It may be preceded by `was-`.
const MULTILINE_PREFIX: &str = "lines-";

/// An error from parsing a form.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FormError {
    /// A `%` without two hexadecimal digits.
    #[error("malformed percent-encoding")]
    InvalidEncoding,
    /// A name or value that is not UTF-8.
    #[error("a parameter is not UTF-8")]
    NotUtf8,
    /// A name or value with a control character.
    #[error("a parameter contains a control character")]
    ControlCharacter,
    /// A parameter that occurs twice.
    #[error("a parameter is repeated")]
    RepeatedParameter,
    /// There are too many parameters, or a name is too long.
    #[error("too many parameters, or a parameter name is too long")]
    LimitExceeded,
    /// A malformed `multipart/form-data` body.
    #[error("malformed multipart/form-data")]
    InvalidMultipart,
}

/// The parameters of a form, in order. A parameter without a value is treated as omitted (RFC 6749 §3.2).
///
/// It may contain secrets, so it cannot be printed.
#[derive(Clone, Default)]
pub struct Form(Vec<(String, String)>);

impl Form {
    /// Parses a body, or the query of a URI.
    ///
    /// # Errors
    /// See [`FormError`].
    pub fn parse(body: &[u8]) -> Result<Self, FormError> {
        Self::from_pairs(parse_pairs(body)?)
    }

    /// Validates parameters as they were sent, and builds a form from them.
    pub(crate) fn from_pairs(mut pairs: Vec<(String, String)>) -> Result<Self, FormError> {
        // A workload's token is often read from a file that ends with a newline.
        for (_, token) in pairs.iter_mut().filter(|(name, _)| name == "client_assertion") {
            token.truncate(token.trim_end_matches(['\r', '\n']).len());
        }
        let is_multiline = |name: &str| {
            let name = name.strip_prefix("was-").unwrap_or(name);
            MULTILINE_FIELDS.contains(&name) || name.starts_with(MULTILINE_PREFIX)
        };
        let is_spacing = |name: &str, c: char| matches!(c, '\r' | '\n' | '\t') && is_multiline(name);
        let has_control = |(name, value): &(String, String)| {
            name.chars().any(char::is_control) || value.chars().any(|c| c.is_control() && !is_spacing(name, c))
        };
        if pairs.iter().any(has_control) {
            return Err(FormError::ControlCharacter);
        }
        let is_repeated = |index: usize, name: &str| pairs.iter().take(index).any(|(earlier, _)| earlier == name);
        let mut names = pairs.iter().enumerate();
        if names.any(|(index, (name, _))| !REPEATABLE.contains(&name.as_str()) && is_repeated(index, name)) {
            return Err(FormError::RepeatedParameter);
        }
        pairs.retain(|(_, value)| !value.is_empty());
        Ok(Self(pairs))
    }

    /// Builds a form from these parameters without validating them.
    #[must_use]
    pub const fn from_pairs_unchecked(parameters: Vec<(String, String)>) -> Self {
        Self(parameters)
    }

    /// Returns the value of a parameter, or the first value if it is repeated.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// Returns every value of a parameter.
    #[must_use]
    pub fn get_all(&self, name: &str) -> Vec<&str> {
        self.0.iter().filter(|(key, _)| key == name).map(|(_, value)| value.as_str()).collect()
    }

    /// Returns all parameters that were sent with a value, in order.
    #[must_use]
    pub fn parameters(&self) -> &[(String, String)] {
        &self.0
    }

    /// Returns whether a parameter was sent with a value.
    #[must_use]
    pub fn has(&self, name: &str) -> bool {
        self.get(name).is_some()
    }
}

/// Parses the parameters exactly as sent, including repeated and empty ones and those with control characters. For
/// endpoints that handle such parameters themselves.
///
/// # Errors
/// See [`FormError`]; never [`FormError::RepeatedParameter`] nor [`FormError::ControlCharacter`].
pub fn parse_pairs(body: &[u8]) -> Result<Vec<(String, String)>, FormError> {
    let mut pairs: Vec<(String, String)> = Vec::new();
    for pair in body.split(|byte| *byte == b'&').filter(|pair| !pair.is_empty()) {
        let mut halves = pair.splitn(2, |byte| *byte == b'=');
        let name = decode_utf8(halves.next().unwrap_or_default())?;
        let value = decode_utf8(halves.next().unwrap_or_default())?;
        if pairs.len() == MAX_PARAMETERS || name.len() > MAX_PARAMETER_NAME {
            return Err(FormError::LimitExceeded);
        }
        pairs.push((name, value));
    }
    Ok(pairs)
}

fn decode_utf8(encoded: &[u8]) -> Result<String, FormError> {
    String::from_utf8(decode(encoded)?).map_err(|_| FormError::NotUtf8)
}

/// Decodes form encoding: `+` is a space, and `%41` an `A`. RFC 6749 §2.3.1 also uses this encoding inside Basic
/// credentials.
///
/// # Errors
/// [`FormError::InvalidEncoding`].
pub(crate) fn decode(encoded: &[u8]) -> Result<Vec<u8>, FormError> {
    // Tokens are long and have nothing to decode.
    if !encoded.contains(&b'%') && !encoded.contains(&b'+') {
        return Ok(encoded.to_vec());
    }
    let mut out = Vec::with_capacity(encoded.len());
    let mut rest = encoded;
    while let [first, tail @ ..] = rest {
        rest = match (first, tail) {
            (b'+', _) => {
                out.push(b' ');
                tail
            }
            (b'%', [high, low, tail @ ..]) => {
                let digits = [*high, *low].map(|digit| char::from(digit).to_digit(16));
                let [Some(high), Some(low)] = digits else { return Err(FormError::InvalidEncoding) };
                out.push(u8::try_from(high * 16 + low).map_err(|_| FormError::InvalidEncoding)?);
                tail
            }
            (b'%', _) => return Err(FormError::InvalidEncoding),
            (byte, _) => {
                out.push(*byte);
                tail
            }
        };
    }
    Ok(out)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn parameters_are_decoded() {
        let form = Form::parse(b"a=1+2%2B3&b=%C3%A9&empty=&flag&resource=x&resource=y&=z").unwrap();
        assert_eq!(form.get("a"), Some("1 2+3"));
        assert_eq!(form.get("b"), Some("\u{e9}"));
        assert!(!form.has("empty") && !form.has("flag"));
        assert_eq!(form.get_all("resource"), ["x", "y"]);
        assert_eq!(Form::parse(b"notes=a%0D%0Ab").unwrap().get("notes"), Some("a\r\nb"));
        assert!(Form::parse(b"was-address=a%0D%0Ab&was-lines-uris=a%0Ab").is_ok());
        assert_eq!(Form::parse(b"lines-people=a%09b").unwrap().get("lines-people"), Some("a\tb"));
    }

    #[test]
    fn malformed_forms_are_rejected() {
        let repeated_parameter = "a=1&".repeat(2);
        let too_many: String = (0..=MAX_PARAMETERS).map(|n| format!("p{n}=1")).collect::<Vec<_>>().join("&");
        let long_name_form = format!("{}=1", "n".repeat(MAX_PARAMETER_NAME + 1));
        let table: [(&[u8], FormError); 17] = [
            (b"a=%", FormError::InvalidEncoding),
            (b"a=%4", FormError::InvalidEncoding),
            (b"a=%zz", FormError::InvalidEncoding),
            (b"a=%+1", FormError::InvalidEncoding),
            (b"a=%FF", FormError::NotUtf8),
            (b"a=%C0%AF", FormError::NotUtf8),
            (b"a=%ED%A0%80", FormError::NotUtf8),
            (b"a=\xff", FormError::NotUtf8),
            (b"a=%00", FormError::ControlCharacter),
            (b"a%0A=1", FormError::ControlCharacter),
            (b"a=1%0A", FormError::ControlCharacter),
            (b"notes=%1B", FormError::ControlCharacter),
            (b"a=%7F", FormError::ControlCharacter),
            (repeated_parameter.as_bytes(), FormError::RepeatedParameter),
            (b"scope=&scope=x", FormError::RepeatedParameter),
            (too_many.as_bytes(), FormError::LimitExceeded),
            (long_name_form.as_bytes(), FormError::LimitExceeded),
        ];
        for (body, error) in table {
            assert_eq!(Form::parse(body).err(), Some(error), "{}", String::from_utf8_lossy(body));
        }
    }

    proptest! {
        #[test]
        fn no_body_panics(body: Vec<u8>) {
            let _ = Form::parse(&body);
        }

        #[test]
        fn encoded_values_come_back(value in "[^\\p{Cc}]{1,40}") {
            let encoded: String = value.bytes().map(|byte| format!("%{byte:02X}")).collect::<Vec<_>>().concat();
            let form = Form::parse(format!("v={encoded}").as_bytes()).unwrap();
            prop_assert_eq!(form.get("v"), Some(value.as_str()));
        }
    }
}
