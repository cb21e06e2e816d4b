//! Tests with Debian's unmodified VOMS clients.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Result, ensure};
use tempfile::TempDir;
use tokio::process::Command;
use woad_tests::{TestVo, eventually, is_full_run, quick_or_full, skip_test};

use crate::fixture::Fixture;

/// An OpenSSL configuration that limits the clients to TLS 1.2.
const TLS_12_CONFIG: &str =
    "openssl_conf = all\n[all]\nssl_conf = ssl\n[ssl]\nsystem_default = tls\n[tls]\nMaxProtocol = TLSv1.2\n";
/// The CA directory is checked every five seconds.
pub(crate) const CA_RELOAD_TIMEOUT: Duration = Duration::from_secs(20);

pub(crate) fn are_clients_installed() -> bool {
    let is_found = |name: &str| std::process::Command::new(name).arg("--version").output().is_ok();
    ["voms-proxy-init2", "voms-proxy-init3", "arcproxy"].into_iter().all(is_found)
}

pub(crate) fn combined_output(output: &std::process::Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned() + &String::from_utf8_lossy(&output.stderr)
}

/// The set of checks that the acceptance script runs.
#[derive(Clone, Copy)]
enum CheckSet {
    /// All checks with the C++ clients, and with the Java clients only those that no other client covers.
    Reduced,
    All,
}

/// Runs the acceptance script against a node.
async fn run_acceptance_script(port: u16, checks: CheckSet, variables: &[(&str, &str)], label: &str) -> Result<()> {
    let mut command = Command::new("bash");
    command.arg(TestVo::test_data_dir().join("accept.sh")).arg("localhost").arg(port.to_string());
    command.envs(variables.iter().copied()).stdin(Stdio::null()).kill_on_drop(true);
    let passed = match checks {
        CheckSet::Reduced => {
            command.env("FEW", "1");
            "17 passed, 0 failed"
        }
        CheckSet::All => "28 passed, 0 failed",
    };
    let output = combined_output(&command.output().await?);
    ensure!(output.lines().any(|line| line == passed), "{label}:\n{output}");
    Ok(())
}

/// Runs `voms-proxy-init2` with this user's certificate and returns its output.
async fn run_proxy_init(port: u16, user: &str) -> Result<String> {
    let dir = TempDir::with_prefix("woad-proxy-")?;
    let vectors = TestVo::test_data_dir();
    let pki = vectors.join("pki");
    let key = dir.path().join("key");
    fs::copy(pki.join(format!("{user}.key.pem")), &key)?;
    fs::set_permissions(&key, fs::Permissions::from_mode(0o400))?;
    let line = format!("\"test.vo\" \"localhost\" \"{port}\" \"/C=IT/O=Test Grid/CN=voms.test.example\" \"test.vo\"\n");
    fs::write(dir.path().join("vomses"), line)?;
    let mut command = Command::new("voms-proxy-init2");
    command.args(["-voms", "test.vo", "-vomses"]).arg(dir.path().join("vomses"));
    command.arg("-out").arg(dir.path().join("proxy")).env("HOME", dir.path());
    command.env("X509_USER_CERT", pki.join(format!("{user}.cert.pem"))).env("X509_USER_KEY", key);
    command.env("X509_CERT_DIR", pki.join("certificates")).env("X509_VOMS_DIR", vectors.join("vomsdir"));
    Ok(combined_output(&command.output().await?))
}

#[tokio::test]
async fn the_clients_of_grid_sites_are_served_at_a_follower() -> Result<()> {
    if !are_clients_installed() {
        return skip_test("voms-clients, voms-clients-java or nordugrid-arc-client is not installed");
    }
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let followers: Vec<u16> = (0..3).filter(|index| *index != leader).map(|index| fixture.ports[index]).collect();
    // Each Java client process exits before the optimising compiler pays off.
    let short_lived = [("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")];
    run_acceptance_script(followers[0], quick_or_full(CheckSet::Reduced, CheckSet::All), &short_lived, "at a follower")
        .await?;
    if is_full_run() {
        run_acceptance_script(followers[1], CheckSet::All, &[], "at the other follower").await?;
        let settings = tempfile::NamedTempFile::new()?;
        fs::write(&settings, TLS_12_CONFIG)?;
        let variables = [
            ("OPENSSL_CONF", settings.path().to_str().unwrap_or_default()),
            ("JAVA_TOOL_OPTIONS", "-Djdk.tls.client.protocols=TLSv1.2"),
        ];
        run_acceptance_script(fixture.ports[leader], CheckSet::All, &variables, "by TLS 1.2 at the leader").await?;
        let port = followers[0];
        let during_failover =
            tokio::spawn(
                async move { run_acceptance_script(port, CheckSet::All, &[], "while the leader is killed").await },
            );
        tokio::time::sleep(Duration::from_secs(5)).await;
        fixture.cluster.nodes[leader].kill().await?;
        during_failover.await??;
        fixture.cluster.nodes[leader].start(None)?;
        fixture.cluster.nodes[leader].wait_until_ready().await?;
    }

    // The script has checked that Bob is unknown. Now his CA revokes his certificate while the nodes keep running.
    fs::copy(TestVo::test_data_dir().join("pki/crl-revokes-user2.pem"), fixture.vo.ca_dir().join("4cfec168.r0"))?;
    eventually("Bob reads that his certificate is revoked", CA_RELOAD_TIMEOUT, async || {
        run_proxy_init(followers[1], "user2").await.ok().filter(|output| output.contains("revoked")).map(drop)
    })
    .await?;
    let output = run_proxy_init(followers[1], "user").await?;
    ensure!(output.contains("Your proxy is valid until"), "Alice: {output}");
    fixture.cluster.finish().await
}
