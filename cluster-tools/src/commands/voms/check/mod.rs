//! `woadctl voms check HOST`: requests an attribute certificate as a client does, then verifies it as a site does.

mod client;
mod credential;
mod proxy;
mod report;
mod response;

use std::path::PathBuf;
use std::time::SystemTime;

use clap::Args;
use rustls::client::verify_server_name;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use woad_attribute_certificates::{AttributeCertificate, SiteContext, SiteVerificationError, VomsLibrary};
use woad_grid_certificates::{ExpiredCrlPolicy, TrustedCas, ValidatedChain};

pub(crate) use self::client::ServerAddress;
pub(crate) use self::credential::CredentialArgs;
use self::credential::GridCredential;
use self::report::CheckReport;
use self::response::VomsResponse;
use super::OperatorContext;
use crate::error::CliError;

/// Maximum number of warnings about CA files. A directory may hold hundreds of them.
const MAX_CA_WARNINGS: usize = 10;

#[derive(Args)]
pub(crate) struct CheckVomsArgs {
    /// VOMS server, as in a vomses line. Default port: 15000.
    #[arg(value_name = "HOST[:PORT]")]
    pub(crate) server: ServerAddress,
    /// Group or role to request, such as /vo/group/Role=name. The first becomes the primary FQAN.
    #[arg(long = "fqan", value_name = "FQAN", value_parser = parse_fqan)]
    pub(crate) fqans: Vec<String>,
    #[command(flatten)]
    pub(crate) credential: CredentialArgs,
    /// Directory with the certificates and revocation lists of the CAs that clients and sites trust.
    #[arg(
        long,
        value_name = "DIR",
        env = "X509_CERT_DIR",
        hide_env_values = true,
        default_value = "/etc/grid-security/certificates"
    )]
    pub(crate) ca_dir: PathBuf,
    /// Directory in which sites keep a .lsc file for each VO's server.
    #[arg(
        long,
        value_name = "DIR",
        env = "X509_VOMS_DIR",
        hide_env_values = true,
        default_value = "/etc/grid-security/vomsdir"
    )]
    pub(crate) vomsdir: PathBuf,
    /// If no problem is found, write a proxy with the attribute certificate to a new file, mode 0600, as
    /// voms-proxy-init does.
    #[arg(long = "out", alias = "to", value_name = "FILE")]
    pub(crate) to: Option<PathBuf>,
}

/// Accepts an FQAN only if it can appear in a request unchanged, because clients do not encode it.
fn parse_fqan(text: &str) -> Result<String, &'static str> {
    let is_safe = |byte: u8| byte.is_ascii_alphanumeric() || b"/=._-".contains(&byte);
    let is_fqan = text.starts_with('/') && text.bytes().all(is_safe);
    if is_fqan { Ok(text.to_owned()) } else { Err("not an FQAN, such as /vo/group or /vo/group/Role=name") }
}

pub(crate) async fn run(operator: &OperatorContext, args: CheckVomsArgs) -> Result<(), CliError> {
    let format = operator.output;
    let result = tokio::task::spawn_blocking(move || check(&args)).await;
    let report = result.map_err(|error| CliError::Io(std::io::Error::other(error)))??;
    format.print(&report.to_json(), |_| report.to_string())?;
    match report.findings.len() {
        0 => Ok(()),
        count => Err(CliError::Findings(count)),
    }
}

/// Runs the check and returns only the problems found.
pub(crate) fn collect_findings(args: &CheckVomsArgs) -> Result<Vec<String>, CliError> {
    check(args).map(|report| report.findings)
}

fn check(args: &CheckVomsArgs) -> Result<CheckReport, CliError> {
    let mut report = CheckReport::new(&args.server);
    let credential = args.credential.read()?;
    report.credential_path = Some(credential.origin.clone());
    if let Some(file) = &credential.exposed_key_file {
        report.add_finding(format!("clients reject a key that other users can read: chmod 600 {}", file.display()));
    }
    let now = now();
    let ca_store = TrustedCas::load(&args.ca_dir, ExpiredCrlPolicy::Reject, now)
        .map_err(|source| CliError::File { path: args.ca_dir.clone(), source })?;
    for finding in ca_store.findings().iter().take(MAX_CA_WARNINGS) {
        report.warnings.push(format!("{}: {}", args.ca_dir.join(&finding.file).display(), finding.text));
    }
    let user = ca_store.validate_client(&credential.chain, now);
    match &user {
        Ok(user) => {
            report.user = Some(user.subject.to_string());
            if !user.attribute_certificates.is_empty() {
                let warning = "most servers add no groups to a proxy that already has some: to see all your groups, \
                    pass your own certificate with --cert and --key";
                report.warnings.push(warning.to_owned());
            }
        }
        Err(rejection) => report.add_finding(format!("your certificate: {rejection}")),
    }
    let Some(der) = request_attribute_certificate(args, &credential, &ca_store, now, &mut report)? else {
        return Ok(report);
    };
    if let Ok(user) = &user {
        verify_attribute_certificate(args, &der, user, &ca_store, now, &mut report);
    }
    if let Some(path) = args.to.as_ref().filter(|_| report.findings.is_empty()) {
        proxy::write(path, &credential, &der, now)?;
        report.proxy_path = Some(path.display().to_string());
    }
    Ok(report)
}

fn now() -> UnixTime {
    UnixTime::since_unix_epoch(SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default())
}

/// Requests an attribute certificate from the server.
fn request_attribute_certificate(
    args: &CheckVomsArgs,
    credential: &GridCredential,
    ca_store: &TrustedCas,
    now: UnixTime,
    report: &mut CheckReport,
) -> Result<Option<Vec<u8>>, CliError> {
    let fqans = if args.fqans.is_empty() { String::new() } else { format!("?fqans={}", args.fqans.join(",")) };
    let exchange = client::send_request(&args.server, credential, &format!("/generate-ac{fqans}"))?;
    validate_server_certificate(&args.server, &exchange.chain, ca_store, now, report);
    match exchange.response.map(|response| VomsResponse::parse(&response)) {
        Ok(VomsResponse::Certificate { der, warnings }) => {
            report.warnings.extend(warnings);
            return Ok(Some(der));
        }
        Ok(VomsResponse::Rejected { code, message }) => report.add_finding(format_server_error(&code, &message)),
        Ok(VomsResponse::Unrecognised(first_line)) => {
            report
                .add_finding(format!("the response is not from a VOMS server: \"{first_line}\"; is the port correct?"));
        }
        Err(error) => report.add_finding(format!("the connection closed before a response was received: {error}")),
    }
    Ok(None)
}

/// Formats the server's error message, with a hint for known error codes.
fn format_server_error(code: &str, message: &str) -> String {
    let hint = match code {
        "NoSuchUser" | "1001" => "; is the certificate linked to a user (`woadctl user certificate add`)?",
        "NoSuchAttribute" | "1007" => "; `woadctl user show` lists the groups",
        _ => "",
    };
    format!("the server rejected the request: {message}{hint}")
}

/// Validates the server's TLS certificate as Java clients do.
fn validate_server_certificate(
    server: &ServerAddress,
    chain: &[CertificateDer<'static>],
    ca_store: &TrustedCas,
    now: UnixTime,
    report: &mut CheckReport,
) {
    if chain.is_empty() {
        return;
    }
    if let Err(rejection) = ca_store.validate_host(chain, now) {
        report.add_finding(format!("the server's TLS certificate: {rejection}"));
    }
    let name = ServerName::try_from(server.host.as_str()).ok();
    let parsed = chain.first().and_then(|der| ParsedCertificate::try_from(der).ok());
    if let Some((name, parsed)) = name.zip(parsed)
        && verify_server_name(&parsed, &name).is_err()
    {
        report.add_finding(format!(
            "the server's TLS certificate is not valid for {}: Java clients reject it",
            server.host
        ));
    }
}

/// Verifies the attribute certificate as sites with C++ and with Java software do.
fn verify_attribute_certificate(
    args: &CheckVomsArgs,
    der: &[u8],
    user: &ValidatedChain,
    ca_store: &TrustedCas,
    now: UnixTime,
    report: &mut CheckReport,
) {
    let Ok(certificate) = AttributeCertificate::from_der(der) else {
        report.add_finding("the attribute certificate can't be read".to_owned());
        return;
    };
    let lsc = certificate.vo_and_host().and_then(|(vo, host)| read_lsc(args, vo, host));
    let now_secs = i64::try_from(now.as_secs()).unwrap_or(i64::MAX);
    let site = SiteContext { now_secs, holder: &user.certificate, lsc: lsc.as_deref(), host: None };
    let find_errors = |program| certificate.list_site_errors(program, &site);
    match (find_errors(VomsLibrary::Cpp), find_errors(VomsLibrary::Java)) {
        (Ok(cpp), Ok(java)) => {
            for error in cpp.iter().chain(java.iter().filter(|error| !cpp.contains(error))) {
                report.add_finding(format!(
                    "{} reject the attribute certificate: {error}",
                    affected_sites(error, &cpp, &java)
                ));
            }
        }
        _ => report.add_finding("the signer's certificate in the attribute certificate can't be read".to_owned()),
    }
    let signers: Vec<_> = certificate.signers.iter().map(|der| CertificateDer::from(*der)).collect();
    if let Err(rejection) = ca_store.validate_host(&signers, now) {
        report.add_finding(format!("sites don't trust the VO's signer: {rejection}"));
    }
    if let Some((vo, _)) = certificate.vo_and_host()
        && certificate.fqans.iter().any(|fqan| fqan.strip_prefix('/') == Some(vo))
    {
        // Since 2025, dCache accepts only FQANs that start with the VO name followed by a slash.
        report.warnings.push(format!(
            "dCache ignores /{vo}, because it is not a long FQAN: `woadctl voms set {vo} --short-fqans false`"
        ));
    }
    report.set_certificate(&certificate, now_secs);
}

/// Describes the sites whose software reports this error.
fn affected_sites(
    error: &SiteVerificationError,
    cpp: &[SiteVerificationError],
    java: &[SiteVerificationError],
) -> &'static str {
    match (cpp.contains(error), java.contains(error)) {
        (true, false) => "sites with C++ software (XRootD, HTCondor)",
        (false, true) => "sites with Java software (dCache, StoRM)",
        _ => "sites",
    }
}

/// Reads the `.lsc` file that identifies the VO's signer to a site. The names come from the server, so they must not
/// escape the directory.
fn read_lsc(args: &CheckVomsArgs, vo: &str, host: &str) -> Option<String> {
    let is_safe = |name: &str| !name.is_empty() && !name.starts_with('.') && !name.contains('/');
    let path = args.vomsdir.join(vo).join(format!("{host}.lsc"));
    if is_safe(vo) && is_safe(host) { std::fs::read_to_string(path).ok() } else { None }
}

#[cfg(test)]
mod check_test;
