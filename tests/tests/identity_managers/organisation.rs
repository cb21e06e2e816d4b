//! An organisation connects slapd, Active Directory and a second Woad in the console, and their users sign in with
//! Chromium.
//!
//! This is a single test because provisioning a domain takes ten seconds. The provider is at `127.0.0.1` and Woad is at
//! `localhost`. These are different sites, so the browser withholds `SameSite` cookies between them.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{
    Application, Cluster, Foreign, Kind, PASSWORD, Person, Realm, Slapd, Tokens, artifacts, node_modules,
    not_exercised, sized,
};

use crate::samba::{self, Samba, USERS};
use crate::world::{SCOPE, World, groups, text, with};

const CHROMIUM: &str = "/usr/bin/chromium";
const PATIENCE: Duration = Duration::from_secs(140);

async fn the_whole_domain_is_read_in_pages_with_primary_groups_and_without_referrals(
    world: &World,
    samba: &Samba,
) -> Result<()> {
    let count = sized(12, 2500);
    let plain = |number| {
        format!("dn: CN=p{number},{USERS}\nobjectClass: user\nsAMAccountName: p{number}\nuserAccountControl: 544\n\n")
    };
    samba.modify(&(0..count).map(plain).collect::<String>())?;
    samba.modify(
        &[
            Samba::person(r"Müller\, Jö (guest)", "jo"),
            Samba::person("leaver", "leaver"),
            format!("dn: CN=atlas,{USERS}\nobjectClass: group\nmember: CN=Domain Users,{USERS}\n\n"),
            format!(
                "dn: CN=cms,{USERS}\nobjectClass: group\nmember: CN=M\\C3\\BCller\\, J\\C3\\B6 (guest),{USERS}\n\n"
            ),
        ]
        .concat(),
    )?;
    let own =
        json!({ "page_size": sized("5", "500"), "groups_include": "atlas|cms", "max_age": "0", "sync_every": "0" });
    world.connect("ad", "active-directory", &with(&samba.settings()?, &own)).await?;
    let report = world.sync("ad").await?;
    ensure!(report["created"] == count + 2 && report["fault"] == "", "{report}");
    let listed: Value = world.woadctl("member list ad/atlas -o json")?.parse()?;
    ensure!(listed["members"].as_array().map(Vec::len) == Some(count + 2));
    Ok(())
}

async fn who_is_disabled_in_active_directory_is_suspended_whatever_else_is_set(
    world: &World,
    samba: &Samba,
) -> Result<()> {
    let mut browser = world.browser();
    let page = world.log_in(&mut browser, "leaver@ad.example.org", samba::PASSWORD).await?;
    let tokens = world.tokens(&mut browser, page).await?;
    ensure!(groups(&tokens)? == "/ad /ad/atlas" && world.refusal("leaver", "another password").await? == 403);
    samba.modify(&format!(
        "dn: CN=leaver,{USERS}\nchangetype: modify\nreplace: pwdLastSet\npwdLastSet: 0\n-\nreplace: userAccountControl\n\
         userAccountControl: 546\n\ndn: CN=p0,{USERS}\nchangetype: modify\nreplace: accountExpires\naccountExpires: 132000000000000000\n"
    ))?;
    ensure!(world.sync("ad").await?["suspended"] == 2 && !world.is_active_anywhere(&tokens).await?);
    Ok(())
}

/// Starts a second Woad at which `mira`, a member of `lhcb`, can sign in. Returns its cluster, its issuer and the
/// secret of the client registered there.
async fn institute(world: &World) -> Result<(Cluster, String, String)> {
    let cluster = Cluster::one_beside().await?;
    let node = cluster.node(0)?;
    let realm = Realm::create(&node.admin, "institute", &[node.https_address.to_string()], json!({})).await?;
    Person::create(&node.admin, &realm, "mira").await?;
    node.admin.post("/v1/realms/institute/groups", &json!({ "full_name": "lhcb" })).await?.expect(201)?;
    let member = "/v1/realms/institute/groups/name:lhcb/members/name:mira";
    ensure!(node.admin.send("PUT", member, "application/json", "{}".into()).await?.status < 300);
    let back = format!("{}/login/with/institute/back", world.realm.issuer);
    let client = realm.client_of(&node.admin, &Application::body("woad", Kind::Confidential, &back)).await?;
    Ok((cluster, realm.issuer, client.secret))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_of_slapd_active_directory_and_another_woad_sign_in_with_chromium() -> Result<()> {
    let Some(modules) =
        node_modules().filter(|_| Path::new(CHROMIUM).exists() && Slapd::is_installed() && Samba::can_run())
    else {
        return not_exercised("this needs root, Samba, slapd, Chromium and the packages of tests/web");
    };
    let world = World::new(3).await?;
    let samba = Samba::start(&world.authority).await?;
    the_whole_domain_is_read_in_pages_with_primary_groups_and_without_referrals(&world, &samba).await?;
    who_is_disabled_in_active_directory_is_suspended_whatever_else_is_set(&world, &samba).await?;

    let entries = [
        Slapd::person("alice"),
        Slapd::group("atlas", [Slapd::dn("alice")]),
        Slapd::group("cms", [Slapd::dn("alice")]),
    ];
    let slapd = Slapd::start(&entries.concat(), &world.authority).await?;
    let (other, issuer, secret) = institute(&world).await?;
    Person::create(world.admin(), &world.realm, "root").await?;
    world.woadctl("user grant root administrator")?;
    // The browser ends up at one of Woad's own pages, with the authorization code in the URL.
    let back = format!("{}/readyz", world.realm.issuer);
    let client =
        world.realm.client_of(world.admin(), &Application::body("notebook", Kind::Confidential, &back)).await?;
    let notebook = Application::of(client, &back, Kind::Confidential);
    let asked = json!({
        "chromium": CHROMIUM, "artifacts": artifacts("identity-managers")?, "issuer": world.realm.issuer, "password": PASSWORD,
        "authorize": notebook.authorize(SCOPE, &[]), "directory": slapd.settings(), "domain_password": samba::PASSWORD,
        "provider": { "issuer": issuer, "client_secret": secret, "certificate": other.authority.pem() },
    });
    let saw = Foreign::node(&modules, "identity_managers.mjs").converse(&asked, &world.gate, PATIENCE).await?;
    let redeem = async |name: &str| {
        Tokens::of(notebook.redeem(world.at(), text(saw["codes"].get(name).context("no code")?)).await?)
    };
    let (alice, jo, mira) = (redeem("alice").await?, redeem("jo").await?, redeem("mira").await?);
    let all = [groups(&alice)?, groups(&jo)?, groups(&mira)?];
    ensure!(all == ["/lab /lab/atlas /lab/cms", "/ad /ad/atlas /ad/cms", "/institute /institute/lhcb"], "{all:?}");

    world.woadctl("idm update lab --max-age 0")?;
    slapd
        .modify(&format!("dn: cn=cms,dc=lab\nchangetype: modify\ndelete: member\nmember: {}\n", Slapd::dn("alice")))?;
    samba.modify(&format!("dn: CN=cms,{USERS}\nchangetype: modify\ndelete: member\n"))?;
    for (tokens, left) in [(alice, "/lab /lab/atlas"), (jo, "/ad /ad/atlas")] {
        ensure!(groups(&Tokens::of(notebook.refresh(world.at(), &tokens.refresh).await?)?)? == left);
    }
    other.stop().await?;
    world.cluster.finish().await
}
