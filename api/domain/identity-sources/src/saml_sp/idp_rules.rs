//! Settings that differ for single IdPs of a federation. Each line of `idp_rules` has the form
//! `ENTITY-ID SETTING=VALUE`.

use std::collections::BTreeMap;

use woad_saml::attribute;
use woad_settings::source_setting::{self, SourceSetting};

use super::settings_validation::{CLASS_SETTINGS, is_switch_word, reject_class};
use crate::mapping::UserMapping;
use crate::setting_error::InvalidSettingError;
use crate::setting_value::normalise_value;
use crate::source::SourceConfig;

/// The settings that a rule can override. Those that refer to groups are excluded, because rules do not follow a group
/// that is renamed.
pub const RULE_SETTINGS: [&SourceSetting; 14] = [
    source_setting::JIT,
    source_setting::REQUIRE,
    source_setting::REQUIRE_MESSAGE,
    source_setting::TRUST_ADDRESSES,
    source_setting::EMAIL_DOMAINS,
    source_setting::GROUPS_FROM,
    source_setting::GROUPS_INCLUDE,
    source_setting::GROUPS_EXCLUDE,
    source_setting::ID_FROM,
    source_setting::ASSURANCE_FROM,
    source_setting::SECOND_FACTOR,
    source_setting::AUTHN_CONTEXTS,
    source_setting::NAME_ID,
    source_setting::REQUEST_BINDING,
];

/// The settings of rules that list attributes or domains, but are named like switches.
const NAME_SETTINGS: [&SourceSetting; 3] =
    [source_setting::GROUPS_FROM, source_setting::ASSURANCE_FROM, source_setting::EMAIL_DOMAINS];

/// Splits a line into the entity ID and the assignment.
pub(super) fn split_line(line: &str) -> (&str, &str) {
    line.split_once(char::is_whitespace).map_or((line, ""), |(entity_id, rest)| (entity_id, rest.trim()))
}

/// Parses `SETTING=VALUE` into the setting and the stored form of the value.
pub(super) fn parse_assignment(text: &str) -> Result<(&'static SourceSetting, String), InvalidSettingError> {
    let invalid = |reason| InvalidSettingError::new(source_setting::IDP_RULES, reason);
    let (name, value) = text.split_once('=').unwrap_or_default();
    let name = name.trim().to_ascii_lowercase().replace('-', "_");
    let setting = RULE_SETTINGS.into_iter().find(|setting| setting.name == name).ok_or_else(|| {
        let names = RULE_SETTINGS.map(|setting| setting.name).join(", ");
        invalid(format!("expected SETTING=VALUE for one of {names}; found {text:?}"))
    })?;
    let value = normalise_value(setting, value).map_err(|error| invalid(error.to_string()))?;
    Ok((setting, value.to_string()))
}

/// Returns the values that the rules set for an IdP, by setting name.
pub(super) fn list_for_idp(source: &SourceConfig, entity_id: &str) -> BTreeMap<&'static str, String> {
    let lines = source.text(source_setting::IDP_RULES).lines().map(split_line);
    let assignments = lines.filter(|(id, _)| *id == entity_id).filter_map(|(_, text)| parse_assignment(text).ok());
    assignments.map(|(setting, value)| (setting.name, value)).collect()
}

/// Returns whether a name is that of a well-known SAML identifier or attribute.
fn is_known_identifier(name: &str) -> bool {
    ["nameID", "persistentNameID"].iter().any(|word| word.eq_ignore_ascii_case(name))
        || attribute::resolve_indigo_alias(name).is_some()
        || attribute::find_known(name).is_some()
}

/// Rejects values that have the setting's type, but that no assertion is likely to match. A name that the source's own
/// setting lists is always accepted.
fn validate_value(source: &SourceConfig, setting: &SourceSetting, value: &str) -> Result<(), InvalidSettingError> {
    let invalid = |reason: String| Err(InvalidSettingError::new(setting, reason));
    let mut plain_names = value
        .split_whitespace()
        .filter(|name| !name.contains(':') && source.items(setting).all(|listed| listed != *name));
    if CLASS_SETTINGS.contains(&setting) {
        plain_names.next().map_or(Ok(()), |name| Err(reject_class(setting, name)))
    } else if setting == source_setting::ID_FROM {
        match plain_names.find(|name| !is_known_identifier(name)) {
            Some(name) => invalid(format!(
                "has the unknown attribute {name}: use a name such as eduPersonPrincipalName or a URI, or add it to the \
                 source's id_from"
            )),
            None if value.is_empty() => invalid("must not be empty".to_owned()),
            None => Ok(()),
        }
    } else if NAME_SETTINGS.contains(&setting) && is_switch_word(value) {
        invalid(format!("is a list of names, so it cannot be {value}; leave it empty to turn it off"))
    } else {
        Ok(())
    }
}

pub(super) fn validate(source: &SourceConfig) -> Result<(), InvalidSettingError> {
    let mut seen = Vec::new();
    for (entity_id, assignment) in source.text(source_setting::IDP_RULES).lines().map(split_line) {
        let invalid = |reason| InvalidSettingError::new(source_setting::IDP_RULES, format!("{entity_id}: {reason}"));
        let (setting, value) = parse_assignment(assignment)?;
        if seen.contains(&(entity_id, setting.name)) {
            return Err(invalid(format!("{} is set twice", setting.name)));
        }
        validate_value(source, setting, &value).map_err(|error| invalid(error.to_string()))?;
        seen.push((entity_id, setting.name));
        let mut single = source.clone();
        single.values.insert(setting.name.to_owned(), value);
        UserMapping::from_source(&single).map_err(|error| invalid(error.to_string()))?;
    }
    Ok(())
}

impl SourceConfig {
    /// Returns the settings that apply to users of one SAML IdP, or `None` if no rule names that IdP.
    #[must_use]
    pub fn with_idp_rules(&self, entity_id: &str) -> Option<Self> {
        let overrides = Some(list_for_idp(self, entity_id)).filter(|overrides| !overrides.is_empty())?;
        let mut source = self.clone();
        source.values.extend(overrides.into_iter().map(|(name, value)| (name.to_owned(), value)));
        Some(source)
    }
}
