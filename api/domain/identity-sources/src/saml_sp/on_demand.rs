//! IdPs whose metadata is fetched from a metadata query service (MDQ) when a user chooses them.
//!
//! The result is stored like that of a feed, because any node may receive the IdP's response. It is fetched again at the
//! start of a sign-in once it is older than `sync_every`, and stays in use during an outage until it expires.

use raft_store_core::{AbortError, Read, Tx};
use woad_identity::users::identity_source::{MetadataFeed, SamlIdpRecord, SamlIdps};
use woad_saml::{SamlIdp, certificate, metadata};
use woad_settings::source_setting;

use super::feeds::{self, MetadataDateError, hash};
use super::idps::{find_record, is_blocked, to_record};
use super::store_idps::{build_key, bump_generation_if_written};
use crate::source::SourceConfig;
use crate::sync_runs;

/// The maximum length of an entity ID (SAML Core §8.3.6).
pub(super) const MAX_ENTITY_ID_BYTES: usize = 1024;

/// Returns whether the source queries IdPs on demand.
#[must_use]
pub fn is_enabled(source: &SourceConfig) -> bool {
    !source.text(source_setting::MDQ_URL).is_empty() && source.text(source_setting::IDPS).is_empty()
}

/// Returns the hash that takes the place of a feed's in the keys of the stored results.
pub(super) fn cache_hash(source: &SourceConfig) -> Option<[u8; 32]> {
    is_enabled(source).then(|| hash(source.text(source_setting::MDQ_URL)))
}

/// The reason why an IdP's metadata has to be fetched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueryCause {
    /// Nothing is stored for the entity ID, which anyone may have made up.
    Unknown,
    /// The stored metadata is due for a refresh.
    Stale,
}

/// Returns why the service must be queried before a user signs in at this IdP, if it must.
///
/// # Errors
/// When storage fails.
pub fn find_due(read: &dyn Read, source: &SourceConfig, entity_id: &str) -> Result<Option<QueryCause>, AbortError> {
    // In a URL, `.` and `..` would select another path.
    let is_valid = entity_id.len() <= MAX_ENTITY_ID_BYTES && !["", ".", ".."].contains(&entity_id);
    if !is_enabled(source) || !is_valid || is_blocked(read, &source.realm, entity_id)? {
        return Ok(None);
    }
    let Some(record) = find_record(read, source, entity_id)? else { return Ok(Some(QueryCause::Unknown)) };
    // A report is written when the settings have changed or an administrator has requested a synchronisation.
    let reset_ms = sync_runs::load_state(read, source)?.last_report.map_or(0, |report| report.began_ms);
    let interval_ms = source.duration_ms(source_setting::SYNC_EVERY);
    let now = read.now();
    let is_stale = record.fetched_ms < reset_ms
        || (interval_ms != 0 && record.fetched_ms + interval_ms <= now.0)
        || record.valid_until.is_some_and(|expiry| expiry <= now.seconds());
    Ok((record.fetched_ms != 0 && is_stale).then_some(QueryCause::Stale))
}

/// Verifies the service's response, and returns the IdP with the response's expiry.
///
/// # Errors
/// The reason why the response cannot be used.
pub fn verify_response(
    source: &SourceConfig,
    entity_id: &str,
    document: &[u8],
    now_secs: u64,
) -> Result<SamlIdp, String> {
    let certificates = certificate::parse_pem(source.text(source_setting::METADATA_CERTIFICATES));
    let valid_until = metadata::verify(document, &certificates, now_secs).map_err(|error| error.to_string())?;
    feeds::check_dates(source, None, valid_until).map_err(|error| error.to_string())?;
    let idp = metadata::parse_single_idp(document, now_secs)?;
    if idp.entity_id != entity_id {
        return Err(format!("the response describes another entity, {}", idp.entity_id));
    }
    Ok(SamlIdp { valid_until: valid_until.into_iter().chain(idp.valid_until).min(), ..idp })
}

/// Stores a verified response, or removes the IdP if the service no longer knows it.
///
/// # Errors
/// Inner error: the response is older than the stored one. Outer error: when storage fails.
pub fn store(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    entity_id: &str,
    idp: Option<&SamlIdp>,
) -> Result<Result<(), MetadataDateError>, AbortError> {
    let key = build_key(source, source.text(source_setting::MDQ_URL), entity_id);
    if let Some(idp) = idp {
        let stored_expiry = tx.get::<SamlIdps>(&key)?.and_then(|stored| stored.row.valid_until).unwrap_or_default();
        let stored = MetadataFeed { valid_until_ms: stored_expiry * 1000, ..MetadataFeed::default() };
        if let Err(error) = feeds::check_dates(source, Some(&stored), idp.valid_until) {
            return Ok(Err(error));
        }
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<SamlIdps>(key, SamlIdpRecord { fetched_ms: tx.now().0, ..to_record(idp.clone()) })?;
    } else {
        tx.delete::<SamlIdps>(&key)?;
    }
    bump_generation_if_written(tx, source).map(Ok)
}
