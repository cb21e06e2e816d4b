//! Tests sign-in through an LDAP directory, and how long the data read from it is trusted.

use std::time::Instant;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{PASSWORD, Slapd, TestUser, TokenSet, skip_test, tools};

use crate::fixture::{Fixture, decode_claims, merge, token_groups};

const MUELLER_DN: &str = r"cn=Müller\, Jö (guest),dc=lab";

/// Returns the LDIF of the test directory. Müller is in `production`, which is in `atlas`, which is in `production`
/// again. Alice is in `atlas`.
fn lab_ldif() -> String {
    let atlas = Slapd::group_entry("atlas", [Slapd::user_dn("alice"), "cn=production,dc=lab".to_owned()]);
    let production = Slapd::group_entry("production", [MUELLER_DN.to_owned(), "cn=atlas,dc=lab".to_owned()]);
    let mueller =
        Slapd::user_entry_at(MUELLER_DN, "mueller").replace("cn: Test mueller", "cn:: TcO8bGxlciwgSsO2IChndWVzdCk=");
    [Slapd::user_entry("alice"), mueller, atlas, production, Slapd::group_entry("cms", [Slapd::user_dn("alice")])]
        .concat()
}

fn remove_member_ldif(group: &str, uid: &str) -> String {
    format!("dn: cn={group},dc=lab\nchangetype: modify\ndelete: member\nmember: {}\n", Slapd::user_dn(uid))
}

/// Sends a password grant request and returns the response.
async fn request_password_grant(fixture: &Fixture, name: &str, password: &str) -> Result<woad_tests::HttpResponse> {
    let body =
        json!({ "client": { "client_name": "tool", "grant_types": ["password"], "scope": "openid wlcg.groups" } });
    let client = fixture.realm.create_client_from(fixture.admin(), &body).await?;
    fixture
        .endpoint()
        .post_as_client("/token", &client, &[("grant_type", "password"), ("username", name), ("password", password)])
        .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn directory_users_sign_in_with_their_groups_and_removals_apply_to_the_next_token() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (mut fixture, slapd) = Fixture::with_directory(3, &lab_ldif(), &json!({})).await?;
    fixture
        .update_source("lab", &json!({ "servers": slapd.starttls_url(), "bind_password": Slapd::BIND_PASSWORD }))
        .await?;
    ensure!(token_groups(&fixture.sign_in("Mueller").await?)? == "/lab /lab/atlas /lab/production");
    ensure!(fixture.failed_login_status("mueller", "another password").await? == 403);
    let tokens = fixture.sign_in("alice@lab.example").await?;
    ensure!(decode_claims(&tokens.access_token)?["sub"] == fixture.get_user("alice").await?["id"]);
    ensure!(fixture.sync("lab").await?["changed"] == 0, "a synchronisation and a sign-in yield different groups");

    slapd.modify(&remove_member_ldif("cms", "alice"))?;
    let tokens = fixture.refresh(&tokens).await?;
    ensure!(token_groups(&tokens)?.contains("/lab/cms"), "the directory was queried within max_age");
    fixture.update_source("lab", &json!({ "max_age": "0" })).await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    fixture.cluster.node_mut(leader)?.kill().await?;
    fixture.node_index = fixture.cluster.wait_for_leader(&[(leader + 1) % 3, (leader + 2) % 3]).await?;
    let tokens = fixture.refresh(&tokens).await?;
    ensure!(token_groups(&tokens)? == "/lab /lab/atlas /lab/production");
    slapd.modify(&remove_member_ldif("atlas", "alice"))?;
    let tokens = fixture.refresh(&tokens).await?;
    ensure!(token_groups(&tokens)?.is_empty());
    ensure!(
        token_groups(&TokenSet::from_response(request_password_grant(&fixture, "mueller", PASSWORD).await?)?)?
            .contains("/lab/atlas")
    );

    slapd.modify(&format!("dn: {}\nchangetype: delete\n", Slapd::user_dn("alice")))?;
    ensure!(fixture.portal.refresh(fixture.endpoint(), &tokens.refresh_token).await?.error() == "invalid_grant");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_name_cannot_inject_into_the_search_filter() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (fixture, _slapd) = Fixture::with_directory(1, &Slapd::user_entry("alice"), &json!({})).await?;
    for name in ["*", "al*", "alice)(uid=*", "*)(|(objectClass=*", "x)(uid=alice", r"\61lice", "alice)"] {
        ensure!(fixture.failed_login_status(name, PASSWORD).await? == 403, "{name}");
    }
    ensure!(fixture.get_user("alice").await.is_err());
    fixture.sign_in("alice").await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn empty_password_is_rejected_although_the_directory_accepts_it() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (fixture, slapd) = Fixture::with_directory(1, &Slapd::user_entry("alice"), &json!({})).await?;
    tools::run("ldapwhoami", &["-x", "-H", &slapd.starttls_url(), "-D", &Slapd::user_dn("alice"), "-w", ""])?;
    for password in ["", " "] {
        ensure!([400, 403].contains(&fixture.failed_login_status("alice", password).await?));
        request_password_grant(&fixture, "alice", password).await?.expect_status(400)?;
    }
    request_password_grant(&fixture, "alice", PASSWORD).await?.expect_status(200)?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sync_does_not_resume_a_user_suspended_by_an_administrator() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (fixture, slapd) = Fixture::with_directory(1, &lab_ldif(), &json!({})).await?;
    fixture.sync("lab").await?;
    fixture.woadctl("user suspend alice")?;
    for (ldif, suspended) in [("sn: gone", 1), ("sn: alice", 0)] {
        fixture.update_source("lab", &json!({ "filter": "(&(objectClass=inetOrgPerson)(!(sn=gone)))" })).await?;
        slapd.modify(&format!("dn: {}\nchangetype: modify\nreplace: sn\n{ldif}\n", Slapd::user_dn("alice")))?;
        ensure!(fixture.sync("lab").await?["suspended"] == suspended);
        ensure!(
            fixture.failed_login_status("alice", PASSWORD).await? == 403
                && fixture.get_user("alice").await?["status"] == "suspended"
        );
    }
    fixture.woadctl("user resume alice")?;
    fixture.sign_in("alice").await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn directory_outage_causes_no_lockout_and_cached_data_is_used_as_configured() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (fixture, mut slapd) = Fixture::with_directory(1, &lab_ldif(), &json!({ "max_age": "0" })).await?;
    let tokens = fixture.sign_in("alice").await?;
    slapd.stop().await?;
    for _ in 0..woad_tests::quick_or_full(14, 40) {
        ensure!(fixture.failed_login_status("alice", PASSWORD).await? == 503);
    }
    let tokens = fixture.refresh(&tokens).await?;
    ensure!(token_groups(&tokens)?.contains("/lab/cms"));
    fixture.update_source("lab", &json!({ "keep_for": "0" })).await?;
    fixture.portal.refresh(fixture.endpoint(), &tokens.refresh_token).await?.expect_status(503)?;
    ensure!(
        fixture.sync("lab").await?["suspended"] == 0 && fixture.woadctl("source list")?.contains("could not be read")
    );

    slapd.restart().await?;
    fixture.update_source("lab", &json!({ "keep_for": "1h" })).await?;
    fixture.sign_in("alice").await?;
    fixture.refresh(&tokens).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_renamed_in_the_directory_keeps_their_account() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (fixture, slapd) = Fixture::with_directory(1, &lab_ldif(), &json!({})).await?;
    let before = fixture.sign_in("alice").await?;
    fixture.woadctl("group create local")?;
    fixture.woadctl("member add local alice")?;
    let old = Slapd::user_dn("alice");
    let new = Slapd::user_dn("alicia");
    slapd.modify(&format!(
        "dn: {old}\nchangetype: modrdn\nnewrdn: uid=alicia\ndeleteoldrdn: 1\n\n\
         dn: {new}\nchangetype: modify\nreplace: mail\nmail: alicia@lab.example\n\n\
         dn: cn=cms,dc=lab\nchangetype: modify\nreplace: member\nmember: {new}\n"
    ))?;
    ensure!(fixture.sync("lab").await?["suspended"] == 0);
    let after = fixture.sign_in("alicia").await?;
    ensure!(decode_claims(&after.access_token)?["sub"] == decode_claims(&before.access_token)?["sub"]);
    ensure!(token_groups(&fixture.refresh(&before).await?)? == "/lab /lab/cms /local");
    ensure!(fixture.get_user("alicia").await?["emails"][0]["value"] == "alicia@lab.example");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn next_server_is_used_when_the_first_one_hangs() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (fixture, first) =
        Fixture::with_directory(1, &lab_ldif(), &json!({ "id_from": "uid", "max_age": "0", "keep_for": "0" })).await?;
    let second = Slapd::start(&lab_ldif(), &fixture.ca).await?;
    let servers = format!("{}, {}", first.ldaps_url(), second.ldaps_url());
    fixture.update_source("lab", &json!({ "servers": servers, "bind_password": Slapd::BIND_PASSWORD })).await?;
    let tokens = fixture.sign_in("alice").await?;
    second.modify(&remove_member_ldif("cms", "alice"))?;
    first.hang().await?;
    let start = Instant::now();
    ensure!(!token_groups(&fixture.refresh(&tokens).await?)?.contains("cms"));
    println!("the second server responded after {:?}", start.elapsed());
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn settings_are_tested_before_saving_and_can_be_previewed_on_a_real_user() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (fixture, slapd) = Fixture::with_directory(1, &lab_ldif(), &json!({})).await?;
    for (bad_settings, cause) in [
        (json!({ "bind_password": "another" }), "wrong bind_dn or bind_password"),
        (json!({ "base": "ou=nowhere,dc=lab" }), "no such entry"),
        (json!({ "certificate": fixture.cluster.ca.pem() }), "certificate"),
        (json!({ "filter": "(uid)" }), "filter cannot be parsed"),
    ] {
        let body = json!({ "id": "new-one", "preset": "openldap", "settings": merge(&slapd.source_settings(), &bad_settings) });
        let response = fixture.call("POST", "/identity-managers", &body).await?.expect_status(409)?;
        ensure!(response.body.contains(cause), "{}", response.body);
    }
    fixture.call("GET", "/identity-managers/new-one", &Value::Null).await?.expect_status(404)?;
    ensure!(fixture.woadctl("source test lab")?.contains("users   2"));
    let output = fixture
        .woadctl("source preview lab --user alice --groups-exclude atlas|production --attributes surname=sn|upper")?;
    ensure!(output.contains("lab lab/cms") && output.contains("ALICE") && !output.contains("lab/atlas"), "{output}");
    ensure!(fixture.get_user("alice").await.is_err(), "a preview created a user");
    let output = fixture.woadctl("source show lab")?;
    ensure!(output.contains("(set)") && !output.contains(Slapd::BIND_PASSWORD), "{output}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn users_keep_their_sub_when_moved_between_identity_sources() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (fixture, slapd) = Fixture::with_directory(1, &lab_ldif(), &json!({})).await?;
    let local = TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    let password = "the directory's own";
    slapd.modify(&format!(
        "dn: {}\nchangetype: modify\nreplace: userPassword\nuserPassword: {password}\n",
        Slapd::user_dn("alice")
    ))?;
    ensure!(
        fixture.failed_login_status("alice", password).await? == 403,
        "a matching user name gave access to a local account"
    );
    let tokens = fixture.sign_in("alice").await?;

    fixture.woadctl("source move --user alice --to lab --yes")?;
    ensure!(fixture.failed_login_status("alice", PASSWORD).await? == 403, "the old password still works");
    let mut browser = fixture.browser();
    let page = fixture.log_in(&mut browser, "alice", password).await?;
    ensure!(decode_claims(&fixture.finish_sign_in(&mut browser, page).await?.access_token)?["sub"] == local.id);
    ensure!(token_groups(&fixture.refresh(&tokens).await?)?.contains("/lab/cms"));

    ensure!(fixture.woadctl("source delete lab --yes").is_err());
    fixture.woadctl("source move --from lab --to local --yes")?;
    fixture.woadctl("source delete lab --yes")?;
    ensure!(decode_claims(&fixture.refresh(&fixture.refresh(&tokens).await?).await?.access_token)?["sub"] == local.id);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn open_session_follows_the_directory_and_can_sign_out_while_it_is_down() -> Result<()> {
    if !Slapd::is_installed() {
        return skip_test("slapd or ldap-utils is not installed");
    }
    let (fixture, mut slapd) = Fixture::with_directory(1, &lab_ldif(), &json!({ "max_age": "0" })).await?;
    let is_signed_in =
        async |browser: &mut woad_tests::Browser| anyhow::Ok(!browser.open("/account").await?.has_input("username"));
    let mut alice = fixture.browser();
    let mut mueller = fixture.browser();
    fixture.log_in(&mut alice, "alice", PASSWORD).await?;
    fixture.log_in(&mut mueller, "mueller", PASSWORD).await?;
    alice.open("/scim/Me").await?.response()?.clone().expect_status(200)?;
    slapd.modify(&format!("dn: {}\nchangetype: delete\n", Slapd::user_dn("alice")))?;
    alice.open("/scim/Me").await?.response()?.clone().expect_status(401)?;
    ensure!(!is_signed_in(&mut alice).await?);
    ensure!(fixture.woadctl("user show alice")?.contains("missing at the identity source"));

    slapd.stop().await?;
    ensure!(is_signed_in(&mut mueller).await?, "the last response is not used");
    fixture.update_source("lab", &json!({ "keep_for": "0" })).await?;
    ensure!(!is_signed_in(&mut mueller).await?);
    let cookie = mueller.cookie("__Host-woad").to_owned();
    let logout = mueller.open("/logout").await?.form("csrf")?;
    mueller.submit(&logout).await?;
    fixture.update_source("lab", &json!({ "keep_for": "1h" })).await?;
    mueller.set_cookie("__Host-woad", &cookie);
    ensure!(!is_signed_in(&mut mueller).await?, "the session was not terminated");
    fixture.cluster.finish().await
}
