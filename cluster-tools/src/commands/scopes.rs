//! Validates lists of scopes on the command line.

/// Common scopes, without their paths. One of them after a comma shows that the comma was meant as a separator.
const KNOWN: [&str; 21] = [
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
pub(crate) fn scopes(text: &str) -> Result<String, String> {
    let known = |part: &str| part.is_empty() || KNOWN.contains(&part.split(':').next().unwrap_or_default());
    let joined = |word: &str| word.split(',').skip(1).any(known);
    if text.split_whitespace().any(joined) {
        let apart = text.replace(',', " ");
        let apart: Vec<&str> = apart.split_whitespace().collect();
        return Err(format!("scopes are separated by spaces: \"{}\"", apart.join(" ")));
    }
    Ok(text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::scopes;

    #[test]
    fn a_comma_between_scopes_is_no_part_of_one() {
        for good in ["", "openid profile", "storage.read:/a,b", "storage.read:/ openid"] {
            assert_eq!(scopes(good).as_deref(), Ok(good));
        }
        for bad in ["storage.read:/,openid", "storage.read:/, openid", "storage.read:/ ,openid"] {
            assert_eq!(scopes(bad).unwrap_err(), "scopes are separated by spaces: \"storage.read:/ openid\"");
        }
    }
}
