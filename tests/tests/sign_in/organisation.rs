//! Creates an organisation with data to show on every page.

use std::time::Duration;

use anyhow::{Result, ensure};
use regex::Regex;
use serde_json::{Value, json};
use woad_tests::{Admin, Application, Browser, Cluster, Kind, MailSink, Person, Realm, eventually};

const MAIL: Duration = Duration::from_secs(20);
/// A form that is submitted faster than this is treated as coming from a bot.
const TYPING: Duration = Duration::from_millis(3_200);
const CALLBACK: &str = "https://portal.example/callback";
pub(crate) const SSH_KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7MFgvCP0NJDDlWSxZMhOgJ+xKtIjYjRgVgmLyHzq8p";

/// One user for each role, all of whom can sign in.
pub(crate) struct Organisation {
    pub(crate) administrator: Person,
    pub(crate) reader: Person,
    pub(crate) auditor: Person,
    /// Has the role `people-administrator`.
    pub(crate) of_people: Person,
    /// Has the role `client-administrator`.
    pub(crate) of_clients: Person,
    /// The manager of the group `river`.
    pub(crate) manager: Person,
    /// Has no role.
    pub(crate) member: Person,
}

/// Sends a request to the admin API and asserts that it succeeds.
pub(crate) async fn order(admin: &Admin, method: &str, path: &str, body: &Value) -> Result<Value> {
    let sent = if body.is_null() { String::new() } else { body.to_string() };
    let answer = admin.send(method, path, "application/json", sent.into()).await?;
    ensure!(answer.status < 300, "{method} {path}: {} {}", answer.status, answer.body);
    Ok(answer.json().unwrap_or_default())
}

/// Waits for an email to `to` with a link to this path, and returns the newest such link without the issuer.
pub(crate) async fn mailed(sink: &MailSink, to: &str, path: &str) -> Result<String> {
    let link = Regex::new(&format!("https://[^/]+({path}[A-Za-z0-9_-]+)"))?;
    let newest = async || {
        let mails = sink.mails();
        let mut links = mails.iter().rev().filter(|mail| mail.to == to).map(|mail| {
            let text = mail.body();
            Some(link.captures(&text)?.get(1)?.as_str().to_owned())
        });
        links.find_map(|link| link)
    };
    Ok(eventually(&format!("a mail to {to} with a link to {path}"), MAIL, newest).await?.0)
}

/// Submits a registration request and confirms the email address.
async fn applies(mut browser: Browser, given: &str, sink: &MailSink) -> Result<()> {
    let user_name = given.to_lowercase();
    let email = &format!("{user_name}@example.org");
    let mut form = browser.open("/start-registration").await?.form("given_name")?;
    let answers = [("given_name", given), ("family_name", "Lind"), ("email", email), ("username", &user_name)];
    for (name, value) in answers.into_iter().chain([("notes", "I count fish with Ben.")]) {
        form = form.with(name, value);
    }
    tokio::time::sleep(TYPING).await;
    browser.submit(&form).await?.answer()?.clone().expect(200)?;
    let page = browser.open(&mailed(sink, email, "/register/confirm/").await?).await?;
    browser.submit(&page.form("csrf")?).await?.answer()?.clone().expect(200)?;
    Ok(())
}

impl Organisation {
    /// Populates a realm of a cluster whose emails go to this sink.
    pub(crate) async fn new(cluster: &Cluster, realm: &Realm, sink: &MailSink) -> Result<Self> {
        let (admin, at) = (&cluster.node(0)?.admin, format!("/v1/realms/{}", realm.id));
        let make = async |path: &str, body: Value| order(admin, "POST", &format!("{at}/{path}"), &body).await;
        let settings = json!({"registration": "approval", "client_registration": "people"});
        order(admin, "PATCH", &at, &json!({ "settings": settings })).await?;
        let browser = || Browser::new(&cluster.endpoints(), &realm.issuer);
        let ((), (), organisation) =
            tokio::try_join!(applies(browser(), "Noa", sink), applies(browser(), "Ole", sink), async {
                for (name, about) in
                    [("river", "Who measures the river"), ("river/fish", ""), ("river/water", ""), ("staff", "")]
                {
                    make("groups", json!({"full_name": name, "description": about})).await?;
                }
                let person = async |name: &str, group: &str| {
                    let person = Person::create(admin, realm, name).await?;
                    order(admin, "PUT", &format!("{at}/groups/name:{group}/members/{}", person.id), &json!({})).await?;
                    anyhow::Ok(person)
                };
                let all = Self {
                    administrator: person("rut", "staff").await?,
                    reader: person("lea", "staff").await?,
                    auditor: person("aud", "staff").await?,
                    of_people: person("pia", "staff").await?,
                    of_clients: person("cleo", "staff").await?,
                    manager: person("ben", "river").await?,
                    member: person("mira", "river%2Ffish").await?,
                };
                for (role, user) in [
                    ("administrator", &all.administrator),
                    ("reader", &all.reader),
                    ("auditor", &all.auditor),
                    ("people-administrator", &all.of_people),
                    ("client-administrator", &all.of_clients),
                ] {
                    make("roles", json!({"role": role, "user": user.id})).await?;
                }
                make("roles", json!({"role": "manager", "of": "river", "user": all.manager.id})).await?;
                anyhow::Ok(all)
            })?;

        let mut body = Application::body("portal", Kind::Confidential, CALLBACK);
        body["client"]["client_name"] = "Data portal".into();
        body["client"]["client_uri"] = "https://portal.example/".into();
        let portal = Application::of(realm.client_of(admin, &body).await?, CALLBACK, Kind::Confidential);
        cluster.secret(&portal.client.secret);
        make("scopes", json!({"scope": "river.read", "description": "Read what the river did"})).await?;
        let policy = json!({"rule": "DENY", "group": "river", "scopes": ["river.read"], "description": "Not yet"});
        make("scope-policies", policy).await?;
        make("exchange-policies", json!({"from": "portal", "description": "Jobs for the portal"})).await?;
        make("invitations", json!({"email": "ivo@example.org", "name": "Ivo Brandt", "groups": ["river"]})).await?;

        organisation.member_works(&portal, browser()).await?;
        order(admin, "PATCH", &format!("{at}/rules"), &json!({"text": "Leave the fish where they are."})).await?;
        Ok(organisation)
    }

    /// Has the member use an application, register one, and request to join two groups.
    async fn member_works(&self, portal: &Application, mut browser: Browser) -> Result<()> {
        portal.code(&mut browser, &self.member, "openid profile").await?;
        let form = browser.open("/account/applications/new").await?.form("lines-back")?;
        let form = form.with("name", "Fish counter").with("kind", "desktop");
        let made = browser.submit(&form).await?;
        ensure!(made.answer()?.body.contains("client-id"), "no application: {made:?}");
        for (group, why) in [("river/water", "Fish live in it."), ("staff", "I am here every day.")] {
            let form = browser.open("/account/groups").await?.form("notes")?;
            let asked = browser.submit(&form.with("group", group).with("notes", why)).await?;
            ensure!(asked.answer()?.body.contains("withdraw"), "no request: {asked:?}");
        }
        Ok(())
    }
}
