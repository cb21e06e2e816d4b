//! What somebody has to see to, before people can't sign in any more.

use raft_store_core::{Abort, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::idm::Feed;
use woad_settings::idm::{self, Kind};

use crate::check::{certificate_ends, day_ends};
use crate::saml::institutes;
use crate::source::Source;
use crate::{keys, runs};

/// How long before an end it is warned of.
const WARNING_MS: u64 = 30 * 86_400_000;

/// One such thing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum Attention {
    /// Our secret there ends soon, or has ended.
    SecretEnds {
        /// When, in ms.
        ends_ms: u64,
    },
    /// The same for its server's certificate, or the one that its settings name.
    CertificateEnds {
        /// When, in ms.
        ends_ms: u64,
    },
    /// The last of its SCIM keys ends soon.
    KeyEnds {
        /// When, in ms.
        ends_ms: u64,
    },
    /// It sends by SCIM and has no key.
    NoKey,
    /// Many are gone from the directory, and are not suspended until somebody agrees.
    Waiting {
        /// How many.
        people: u64,
    },
    /// The directory could not be read.
    SyncFailed,
    /// A source of SAML metadata gave none that count; its last ones go on until they end.
    MetadataFailed,
}

/// All that there is of one manager; nothing while it is not enabled.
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
