//! Parses grant types on the command line.

/// Short names for the grant types that are URNs.
const SHORT: [(&str, &str); 2] = [
    ("device_code", "urn:ietf:params:oauth:grant-type:device_code"),
    ("token_exchange", "urn:ietf:params:oauth:grant-type:token-exchange"),
];

/// Expands the short name of a grant type. Any other value is passed on for the server to validate.
#[expect(clippy::unnecessary_wraps, reason = "clap requires a fallible parser")]
pub(crate) fn grant_type(text: &str) -> Result<String, String> {
    let long = SHORT.iter().find(|(short, _)| *short == text).map(|(_, long)| *long);
    Ok(long.unwrap_or(text).to_owned())
}

#[cfg(test)]
mod tests {
    use super::grant_type;

    #[test]
    fn urns_have_short_names() {
        assert_eq!(grant_type("device_code").unwrap(), "urn:ietf:params:oauth:grant-type:device_code");
        assert_eq!(grant_type("refresh_token").unwrap(), "refresh_token");
    }
}
