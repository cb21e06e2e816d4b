//! Tests that an administrator who views a user's pages can neither act as that user nor obtain anything in their name.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use serde_json::json;
use woad_tests::{Browser, ClientType, Cluster, ClusterSetup, TestApplication};
use woad_tests::{BrowserPage, HtmlForm, SmtpSink, TestUser, eventually, free_address};

const BANNER: &str = "You are viewing these pages as";
const BLOCKED: &str = "not available while you are viewing";
const VIEWABLE_PAGES: [&str; 8] = [
    "/",
    "/home",
    "/account",
    "/account/applications",
    "/account/groups",
    "/account/security",
    "/account/tokens",
    "/account/certificates",
];

fn has_text(page: &BrowserPage, text: &str) -> bool {
    page.response().is_ok_and(|response| response.body.contains(text))
}

/// Checks that a page disables the submit buttons of its forms that write, except the banner's, and no others.
fn check_forms(html: &str) -> Result<()> {
    let main = html.split_once("<main").context("no main element")?.1;
    for (position, _) in main.match_indices("<form ") {
        let (before, rest) = main.split_at(position);
        let form = rest.split_once("</form>").context("unclosed form")?.0;
        let is_writing = form.starts_with("<form method=\"post\"") && !form.contains("/user-view/stop");
        let is_in_fieldset = before.matches("<fieldset").count() > before.matches("</fieldset>").count();
        let mut buttons = form.split("<button").skip(1).filter_map(|button| button.split('>').next());
        ensure!(buttons.all(|tag| (is_in_fieldset || tag.contains(" disabled")) == is_writing), "{form}");
    }
    Ok(())
}

fn with_action(form: &HtmlForm, action: &str) -> HtmlForm {
    HtmlForm { action: action.to_owned(), fields: form.fields.clone() }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn view_is_marked_on_every_page_and_changes_and_issues_nothing() -> Result<()> {
    let address = free_address()?;
    let sink = SmtpSink::start(address, Duration::ZERO).await?;
    let cluster = Cluster::start_with_config(ClusterSetup::default(), &SmtpSink::config_section(address)).await?;
    let realm = cluster.create_realm(0, json!({ "view_as_user_minutes": 15, "mail_language": "en" })).await?;
    let (admin, endpoint) = (&cluster.nodes[0].admin, &cluster.nodes[1].https);
    let (ada, mira) = (TestUser::create(admin, &realm, "ada").await?, TestUser::create(admin, &realm, "mira").await?);
    let authority = format!("/v1/realms/{}/users/{}/authorities/administrator", realm.id, ada.id);
    admin.send("PUT", &authority, "application/json", "".into()).await?.expect_status(200)?;
    let portal = TestApplication::register(admin, &realm, "portal", ClientType::Confidential).await?;
    let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
    let tokens = portal.sign_in(&mut browser, endpoint, &mira, "openid offline_access").await?;

    let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
    let user_path = format!("/people/{}", mira.id);
    let page = browser.open(&user_path).await?;
    let page = browser.log_in(page, &ada.user_name, &ada.password).await?;
    ensure!(has_text(&page, "View as this user"), "{page:?}");
    let form = page.form("csrf")?;
    browser.submit(&with_action(&form, &format!("{user_path}/view"))).await?;
    for path in VIEWABLE_PAGES {
        let page = browser.open(path).await?;
        ensure!(
            has_text(&page, BANNER) && !has_text(&page, BLOCKED) && page.response()?.status == 200,
            "{path}: {page:?}"
        );
        check_forms(&page.response()?.body)?;
    }
    let page = browser.open("/account/groups?search=atlas").await?;
    ensure!(has_text(&page, "name=\"search\" value=\"atlas\"") && !has_text(&page, BLOCKED), "{page:?}");
    ensure!(has_text(&browser.open("/account").await?, "mira@example.org"));
    ensure!(has_text(&browser.open("/account/applications").await?, "application portal"));

    let authorize = portal.authorization_url("openid", &[]);
    for path in [&authorize, "/device", "/account/factors/add", "/account/data", "/people", "/rcauth/getcert"] {
        let page = browser.open(path).await?;
        ensure!(has_text(&page, BANNER) && has_text(&page, BLOCKED), "{path}: {page:?}");
    }
    for path in [
        "/account/profile",
        "/account/groups",
        "/account/tokens/revoke",
        "/account/certificates/request",
        &format!("{user_path}/view"),
    ] {
        let page = browser.submit(&with_action(&form, path)).await?;
        ensure!(has_text(&page, BLOCKED), "{path}: {page:?}");
    }
    // The INDIGO IAM API accepts session cookies. There the administrator must remain themselves.
    ensure!(browser.fetch(Method::GET, "/scim/Me", None).await?.json()?["id"] == ada.id);
    portal.refresh(endpoint, &tokens.refresh_token).await?.expect_status(200)?;

    let page = browser.submit(&with_action(&form, "/user-view/stop")).await?;
    ensure!(
        matches!(&page, BrowserPage::Rendered { path, .. } if *path == user_path) && !has_text(&page, BANNER),
        "{page:?}"
    );
    let is_notified = async || {
        sink.emails()
            .iter()
            .any(|email| email.to.starts_with("mira") && email.subject().contains("viewed"))
            .then_some(())
    };
    eventually("the user is told", Duration::from_secs(30), is_notified).await?;
    cluster.finish().await
}
