//! Validates the settings of a SAML identity source.

use url::Url;
use woad_saml::{KeyPairs, metadata};
use woad_settings::idm;

use super::feeds;
use super::institutes::category;
use crate::check::InvalidSetting;
use crate::source::Source;

/// The maximum size of metadata in a setting, in bytes. Every sign-in page reads all settings.
const MAX_DOCUMENT: usize = 128 * 1024;
/// The maximum number of metadata feeds per identity source. Each is searched at sign-in.
const MAX_FEEDS: usize = 100;

/// Validates the `metadata` setting on its own.
pub(crate) fn document(given: &str, now: u64) -> Result<(), InvalidSetting> {
    if given.len() > MAX_DOCUMENT {
        return Err(InvalidSetting::new(idm::METADATA, "must be at most 128 KiB: use metadata_urls for larger documents"));
    }
    metadata::single(given.as_bytes(), now).map(drop).map_err(|why| InvalidSetting::new(idm::METADATA, why))
}

fn sources(source: &Source) -> Result<(), InvalidSetting> {
    let (feeds, is_federation) = (feeds::of(source)?, source.is_on(idm::FEDERATION));
    let has_document = !source.text(idm::METADATA).is_empty();
    let (setting, why) = match feeds.len() + usize::from(has_document) {
        _ if !source.text(idm::MDQ_URL).is_empty() && source.text(idm::INSTITUTES).is_empty() => {
            (idm::INSTITUTES, "is required with mdq_url, which is queried for these entities")
        }
        0 => (idm::METADATA_URLS, "is required unless metadata or mdq_url is set"),
        2.. if !is_federation => {
            (idm::METADATA_URLS, "a single identity provider has one metadata feed; use the edugain preset for several")
        }
        count if count > MAX_FEEDS => (idm::METADATA_URLS, "must list at most 100 feeds, counting one for each identity provider queried at mdq_url"),
        _ if is_federation && has_document => {
            (idm::METADATA, "is not allowed for a federation: specify the metadata URL in metadata_urls")
        }
        _ if is_federation && source.text(idm::METADATA_CERTIFICATES).is_empty() => {
            (idm::METADATA_CERTIFICATES, "is required: a federation's metadata is trusted only with a valid signature")
        }
        _ => return Ok(()),
    };
    Err(InvalidSetting::new(setting, why))
}

/// Validates that the SAML settings are consistent with each other.
pub(crate) fn check(source: &Source) -> Result<(), InvalidSetting> {
    sources(source)?;
    KeyPairs::parse(source.secret(idm::SAML_KEY)).map_err(|why| InvalidSetting::new(idm::SAML_KEY, why.to_string()))?;
    if source.words(idm::CATEGORIES).any(|word| Url::parse(category(word)).is_err()) {
        return Err(InvalidSetting::new(
            idm::CATEGORIES,
            "must be sirtfi, research-and-scholarship, or the URI of a category",
        ));
    }
    if source.text(idm::ENTITY_ID).len() > 1024 || source.words(idm::ENTITY_ID).count() > 1 {
        return Err(InvalidSetting::new(idm::ENTITY_ID, "must be a URI of at most 1024 characters"));
    }
    // Any IdP in a federation could claim any user name, and IDs are unique only within one IdP.
    let unfit = [idm::MOVE_FROM, idm::SCIM].into_iter().find(|setting| source.text(setting) != setting.default);
    match unfit.filter(|_| source.is_on(idm::FEDERATION)) {
        Some(setting) => Err(InvalidSetting::new(setting, "is not allowed for a federation")),
        None => Ok(()),
    }
}
