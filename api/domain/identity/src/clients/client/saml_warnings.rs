//! The settings of a SAML client that are valid, but probably do not have the intended effect.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord};

use super::record::Clients;
use super::saml_patch::list_acs_urls;
use super::saml_problem::load_problem;
use crate::realms::realm::Realms;
use crate::tokens::custom_claim;
use crate::tokens::scope::parse_single_claim;
use crate::tokens::token::{AARC_CLAIMS, USER_CLAIMS};

/// The user claims that the discovery document does not list.
const UNLISTED_CLAIMS: [&str; 2] = ["sub", "ssh_keys"];
/// The claims that only one scope releases, by that scope.
const CLAIMS_BY_SCOPE: [(&str, &[&str]); 6] = [
    ("attr", &["attr"]),
    ("email", &["email", "email_verified"]),
    ("profile", &["name", "preferred_username", "given_name", "family_name", "middle_name", "nickname", "locale"]),
    ("phone", &["phone_number"]),
    ("address", &["address"]),
    ("ssh-keys", &["ssh_keys"]),
];

/// A problem of a SAML client.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SamlClientWarning {
    /// An attribute is mapped to a claim that does not exist.
    #[error("saml_attributes: the client has no claim named {0}, so that attribute is never sent")]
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

fn describe_days_left(days: u64) -> String {
    match days {
        0 => "has expired".to_owned(),
        1 => "expires within a day".to_owned(),
        _ => format!("expires within {days} days"),
    }
}

/// Lists the attribute mappings of a SAML client that can never send a value.
///
/// # Errors
/// When storage fails.
pub fn list_claim_warnings(
    read: &impl Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
) -> Result<Vec<SamlClientWarning>, AbortError> {
    let Some(saml) = &client.row.saml else { return Ok(Vec::new()) };
    let scopes = client.row.scopes()?;
    let custom_claims = custom_claim::load_applicable(read, realm, client, &scopes)?;
    let mut warnings = Vec::new();
    for claim in saml.attributes.iter().filter_map(|line| Some(line.rsplit_once('=')?.1.trim())) {
        let parent = claim.split_once('.').map_or(claim, |(parent, _)| parent);
        if custom_claims.iter().any(|set| [claim, parent].iter().any(|name| set.row.claims.contains_key(*name))) {
            continue;
        }
        let name = if matches!(parent, "attr" | "address") { parent } else { claim };
        let is_single_claim =
            scopes.iter().any(|scope| parse_single_claim(scope.as_str()).is_some_and(|(released, _)| released == name));
        let needed = CLAIMS_BY_SCOPE.iter().find(|(_, claims)| claims.contains(&name)).map(|(scope, _)| *scope);
        if !USER_CLAIMS.iter().chain(&AARC_CLAIMS).chain(&UNLISTED_CLAIMS).any(|known| *known == name) {
            warnings.push(SamlClientWarning::UnknownClaim(claim.to_owned()));
        } else if let Some(scope) = needed.filter(|scope| !is_single_claim && !scopes.has(scope)) {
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
    read: &impl Read,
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
