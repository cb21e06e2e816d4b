//! Claims according to the AARC guidelines: the user's organisation, and their groups as entitlements (AARC-G069).

use serde_json::{Map, Value, json};

use super::user_claims::ASSURANCE;
use super::wlcg_claims::TokenGroup;
use crate::ids::UserId;
use crate::realms::realm::Realm;
use crate::tokens::scope::ScopeList;

/// The claim for the user's ID that is unique across organisations.
pub(super) const VOPERSON_ID: &str = "voperson_id";
/// The scopes and claims that state which organisation a user is a member of.
const AFFILIATIONS: [&str; 3] =
    ["eduperson_scoped_affiliation", "voperson_scoped_affiliation", "voperson_external_affiliation"];
const ENTITLEMENTS: &str = "entitlements";
/// The older name for entitlements. Its scope releases both claims.
const EDUPERSON_ENTITLEMENT: &str = "eduperson_entitlement";
/// The claims that only this module writes.
pub(crate) const AARC_CLAIMS: [&str; 6] =
    [VOPERSON_ID, AFFILIATIONS[0], AFFILIATIONS[1], AFFILIATIONS[2], ENTITLEMENTS, EDUPERSON_ENTITLEMENT];
/// The assurance that INDIGO IAM reports for every user: the organisation conforms to the framework, and no identity
/// was verified.
const BASELINE_ASSURANCE: [&str; 2] = ["https://refeds.org/assurance", "https://refeds.org/assurance/IAP/low"];

/// The organisation that a realm's users belong to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Affiliation {
    scope: String,
    namespace: String,
}

impl Affiliation {
    pub(super) fn from_realm(realm: &Realm) -> Self {
        let scope = realm.affiliation_scope().to_owned();
        let namespace = match realm.entitlement_namespace.as_str() {
            "" => format!("urn:geant:{scope}"),
            namespace => namespace.to_owned(),
        };
        Self { scope, namespace }
    }

    /// Formats the user's ID, scoped to their organisation.
    pub(super) fn format_voperson_id(&self, id: UserId) -> String {
        format!("{id}@{}", self.scope)
    }

    /// Formats the groups as entitlements.
    pub(super) fn format_entitlements(&self, groups: &[TokenGroup]) -> Vec<String> {
        let format_entitlement =
            |group: &TokenGroup| format!("{}:group:{}", self.namespace, group.full_name.replace('/', ":"));
        groups.iter().map(format_entitlement).collect()
    }

    /// Adds the claims that the scopes request.
    pub(super) fn add_claims(&self, out: &mut Map<String, Value>, scopes: &ScopeList, groups: &[TokenGroup]) {
        for claim in AFFILIATIONS.into_iter().filter(|scope| scopes.has(scope)) {
            out.insert(claim.to_owned(), format!("member@{}", self.scope).into());
        }
        let has_legacy_scope = scopes.has(EDUPERSON_ENTITLEMENT);
        if (has_legacy_scope || scopes.has(ENTITLEMENTS)) && !groups.is_empty() {
            let entitlements = self.format_entitlements(groups);
            if has_legacy_scope {
                out.insert(EDUPERSON_ENTITLEMENT.to_owned(), entitlements.clone().into());
            }
            out.insert(ENTITLEMENTS.to_owned(), entitlements.into());
        }
    }
}

/// Returns whether the scopes request entitlements.
pub(super) fn has_entitlement_scope(scopes: &ScopeList) -> bool {
    scopes.has(ENTITLEMENTS) || scopes.has(EDUPERSON_ENTITLEMENT)
}

/// Adds the user's identity assurance, for a profile whose services always expect it.
pub(super) fn add_assurance(out: &mut Map<String, Value>, scopes: &ScopeList, assurance: &[String]) {
    if scopes.has(ASSURANCE) {
        let value = if assurance.is_empty() { json!(BASELINE_ASSURANCE) } else { json!(assurance) };
        out.insert(ASSURANCE.to_owned(), value);
    }
}
