//! The administrator's view of the IdPs of a SAML identity source.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::access::{self, Permission};
use woad_identity::text::fold;
use woad_identity::users::identity_source::{self, SamlRejection};
use woad_identity::users::user::{LinkedIdentity, UserByLinkedIdentity};
use woad_identity::{Caller, RealmId, SourceId};
use woad_saml::{SamlIdp, certificate};
use woad_settings::source_setting::{self, SourceKind};

use super::search::IdpSummary;
use super::{idp_rules, idps, on_demand};
use crate::source::SourceConfig;

/// A contact of an identity provider's operator.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "SamlContact")]
pub struct ContactView {
    /// `security`, `technical`, `support`, `administrative`, `billing` or `other`.
    pub kind: String,
    /// The email address.
    pub email: String,
}

/// A SAML identity provider. Values that its metadata lacks are empty.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "SamlIdentityProvider")]
pub struct IdpView {
    /// The entity ID.
    pub entity_id: String,
    /// The English display name.
    pub name: String,
    /// Whether an administrator has blocked it.
    pub blocked: bool,
    /// The settings that differ for its users.
    pub rules: BTreeMap<&'static str, String>,
    /// The federation that registered it.
    pub registrar: String,
    /// The domains for which it is authoritative.
    pub scopes: Vec<String>,
    /// Its entity categories and certifications.
    pub categories: Vec<String>,
    /// Its operator's contacts.
    pub contacts: Vec<ContactView>,
    /// Its page for users whose sign-in failed.
    pub error_url: String,
    /// When the last of its signing certificates expires, in ms.
    pub certificate_expires_ms: Option<u64>,
    /// Its messages that were rejected in the last week, the newest first.
    pub rejections: Vec<SamlRejection>,
}

/// One page of identity providers, ordered by entity ID.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "SamlIdentityProviderPage")]
pub struct IdpPage {
    /// The identity providers.
    pub idps: Vec<IdpView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

impl IdpView {
    fn new(source: &SourceConfig, idp: SamlIdp, blocked: &BTreeSet<String>, rejections: &[SamlRejection]) -> Self {
        Self {
            name: IdpSummary::from_idp(&idp).name("en").to_owned(),
            blocked: blocked.contains(&idp.entity_id),
            rules: idp_rules::list_for_idp(source, &idp.entity_id),
            certificate_expires_ms: certificate::latest_expiry(&idp.certificates).map(|seconds| seconds * 1000),
            rejections: rejections.iter().filter(|rejection| rejection.idp == idp.entity_id).cloned().collect(),
            contacts: idp
                .contacts
                .into_iter()
                .map(|contact| ContactView { kind: contact.kind, email: contact.email })
                .collect(),
            entity_id: idp.entity_id,
            registrar: idp.registrar,
            scopes: idp.scopes,
            categories: idp.categories,
            error_url: idp.error_url,
        }
    }
}

pub(super) fn load_saml_source(
    read: &dyn Read,
    realm: &RealmId,
    id: &SourceId,
) -> Result<Option<SourceConfig>, AbortError> {
    let source = identity_source::get(read, realm, id)?.as_ref().map(SourceConfig::from_stored).transpose()?;
    Ok(source.filter(|source| source.kind == SourceKind::Saml))
}

/// Lists the entity IDs that are blocked or have rules. They stay visible after their federation has removed them.
fn list_configured(source: &SourceConfig) -> impl Iterator<Item = &str> {
    let with_rules = source.text(source_setting::IDP_RULES).lines().map(|line| idp_rules::split_line(line).0);
    source.text(source_setting::BLOCKED_IDPS).lines().chain(with_rules)
}

fn without_metadata(entity_id: &str) -> SamlIdp {
    SamlIdp { entity_id: entity_id.to_owned(), ..SamlIdp::default() }
}

/// Returns the part of the index key that all identities at an IdP share.
pub(super) fn build_index_prefix(realm: &RealmId, entity_id: &str) -> (RealmId, u8, String) {
    let identity =
        LinkedIdentity { kind: LinkedIdentity::SAML, issuer: entity_id.to_owned(), ..LinkedIdentity::default() };
    let (kind, issuer, _) = identity.identity_key();
    (realm.clone(), kind, issuer)
}

/// Finds an IdP that the source has metadata for or names, or at which a user has an identity. In an incident, the
/// federation may remove the IdP before an administrator blocks it.
pub(super) fn find_known(
    view: &View<'_>,
    source: &SourceConfig,
    entity_id: &str,
) -> Result<Option<SamlIdp>, AbortError> {
    if !entity_id.split_whitespace().eq([entity_id]) || entity_id.len() > on_demand::MAX_ENTITY_ID_BYTES {
        return Ok(None);
    }
    if let Some(record) = idps::find_record(view, source, entity_id)? {
        return Ok(Some(idps::from_record(record)));
    }
    let is_known = list_configured(source).any(|listed| listed == entity_id)
        || idps::is_blocked(view, &source.realm, entity_id)?
        || !view.page_index::<UserByLinkedIdentity>(&build_index_prefix(&source.realm, entity_id), None, 1)?.is_empty();
    Ok(is_known.then(|| without_metadata(entity_id)))
}

/// Returns one IdP of a SAML identity source, whether or not it is blocked.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn find_idp_view(
    view: &View<'_>,
    (realm, id): (&RealmId, &SourceId),
    entity_id: &str,
    caller: &Caller,
) -> Result<Option<IdpView>, AbortError> {
    let rejections = identity_source::list_saml_rejections(view, realm, caller)?;
    let Some(source) = load_saml_source(view, realm, id)? else { return Ok(None) };
    let blocked = idps::list_blocked(view, realm)?;
    Ok(find_known(view, &source, entity_id)?.map(|idp| IdpView::new(&source, idp, &blocked, &rejections)))
}

/// Lists at most `limit` IdPs after the entity ID `after`, whose entity ID, name or scope contains `search`. Returns
/// `None` if there is no such SAML identity source.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn list_idp_views(
    view: &View<'_>,
    (realm, id): (&RealmId, &SourceId),
    search: &str,
    after: &str,
    limit: usize,
    caller: &Caller,
) -> Result<Option<IdpPage>, AbortError> {
    access::authorize(view, realm, caller, Permission::ReadRealm)?;
    let Some(source) = load_saml_source(view, realm, id)? else { return Ok(None) };
    let exact_match = find_known(view, &source, search.trim())?;
    let search = fold::word(search.trim());
    let is_match = |idp: &SamlIdp| {
        let mut texts = idp.names.values().chain(&idp.scopes).chain([&idp.entity_id]);
        search.is_empty() || texts.any(|text| fold::word(text).contains(&search))
    };
    let mut page = BTreeMap::new();
    let mut offer = |idp: SamlIdp| {
        if idp.entity_id.as_str() > after && is_match(&idp) {
            page.entry(idp.entity_id.clone()).or_insert(idp);
        }
        // One more than the limit shows that there is another page.
        if page.len() > limit + 1 {
            page.pop_last();
        }
    };
    idps::for_each_including_blocked(view, &source, &mut offer)?;
    let blocked = idps::list_blocked(view, realm)?;
    // Any IdP may have been a member of a federation, but a source for a single IdP has no others.
    let former_members = blocked.iter().filter(|_| source.is_on(source_setting::FEDERATION));
    let named = list_configured(&source).chain(former_members.map(String::as_str));
    exact_match.into_iter().chain(named.map(without_metadata)).for_each(offer);
    let next = page.keys().take(limit).next_back().filter(|_| page.len() > limit).cloned();
    let rejections = identity_source::list_saml_rejections(view, realm, caller)?;
    let idps = page.into_values().take(limit).map(|idp| IdpView::new(&source, idp, &blocked, &rejections)).collect();
    Ok(Some(IdpPage { idps, next }))
}
