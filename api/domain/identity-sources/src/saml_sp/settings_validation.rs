//! Validates the settings of a SAML identity source.

use raft_store_core::ClusterLevel;
use woad_saml::{SamlKeyPairs, attribute, category, metadata};
use woad_settings::source_setting;

use super::{feeds, idp_rules, on_demand};
use crate::https_url::is_https;
use crate::setting_error::InvalidSettingError;
use crate::source::SourceConfig;

/// The maximum size of metadata in a setting, in bytes. Every sign-in page reads all settings.
const MAX_DOCUMENT_BYTES: usize = 128 * 1024;
/// The maximum number of metadata feeds per identity source. Each is searched at sign-in.
const MAX_FEEDS: usize = 100;

/// Validates the `metadata` setting on its own.
pub(crate) fn validate_metadata(document: &str, now_secs: u64) -> Result<(), InvalidSettingError> {
    if document.len() > MAX_DOCUMENT_BYTES {
        return Err(InvalidSettingError::new(
            source_setting::METADATA,
            "must be at most 128 KiB: use metadata_urls for larger documents",
        ));
    }
    metadata::parse_single_idp(document.as_bytes(), now_secs)
        .map(drop)
        .map_err(|reason| InvalidSettingError::new(source_setting::METADATA, reason))
}

fn validate_feeds(source: &SourceConfig) -> Result<(), InvalidSettingError> {
    let mdq_url = source.text(source_setting::MDQ_URL);
    let is_usable = mdq_url.starts_with("http") && feeds::is_usable_url(source, mdq_url);
    if !mdq_url.is_empty() && !is_usable {
        let reason = "must be an https URL without a user name or fragment (#); http:// needs metadata_certificates";
        return Err(InvalidSettingError::new(source_setting::MDQ_URL, reason));
    }
    let feeds = feeds::parse_settings(source)?;
    let is_on_demand = on_demand::is_enabled(source);
    let is_federation = source.is_on(source_setting::FEDERATION);
    let has_document = !source.text(source_setting::METADATA).is_empty();
    let (setting, reason) = match feeds.len() + usize::from(has_document) {
        _ if is_on_demand && !is_federation => {
            (source_setting::IDPS, "is required with mdq_url, except for a federation")
        }
        0 if is_on_demand && source.text(source_setting::DISCOVERY_URL).is_empty() => (
            source_setting::DISCOVERY_URL,
            "is required with mdq_url, because users would have no list to choose from; or set institutes or metadata_urls",
        ),
        0 if !is_on_demand => (source_setting::METADATA_URLS, "is required unless metadata or mdq_url is set"),
        2.. if !is_federation => (
            source_setting::METADATA_URLS,
            "a single identity provider has one metadata feed; use the edugain preset for several",
        ),
        count if count > MAX_FEEDS => (
            source_setting::METADATA_URLS,
            "must list at most 100 feeds, counting one for each identity provider queried at mdq_url",
        ),
        _ if is_federation && has_document => {
            (source_setting::METADATA, "is not allowed for a federation: specify the metadata URL in metadata_urls")
        }
        _ if is_federation && source.text(source_setting::METADATA_CERTIFICATES).is_empty() => (
            source_setting::METADATA_CERTIFICATES,
            "is required: a federation's metadata is trusted only with a valid signature",
        ),
        _ => return Ok(()),
    };
    Err(InvalidSettingError::new(setting, reason))
}

/// The settings that list authentication context classes.
pub(super) const CLASS_SETTINGS: [&source_setting::SourceSetting; 2] =
    [source_setting::SECOND_FACTOR, source_setting::AUTHN_CONTEXTS];

/// Returns whether a value is an attempt to turn a setting on or off.
pub(super) fn is_switch_word(value: &str) -> bool {
    ["true", "false", "yes", "no", "on", "off", "0", "1", "none", "required"]
        .iter()
        .any(|word| word.eq_ignore_ascii_case(value))
}

pub(super) fn reject_class(setting: &source_setting::SourceSetting, value: &str) -> InvalidSettingError {
    let option = if setting == source_setting::SECOND_FACTOR { "mfa" } else { "authn-contexts" };
    let reason = format!(
        "{value} is not an authentication context class; {option} takes URIs such as https://refeds.org/profile/mfa, \
         or nothing"
    );
    InvalidSettingError::new(setting, reason)
}

/// Rejects a new authentication context class such as `false`. Other classes need not be URIs, and stored ones are not
/// checked, because release 0.3 accepted any word.
pub(crate) fn validate_new_classes(
    source: &SourceConfig,
    old: Option<&SourceConfig>,
) -> Result<(), InvalidSettingError> {
    for setting in CLASS_SETTINGS.into_iter().filter(|_| source.kind == source_setting::SourceKind::Saml) {
        let is_new = old.is_none_or(|old| old.text(setting) != source.text(setting));
        if let Some(word) = source.items(setting).find(|word| is_new && is_switch_word(word)) {
            return Err(reject_class(setting, word));
        }
    }
    Ok(())
}

/// Rejects the settings that nodes of release 0.3 would ignore or fail to load, while such nodes may be running.
pub(crate) fn validate_level(source: &SourceConfig, level: ClusterLevel) -> Result<(), InvalidSettingError> {
    let new_settings = [
        source_setting::REGISTRARS,
        source_setting::BLOCKED_IDPS,
        source_setting::IDP_RULES,
        source_setting::DISCOVERY_URL,
        source_setting::REQUEST_BINDING,
        source_setting::EMAIL_DOMAINS,
    ];
    let unsupported = new_settings
        .into_iter()
        .find(|setting| source.values.contains_key(setting.name))
        .or(on_demand::is_enabled(source).then_some(source_setting::MDQ_URL))
        .or(feeds::list_urls(source).any(|url| !is_https(&url)).then_some(source_setting::METADATA_URLS));
    let reason = "cannot have this value until the cluster's upgrade is finalised: run `woadctl upgrade finalise`";
    unsupported
        .filter(|_| level < ClusterLevel::RELEASE_0_4)
        .map_or(Ok(()), |setting| Err(InvalidSettingError::new(setting, reason)))
}

/// Validates that the SAML settings are consistent with each other.
pub(crate) fn validate_settings(source: &SourceConfig) -> Result<(), InvalidSettingError> {
    validate_feeds(source)?;
    SamlKeyPairs::parse(source.secret(source_setting::SAML_KEY))
        .map_err(|reason| InvalidSettingError::new(source_setting::SAML_KEY, reason.to_string()))?;
    for setting in [source_setting::CATEGORIES, source_setting::OWN_CATEGORIES] {
        if !source.items(setting).all(category::is_valid) {
            return Err(InvalidSettingError::new(setting, format!("must be {}", category::EXPECTED_VALUES)));
        }
    }
    if let Some(name) =
        source.items(source_setting::REQUIRED_ATTRIBUTES).find(|name| attribute::find_known(name).is_none())
    {
        let reason = format!("{name} is not a well-known attribute, such as mail or eduPersonPrincipalName");
        return Err(InvalidSettingError::new(source_setting::REQUIRED_ATTRIBUTES, reason));
    }
    if source.text(source_setting::BLOCKED_IDPS).lines().any(|line| line.contains(char::is_whitespace)) {
        return Err(InvalidSettingError::new(source_setting::BLOCKED_IDPS, "must have one entity ID per line"));
    }
    if !source.is_on(source_setting::FEDERATION) && !source.text(source_setting::DISCOVERY_URL).is_empty() {
        return Err(InvalidSettingError::new(source_setting::DISCOVERY_URL, "is only for a federation"));
    }
    idp_rules::validate(source)?;
    if source.text(source_setting::ENTITY_ID).len() > 1024 || source.items(source_setting::ENTITY_ID).count() > 1 {
        return Err(InvalidSettingError::new(source_setting::ENTITY_ID, "must be a URI of at most 1024 characters"));
    }
    // Any IdP in a federation could claim any user name, and IDs are unique only within one IdP.
    let unsupported = [source_setting::MOVE_FROM, source_setting::SCIM]
        .into_iter()
        .find(|setting| source.text(setting) != setting.default);
    match unsupported.filter(|_| source.is_on(source_setting::FEDERATION)) {
        Some(setting) => Err(InvalidSettingError::new(setting, "is not allowed for a federation")),
        None => Ok(()),
    }
}
