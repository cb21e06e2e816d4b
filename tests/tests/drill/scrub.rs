//! Tests that `woad restore --scrub` creates a working copy in which no user can be identified.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tokio::process::Command;
use woad_tests::{
    Browser, ClientType, Cluster, HttpsEndpoint, NodeSpec, PASSWORD, TestApplication, TestUser, TokenSet, eventually,
    find_program,
};

use crate::fixture::{Fixture, read_all_files};

const TEST_PASSWORD: &str = "only for tests 2026";

/// Builds a `woad restore` command that restores the backup into a new data directory with this name.
fn restore_command(fixture: &Fixture, name: &str) -> Result<Command> {
    let data = fixture.dir.path().join(name);
    let config = fixture.dir.path().join(format!("{name}.toml"));
    let NodeSpec { https, peer, .. } = NodeSpec::loopback()?;
    let listeners = format!("[https]\nlisten = ['{https}']\nplain = true\n[peer]\nlisten = '{peer}'\n");
    fs::write(&config, format!("[node]\ndata_dir = '{}'\n{listeners}", data.display()))?;
    let mut restore = Command::new(find_program("woad")?);
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("WOAD_")) {
        restore.env_remove(name);
    }
    restore.arg("--config").arg(&config).arg("restore").args(fixture.source_args()).kill_on_drop(true);
    Ok(restore)
}

/// Returns whether the content identifies a user of the backup.
fn contains_personal_data(content: &[u8]) -> bool {
    let contains = |word: &str| memchr::memmem::find(content, word.as_bytes()).is_some();
    ["anna", "carl", "example.org"].into_iter().any(contains)
}

/// Checks that an interrupted restore leaves no personal data behind.
async fn assert_interrupted_restore_cleans_up(fixture: &Fixture) -> Result<()> {
    // A small restore sometimes completes before the signal arrives.
    for attempt in 0..20 {
        let name = format!("given-up-{attempt}");
        let data = fixture.dir.path().join(&name);
        let mut child = restore_command(fixture, &name)?.args(["--scrub", "--yes"]).stdout(Stdio::null()).spawn()?;
        let has_started = async || data.join("restore/first-life").exists().then_some(());
        eventually("the copy is being made", Duration::from_secs(30), has_started).await?;
        let pid = child
            .id()
            .and_then(|id| i32::try_from(id).ok())
            .and_then(Pid::from_raw)
            .context("the process has already exited")?;
        kill_process(pid, Signal::INT)?;
        if child.wait().await?.code() == Some(1) {
            ensure!(
                read_all_files(&data)?.values().all(|content| !contains_personal_data(content)),
                "an abandoned copy still contains personal data"
            );
            return Ok(());
        }
    }
    bail!("no copy was abandoned")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scrubbed_copy_is_anonymous_and_its_users_can_sign_in() -> Result<()> {
    let fixture = Fixture::start().await?;
    fixture.create_backup().await?;
    let path_to = |name: &str| fixture.dir.path().join(name);
    fs::write(path_to("password"), format!("{TEST_PASSWORD}\n"))?;
    let mut match_counts = Vec::new();
    let password = ["--scrub", "--test-password"]
        .map(str::to_owned)
        .into_iter()
        .chain([path_to("password").display().to_string()]);
    for (name, extra_args) in [("plain", Vec::new()), ("scrubbed", password.collect())] {
        let bundle = path_to(&format!("{name}.json"));
        let output = restore_command(&fixture, name)?
            .args(["--yes", "--new-bundle"])
            .arg(bundle)
            .args(extra_args)
            .output()
            .await?;
        let stderr = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "{name}: {stderr}{}", String::from_utf8_lossy(&output.stdout));
        ensure!(fs::metadata(path_to(name))?.permissions().mode() & 0o777 == 0o700);
        match_counts
            .push(read_all_files(&path_to(name))?.values().filter(|content| contains_personal_data(content)).count());
    }
    assert_interrupted_restore_cleans_up(&fixture).await?;

    ensure!(match_counts[0] > 0, "the search finds nothing, even in files with user data");
    ensure!(match_counts[1] == 0, "{} files contain user data", match_counts[1]);
    let bundle: Value = serde_json::from_slice(&fs::read(path_to("scrubbed.json"))?)?;
    let old: Value = serde_json::from_slice(&fs::read(&fixture.bundle)?)?;
    ensure!(
        !bundle.to_string().contains(old["cluster_key"].as_str().context("no cluster key")?),
        "the new bundle contains the old cluster key"
    );
    fixture.cluster.finish().await?;

    let copy = Cluster::reopen(path_to("scrubbed")).await?;
    let node = copy.node(0)?;
    let users = node.admin.get_json("/v1/realms/main/users").await?;
    let names: Vec<&str> =
        users["users"].as_array().into_iter().flatten().filter_map(|entry| entry["user_name"].as_str()).collect();
    ensure!(names.len() == 3 && names.iter().all(|name| name.starts_with("person-")), "{names:?}");
    let members = node.admin.get_json("/v1/realms/main/groups/name:physics%2Fmuons/members").await?;
    ensure!(members["members"].as_array().is_some_and(|members| members.len() == 2), "{members}");
    let settings = node.admin.get_json("/v1/cluster/settings").await?;
    ensure!(settings["settings"]["backup"].is_null(), "{settings}");

    let realm = woad_tests::Realm { id: "main".into(), issuer: fixture.realm.issuer.clone() };
    let application = TestApplication::register(&node.admin, &realm, "application", ClientType::Public).await?;
    let user_with_password =
        |password: &str| TestUser { id: String::new(), user_name: "person-1".into(), password: password.into() };
    // The copy is served under the host names of the original cluster.
    let endpoints = [HttpsEndpoint::behind_proxy(node.https_address, copy.ca.pem(), &realm.issuer)?];
    let mut browser = Browser::new(&endpoints, &realm.issuer);
    ensure!(
        application.obtain_code(&mut browser, &user_with_password(PASSWORD), "openid").await.is_err(),
        "the old password works"
    );
    let mut browser = Browser::new(&endpoints, &realm.issuer);
    let code = application.obtain_code(&mut browser, &user_with_password(TEST_PASSWORD), "openid").await?;
    let tokens = TokenSet::from_response(application.redeem_code(&endpoints[0], &code).await?)?;
    ensure!(!tokens.access_token.is_empty());
    ensure!(node.admin.get_json("/v1/cluster").await?["state"] == json!("leader"));
    copy.finish().await
}
