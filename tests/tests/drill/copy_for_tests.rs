//! Tests that `woad restore --scrub` creates a working copy in which no user can be identified.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tokio::process::Command;
use woad_tests::{Application, Browser, Cluster, Endpoint, Kind, PASSWORD, Person, Site, Tokens, eventually, program};

use crate::world::{World, files};

const TEST_PASSWORD: &str = "only for tests 2026";

/// Builds a `woad restore` command that restores the backup into a new data directory with this name.
fn restore(world: &World, name: &str) -> Result<Command> {
    let (data, config) = (world.folder.path().join(name), world.folder.path().join(format!("{name}.toml")));
    let Site { https, peer, .. } = Site::loopback()?;
    let listeners = format!("[https]\nlisten = ['{https}']\nplain = true\n[peer]\nlisten = '{peer}'\n");
    fs::write(&config, format!("[node]\ndata_dir = '{}'\n{listeners}", data.display()))?;
    let mut restore = Command::new(program("woad")?);
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("WOAD_")) {
        restore.env_remove(name);
    }
    restore.arg("--config").arg(&config).arg("restore").args(world.source()).kill_on_drop(true);
    Ok(restore)
}

/// Returns whether the content identifies a user of the backup.
fn telling(content: &[u8]) -> bool {
    let holds = |word: &str| memchr::memmem::find(content, word.as_bytes()).is_some();
    ["anna", "carl", "example.org"].into_iter().any(holds)
}

/// Checks that an interrupted restore leaves no personal data behind.
async fn give_up(world: &World) -> Result<()> {
    // A small restore sometimes completes before the signal arrives.
    for attempt in 0..20 {
        let name = format!("given-up-{attempt}");
        let data = world.folder.path().join(&name);
        let mut given_up = restore(world, &name)?.args(["--scrub", "--yes"]).stdout(Stdio::null()).spawn()?;
        let begun = async || data.join("restore/first-life").exists().then_some(());
        eventually("the copy is being made", Duration::from_secs(30), begun).await?;
        let pid =
            given_up.id().and_then(|id| i32::try_from(id).ok()).and_then(Pid::from_raw).context("it has ended")?;
        kill_process(pid, Signal::INT)?;
        if given_up.wait().await?.code() == Some(1) {
            ensure!(files(&data)?.values().all(|content| !telling(content)), "a copy that was given up is still there");
            return Ok(());
        }
    }
    bail!("no copy was given up")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_can_be_recognised_and_everybody_can_sign_in() -> Result<()> {
    let world = World::start().await?;
    world.back_up().await?;
    let of = |name: &str| world.folder.path().join(name);
    fs::write(of("password"), format!("{TEST_PASSWORD}\n"))?;
    let mut found = Vec::new();
    let password =
        ["--scrub", "--test-password"].map(str::to_owned).into_iter().chain([of("password").display().to_string()]);
    for (name, more) in [("plain", Vec::new()), ("scrubbed", password.collect())] {
        let bundle = of(&format!("{name}.json"));
        let output = restore(&world, name)?.args(["--yes", "--new-bundle"]).arg(bundle).args(more).output().await?;
        let told = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "{name}: {told}{}", String::from_utf8_lossy(&output.stdout));
        ensure!(fs::metadata(of(name))?.permissions().mode() & 0o777 == 0o700);
        found.push(files(&of(name))?.values().filter(|content| telling(content)).count());
    }
    give_up(&world).await?;

    ensure!(found[0] > 0, "the search finds nothing, even where people are");
    ensure!(found[1] == 0, "{} files tell of people", found[1]);
    let bundle: Value = serde_json::from_slice(&fs::read(of("scrubbed.json"))?)?;
    let old: Value = serde_json::from_slice(&fs::read(&world.bundle)?)?;
    ensure!(
        !bundle.to_string().contains(old["cluster_key"].as_str().context("no cluster key")?),
        "the old key is there"
    );
    world.cluster.finish().await?;

    let copy = Cluster::reopened(of("scrubbed")).await?;
    let node = copy.node(0)?;
    let people = node.admin.show("/v1/realms/main/users").await?;
    let names: Vec<&str> =
        people["users"].as_array().into_iter().flatten().filter_map(|one| one["user_name"].as_str()).collect();
    ensure!(names.len() == 3 && names.iter().all(|name| name.starts_with("person-")), "{names:?}");
    let members = node.admin.show("/v1/realms/main/groups/name:physics%2Fmuons/members").await?;
    ensure!(members["members"].as_array().is_some_and(|members| members.len() == 2), "{members}");
    let settings = node.admin.show("/v1/cluster/settings").await?;
    ensure!(settings["settings"]["backup"].is_null(), "{settings}");

    let realm = woad_tests::Realm { id: "main".into(), issuer: world.realm.issuer.clone() };
    let application = Application::register(&node.admin, &realm, "application", Kind::Public).await?;
    let person = |password: &str| Person { id: String::new(), user_name: "person-1".into(), password: password.into() };
    // The copy is served under the host names of the original cluster.
    let named = [Endpoint::behind_proxy(node.https_address, copy.authority.pem(), &realm.issuer)?];
    let mut browser = Browser::new(&named, &realm.issuer);
    ensure!(application.code(&mut browser, &person(PASSWORD), "openid").await.is_err(), "the old password works");
    let mut browser = Browser::new(&named, &realm.issuer);
    let code = application.code(&mut browser, &person(TEST_PASSWORD), "openid").await?;
    let tokens = Tokens::of(application.redeem(&named[0], &code).await?)?;
    ensure!(!tokens.access.is_empty());
    ensure!(node.admin.show("/v1/cluster").await?["state"] == json!("leader"));
    copy.finish().await
}
