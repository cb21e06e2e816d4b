//! Warnings about an identity source that an administrator must resolve before users are locked out.

use raft_store_core::{AbortError, DAY_MS, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::protocols::federation_key::{FederationEntity, KeyRing};
use woad_identity::users::identity_source::MetadataFeed;
use woad_saml::certificate;
use woad_settings::source_setting::{self, SourceKind};

use crate::saml_sp::{feeds, idps};
use crate::setting_value::{latest_certificate_expiry, parse_end_of_day};
use crate::source::SourceConfig;
use crate::{scim_keys, sync_runs};

/// How long before an expiry the warning appears.
const EXPIRY_WARNING_MS: u64 = 30 * DAY_MS;
/// How long the warning about an email conflict is shown.
const CONFLICT_WARNING_MS: u64 = 7 * DAY_MS;

/// A condition of an identity source that needs an administrator's attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "what", rename_all = "snake_case")]
#[schemars(rename = "Attention")]
pub enum SourceWarning {
    /// Woad's secret at the source expires soon or has expired.
    SecretEnds {
        /// The expiry time, in ms.
        #[serde(rename = "ends_ms")]
        expires_ms: u64,
    },
    /// The server's certificate, or a certificate in the settings, expires soon or has expired.
    CertificateEnds {
        /// The expiry time, in ms.
        #[serde(rename = "ends_ms")]
        expires_ms: u64,
    },
    /// The source's last SCIM key expires soon.
    KeyEnds {
        /// The expiry time, in ms.
        #[serde(rename = "ends_ms")]
        expires_ms: u64,
    },
    /// SCIM provisioning is enabled, but the source has no key.
    NoKey,
    /// Many users have disappeared from the directory. They are not suspended until an administrator approves.
    Waiting {
        /// The number of users awaiting suspension.
        #[serde(rename = "people")]
        user_count: u64,
    },
    /// The directory could not be read.
    SyncFailed,
    /// A SAML metadata feed returned no valid metadata. Its previous metadata stays in use until it expires.
    MetadataFailed,
    /// The metadata of a SAML feed expires soon, and the feed has published nothing newer.
    MetadataEnds {
        /// The expiry time, in ms.
        #[serde(rename = "ends_ms")]
        expires_ms: u64,
    },
    /// A user who signed in for the first time got no account, because another user has their email address.
    EmailConflict {
        /// The time of the last such sign-in, in ms.
        at_ms: u64,
    },
    /// A user signed in with a SAML identifier that another account has in another spelling.
    DuplicateIdentifier {
        /// The time of the last such sign-in, in ms.
        at_ms: u64,
    },
    /// The certificate of Woad's own SAML key expires soon or has expired.
    OwnCertificateExpires {
        /// The expiry time, in ms.
        expires_ms: u64,
    },
    /// The last certificate that may sign one of the SAML feeds expires soon or has expired.
    SignerCertificateExpires {
        /// The expiry time, in ms.
        expires_ms: u64,
    },
    /// A setting names a SAML identity provider that is not in the metadata.
    UnknownIdp {
        /// The name of the setting.
        setting: &'static str,
        /// The number of the line, from 1.
        line: usize,
    },
}

impl SourceWarning {
    /// Returns whether the warning raises an alert. One that a visitor or a federation can cause, and that locks no
    /// existing user out, does not.
    #[must_use]
    pub const fn is_alerting(self) -> bool {
        !matches!(self, Self::EmailConflict { .. } | Self::DuplicateIdentifier { .. } | Self::UnknownIdp { .. })
    }
}

/// Returns all warnings for an identity source. A disabled source has none.
///
/// # Errors
/// When storage fails.
pub fn list_warnings(read: &dyn Read, source: &SourceConfig) -> Result<Vec<SourceWarning>, AbortError> {
    if !source.is_on(source_setting::ENABLED) {
        return Ok(Vec::new());
    }
    let state = sync_runs::load_state(read, source)?;
    let keys = scim_keys::list(read, source)?;
    let expires_soon = |expires_ms: &u64| *expires_ms != 0 && *expires_ms <= read.now().0 + EXPIRY_WARNING_MS;
    let pinned = idps::parse_pinned(source).and_then(|idp| certificate::latest_expiry(&idp.certificates));
    let certificates = [
        latest_certificate_expiry(source.text(source_setting::CERTIFICATE)),
        pinned.map(|expiry| expiry * 1000),
        Some(state.certificate_expires_ms),
    ];
    let certificates = certificates.into_iter().flatten();
    let has_failed =
        |feed: &MetadataFeed| !feed.last_error.is_empty() || (1..=read.now().0).contains(&feed.valid_until_ms);
    let last_key = keys.iter().map(|key| if key.row.expires_ms == 0 { u64::MAX } else { key.row.expires_ms }).max();
    let metadata_expiry = feeds::list_valid(source, &state, read.now().0)
        .filter(|feed| feeds::is_running_out(source, feed, read.now().0))
        .map(|feed| feed.valid_until_ms)
        .min();
    let warnings = [
        parse_end_of_day(source.text(source_setting::SECRET_ENDS))
            .filter(expires_soon)
            .map(|expires_ms| SourceWarning::SecretEnds { expires_ms }),
        certificates.filter(expires_soon).min().map(|expires_ms| SourceWarning::CertificateEnds { expires_ms }),
        last_key
            .filter(expires_soon)
            .filter(|_| source.is_on(source_setting::SCIM))
            .map(|expires_ms| SourceWarning::KeyEnds { expires_ms }),
        (source.is_on(source_setting::SCIM) && keys.is_empty()).then_some(SourceWarning::NoKey),
        (state.pending_suspensions != 0).then_some(SourceWarning::Waiting { user_count: state.pending_suspensions }),
        (source.kind == SourceKind::Ldap
            && state.last_report.is_some_and(|last| !last.error.is_empty() && !last.dry_run))
        .then_some(SourceWarning::SyncFailed),
        (source.is_synchronised() && state.feeds.iter().any(has_failed)).then_some(SourceWarning::MetadataFailed),
        metadata_expiry.map(|expires_ms| SourceWarning::MetadataEnds { expires_ms }),
        (source.text(source_setting::EQUAL_ADDRESSES) == "refuse"
            && read.now().0 < state.email_conflict_ms + CONFLICT_WARNING_MS)
            .then_some(SourceWarning::EmailConflict { at_ms: state.email_conflict_ms }),
    ];
    let saml_warnings = if source.kind == SourceKind::Saml { list_saml_warnings(read, source)? } else { Vec::new() };
    Ok(warnings.into_iter().flatten().chain(saml_warnings).collect())
}

fn list_saml_warnings(read: &dyn Read, source: &SourceConfig) -> Result<Vec<SourceWarning>, AbortError> {
    let now_ms = read.now().0;
    let expires_soon = |expires_ms: &u64| *expires_ms <= now_ms + EXPIRY_WARNING_MS;
    let own_expiry = KeyRing::load_expiry(read, &source.realm, &FederationEntity::SamlSp(source.id.clone()))?;
    let all_signers = certificate::parse_pem(source.text(source_setting::METADATA_CERTIFICATES));
    let signers = feeds::parse_settings(source).unwrap_or_default().into_iter().map(|feed| feed.certificates);
    let signer_expiry = signers.chain([all_signers]).filter_map(|signers| certificate::latest_expiry(&signers)).min();
    let at_ms = sync_runs::load_state(read, source)?.duplicate_identifier_ms;
    let warnings = [
        own_expiry.filter(expires_soon).map(|expires_ms| SourceWarning::OwnCertificateExpires { expires_ms }),
        signer_expiry
            .map(|seconds| seconds * 1000)
            .filter(expires_soon)
            .map(|expires_ms| SourceWarning::SignerCertificateExpires { expires_ms }),
        (at_ms != 0 && now_ms < at_ms + CONFLICT_WARNING_MS).then_some(SourceWarning::DuplicateIdentifier { at_ms }),
        idps::find_unknown_entry(read, source)?.map(|(setting, line)| SourceWarning::UnknownIdp { setting, line }),
    ];
    Ok(warnings.into_iter().flatten().collect())
}
