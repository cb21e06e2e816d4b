//! Takes screenshots of all pages, for developers who change them.

use std::slice;
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, Result};
use raft_store_core::DAY_SECS;
use serde_json::{Value, json};
use woad_tests::{
    Browser, CHALLENGE, Cluster, ClusterSetup, ExternalProgram, Realm, SmtpSink, TestUser, create_artifacts_dir,
    find_chromium, find_node_modules, free_address,
};

use crate::chromium::realm_branding;
use crate::links::follow_links;
use crate::sample_objects::add_sample_objects;
use crate::sample_organisation::{Organisation, SSH_KEY, call_admin};

/// The time limit for up to two hundred pages, each inspected three times, on a busy machine.
pub(crate) const TIMEOUT: Duration = Duration::from_mins(50);

/// Registers a client and returns its description in the form that the script expects.
async fn register_client(cluster: &Cluster, realm: &Realm, id: &str, scope: &str, extra: Value) -> Result<Value> {
    let redirect_uri = if id == "native" { "http://127.0.0.1/callback" } else { "https://portal.example/callback" };
    let mut fields = json!({
        "grant_types": ["authorization_code", "refresh_token"],
        "redirect_uris": [redirect_uri],
        "scope": scope,
    });
    fields.as_object_mut().context("not an object")?.extend(extra.as_object().context("not an object")?.clone());
    realm.create_client_from(&cluster.nodes[0].admin, &json!({"client_id": id, "client": fields})).await?;
    Ok(json!({"id": id, "redirect_uri": redirect_uri, "scope": scope}))
}

/// Gives a user groups, a linked identity, a certificate and an SSH key.
async fn populate_account(cluster: &Cluster, realm: &Realm, account: &TestUser) -> Result<()> {
    let admin = &cluster.nodes[0].admin;
    let user = format!("/v1/realms/{}/users/{}", realm.id, account.id);
    let groups = format!("/v1/realms/{}/groups", realm.id);
    let next_month = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH)? + Duration::from_secs(30 * DAY_SECS);
    for (name, membership) in [
        ("array", json!({})),
        ("array/production", json!({"ends_ms": u64::try_from(next_month.as_millis())?})),
        ("array/analysis", json!({})),
    ] {
        let created = call_admin(admin, "POST", &groups, &json!({"full_name": name})).await?;
        let id = created.get("id").and_then(Value::as_str).context("no id")?;
        call_admin(admin, "PUT", &format!("{groups}/{id}/members/{}", account.id), &membership).await?;
    }
    let subject = "CN=Alice Example,OU=Physics,O=Example University,C=CH";
    let certificate = json!({"subject": subject, "issuer": "CN=Example CA 4,O=Example,C=CH", "label": "Grid"});
    call_admin(admin, "POST", &format!("{user}/certificates"), &certificate).await?;
    call_admin(admin, "POST", &format!("{user}/ssh-keys"), &json!({"value": SSH_KEY, "label": "Laptop"})).await?;
    let linked = json!({"kind": "oidc", "issuer": "https://login.example.edu", "subject": "alice@example.edu"});
    call_admin(admin, "POST", &format!("{user}/linked"), &linked).await?;
    Ok(())
}

async fn create_link(cluster: &Cluster, path: &str, body: &Value) -> Result<String> {
    let created = call_admin(&cluster.nodes[0].admin, "POST", path, body).await?;
    Ok(created.get("url").and_then(Value::as_str).context("no link")?.to_owned())
}

/// Creates the administrator `root`, and returns the link at which they set their password.
pub(crate) async fn create_administrator_link(cluster: &Cluster, realm: &Realm) -> Result<String> {
    let administrator = json!({"user_name": "root", "email": "root@example.org", "given": "Rut", "family": "Okoye"});
    create_link(cluster, &format!("/v1/realms/{}/administrators", realm.id), &administrator).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "makes pictures to be looked at; `make test-console` runs it"]
async fn every_page_is_captured_with_chromium() -> Result<()> {
    let modules = find_node_modules().context("WOAD_NODE_MODULES names no packages of tests/web")?;
    let chromium = find_chromium().context("Chromium is not installed")?;
    let smtp_address = free_address()?;
    let cluster = Cluster::start_with_config(
        ClusterSetup { nodes: 1, ..ClusterSetup::default() },
        &SmtpSink::config_section(smtp_address),
    )
    .await?;
    let sink = SmtpSink::start(smtp_address, Duration::ZERO).await?;
    let gate = cluster.start_load_balancer().await?;
    let admin = &cluster.nodes[0].admin;
    let realm = cluster
        .create_realm_behind(
            &gate,
            0,
            json!({"support_url": "https://help.example/", "support_mail": "help@river.example"}),
        )
        .await?;
    let path = format!("/v1/realms/{}", realm.id);
    call_admin(admin, "PATCH", &path, &realm_branding()).await?;
    let bare = format!("127.0.0.1:{}", gate.address().port());
    Realm::create(admin, "bare", slice::from_ref(&bare), json!({})).await?;

    let alice = TestUser::create(admin, &realm, "alice").await?;
    cluster.register_secret(&alice.password);
    populate_account(&cluster, &realm, &alice).await?;
    let new_user = TestUser::create(admin, &realm, "new-user").await?;
    let temporary = json!({"password": new_user.password, "temporary": true});
    call_admin(admin, "PUT", &format!("{path}/users/{}/password", new_user.id), &temporary).await?;
    let client_details = json!({
        "client_name": "Data portal",
        "client_uri": "https://portal.example/",
        "policy_uri": "https://portal.example/privacy",
        "contacts": ["ops@portal.example"],
    });
    let read_scope = "openid profile email offline_access storage.read:/river";
    let write_scope = "openid compute.create compute.cancel storage.modify:/river";
    let client_metadata = |name: &str| json!({"client_name": name, "contacts": ["ops@grid.example"]});
    let native = json!({"client_name": "Terminal", "token_endpoint_auth_method": "none"});
    let device = json!({
        "client_name": "Grid tools",
        "contacts": ["ops@grid.example"],
        "grant_types": ["urn:ietf:params:oauth:grant-type:device_code", "refresh_token"],
    });
    register_client(&cluster, &realm, "tools", read_scope, device).await?;
    let administrator_link = create_administrator_link(&cluster, &realm).await?;
    let organisation = Organisation::new(&cluster, &realm, &sink).await?;
    add_sample_objects(&cluster, &realm, "")?;

    let crawl_as = |user| follow_links(Browser::new(&cluster.endpoints(), &realm.issuer), &realm, user);
    let input = json!({
        "chromium": chromium,
        "artifacts": create_artifacts_dir("gallery")?,
        "issuer": realm.issuer,
        "bare": format!("https://{bare}"),
        "nowhere": format!("https://nowhere.localhost:{}", gate.address().port()),
        "challenge": CHALLENGE,
        "user": alice.user_name,
        "password": alice.password,
        "new_user": new_user.user_name,
        "reader": register_client(&cluster, &realm, "reader", read_scope, client_details).await?,
        "worker": register_client(&cluster, &realm, "worker", write_scope, client_metadata("Job runner")).await?,
        "native": register_client(&cluster, &realm, "native", "openid profile", native).await?,
        "link": create_link(&cluster, &format!("{path}/users/{}/set-password-link", alice.id), &json!({})).await?,
        "administrator": organisation.administrator.user_name,
        "console": crawl_as(&organisation.administrator).await?.urls,
        "member": organisation.member.user_name,
        "member_pages": crawl_as(&organisation.member).await?.urls,
        "manager": organisation.manager.user_name,
        "administrator_link": administrator_link,
    });
    ExternalProgram::node(&modules, "gallery.mjs")
        .env("WOAD_FULL", "1")
        .run_interactive(&input, &gate, TIMEOUT)
        .await?;
    println!("screenshots: {}", create_artifacts_dir("gallery")?.display());
    cluster.finish().await
}
