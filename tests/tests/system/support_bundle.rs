//! Tests the support bundle of a cluster with an unresponsive node: it holds all available diagnostics, but no secrets
//! and no user's name.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::process::Command;
use woad_tests::{Browser, ClientType, Cluster, TestApplication, TestUser, TokenSet, find_program};

const PERSONAL_DATA: [&str; 5] =
    ["zaphodina", "Quintessa", "Featherstonehaugh", "quintessa.f@mail.example", "helpdesk-of-q"];

/// Unpacks a bundle and returns the name and content of every file.
async fn unpack_bundle(bundle: &Path, to: &Path) -> Result<Vec<(String, String)>> {
    fs::create_dir(to)?;
    let unpacked = Command::new("tar").arg("-xzf").arg(bundle).arg("-C").arg(to).status().await?;
    ensure!(unpacked.success(), "the bundle is not an archive");
    let mut dirs = vec![to.to_owned()];
    let mut files = Vec::new();
    while let Some(dir) = dirs.pop() {
        for entry in fs::read_dir(dir)? {
            let path = entry?.path();
            if path.is_dir() {
                dirs.push(path);
            } else {
                // Make the name relative to the archive's single top-level directory.
                let name = path.strip_prefix(to)?.components().skip(1).collect::<std::path::PathBuf>();
                files.push((name.display().to_string(), fs::read_to_string(&path)?));
            }
        }
    }
    Ok(files)
}

async fn create_bundle(socket: &Path, out: &Path, log: &Path) -> Result<std::process::Output> {
    let mut command = Command::new(find_program("woadctl")?);
    command.env_remove("WOAD_OPERATIONS_SOCKET").arg("--socket").arg(socket).arg("support-bundle");
    Ok(command.arg("--out").arg(out).arg("--log").arg(log).stdin(Stdio::null()).output().await?)
}

/// Asserts that none of these strings occurs in a bundle.
fn assert_no_markers(files: &[(String, String)], markers: &[String]) -> Result<()> {
    for marker in markers {
        let leak = files.iter().find_map(|(name, text)| Some((name, text.lines().find(|line| line.contains(marker))?)));
        ensure!(leak.is_none(), "{marker} is in {leak:?}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn support_bundle_holds_diagnostics_but_no_secrets_or_personal_data() -> Result<()> {
    let mut cluster = Cluster::start_three_nodes().await?;
    let realm = cluster.create_realm(0, json!({ "support_mail": "helpdesk-of-q@mail.example" })).await?;
    let admin = cluster.node(0)?.admin.clone();
    let [user_name, given_name, family, email, _] = PERSONAL_DATA;
    let user = TestUser::create(&admin, &realm, user_name).await?;
    let path = format!("/v1/realms/{}/users/{}", realm.id, user.id);
    let change =
        json!({ "name": { "given": given_name, "family": family }, "emails": [{ "value": email, "primary": true }] });
    admin.send("PATCH", &path, "application/json", change.to_string().into()).await?.expect_status(200)?;

    // Generate successful and failed requests from users and clients.
    let application = TestApplication::register(&admin, &realm, "wiki", ClientType::Confidential).await?;
    let mut browser = Browser::for_node(&cluster.node(0)?.https, &realm.issuer);
    let code = application.obtain_code(&mut browser, &user, "openid profile email offline_access").await?;
    let tokens = TokenSet::from_response(application.redeem_code(&cluster.node(0)?.https, &code).await?)?;
    let replay = application.redeem_code(&cluster.node(0)?.https, &code).await?;
    ensure!(replay.status == 400, "{replay:?}");
    let mut other_browser = Browser::for_node(&cluster.node(0)?.https, &realm.issuer);
    let login = other_browser.open("/account").await?;
    other_browser.log_in(login, user_name, "wr0ng-passw0rd").await?;
    let duplicate = json!({ "user_name": user_name, "name": { "given": given_name, "family": family }, "emails": [{ "value": email }] });
    ensure!(admin.post(&format!("/v1/realms/{}/users", realm.id), &duplicate).await?.status == 409);
    let join_token = cluster.create_join_token(0).await?;
    cluster.node_mut(2)?.kill().await?;

    let work_dir = tempfile::tempdir()?;
    let out = work_dir.path().join("bundle.tar.gz");
    let log = work_dir.path().join("log");
    fs::write(&log, cluster.node(0)?.log())?;
    let socket = cluster.node(0)?.data_dir().join("woad.sock");
    let output = create_bundle(&socket, &out, &log).await?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    ensure!(fs::metadata(&out)?.permissions().mode() & 0o777 == 0o600, "other users can read the bundle");

    let files = unpack_bundle(&out, &work_dir.path().join("unpacked")).await?;
    let file_text = |name: &str| {
        files.iter().find(|(file_name, _)| file_name == name).map(|(_, text)| text.as_str()).context(name.to_owned())
    };
    ensure!(file_text("README")?.contains("\n- nodes/3: the node did not respond"), "{}", file_text("README")?);
    ensure!(file_text("nodes/2/metrics.txt")?.contains("woad_http_requests_total"));
    ensure!(
        file_text("nodes/2/woad.toml")?.contains("[https]") && file_text("doctor.txt")?.contains("recovery bundle")
    );
    ensure!(file_text("nodes/1/failed-requests.jsonl")?.contains("\"route\":\"/token\""));
    let log = file_text("log.txt")?.lines().map(serde_json::from_str::<Value>).filter_map(Result::ok);
    let issued = log
        .filter(|line| line["target"] == "woad::issued")
        .filter_map(|line| line["username"].as_str().map(str::to_owned));
    ensure!(
        issued.collect::<Vec<_>>().iter().any(|name| name.starts_with("masked-")),
        "the bundle's log has no masked names"
    );

    let session = browser.cookie("__Host-woad");
    let tokens_and_secrets = [
        &join_token,
        &code,
        &tokens.access_token,
        &tokens.refresh_token,
        &tokens.id_token,
        &application.client.secret,
        session,
    ];
    let secrets = cluster.secrets().into_iter().chain(tokens_and_secrets.into_iter().map(|text| (*text).to_owned()));
    let sensitive_values =
        secrets.chain(PERSONAL_DATA.map(str::to_owned)).chain([user.password, "wr0ng-passw0rd".to_owned()]);
    let markers: Vec<String> = sensitive_values.filter(|marker| !marker.is_empty()).collect();
    assert_no_markers(&files, &markers)?;

    // Without a quorum, the bundle has what a node knows locally.
    cluster.node_mut(1)?.kill().await?;
    let out = work_dir.path().join("without-quorum.tar.gz");
    let output = create_bundle(&socket, &out, &work_dir.path().join("log")).await?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let files = self::unpack_bundle(&out, &work_dir.path().join("without-quorum")).await?;
    assert_no_markers(&files, &markers)?;
    ensure!(
        ["status.json", "nodes/1/woad.toml"].iter().all(|name| files.iter().any(|(file_name, _)| file_name == name))
    );

    // Without any node, the bundle still has the information about this machine.
    let out = work_dir.path().join("alone.tar.gz");
    let output = create_bundle(&work_dir.path().join("none.sock"), &out, &work_dir.path().join("log")).await?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let files = self::unpack_bundle(&out, &work_dir.path().join("alone")).await?;
    assert_no_markers(&files, &markers)?;
    let names: Vec<&str> = files.iter().map(|(name, _)| name.as_str()).collect();
    ensure!(["README", "this-machine.txt", "log.txt"].iter().all(|name| names.contains(name)), "{names:?}");
    cluster.assert_logs_clean()?;
    cluster.stop().await
}
