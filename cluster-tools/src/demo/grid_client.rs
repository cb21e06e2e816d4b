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
use woad_grid_certificates::{Authorities, EndedLists};

use super::fault::Fault;
use super::grid::{Grid, VO};
use super::site::Site;
use crate::commands::voms::check::{self, CheckArgs, CredentialArgs, Place};

/// The client from the Debian package `voms-clients`.
pub(super) const DEBIANS: &str = "voms-proxy-init2";
/// The name of the fallback client.
const OURS: &str = "woadctl voms check";
/// The client generates an RSA key, which takes a while on a busy machine.
const PATIENCE: Duration = Duration::from_secs(30);

/// A summary of the proxy that a client obtained.
pub(super) struct Proxy {
    /// The name of the client.
    pub(super) by: &'static str,
    /// Groups and roles in the attribute certificate.
    pub(super) fqans: Vec<String>,
}

/// Returns whether Debian's client is on the search path.
pub(super) fn is_installed() -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path).any(|folder| folder.join(DEBIANS).is_file())
}

/// Gets a proxy from one node. The client verifies the attribute certificate as sites do.
pub(super) async fn proxy(grid: &Grid, site: &Site) -> Result<Proxy, Fault> {
    let path = grid.proxy();
    match fs::remove_file(&path) {
        Err(source) if source.kind() != io::ErrorKind::NotFound => return Err(Fault::File { path, source }),
        _ => {}
    }
    let by = if is_installed() {
        debians(grid, site).await?;
        DEBIANS
    } else {
        ours(grid, site).await?;
        OURS
    };
    let fqans = fqans(&path, &grid.authorities()).map_err(|why| wrong(site, by, why))?;
    Ok(Proxy { by, fqans })
}

fn wrong(site: &Site, what: &'static str, seen: String) -> Fault {
    Fault::Answer { number: site.number, what, seen }
}

async fn debians(grid: &Grid, site: &Site) -> Result<(), Fault> {
    let mut command = Command::new(DEBIANS);
    command.args(["-quiet", "-voms", VO]).env_clear().envs(grid.environment()).env("HOME", &grid.folder);
    command.envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
    command.stdin(Stdio::null()).kill_on_drop(true);
    let ended = timeout(PATIENCE, command.output()).await;
    let output = ended.map_err(|_| wrong(site, DEBIANS, "timed out".to_owned()))??;
    if output.status.success() {
        return Ok(());
    }
    let said = [output.stdout, output.stderr].concat();
    Err(wrong(site, DEBIANS, String::from_utf8_lossy(&said).trim().to_owned()))
}

async fn ours(grid: &Grid, site: &Site) -> Result<(), Fault> {
    let args = CheckArgs {
        server: Place { host: site.https.ip().to_string(), port: grid.port },
        fqans: Vec::new(),
        credential: CredentialArgs { cert: Some(grid.user_certificate()), key: Some(grid.user_key()), proxy: None },
        ca_dir: grid.authorities(),
        vomsdir: grid.vomsdir(),
        to: Some(grid.proxy()),
    };
    let checked = tokio::task::spawn_blocking(move || check::findings(&args)).await;
    let findings = checked.map_err(io::Error::other)?.map_err(|failure| wrong(site, OURS, failure.to_string()))?;
    if findings.is_empty() { Ok(()) } else { Err(wrong(site, OURS, findings.join("; "))) }
}

/// Reads the groups and roles in a proxy as a site does.
fn fqans(proxy: &Path, authorities: &Path) -> Result<Vec<String>, String> {
    let chain: Result<Vec<_>, _> = CertificateDer::pem_file_iter(proxy).and_then(Iterator::collect);
    let now = UnixTime::now();
    let authorities = Authorities::load(authorities, EndedLists::Refuse, now).map_err(|error| error.to_string())?;
    let presented = authorities.judge(&chain.map_err(|error| error.to_string())?, now);
    let presented = presented.map_err(|refused| refused.to_string())?;
    let der =
        presented.attribute_certificates.iter().flatten().next().ok_or("the proxy has no attribute certificate")?;
    let read = AttributeCertificate::read(der).map_err(|fault| fault.to_string())?;
    Ok(read.fqans.iter().map(|fqan| (*fqan).to_owned()).collect())
}
