//! The feeds from which an identity source's SAML metadata is fetched.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::DAY_MS;
use url::form_urlencoded::byte_serialize;
use woad_identity::users::identity_source::{MetadataFeed, SyncState};
use woad_saml::certificate;
use woad_settings::source_setting;

use crate::https_url::is_https;
use crate::setting_error::InvalidSettingError;
use crate::source::SourceConfig;

/// The shortest and the longest time before a feed's expiry at which a warning appears, in ms.
const WARNING_PERIOD_MS: (u64, u64) = (3_600_000, 30 * DAY_MS);

/// The reason why a federation's signed metadata is not accepted as current. An old document would bring back the
/// members and keys that the federation has since removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MetadataDateError {
    /// The document never expires (`SAML2Int` SDP-MD03).
    #[error("the metadata has no validUntil; to accept it anyway, set check_metadata_dates to false")]
    NoExpiry,
    /// The document expires before the one that it would replace.
    #[error(
        "the metadata expires earlier than the version that is in use, so it may be an old copy; if the federation \
        has shortened its validity, set check_metadata_dates to false for one load"
    )]
    OlderThanStored,
}

/// A metadata feed, as configured in the settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FeedSetting {
    /// The feed's URL.
    pub url: String,
    /// The DER certificates that may sign the feed. If empty, no signature is required.
    pub certificates: Vec<Vec<u8>>,
}

/// Hashes a URL or an entity ID for use in a table key.
pub(crate) fn hash(text: &str) -> [u8; 32] {
    digest(&SHA256, text.as_bytes()).as_ref().try_into().unwrap_or_default()
}

/// Returns the URL at which the source's metadata query service describes an entity, if it has such a service.
#[must_use]
pub fn build_query_url(source: &SourceConfig, entity_id: &str) -> Option<String> {
    let base = Some(source.text(source_setting::MDQ_URL).trim_end_matches('/')).filter(|base| !base.is_empty())?;
    Some(format!("{base}/entities/{}", byte_serialize(entity_id.as_bytes()).collect::<String>()))
}

/// Returns whether metadata can be fetched from a URL. Without TLS, only a signature protects it.
pub(super) fn is_usable_url(source: &SourceConfig, url: &str) -> bool {
    let is_signed = !source.text(source_setting::METADATA_CERTIFICATES).is_empty();
    let is_http = url.strip_prefix("http://").is_some_and(|rest| is_https(&format!("https://{rest}")));
    is_https(url) || (is_signed && (is_http || url.starts_with("file:///")))
}

/// Returns the feed URLs in order of precedence.
pub(crate) fn list_urls(source: &SourceConfig) -> impl Iterator<Item = String> {
    let files = source.text(source_setting::METADATA_URLS).lines().filter_map(|line| line.split_whitespace().next());
    let queries = source.text(source_setting::IDPS).lines().filter_map(|entity| build_query_url(source, entity));
    files.map(str::to_owned).chain(queries)
}

/// Parses all metadata feeds of an identity source.
///
/// # Errors
/// When a line is invalid. Saved settings are always valid.
pub fn parse_settings(source: &SourceConfig) -> Result<Vec<FeedSetting>, InvalidSettingError> {
    let all_certificates = certificate::parse_pem(source.text(source_setting::METADATA_CERTIFICATES));
    let mut lines = source.text(source_setting::METADATA_URLS).lines();
    let mut feeds = Vec::<FeedSetting>::new();
    for url in list_urls(source) {
        let invalid_setting =
            |reason: &str| InvalidSettingError::new(source_setting::METADATA_URLS, format!("{reason}: {url}"));
        if !is_usable_url(source, &url) || feeds.iter().any(|candidate| candidate.url == url) {
            return Err(invalid_setting(
                "expected one https URL per line, without duplicates; http:// and file:/// need metadata_certificates",
            ));
        }
        let certificate_at = |word: &str| all_certificates.get(word.parse::<usize>().ok()?.checked_sub(1)?).cloned();
        let selected: Option<Vec<_>> =
            lines.next().unwrap_or_default().split_whitespace().skip(1).map(certificate_at).collect();
        let selected = selected.ok_or_else(|| {
            invalid_setting("a URL may be followed only by positions in metadata_certificates, starting at 1")
        })?;
        feeds.push(FeedSetting {
            url,
            certificates: if selected.is_empty() { all_certificates.clone() } else { selected },
        });
    }
    Ok(feeds)
}

/// Returns the feeds whose IdPs are currently valid, in order of precedence. A feed is valid if the settings list it
/// and its last good document has not expired.
pub(crate) fn list_valid<'a>(
    source: &'a SourceConfig,
    state: &'a SyncState,
    now_ms: u64,
) -> impl Iterator<Item = &'a MetadataFeed> {
    let loaded = list_urls(source).filter_map(|url| state.feeds.iter().find(|feed| feed.url == url));
    loaded.filter(move |feed| feed.idp_count != 0 && (feed.valid_until_ms == 0 || feed.valid_until_ms > now_ms))
}

/// Checks a document's `validUntil`, in seconds, against the stored state of its feed.
///
/// # Errors
/// See [`MetadataDateError`].
pub fn check_dates(
    source: &SourceConfig,
    stored: Option<&MetadataFeed>,
    valid_until: Option<u64>,
) -> Result<(), MetadataDateError> {
    if !source.is_on(source_setting::FEDERATION) || !source.is_on(source_setting::CHECK_METADATA_DATES) {
        return Ok(());
    }
    let valid_until_ms = valid_until.ok_or(MetadataDateError::NoExpiry)? * 1000;
    if stored.is_some_and(|stored| valid_until_ms < stored.valid_until_ms) {
        return Err(MetadataDateError::OlderThanStored);
    }
    Ok(())
}

/// Returns whether a feed's document is in the last quarter of its validity, or would not survive one failed load.
pub(crate) fn is_running_out(source: &SourceConfig, feed: &MetadataFeed, now_ms: u64) -> bool {
    let validity_ms =
        if feed.first_loaded_ms == 0 { 0 } else { feed.valid_until_ms.saturating_sub(feed.first_loaded_ms) };
    let period_ms = (validity_ms / 4).max(2 * source.duration_ms(source_setting::SYNC_EVERY));
    feed.valid_until_ms != 0
        && feed.valid_until_ms <= now_ms + period_ms.clamp(WARNING_PERIOD_MS.0, WARNING_PERIOD_MS.1)
}

#[cfg(test)]
mod tests {
    use raft_store_core::Revision;
    use woad_settings::source_setting::SourceKind;

    use super::*;
    use crate::testing::{source_id, vo};

    #[test]
    fn feed_is_running_out_in_the_last_quarter_of_its_validity() {
        let source = SourceConfig {
            realm: vo(),
            id: source_id("fed"),
            kind: SourceKind::Saml,
            revision: Revision::UNCOMMITTED,
            values: [].into(),
            secrets: [].into(),
        };
        let feed = MetadataFeed { first_loaded_ms: DAY_MS, valid_until_ms: 17 * DAY_MS, ..MetadataFeed::default() };
        assert_eq!([12, 13].map(|day| is_running_out(&source, &feed, day * DAY_MS)), [false, true]);
        assert!(!is_running_out(&source, &MetadataFeed::default(), DAY_MS));
    }
}
