//! Tests a cluster that loses all its machines and is restored to one second before a group was deleted by mistake.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use http::Method;
use serde_json::{Value, json};
use woad_tests::{
    Application, Browser, Client, Cluster, Kind, Node, PASSWORD, Person, Realm, Scim, Setup, Site, Tokens, content_of,
    eventually, sized,
};

use crate::operator::{self, all_saved, another_backup, done, import_people, restore, said};
use crate::stream::{Made, Stream};

const NEW_PASSWORD: &str = "quiet summer 82 lantern";
/// The number of users that a broken synchronisation suspends.
const SUSPENDED: usize = 20;
/// The tolerance when comparing the leader's time with that of the requests, which are read one after the other.
const CLOSE: Duration = Duration::from_millis(100);
const LIMIT: Duration = Duration::from_secs(30);
/// The end date of a guest's account and membership: 1 January 2046.
const GUEST_END_MS: u64 = 2_398_377_600_000;

/// The state of the realm before anything goes wrong.
struct Before {
    realm: Realm,
    scim: Scim,
    /// A client that introspects tokens.
    client: Client,
    application: Application,
    person: Person,
    group: String,
    /// One token that stays valid, and one that is revoked later.
    tokens: [String; 2],
    refresh: String,
}

/// Creates many users, and the few users, clients and tokens that the test acts on.
async fn populate(cluster: &Cluster, folder: &Path) -> Result<Before> {
    let realm = cluster.realm(0, json!({})).await?;
    let node = cluster.node(0)?;
    import_people(node, &realm, folder, sized(1_000, 100_000)).await?;
    import_guest(node, &realm, folder).await?;
    let client = cluster.client(1, &realm, "job").await?;
    let provisioner = Scim::client(&node.admin, &realm).await?;
    let application = Application::register(&node.admin, &realm, "portal", Kind::Confidential).await?;
    for secret in [&provisioner.secret, &application.client.secret, PASSWORD, NEW_PASSWORD] {
        cluster.secret(secret);
    }
    let scim = Scim::connect(&node.https, &provisioner).await?;
    let person = Person::create(&node.admin, &realm, "anna").await?;
    let group = scim.group("physics").await?;
    scim.set_member(&group, &person, true).await?;
    let tokens = [node.https.token(&client).await?, node.https.token(&client).await?];
    let mut browser = Browser::new(&cluster.endpoints()[..3], &realm.issuer);
    let signed_in = application.sign_in(&mut browser, &node.https, &person, "openid offline_access").await?;
    Ok(Before { realm, scim, client, application, person, group, tokens, refresh: signed_in.refresh })
}

/// Imports a user without a role whose account and membership have an end date.
async fn import_guest(node: &Node, realm: &Realm, folder: &Path) -> Result<()> {
    let records = [
        json!({ "kind": "group", "full_name": "visitors" }),
        json!({ "kind": "user", "user_name": "guest", "end_time_ms": GUEST_END_MS }),
        json!({ "kind": "membership", "user": "guest", "group": "visitors", "ends_ms": GUEST_END_MS }),
    ];
    let file = folder.join("guest.jsonl");
    fs::write(&file, records.map(|record| record.to_string() + "\n").concat())?;
    done(node, &["import", "--realm", &realm.id, "--file", &file.to_string_lossy()]).await.map(drop)
}

/// Checks that the guest's two end dates apply again only after an operator reapplies them.
async fn check_held_end_dates(node: &Node, realm: &Realm) -> Result<()> {
    let dates_in_force = async || {
        let export = operator::woadctl(node, &["export", "--realm", &realm.id, "--file", "-"]).await?;
        ensure!(export.status.success(), "{}", said(&export));
        Ok(said(&export).matches(&GUEST_END_MS.to_string()).count())
    };
    ensure!(dates_in_force().await? == 0, "an end date was not held");
    let settled = done(node, &["user", "held-end-dates", &realm.id, "--apply", "--yes"]).await?;
    ensure!(dates_in_force().await? == 2, "an end date was not put back: {settled}");
    Ok(())
}

fn seconds() -> Result<u64> {
    Ok(SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs())
}

/// Formats a Unix time as an operator would type it.
fn written(seconds: u64) -> Result<String> {
    let output = Command::new("date").args(["-u", "-d", &format!("@{seconds}"), "+%Y-%m-%d %H:%M:%SZ"]).output()?;
    Ok(String::from_utf8(output.stdout)?.trim().to_owned())
}

/// Asserts that users created before the end of the second `until` exist and that users created after it do not.
/// Returns both counts.
fn compare(made: &[Made], there: &BTreeSet<String>, until: u64) -> Result<(usize, usize)> {
    let end = UNIX_EPOCH + Duration::from_secs(until + 1);
    let (mut kept, mut gone) = (0, 0);
    for one in made {
        let found = there.contains(&one.user_name);
        if one.answered + CLOSE < end {
            ensure!(found, "{} was acknowledged before the point, and is lost", one.user_name);
            kept += 1;
        } else if one.asked > end + CLOSE {
            ensure!(!found, "{} was made after the point, and is there", one.user_name);
            gone += 1;
        }
    }
    Ok((kept, gone))
}

/// Returns the names of all users in the realm.
async fn people(cluster: &Cluster, realm: &Realm, file: &Path) -> Result<BTreeSet<String>> {
    done(cluster.node(4)?, &["export", "--realm", &realm.id, "--file", &file.to_string_lossy()]).await?;
    let text = fs::read_to_string(file)?;
    let name = |line: &str| Some(serde_json::from_str::<Value>(line).ok()?.get("user_name")?.as_str()?.to_owned());
    Ok(text.lines().filter_map(name).collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_that_lost_every_machine_is_restored_to_the_second_before_a_deletion() -> Result<()> {
    let folder = tempfile::TempDir::with_prefix("woad-restore-")?;
    let place = folder.path().join("backups");
    let from = operator::place(&place)?;
    let bundle = folder.path().join("bundle.json");
    let mut cluster = Cluster::start(Setup { spare: 2, ..Setup::default() }).await?;
    cluster.show_complaints_only();
    fs::write(&bundle, &cluster.bundle)?;
    let before = populate(&cluster, folder.path()).await?;
    let Before { realm, scim, client, application, .. } = &before;

    // Writes continue during the first backup and after it.
    let stream = Stream::start(scim, &cluster.endpoints()[..3], sized(40, 200));
    let began = Instant::now();
    done(cluster.node(1)?, &["settings", "set", &format!("backup.to={from}"), "backup.ship_log=1s"]).await?;
    another_backup(cluster.node(2)?, &[from], 0).await?;
    println!("a backup under load after {:?}", began.elapsed());
    stream.goes_on(40).await?;
    let until = seconds()? + 1;
    eventually("the second is over, and one more", LIMIT, async || (seconds().ok()? > until + 1).then_some(())).await?;

    // The mistakes, mixed with changes that were intended.
    let node = cluster.node(0)?;
    scim.send(Method::DELETE, &format!("/Groups/{}", before.group), None).await?.expect(204)?;
    node.https.revoke(client, &before.tokens[1]).await?.expect(200)?;
    let path = format!("/v1/realms/{}/users/{}/password", realm.id, before.person.id);
    let body = json!({ "password": NEW_PASSWORD }).to_string();
    ensure!(node.admin.send("PUT", &path, "application/json", body.into()).await?.status < 300, "a new password");
    let path = format!("{}/rotate-secret", realm.client_path(&application.client.id));
    let rotated = node.admin.order(&path).await?.expect(200)?.json()?;
    let secret = rotated.get("client_secret").and_then(Value::as_str).context("no secret")?.to_owned();
    cluster.secret(&secret);
    for number in 0..SUSPENDED {
        let found = node.admin.show(&format!("/v1/realms/{}/users?name=p{number}", realm.id)).await?;
        let id = found.pointer("/users/0/id").and_then(Value::as_str).context("no such person")?.to_owned();
        scim.set_active(&Person { id, ..before.person.clone() }, false).await?;
    }
    let late = node.https.token(client).await?;
    stream.goes_on(20).await?;
    let made = stream.stop().await;
    all_saved(cluster.node(1)?, &[from]).await?;

    // Every machine is lost. One old disk reappears later.
    for node in &mut cluster.nodes[..3] {
        node.kill().await?;
    }
    let old = folder.path().join("old");
    fs::rename(cluster.node(2)?.data(), &old)?;
    for node in &cluster.nodes[..2] {
        fs::remove_dir_all(node.data())?;
    }
    let saved = content_of(&place)?;

    let began = Instant::now();
    let new_bundle = folder.path().join("new-bundle.json");
    let words =
        ["--until", &written(until)?, "--new-bundle", &new_bundle.to_string_lossy(), "--leave-out", "provisioner"];
    let restored = restore(cluster.node(0)?, from, &bundle, &words)?;
    ensure!(restored.status.success(), "{}", said(&restored));
    println!("{}\nrestored in {:?}", said(&restored), began.elapsed());
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.ready().await?;
    for place in 1..5 {
        cluster.join(place).await?;
    }
    println!("five nodes {:?} after the restore began", began.elapsed());

    // Everything acknowledged before that second is there, and nothing after it.
    let there = people(&cluster, realm, &folder.path().join("people.jsonl")).await?;
    let (kept, gone) = compare(&made, &there, until)?;
    ensure!(kept >= 40 && gone > 0, "{kept} before and {gone} after the point show too little");
    println!("{kept} writes before the point are there, {gone} after it are not");

    for node in &cluster.nodes {
        let scim = scim.at(&node.https);
        let group = scim.send(Method::GET, &format!("/Groups/{}", before.group), None).await?.expect(200)?.json()?;
        ensure!(group.pointer("/members/0/value") == Some(&json!(before.person.id)), "the group: {group}");
        // Changes that revoked access still apply, whenever they were made.
        for (token, active) in [(&before.tokens[0], true), (&before.tokens[1], false), (&late, false)] {
            let answer = node.https.introspect(client, token).await?;
            ensure!(answer.active() == Some(active), "node {}: {active} expected: {}", node.place + 1, answer.body);
        }
    }
    signs_in(&cluster, &before, &secret).await?;
    check_held_end_dates(cluster.node(1)?, realm).await?;
    let suspended = cluster.node(3)?.admin.show(&format!("/v1/realms/{}/users?status=suspended", realm.id)).await?;
    ensure!(suspended.get("users").and_then(Value::as_array).is_some_and(Vec::is_empty), "{suspended}");

    // The schedule continues. Neither it nor an operator's prune touches the old cluster's files.
    another_backup(cluster.node(4)?, &[from], 0).await?;
    done(cluster.node(3)?, &["backup", "create", "--to", from]).await?;
    let own = cluster.node(3)?.status().await?["cluster_id"].as_str().context("a cluster id")?.to_owned();
    let prune = ["backup", "prune", "--yes", "--keep", "1", "--cluster", &own, "--from", from];
    let pruned = done(cluster.node(3)?, &prune).await?;
    ensure!(pruned["removed"].as_array().is_some_and(|removed| removed.len() == 1), "{pruned}");
    let now = content_of(&place)?;
    ensure!(saved.iter().all(|(path, content)| now.get(path) == Some(content)), "a file of the old cluster changed");
    stays_out(&mut cluster, old).await?;
    done(cluster.node(0)?, &["cluster", "verify"]).await?;
    cluster.logs_are_clean()?;
    cluster.stop().await
}

/// Asserts that the new password and client secret work and that the old ones do not.
async fn signs_in(cluster: &Cluster, before: &Before, secret: &str) -> Result<()> {
    let Before { application, person, realm, .. } = before;
    let at = &cluster.node(3)?.https;
    ensure!(application.refresh(at, &before.refresh).await?.status == 401, "the old client secret counts");
    let renewed = Client { secret: secret.to_owned(), ..application.client.clone() };
    let application = Application::of(renewed, &application.redirect_uri, Kind::Confidential);
    let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
    let refused = application.code(&mut browser, person, "openid").await;
    ensure!(refused.is_err(), "the old password counts");
    let person = Person { password: NEW_PASSWORD.to_owned(), ..person.clone() };
    let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
    let Tokens { id, .. } = application.sign_in(&mut browser, at, &person, "openid").await?;
    ensure!(!id.is_empty(), "no ID token");
    Ok(())
}

/// Asserts that the restored cluster rejects a member of the old one.
async fn stays_out(cluster: &mut Cluster, data: std::path::PathBuf) -> Result<()> {
    let place = cluster.add(Site { data: Some(data), ..Site::loopback()? })?;
    cluster.node_mut(place)?.start(None)?;
    let old = cluster.node(place)?;
    let refused = async || old.log().contains("is of another cluster now").then_some(());
    eventually("the old node meets the new cluster", LIMIT, refused).await?;
    ensure!(old.admin.get("/readyz").await?.status == 503, "a node of the old life is ready");
    let members = cluster.node(0)?.status().await?;
    ensure!(members.get("members").and_then(Value::as_array).is_some_and(|all| all.len() == 5), "{members}");
    cluster.node_mut(place)?.kill().await
}
