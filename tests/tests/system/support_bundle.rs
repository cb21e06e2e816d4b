//! Tests the support bundle of a cluster with an unresponsive node: it holds all available diagnostics, but no secrets
//! and no user's name.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::process::Command;
use woad_tests::{Application, Browser, Cluster, Kind, Person, Tokens, program};

const PEOPLE: [&str; 5] = ["zaphodina", "Quintessa", "Featherstonehaugh", "quintessa.f@mail.example", "helpdesk-of-q"];

/// Unpacks a bundle and returns the name and content of every file.
async fn files(bundle: &Path, to: &Path) -> Result<Vec<(String, String)>> {
    fs::create_dir(to)?;
    let unpacked = Command::new("tar").arg("-xzf").arg(bundle).arg("-C").arg(to).status().await?;
    ensure!(unpacked.success(), "it is no archive");
    let (mut folders, mut all) = (vec![to.to_owned()], Vec::new());
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder)? {
            let path = entry?.path();
            if path.is_dir() {
                folders.push(path);
            } else {
                // Make the name relative to the archive's single top-level directory.
                let name = path.strip_prefix(to)?.components().skip(1).collect::<std::path::PathBuf>();
                all.push((name.display().to_string(), fs::read_to_string(&path)?));
            }
        }
    }
    Ok(all)
}

async fn bundle(socket: &Path, out: &Path, log: &Path) -> Result<std::process::Output> {
    let mut command = Command::new(program("woadctl")?);
    command.env_remove("WOAD_OPERATIONS_SOCKET").arg("--socket").arg(socket).arg("support-bundle");
    Ok(command.arg("--out").arg(out).arg("--log").arg(log).stdin(Stdio::null()).output().await?)
}

/// Asserts that none of these strings occurs in a bundle.
fn names_nobody(files: &[(String, String)], markers: &[String]) -> Result<()> {
    for marker in markers {
        let found =
            files.iter().find_map(|(name, text)| Some((name, text.lines().find(|line| line.contains(marker))?)));
        ensure!(found.is_none(), "{marker} is in {found:?}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_support_bundle_holds_what_is_known_but_no_secret_and_nobody() -> Result<()> {
    let mut cluster = Cluster::three().await?;
    let realm = cluster.realm(0, json!({ "support_mail": "helpdesk-of-q@mail.example" })).await?;
    let admin = cluster.node(0)?.admin.clone();
    let [user_name, given, family, mail, _] = PEOPLE;
    let person = Person::create(&admin, &realm, user_name).await?;
    let path = format!("/v1/realms/{}/users/{}", realm.id, person.id);
    let change =
        json!({ "name": { "given": given, "family": family }, "emails": [{ "value": mail, "primary": true }] });
    admin.send("PATCH", &path, "application/json", change.to_string().into()).await?.expect(200)?;

    // Generate successful and failed requests from users and clients.
    let application = Application::register(&admin, &realm, "wiki", Kind::Confidential).await?;
    let mut browser = Browser::at(&cluster.node(0)?.https, &realm.issuer);
    let code = application.code(&mut browser, &person, "openid profile email offline_access").await?;
    let tokens = Tokens::of(application.redeem(&cluster.node(0)?.https, &code).await?)?;
    let again = application.redeem(&cluster.node(0)?.https, &code).await?;
    ensure!(again.status == 400, "{again:?}");
    let mut stranger = Browser::at(&cluster.node(0)?.https, &realm.issuer);
    let login = stranger.open("/account").await?;
    stranger.log_in(login, user_name, "wr0ng-passw0rd").await?;
    let twice =
        json!({ "user_name": user_name, "name": { "given": given, "family": family }, "emails": [{ "value": mail }] });
    ensure!(admin.post(&format!("/v1/realms/{}/users", realm.id), &twice).await?.status == 409);
    let join_token = cluster.join_token(0).await?;
    cluster.node_mut(2)?.kill().await?;

    let place = tempfile::tempdir()?;
    let (out, log) = (place.path().join("bundle.tar.gz"), place.path().join("log"));
    fs::write(&log, cluster.node(0)?.log())?;
    let socket = cluster.node(0)?.data().join("woad.sock");
    let made = bundle(&socket, &out, &log).await?;
    ensure!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    ensure!(fs::metadata(&out)?.permissions().mode() & 0o777 == 0o600, "others can read it");

    let files = files(&out, &place.path().join("unpacked")).await?;
    let file = |name: &str| {
        files.iter().find(|(known, _)| known == name).map(|(_, text)| text.as_str()).context(name.to_owned())
    };
    ensure!(file("README")?.contains("\n- nodes/3: it did not answer"), "{}", file("README")?);
    ensure!(file("nodes/2/metrics.txt")?.contains("woad_http_requests_total"));
    ensure!(file("nodes/2/woad.toml")?.contains("[https]") && file("doctor.txt")?.contains("recovery bundle"));
    ensure!(file("nodes/1/failed-requests.jsonl")?.contains("\"route\":\"/token\""));
    let log = file("log.txt")?.lines().map(serde_json::from_str::<Value>).filter_map(Result::ok);
    let issued = log
        .filter(|line| line["target"] == "woad::issued")
        .filter_map(|line| line["username"].as_str().map(str::to_owned));
    ensure!(issued.collect::<Vec<_>>().iter().any(|name| name.starts_with("masked-")), "the log is not what it was");

    let session = browser.cookie("__Host-woad");
    let more = [&join_token, &code, &tokens.access, &tokens.refresh, &tokens.id, &application.client.secret, session];
    let secrets = cluster.secrets().into_iter().chain(more.into_iter().map(|text| (*text).to_owned()));
    let all = secrets.chain(PEOPLE.map(str::to_owned)).chain([person.password, "wr0ng-passw0rd".to_owned()]);
    let markers: Vec<String> = all.filter(|marker| !marker.is_empty()).collect();
    names_nobody(&files, &markers)?;

    // Without a quorum, the bundle has what a node knows locally.
    cluster.node_mut(1)?.kill().await?;
    let out = place.path().join("without-quorum.tar.gz");
    let made = bundle(&socket, &out, &place.path().join("log")).await?;
    ensure!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    let files = self::files(&out, &place.path().join("without-quorum")).await?;
    names_nobody(&files, &markers)?;
    ensure!(["status.json", "nodes/1/woad.toml"].iter().all(|name| files.iter().any(|(known, _)| known == name)));

    // Without any node, the bundle still has the information about this machine.
    let out = place.path().join("alone.tar.gz");
    let made = bundle(&place.path().join("none.sock"), &out, &place.path().join("log")).await?;
    ensure!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    let files = self::files(&out, &place.path().join("alone")).await?;
    names_nobody(&files, &markers)?;
    let names: Vec<&str> = files.iter().map(|(name, _)| name.as_str()).collect();
    ensure!(["README", "this-machine.txt", "log.txt"].iter().all(|name| names.contains(name)), "{names:?}");
    cluster.logs_are_clean()?;
    cluster.stop().await
}
