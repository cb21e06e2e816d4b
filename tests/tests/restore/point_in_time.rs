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
    Browser, Client, ClientType, Cluster, ClusterSetup, Node, NodeSpec, PASSWORD, Realm, ScimClient, TestApplication,
    TestUser, TokenSet, eventually, quick_or_full, read_dir_contents,
};

use crate::load::{CreatedUser, LoadGenerator};
use crate::operator::{
    self, combined_output, import_users, restore, wait_for_new_backup, wait_until_saved, woadctl_ok,
};

const NEW_PASSWORD: &str = "quiet summer 82 lantern";
/// The number of users that a broken synchronisation suspends.
const SUSPENDED_USERS: usize = 20;
/// The tolerance when comparing the leader's time with that of the requests, which are read one after the other.
const TOLERANCE: Duration = Duration::from_millis(100);
const TIMEOUT: Duration = Duration::from_secs(30);
/// The end time of a guest's account and membership: 1 January 2046.
const GUEST_END_MS: u64 = 2_398_377_600_000;

/// The state of the realm before anything goes wrong.
struct InitialState {
    realm: Realm,
    scim: ScimClient,
    /// A client that introspects tokens.
    client: Client,
    sign_in_client: TestApplication,
    user: TestUser,
    group: String,
    /// One token that stays valid, and one that is revoked later.
    tokens: [String; 2],
    refresh_token: String,
}

/// Creates many users, and the few users, clients and tokens that the test acts on.
async fn populate(cluster: &Cluster, dir: &Path) -> Result<InitialState> {
    let realm = cluster.create_realm(0, json!({})).await?;
    let node = cluster.node(0)?;
    import_users(node, &realm, dir, quick_or_full(1_000, 100_000)).await?;
    import_guest(node, &realm, dir).await?;
    let client = cluster.create_client(1, &realm, "job").await?;
    let provisioner = ScimClient::register_client(&node.admin, &realm).await?;
    let sign_in_client = TestApplication::register(&node.admin, &realm, "portal", ClientType::Confidential).await?;
    for secret in [&provisioner.secret, &sign_in_client.client.secret, PASSWORD, NEW_PASSWORD] {
        cluster.register_secret(secret);
    }
    let scim = ScimClient::connect(&node.https, &provisioner).await?;
    let user = TestUser::create(&node.admin, &realm, "anna").await?;
    let group = scim.create_group("physics").await?;
    scim.add_member(&group, &user).await?;
    let tokens = [node.https.obtain_token(&client).await?, node.https.obtain_token(&client).await?];
    let mut browser = Browser::new(&cluster.endpoints()[..3], &realm.issuer);
    let signed_in = sign_in_client.sign_in(&mut browser, &node.https, &user, "openid offline_access").await?;
    Ok(InitialState {
        realm,
        scim,
        client,
        sign_in_client,
        user,
        group,
        tokens,
        refresh_token: signed_in.refresh_token,
    })
}

/// Imports a user without a role whose account and membership have an end time.
async fn import_guest(node: &Node, realm: &Realm, dir: &Path) -> Result<()> {
    let records = [
        json!({ "kind": "group", "full_name": "visitors" }),
        json!({ "kind": "user", "user_name": "guest", "end_time_ms": GUEST_END_MS }),
        json!({ "kind": "membership", "user": "guest", "group": "visitors", "ends_ms": GUEST_END_MS }),
    ];
    let file = dir.join("guest.jsonl");
    fs::write(&file, records.map(|record| record.to_string() + "\n").concat())?;
    woadctl_ok(node, &["import", "--realm", &realm.id, "--file", &file.to_string_lossy()]).await.map(drop)
}

/// Checks that the guest's two end times apply again only after an operator reapplies them.
async fn check_held_end_times(node: &Node, realm: &Realm) -> Result<()> {
    let dates_in_force = async || {
        let export = operator::woadctl(node, &["export", "--realm", &realm.id, "--file", "-"]).await?;
        ensure!(export.status.success(), "{}", combined_output(&export));
        Ok(combined_output(&export).matches(&GUEST_END_MS.to_string()).count())
    };
    ensure!(dates_in_force().await? == 0, "an end time was not held");
    let settled = woadctl_ok(node, &["user", "held-end-time", "apply", &realm.id, "--yes"]).await?;
    ensure!(dates_in_force().await? == 2, "an end time was not reapplied: {settled}");
    Ok(())
}

pub(crate) fn now_seconds() -> Result<u64> {
    Ok(SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs())
}

/// Formats a Unix time as an operator would type it.
pub(crate) fn format_timestamp(seconds: u64) -> Result<String> {
    let output = Command::new("date").args(["-u", "-d", &format!("@{seconds}"), "+%Y-%m-%d %H:%M:%SZ"]).output()?;
    Ok(String::from_utf8(output.stdout)?.trim().to_owned())
}

/// Asserts that users created before the end of the second `until` exist and that users created after it do not.
/// Returns both counts.
pub(crate) fn check_restore_point(
    created: &[CreatedUser],
    existing: &BTreeSet<String>,
    until: u64,
) -> Result<(usize, usize)> {
    let end = UNIX_EPOCH + Duration::from_secs(until + 1);
    let mut kept = 0;
    let mut discarded = 0;
    for user in created {
        let exists = existing.contains(&user.user_name);
        if user.acknowledged_at + TOLERANCE < end {
            ensure!(exists, "{} was acknowledged before the restore point, but is missing", user.user_name);
            kept += 1;
        } else if user.requested_at > end + TOLERANCE {
            ensure!(!exists, "{} was created after the restore point, but exists", user.user_name);
            discarded += 1;
        }
    }
    Ok((kept, discarded))
}

/// Returns the names of all users in the realm.
async fn list_user_names(cluster: &Cluster, realm: &Realm, file: &Path) -> Result<BTreeSet<String>> {
    woadctl_ok(cluster.node(4)?, &["export", "--realm", &realm.id, "--file", &file.to_string_lossy()]).await?;
    let text = fs::read_to_string(file)?;
    let parse_user_name =
        |line: &str| Some(serde_json::from_str::<Value>(line).ok()?.get("user_name")?.as_str()?.to_owned());
    Ok(text.lines().filter_map(parse_user_name).collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cluster_that_lost_every_machine_is_restored_to_the_second_before_a_deletion() -> Result<()> {
    let dir = tempfile::TempDir::with_prefix("woad-restore-")?;
    let target = dir.path().join("backups");
    let from = operator::create_target(&target)?;
    let bundle = dir.path().join("bundle.json");
    let mut cluster = Cluster::start(ClusterSetup { spare_nodes: 2, ..ClusterSetup::default() }).await?;
    cluster.hide_info_logs();
    fs::write(&bundle, &cluster.recovery_bundle)?;
    let before = populate(&cluster, dir.path()).await?;
    let InitialState { realm, scim, client, sign_in_client, .. } = &before;

    // Writes continue during the first backup and after it.
    let stream = LoadGenerator::start(scim, &cluster.endpoints()[..3], quick_or_full(40, 200));
    let started = Instant::now();
    woadctl_ok(cluster.node(1)?, &["settings", "update", &format!("backup.to={from}"), "backup.ship_log=1s"]).await?;
    wait_for_new_backup(cluster.node(2)?, &[from], 0).await?;
    println!("a backup under load after {:?}", started.elapsed());
    stream.wait_for_progress(40).await?;
    let until = now_seconds()? + 1;
    eventually("the second is over, and one more", TIMEOUT, async || (now_seconds().ok()? > until + 1).then_some(()))
        .await?;

    // The mistakes, mixed with changes that were intended.
    let node = cluster.node(0)?;
    scim.send(Method::DELETE, &format!("/Groups/{}", before.group), None).await?.expect_status(204)?;
    node.https.revoke(client, &before.tokens[1]).await?.expect_status(200)?;
    let path = format!("/v1/realms/{}/users/{}/password", realm.id, before.user.id);
    let body = json!({ "password": NEW_PASSWORD }).to_string();
    let status = node.admin.send("PUT", &path, "application/json", body.into()).await?.status;
    ensure!(status < 300, "failed to set a new password");
    let path = format!("{}/rotate-secret", realm.client_path(&sign_in_client.client.id));
    let rotated = node.admin.post_empty(&path).await?.expect_status(200)?.json()?;
    let secret = rotated.get("client_secret").and_then(Value::as_str).context("no secret")?.to_owned();
    cluster.register_secret(&secret);
    for number in 0..SUSPENDED_USERS {
        let search_result = node.admin.get_json(&format!("/v1/realms/{}/users?name=p{number}", realm.id)).await?;
        let id = search_result.pointer("/users/0/id").and_then(Value::as_str).context("no such user")?.to_owned();
        scim.set_active(&TestUser { id, ..before.user.clone() }, false).await?;
    }
    let late_token = node.https.obtain_token(client).await?;
    stream.wait_for_progress(20).await?;
    let created = stream.stop().await;
    wait_until_saved(cluster.node(1)?, &[from]).await?;

    // Every machine is lost. One old disk reappears later.
    for node in &mut cluster.nodes[..3] {
        node.kill().await?;
    }
    let old = dir.path().join("old");
    fs::rename(cluster.node(2)?.data_dir(), &old)?;
    for node in &cluster.nodes[..2] {
        fs::remove_dir_all(node.data_dir())?;
    }
    let saved = read_dir_contents(&target)?;

    let started = Instant::now();
    let new_bundle = dir.path().join("new-bundle.json");
    let args = [
        "--until",
        &format_timestamp(until)?,
        "--new-bundle",
        &new_bundle.to_string_lossy(),
        "--leave-out",
        "provisioner",
    ];
    let restored = restore(cluster.node(0)?, from, &bundle, &args)?;
    ensure!(restored.status.success(), "{}", combined_output(&restored));
    println!("{}\nrestored in {:?}", combined_output(&restored), started.elapsed());
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.wait_until_ready().await?;
    for target in 1..5 {
        cluster.join(target).await?;
    }
    println!("five nodes {:?} after the restore began", started.elapsed());

    // Everything acknowledged before that second is there, and nothing after it.
    let existing = list_user_names(&cluster, realm, &dir.path().join("users.jsonl")).await?;
    let (kept_count, lost_count) = check_restore_point(&created, &existing, until)?;
    ensure!(kept_count >= 40 && lost_count > 0, "too few users: {kept_count} kept and {lost_count} lost");
    println!("{kept_count} writes before the point are there, {lost_count} after it are not");

    for node in &cluster.nodes {
        let scim = scim.with_endpoint(&node.https);
        let group =
            scim.send(Method::GET, &format!("/Groups/{}", before.group), None).await?.expect_status(200)?.json()?;
        ensure!(
            group.pointer("/members/0/value") == Some(&json!(before.user.id)),
            "the group lost its member: {group}"
        );
        // Changes that revoked access still apply, whenever they were made.
        for (token, active) in [(&before.tokens[0], true), (&before.tokens[1], false), (&late_token, false)] {
            let response = node.https.introspect(client, token).await?;
            let number = node.index + 1;
            ensure!(response.active() == Some(active), "node {number}: expected active={active}: {}", response.body);
        }
    }
    assert_new_credentials_work(&cluster, &before, &secret).await?;
    check_held_end_times(cluster.node(1)?, realm).await?;
    let suspended = cluster.node(3)?.admin.get_json(&format!("/v1/realms/{}/users?status=suspended", realm.id)).await?;
    ensure!(suspended.get("users").and_then(Value::as_array).is_some_and(Vec::is_empty), "{suspended}");

    // The schedule continues. Neither it nor an operator's prune touches the old cluster's files.
    wait_for_new_backup(cluster.node(4)?, &[from], 0).await?;
    woadctl_ok(cluster.node(3)?, &["backup", "create", "--to", from]).await?;
    let cluster_id = cluster.node(3)?.status().await?["cluster_id"].as_str().context("no cluster ID")?.to_owned();
    let prune = ["backup", "prune", "--yes", "--keep", "1", "--cluster", &cluster_id, "--from", from];
    let pruned = woadctl_ok(cluster.node(3)?, &prune).await?;
    ensure!(pruned["removed"].as_array().is_some_and(|removed| removed.len() == 1), "{pruned}");
    let now = read_dir_contents(&target)?;
    ensure!(saved.iter().all(|(path, content)| now.get(path) == Some(content)), "a file of the old cluster changed");
    assert_old_member_rejected(&mut cluster, old).await?;
    woadctl_ok(cluster.node(0)?, &["cluster", "verify"]).await?;
    cluster.assert_logs_clean()?;
    cluster.stop().await
}

/// Asserts that the new password and client secret work and that the old ones do not.
async fn assert_new_credentials_work(cluster: &Cluster, before: &InitialState, secret: &str) -> Result<()> {
    let InitialState { sign_in_client, user, realm, .. } = before;
    let endpoint = &cluster.node(3)?.https;
    ensure!(
        sign_in_client.refresh(endpoint, &before.refresh_token).await?.status == 401,
        "the old client secret still works"
    );
    let renewed = Client { secret: secret.to_owned(), ..sign_in_client.client.clone() };
    let application = TestApplication::from_client(renewed, &sign_in_client.redirect_uri, ClientType::Confidential);
    let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
    let rejected = application.obtain_code(&mut browser, user, "openid").await;
    ensure!(rejected.is_err(), "the old password still works");
    let user = TestUser { password: NEW_PASSWORD.to_owned(), ..user.clone() };
    let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
    let TokenSet { id_token: id, .. } = application.sign_in(&mut browser, endpoint, &user, "openid").await?;
    ensure!(!id.is_empty(), "no ID token");
    Ok(())
}

/// Asserts that the restored cluster rejects a member of the old one.
async fn assert_old_member_rejected(cluster: &mut Cluster, data: std::path::PathBuf) -> Result<()> {
    let target = cluster.add_node(NodeSpec { data_dir: Some(data), ..NodeSpec::loopback()? })?;
    cluster.node_mut(target)?.start(None)?;
    let old = cluster.node(target)?;
    let is_rejected = async || old.log().contains("now belongs to another cluster").then_some(());
    eventually("the old node meets the new cluster", TIMEOUT, is_rejected).await?;
    ensure!(old.admin.get("/readyz").await?.status == 503, "a node of the old cluster is ready");
    let members = cluster.node(0)?.status().await?;
    ensure!(members.get("members").and_then(Value::as_array).is_some_and(|all| all.len() == 5), "{members}");
    cluster.node_mut(target)?.kill().await
}
