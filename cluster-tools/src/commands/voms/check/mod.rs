//! `woadctl voms check HOST`: requests an attribute certificate as a client does, then verifies it as a site does.

mod answer;
mod credential;
mod proxy;
mod report;
mod server;

use std::path::PathBuf;
use std::time::SystemTime;

use clap::Args;
use rustls::client::verify_server_name;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use woad_attribute_certificates::{AttributeCertificate, Program, Site, SiteFault};
use woad_grid_certificates::{Authorities, EndedLists, Presented};

use self::answer::Answer;
use self::credential::Credential;
pub(crate) use self::credential::CredentialArgs;
use self::report::Report;
pub(crate) use self::server::Place;
use super::Operator;
use crate::failure::Failure;

/// Maximum number of warnings about CA files. A directory may hold hundreds of them.
const MAX_FINDINGS: usize = 10;

#[derive(Args)]
pub(crate) struct CheckArgs {
    /// VOMS server, as in a vomses line. Default port: 15000.
    #[arg(value_name = "HOST[:PORT]")]
    pub(crate) server: Place,
    /// Group or role to request, such as /vo/group/Role=name. The first becomes the primary FQAN.
    #[arg(long = "fqan", value_name = "FQAN", value_parser = fqan)]
    pub(crate) fqans: Vec<String>,
    #[command(flatten)]
    pub(crate) credential: CredentialArgs,
    /// Directory with the certificates and revocation lists of the CAs that clients and sites trust.
    #[arg(
        long,
        value_name = "FOLDER",
        env = "X509_CERT_DIR",
        hide_env_values = true,
        default_value = "/etc/grid-security/certificates"
    )]
    pub(crate) ca_dir: PathBuf,
    /// Directory in which sites keep a .lsc file for each VO's server.
    #[arg(
        long,
        value_name = "FOLDER",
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
fn fqan(text: &str) -> Result<String, &'static str> {
    let plain = |byte: u8| byte.is_ascii_alphanumeric() || b"/=._-".contains(&byte);
    let is_fqan = text.starts_with('/') && text.bytes().all(plain);
    if is_fqan { Ok(text.to_owned()) } else { Err("not an FQAN, such as /vo/group or /vo/group/Role=name") }
}

pub(crate) async fn run(operator: &Operator, args: CheckArgs) -> Result<(), Failure> {
    let format = operator.output;
    let checked = tokio::task::spawn_blocking(move || check(&args)).await;
    let report = checked.map_err(|error| Failure::Machine(std::io::Error::other(error)))??;
    format.show(&report.to_json(), |_| report.to_string())?;
    match report.findings.len() {
        0 => Ok(()),
        count => Err(Failure::Findings(count)),
    }
}

/// Runs the check and returns only the problems found.
pub(crate) fn findings(args: &CheckArgs) -> Result<Vec<String>, Failure> {
    check(args).map(|report| report.findings)
}

fn check(args: &CheckArgs) -> Result<Report, Failure> {
    let mut report = Report::new(&args.server);
    let credential = args.credential.read()?;
    report.shown = Some(credential.place.clone());
    if let Some(file) = &credential.open_key {
        report.find(format!("clients reject a key that other users can read: chmod 600 {}", file.display()));
    }
    let now = now();
    let authorities = Authorities::load(&args.ca_dir, EndedLists::Refuse, now)
        .map_err(|source| Failure::File { path: args.ca_dir.clone(), source })?;
    for finding in authorities.findings().iter().take(MAX_FINDINGS) {
        report.warnings.push(format!("{}: {}", args.ca_dir.join(&finding.file).display(), finding.text));
    }
    let person = authorities.judge(&credential.chain, now);
    match &person {
        Ok(person) => {
            report.person = Some(person.subject.to_string());
            if !person.attribute_certificates.is_empty() {
                let fewer = "most servers add no groups to a proxy that already has some: to see all your groups, \
                    pass your own certificate with --cert and --key";
                report.warnings.push(fewer.to_owned());
            }
        }
        Err(refused) => report.find(format!("your certificate: {refused}")),
    }
    let Some(der) = ask(args, &credential, &authorities, now, &mut report)? else { return Ok(report) };
    if let Ok(person) = &person {
        verify(args, &der, person, &authorities, now, &mut report);
    }
    if let Some(path) = args.to.as_ref().filter(|_| report.findings.is_empty()) {
        proxy::write(path, &credential, &der, now)?;
        report.proxy = Some(path.display().to_string());
    }
    Ok(report)
}

fn now() -> UnixTime {
    UnixTime::since_unix_epoch(SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default())
}

/// Requests an attribute certificate from the server.
fn ask(
    args: &CheckArgs,
    credential: &Credential,
    authorities: &Authorities,
    now: UnixTime,
    report: &mut Report,
) -> Result<Option<Vec<u8>>, Failure> {
    let fqans = if args.fqans.is_empty() { String::new() } else { format!("?fqans={}", args.fqans.join(",")) };
    let conversation = server::ask(&args.server, credential, &format!("/generate-ac{fqans}"))?;
    judge_server(&args.server, &conversation.chain, authorities, now, report);
    match conversation.answer.map(|answer| Answer::read(&answer)) {
        Ok(Answer::Certificate { der, warnings }) => {
            report.warnings.extend(warnings);
            return Ok(Some(der));
        }
        Ok(Answer::Refusal { code, message }) => report.find(refusal(&code, &message)),
        Ok(Answer::Other(first)) => {
            report.find(format!("the response is not from a VOMS server: \"{first}\"; is the port correct?"));
        }
        Err(error) => report.find(format!("the connection closed before a response was received: {error}")),
    }
    Ok(None)
}

/// Formats the server's error message, with a hint for known error codes.
fn refusal(code: &str, message: &str) -> String {
    let way_out = match code {
        "NoSuchUser" | "1001" => "; is the certificate linked to a member (`woadctl user certificate add`)?",
        "NoSuchAttribute" | "1007" => "; `woadctl user show` lists the groups",
        _ => "",
    };
    format!("the server rejected the request: {message}{way_out}")
}

/// Validates the server's TLS certificate as Java clients do.
fn judge_server(
    place: &Place,
    chain: &[CertificateDer<'static>],
    authorities: &Authorities,
    now: UnixTime,
    report: &mut Report,
) {
    if chain.is_empty() {
        return;
    }
    if let Err(refused) = authorities.judge_host(chain, now) {
        report.find(format!("the server's TLS certificate: {refused}"));
    }
    let name = ServerName::try_from(place.host.as_str()).ok();
    let parsed = chain.first().and_then(|der| ParsedCertificate::try_from(der).ok());
    if let Some((name, parsed)) = name.zip(parsed)
        && verify_server_name(&parsed, &name).is_err()
    {
        report.find(format!("the server's TLS certificate is not valid for {}: Java clients reject it", place.host));
    }
}

/// Verifies the attribute certificate as sites with C++ and with Java software do.
fn verify(
    args: &CheckArgs,
    der: &[u8],
    person: &Presented,
    authorities: &Authorities,
    now: UnixTime,
    report: &mut Report,
) {
    let Ok(read) = AttributeCertificate::read(der) else {
        report.find("the attribute certificate can't be read".to_owned());
        return;
    };
    let lsc = read.vo_and_host().and_then(|(vo, host)| lsc(args, vo, host));
    let now_s = i64::try_from(now.as_secs()).unwrap_or(i64::MAX);
    let site = Site { now: now_s, holder: &person.certificate, lsc: lsc.as_deref(), host: None };
    let faults = |program| read.faults(program, &site);
    match (faults(Program::Cpp), faults(Program::Java)) {
        (Ok(cpp), Ok(java)) => {
            for fault in cpp.iter().chain(java.iter().filter(|fault| !cpp.contains(fault))) {
                report.find(format!("{} reject the attribute certificate: {fault}", who(fault, &cpp, &java)));
            }
        }
        _ => report.find("the signer's certificate in the attribute certificate can't be read".to_owned()),
    }
    let signers: Vec<_> = read.signers.iter().map(|der| CertificateDer::from(*der)).collect();
    if let Err(refused) = authorities.judge_host(&signers, now) {
        report.find(format!("sites don't trust the VO's signer: {refused}"));
    }
    if let Some((vo, _)) = read.vo_and_host()
        && read.fqans.iter().any(|fqan| fqan.strip_prefix('/') == Some(vo))
    {
        // Since 2025, dCache accepts only FQANs that start with the VO name followed by a slash.
        report.warnings.push(format!(
            "dCache ignores /{vo}, because it is not a long FQAN: `woadctl voms set {vo} --short-fqans false`"
        ));
    }
    report.take(&read, now_s);
}

/// Describes the sites whose software reports this error.
fn who(fault: &SiteFault, cpp: &[SiteFault], java: &[SiteFault]) -> &'static str {
    match (cpp.contains(fault), java.contains(fault)) {
        (true, false) => "sites with C++ software (XRootD, HTCondor)",
        (false, true) => "sites with Java software (dCache, StoRM)",
        _ => "sites",
    }
}

/// Reads the `.lsc` file that identifies the VO's signer to a site. The names come from the server, so they must not
/// escape the directory.
fn lsc(args: &CheckArgs, vo: &str, host: &str) -> Option<String> {
    let plain = |name: &str| !name.is_empty() && !name.starts_with('.') && !name.contains('/');
    let path = args.vomsdir.join(vo).join(format!("{host}.lsc"));
    if plain(vo) && plain(host) { std::fs::read_to_string(path).ok() } else { None }
}

#[cfg(test)]
mod check_test;
