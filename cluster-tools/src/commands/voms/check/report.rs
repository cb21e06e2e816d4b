//! The result of checking a VOMS server.

use std::fmt;

use serde_json::{Value, json};
use woad_attribute_certificates::{AttributeCertificate, Name};

use super::server::Place;
use crate::table::printable;
use crate::units::duration;

pub(super) struct Report {
    server: String,
    /// The file with the client certificate that was presented.
    pub(super) shown: Option<String>,
    /// The subject of the requesting user.
    pub(super) person: Option<String>,
    /// Warnings that do not fail the check, including those from the server.
    pub(super) warnings: Vec<String>,
    /// The contents of the attribute certificate.
    certificate: Option<Certificate>,
    /// Problems found, with their remedies.
    pub(super) findings: Vec<String>,
    /// The path of the proxy file, if one was written.
    pub(super) proxy: Option<String>,
}

struct Certificate {
    vo: String,
    signer: String,
    seconds: u64,
    fqans: Vec<String>,
    attributes: Vec<(String, String)>,
}

impl Report {
    pub(super) fn new(server: &Place) -> Self {
        let server = server.to_string();
        let (warnings, findings) = (Vec::new(), Vec::new());
        Self { server, shown: None, person: None, warnings, certificate: None, findings, proxy: None }
    }

    pub(super) fn find(&mut self, finding: String) {
        self.findings.push(finding);
    }

    pub(super) fn take(&mut self, read: &AttributeCertificate<'_>, now: i64) {
        self.certificate = Some(Certificate {
            vo: read.vo_and_host().map(|(vo, _)| printable(vo)).unwrap_or_default(),
            signer: Name::from_der(read.issuer).map(|name| name.slash()).unwrap_or_default(),
            seconds: u64::try_from(read.not_after - now).unwrap_or_default(),
            fqans: read.fqans.iter().map(|fqan| printable(fqan)).collect(),
            attributes: read.attributes.iter().map(|one| (printable(&one.name), printable(&one.value))).collect(),
        });
    }

    pub(super) fn to_json(&self) -> Value {
        let certificate = self.certificate.as_ref().map(|one| {
            let attributes = one.attributes.iter().map(|(name, value)| json!({ "name": name, "value": value }));
            json!({
                "vo": one.vo, "signer": one.signer, "valid_seconds": one.seconds, "fqans": one.fqans,
                "attributes": attributes.collect::<Vec<_>>(),
            })
        });
        json!({
            "server": self.server, "shown": self.shown, "person": self.person, "certificate": certificate, "warnings": self.warnings,
            "findings": self.findings, "proxy": self.proxy,
        })
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "server     {}", self.server)?;
        if let Some(shown) = &self.shown {
            writeln!(f, "shown      {shown}")?;
        }
        if let Some(person) = &self.person {
            writeln!(f, "person     {person}")?;
        }
        if let Some(certificate) = &self.certificate {
            writeln!(f, "VO         {}, signed by {}", certificate.vo, certificate.signer)?;
            writeln!(f, "valid for  {}", duration(certificate.seconds).unwrap_or_default())?;
            for (place, fqan) in certificate.fqans.iter().enumerate() {
                writeln!(f, "{}  {fqan}", if place == 0 { "primary  " } else { "also     " })?;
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
        if let Some(file) = &self.proxy {
            writeln!(f, "proxy      {file}")?;
        }
        if self.findings.is_empty() { writeln!(f, "sites with C++ and with Java software accept the certificate") } else { Ok(()) }
    }
}
