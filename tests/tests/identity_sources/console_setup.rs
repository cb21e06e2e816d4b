//! An organisation connects slapd, Active Directory and a second Woad in the console, and their users sign in with
//! Chromium.
//!
//! This is a single test because provisioning a domain takes ten seconds. The provider is at `127.0.0.1` and Woad is at
//! `localhost`. These are different sites, so the browser withholds `SameSite` cookies between them.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{
    ClientType, Cluster, ExternalProgram, PASSWORD, Realm, Slapd, TestApplication, TestUser, TokenSet,
    create_artifacts_dir, find_chromium, find_node_modules, quick_or_full, skip_test,
};

use crate::fixture::{Fixture, SCOPE, as_text, merge, token_groups};
use crate::samba::{self, Samba, USERS_DN};

const TIMEOUT: Duration = Duration::from_secs(140);

async fn whole_domain_is_read_in_pages_with_primary_groups_and_without_referrals(
    fixture: &Fixture,
    samba: &Samba,
) -> Result<()> {
    let count = quick_or_full(12, 2500);
    let user_entry = |number| {
        format!(
            "dn: CN=p{number},{USERS_DN}\nobjectClass: user\nsAMAccountName: p{number}\nuserAccountControl: 544\n\n"
        )
    };
    samba.modify(&(0..count).map(user_entry).collect::<String>())?;
    samba.modify(
        &[
            Samba::user_ldif(r"Müller\, Jö (guest)", "jo"),
            Samba::user_ldif("leaver", "leaver"),
            format!("dn: CN=atlas,{USERS_DN}\nobjectClass: group\nmember: CN=Domain Users,{USERS_DN}\n\n"),
            format!(
                "dn: CN=cms,{USERS_DN}\nobjectClass: group\nmember: CN=M\\C3\\BCller\\, J\\C3\\B6 (guest),{USERS_DN}\n\n"
            ),
        ]
        .concat(),
    )?;
    let settings = json!({ "page_size": quick_or_full("5", "500"), "groups_include": "atlas|cms", "max_age": "0", "sync_every": "0" });
    fixture.create_source("ad", "active-directory", &merge(&samba.settings()?, &settings)).await?;
    let report = fixture.sync("ad").await?;
    ensure!(report["created"] == count + 2 && report["fault"] == "", "{report}");
    let listed: Value = fixture.woadctl("member list ad/atlas -o json")?.parse()?;
    ensure!(listed["members"].as_array().map(Vec::len) == Some(count + 2));
    Ok(())
}

async fn user_disabled_in_active_directory_is_suspended_regardless_of_other_flags(
    fixture: &Fixture,
    samba: &Samba,
) -> Result<()> {
    let mut browser = fixture.browser();
    let page = fixture.log_in(&mut browser, "leaver@ad.example.org", samba::PASSWORD).await?;
    let tokens = fixture.finish_sign_in(&mut browser, page).await?;
    ensure!(
        token_groups(&tokens)? == "/ad /ad/atlas"
            && fixture.failed_login_status("leaver", "another password").await? == 403
    );
    samba.modify(&format!(
        "dn: CN=leaver,{USERS_DN}\nchangetype: modify\nreplace: pwdLastSet\npwdLastSet: 0\n-\nreplace: userAccountControl\n\
         userAccountControl: 546\n\ndn: CN=p0,{USERS_DN}\nchangetype: modify\nreplace: accountExpires\naccountExpires: 132000000000000000\n"
    ))?;
    ensure!(fixture.sync("ad").await?["suspended"] == 2 && !fixture.is_active_anywhere(&tokens).await?);
    Ok(())
}

/// Starts a second Woad at which `mira`, a member of `lhcb`, can sign in. Returns its cluster, its issuer and the
/// secret of the client registered there.
async fn start_upstream_woad(fixture: &Fixture) -> Result<(Cluster, String, String)> {
    let cluster = Cluster::start_secondary().await?;
    let node = cluster.node(0)?;
    let realm = Realm::create(&node.admin, "campus", &[node.https_address.to_string()], json!({})).await?;
    TestUser::create(&node.admin, &realm, "mira").await?;
    node.admin.post("/v1/realms/campus/groups", &json!({ "full_name": "lhcb" })).await?.expect_status(201)?;
    let member = "/v1/realms/campus/groups/name:lhcb/members/name:mira";
    ensure!(node.admin.send("PUT", member, "application/json", "{}".into()).await?.status < 300);
    let redirect_uri = format!("{}/login/with/campus/back", fixture.realm.issuer);
    let client = realm
        .create_client_from(
            &node.admin,
            &TestApplication::registration_body("woad", ClientType::Confidential, &redirect_uri),
        )
        .await?;
    Ok((cluster, realm.issuer, client.secret))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn users_of_slapd_active_directory_and_another_woad_sign_in_with_chromium() -> Result<()> {
    let Some(modules) =
        find_node_modules().filter(|_| find_chromium().is_some() && Slapd::is_installed() && Samba::can_run())
    else {
        return skip_test("this needs root, Samba, slapd, Chromium and the packages of tests/web");
    };
    let fixture = Fixture::new(3).await?;
    let samba = Samba::start(&fixture.ca).await?;
    whole_domain_is_read_in_pages_with_primary_groups_and_without_referrals(&fixture, &samba).await?;
    user_disabled_in_active_directory_is_suspended_regardless_of_other_flags(&fixture, &samba).await?;

    let entries = [
        Slapd::user_entry("alice"),
        Slapd::group_entry("atlas", [Slapd::user_dn("alice")]),
        Slapd::group_entry("cms", [Slapd::user_dn("alice")]),
    ];
    let slapd = Slapd::start(&entries.concat(), &fixture.ca).await?;
    let (other, issuer, secret) = start_upstream_woad(&fixture).await?;
    TestUser::create(fixture.admin(), &fixture.realm, "root").await?;
    fixture.woadctl("user grant root administrator")?;
    // The browser ends up at one of Woad's own pages, with the authorization code in the URL.
    let redirect_uri = format!("{}/readyz", fixture.realm.issuer);
    let client = fixture
        .realm
        .create_client_from(
            fixture.admin(),
            &TestApplication::registration_body("notebook", ClientType::Confidential, &redirect_uri),
        )
        .await?;
    let notebook = TestApplication::from_client(client, &redirect_uri, ClientType::Confidential);
    let input = json!({
        "chromium": find_chromium(), "artifacts": create_artifacts_dir("identity-sources")?, "issuer": fixture.realm.issuer, "password": PASSWORD,
        "authorize": notebook.authorization_url(SCOPE, &[]), "directory": slapd.source_settings(), "domain_password": samba::PASSWORD,
        "provider": { "issuer": issuer, "client_secret": secret, "certificate": other.ca.pem() },
    });
    let output = ExternalProgram::node(&modules, "identity_sources.mjs")
        .run_interactive(&input, &fixture.load_balancer, TIMEOUT)
        .await?;
    let redeem = async |name: &str| {
        TokenSet::from_response(
            notebook.redeem_code(fixture.endpoint(), as_text(output["codes"].get(name).context("no code")?)).await?,
        )
    };
    let alice = redeem("alice").await?;
    let jo = redeem("jo").await?;
    let mira = redeem("mira").await?;
    let groups_by_user = [token_groups(&alice)?, token_groups(&jo)?, token_groups(&mira)?];
    ensure!(
        groups_by_user == ["/lab /lab/atlas /lab/cms", "/ad /ad/atlas /ad/cms", "/campus /campus/lhcb"],
        "{groups_by_user:?}"
    );

    fixture.woadctl("source update lab --max-age 0")?;
    slapd.modify(&format!(
        "dn: cn=cms,dc=lab\nchangetype: modify\ndelete: member\nmember: {}\n",
        Slapd::user_dn("alice")
    ))?;
    samba.modify(&format!("dn: CN=cms,{USERS_DN}\nchangetype: modify\ndelete: member\n"))?;
    for (tokens, remaining) in [(alice, "/lab /lab/atlas"), (jo, "/ad /ad/atlas")] {
        ensure!(
            token_groups(&TokenSet::from_response(
                notebook.refresh(fixture.endpoint(), &tokens.refresh_token).await?
            )?)? == remaining
        );
    }
    other.stop().await?;
    fixture.cluster.finish().await
}
