//! Validates lists of scopes on the command line.

/// Common scopes, without their paths. One of them after a comma shows that the comma was meant as a separator.
const COMMON_SCOPES: [&str; 21] = [
    "openid",
    "profile",
    "email",
    "address",
    "phone",
    "offline_access",
    "wlcg",
    "wlcg.groups",
    "scim",
    "iam",
    "entitlements",
    "eduperson_entitlement",
    "eduperson_scoped_affiliation",
    "storage.read",
    "storage.create",
    "storage.modify",
    "storage.stage",
    "compute.read",
    "compute.create",
    "compute.modify",
    "compute.cancel",
];

/// Validates a space-separated list of scopes. A scope may contain a comma, for example in a path, so two scopes joined
/// by a comma would otherwise become one scope that no client requests.
pub(crate) fn parse_scopes(text: &str) -> Result<String, String> {
    let is_common = |part: &str| part.is_empty() || COMMON_SCOPES.contains(&part.split(':').next().unwrap_or_default());
    let has_separating_comma = |word: &str| word.split(',').skip(1).any(is_common);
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
