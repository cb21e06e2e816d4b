//! The admin API's view of a VO, including the configuration lines that clients and sites need.

use raft_store_core::{AbortError, Read, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::voms::VoSettings;
use woad_attribute_certificates::SignerWarning;
use woad_identity::access::ReadAccess;
use woad_identity::protocols::voms::{self, SignerSlot, VoProblem, Vos};

/// A VO's signing certificate.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "SignerView")]
pub(crate) struct VoSignerView {
    subject: String,
    issuer: String,
    /// The certificate's expiry time.
    #[serde(rename = "ends_ms")]
    expires_ms: u64,
    /// The content of the file `vomsdir/VO/HOST.lsc` at sites.
    lsc: String,
    /// The time at which another signer replaced this one; absent if it is active or never was.
    #[serde(skip_serializing_if = "Option::is_none")]
    replaced_ms: Option<u64>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct VoView {
    name: String,
    host: String,
    port: u16,
    settings: VoSettings,
    created_ms: u64,
    modified_ms: u64,
    /// The record's revision, for `If-Match`.
    revision: u64,
    /// The active signer; absent if no certificate has been imported yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    signer: Option<VoSignerView>,
    /// The standby signer, to which the VO can be switched.
    #[serde(rename = "other_signer", skip_serializing_if = "Option::is_none")]
    standby_signer: Option<VoSignerView>,
    /// The time since which a key has been waiting for its certificate; absent if no key is waiting.
    #[serde(skip_serializing_if = "Option::is_none")]
    requested_ms: Option<u64>,
    /// The line for clients' `vomses` files.
    #[serde(skip_serializing_if = "Option::is_none")]
    vomses: Option<String>,
    /// The path of the `.lsc` file at sites, below `/etc/grid-security/vomsdir`.
    lsc_path: String,
    /// A certificate signing request for a certificate authority. Included only if one was requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) certificate_request: Option<String>,
    /// Problems that need the operator's attention.
    pub(super) warnings: Vec<String>,
}

impl VoView {
    /// Adds the warnings from an import, skipping duplicates.
    pub(super) fn add_warnings(&mut self, warnings: &[SignerWarning]) {
        for warning in warnings.iter().map(ToString::to_string) {
            if !self.warnings.contains(&warning) {
                self.warnings.push(warning);
            }
        }
    }

    pub(super) fn new<R: Read>(
        read: &R,
        access: ReadAccess<'_, R>,
        vo: &StoredRecord<Vos>,
    ) -> Result<Self, AbortError> {
        let name = vo.key.1.as_str();
        let settings = vo.row.settings();
        let problems = voms::list_problems(read, access, vo)?;
        let mut warnings: Vec<String> = problems.iter().map(|problem| describe_problem(name, problem)).collect();
        let mut vomses = None;
        let mut describe_signer = |slot| {
            let Some(stored) = voms::get_signer(read, vo, slot)? else { return Ok(None) };
            let Some(names) = stored.row.certificate_info()? else { return Ok(None) };
            if slot == SignerSlot::Current {
                vomses = Some(names.to_vomses_line(vo));
            }
            for name in [&names.subject, &names.issuer] {
                let openssl3 = name.to_openssl();
                let earlier = name.to_legacy_openssl();
                if openssl3 != earlier {
                    warnings.push(SignerWarning::AmbiguousName { openssl3, legacy: earlier }.to_string());
                }
            }
            Ok::<_, AbortError>(Some(VoSignerView {
                subject: names.subject.to_openssl(),
                issuer: names.issuer.to_openssl(),
                expires_ms: names.not_after_ms,
                lsc: names.to_lsc(),
                replaced_ms: Some(stored.row.replaced_ms).filter(|replaced_ms| *replaced_ms > 0),
            }))
        };
        let current = describe_signer(SignerSlot::Current)?;
        let standby_signer = describe_signer(SignerSlot::Next)?;
        Ok(Self {
            name: name.to_owned(),
            lsc_path: format!("{name}/{}.lsc", settings.host),
            host: settings.host,
            port: settings.port,
            settings: VoSettings {
                max_lifetime_seconds: Some(settings.max_lifetime_seconds),
                short_fqans: Some(settings.short_fqans),
                role_label: Some(settings.role_label),
                optional_label: Some(settings.optional_label),
                member_list: Some(settings.public_member_list),
                extendable_proxies: Some(settings.extendable_proxies),
            },
            created_ms: vo.row.created_ms,
            modified_ms: vo.row.modified_ms,
            revision: vo.revision.0,
            signer: current,
            standby_signer,
            requested_ms: voms::get_signer(read, vo, SignerSlot::Requested)?.map(|stored| stored.row.created_ms),
            vomses,
            certificate_request: None,
            warnings,
        })
    }
}

fn describe_problem(name: &str, problem: &VoProblem) -> String {
    match problem {
        VoProblem::GroupMissing => {
            format!("the realm has no top-level group {name}, so this VO has no members: create the group")
        }
        VoProblem::GroupMisnamed(group) => {
            format!(
                "this VO has no members, because its group is called {group}: rename it to {name}, or create the VO again as {group}"
            )
        }
        VoProblem::CertificateMissing => "no certificate has been imported yet, so the VO issues nothing".to_owned(),
        VoProblem::CertificateExpired => "the signer's certificate has expired: renew it".to_owned(),
        VoProblem::CertificateExpiring(days) => format!("the signer's certificate expires in {days} days: renew it"),
    }
}
