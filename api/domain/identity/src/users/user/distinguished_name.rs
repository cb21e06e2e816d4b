//! Distinguished names of X.509 subjects and issuers, in the form of RFC 2253.
//!
//! [`X500Name`] cannot replace this parser, because it accepts escapes and characters that are rejected here, and
//! decodes `#` values that the stored form keeps as written.

use aws_lc_rs::digest::{SHA256, digest};
use data_encoding::{BASE64_NOPAD, HEXLOWER};
use woad_attribute_certificates::X500Name;
use x509_parser::der_parser::asn1_rs::{Any, Tag, ToDer};
use x509_parser::prelude::X509Name;

/// The maximum number of bytes in a name, which is more than any CA issues.
const MAX_NAME_BYTES: usize = 1024;
/// The keywords of RFC 2253 and their object IDs. Any other attribute is written as its object ID.
const KEYWORDS: [(&str, &str); 9] = [
    ("CN", "2.5.4.3"),
    ("L", "2.5.4.7"),
    ("ST", "2.5.4.8"),
    ("O", "2.5.4.10"),
    ("OU", "2.5.4.11"),
    ("C", "2.5.4.6"),
    ("STREET", "2.5.4.9"),
    ("DC", "0.9.2342.19200300.100.1.25"),
    ("UID", "0.9.2342.19200300.100.1.1"),
];

/// The keywords that other software uses for the email address attribute, for which RFC 2253 has none.
const EMAIL_KEYWORDS: [&str; 3] = ["EMAILADDRESS", "EMAIL", "E"];
const EMAIL: &str = "1.2.840.113549.1.9.1";

/// A distinguished name in canonical form: RFC 2253, without spaces around separators.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DistinguishedName(String);

/// The error for text that is not a distinguished name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a distinguished name, such as CN=Mira,O=Lab,C=IT or /C=IT/O=Lab/CN=Mira")]
pub struct InvalidDnError;

/// The value of an attribute.
enum AttributeValue {
    Text(String),
    /// The value's DER encoding, in hexadecimal.
    Der(String),
}

impl DistinguishedName {
    /// Parses a name and converts it to canonical form.
    ///
    /// # Errors
    /// When the text is empty, too long, or not in the form of RFC 2253.
    pub fn parse(text: &str) -> Result<Self, InvalidDnError> {
        Self::canonicalise(text, |_, der| der)
    }

    /// Parses a name and converts it to canonical form. `map_der` is applied to each DER-encoded value, and also
    /// receives its attribute type.
    fn canonicalise(text: &str, map_der: fn(&str, String) -> String) -> Result<Self, InvalidDnError> {
        if text.len() > MAX_NAME_BYTES || crate::text::validate(text, 1, MAX_NAME_BYTES).is_err() {
            return Err(InvalidDnError);
        }
        let mut out = String::new();
        let mut rest = text;
        loop {
            let (key, after_key) = rest.split_once('=').ok_or(InvalidDnError)?;
            let (value, separator, after_value) = parse_value(after_key)?;
            let key = canonical_keyword(key.trim_matches(' '))?;
            match value {
                AttributeValue::Text(text) if key == EMAIL => write_attribute(&mut out, &key, &encode_email(&text)?),
                AttributeValue::Der(der) => write_attribute(&mut out, &key, &AttributeValue::Der(map_der(&key, der))),
                value @ AttributeValue::Text(_) => write_attribute(&mut out, &key, &value),
            }
            match separator {
                None if out.len() > MAX_NAME_BYTES => return Err(InvalidDnError),
                None => return Ok(Self(out)),
                Some(separator) => out.push(separator),
            }
            rest = after_value;
        }
    }

    /// Parses a name as users supply it. Besides RFC 2253, it accepts OpenSSL's form, `/C=IT/O=Lab/CN=Mira`, and
    /// keywords that RFC 2253 lacks, such as `postalCode`.
    ///
    /// # Errors
    /// When the text is in neither form.
    pub fn parse_lenient(text: &str) -> Result<Self, InvalidDnError> {
        if text.len() > MAX_NAME_BYTES {
            return Err(InvalidDnError);
        }
        Self::parse(text).or_else(|_| Self::parse(&X500Name::parse(text).map_err(|_| InvalidDnError)?.to_rfc2253()))
    }

    /// Converts a name from an X.509 certificate.
    ///
    /// # Errors
    /// When the name is empty or too long.
    pub fn from_x509(name: &X509Name<'_>) -> Result<Self, InvalidDnError> {
        let mut out = String::new();
        let rdns: Vec<_> = name.iter_rdn().collect();
        for (position, rdn) in rdns.into_iter().rev().enumerate() {
            for (part, attribute) in rdn.iter().enumerate() {
                if part > 0 {
                    out.push('+');
                } else if position > 0 {
                    out.push(',');
                }
                let id = attribute.attr_type().to_id_string();
                let known_keyword = KEYWORDS.iter().find(|(_, oid)| *oid == id);
                match (known_keyword, decode_string(attribute.attr_value())) {
                    (Some((keyword, _)), Some(text)) => write_attribute(&mut out, keyword, &AttributeValue::Text(text)),
                    (Some((keyword, _)), None) => {
                        write_attribute(&mut out, keyword, &encode_der(attribute.attr_value())?);
                    }
                    // Reject an invalid attribute type here too, as parsing text would.
                    (None, _) => {
                        write_attribute(&mut out, &canonical_keyword(&id)?, &encode_der(attribute.attr_value())?);
                    }
                }
            }
        }
        if out.is_empty() || out.len() > MAX_NAME_BYTES || crate::text::validate(&out, 1, MAX_NAME_BYTES).is_err() {
            return Err(InvalidDnError);
        }
        Ok(Self(out))
    }

    /// Returns the name in canonical form.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the name in OpenSSL's form, which grid users are familiar with: `/C=IT/O=Lab/CN=Mira`, with readable
    /// characters.
    #[must_use]
    pub fn to_openssl_form(&self) -> String {
        X500Name::parse(&self.0).map_or_else(|_| self.0.clone(), |name| name.to_string())
    }

    /// Returns a hash that is the same for names that differ only in letter case, as sites that map users by subject
    /// may not tell them apart. It is an index key, so it must never change.
    #[must_use]
    pub fn caseless_key(&self) -> String {
        // RFC 2253 writes some values, such as email addresses, in hexadecimal, where their case could not be folded.
        let folded = crate::text::fold::word(&self.to_openssl_form());
        BASE64_NOPAD.encode(digest(&SHA256, folded.as_bytes()).as_ref())
    }

    /// Returns the name with the ASN.1 string types that most CAs use. An attribute without an RFC 2253 keyword has its
    /// value written as DER, so the same text would otherwise differ between a `PrintableString` and a `UTF8String`.
    #[must_use]
    pub fn normalised(&self) -> Self {
        let has_der = self.0.contains("=#");
        if has_der {
            Self::canonicalise(&self.0, normalise_string_tag).unwrap_or_else(|_| self.clone())
        } else {
            self.clone()
        }
    }
}

/// Rewrites a hexadecimal DER string with the tag that most CAs use for this attribute. Text that is not ASCII, or is
/// longer than 127 bytes, is unchanged.
fn normalise_string_tag(key: &str, hex: String) -> String {
    let normal = match key {
        EMAIL => Tag::Ia5String,
        // Serial number and DN qualifier.
        "2.5.4.5" | "2.5.4.46" => Tag::PrintableString,
        _ => Tag::Utf8String,
    };
    let strings = [Tag::Ia5String, Tag::PrintableString, Tag::Utf8String, Tag::T61String];
    match HEXLOWER.decode(hex.as_bytes()).as_deref() {
        Ok([tag, length, text @ ..])
            if strings.iter().any(|string| string.0 == u32::from(*tag))
                && usize::from(*length) == text.len()
                && text.len() < 0x80
                && text.is_ascii() =>
        {
            let tag = u8::try_from(normal.0).unwrap_or(*tag);
            HEXLOWER.encode(&[&[tag, *length], text].concat())
        }
        _ => hex,
    }
}

impl From<DistinguishedName> for String {
    fn from(name: DistinguishedName) -> Self {
        name.0
    }
}

fn decode_string(value: &Any<'_>) -> Option<String> {
    match value.tag() {
        Tag::PrintableString | Tag::Utf8String | Tag::Ia5String | Tag::NumericString => {
            std::str::from_utf8(value.data).ok().map(str::to_owned)
        }
        Tag::BmpString => {
            let units = value.data.as_chunks::<2>().0.iter().copied();
            let units: Vec<u16> = units.map(u16::from_be_bytes).collect();
            String::from_utf16(&units).ok()
        }
        // Each Latin-1 byte is the code point with the same number, and CAs use T.61 strings that way too.
        Tag::T61String => Some(value.data.iter().map(|byte| char::from(*byte)).collect()),
        _ => None,
    }
}

fn encode_der(value: &Any<'_>) -> Result<AttributeValue, InvalidDnError> {
    let bytes = value.to_der_vec().map_err(|_| InvalidDnError)?;
    Ok(AttributeValue::Der(HEXLOWER.encode(&bytes)))
}

/// Encodes an email address as certificates hold it: as an IA5 string.
fn encode_email(text: &str) -> Result<AttributeValue, InvalidDnError> {
    let length =
        u8::try_from(text.len()).ok().filter(|length| *length < 0x80 && text.is_ascii()).ok_or(InvalidDnError)?;
    Ok(AttributeValue::Der(HEXLOWER.encode(&[&[0x16, length], text.as_bytes()].concat())))
}

/// Returns an attribute type as an upper-case keyword, or as an object ID if it has no keyword.
fn canonical_keyword(key: &str) -> Result<String, InvalidDnError> {
    let upper = key.to_ascii_uppercase();
    let id = upper.strip_prefix("OID.").unwrap_or(&upper);
    if let Some((keyword, _)) = KEYWORDS.iter().find(|(keyword, oid)| *keyword == upper || *oid == id) {
        return Ok((*keyword).to_owned());
    }
    if EMAIL_KEYWORDS.contains(&id) {
        return Ok(EMAIL.to_owned());
    }
    let is_number = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    let numbers = id.split('.').all(|part| is_number(part) && (part == "0" || !part.starts_with('0')));
    if numbers && id.contains('.') { Ok(id.to_owned()) } else { Err(InvalidDnError) }
}

/// Parses a value. Returns it with the separator that follows it and the remaining text.
fn parse_value(text: &str) -> Result<(AttributeValue, Option<char>, &str), InvalidDnError> {
    let text = text.trim_start_matches(' ');
    let end = find_value_end(text)?;
    let (raw, rest) = text.split_at_checked(end).ok_or(InvalidDnError)?;
    let mut after = rest.chars();
    // RFC 2253 treats a semicolon as a comma.
    let separator = after.next().map(|c| if c == ';' { ',' } else { c });
    let value = if let Some(hex) = raw.trim_matches(' ').strip_prefix('#') {
        let digits = hex.len() % 2 == 0 && !hex.is_empty() && hex.bytes().all(|byte| byte.is_ascii_hexdigit());
        if !digits {
            return Err(InvalidDnError);
        }
        AttributeValue::Der(hex.to_ascii_lowercase())
    } else {
        AttributeValue::Text(unescape(raw)?)
    };
    Ok((value, separator, after.as_str()))
}

/// Returns the offset of the first separator that is neither escaped nor quoted, or the text's length if there is none.
fn find_value_end(text: &str) -> Result<usize, InvalidDnError> {
    let mut escaped = false;
    let mut quoted = false;
    for (position, c) in text.char_indices() {
        match c {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' => quoted = !quoted,
            ',' | ';' | '+' if !quoted => return Ok(position),
            _ => {}
        }
    }
    if escaped || quoted { Err(InvalidDnError) } else { Ok(text.len()) }
}

fn unescape(raw: &str) -> Result<String, InvalidDnError> {
    let quoted = raw.trim_matches(' ').strip_prefix('"').and_then(|text| text.strip_suffix('"'));
    let text = quoted.unwrap_or_else(|| raw.trim_start_matches(' '));
    let mut out: Vec<u8> = Vec::new();
    // The length of the value without insignificant trailing spaces.
    let mut kept_len = 0;
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        if c == '\\' {
            let next = chars.next().ok_or(InvalidDnError)?;
            if let Some(high) = next.to_digit(16) {
                let low = chars.next().and_then(|c| c.to_digit(16)).ok_or(InvalidDnError)?;
                out.push(u8::try_from(high * 16 + low).map_err(|_| InvalidDnError)?);
            } else if r#",=+<>#;\" "#.contains(next) {
                out.push(u8::try_from(next).map_err(|_| InvalidDnError)?);
            } else {
                return Err(InvalidDnError);
            }
            kept_len = out.len();
        } else if c == '"' || (quoted.is_none() && matches!(c, '<' | '>')) {
            return Err(InvalidDnError);
        } else {
            out.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes());
            if c != ' ' || quoted.is_some() {
                kept_len = out.len();
            }
        }
    }
    out.truncate(kept_len);
    let text = String::from_utf8(out).map_err(|_| InvalidDnError)?;
    // An escape may have introduced a character that the check of the whole name did not see.
    if text.is_empty() || crate::text::validate(&text, 1, MAX_NAME_BYTES).is_ok() {
        Ok(text)
    } else {
        Err(InvalidDnError)
    }
}

fn write_attribute(out: &mut String, key: &str, value: &AttributeValue) {
    out.push_str(key);
    out.push('=');
    match value {
        AttributeValue::Der(hex) => {
            out.push('#');
            out.push_str(hex);
        }
        AttributeValue::Text(text) => {
            let last = text.chars().count().saturating_sub(1);
            for (position, c) in text.chars().enumerate() {
                let edge = (c == ' ' && (position == 0 || position == last)) || (c == '#' && position == 0);
                if edge || r#",+"\<>;"#.contains(c) {
                    out.push('\\');
                }
                out.push(c);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn parse_to_string(text: &str) -> Result<String, InvalidDnError> {
        DistinguishedName::parse(text).map(|name| name.0)
    }

    #[test]
    fn name_with_an_invalid_attribute_type_is_rejected() {
        use x509_parser::prelude::FromDer;
        // Each name has one attribute with a NULL value: one with an empty object ID, and one common name.
        for name in
            [&b"\x30\x08\x31\x06\x30\x04\x06\x00\x05\x00"[..], b"\x30\x0b\x31\x09\x30\x07\x06\x03\x55\x04\x03\x05\x00"]
        {
            let (_, parsed) = X509Name::from_der(name).unwrap();
            let is_known = name.contains(&0x55);
            assert_eq!(
                DistinguishedName::from_x509(&parsed).map(|name| name.0).ok().as_deref(),
                is_known.then_some("CN=#0500")
            );
        }
    }

    #[test]
    fn each_name_has_one_canonical_form() {
        for (input, expected) in [
            ("CN=Alice,O=Example,C=IT", "CN=Alice,O=Example,C=IT"),
            ("cn = Alice , o=Example; c=IT", "CN=Alice,O=Example,C=IT"),
            ("CN=Alice Liddell+UID=al,DC=example,DC=org", "CN=Alice Liddell+UID=al,DC=example,DC=org"),
            (r"CN=Liddell\, Alice", r"CN=Liddell\, Alice"),
            (r#"CN="Liddell, Alice""#, r"CN=Liddell\, Alice"),
            (r"CN=Liddell\2c Alice", r"CN=Liddell\, Alice"),
            (r"CN=Lu\C4\8Di\C4\87", "CN=Lučić"),
            (r"CN=\ x\ ", r"CN=\ x\ "),
            (r"CN=\#x", r"CN=\#x"),
            ("CN=Robot: a=b", "CN=Robot: a=b"),
            ("1.2.840.113549.1.9.1=#1603614062", "1.2.840.113549.1.9.1=#1603614062"),
            ("emailAddress=a@b", "1.2.840.113549.1.9.1=#1603614062"),
            ("oid.2.5.4.3=x", "CN=x"),
            ("CN=", "CN="),
        ] {
            assert_eq!(parse_to_string(input).as_deref(), Ok(expected), "{input}");
        }
    }

    #[test]
    fn names_are_parsed_in_common_spellings() {
        let read = |text: &str| DistinguishedName::parse_lenient(text).map(|name| name.0);
        let jana = "CN=Jana Nováčková,O=České učení,STREET=Dlouhá 15/3,ST=Praha\\, venkov,C=CZ";
        for (input, expected) in [
            (r"/C=CZ/ST=Praha, venkov/street=Dlouhá 15\/3/O=České učení/CN=Jana Nováčková", jana),
            (r"/c=CZ/st=Praha, venkov/Street=Dlouh\xC3\xA1 15/3/o=České učení/cn=Jana Nováčková", jana),
            (r"cn=Jana Nov\C3\A1\C4\8Dkov\C3\A1, o=České učení, street=Dlouhá 15/3, st=Praha\, venkov, c=CZ", jana),
            ("/DC=org/postalcode=10115/SN=Vogt/CN=M", "CN=M,2.5.4.4=#0c04566f6774,2.5.4.17=#0c053130313135,DC=org"),
            ("CN=M,sn=Vogt,postalCode=10115,DC=org", "CN=M,2.5.4.4=#0c04566f6774,2.5.4.17=#0c053130313135,DC=org"),
        ] {
            assert_eq!(read(input).as_deref(), Ok(expected), "{input}");
        }
        for bad in ["", "/", "Jana", "/CN", "/X=a", &format!("/CN={}", "x".repeat(MAX_NAME_BYTES))] {
            assert_eq!(read(bad), Err(InvalidDnError), "{bad:.40}");
        }
    }

    #[test]
    fn asn1_string_type_does_not_matter() {
        let normalise = |text: &str| DistinguishedName::parse(text).unwrap().normalised().0;
        // A postal code as PrintableString and as UTF8String, and an email address, which is always an IA5String.
        assert_eq!(normalise("CN=M,2.5.4.17=#13053130313135"), "CN=M,2.5.4.17=#0c053130313135");
        assert_eq!(normalise("CN=M,2.5.4.17=#0c053130313135"), "CN=M,2.5.4.17=#0c053130313135");
        assert_eq!(normalise("emailAddress=a@b"), "1.2.840.113549.1.9.1=#1603614062");
        assert_eq!(normalise("CN=M,2.5.4.5=#0c0137"), "CN=M,2.5.4.5=#130137");
        // Backslashes in a value are preserved, and so are values that are not strings.
        assert_eq!(normalise(r"CN=Bo\\x42,2.5.4.17=#130131"), r"CN=Bo\\x42,2.5.4.17=#0c0131");
        assert_eq!(normalise(r"CN=a\=#b,1.2.3=#0500"), r"CN=a=#b,1.2.3=#0500");
    }

    #[test]
    fn caseless_key_is_stable_and_ignores_only_case() {
        let key = |text: &str| DistinguishedName::parse_lenient(text).unwrap().caseless_key();
        let expected = "scQ/RhD51iQtKSa6ceqQL6yK9zA0AXMRfjX8dMXQpBs";
        assert_eq!(key("emailAddress=Z@Lab,CN=Žofie,C=CZ"), expected);
        assert_eq!(key("/C=cz/CN=žOFIE/emailAddress=z@lab"), expected);
        assert_ne!(key("/C=CZ/CN=Zofie/emailAddress=z@lab"), expected);
    }

    #[test]
    fn invalid_names_are_rejected() {
        for bad in [
            "",
            "Alice",
            "/C=IT/CN=Alice",
            "=x",
            "CN",
            "CN=a,",
            "CN=a,,O=b",
            r"CN=a\",
            r"CN=a\x",
            r#"CN="a"#,
            "CN=#zz",
            "CN=#1",
            "X=a",
            "1=a",
            "1..2=a",
            "01.2=a",
            "CN=a\nb",
            "CN=a\0",
            r"CN=a\00",
            r"CN=a\0a",
            r"CN=\ff",
            "CN=<a>",
            "CN=a\u{202e}b",
            &format!("CN={}", "x".repeat(MAX_NAME_BYTES)),
        ] {
            assert_eq!(parse_to_string(bad), Err(InvalidDnError), "{bad:.40}");
        }
    }

    proptest! {
        #[test]
        fn any_text_is_a_canonical_name_or_rejected(
            text in prop_oneof![".{0,60}", r#"(CN|O|2\.5\.4\.3)=[a-z ,+;\\"\#<>=0-9]{0,12}(,[A-Z]{1,2}=[a-z\\ ]{0,6})?"#],
        ) {
            if let Ok(name) = DistinguishedName::parse(&text) {
                prop_assert_eq!(DistinguishedName::parse(name.as_str()), Ok(name.clone()));
            }
        }
    }
}
