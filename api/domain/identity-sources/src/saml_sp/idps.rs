//! Looks up the SAML IdPs of an identity source. The source's filters are applied on lookup, so changes to them take
//! effect immediately.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, View};
use woad_identity::RealmId;
use woad_identity::users::identity_source::{SamlIdpRecord, SamlIdps};
use woad_saml::{SamlIdp, category, metadata};
use woad_settings::source_setting::{self, SourceKind};

use super::feeds::{self, hash};
use super::on_demand;
use crate::source::SourceConfig;
use crate::sync_runs;

/// Generates the conversions in both directions from one list of fields.
macro_rules! conversions {
    ($($field:ident)+) => {
        pub(super) fn to_record(idp: SamlIdp) -> SamlIdpRecord {
            SamlIdpRecord { $($field: idp.$field),+, fetched_ms: 0 }
        }

        pub(super) fn from_record(record: SamlIdpRecord) -> SamlIdp {
            SamlIdp { $($field: record.$field),+ }
        }
    };
}

conversions!(entity_id names keywords certificates sign_in_url logout_url logout_response_url scopes categories valid_until
    post_sign_in_url registrar error_url contacts);

/// Returns whether the `institutes` setting allows this entity ID.
#[must_use]
pub fn is_listed(source: &SourceConfig, entity_id: &str) -> bool {
    let listed = source.text(source_setting::IDPS);
    listed.is_empty() || listed.lines().any(|line| line == entity_id)
}

/// Lists the IdPs that any source of the realm blocks. Linked identities belong to the realm, so an IdP that one source
/// admitted could reach the accounts that another source protects.
pub(super) fn list_blocked(read: &dyn Read, realm: &RealmId) -> Result<BTreeSet<String>, AbortError> {
    let sources = SourceConfig::list(read, realm)?;
    Ok(sources.iter().flat_map(|source| source.text(source_setting::BLOCKED_IDPS).lines()).map(str::to_owned).collect())
}

/// Returns whether an administrator has blocked the IdP with this entity ID.
///
/// # Errors
/// When storage fails.
pub fn is_blocked(read: &dyn Read, realm: &RealmId, entity_id: &str) -> Result<bool, AbortError> {
    Ok(list_blocked(read, realm)?.contains(entity_id))
}

fn has_allowed_registrar(source: &SourceConfig, idp: &SamlIdp) -> bool {
    // Federations are not consistent about the final slash.
    let is_registrar = |allowed: &str| allowed.trim_end_matches('/') == idp.registrar.trim_end_matches('/');
    source.text(source_setting::REGISTRARS).is_empty() || source.items(source_setting::REGISTRARS).any(is_registrar)
}

fn is_eligible(source: &SourceConfig, idp: &SamlIdp, now_secs: u64) -> bool {
    is_listed(source, &idp.entity_id)
        && has_allowed_registrar(source, idp)
        && idp.valid_until.is_none_or(|expiry| expiry > now_secs)
        && source
            .items(source_setting::CATEGORIES)
            .all(|word| idp.categories.iter().any(|uri| uri == category::to_uri(word)))
}

/// Returns the IdP in the `metadata` setting. Its validity dates were checked when it was saved and are ignored
/// afterwards.
#[must_use]
pub fn parse_pinned(source: &SourceConfig) -> Option<SamlIdp> {
    let document = Some(source.text(source_setting::METADATA)).filter(|document| !document.is_empty())?;
    metadata::parse_single_idp(document.as_bytes(), 0).ok().map(|candidate| SamlIdp { valid_until: None, ..candidate })
}

/// Returns the hashes under which the source's valid IdPs are stored, in order of precedence.
fn list_feed_hashes(read: &dyn Read, source: &SourceConfig) -> Result<Vec<[u8; 32]>, AbortError> {
    let state = sync_runs::load_state(read, source)?;
    let feeds = feeds::list_valid(source, &state, read.now().0).map(|feed| hash(&feed.url));
    Ok(feeds.chain(on_demand::cache_hash(source)).collect())
}

/// Finds the record of an IdP in the first feed that contains it, whatever the source's filters.
pub(super) fn find_record(
    read: &dyn Read,
    source: &SourceConfig,
    entity_id: &str,
) -> Result<Option<SamlIdpRecord>, AbortError> {
    let mut found = parse_pinned(source).filter(|candidate| candidate.entity_id == entity_id).map(to_record);
    for feed in list_feed_hashes(read, source)? {
        if found.is_none() {
            let key = (source.realm.clone(), source.id.clone(), feed, hash(entity_id));
            found = read.get::<SamlIdps>(&key)?.map(|stored| stored.row);
        }
    }
    Ok(found)
}

/// Finds the IdP with this entity ID in the first feed that contains it.
///
/// # Errors
/// When storage fails.
pub fn find(read: &dyn Read, source: &SourceConfig, entity_id: &str) -> Result<Option<SamlIdp>, AbortError> {
    if is_blocked(read, &source.realm, entity_id)? {
        return Ok(None);
    }
    let found = find_record(read, source, entity_id)?.map(from_record);
    Ok(found.filter(|candidate| is_eligible(source, candidate, read.now().0 / 1000)))
}

/// Returns the setting and the number of the first line that names an IdP which is in none of the source's feeds.
pub(crate) fn find_unknown_entry(
    read: &dyn Read,
    source: &SourceConfig,
) -> Result<Option<(&'static str, usize)>, AbortError> {
    let is_loaded = !list_feed_hashes(read, source)?.is_empty() || parse_pinned(source).is_some();
    if !is_loaded || on_demand::is_enabled(source) {
        return Ok(None);
    }
    // An IdP stays blocked when its federation removes it, so `blocked_idps` is not checked.
    for setting in [source_setting::IDPS, source_setting::UNSIGNED_CBC_IDPS, source_setting::IDP_RULES] {
        for (line, number) in source.text(setting).lines().zip(1..) {
            if find_record(read, source, line.split_whitespace().next().unwrap_or_default())?.is_none() {
                return Ok(Some((setting.name, number)));
            }
        }
    }
    Ok(None)
}

/// Returns the enabled identity sources that contain this IdP, ordered by ID and without their secrets, each with its
/// metadata for the IdP.
///
/// # Errors
/// When storage fails.
pub fn find_in_all_sources(
    read: &dyn Read,
    realm: &RealmId,
    entity_id: &str,
) -> Result<Vec<(SourceConfig, SamlIdp)>, AbortError> {
    let mut matches = Vec::new();
    for source in
        SourceConfig::list_providers(read, realm)?.into_iter().filter(|candidate| candidate.kind == SourceKind::Saml)
    {
        matches.extend(find(read, &source, entity_id)?.map(|idp| (source, idp)));
    }
    Ok(matches)
}

/// Calls `visit` for each IdP at which users can sign in. An IdP that appears in several feeds is visited once per feed.
///
/// # Errors
/// When storage fails.
pub fn for_each(view: &View<'_>, source: &SourceConfig, mut visit: impl FnMut(SamlIdp)) -> Result<(), AbortError> {
    let blocked = list_blocked(view, &source.realm)?;
    for_each_including_blocked(view, source, |idp| {
        if !blocked.contains(&idp.entity_id) {
            visit(idp);
        }
    })
}

pub(super) fn for_each_including_blocked(
    view: &View<'_>,
    source: &SourceConfig,
    mut visit: impl FnMut(SamlIdp),
) -> Result<(), AbortError> {
    const PAGE_SIZE: usize = 256;
    let now_ms = view.now().0;
    let mut visit_if_eligible = |candidate: SamlIdp| {
        if is_eligible(source, &candidate, now_ms / 1000) {
            visit(candidate);
        }
    };
    parse_pinned(source).into_iter().for_each(&mut visit_if_eligible);
    for feed in list_feed_hashes(view, source)? {
        let prefix = (source.realm.clone(), source.id.clone(), feed);
        let mut after = None;
        loop {
            let page = view.scan::<SamlIdps>(&prefix, after.as_ref(), PAGE_SIZE)?;
            let Some(last) = page.last() else { break };
            after = Some(last.key.clone());
            page.into_iter().map(|stored| from_record(stored.row)).for_each(&mut visit_if_eligible);
        }
    }
    Ok(())
}

/// Returns the IdP of a source that is not a federation, or `None` if its metadata is not loaded or has expired.
///
/// # Errors
/// When storage fails.
pub fn find_single(view: &View<'_>, source: &SourceConfig) -> Result<Option<SamlIdp>, AbortError> {
    let mut idps = Vec::new();
    if !source.is_on(source_setting::FEDERATION) {
        for_each(view, source, |candidate| idps.push(candidate))?;
    }
    Ok(idps.pop())
}

/// Returns the entity ID of the chosen IdP, or else of the source's only one, if that IdP is blocked.
///
/// # Errors
/// When storage fails.
pub fn find_blocked(
    view: &View<'_>,
    source: &SourceConfig,
    chosen: Option<&str>,
) -> Result<Option<String>, AbortError> {
    let mut entity_id = chosen.map(str::to_owned);
    if entity_id.is_none() && !source.is_on(source_setting::FEDERATION) {
        for_each_including_blocked(view, source, |idp| entity_id = Some(idp.entity_id))?;
    }
    let blocked = list_blocked(view, &source.realm)?;
    Ok(entity_id.filter(|entity_id| blocked.contains(entity_id)))
}

/// The state on which the set of a source's IdPs depends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IdpSetVersion {
    generation: u64,
    valid_feeds: usize,
    blocked: BTreeSet<String>,
}

/// Returns a value that changes whenever [`for_each`] would visit different IdPs, except when an individual IdP
/// expires.
///
/// # Errors
/// When storage fails.
pub fn version(read: &dyn Read, source: &SourceConfig) -> Result<IdpSetVersion, AbortError> {
    let state = sync_runs::load_state(read, source)?;
    Ok(IdpSetVersion {
        generation: state.generation,
        valid_feeds: feeds::list_valid(source, &state, read.now().0).count(),
        blocked: list_blocked(read, &source.realm)?,
    })
}
