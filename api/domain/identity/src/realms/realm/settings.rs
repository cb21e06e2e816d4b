//! A realm's settings, which are chosen at creation and can be changed individually. `woad_settings::realm_settings!`
//! has the list of all settings.

use raft_store_core::{AbortError, ClusterLevel};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::client_registration_policy::ClientRegistrationPolicy;
use super::host::HostName;
use super::mfa_requirement::MfaRequirement;
use super::record::Realm;
use super::registration_mode::RegistrationMode;
use super::setting_type::SettingType;
use super::setting_validators::{
    anchors, any, bounded_text, colour, document_sources, domain_name, editable_fields, email_address,
    entity_categories, entity_ids, groups, language, on_or_off, password_pattern, profile_fields, registration_scopes,
    scim_include, single_line, trust_marks, up_to, urn, web_url, within, zero_or_within,
};
use crate::access::Permission;
use crate::json::given;
use crate::tokens::keys::SigningAlg;
use crate::tokens::token::JwtProfile;

/// The error for a setting that is outside its limits.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{name} must be {expected}")]
pub struct SettingError {
    /// The name of the setting.
    pub name: &'static str,
    /// A description of the valid values.
    pub expected: String,
}

// `woad_settings::realm_settings!` below calls this with every entry of its list.
macro_rules! declare {
    ($(
        $(#[doc = $help:tt])+
        #[shown($($_shown:tt)+)]
        #[stored(
            $_kind:ident, tag = $_tag:tt, since = $since:tt, limits = $limits:expr, permission = $permission:ident
        )]
        $name:ident: $type:ty = $default:expr,
    )*) => {
        /// A realm's settings, as they are chosen at creation.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub struct Settings {
            $($(#[doc = $help])+ pub $name: $type,)*
        }

        /// The settings of a realm. Omitted settings are unchanged or, in a new realm, have their default.
        #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
        #[serde(deny_unknown_fields, default)]
        #[schemars(rename = "RealmSettings")]
        pub struct SettingsPatch {
            $(
                $(#[doc = $help])+
                #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
                pub $name: Option<<$type as SettingType>::ApiValue>,
            )*
        }

        impl Default for Settings {
            fn default() -> Self {
                Self { $($name: $default,)* }
            }
        }

        impl From<&Settings> for SettingsPatch {
            fn from(settings: &Settings) -> Self {
                Self { $($name: Some(settings.$name.to_api()),)* }
            }
        }

        impl SettingsPatch {
            /// Returns the permission needed to change these settings: an operator's, if any of them is reserved for
            /// operators.
            #[must_use]
            pub fn required_permission(&self) -> Permission {
                let each = [$(self.$name.as_ref().map(|_| Permission::$permission)),*];
                if each.contains(&Some(Permission::Operate)) { Permission::Operate } else { Permission::Administer }
            }

            fn merge_into(&self, settings: Settings) -> Result<Settings, SettingError> {
                Ok(Settings {
                    $($name: match &self.$name {
                        Some(named) => <$type>::from_api(named)
                            .map_err(|expected| SettingError { name: stringify!($name), expected })?,
                        None => settings.$name,
                    },)*
                })
            }
        }

        impl Settings {
            /// Returns the error of the first setting that is outside its limits.
            pub(super) fn find_limit_error(&self) -> Option<SettingError> {
                $(if let Err(expected) = $limits(&self.$name, self) {
                    return Some(SettingError { name: stringify!($name), expected });
                })*
                None
            }

            /// Returns the first setting for which the cluster level is too low, so that some nodes would lose or
            /// ignore it.
            fn find_too_new(&self, level: ClusterLevel) -> Option<&'static str> {
                let usual = Self::default();
                $(if level < ClusterLevel($since) && self.$name != usual.$name {
                    return Some(stringify!($name));
                })*
                None
            }

            /// Writes every setting into the record.
            pub(super) fn write_to(&self, row: &mut Realm) {
                $(row.$name = self.$name.to_record();)*
            }
        }

        impl Realm {
            /// Returns all of the realm's settings.
            ///
            /// # Errors
            /// When the record holds a value this version does not know.
            pub fn settings(&self) -> Result<Settings, AbortError> {
                Ok(Settings { $($name: <$type>::from_record(&self.$name)?,)* })
            }
        }
    };
}
woad_settings::realm_settings!(declare);

impl Settings {
    /// The maximum lifetime of an access token: 30 days. Revocations are kept until the token expires.
    pub const MAX_ACCESS_TOKEN_SECONDS: u32 = 2_592_000;

    /// Returns the settings of a new realm, given those that were specified. The WLCG profile defaults to RS256,
    /// because not all storage systems that read WLCG tokens support ES256.
    ///
    /// # Errors
    /// When a setting has an unknown name as its value.
    pub fn for_new_realm(patch: &SettingsPatch) -> Result<Self, SettingError> {
        let mut settings = patch.apply_to(Self::default())?;
        if patch.access_token_alg.is_none() && settings.default_profile == JwtProfile::Wlcg {
            settings.access_token_alg = SigningAlg::Rs256;
        }
        Ok(settings)
    }

    /// Returns the error of the first setting that cannot have its value yet, because older nodes could not read it or
    /// would lose it.
    pub(super) fn find_level_error(&self, level: ClusterLevel) -> Option<SettingError> {
        if level < ClusterLevel(2) && !matches!(self.default_profile, JwtProfile::Iam | JwtProfile::Wlcg) {
            let expected = "iam or wlcg until the cluster's upgrade is finalised".to_owned();
            return Some(SettingError { name: "default_profile", expected });
        }
        let describe_expected = || "left out until the cluster's upgrade is finalised".to_owned();
        self.find_too_new(level).map(|name| SettingError { name, expected: describe_expected() })
    }

    /// Returns the error of the first setting that does not match the realm's host names.
    pub(super) fn find_host_error(&self, hosts: &[String]) -> Option<SettingError> {
        let is_valid = self.certificate_host.is_empty() || hosts.contains(&self.certificate_host);
        let describe_expected = || format!("one of the realm's host names: {}", hosts.join(", "));
        (!is_valid).then(|| SettingError { name: "certificate_host", expected: describe_expected() })
    }
}

impl SettingsPatch {
    /// Returns `settings` with this patch applied.
    ///
    /// # Errors
    /// When a setting has an unknown name as its value.
    pub fn apply_to(&self, settings: Settings) -> Result<Settings, SettingError> {
        let mut settings = self.merge_into(settings)?;
        // Normalise it like the realm's host names.
        if let Ok(host) = HostName::parse(&settings.certificate_host) {
            host.as_str().clone_into(&mut settings.certificate_host);
        }
        Ok(settings)
    }
}
