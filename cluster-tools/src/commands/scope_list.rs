//! Validates lists of scopes on the command line.

use woad_admin_api::scope_list::has_separating_comma;

/// Validates a space-separated list of scopes. A scope may contain a comma, for example in a path, so two scopes joined
/// by a comma would otherwise become one scope that no client requests.
pub(crate) fn parse_scopes(text: &str) -> Result<String, String> {
    if text.split_whitespace().any(has_separating_comma) {
        let separated = text.replace(',', " ");
        let separated: Vec<&str> = separated.split_whitespace().collect();
        return Err(format!("scopes are separated by spaces: \"{}\"", separated.join(" ")));
    }
    Ok(text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::parse_scopes;

    #[test]
    fn comma_separated_scopes_are_rejected() {
        for good in ["", "openid profile", "storage.read:/a,b", "storage.read:/ openid"] {
            assert_eq!(parse_scopes(good).as_deref(), Ok(good));
        }
        for bad in ["storage.read:/,openid", "storage.read:/, openid", "storage.read:/ ,openid"] {
            assert_eq!(parse_scopes(bad).unwrap_err(), "scopes are separated by spaces: \"storage.read:/ openid\"");
        }
    }
}
