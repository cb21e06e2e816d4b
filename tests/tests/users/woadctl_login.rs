//! Tests `woadctl login` with the real program.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::{Child, Command};
use woad_tests::{Browser, Cluster, ClusterSetup, HOST, Realm, TestUser, find_program};

/// Starts `woadctl` with this home directory and no other environment.
fn spawn(home: &Path, line: &str) -> Result<Child> {
    let mut command = Command::new(find_program("woadctl")?);
    command.args(line.split(' ')).current_dir(home).env_clear().env("HOME", home).kill_on_drop(true);
    Ok(command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?)
}

async fn assert_exit(child: Child, code: i32, expected: &str) -> Result<()> {
    let output = child.wait_with_output().await?;
    let text = String::from_utf8([output.stdout, output.stderr].concat())?;
    ensure!(
        output.status.code() == Some(code) && text.contains(expected),
        "no {expected:?}, {}: {text}",
        output.status
    );
    Ok(())
}

#[tokio::test]
async fn administrator_signs_in_with_woadctl_works_and_signs_out() -> Result<()> {
    let cluster = Cluster::start(ClusterSetup { nodes: 1, ..ClusterSetup::default() }).await?;
    let node = cluster.node(0)?;
    let hosts = [HOST.to_owned(), format!("{HOST}:{}", node.https_address.port()), node.https_address.to_string()];
    let realm = Realm::create(&node.admin, "main", &hosts, json!({})).await?;
    let ada = TestUser::create(&node.admin, &realm, "ada").await?;
    let role = json!({"role": "administrator", "user": "ada"});
    node.admin.post("/v1/realms/main/roles", &role).await?.expect_status(200)?;
    let dir = tempfile::tempdir()?;
    let home = dir.path();
    fs::write(home.join("ca.pem"), cluster.ca.pem())?;
    let login_line = format!("login --url https://{} --ca-file ca.pem", node.https_address);

    // The client ID gives a client nothing.
    let other = json!({"client_id": "woadctl", "template": "desktop", "client": {"client_name": "Other"}});
    realm.create_client_from(&node.admin, &other).await?;
    assert_exit(spawn(home, &login_line)?, 1, "--template woadctl").await?;

    let client = json!({"client_id": "terminal", "template": "woadctl", "client": {"client_name": "woadctl"}});
    realm.create_client_from(&node.admin, &client).await?;
    let mut login = spawn(home, &format!("{login_line} --client terminal"))?;
    let mut prompt = String::new();
    BufReader::new(login.stderr.as_mut().context("no standard error")?).read_line(&mut prompt).await?;
    let (_, code) = prompt.trim().split_once("the code ").with_context(|| prompt.clone())?;
    let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
    let page = browser.open(&format!("/device?user_code={code}")).await?;
    let page = browser.log_in(page, &ada.user_name, &ada.password).await?;
    browser.approve_consent(page).await?;
    assert_exit(login, 0, "administrator").await?;

    fs::write(home.join("realm.yaml"), "groups:\n  physics: {}\n")?;
    for (line, code, expected) in [
        ("user create bob", 0, "bob"),
        ("audit list main --actor ada", 0, "user.create"),
        ("config apply --file realm.yaml", 0, "physics"),
        ("group list", 0, "physics"),
        ("cluster status", 1, "only for operators"),
        ("key list", 1, "only for operators"),
        ("user list other", 1, "only for the realm main"),
        ("user list --socket missing.sock", 3, "missing.sock"),
    ] {
        assert_exit(spawn(home, line)?, code, expected).await.context(line)?;
    }

    // A second use of the same refresh token would revoke the login.
    let file = home.join(".config/woad/login.json");
    let mut saved: Value = serde_json::from_slice(&fs::read(&file)?)?;
    saved["tokens"]["refresh_at"] = 0.into();
    fs::write(&file, saved.to_string())?;
    for child in [(); 4].map(|()| spawn(home, "whoami")) {
        assert_exit(child?, 0, "ada").await?;
    }
    let refreshed: Value = serde_json::from_slice(&fs::read(&file)?)?;
    ensure!(refreshed["tokens"]["refresh_token"] != saved["tokens"]["refresh_token"], "the token was not rotated");
    ensure!(fs::metadata(&file)?.permissions().mode() & 0o777 == 0o600, "the login is not private");

    fs::copy(&file, home.join("copy"))?;
    assert_exit(spawn(home, "logout")?, 0, "signed out").await?;
    assert_exit(spawn(home, "whoami")?, 1, "not signed in").await?;
    fs::rename(home.join("copy"), &file)?;
    assert_exit(spawn(home, "user list")?, 1, "expired or was revoked").await?;

    node.admin
        .send("DELETE", "/v1/realms/main/clients/terminal", "", Vec::<u8>::new().into())
        .await?
        .expect_status(204)?;
    assert_exit(spawn(home, "whoami")?, 1, "the client terminal of your login was deleted").await?;
    cluster.finish().await
}
