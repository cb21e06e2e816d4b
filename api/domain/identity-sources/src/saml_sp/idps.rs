//! Looks up the SAML IdPs of an identity source. The source's filters are applied on lookup, so changes to them take
//! effect immediately.

use raft_store_core::{AbortError, Read, View};
use woad_identity::users::identity_source::{SamlIdpRecord, SamlIdps};
use woad_saml::{SamlIdp, metadata};
use woad_settings::source_setting::{self, SourceKind};

use super::feeds::{self, hash};
use crate::source::SourceConfig;
use crate::sync_runs;

pub(super) fn category_uri(word: &str) -> &str {
    match word {
        "sirtfi" => "https://refeds.org/sirtfi",
        "research-and-scholarship" => "http://refeds.org/category/research-and-scholarship",
        other => other,
    }
}

/// Generates the conversions in both directions from one list of fields.
macro_rules! conversions {
    ($($field:ident)+) => {
        pub(super) fn to_record(idp: SamlIdp) -> SamlIdpRecord {
            SamlIdpRecord { $($field: idp.$field),+ }
        }

        fn from_record(record: SamlIdpRecord) -> SamlIdp {
            SamlIdp { $($field: record.$field),+ }
        }
    };
}

conversions!(entity_id names keywords certificates sign_in_url logout_url logout_response_url scopes categories valid_until);

/// Returns whether the `institutes` setting allows this entity ID.
#[must_use]
pub fn is_listed(source: &SourceConfig, entity_id: &str) -> bool {
    let listed = source.text(source_setting::IDPS);
    listed.is_empty() || listed.lines().any(|line| line == entity_id)
}

fn is_eligible(source: &SourceConfig, idp: &SamlIdp, now_secs: u64) -> bool {
    is_listed(source, &idp.entity_id)
        && idp.valid_until.is_none_or(|expiry| expiry > now_secs)
        && source
            .items(source_setting::CATEGORIES)
            .all(|word| idp.categories.iter().any(|uri| uri == category_uri(word)))
}

/// Returns the IdP in the `metadata` setting. Its validity dates were checked when it was saved and are ignored
/// afterwards.
#[must_use]
pub fn parse_pinned(source: &SourceConfig) -> Option<SamlIdp> {
    let document = Some(source.text(source_setting::METADATA)).filter(|document| !document.is_empty())?;
    metadata::parse_single_idp(document.as_bytes(), 0).ok().map(|candidate| SamlIdp { valid_until: None, ..candidate })
}

/// Finds the IdP with this entity ID in the first feed that contains it.
///
/// # Errors
/// When storage fails.
pub fn find(read: &impl Read, source: &SourceConfig, entity_id: &str) -> Result<Option<SamlIdp>, AbortError> {
    let state = sync_runs::load_state(read, source)?;
    let mut found = parse_pinned(source).filter(|candidate| candidate.entity_id == entity_id);
    for feed in feeds::list_valid(source, &state, read.now().0) {
        if found.is_none() {
            let key = (source.realm.clone(), source.id.clone(), hash(&feed.url), hash(entity_id));
            found = read.get::<SamlIdps>(&key)?.map(|stored| from_record(stored.row));
        }
    }
    Ok(found.filter(|candidate| is_eligible(source, candidate, read.now().0 / 1000)))
}

/// Returns the enabled identity sources that contain this IdP, ordered by ID and without their secrets, each with its
/// metadata for the IdP.
///
/// # Errors
/// When storage fails.
pub fn find_in_all_sources(
    read: &impl Read,
    realm: &woad_identity::RealmId,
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

/// Calls `visit` for each eligible IdP. An IdP that appears in several feeds is visited once per feed.
///
/// # Errors
/// When storage fails.
pub fn for_each(view: &View<'_>, source: &SourceConfig, mut visit: impl FnMut(SamlIdp)) -> Result<(), AbortError> {
    const PAGE_SIZE: usize = 256;
    let state = sync_runs::load_state(view, source)?;
    let now_ms = view.now().0;
    let mut visit_if_eligible = |candidate: SamlIdp| {
        if is_eligible(source, &candidate, now_ms / 1000) {
            visit(candidate);
        }
    };
    parse_pinned(source).into_iter().for_each(&mut visit_if_eligible);
    for feed in feeds::list_valid(source, &state, now_ms) {
        let prefix = (source.realm.clone(), source.id.clone(), hash(&feed.url));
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

/// Returns a value that changes whenever [`for_each`] would visit different IdPs, except when an individual IdP
/// expires.
///
/// # Errors
/// When storage fails.
pub fn version(read: &impl Read, source: &SourceConfig) -> Result<(u64, usize), AbortError> {
    let state = sync_runs::load_state(read, source)?;
    Ok((state.generation, feeds::list_valid(source, &state, read.now().0).count()))
}
