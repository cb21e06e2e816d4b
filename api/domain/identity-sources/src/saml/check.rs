//! Checks of the settings of a SAML identity manager.

use url::Url;
use woad_saml::{KeyPairs, metadata};
use woad_settings::idm;

use super::feeds;
use super::institutes::category;
use crate::check::InvalidSetting;
use crate::source::Source;

/// Bytes of metadata in a setting: each sign-in page reads all settings.
const MAX_DOCUMENT: usize = 128 * 1024;
/// Sources of one manager: each is looked into at a sign-in.
const MAX_FEEDS: usize = 100;

/// Checks the setting `metadata` by itself.
pub(crate) fn document(given: &str, now: u64) -> Result<(), InvalidSetting> {
    if given.len() > MAX_DOCUMENT {
        return Err(InvalidSetting::new(idm::METADATA, "at most 128 KiB: name larger ones in metadata_urls"));
    }
    metadata::single(given.as_bytes(), now).map(drop).map_err(|why| InvalidSetting::new(idm::METADATA, why))
}

fn sources(source: &Source) -> Result<(), InvalidSetting> {
    let (feeds, is_federation) = (feeds::of(source)?, source.is_on(idm::FEDERATION));
    let has_document = !source.text(idm::METADATA).is_empty();
    let (setting, why) = match feeds.len() + usize::from(has_document) {
        _ if !source.text(idm::MDQ_URL).is_empty() && source.text(idm::INSTITUTES).is_empty() => {
            (idm::INSTITUTES, "is needed with mdq_url, which is asked for these")
        }
        0 => (idm::METADATA_URLS, "is needed, or metadata, or mdq_url"),
        2.. if !is_federation => {
            (idm::METADATA_URLS, "one institute has one source of metadata; the preset edugain takes several")
        }
        count if count > MAX_FEEDS => (idm::METADATA_URLS, "at most 100 sources, each institute of mdq_url among them"),
        _ if is_federation && has_document => {
            (idm::METADATA, "not for a federation: name its address in metadata_urls")
        }
        _ if is_federation && source.text(idm::METADATA_CERTIFICATES).is_empty() => {
            (idm::METADATA_CERTIFICATES, "is needed: a federation's metadata count only with its signature")
        }
        _ => return Ok(()),
    };
    Err(InvalidSetting::new(setting, why))
}

/// Checks that the settings fit together.
pub(crate) fn check(source: &Source) -> Result<(), InvalidSetting> {
    sources(source)?;
    KeyPairs::parse(source.secret(idm::SAML_KEY)).map_err(|why| InvalidSetting::new(idm::SAML_KEY, why.to_string()))?;
    if source.words(idm::CATEGORIES).any(|word| Url::parse(category(word)).is_err()) {
        return Err(InvalidSetting::new(
            idm::CATEGORIES,
            "sirtfi, research-and-scholarship, or the address of a category",
        ));
    }
    if source.text(idm::ENTITY_ID).len() > 1024 || source.words(idm::ENTITY_ID).count() > 1 {
        return Err(InvalidSetting::new(idm::ENTITY_ID, "a URI of at most 1024 characters"));
    }
    // Any of its institutes could claim any user name, and ids are unique only within one.
    let unfit = [idm::MOVE_FROM, idm::SCIM].into_iter().find(|setting| source.text(setting) != setting.default);
    match unfit.filter(|_| source.is_on(idm::FEDERATION)) {
        Some(setting) => Err(InvalidSetting::new(setting, "not for a federation")),
        None => Ok(()),
    }
}
