//! Creates an organisation with data to show on every page.

use std::time::Duration;

use anyhow::{Result, ensure};
use regex::Regex;
use serde_json::{Value, json};
use woad_tests::{AdminClient, Browser, ClientType, Cluster, Realm, SmtpSink, TestApplication, TestUser, eventually};

const EMAIL_TIMEOUT: Duration = Duration::from_secs(20);
/// A form that is submitted faster than this is treated as coming from a bot.
const TYPING_DELAY: Duration = Duration::from_millis(3_200);
const CALLBACK: &str = "https://portal.example/callback";
pub(crate) const SSH_KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7MFgvCP0NJDDlWSxZMhOgJ+xKtIjYjRgVgmLyHzq8p";

/// One user for each role, all of whom can sign in.
pub(crate) struct Organisation {
    pub(crate) administrator: TestUser,
    pub(crate) reader: TestUser,
    pub(crate) auditor: TestUser,
    /// Has the role `people-administrator`.
    pub(crate) user_admin: TestUser,
    /// Has the role `client-administrator`.
    pub(crate) client_admin: TestUser,
    /// The manager of the group `river`.
    pub(crate) manager: TestUser,
    /// Has no role.
    pub(crate) member: TestUser,
}

/// Sends a request to the admin API and asserts that it succeeds.
pub(crate) async fn call_admin(admin: &AdminClient, method: &str, path: &str, body: &Value) -> Result<Value> {
    let payload = if body.is_null() { String::new() } else { body.to_string() };
    let response = admin.send(method, path, "application/json", payload.into()).await?;
    ensure!(response.status < 300, "{method} {path}: {} {}", response.status, response.body);
    Ok(response.json().unwrap_or_default())
}

/// Waits for an email to `to` with a link to this path, and returns the newest such link without the issuer.
pub(crate) async fn wait_for_emailed_link(sink: &SmtpSink, to: &str, path: &str) -> Result<String> {
    let link = Regex::new(&format!("https://[^/]+({path}[A-Za-z0-9_-]+)"))?;
    let newest_link = async || {
        let emails = sink.emails();
        let mut links = emails.iter().rev().filter(|email| email.to == to).map(|email| {
            let text = email.body();
            Some(link.captures(&text)?.get(1)?.as_str().to_owned())
        });
        links.find_map(|link| link)
    };
    Ok(eventually(&format!("an email to {to} with a link to {path}"), EMAIL_TIMEOUT, newest_link).await?.0)
}

/// Submits a registration request and confirms the email address.
async fn submit_registration(mut browser: Browser, given_name: &str, sink: &SmtpSink) -> Result<()> {
    let user_name = given_name.to_lowercase();
    let email = &format!("{user_name}@example.org");
    let mut form = browser.open("/start-registration").await?.form("given_name")?;
    let fields = [("given_name", given_name), ("family_name", "Lind"), ("email", email), ("username", &user_name)];
    for (name, value) in fields.into_iter().chain([("notes", "I count fish with Ben.")]) {
        form = form.with(name, value);
    }
    tokio::time::sleep(TYPING_DELAY).await;
    browser.submit(&form).await?.response()?.clone().expect_status(200)?;
    let page = browser.open(&wait_for_emailed_link(sink, email, "/register/confirm/").await?).await?;
    browser.submit(&page.form("csrf")?).await?.response()?.clone().expect_status(200)?;
    Ok(())
}

impl Organisation {
    /// Populates a realm of a cluster whose emails go to this sink.
    pub(crate) async fn new(cluster: &Cluster, realm: &Realm, sink: &SmtpSink) -> Result<Self> {
        let admin = &cluster.node(0)?.admin;
        let realm_path = format!("/v1/realms/{}", realm.id);
        let create =
            async |path: &str, body: Value| call_admin(admin, "POST", &format!("{realm_path}/{path}"), &body).await;
        let settings = json!({"registration": "approval", "client_registration": "people"});
        call_admin(admin, "PATCH", &realm_path, &json!({ "settings": settings })).await?;
        let new_browser = || Browser::new(&cluster.endpoints(), &realm.issuer);
        let ((), (), organisation) = tokio::try_join!(
            submit_registration(new_browser(), "Noa", sink),
            submit_registration(new_browser(), "Ole", sink),
            async {
                for (name, description) in
                    [("river", "Who measures the river"), ("river/fish", ""), ("river/water", ""), ("staff", "")]
                {
                    create("groups", json!({"full_name": name, "description": description})).await?;
                }
                let create_user = async |name: &str, group: &str| {
                    let user = TestUser::create(admin, realm, name).await?;
                    call_admin(
                        admin,
                        "PUT",
                        &format!("{realm_path}/groups/name:{group}/members/{}", user.id),
                        &json!({}),
                    )
                    .await?;
                    anyhow::Ok(user)
                };
                let all = Self {
                    administrator: create_user("rut", "staff").await?,
                    reader: create_user("lea", "staff").await?,
                    auditor: create_user("aud", "staff").await?,
                    user_admin: create_user("pia", "staff").await?,
                    client_admin: create_user("cleo", "staff").await?,
                    manager: create_user("ben", "river").await?,
                    member: create_user("mira", "river%2Ffish").await?,
                };
                for (role, user) in [
                    ("administrator", &all.administrator),
                    ("reader", &all.reader),
                    ("auditor", &all.auditor),
                    ("people-administrator", &all.user_admin),
                    ("client-administrator", &all.client_admin),
                ] {
                    create("roles", json!({"role": role, "user": user.id})).await?;
                }
                create("roles", json!({"role": "manager", "of": "river", "user": all.manager.id})).await?;
                anyhow::Ok(all)
            }
        )?;

        let mut body = TestApplication::registration_body("portal", ClientType::Confidential, CALLBACK);
        body["client"]["client_name"] = "Data portal".into();
        body["client"]["client_uri"] = "https://portal.example/".into();
        let portal = TestApplication::from_client(
            realm.create_client_from(admin, &body).await?,
            CALLBACK,
            ClientType::Confidential,
        );
        cluster.register_secret(&portal.client.secret);
        create("scopes", json!({"scope": "river.read", "description": "read what the river did"})).await?;
        let policy = json!({"rule": "DENY", "group": "river", "scopes": ["river.read"], "description": "Not yet"});
        create("scope-policies", policy).await?;
        create("exchange-policies", json!({"from": "portal", "description": "Jobs for the portal"})).await?;
        create("invitations", json!({"email": "ivo@example.org", "name": "Ivo Brandt", "groups": ["river"]})).await?;

        organisation.add_member_activity(&portal, new_browser()).await?;
        call_admin(admin, "PATCH", &format!("{realm_path}/rules"), &json!({"text": "Leave the fish where they are."}))
            .await?;
        Ok(organisation)
    }

    /// Has the member use an application, register one, and request to join two groups.
    async fn add_member_activity(&self, portal: &TestApplication, mut browser: Browser) -> Result<()> {
        portal.obtain_code(&mut browser, &self.member, "openid profile").await?;
        let form = browser.open("/account/applications/new").await?.form("lines-back")?;
        let form = form.with("name", "Fish counter").with("kind", "desktop");
        let created = browser.submit(&form).await?;
        ensure!(created.response()?.body.contains("client-id"), "the client was not created: {created:?}");
        for (group, reason) in [("river/water", "Fish live in it."), ("staff", "I am here every day.")] {
            let form = browser.open(&format!("/account/groups?group={group}")).await?.form("notes")?;
            let submitted = browser.submit(&form.with("notes", reason)).await?;
            ensure!(submitted.response()?.body.contains("withdraw"), "the request was not created: {submitted:?}");
        }
        Ok(())
    }
}
