//! The sources from which a manager's metadata are fetched.

use aws_lc_rs::digest::{SHA256, digest};
use url::form_urlencoded::byte_serialize;
use woad_identity::idm::{Feed, Synchronisation};
use woad_saml::certificate;
use woad_settings::idm;

use crate::check::{InvalidSetting, is_https};
use crate::source::Source;

/// One source, as the settings name it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FeedSetting {
    /// Its address.
    pub url: String,
    /// Those that may sign there, in DER; none: no signature is asked for.
    pub certificates: Vec<Vec<u8>>,
}

/// What stands for an address or an entity id in keys.
pub(crate) fn hash(text: &str) -> [u8; 32] {
    digest(&SHA256, text.as_bytes()).as_ref().try_into().unwrap_or_default()
}

/// The addresses, in the order in which they count.
pub(crate) fn urls(source: &Source) -> impl Iterator<Item = String> {
    let files = source.text(idm::METADATA_URLS).lines().filter_map(|line| line.split_whitespace().next());
    let base = Some(source.text(idm::MDQ_URL).trim_end_matches('/')).filter(|base| !base.is_empty());
    let queries = source.text(idm::INSTITUTES).lines().filter_map(move |entity| {
        Some(format!("{}/entities/{}", base?, byte_serialize(entity.as_bytes()).collect::<String>()))
    });
    files.map(str::to_owned).chain(queries)
}

/// All sources of a manager.
///
/// # Errors
/// When a line is at fault. None that was saved is.
pub fn of(source: &Source) -> Result<Vec<FeedSetting>, InvalidSetting> {
    let all = certificate::in_pem(source.text(idm::METADATA_CERTIFICATES));
    let (mut lines, mut feeds) = (source.text(idm::METADATA_URLS).lines(), Vec::<FeedSetting>::new());
    for url in urls(source) {
        let wrong = |why: &str| InvalidSetting::new(idm::METADATA_URLS, format!("{why}: {url}"));
        if !is_https(&url) || feeds.iter().any(|known| known.url == url) {
            return Err(wrong("an https address a line, each once"));
        }
        let numbered = |word: &str| all.get(word.parse::<usize>().ok()?.checked_sub(1)?).cloned();
        let named: Option<Vec<_>> = lines.next().unwrap_or_default().split_whitespace().skip(1).map(numbered).collect();
        let named = named.ok_or_else(|| wrong("behind the address only numbers of metadata_certificates, from 1"))?;
        feeds.push(FeedSetting { url, certificates: if named.is_empty() { all.clone() } else { named } });
    }
    Ok(feeds)
}

/// Those whose institutes count at this time, in their order: the settings name them, and their last good document has not ended.
pub(crate) fn valid<'a>(source: &'a Source, state: &'a Synchronisation, now_ms: u64) -> impl Iterator<Item = &'a Feed> {
    let loaded = urls(source).filter_map(|url| state.feeds.iter().find(|feed| feed.url == url));
    loaded.filter(move |feed| feed.institutes != 0 && (feed.valid_until_ms == 0 || feed.valid_until_ms > now_ms))
}
