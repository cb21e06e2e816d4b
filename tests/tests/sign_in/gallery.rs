//! Takes screenshots of all pages, for developers who change them.

use std::collections::BTreeMap;
use std::slice;
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use woad_tests::{
    Browser, CHALLENGE, Cluster, Foreign, MailSink, Person, Realm, Setup, artifacts, free_address, node_modules,
};

use crate::chromium::{described, program};
use crate::links::walk;
use crate::organisation::{Organisation, SSH_KEY, order};

/// The time limit for about a hundred pages, each inspected three times.
const PATIENCE: Duration = Duration::from_secs(900);
/// Links that lead to a file, which a browser saves instead of showing it.
const DOWNLOADS: [&str; 2] = ["/account/data", "/saml/idp/metadata"];
/// Pages that look different with a query parameter, or that need one.
const WITH_PARAMETERS: [&str; 7] = [
    "/search?search=a",
    "/people?choose=true",
    "/people?only=role",
    "/groups?below",
    "/applications/*/change?part=access",
    "/applications/*/change?part=tokens",
    "/applications/*/change?part=proof",
];

/// Registers a client and returns its description in the form that the script expects.
async fn client(cluster: &Cluster, realm: &Realm, id: &str, scope: &str, more: Value) -> Result<Value> {
    let redirect_uri = if id == "native" { "http://127.0.0.1/callback" } else { "https://portal.example/callback" };
    let mut fields = json!({
        "grant_types": ["authorization_code", "refresh_token"],
        "redirect_uris": [redirect_uri],
        "scope": scope,
    });
    fields.as_object_mut().context("an object")?.extend(more.as_object().context("an object")?.clone());
    realm.client_of(&cluster.nodes[0].admin, &json!({"client_id": id, "client": fields})).await?;
    Ok(json!({"id": id, "redirect_uri": redirect_uri, "scope": scope}))
}

/// Gives a user groups, a linked identity, a certificate and an SSH key.
async fn furnish(cluster: &Cluster, realm: &Realm, person: &Person) -> Result<()> {
    let admin = &cluster.nodes[0].admin;
    let user = format!("/v1/realms/{}/users/{}", realm.id, person.id);
    let groups = format!("/v1/realms/{}/groups", realm.id);
    let next_month = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH)? + Duration::from_secs(30 * 86_400);
    for (name, span) in [
        ("array", json!({})),
        ("array/production", json!({"ends_ms": u64::try_from(next_month.as_millis())?})),
        ("array/analysis", json!({})),
    ] {
        let made = order(admin, "POST", &groups, &json!({"full_name": name})).await?;
        let id = made.get("id").and_then(Value::as_str).context("no id")?;
        order(admin, "PUT", &format!("{groups}/{id}/members/{}", person.id), &span).await?;
    }
    let subject = "CN=Alice Example,OU=Physics,O=Example University,C=CH";
    let certificate = json!({"subject": subject, "issuer": "CN=Example CA 4,O=Example,C=CH", "label": "Grid"});
    order(admin, "POST", &format!("{user}/certificates"), &certificate).await?;
    order(admin, "POST", &format!("{user}/ssh-keys"), &json!({"value": SSH_KEY, "label": "Laptop"})).await?;
    let linked = json!({"kind": "oidc", "issuer": "https://login.example.edu", "subject": "alice@example.edu"});
    order(admin, "POST", &format!("{user}/linked"), &linked).await?;
    Ok(())
}

/// Returns a URL for each console page, keyed by the name of its screenshots.
async fn console(cluster: &Cluster, realm: &Realm, administrator: &Person) -> Result<BTreeMap<String, String>> {
    let all = walk(Browser::new(&cluster.endpoints(), &realm.issuer), realm, administrator).await?;
    let is_page = |page: &str| !DOWNLOADS.contains(&page) && (!page.contains('?') || WITH_PARAMETERS.contains(&page));
    let pages = all.into_iter().filter(|(page, _)| is_page(page));
    Ok(pages
        .map(|(page, address)| (page.trim_matches('/').replace(['/', '?', '='], "-").replace('*', "one"), address))
        .collect())
}

async fn link(cluster: &Cluster, path: &str, body: &Value) -> Result<String> {
    let made = order(&cluster.nodes[0].admin, "POST", path, body).await?;
    Ok(made.get("url").and_then(Value::as_str).context("no link")?.to_owned())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "makes pictures to be looked at; CONTRIBUTING.md says how to run it"]
async fn every_page_with_chromium() -> Result<()> {
    let modules = node_modules().context("WOAD_NODE_MODULES names no packages of tests/web")?;
    let chromium = program().context("Chromium is not installed")?;
    let mail_at = free_address()?;
    let cluster = Cluster::configured(Setup { nodes: 1, ..Setup::default() }, &MailSink::section(mail_at)).await?;
    let sink = MailSink::start(mail_at, Duration::ZERO).await?;
    let gate = cluster.gate().await?;
    let admin = &cluster.nodes[0].admin;
    let realm = cluster
        .realm_behind(&gate, 0, json!({"support_url": "https://help.example/", "support_mail": "help@river.example"}))
        .await?;
    let path = format!("/v1/realms/{}", realm.id);
    order(admin, "PATCH", &path, &described()).await?;
    let bare = format!("127.0.0.1:{}", gate.address().port());
    Realm::create(admin, "bare", slice::from_ref(&bare), json!({})).await?;

    let alice = Person::create(admin, &realm, "alice").await?;
    cluster.secret(&alice.password);
    furnish(&cluster, &realm, &alice).await?;
    let newcomer = Person::create(admin, &realm, "newcomer").await?;
    let temporary = json!({"password": newcomer.password, "temporary": true});
    order(admin, "PUT", &format!("{path}/users/{}/password", newcomer.id), &temporary).await?;
    let about = json!({
        "client_name": "Data portal",
        "client_uri": "https://portal.example/",
        "policy_uri": "https://portal.example/privacy",
        "contacts": ["ops@portal.example"],
    });
    let reading = "openid profile email offline_access storage.read:/river";
    let acting = "openid compute.create compute.cancel storage.modify:/river";
    let name = |name: &str| json!({"client_name": name, "contacts": ["ops@grid.example"]});
    let native = json!({"client_name": "Terminal", "token_endpoint_auth_method": "none"});
    let device = json!({
        "client_name": "Grid tools",
        "contacts": ["ops@grid.example"],
        "grant_types": ["urn:ietf:params:oauth:grant-type:device_code", "refresh_token"],
    });
    client(&cluster, &realm, "tools", reading, device).await?;
    let codes =
        cluster.nodes[0].https.post_form("/devicecode", &[("client_id", "tools")]).await?.expect(200)?.json()?;
    let administrator = json!({"user_name": "root", "email": "root@example.org", "given": "Rut", "family": "Okoye"});
    let administrator_link = link(&cluster, &format!("{path}/administrators"), &administrator).await?;
    let organisation = Organisation::new(&cluster, &realm, &sink).await?;

    let asked = json!({
        "chromium": chromium,
        "artifacts": artifacts("gallery")?,
        "issuer": realm.issuer,
        "bare": format!("https://{bare}"),
        "nowhere": format!("https://nowhere.localhost:{}", gate.address().port()),
        "challenge": CHALLENGE,
        "user": alice.user_name,
        "password": alice.password,
        "newcomer": newcomer.user_name,
        "reader": client(&cluster, &realm, "reader", reading, about).await?,
        "worker": client(&cluster, &realm, "worker", acting, name("Job runner")).await?,
        "native": client(&cluster, &realm, "native", "openid profile", native).await?,
        "user_code": codes["user_code"],
        "link": link(&cluster, &format!("{path}/users/{}/set-password-link", alice.id), &json!({})).await?,
        "administrator": organisation.administrator.user_name,
        "console": console(&cluster, &realm, &organisation.administrator).await?,
        "administrator_link": administrator_link,
    });
    Foreign::node(&modules, "gallery.mjs").env("WOAD_FULL", "1").converse(&asked, &gate, PATIENCE).await?;
    println!("screenshots: {}", artifacts("gallery")?.display());
    cluster.finish().await
}
