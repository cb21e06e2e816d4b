//! Settings of a VO and their limits.

use super::record::Vo;
use crate::realms::realm::HostName;
use crate::text;

/// The limits of a VO's settings.
pub mod limits {
    /// The lowest allowed maximum lifetime of an attribute certificate, in seconds. A shorter one would expire while a
    /// job waits for its first file.
    pub const MIN_LIFETIME_SECONDS: u32 = 600;
    /// The highest allowed maximum lifetime, in seconds: eight days. An attribute certificate cannot be revoked, so a
    /// suspension takes effect at sites only once the last one has expired.
    pub const MAX_LIFETIME_SECONDS: u32 = 8 * 24 * 3600;
    /// The maximum number of characters in a label's name.
    pub const LABEL: usize = 64;
}

/// A VO's settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VoSettings {
    /// The host name by which sites know the VO. It appears in `vomses` and is the name of the `.lsc` file.
    pub host: String,
    /// The port that clients and sites use.
    pub port: u16,
    /// The maximum lifetime of an attribute certificate, in seconds.
    pub max_lifetime_seconds: u32,
    /// Whether FQANs are written without `/Role=NULL/Capability=NULL`. dCache ignores a VO's root group in that form.
    pub short_fqans: bool,
    /// The label that makes a subgroup a role.
    pub role_label: String,
    /// The label of groups that are included only on request.
    pub optional_label: String,
    /// Whether any host with a certificate may read the list of members.
    pub public_member_list: bool,
    /// Whether a proxy that already has attribute certificates of the VO can get FQANs that they do not contain.
    pub extendable_proxies: bool,
}

/// The error for an invalid VO setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{field}: {reason}")]
pub struct VoSettingsError {
    /// The name of the setting.
    pub field: &'static str,
    /// The reason why the value is invalid.
    pub reason: &'static str,
}

impl VoSettings {
    /// Returns the default settings for a new VO at this host and port.
    #[must_use]
    pub fn new(host: &str, port: u16) -> Self {
        Self {
            host: host.to_owned(),
            port,
            max_lifetime_seconds: 12 * 3600,
            short_fqans: false,
            role_label: "voms.role".to_owned(),
            optional_label: "wlcg.optional-group".to_owned(),
            public_member_list: false,
            extendable_proxies: false,
        }
    }

    /// Validates the settings, and returns a copy with the host name normalised.
    pub(super) fn validate(&self) -> Result<Self, VoSettingsError> {
        let invalid = |field, reason| Err(VoSettingsError { field, reason });
        // The Java library treats whatever follows the last colon as the port.
        let Ok(host) = HostName::parse(&self.host) else { return invalid("host", "must be a host name") };
        if self.host.contains([':', '[']) {
            return invalid("host", "must be a name without a port");
        }
        if self.port == 0 {
            return invalid("port", "must be 1 to 65535");
        }
        if !(limits::MIN_LIFETIME_SECONDS..=limits::MAX_LIFETIME_SECONDS).contains(&self.max_lifetime_seconds) {
            return invalid("lifetime", "must be 10 minutes to 8 days");
        }
        for (field, label) in [("role label", &self.role_label), ("optional label", &self.optional_label)] {
            if text::validate(label, 1, limits::LABEL).is_err() {
                return invalid(field, "must have 1 to 64 characters");
            }
        }
        if self.role_label == self.optional_label {
            return invalid("role label", "must differ from the label of optional groups");
        }
        Ok(Self { host: host.as_str().to_owned(), ..self.clone() })
    }

    /// Returns whether `other` differs only in the settings that a realm's administrators may change. The others
    /// require changes on nodes or at sites.
    pub(super) fn differs_only_in_policy(&self, other: &Self) -> bool {
        let Self { max_lifetime_seconds, public_member_list, extendable_proxies, .. } = *other;
        *other == Self { max_lifetime_seconds, public_member_list, extendable_proxies, ..self.clone() }
    }

    pub(super) fn write_to(&self, row: &mut Vo) {
        row.host.clone_from(&self.host);
        row.port = self.port.into();
        row.max_lifetime_seconds = self.max_lifetime_seconds;
        row.short_fqans = self.short_fqans;
        row.role_label.clone_from(&self.role_label);
        row.optional_label.clone_from(&self.optional_label);
        row.public_member_list = self.public_member_list;
        row.extendable_proxies = self.extendable_proxies;
    }
}

impl Vo {
    /// Returns the VO's settings.
    #[must_use]
    pub fn settings(&self) -> VoSettings {
        VoSettings {
            host: self.host.clone(),
            port: u16::try_from(self.port).unwrap_or_default(),
            max_lifetime_seconds: self.max_lifetime_seconds,
            short_fqans: self.short_fqans,
            role_label: self.role_label.clone(),
            optional_label: self.optional_label.clone(),
            public_member_list: self.public_member_list,
            extendable_proxies: self.extendable_proxies,
        }
    }
}
