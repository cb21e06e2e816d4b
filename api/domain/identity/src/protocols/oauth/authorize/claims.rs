//! The `claims` parameter (OpenID Connect Core §5.5). Claims are released by scope: a request for an individual claim
//! maps to a scope that releases no other claim, so that the user consents to everything that will be released.

use serde_json::{Map, Value};

use crate::tokens::scope::{ClaimDestinations, SINGLE_CLAIMS, Scope, ScopeList, scope_for_claim};

/// Maximum length of the parameter, in bytes.
const MAX_LEN: usize = 8 * 1024;
/// Maximum nesting depth. The parameter itself has three levels, and a claim's `values` may be structured.
const MAX_DEPTH: usize = 8;

/// The parsed `claims` parameter of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct RequestedClaims {
    /// The subject of the only user that the request is for.
    pub(super) subject: Option<String>,
    /// Whether `auth_time` is requested.
    pub(super) auth_time: bool,
    /// The requested `acr` values, in order of preference.
    pub(super) acr: Vec<String>,
    /// Whether one of these `acr` values is essential (§5.5.1.1).
    pub(super) acr_essential: bool,
    /// The scopes that release the claims, often together with others.
    pub(super) scopes: ScopeList,
    /// The scopes that release the claims and as little else as possible.
    pub(super) minimal_scopes: ScopeList,
    /// The destinations of the claims: the ID token or the `UserInfo` response.
    pub(super) destinations: ClaimDestinations,
}

/// Returns the scope that releases a claim about a user, or `None` if the claim does not exist or is always released.
fn standard_scope_of(claim: &str) -> Option<&'static str> {
    if let Some((_, scope)) = SINGLE_CLAIMS.into_iter().find(|(name, _)| *name == claim) {
        return Some(scope);
    }
    Some(match claim {
        "address" => "address",
        "wlcg.groups" => "wlcg.groups",
        "attr" => "attr",
        "ssh_keys" => "ssh-keys",
        "eduperson_assurance" => "eduperson_assurance",
        "schac_home_organization" => "schac_home_organization",
        "eduperson_scoped_affiliation" => "eduperson_scoped_affiliation",
        "voperson_scoped_affiliation" => "voperson_scoped_affiliation",
        "voperson_external_affiliation" => "voperson_external_affiliation",
        "eduperson_entitlement" => "eduperson_entitlement",
        "entitlements" => "entitlements",
        _ => return None,
    })
}

impl RequestedClaims {
    /// Parses the parameter. Returns `None` if it is malformed.
    pub(super) fn parse(text: &str) -> Option<Self> {
        if text.len() > MAX_LEN || nesting_depth(text) > MAX_DEPTH {
            return None;
        }
        let Value::Object(members) = serde_json::from_str(text).ok()? else { return None };
        let id_token = parse_section(&members, "id_token")?;
        let userinfo = parse_section(&members, "userinfo")?;
        let subject = [&id_token, &userinfo].into_iter().find_map(|claims| claims.get("sub")?.get("value")?.as_str());
        let claim_names = || id_token.keys().chain(userinfo.keys());
        let full_scope = |claim: &String| Scope::parse(standard_scope_of(claim)?).ok();
        let minimal_scope = |claim: &String| scope_for_claim(claim).or_else(|| full_scope(claim));
        let acr_member = |member: &str| id_token.get("acr")?.get(member);
        let values =
            acr_member("value").into_iter().chain(acr_member("values").and_then(Value::as_array).into_iter().flatten());
        Some(Self {
            acr: values.filter_map(Value::as_str).map(str::to_owned).collect(),
            acr_essential: acr_member("essential") == Some(&Value::Bool(true)),
            subject: subject.map(str::to_owned),
            auth_time: id_token.contains_key("auth_time"),
            scopes: claim_names().filter_map(full_scope).collect(),
            minimal_scopes: claim_names().filter_map(minimal_scope).collect(),
            destinations: ClaimDestinations {
                id_token: id_token.keys().filter(|claim| standard_scope_of(claim).is_some()).cloned().collect(),
                userinfo_scopes: userinfo.keys().filter_map(minimal_scope).map(|scope| scope.to_string()).collect(),
            },
        })
    }
}

/// Returns one member of the parameter, which must be an object whose members are null or objects. Returns `None` for
/// anything else.
fn parse_section(members: &Map<String, Value>, name: &str) -> Option<Map<String, Value>> {
    match members.get(name) {
        None | Some(Value::Null) => Some(Map::new()),
        Some(Value::Object(claims)) if claims.values().all(|claim| claim.is_null() || claim.is_object()) => {
            Some(claims.clone())
        }
        Some(_) => None,
    }
}

/// Returns the greatest nesting depth that a JSON text could have, without parsing it.
fn nesting_depth(text: &str) -> usize {
    let mut current = 0_usize;
    let mut deepest = 0;
    for byte in text.bytes() {
        match byte {
            b'{' | b'[' => current += 1,
            b'}' | b']' => current = current.saturating_sub(1),
            _ => {}
        }
        deepest = deepest.max(current);
    }
    deepest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn subject_and_auth_time_are_parsed() {
        let requested =
            RequestedClaims::parse(r#"{"id_token":{"sub":{"value":"u"},"auth_time":{"essential":true},"x":null}}"#);
        assert_eq!(
            requested,
            Some(RequestedClaims { subject: Some("u".into()), auth_time: true, ..RequestedClaims::default() })
        );
    }

    #[test]
    fn claims_map_to_the_narrowest_scopes() {
        let requested = r#"{"userinfo":{"email":null,"attr":null,"hat":null},"id_token":{"name":null},"other":1}"#;
        let requested = RequestedClaims::parse(requested).unwrap();
        assert_eq!(requested.scopes.to_string(), "profile email attr");
        assert_eq!(requested.minimal_scopes.to_string(), "claim:name claim:email attr");
    }

    #[test]
    fn malformed_claims_request_is_rejected() {
        let deep = format!(r#"{{"id_token":{{"a":{{"values":{}1{}}}}}}}"#, "[".repeat(200), "]".repeat(200));
        let long = format!(r#"{{"id_token":{{"a{}":null}}}}"#, "x".repeat(MAX_LEN));
        for bad in ["", "1", "[]", "{", r#"{"id_token":[]}"#, r#"{"id_token":{"sub":"x"}}"#, &deep, &long] {
            assert_eq!(RequestedClaims::parse(bad), None, "{bad:.60}");
        }
    }
}
