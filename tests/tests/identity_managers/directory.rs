//! Tests sign-in through an LDAP directory, and how long the data read from it is trusted.

use std::time::Instant;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{PASSWORD, Person, Slapd, Tokens, not_exercised, tools};

use crate::world::{World, claims, groups, with};

const MUELLER: &str = r"cn=Müller\, Jö (guest),dc=lab";

/// Returns the LDIF of the test directory. Müller is in `production`, which is in `atlas`, which is in `production`
/// again. Alice is in `atlas`.
fn lab() -> String {
    let atlas = Slapd::group("atlas", [Slapd::dn("alice"), "cn=production,dc=lab".to_owned()]);
    let production = Slapd::group("production", [MUELLER.to_owned(), "cn=atlas,dc=lab".to_owned()]);
    let mueller = Slapd::person_at(MUELLER, "mueller").replace("cn: Test mueller", "cn:: TcO8bGxlciwgSsO2IChndWVzdCk=");
    [Slapd::person("alice"), mueller, atlas, production, Slapd::group("cms", [Slapd::dn("alice")])].concat()
}

fn leaves(group: &str, uid: &str) -> String {
    format!("dn: cn={group},dc=lab\nchangetype: modify\ndelete: member\nmember: {}\n", Slapd::dn(uid))
}

/// Sends a password grant request and returns the response.
async fn password_grant(world: &World, name: &str, password: &str) -> Result<woad_tests::Answer> {
    let body =
        json!({ "client": { "client_name": "tool", "grant_types": ["password"], "scope": "openid wlcg.groups" } });
    let client = world.realm.client_of(world.admin(), &body).await?;
    world.at().post("/token", &client, &[("grant_type", "password"), ("username", name), ("password", password)]).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_of_a_directory_sign_in_with_their_groups_and_lose_them_with_the_next_token() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (mut world, slapd) = World::with_directory(3, &lab(), &json!({})).await?;
    world.change("lab", &json!({ "servers": slapd.starttls(), "bind_password": Slapd::SECRET })).await?;
    ensure!(groups(&world.sign_in("Mueller").await?)? == "/lab /lab/atlas /lab/production");
    ensure!(world.refusal("mueller", "another password").await? == 403);
    let tokens = world.sign_in("alice@lab.example").await?;
    ensure!(claims(&tokens.access)?["sub"] == world.user("alice").await?["id"]);
    ensure!(world.sync("lab").await?["changed"] == 0, "a synchronisation finds other groups than a sign-in");

    slapd.modify(&leaves("cms", "alice"))?;
    let tokens = world.refresh(&tokens).await?;
    ensure!(groups(&tokens)?.contains("/lab/cms"), "the directory was asked within max_age");
    world.change("lab", &json!({ "max_age": "0" })).await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    world.cluster.node_mut(leader)?.kill().await?;
    world.place = world.cluster.leader(&[(leader + 1) % 3, (leader + 2) % 3]).await?;
    let tokens = world.refresh(&tokens).await?;
    ensure!(groups(&tokens)? == "/lab /lab/atlas /lab/production");
    slapd.modify(&leaves("atlas", "alice"))?;
    let tokens = world.refresh(&tokens).await?;
    ensure!(groups(&tokens)?.is_empty());
    ensure!(groups(&Tokens::of(password_grant(&world, "mueller", PASSWORD).await?)?)?.contains("/lab/atlas"));

    slapd.modify(&format!("dn: {}\nchangetype: delete\n", Slapd::dn("alice")))?;
    ensure!(world.portal.refresh(world.at(), &tokens.refresh).await?.error() == "invalid_grant");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_name_changes_the_filter_of_a_search() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, _slapd) = World::with_directory(1, &Slapd::person("alice"), &json!({})).await?;
    for name in ["*", "al*", "alice)(uid=*", "*)(|(objectClass=*", "x)(uid=alice", r"\61lice", "alice)"] {
        ensure!(world.refusal(name, PASSWORD).await? == 403, "{name}");
    }
    ensure!(world.user("alice").await.is_err());
    world.sign_in("alice").await?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_empty_password_opens_nothing_though_the_directory_takes_it() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, slapd) = World::with_directory(1, &Slapd::person("alice"), &json!({})).await?;
    tools::run("ldapwhoami", &["-x", "-H", &slapd.starttls(), "-D", &Slapd::dn("alice"), "-w", ""])?;
    for password in ["", " "] {
        ensure!([400, 403].contains(&world.refusal("alice", password).await?));
        password_grant(&world, "alice", password).await?.expect(400)?;
    }
    password_grant(&world, "alice", PASSWORD).await?.expect(200)?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whom_an_administrator_has_suspended_the_directory_does_not_bring_back() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, slapd) = World::with_directory(1, &lab(), &json!({})).await?;
    world.sync("lab").await?;
    world.woadctl("user suspend alice")?;
    for (ldif, suspended) in [("sn: gone", 1), ("sn: alice", 0)] {
        world.change("lab", &json!({ "filter": "(&(objectClass=inetOrgPerson)(!(sn=gone)))" })).await?;
        slapd.modify(&format!("dn: {}\nchangetype: modify\nreplace: sn\n{ldif}\n", Slapd::dn("alice")))?;
        ensure!(world.sync("lab").await?["suspended"] == suspended);
        ensure!(world.refusal("alice", PASSWORD).await? == 403 && world.user("alice").await?["status"] == "suspended");
    }
    world.woadctl("user resume alice")?;
    world.sign_in("alice").await?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn while_a_directory_is_down_nobody_is_locked_out_and_its_last_word_counts_as_set() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, mut slapd) = World::with_directory(1, &lab(), &json!({ "max_age": "0" })).await?;
    let tokens = world.sign_in("alice").await?;
    slapd.stop().await?;
    for _ in 0..woad_tests::sized(14, 40) {
        ensure!(world.refusal("alice", PASSWORD).await? == 503);
    }
    let tokens = world.refresh(&tokens).await?;
    ensure!(groups(&tokens)?.contains("/lab/cms"));
    world.change("lab", &json!({ "keep_for": "0" })).await?;
    world.portal.refresh(world.at(), &tokens.refresh).await?.expect(503)?;
    ensure!(world.sync("lab").await?["suspended"] == 0 && world.woadctl("idm list")?.contains("could not be read"));

    slapd.resume().await?;
    world.change("lab", &json!({ "keep_for": "1h" })).await?;
    world.sign_in("alice").await?;
    world.refresh(&tokens).await?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn somebody_who_is_renamed_in_the_directory_stays_the_same_person() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, slapd) = World::with_directory(1, &lab(), &json!({})).await?;
    let before = world.sign_in("alice").await?;
    world.woadctl("group create local")?;
    world.woadctl("member add local alice")?;
    let (old, new) = (Slapd::dn("alice"), Slapd::dn("alicia"));
    slapd.modify(&format!(
        "dn: {old}\nchangetype: modrdn\nnewrdn: uid=alicia\ndeleteoldrdn: 1\n\n\
         dn: {new}\nchangetype: modify\nreplace: mail\nmail: alicia@lab.example\n\n\
         dn: cn=cms,dc=lab\nchangetype: modify\nreplace: member\nmember: {new}\n"
    ))?;
    ensure!(world.sync("lab").await?["suspended"] == 0);
    let after = world.sign_in("alicia").await?;
    ensure!(claims(&after.access)?["sub"] == claims(&before.access)?["sub"]);
    ensure!(groups(&world.refresh(&before).await?)? == "/lab /lab/cms /local");
    ensure!(world.user("alicia").await?["emails"][0]["value"] == "alicia@lab.example");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_next_server_answers_when_the_first_one_hangs() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, first) =
        World::with_directory(1, &lab(), &json!({ "id_from": "uid", "max_age": "0", "keep_for": "0" })).await?;
    let second = Slapd::start(&lab(), &world.authority).await?;
    let servers = format!("{}, {}", first.ldaps(), second.ldaps());
    world.change("lab", &json!({ "servers": servers, "bind_password": Slapd::SECRET })).await?;
    let tokens = world.sign_in("alice").await?;
    second.modify(&leaves("cms", "alice"))?;
    first.hang().await?;
    let start = Instant::now();
    ensure!(!groups(&world.refresh(&tokens).await?)?.contains("cms"));
    println!("the second server had answered after {:?}", start.elapsed());
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn settings_are_tried_before_they_are_saved_and_shown_on_a_real_person() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, slapd) = World::with_directory(1, &lab(), &json!({})).await?;
    for (wrong, cause) in [
        (json!({ "bind_password": "another" }), "wrong bind_dn or bind_password"),
        (json!({ "base": "ou=nowhere,dc=lab" }), "no such entry"),
        (json!({ "certificate": world.cluster.authority.pem() }), "certificate"),
        (json!({ "filter": "(uid)" }), "filter can't be read"),
    ] {
        let body = json!({ "id": "new-one", "preset": "openldap", "settings": with(&slapd.settings(), &wrong) });
        let refused = world.call("POST", "/identity-managers", &body).await?.expect(409)?;
        ensure!(refused.body.contains(cause), "{}", refused.body);
    }
    world.call("GET", "/identity-managers/new-one", &Value::Null).await?.expect(404)?;
    ensure!(world.woadctl("idm test lab")?.contains("people  2"));
    let shown = world
        .woadctl("idm preview lab --person alice --groups-exclude atlas|production --attributes surname=sn|upper")?;
    ensure!(shown.contains("lab lab/cms") && shown.contains("ALICE") && !shown.contains("lab/atlas"), "{shown}");
    ensure!(world.user("alice").await.is_err(), "a preview has written something");
    let shown = world.woadctl("idm show lab")?;
    ensure!(shown.contains("(set)") && !shown.contains(Slapd::SECRET), "{shown}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_move_between_identity_managers_with_the_same_sub() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, slapd) = World::with_directory(1, &lab(), &json!({})).await?;
    let local = Person::create(world.admin(), &world.realm, "alice").await?;
    let password = "the directory's own";
    slapd.modify(&format!(
        "dn: {}\nchangetype: modify\nreplace: userPassword\nuserPassword: {password}\n",
        Slapd::dn("alice")
    ))?;
    ensure!(world.refusal("alice", password).await? == 403, "an equal name has opened a local account");
    let tokens = world.sign_in("alice").await?;

    world.woadctl("idm move --user alice --to lab --yes")?;
    ensure!(world.refusal("alice", PASSWORD).await? == 403, "the old password still counts");
    let mut browser = world.browser();
    let page = world.log_in(&mut browser, "alice", password).await?;
    ensure!(claims(&world.tokens(&mut browser, page).await?.access)?["sub"] == local.id);
    ensure!(groups(&world.refresh(&tokens).await?)?.contains("/lab/cms"));

    ensure!(world.woadctl("idm delete lab --yes").is_err());
    world.woadctl("idm move --from lab --to local --yes")?;
    world.woadctl("idm delete lab --yes")?;
    ensure!(claims(&world.refresh(&world.refresh(&tokens).await?).await?.access)?["sub"] == local.id);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_open_session_follows_the_directory_and_can_sign_out_while_it_is_down() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, mut slapd) = World::with_directory(1, &lab(), &json!({ "max_age": "0" })).await?;
    let is_signed_in =
        async |browser: &mut woad_tests::Browser| anyhow::Ok(!browser.open("/account").await?.asks_for("username"));
    let (mut alice, mut mueller) = (world.browser(), world.browser());
    world.log_in(&mut alice, "alice", PASSWORD).await?;
    world.log_in(&mut mueller, "mueller", PASSWORD).await?;
    alice.open("/scim/Me").await?.answer()?.clone().expect(200)?;
    slapd.modify(&format!("dn: {}\nchangetype: delete\n", Slapd::dn("alice")))?;
    alice.open("/scim/Me").await?.answer()?.clone().expect(401)?;
    ensure!(!is_signed_in(&mut alice).await?);
    ensure!(world.woadctl("user show alice")?.contains("missing at the identity source"));

    slapd.stop().await?;
    ensure!(is_signed_in(&mut mueller).await?, "the last response is not used");
    world.change("lab", &json!({ "keep_for": "0" })).await?;
    ensure!(!is_signed_in(&mut mueller).await?);
    let cookie = mueller.cookie("__Host-woad").to_owned();
    let logout = mueller.open("/logout").await?.form("csrf")?;
    mueller.submit(&logout).await?;
    world.change("lab", &json!({ "keep_for": "1h" })).await?;
    mueller.set_cookie("__Host-woad", &cookie);
    ensure!(!is_signed_in(&mut mueller).await?, "the session was not terminated");
    world.cluster.finish().await
}
