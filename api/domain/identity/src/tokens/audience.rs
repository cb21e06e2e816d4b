//! The audience of a token, requested with `resource` (RFC 8707), `aud` or `audience`.

use url::Url;

/// Maximum number of audiences in one token, which bounds its size.
pub const MAX_AUDIENCES: usize = 32;
/// Maximum length of an audience, in bytes.
pub const MAX_AUDIENCE_LEN: usize = 1024;

/// The requested audiences, in order and without duplicates. Empty if none was requested.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Audience {
    values: Vec<String>,
    /// Whether later tokens of the same grant may have other audiences. This is the case with `aud` and `audience`, as
    /// in INDIGO IAM.
    open: bool,
}

/// The reason why an audience was rejected. All except [`AudienceError::Malformed`] are RFC 8707's `invalid_target`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AudienceError {
    /// A `resource` is not an absolute URI.
    #[error("Not a valid URI")]
    NotAUri,
    /// A `resource` has a query.
    #[error("The resource indicator contains a query component")]
    HasQuery,
    /// A `resource` has a fragment.
    #[error("The resource indicator contains a fragment component")]
    HasFragment,
    /// There are too many values, or a value is too long.
    #[error("too many audiences, or an audience is too long")]
    TooLarge,
    /// A value contains a character that is not allowed in an audience.
    #[error("audience contains a character that is not allowed")]
    Malformed,
}

impl Audience {
    /// Parses the first of the request parameters `resource`, `aud` and `audience` that is not empty. Each may be
    /// repeated, and each value is split at spaces.
    ///
    /// # Errors
    /// See [`AudienceError`]. A `resource` must be an absolute URI without query or fragment.
    pub fn from_params(resource: &[&str], aud: &[&str], audience: &[&str]) -> Result<Self, AudienceError> {
        let resource = Self::split_values(resource)?;
        for value in &resource {
            check_resource(value)?;
        }
        if !resource.is_empty() {
            return Ok(Self { values: resource, open: false });
        }
        let aud = Self::split_values(aud)?;
        let values = if aud.is_empty() { Self::split_values(audience)? } else { aud };
        Ok(Self { open: !values.is_empty(), values })
    }

    fn split_values(values: &[&str]) -> Result<Vec<String>, AudienceError> {
        let mut out: Vec<String> = Vec::new();
        for value in values.iter().flat_map(|text| text.split(' ')).filter(|value| !value.is_empty()) {
            if value.len() > MAX_AUDIENCE_LEN || out.len() == MAX_AUDIENCES {
                return Err(AudienceError::TooLarge);
            }
            if value.chars().any(|c| c.is_control() || c.is_whitespace()) {
                return Err(AudienceError::Malformed);
            }
            if !out.iter().any(|existing| existing == value) {
                out.push(value.to_owned());
            }
        }
        Ok(out)
    }

    /// Creates the audience from the values in a stored record.
    pub(crate) fn from_stored(values: &[String], open: bool) -> Self {
        Self { values: values.to_vec(), open }
    }

    /// Returns whether later tokens of the same grant may have other audiences.
    pub(crate) const fn is_open(&self) -> bool {
        self.open
    }

    /// Returns the audience values.
    #[must_use]
    pub fn values(&self) -> &[String] {
        &self.values
    }
}

fn check_resource(value: &str) -> Result<(), AudienceError> {
    if value.contains('#') {
        return Err(AudienceError::HasFragment);
    }
    if value.contains('?') {
        return Err(AudienceError::HasQuery);
    }
    if !value.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(AudienceError::NotAUri);
    }
    Url::parse(value).map(|_| ()).map_err(|_| AudienceError::NotAUri)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn parse_audience(resource: &[&str], aud: &[&str], audience: &[&str]) -> Result<String, AudienceError> {
        Audience::from_params(resource, aud, audience).map(|parsed| parsed.values().join(" "))
    }

    #[test]
    fn first_non_empty_parameter_is_used() {
        assert_eq!(parse_audience(&["https://a"], &["b"], &["c"]).unwrap(), "https://a");
        assert_eq!(parse_audience(&[""], &["b d"], &["c"]).unwrap(), "b d");
        assert_eq!(parse_audience(&[], &[" "], &["c", "e c"]).unwrap(), "c e");
        assert_eq!(parse_audience(&[], &[], &[]).unwrap(), "");
        assert_eq!(parse_audience(&["https://a", "condor://h"], &[], &[]).unwrap(), "https://a condor://h");
    }

    #[test]
    fn resources_are_absolute_uris_without_query_and_fragment() {
        for (bad, reason) in [
            ("a", AudienceError::NotAUri),
            ("//a", AudienceError::NotAUri),
            ("https://a?b", AudienceError::HasQuery),
            ("https://a#b", AudienceError::HasFragment),
            ("https://ä", AudienceError::NotAUri),
        ] {
            assert_eq!(parse_audience(&[bad], &["x"], &[]), Err(reason), "{bad}");
        }
    }

    #[test]
    fn size_is_bounded() {
        let many_audiences =
            vec!["a"; 40].iter().enumerate().map(|(i, a)| format!("{a}{i}")).collect::<Vec<_>>().join(" ");
        assert_eq!(parse_audience(&[], &[&many_audiences], &[]), Err(AudienceError::TooLarge));
        assert_eq!(parse_audience(&[], &[], &[&"a".repeat(MAX_AUDIENCE_LEN + 1)]), Err(AudienceError::TooLarge));
        assert_eq!(parse_audience(&[], &["a\nb"], &[]), Err(AudienceError::Malformed));
    }

    proptest! {
        #[test]
        fn any_audience_is_a_list_of_single_words_or_rejected(resource in ".{0,60}", aud in ".{0,60}", other in ".{0,60}") {
            if let Ok(parsed) = Audience::from_params(&[&resource], &[&aud], &[&other]) {
                prop_assert!(parsed.values().iter().all(|value| !value.is_empty() && !value.contains(char::is_whitespace)));
            }
        }
    }
}
