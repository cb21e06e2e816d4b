//! The result of checking a VOMS server.

use std::fmt;

use serde_json::{Value, json};
use woad_attribute_certificates::{AttributeCertificate, X500Name};

use super::client::ServerAddress;
use crate::table::sanitise_text;
use crate::units::format_duration;

pub(super) struct CheckReport {
    server: String,
    /// The file with the client certificate that was presented.
    pub(super) credential_path: Option<String>,
    /// The subject of the requesting user.
    pub(super) user: Option<String>,
    /// Warnings that do not fail the check, including those from the server.
    pub(super) warnings: Vec<String>,
    /// The contents of the attribute certificate.
    certificate: Option<CertificateSummary>,
    /// Problems found, with their remedies.
    pub(super) findings: Vec<String>,
    /// The path of the proxy file, if one was written.
    pub(super) proxy_path: Option<String>,
}

struct CertificateSummary {
    vo: String,
    signer: String,
    valid_seconds: u64,
    fqans: Vec<String>,
    attributes: Vec<(String, String)>,
}

impl CheckReport {
    pub(super) fn new(server: &ServerAddress) -> Self {
        let server = server.to_string();
        let warnings = Vec::new();
        let findings = Vec::new();
        Self { server, credential_path: None, user: None, warnings, certificate: None, findings, proxy_path: None }
    }

    pub(super) fn add_finding(&mut self, finding: String) {
        self.findings.push(finding);
    }

    pub(super) fn set_certificate(&mut self, certificate: &AttributeCertificate<'_>, now_secs: i64) {
        self.certificate = Some(CertificateSummary {
            vo: certificate.vo_and_host().map_or_default(|(vo, _)| sanitise_text(vo)),
            signer: X500Name::from_der(certificate.issuer).map_or_default(|name| name.to_openssl()),
            valid_seconds: u64::try_from(certificate.not_after - now_secs).unwrap_or_default(),
            fqans: certificate.fqans.iter().map(|fqan| sanitise_text(fqan)).collect(),
            attributes: certificate
                .attributes
                .iter()
                .map(|entry| (sanitise_text(&entry.name), sanitise_text(&entry.value)))
                .collect(),
        });
    }

    pub(super) fn to_json(&self) -> Value {
        let certificate = self.certificate.as_ref().map(|entry| {
            let attributes = entry.attributes.iter().map(|(name, value)| json!({ "name": name, "value": value }));
            json!({
                "vo": entry.vo, "signer": entry.signer, "valid_seconds": entry.valid_seconds, "fqans": entry.fqans,
                "attributes": attributes.collect::<Vec<_>>(),
            })
        });
        json!({
            "server": self.server, "shown": self.credential_path, "person": self.user, "certificate": certificate, "warnings": self.warnings,
            "findings": self.findings, "proxy": self.proxy_path,
        })
    }
}

impl fmt::Display for CheckReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "server     {}", self.server)?;
        if let Some(origin) = &self.credential_path {
            writeln!(f, "presented  {origin}")?;
        }
        if let Some(user) = &self.user {
            writeln!(f, "user       {user}")?;
        }
        if let Some(certificate) = &self.certificate {
            writeln!(f, "VO         {}, signed by {}", certificate.vo, certificate.signer)?;
            writeln!(f, "valid for  {}", format_duration(certificate.valid_seconds).unwrap_or_default())?;
            for (index, fqan) in certificate.fqans.iter().enumerate() {
                writeln!(f, "{}  {fqan}", if index == 0 { "primary  " } else { "also     " })?;
            }
            for (name, value) in &certificate.attributes {
                writeln!(f, "attribute  {name} = {value}")?;
            }
        }
        for warning in &self.warnings {
            writeln!(f, "warning    {warning}")?;
        }
        for finding in &self.findings {
            writeln!(f, "- {}", finding.trim_end().replace('\n', "\n    "))?;
        }
        if let Some(file) = &self.proxy_path {
            writeln!(f, "proxy      {file}")?;
        }
        if self.findings.is_empty() {
            writeln!(f, "sites with C++ and with Java software accept the certificate")
        } else {
            Ok(())
        }
    }
}
