//! The settings of a SAML client that are valid, but probably do not have the intended effect.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord};

use super::record::Clients;
use super::saml_patch::list_acs_urls;
use super::saml_problem::load_problem;
use crate::realms::realm::Realms;
use crate::tokens::custom_claim;
use crate::tokens::scope::{SINGLE_CLAIMS, ScopeList, parse_single_claim};
use crate::tokens::token::{AARC_CLAIMS, JwtProfile, USER_CLAIMS};

/// The user claims that the discovery document does not list.
const UNLISTED_CLAIMS: [&str; 2] = ["sub", "ssh_keys"];
/// The members of the claim `address`.
const ADDRESS_CLAIMS: [&str; 6] = [
    "address.formatted",
    "address.street_address",
    "address.locality",
    "address.region",
    "address.postal_code",
    "address.country",
];
/// The claims that only the scope of the same name releases.
const CLAIMS_NAMED_AS_SCOPES: [&str; 8] = [
    "attr",
    "address",
    "eduperson_assurance",
    "eduperson_entitlement",
    "eduperson_scoped_affiliation",
    "schac_home_organization",
    "voperson_scoped_affiliation",
    "voperson_external_affiliation",
];

/// A problem of a SAML client.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SamlClientWarning {
    /// An attribute is mapped to a claim that does not exist.
    #[error("saml_attributes: the client has no claim named {0}, so that attribute is never sent{hint}", hint = format_suggestion(.0))]
    UnknownClaim(String),
    /// An attribute is mapped to a claim that the client's scopes do not release.
    #[error("saml_attributes: the claim {claim} is sent only if the client has the scope {scope}")]
    MissingScope {
        /// The claim, as the mapping has it.
        claim: String,
        /// The scope that releases it.
        scope: &'static str,
    },
    /// The redirect URIs were changed by hand.
    #[error("redirect_uris differs from the SAML metadata, and is replaced when that changes")]
    CustomRedirectUris,
    /// The last refresh failed for this reason.
    #[error("the SAML metadata could not be refreshed, so the last version is in use: {0}")]
    RefreshFailed(String),
    /// The client's certificates expire soon or have expired.
    #[error("the client's SAML certificate {}", describe_days_left(*.days_left))]
    CertificateExpires {
        /// The expiry time, in ms.
        expires_ms: u64,
        /// The number of days until then, rounded up.
        days_left: u64,
    },
}

impl SamlClientWarning {
    /// Returns an example of a claim to map in place of one that a SAML attribute cannot hold.
    #[must_use]
    pub fn suggest_claim(unknown: &str) -> Option<&'static str> {
        match unknown {
            "wlcg.groups" => Some("groups"),
            "attr" => Some("attr.office"),
            _ => unknown.starts_with("address").then_some("address.locality"),
        }
    }
}

fn format_suggestion(unknown: &str) -> String {
    let suggestion = SamlClientWarning::suggest_claim(unknown);
    suggestion.map_or_default(|claim| format!("; map a claim such as {claim} instead"))
}

fn describe_days_left(days: u64) -> String {
    match days {
        0 => "has expired".to_owned(),
        1 => "expires within a day".to_owned(),
        _ => format!("expires within {days} days"),
    }
}

/// Returns whether any scope releases this claim to a SAML client with this token profile.
fn is_available(claim: &str, profile: JwtProfile) -> bool {
    match claim {
        // An attribute cannot hold an object, and SAML clients get WLCG groups in the claim `groups`.
        "attr" | "address" | "wlcg.groups" => false,
        _ if claim.starts_with("attr.") || ADDRESS_CLAIMS.contains(&claim) => true,
        "roles" => profile == JwtProfile::Kc,
        "voperson_id" => profile == JwtProfile::Aarc,
        _ if AARC_CLAIMS.contains(&claim) => !matches!(profile, JwtProfile::Kc | JwtProfile::KcStandard),
        _ => USER_CLAIMS.contains(&claim) || UNLISTED_CLAIMS.contains(&claim),
    }
}

/// Returns a scope that would release the claim, unless one of `scopes` does.
fn find_missing_scope(claim: &str, scopes: &ScopeList, profile: JwtProfile) -> Option<&'static str> {
    let has_entitlements = scopes.has("entitlements") || scopes.has("eduperson_entitlement");
    let has_single_claim = |claim: &str| {
        scopes.iter().any(|scope| parse_single_claim(scope.as_str()).is_some_and(|(released, _)| released == claim))
    };
    let needed = match (claim, profile) {
        ("groups", JwtProfile::Kc) => None,
        ("groups", JwtProfile::Iam) if scopes.has("profile") || has_single_claim(claim) => None,
        ("groups", JwtProfile::Wlcg) if scopes.iter().any(|scope| scope.as_str().starts_with("wlcg.groups")) => None,
        ("groups", JwtProfile::Aarc) | ("entitlements", _) if has_entitlements => None,
        ("groups", _) => Some("groups"),
        ("entitlements", _) => Some("entitlements"),
        ("email_verified", _) if has_single_claim("email") => None,
        _ if has_single_claim(claim) => None,
        ("ssh_keys", _) => Some("ssh-keys"),
        _ => {
            let parent_scope = SINGLE_CLAIMS.into_iter().find(|(name, _)| *name == claim).map(|(_, scope)| scope);
            parent_scope.or_else(|| CLAIMS_NAMED_AS_SCOPES.into_iter().find(|name| *name == claim))
        }
    };
    needed.filter(|scope| !scopes.has(scope))
}

/// Lists the attribute mappings of a SAML client that can never send a value.
///
/// # Errors
/// When storage fails.
pub fn list_claim_warnings(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
) -> Result<Vec<SamlClientWarning>, AbortError> {
    let Some(saml) = &client.row.saml else { return Ok(Vec::new()) };
    let scopes = client.row.scopes()?;
    let custom_claims = custom_claim::load_applicable(read, realm, client, &scopes)?;
    let profile = JwtProfile::for_client(&client.row, &scopes, &realm.row)?;
    let mut warnings = Vec::new();
    for claim in saml.attributes.iter().filter_map(|line| Some(line.rsplit_once('=')?.1.trim())) {
        let parent = claim.split_once('.').map_or(claim, |(parent, _)| parent);
        if custom_claims.iter().any(|set| [claim, parent].iter().any(|name| set.row.claims.contains_key(*name))) {
            continue;
        }
        let name = if matches!(parent, "attr" | "address") { parent } else { claim };
        if !is_available(claim, profile) {
            warnings.push(SamlClientWarning::UnknownClaim(claim.to_owned()));
        } else if let Some(scope) = find_missing_scope(name, &scopes, profile) {
            warnings.push(SamlClientWarning::MissingScope { claim: claim.to_owned(), scope });
        }
    }
    Ok(warnings)
}

/// Lists the warnings of a client that the caller has read. There are none unless it uses SAML.
///
/// # Errors
/// When storage fails.
pub fn list_saml_warnings(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
) -> Result<Vec<SamlClientWarning>, AbortError> {
    let Some(saml) = &client.row.saml else { return Ok(Vec::new()) };
    let mut warnings = list_claim_warnings(read, realm, client)?;
    let mut redirect_uris = client.row.redirect_uris.clone();
    redirect_uris.sort();
    warnings.extend(
        (redirect_uris != list_acs_urls(&saml.service_provider)).then_some(SamlClientWarning::CustomRedirectUris),
    );
    let refresh_error = load_problem(read, &client.key)?.refresh_error;
    warnings.extend((!refresh_error.is_empty()).then_some(SamlClientWarning::RefreshFailed(refresh_error)));
    warnings.extend(saml.imminent_expiry_ms(read.now()).map(|expires_ms| SamlClientWarning::CertificateExpires {
        expires_ms,
        days_left: expires_ms.saturating_sub(read.now().0).div_ceil(DAY_MS),
    }));
    Ok(warnings)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_need_their_own_scope_or_that_of_the_token_profile() {
        for (scopes, profile, expected) in [
            ("email", JwtProfile::Iam, Some("groups")),
            ("profile", JwtProfile::Iam, None),
            ("profile", JwtProfile::Wlcg, Some("groups")),
            ("groups", JwtProfile::Wlcg, None),
            ("claim:groups", JwtProfile::Iam, None),
            ("claim:groups", JwtProfile::Wlcg, Some("groups")),
            ("wlcg.groups:/cms", JwtProfile::Wlcg, None),
            ("profile", JwtProfile::Aarc, Some("groups")),
            ("entitlements", JwtProfile::Aarc, None),
            ("email", JwtProfile::Kc, None),
        ] {
            assert_eq!(find_missing_scope("groups", &ScopeList::parse(scopes).unwrap(), profile), expected, "{scopes}");
        }
    }

    #[test]
    fn only_the_members_of_an_object_can_be_sent() {
        let claims = ["attr", "attr.office", "address", "address.city", "address.locality"];
        assert_eq!(claims.map(|claim| is_available(claim, JwtProfile::Iam)), [false, true, false, false, true]);
        assert_eq!(
            find_missing_scope("email_verified", &ScopeList::parse("claim:email").unwrap(), JwtProfile::Iam),
            None
        );
    }

    #[test]
    fn every_claim_needs_a_scope_unless_its_profile_always_has_it() {
        let scopes = ScopeList::parse("openid").unwrap();
        for claim in USER_CLAIMS.iter().chain(&AARC_CLAIMS).filter(|claim| is_available(claim, JwtProfile::Iam)) {
            assert!(find_missing_scope(claim, &scopes, JwtProfile::Iam).is_some(), "{claim}");
        }
    }
}
