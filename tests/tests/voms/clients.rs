//! Tests with Debian's unmodified VOMS clients.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Result, ensure};
use tempfile::TempDir;
use tokio::process::Command;
use woad_tests::{TestVo, eventually, not_exercised, sized};

use crate::world::World;

/// An OpenSSL configuration that limits the clients to TLS 1.2.
const TLS_12: &str =
    "openssl_conf = all\n[all]\nssl_conf = ssl\n[ssl]\nsystem_default = tls\n[tls]\nMaxProtocol = TLSv1.2\n";
/// The CA directory is checked every five seconds.
const REFRESHED: Duration = Duration::from_secs(20);

fn installed() -> bool {
    let found = |name: &str| std::process::Command::new(name).arg("--version").output().is_ok();
    ["voms-proxy-init2", "voms-proxy-init3", "arcproxy"].into_iter().all(found)
}

fn printed(output: &std::process::Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned() + &String::from_utf8_lossy(&output.stderr)
}

/// The set of checks that the acceptance script runs.
#[derive(Clone, Copy)]
enum Checks {
    /// All checks with the C++ clients, and with the Java clients only those that no other client covers.
    Few,
    All,
}

/// Runs the acceptance script against a node.
async fn accept(port: u16, checks: Checks, variables: &[(&str, &str)], how: &str) -> Result<()> {
    let mut command = Command::new("bash");
    command.arg(TestVo::vectors().join("accept.sh")).arg("localhost").arg(port.to_string());
    command.envs(variables.iter().copied()).stdin(Stdio::null()).kill_on_drop(true);
    let passed = match checks {
        Checks::Few => {
            command.env("FEW", "1");
            "17 passed, 0 failed"
        }
        Checks::All => "28 passed, 0 failed",
    };
    let printed = printed(&command.output().await?);
    ensure!(printed.lines().any(|line| line == passed), "{how}:\n{printed}");
    Ok(())
}

/// Runs `voms-proxy-init2` with this user's certificate and returns its output.
async fn proxy(port: u16, who: &str) -> Result<String> {
    let (folder, vectors) = (TempDir::with_prefix("woad-proxy-")?, TestVo::vectors());
    let (pki, key) = (vectors.join("pki"), folder.path().join("key"));
    fs::copy(pki.join(format!("{who}.key.pem")), &key)?;
    fs::set_permissions(&key, fs::Permissions::from_mode(0o400))?;
    let line = format!("\"test.vo\" \"localhost\" \"{port}\" \"/C=IT/O=Test Grid/CN=voms.test.example\" \"test.vo\"\n");
    fs::write(folder.path().join("vomses"), line)?;
    let mut command = Command::new("voms-proxy-init2");
    command.args(["-voms", "test.vo", "-vomses"]).arg(folder.path().join("vomses"));
    command.arg("-out").arg(folder.path().join("proxy")).env("HOME", folder.path());
    command.env("X509_USER_CERT", pki.join(format!("{who}.cert.pem"))).env("X509_USER_KEY", key);
    command.env("X509_CERT_DIR", pki.join("certificates")).env("X509_VOMS_DIR", vectors.join("vomsdir"));
    Ok(printed(&command.output().await?))
}

#[tokio::test]
async fn the_clients_of_grid_sites_are_served_at_a_follower() -> Result<()> {
    if !installed() {
        return not_exercised("voms-clients, voms-clients-java or nordugrid-arc-client is not installed");
    }
    let mut world = World::new().await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    let followers: Vec<u16> = (0..3).filter(|place| *place != leader).map(|place| world.ports[place]).collect();
    // Each Java client process exits before the optimising compiler pays off.
    let short_lived = [("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")];
    accept(followers[0], sized(Checks::Few, Checks::All), &short_lived, "at a follower").await?;
    if sized(false, true) {
        accept(followers[1], Checks::All, &[], "at the other follower").await?;
        let settings = tempfile::NamedTempFile::new()?;
        fs::write(&settings, TLS_12)?;
        let variables = [
            ("OPENSSL_CONF", settings.path().to_str().unwrap_or_default()),
            ("JAVA_TOOL_OPTIONS", "-Djdk.tls.client.protocols=TLSv1.2"),
        ];
        accept(world.ports[leader], Checks::All, &variables, "by TLS 1.2 at the leader").await?;
        let port = followers[0];
        let while_it_dies =
            tokio::spawn(async move { accept(port, Checks::All, &[], "while the leader is killed").await });
        tokio::time::sleep(Duration::from_secs(5)).await;
        world.cluster.nodes[leader].kill().await?;
        while_it_dies.await??;
        world.cluster.nodes[leader].start(None)?;
        world.cluster.nodes[leader].ready().await?;
    }

    // The script has checked that Bob is unknown. Now his CA revokes his certificate while the nodes keep running.
    fs::copy(TestVo::vectors().join("pki/crl-revokes-user2.pem"), world.vo.authorities().join("4cfec168.r0"))?;
    eventually("Bob reads that his certificate is revoked", REFRESHED, async || {
        proxy(followers[1], "user2").await.ok().filter(|said| said.contains("revoked")).map(drop)
    })
    .await?;
    let said = proxy(followers[1], "user").await?;
    ensure!(said.contains("Your proxy is valid until"), "Alice: {said}");
    world.cluster.finish().await
}
