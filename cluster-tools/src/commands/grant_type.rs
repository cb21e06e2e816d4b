//! Parses grant types on the command line.

/// Short names for the grant types that are URNs.
const SHORT_NAMES: [(&str, &str); 2] = [
    ("device_code", "urn:ietf:params:oauth:grant-type:device_code"),
    ("token_exchange", "urn:ietf:params:oauth:grant-type:token-exchange"),
];

/// Expands the short name of a grant type. Any other value is passed on for the server to validate.
#[expect(clippy::unnecessary_wraps, reason = "clap requires a fallible parser")]
pub(crate) fn parse_grant_type(text: &str) -> Result<String, String> {
    let full_name = SHORT_NAMES.iter().find(|(short, _)| *short == text).map(|(_, long)| *long);
    Ok(full_name.unwrap_or(text).to_owned())
}

#[cfg(test)]
mod tests {
    use super::parse_grant_type;

    #[test]
    fn urns_have_short_names() {
        assert_eq!(parse_grant_type("device_code").unwrap(), "urn:ietf:params:oauth:grant-type:device_code");
        assert_eq!(parse_grant_type("refresh_token").unwrap(), "refresh_token");
    }
}
