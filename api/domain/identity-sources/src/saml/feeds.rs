//! The feeds from which an identity source's SAML metadata is fetched.

use aws_lc_rs::digest::{SHA256, digest};
use url::form_urlencoded::byte_serialize;
use woad_identity::idm::{Feed, Synchronisation};
use woad_saml::certificate;
use woad_settings::idm;

use crate::check::{InvalidSetting, is_https};
use crate::source::Source;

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

/// Returns the feed URLs in order of precedence.
pub(crate) fn urls(source: &Source) -> impl Iterator<Item = String> {
    let files = source.text(idm::METADATA_URLS).lines().filter_map(|line| line.split_whitespace().next());
    let base = Some(source.text(idm::MDQ_URL).trim_end_matches('/')).filter(|base| !base.is_empty());
    let queries = source.text(idm::INSTITUTES).lines().filter_map(move |entity| {
        Some(format!("{}/entities/{}", base?, byte_serialize(entity.as_bytes()).collect::<String>()))
    });
    files.map(str::to_owned).chain(queries)
}

/// Parses all metadata feeds of an identity source.
///
/// # Errors
/// When a line is invalid. Saved settings are always valid.
pub fn of(source: &Source) -> Result<Vec<FeedSetting>, InvalidSetting> {
    let all = certificate::in_pem(source.text(idm::METADATA_CERTIFICATES));
    let (mut lines, mut feeds) = (source.text(idm::METADATA_URLS).lines(), Vec::<FeedSetting>::new());
    for url in urls(source) {
        let wrong = |why: &str| InvalidSetting::new(idm::METADATA_URLS, format!("{why}: {url}"));
        if !is_https(&url) || feeds.iter().any(|known| known.url == url) {
            return Err(wrong("expected one https URL per line, without duplicates"));
        }
        let numbered = |word: &str| all.get(word.parse::<usize>().ok()?.checked_sub(1)?).cloned();
        let named: Option<Vec<_>> = lines.next().unwrap_or_default().split_whitespace().skip(1).map(numbered).collect();
        let named = named.ok_or_else(|| wrong("a URL may be followed only by positions in metadata_certificates, starting at 1"))?;
        feeds.push(FeedSetting { url, certificates: if named.is_empty() { all.clone() } else { named } });
    }
    Ok(feeds)
}

/// Returns the feeds whose IdPs are currently valid, in order of precedence. A feed is valid if the settings list it
/// and its last good document has not expired.
pub(crate) fn valid<'a>(source: &'a Source, state: &'a Synchronisation, now_ms: u64) -> impl Iterator<Item = &'a Feed> {
    let loaded = urls(source).filter_map(|url| state.feeds.iter().find(|feed| feed.url == url));
    loaded.filter(move |feed| feed.institutes != 0 && (feed.valid_until_ms == 0 || feed.valid_until_ms > now_ms))
}
