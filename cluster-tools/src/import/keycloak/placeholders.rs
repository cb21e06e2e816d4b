//! Fills the placeholders of a realm file from the environment, as Keycloak does when it imports one at startup.
//!
//! Keycloak leaves a placeholder that it cannot fill in place, and its own exports have many, such as `${authBaseUrl}`.
//! Those are in lower case. Any other would become a client ID or a publicly known secret, so it rejects the file.

use std::collections::BTreeSet;

use serde_json::Value;

/// The members that hold a secret. `value` is that of a password in plain text.
const SECRET_MEMBERS: [&str; 5] = ["secret", "clientSecret", "bindCredential", "password", "value"];
/// The members that users can edit, and through which they could otherwise read the operator's variables.
const PROFILE_MEMBERS: [&str; 4] = ["firstName", "lastName", "attributes", "federatedIdentities"];
/// The prefix of the variables that hold the credentials of `woadctl` itself. A file must not be able to copy them.
const OWN_VARIABLE_PREFIX: &str = "WOAD_";

/// Returns the value of a placeholder: `NAME`, `NAME:default`, or `NAME,OTHER`.
fn resolve(placeholder: &str, lookup: &impl Fn(&str) -> Option<String>) -> Option<String> {
    let (names, default) =
        placeholder.split_once(':').map_or((placeholder, None), |(names, default)| (names, Some(default)));
    let names = names.split(',').map(|name| name.strip_prefix("env.").unwrap_or(name));
    let value = names.filter(|name| !name.starts_with(OWN_VARIABLE_PREFIX)).find_map(lookup);
    value.or_else(|| default.map(str::to_owned))
}

fn fill_text(
    text: &str,
    is_secret: bool,
    lookup: &impl Fn(&str) -> Option<String>,
    unset: &mut BTreeSet<String>,
) -> String {
    let mut filled = String::new();
    let mut rest = text;
    while let Some((before, (placeholder, after))) =
        rest.split_once("${").and_then(|(before, after)| Some((before, after.split_once('}')?)))
    {
        filled.push_str(before);
        let name = placeholder.split(':').next().unwrap_or_default();
        let is_variable =
            name.starts_with("env.") || (name.contains(char::is_uppercase) && !name.contains(char::is_lowercase));
        // A secret in a vault counts as masked.
        let must_be_filled = is_variable || (is_secret && !text.starts_with("${vault."));
        if let Some(value) = resolve(placeholder, lookup).filter(|_| must_be_filled) {
            filled.push_str(&value);
        } else {
            // The text might be part of a password that merely looks like a placeholder.
            let is_whole = text.len() == placeholder.len() + "${}".len();
            let shown_name = if is_secret && !is_whole { "(one within a secret)" } else { name };
            unset.extend(must_be_filled.then(|| shown_name.to_owned()));
            filled.extend(["${", placeholder, "}"]);
        }
        rest = after;
    }
    filled + rest
}

/// Fills the placeholders in all texts and member names, and adds those that cannot be filled to `unset`.
pub(super) fn fill(
    value: &mut Value,
    is_secret: bool,
    lookup: &impl Fn(&str) -> Option<String>,
    unset: &mut BTreeSet<String>,
) {
    match value {
        Value::String(text) if text.contains("${") => *text = fill_text(text, is_secret, lookup, unset),
        Value::Array(items) => items.iter_mut().for_each(|item| fill(item, is_secret, lookup, unset)),
        Value::Object(members) => {
            let is_user = members.contains_key("username");
            for (name, mut member) in std::mem::take(members) {
                if name != "userLabel" && !(is_user && PROFILE_MEMBERS.contains(&name.as_str())) {
                    fill(&mut member, SECRET_MEMBERS.contains(&name.as_str()), lookup, unset);
                }
                members.insert(fill_text(&name, false, lookup, unset), member);
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn fill_all(mut value: Value) -> (Value, Vec<String>) {
        let lookup = |name: &str| ["HOST", "WOAD_OPERATOR_TOKEN", "username"].contains(&name).then(|| "h".to_owned());
        let mut unset = BTreeSet::new();
        fill(&mut value, false, &lookup, &mut unset);
        (value, unset.into_iter().collect())
    }

    #[test]
    fn variables_are_filled_and_keycloak_placeholders_are_kept() {
        let kept =
            json!({ "name": "${username}", "rootUrl": "${authBaseUrl}", "secret": "${vault.app}", "text": "${" });
        assert_eq!(fill_all(kept.clone()), (kept, Vec::new()));
        let user = json!({ "username": "kai", "lastName": "${HOST}", "attributes": { "price": ["${PRICE}"] } });
        assert_eq!(fill_all(user.clone()), (user, Vec::new()));
        let variables = json!({ "${HOST}": ["${HOST}:${PORT:80}/${env.HOST}", "${OTHER,HOST}"] });
        assert_eq!(fill_all(variables), (json!({ "h": ["h:80/h", "h"] }), Vec::new()));
    }

    #[test]
    fn unset_variables_are_listed_without_any_part_of_a_secret() {
        let value =
            json!({ "a": "${ID}", "b": "${WOAD_OPERATOR_TOKEN}", "secret": "${app_secret}", "value": "s3${cr}et" });
        assert_eq!(fill_all(value).1, ["(one within a secret)", "ID", "WOAD_OPERATOR_TOKEN", "app_secret"]);
    }
}
