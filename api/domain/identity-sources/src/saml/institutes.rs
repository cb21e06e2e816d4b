//! Looks up the SAML IdPs of an identity source. The source's filters are applied on lookup, so changes to them take
//! effect immediately.

use raft_store_core::{Abort, Read, View};
use woad_identity::idm::{InstituteRecord, Institutes};
use woad_saml::{Institute, metadata};
use woad_settings::idm::{self, Kind};

use super::feeds::{self, hash};
use crate::runs;
use crate::source::Source;

pub(super) fn category(word: &str) -> &str {
    match word {
        "sirtfi" => "https://refeds.org/sirtfi",
        "research-and-scholarship" => "http://refeds.org/category/research-and-scholarship",
        other => other,
    }
}

/// Generates the conversions in both directions from one list of fields.
macro_rules! conversions {
    ($($field:ident)+) => {
        pub(super) fn record(institute: Institute) -> InstituteRecord {
            InstituteRecord { $($field: institute.$field),+ }
        }

        fn of_record(record: InstituteRecord) -> Institute {
            Institute { $($field: record.$field),+ }
        }
    };
}

conversions!(entity_id names keywords certificates sign_in_url logout_url logout_response_url scopes categories valid_until);

/// Returns whether the `institutes` setting allows this entity ID.
#[must_use]
pub fn is_listed(source: &Source, entity_id: &str) -> bool {
    let listed = source.text(idm::INSTITUTES);
    listed.is_empty() || listed.lines().any(|line| line == entity_id)
}

fn counts(source: &Source, institute: &Institute, now: u64) -> bool {
    is_listed(source, &institute.entity_id)
        && institute.valid_until.is_none_or(|end| end > now)
        && source.words(idm::CATEGORIES).all(|word| institute.categories.iter().any(|has| has == category(word)))
}

/// Returns the IdP in the `metadata` setting. Its validity dates were checked when it was saved and are ignored
/// afterwards.
#[must_use]
pub fn pinned(source: &Source) -> Option<Institute> {
    let document = Some(source.text(idm::METADATA)).filter(|document| !document.is_empty())?;
    metadata::single(document.as_bytes(), 0).ok().map(|one| Institute { valid_until: None, ..one })
}

/// Finds the IdP with this entity ID in the first feed that contains it.
///
/// # Errors
/// When storage fails.
pub fn find(read: &impl Read, source: &Source, entity_id: &str) -> Result<Option<Institute>, Abort> {
    let (state, mut found) = (runs::state(read, source)?, pinned(source).filter(|one| one.entity_id == entity_id));
    for feed in feeds::valid(source, &state, read.now().0) {
        if found.is_none() {
            let key = (source.realm.clone(), source.id.clone(), hash(&feed.url), hash(entity_id));
            found = read.get::<Institutes>(&key)?.map(|stored| of_record(stored.row));
        }
    }
    Ok(found.filter(|one| counts(source, one, read.now().0 / 1000)))
}

/// Returns the enabled identity sources that contain this IdP, ordered by ID and without their secrets, each with its
/// metadata for the IdP.
///
/// # Errors
/// When storage fails.
pub fn everywhere(
    read: &impl Read,
    realm: &woad_identity::RealmId,
    entity_id: &str,
) -> Result<Vec<(Source, Institute)>, Abort> {
    let mut all = Vec::new();
    for source in Source::providers(read, realm)?.into_iter().filter(|one| one.kind == Kind::Saml) {
        all.extend(find(read, &source, entity_id)?.map(|institute| (source, institute)));
    }
    Ok(all)
}

/// Calls `take` for each eligible IdP. An IdP that appears in several feeds is visited once per feed.
///
/// # Errors
/// When storage fails.
pub fn each(view: &View<'_>, source: &Source, mut take: impl FnMut(Institute)) -> Result<(), Abort> {
    const PAGE: usize = 256;
    let (state, now_ms) = (runs::state(view, source)?, view.now().0);
    let mut offer = |one: Institute| {
        if counts(source, &one, now_ms / 1000) {
            take(one);
        }
    };
    pinned(source).into_iter().for_each(&mut offer);
    for feed in feeds::valid(source, &state, now_ms) {
        let (prefix, mut after) = ((source.realm.clone(), source.id.clone(), hash(&feed.url)), None);
        loop {
            let page = view.scan::<Institutes>(&prefix, after.as_ref(), PAGE)?;
            let Some(last) = page.last() else { break };
            after = Some(last.key.clone());
            page.into_iter().map(|stored| of_record(stored.row)).for_each(&mut offer);
        }
    }
    Ok(())
}

/// Returns the IdP of a source that is not a federation, or `None` if its metadata is not loaded or has expired.
///
/// # Errors
/// When storage fails.
pub fn only(view: &View<'_>, source: &Source) -> Result<Option<Institute>, Abort> {
    let mut found = Vec::new();
    if !source.is_on(idm::FEDERATION) {
        each(view, source, |one| found.push(one))?;
    }
    Ok(found.pop())
}

/// Returns a value that changes whenever [`each`] would visit different IdPs, except when an individual IdP expires.
///
/// # Errors
/// When storage fails.
pub fn version(read: &impl Read, source: &Source) -> Result<(u64, usize), Abort> {
    let state = runs::state(read, source)?;
    Ok((state.generation, feeds::valid(source, &state, read.now().0).count()))
}
