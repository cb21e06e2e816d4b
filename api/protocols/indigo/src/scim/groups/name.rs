//! Validates group names as INDIGO IAM does.

use woad_http::IamError;

/// Maximum length of a group's own name in characters.
const MAX_NAME_CHARS: usize = 50;

/// Validates and returns a group's own name.
pub(super) fn parse_leaf(text: &str) -> Result<&str, IamError> {
    let text = text.trim();
    if text.is_empty() {
        Err(IamError::bad_request("Group displayName cannot be empty"))
    } else if text.contains('/') {
        Err(IamError::bad_request("Group displayName cannot contain a slash character"))
    } else if text.chars().count() > MAX_NAME_CHARS {
        Err(IamError::bad_request(format!("Group name length cannot exceed {MAX_NAME_CHARS} characters")))
    } else {
        Ok(text)
    }
}

/// Returns a group's new name. Clients may also send back the full name unchanged.
pub(super) fn parse_new_name<'a>(text: &'a str, full_name: &'a str) -> Result<&'a str, IamError> {
    if text.trim() == full_name { Ok(full_name.rsplit('/').next().unwrap_or(full_name)) } else { parse_leaf(text) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_name_is_a_leaf_or_the_unchanged_full_name() {
        assert_eq!(parse_new_name("a/b", "a/b"), Ok("b"));
        assert_eq!(parse_new_name("x", "a/b"), Ok("x"));
        assert_eq!(parse_new_name("b", "a/b"), Ok("b"));
        for bad in ["a/x", "", " ", &"x".repeat(51)] {
            assert!(parse_new_name(bad, "a/b").is_err(), "{bad}");
        }
        // A name that was set through another API may be longer than this one accepts.
        let long = "x".repeat(100);
        assert_eq!(parse_new_name(&long, &long), Ok(long.as_str()));
    }
}
