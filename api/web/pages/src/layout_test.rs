//! HTTP-level tests of what every page offers besides its content: language switching and help.

use woad_identity::clients::client;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::{Caller, ClientId};

use crate::testing::{Fixture, PageExt, vo};

const PNG: &[u8] = b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\0\x40\0\0\0\x40\0\0\0\0IEND";

/// Returns the URL of the footer's link to a language.
fn language_link(response: &crate::testing::TestResponse, tag: &str) -> String {
    let page = response.elements();
    let link = page.iter().find(|element| element.get("hreflang") == Some(tag));
    link.unwrap_or_else(|| panic!("no link to {tag}: {}", response.text)).get("href").unwrap().to_owned()
}

#[tokio::test]
async fn chosen_language_is_remembered_and_overrides_ui_locales() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    let path = format!("/login?continue={}", fixture.continuation("rp", &[("ui_locales", "en")]));
    let switched = browser.get(&language_link(&browser.get(&path).await, "de")).await;
    assert_eq!((switched.status, switched.location()), (303, path.as_str()));
    let cookie = switched.cookie("__Host-woad-language").unwrap();
    assert!(cookie.starts_with("de; Path=/; Secure; HttpOnly; SameSite=Lax; Max-Age="), "{cookie}");
    assert!(browser.get(&path).await.text.contains("<html lang=\"de\""));
    assert!(
        browser.get("/link/x").await.contains_text("Dieser Link funktioniert nicht mehr"),
        "error pages are translated too"
    );
    // On the response to a form, the language links point to the form's own URL.
    let rejected = browser.sign_in(&path, "alice", "wrong horse").await;
    let language_response = browser.get(&language_link(&rejected, "en")).await;
    assert_eq!(language_response.location(), path);
    assert!(browser.get(&path).await.text.contains("<html lang=\"en\""));
}

#[tokio::test]
async fn every_page_is_available_in_another_language() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let consent = format!("/consent?continue={}", fixture.continuation("rp", &[]));
    let reset = fixture.create_link(2, woad_identity::authentication::password_reset_link::LinkKind::SetPassword);
    for path in ["/login?done=logout", "/account", "/logout?state=a%26b", &consent, &reset] {
        for tag in ["de", "fr", "it", "en"] {
            let switched = browser.get(&language_link(&browser.get(path).await, tag)).await;
            assert_eq!(switched.location(), path);
            assert!(browser.get(path).await.text.contains(&format!("<html lang=\"{tag}\"")), "{path}");
        }
    }
    let csrf = browser.get("/account").await.field_value("csrf");
    let rejected = browser.post("/account/password", &[("csrf", &csrf)]).await;
    assert_eq!(browser.get(&language_link(&rejected, "de")).await.location(), "/account/security");
    let other = browser.get("/login?done=logout&lang=pl").await;
    assert_eq!((other.status, other.cookie("__Host-woad-language")), (200, None), "an unsupported language is ignored");
}

#[tokio::test]
async fn forgot_password_hint_shows_support_contact() {
    let url = "https://help.example/?a=1&b=2";
    for (support_url, support_mail, expected, help) in [
        ("", "", "Ask an administrator of <bdi dir=\"auto\">The &#60;Virtual", None),
        (url, "", "Ask <a href=\"https://help.example/?a=1&#38;b=2\" target=\"_blank\"", Some(url)),
        ("", "a?b@river.example", "Ask <a href=\"mailto:a%3Fb@river.example\">", Some("mailto:a%3Fb@river.example")),
        (url, "ops@river.example", "Ask <a href=\"mailto:ops@river.example\">", Some(url)),
    ] {
        let fixture = Fixture::new();
        let settings = SettingsPatch {
            support_url: Some(support_url.to_owned()),
            support_mail: Some(support_mail.to_owned()),
            ..SettingsPatch::default()
        };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        let page = fixture.browser().get("/login").await;
        assert!(page.text.contains(&format!("Forgot your password? {expected}")), "{}", page.text);
        let elements = page.elements();
        let away: Vec<_> = elements
            .iter()
            .filter_map(|element| element.get("href"))
            .filter(|href| !href.starts_with(['/', '#']))
            .collect();
        assert_eq!(away.len(), away.iter().collect::<std::collections::BTreeSet<_>>().len(), "twice: {away:?}");
        let error = fixture.browser().get("/link/x").await;
        let links = error.elements().into_iter().filter(|element| element.name == "a");
        let links: Vec<_> = links.filter_map(|link| link.get("href").map(str::to_owned)).collect();
        assert_eq!(
            links.iter().find(|href| !href.starts_with('/')).map(String::as_str),
            help,
            "an error page has the same help link"
        );
    }
}

#[tokio::test]
async fn every_page_links_to_the_privacy_policy() {
    let fixture = Fixture::new();
    let policy = "https://privacy.example/";
    assert!(!fixture.browser().get("/login").await.text.contains("Privacy"));
    let settings = SettingsPatch { privacy_url: Some(policy.to_owned()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    for path in ["/login", "/link/x"] {
        let page = fixture.browser().get(path).await;
        assert!(page.elements().iter().any(|element| element.get("href") == Some(policy)), "{}", page.text);
    }
}

#[tokio::test]
async fn autofocus_is_on_the_first_missing_field() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    let focused_id = |response: &crate::testing::TestResponse| {
        let page = response.elements();
        let focused: Vec<_> = page.iter().filter(|element| element.get("autofocus").is_some()).collect();
        assert_eq!(focused.len(), 1);
        focused[0].get("id").unwrap().to_owned()
    };
    assert_eq!(focused_id(&browser.get("/login").await), "username");
    let hint = fixture.continuation("rp", &[("login_hint", "alice")]);
    assert_eq!(focused_id(&browser.get(&format!("/login?continue={hint}")).await), "password");
    assert_eq!(focused_id(&browser.sign_in("/login", "alice", "wrong horse").await), "password");
    assert_eq!(focused_id(&browser.sign_in("/login", "", "").await), "username");
}

#[tokio::test]
async fn error_page_shows_the_logo_or_else_the_icon() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    for logo in [&[][..], PNG, &[]] {
        let patch = RealmPatch { logo: Some(logo.to_vec()), ..RealmPatch::default() };
        fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        // One error comes from a handler, and the other from reading the request.
        for path in ["/link/x", "/login?done=a&done=b"] {
            let page = browser.get(path).await;
            assert!(page.status >= 400, "{path}");
            assert_eq!(page.text.contains("src=\"/woad/logo?v="), !logo.is_empty(), "{path}");
            assert_eq!(page.text.contains("class=\"mark\""), logo.is_empty(), "{path}");
        }
    }
}

#[tokio::test]
async fn sign_in_page_shows_the_clients_logo() {
    let fixture = Fixture::new();
    let id = ClientId::parse("rp").unwrap();
    fixture.run_operation(|tx| client::set_logo(tx, &vo(), &id, Some(PNG), &Caller::system()));
    let browser = fixture.browser();
    let page = browser.get(&format!("/login?continue={}", fixture.continuation("rp", &[]))).await.elements();
    let url = page.iter().filter_map(|element| element.get("src")).find(|url| url.contains("client-logo")).unwrap();
    let logo = browser.get(url).await;
    assert_eq!(logo.headers["content-type"], "image/png");
    assert_eq!(logo.headers["cache-control"], "public, max-age=31536000, immutable");
    for query in ["", "?client=rp", "?client=rp&v=other", "?client=none&v=other"] {
        assert_eq!(browser.get(&format!("/woad/client-logo{query}")).await.status, 404, "{query}");
    }
}

#[tokio::test]
async fn browser_that_opens_the_url_of_a_form_gets_an_error_page() {
    let fixture = Fixture::new();
    let page = fixture.browser().send("GET", "/account/factors/remove", &[("accept", "text/html")], "").await;
    assert!(page.status == 405 && page.contains_text("cannot be opened directly"), "{}", page.text);
    assert_eq!(page.headers["allow"], "POST");
}
