//! Warnings about an identity source that an administrator must resolve before users are locked out.

use raft_store_core::{Abort, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::idm::Feed;
use woad_settings::idm::{self, Kind};

use crate::check::{certificate_ends, day_ends};
use crate::saml::institutes;
use crate::source::Source;
use crate::{keys, runs};

/// How long before an expiry the warning appears.
const WARNING_MS: u64 = 30 * 86_400_000;

/// A condition of an identity source that needs an administrator's attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum Attention {
    /// Woad's secret at the source expires soon or has expired.
    SecretEnds {
        /// The expiry time, in ms.
        ends_ms: u64,
    },
    /// The server's certificate, or a certificate in the settings, expires soon or has expired.
    CertificateEnds {
        /// The expiry time, in ms.
        ends_ms: u64,
    },
    /// The source's last SCIM key expires soon.
    KeyEnds {
        /// The expiry time, in ms.
        ends_ms: u64,
    },
    /// SCIM provisioning is enabled, but the source has no key.
    NoKey,
    /// Many users have disappeared from the directory. They are not suspended until an administrator approves.
    Waiting {
        /// The number of users awaiting suspension.
        people: u64,
    },
    /// The directory could not be read.
    SyncFailed,
    /// A SAML metadata feed returned no valid metadata. Its previous metadata stays in use until it expires.
    MetadataFailed,
}

/// Returns all warnings for an identity source. A disabled source has none.
///
/// # Errors
/// When storage fails.
pub fn attention(read: &impl Read, source: &Source) -> Result<Vec<Attention>, Abort> {
    if !source.is_on(idm::ENABLED) {
        return Ok(Vec::new());
    }
    let (state, keys) = (runs::state(read, source)?, keys::list(read, source)?);
    let soon = |ends_ms: &u64| *ends_ms != 0 && *ends_ms <= read.now().0 + WARNING_MS;
    let pinned = institutes::pinned(source).and_then(|one| woad_saml::certificate::last_end(&one.certificates));
    let certificates = [
        certificate_ends(source.text(idm::CERTIFICATE)),
        pinned.map(|end| end * 1000),
        Some(state.certificate_ends_ms),
    ];
    let certificates = certificates.into_iter().flatten();
    let has_failed = |feed: &Feed| !feed.fault.is_empty() || (1..=read.now().0).contains(&feed.valid_until_ms);
    let last_key = keys.iter().map(|key| if key.row.ends_ms == 0 { u64::MAX } else { key.row.ends_ms }).max();
    let all = [
        day_ends(source.text(idm::SECRET_ENDS)).filter(soon).map(|ends_ms| Attention::SecretEnds { ends_ms }),
        certificates.filter(soon).min().map(|ends_ms| Attention::CertificateEnds { ends_ms }),
        last_key.filter(soon).filter(|_| source.is_on(idm::SCIM)).map(|ends_ms| Attention::KeyEnds { ends_ms }),
        (source.is_on(idm::SCIM) && keys.is_empty()).then_some(Attention::NoKey),
        (state.waiting != 0).then_some(Attention::Waiting { people: state.waiting }),
        (source.kind == Kind::Ldap && state.last.is_some_and(|last| !last.fault.is_empty() && !last.dry_run))
            .then_some(Attention::SyncFailed),
        (source.is_loaded() && state.feeds.iter().any(has_failed)).then_some(Attention::MetadataFailed),
    ];
    Ok(all.into_iter().flatten().collect())
}
