//! Obtains a VOMS proxy with Debian's grid client if it is installed, and otherwise with `woadctl voms check`.

use std::fs;
use std::io;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, UnixTime};
use tokio::process::Command;
use tokio::time::timeout;
use woad_attribute_certificates::AttributeCertificate;
use woad_grid_certificates::{ExpiredCrlPolicy, TrustedCas};

use super::error::DemoError;
use super::grid::{GridFiles, VO};
use super::node::DemoNode;
use crate::commands::voms::check::{self, CheckVomsArgs, CredentialArgs, ServerAddress};

/// The client from the Debian package `voms-clients`.
pub(super) const DEBIAN_CLIENT: &str = "voms-proxy-init2";
/// The name of the fallback client.
const BUILTIN_CLIENT: &str = "woadctl voms check";
/// The client generates an RSA key, which takes a while on a busy machine.
const CLIENT_TIMEOUT: Duration = Duration::from_secs(30);

/// A summary of the proxy that a client obtained.
pub(super) struct IssuedProxy {
    /// The name of the client.
    pub(super) client: &'static str,
    /// Groups and roles in the attribute certificate.
    pub(super) fqans: Vec<String>,
}

/// Returns whether Debian's client is on the search path.
pub(super) fn is_installed() -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path).any(|dir| dir.join(DEBIAN_CLIENT).is_file())
}

/// Gets a proxy from one node. The client verifies the attribute certificate as sites do.
pub(super) async fn obtain_proxy(grid: &GridFiles, node: &DemoNode) -> Result<IssuedProxy, DemoError> {
    let path = grid.proxy();
    match fs::remove_file(&path) {
        Err(source) if source.kind() != io::ErrorKind::NotFound => return Err(DemoError::File { path, source }),
        _ => {}
    }
    let client = if is_installed() {
        run_debian_client(grid, node).await?;
        DEBIAN_CLIENT
    } else {
        run_builtin_client(grid, node).await?;
        BUILTIN_CLIENT
    };
    let fqans = read_proxy_fqans(&path, &grid.ca_dir()).map_err(|reason| unexpected_response(node, client, reason))?;
    Ok(IssuedProxy { client, fqans })
}

fn unexpected_response(node: &DemoNode, request: &'static str, detail: String) -> DemoError {
    DemoError::UnexpectedResponse { number: node.number, request, detail }
}

async fn run_debian_client(grid: &GridFiles, node: &DemoNode) -> Result<(), DemoError> {
    let mut command = Command::new(DEBIAN_CLIENT);
    command.args(["-quiet", "-voms", VO]).env_clear().envs(grid.environment()).env("HOME", &grid.dir);
    command.envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
    command.stdin(Stdio::null()).kill_on_drop(true);
    let result = timeout(CLIENT_TIMEOUT, command.output()).await;
    let output = result.map_err(|_| unexpected_response(node, DEBIAN_CLIENT, "timed out".to_owned()))??;
    if output.status.success() {
        return Ok(());
    }
    let message = [output.stdout, output.stderr].concat();
    Err(unexpected_response(node, DEBIAN_CLIENT, String::from_utf8_lossy(&message).trim().to_owned()))
}

async fn run_builtin_client(grid: &GridFiles, node: &DemoNode) -> Result<(), DemoError> {
    let args = CheckVomsArgs {
        server: ServerAddress { host: node.https_address.ip().to_string(), port: grid.port },
        fqans: Vec::new(),
        credential: CredentialArgs { cert: Some(grid.user_certificate()), key: Some(grid.user_key()), proxy: None },
        ca_dir: grid.ca_dir(),
        vomsdir: grid.vomsdir(),
        to: Some(grid.proxy()),
    };
    let result = tokio::task::spawn_blocking(move || check::collect_findings(&args)).await;
    let findings = result
        .map_err(io::Error::other)?
        .map_err(|failure| unexpected_response(node, BUILTIN_CLIENT, failure.to_string()))?;
    if findings.is_empty() { Ok(()) } else { Err(unexpected_response(node, BUILTIN_CLIENT, findings.join("; "))) }
}

/// Reads the groups and roles in a proxy as a site does.
fn read_proxy_fqans(proxy: &Path, ca_dir: &Path) -> Result<Vec<String>, String> {
    let chain: Result<Vec<_>, _> = CertificateDer::pem_file_iter(proxy).and_then(Iterator::collect);
    let now = UnixTime::now();
    let ca_dir = TrustedCas::load(ca_dir, ExpiredCrlPolicy::Reject, now).map_err(|error| error.to_string())?;
    let presented = ca_dir.validate_client(&chain.map_err(|error| error.to_string())?, now);
    let presented = presented.map_err(|rejection| rejection.to_string())?;
    let der =
        presented.attribute_certificates.iter().flatten().next().ok_or("the proxy has no attribute certificate")?;
    let certificate = AttributeCertificate::from_der(der).map_err(|parse_error| parse_error.to_string())?;
    Ok(certificate.fqans.iter().map(|fqan| (*fqan).to_owned()).collect())
}
