//! A realm's settings, which are chosen at creation and can be changed individually. `woad_settings::realm_settings!`
//! has the list of all settings.

use raft_store_core::{Abort, Level};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::admission::Admission;
use super::host::HostName;
use super::limits::{
    anchors, any, domain_name, editable_fields, entity_ids, groups, language, mail_address, page, password_pattern,
    profile_fields, registration_scopes, scim_include, trust_marks, up_to, urn, within, words, zero_or_within,
};
use super::record::Realm;
use super::registrants::Registrants;
use super::second_factor_for::SecondFactorFor;
use super::setting_type::SettingType;
use crate::access::Right;
use crate::json::given;
use crate::keys::SigningAlg;
use crate::token::Profile;

/// The error for a setting that is outside its limits.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{name} must be {must}")]
pub struct SettingFault {
    /// The name of the setting.
    pub name: &'static str,
    /// A description of the valid values.
    pub must: String,
}

// `woad_settings::realm_settings!` below calls this with every entry of its list.
macro_rules! declare {
    ($(
        $(#[doc = $help:tt])+
        #[shown($($_shown:tt)+)]
        #[stored($_kind:ident, tag = $_tag:tt, since = $since:tt, limits = $limits:expr, right = $right:ident)]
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
                pub $name: Option<<$type as SettingType>::Named>,
            )*
        }

        impl Default for Settings {
            fn default() -> Self {
                Self { $($name: $default,)* }
            }
        }

        impl From<&Settings> for SettingsPatch {
            fn from(settings: &Settings) -> Self {
                Self { $($name: Some(settings.$name.to_named()),)* }
            }
        }

        impl SettingsPatch {
            /// Returns the permission needed to change these settings: an operator's, if any of them is reserved for
            /// operators.
            #[must_use]
            pub fn right(&self) -> Right {
                let each = [$(self.$name.as_ref().map(|_| Right::$right)),*];
                if each.contains(&Some(Right::Operate)) { Right::Operate } else { Right::Administer }
            }

            fn read_over(&self, settings: Settings) -> Result<Settings, SettingFault> {
                Ok(Settings {
                    $($name: match &self.$name {
                        Some(named) => <$type>::from_named(named)
                            .map_err(|must| SettingFault { name: stringify!($name), must })?,
                        None => settings.$name,
                    },)*
                })
            }
        }

        impl Settings {
            /// Returns the error of the first setting that is outside its limits.
            pub(super) fn fault(&self) -> Option<SettingFault> {
                $(if let Err(must) = $limits(&self.$name, self) {
                    return Some(SettingFault { name: stringify!($name), must });
                })*
                None
            }

            /// Returns the first setting for which the cluster level is too low, so that some nodes would lose or
            /// ignore it.
            fn too_new(&self, level: Level) -> Option<&'static str> {
                let usual = Self::default();
                $(if level < Level($since) && self.$name != usual.$name {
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
            pub fn settings(&self) -> Result<Settings, Abort> {
                Ok(Settings { $($name: <$type>::from_record(&self.$name)?,)* })
            }
        }
    };
}
woad_settings::realm_settings!(declare);

impl Settings {
    /// The maximum lifetime of an access token: 30 days. Revocations are kept until the token expires.
    pub const MAX_ACCESS_TOKEN: u32 = 2_592_000;

    /// Returns the settings of a new realm, given those that were specified. The WLCG profile defaults to RS256,
    /// because not all storage systems that read WLCG tokens support ES256.
    ///
    /// # Errors
    /// When a setting has an unknown name as its value.
    pub fn of_new(named: &SettingsPatch) -> Result<Self, SettingFault> {
        let mut settings = named.over(Self::default())?;
        if named.access_token_alg.is_none() && settings.default_profile == Profile::Wlcg {
            settings.access_token_alg = SigningAlg::Rs256;
        }
        Ok(settings)
    }

    /// Returns the error of the first setting that cannot have its value yet, because older nodes could not read it or
    /// would lose it.
    pub(super) fn fault_below(&self, level: Level) -> Option<SettingFault> {
        if level < Level(2) && !matches!(self.default_profile, Profile::Iam | Profile::Wlcg) {
            let must = "iam or wlcg until the cluster's upgrade is finalised".to_owned();
            return Some(SettingFault { name: "default_profile", must });
        }
        let must = || "left out until the cluster's upgrade is finalised".to_owned();
        self.too_new(level).map(|name| SettingFault { name, must: must() })
    }

    /// Returns the error of the first setting that does not match the realm's host names.
    pub(super) fn fault_at(&self, hosts: &[String]) -> Option<SettingFault> {
        let named = self.certificate_host.is_empty() || hosts.contains(&self.certificate_host);
        let must = || format!("one of the realm's host names: {}", hosts.join(", "));
        (!named).then(|| SettingFault { name: "certificate_host", must: must() })
    }
}

impl SettingsPatch {
    /// Returns `settings` with this patch applied.
    ///
    /// # Errors
    /// When a setting has an unknown name as its value.
    pub fn over(&self, settings: Settings) -> Result<Settings, SettingFault> {
        let mut settings = self.read_over(settings)?;
        // Normalise it like the realm's host names.
        if let Ok(host) = HostName::parse(&settings.certificate_host) {
            host.as_str().clone_into(&mut settings.certificate_host);
        }
        Ok(settings)
    }
}
