//! HTTP-level tests of the consent page.

use std::time::Duration;

use woad_identity::UserId;
use woad_identity::clients::client::ClientPatch;

use crate::testing::{Browser, CALLBACK, Fixture, PASSWORD, PageExt, TestResponse};

async fn open_consent_page(browser: &Browser<'_>, text: &str) -> (String, TestResponse) {
    let path = format!("/consent?continue={text}");
    let page = browser.get(&path).await;
    (path, page)
}

#[tokio::test]
async fn login_and_consent_lead_to_a_code() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    let text = fixture.continuation("rp", &[("prompt", "login")]);
    fixture.advance_time(Duration::from_secs(5));
    let (_, page) = open_consent_page(&browser, &text).await;
    assert_eq!((page.status, page.location()), (303, format!("/login?continue={text}").as_str()));
    let response = browser.sign_in(page.location(), "alice", PASSWORD).await;
    assert_eq!(response.location(), format!("/authorize?continue={text}"));

    let (path, page) = open_consent_page(&browser, &text).await;
    assert_eq!(page.status, 200, "{}", page.text);
    assert!(
        page.contains_text("The <rp>")
            && page.contains_text("identify your account")
            && page.contains_text("rp.example")
    );
    assert!(page.text.contains("read data in <bdi dir=\"auto\">/data</bdi>"));
    let signed_in_as = "Signed in as <bdi dir=\"auto\">alice</bdi>.";
    let heading = "<h1>";
    assert!(
        page.text.find(signed_in_as).unwrap() < page.text.find(heading).unwrap(),
        "the signed-in user is shown before the heading"
    );
    assert!(page.text.contains("<span>It can read data in <bdi dir=\"auto\">/data</bdi>.</span></li>"));
    let policy = page.headers["content-security-policy"].to_str().unwrap();
    assert!(!policy.contains("form-action"), "{policy}");

    let response = browser.submit_form(&path, &page, &[("remember", "until-revoked"), ("authorize", "true")]).await;
    assert_eq!(response.status, 303, "{}", response.text);
    assert!(response.location().starts_with(&format!("{CALLBACK}?code=")), "{}", response.location());
    assert_eq!(response.redirect_parameter("code").unwrap().len(), 43);
    assert_eq!(response.redirect_parameter("state").as_deref(), Some("s&1"));
    assert_eq!(response.redirect_parameter("iss").as_deref(), Some("https://iam.example.org/"));

    // The consent is remembered: there is no further prompt until it is revoked, which also works from a release 0.2
    // page that is still open.
    let (_, page) = open_consent_page(&browser, &text).await;
    assert_eq!(page.location(), format!("/authorize?continue={text}"));
    let csrf = browser.get("/account").await.field_value("csrf");
    let removal_response = browser.post("/account/approvals/remove", &[("csrf", &csrf), ("client", "rp")]).await;
    assert_eq!(removal_response.location(), "/account?done=approval");
    assert!(browser.get(removal_response.location()).await.contains_text("Access removed."));
    assert_eq!(open_consent_page(&browser, &text).await.1.status, 200);
}

#[tokio::test]
async fn denial_is_reported_to_the_client() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let (path, page) = open_consent_page(&browser, &fixture.continuation("rp", &[])).await;
    let response = browser.submit_form(&path, &page, &[("abort", "true"), ("remember", "until-revoked")]).await;
    assert_eq!(response.status, 303);
    assert_eq!(response.redirect_parameter("error").as_deref(), Some("access_denied"));
    assert_eq!(response.redirect_parameter("state").as_deref(), Some("s&1"));
    assert_eq!(response.redirect_parameter("code"), None);
}

#[tokio::test]
async fn scopes_other_than_those_displayed_are_rejected() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let (path, page) = open_consent_page(&browser, &fixture.continuation("rp", &[])).await;
    for scope in ["", "openid", "openid storage.read:/data scim:read", "openid storage.read:/"] {
        let response = browser.submit_form(&path, &page, &[("scope", scope)]).await;
        assert_eq!(response.status, 400, "{scope}");
        assert!(response.contains_text("This page has expired"));
    }
    for (field, value) in [("scope", "a\"b"), ("remember", "always")] {
        assert_eq!(browser.submit_form(&path, &page, &[(field, value)]).await.status, 400, "{field}");
    }
    // The client loses a scope while the user is reading the page.
    let fields = ClientPatch { scope: Some("openid".to_owned()), ..ClientPatch::default() };
    fixture.patch_client("rp", &fields);
    let response = browser.submit_form(&path, &page, &[]).await;
    assert_eq!(response.redirect_parameter("error").as_deref(), Some("invalid_scope"));
    assert_eq!(response.redirect_parameter("code"), None);
    let consents = fixture.read_as_system(|access| access.client_access(UserId([1; 16])));
    assert!(consents.clients.is_empty(), "no consent is stored");
}

#[tokio::test]
async fn form_from_another_session_is_rejected() {
    let fixture = Fixture::new();
    let alice = fixture.signed_in("alice").await;
    let bob = fixture.signed_in("bob").await;
    let (path, page) = open_consent_page(&bob, &fixture.continuation("rp", &[])).await;
    let response = alice.submit_form(&path, &page, &[]).await;
    assert_eq!(response.status, 403);
    assert!(response.contains_text("This form cannot be accepted"));
    assert_eq!(fixture.browser().submit_form(&path, &page, &[]).await.status, 403);
    assert_eq!(bob.submit_form(&path, &page, &[("csrf", "")]).await.status, 403);
}

#[tokio::test]
async fn switching_user_keeps_the_request() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let text = fixture.continuation("rp", &[]);
    let (_, page) = open_consent_page(&browser, &text).await;
    let csrf = page.field_value("csrf");
    let response = browser.post("/logout", &[("csrf", &csrf), ("continue", &text)]).await;
    assert_eq!((response.status, response.location()), (303, format!("/authorize?continue={text}").as_str()));
    let (_, page) = open_consent_page(&browser, &text).await;
    assert_eq!(page.location(), format!("/login?continue={text}"));
}

#[tokio::test]
async fn native_client_needs_consent_every_time() {
    let fixture = Fixture::new();
    let fields = ClientPatch {
        redirect_uris: Some(vec!["http://127.0.0.1/cb".to_owned()]),
        token_endpoint_auth_method: Some("none".to_owned()),
        ..ClientPatch::default()
    };
    fixture.create_client("app", fields);
    let browser = fixture.signed_in("alice").await;
    let text = fixture.continuation("app", &[("redirect_uri", "http://127.0.0.1:4711/cb")]);
    let (path, page) = open_consent_page(&browser, &text).await;
    assert!(page.contains_text("Nobody can verify a program"));
    assert!(!page.text.contains("name=\"remember\""));
    let response = browser.submit_form(&path, &page, &[("remember", "until-revoked")]).await;
    assert!(response.location().starts_with("http://127.0.0.1:4711/cb?code="), "{}", response.text);
    assert_eq!(open_consent_page(&browser, &text).await.1.status, 200);
}

#[tokio::test]
async fn client_with_write_scopes_needs_consent_again_after_an_hour() {
    let fixture = Fixture::new();
    let fields = ClientPatch { scope: Some("openid compute.create".to_owned()), ..ClientPatch::default() };
    fixture.create_client("jobs", fields);
    let browser = fixture.signed_in("alice").await;
    for (client, scope, chosen) in [
        ("rp", "openid storage.read:/data", "until-revoked"),
        ("jobs", "openid", "until-revoked"),
        ("jobs", "openid compute.create", "one-hour"),
    ] {
        let (_, page) = open_consent_page(&browser, &fixture.continuation(client, &[("scope", scope)])).await;
        let elements = page.elements();
        let selected: Vec<_> = elements.iter().filter(|element| element.get("selected").is_some()).collect();
        assert_eq!(selected.len(), 1);
        assert_eq!(selected[0].get("value"), Some(chosen), "{client} {scope}");
    }
}

#[tokio::test]
async fn self_registered_client_shows_a_warning() {
    let fixture = Fixture::new();
    fixture.create_client("wild", ClientPatch::default());
    let browser = fixture.signed_in("alice").await;
    let (_, page) = open_consent_page(&browser, &fixture.continuation("wild", &[])).await;
    assert!(page.contains_text("This application registered itself."));
}

#[tokio::test]
async fn only_web_urls_are_linked() {
    let fixture = Fixture::new();
    let fields = ClientPatch {
        policy_uri: Some("https://rp.example/policy?a=1&b=2".to_owned()),
        contacts: Some(vec!["help@rp.example".to_owned()]),
        ..ClientPatch::default()
    };
    fixture.create_client("nice", fields);
    let browser = fixture.signed_in("alice").await;
    let (_, page) = open_consent_page(&browser, &fixture.continuation("nice", &[])).await;
    assert!(page.contains_text("Contact: ") && page.contains_text("help@rp.example"));
    let elements = page.elements();
    let link = elements.iter().find(|element| element.get("target") == Some("_blank")).unwrap();
    assert_eq!(link.get("href"), Some("https://rp.example/policy?a=1&b=2"));
    assert_eq!(link.get("rel"), Some("noopener noreferrer nofollow"));
}

#[tokio::test]
async fn continuation_expires_after_an_hour_and_other_kinds_are_rejected() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let text = fixture.continuation("rp", &[]);
    let (path, page) = open_consent_page(&browser, &text).await;
    let csrf = page.field_value("csrf");
    assert_eq!(browser.get(&format!("/consent?continue={csrf}")).await.status, 400);
    assert_eq!(browser.get("/consent").await.status, 400);
    fixture.advance_time(Duration::from_secs(1700));
    assert_eq!(browser.get("/account").await.status, 200);
    fixture.advance_time(Duration::from_secs(1700));
    assert_eq!(browser.get("/account").await.status, 200);
    fixture.advance_time(Duration::from_secs(300));
    assert_eq!(browser.get(&path).await.status, 400);
    assert_eq!(browser.submit_form(&path, &page, &[]).await.status, 400);
}

#[tokio::test]
async fn disabled_client_gets_no_redirect() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let (path, page) = open_consent_page(&browser, &fixture.continuation("rp", &[])).await;
    fixture.set_client_active("rp", false);
    for fields in [&[][..], &[("abort", "true")]] {
        let response = browser.submit_form(&path, &page, fields).await;
        assert_eq!((response.status, response.location()), (400, ""));
        assert!(response.contains_text("The application is suspended"));
    }
    assert_eq!(browser.get(&path).await.status, 400);
}

#[tokio::test]
async fn individually_requested_claims_are_listed_individually() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let claims = r#"{"userinfo":{"picture":null,"birthdate":null}}"#;
    let (_, page) =
        open_consent_page(&browser, &fixture.continuation("rp", &[("scope", "openid"), ("claims", claims)])).await;
    assert!(page.contains_text("It can see your picture and date of birth."), "{}", page.text);
    assert!(page.contains_text("see your picture") && !page.contains_text("your name"));
}

#[tokio::test]
async fn the_page_lists_the_audiences() {
    let fixture = Fixture::new();
    let text = fixture.continuation("rp", &[("audience", "rp <b>storage https://wlcg.cern.ch/jwt/v1/any")]);
    let (_, page) = open_consent_page(&fixture.signed_in("alice").await, &text).await;
    assert!(
        page.contains_text("The <rp> (rp), <b>storage, any grid service") && !page.text.contains("<b>"),
        "{}",
        page.text
    );
}

#[tokio::test]
async fn the_page_lists_role_audiences_that_the_request_does_not_name() {
    let fixture = Fixture::new();
    fixture.create_client("wiki", ClientPatch::default());
    fixture.patch_client("rp", &ClientPatch { role_audiences: Some(vec!["wiki".into()]), ..ClientPatch::default() });
    let (_, page) = open_consent_page(&fixture.signed_in("alice").await, &fixture.continuation("rp", &[])).await;
    assert!(page.contains_text("The <wiki> (wiki)"), "{}", page.text);
}

#[tokio::test]
async fn long_scope_list_is_confirmed_by_its_fingerprint() {
    let fixture = Fixture::new();
    let scopes: Vec<_> = (0..500).map(|number| format!("storage.read:/{number}/{}", "&".repeat(100))).collect();
    let with_scopes = |scopes: &[String]| ClientPatch { scope: Some(scopes.join(" ")), ..ClientPatch::default() };
    fixture.create_client("wide", with_scopes(&scopes[1..]));
    let browser = fixture.signed_in("alice").await;
    let text = fixture.continuation("wide", &[("scope", "")]);
    let (path, outdated) = open_consent_page(&browser, &text).await;
    assert!(outdated.status == 200 && outdated.text.len() < 100 * 1024, "{} bytes", outdated.text.len());

    // The client gains a scope while the user is reading the page.
    fixture.patch_client("wide", &with_scopes(&scopes));
    assert!(browser.submit_form(&path, &outdated, &[]).await.contains_text("This page has expired"));
    let page = browser.get(&path).await;
    let response = browser.submit_form(&path, &page, &[]).await;
    assert!(response.redirect_parameter("code").is_some(), "{}", response.location());
}

#[tokio::test]
async fn long_scope_list_can_be_allowed_twice() {
    let fixture = Fixture::new();
    let scopes: Vec<_> = (100..310).map(|number| format!("storage.read:/data/{number}")).collect();
    fixture.create_client("wide", ClientPatch { scope: Some(scopes.join(" ")), ..ClientPatch::default() });
    let browser = fixture.signed_in("alice").await;
    let text = fixture.continuation("wide", &[("scope", "")]);
    let (path, page) = open_consent_page(&browser, &text).await;
    let fields = [("remember", "until-revoked")];
    assert!(browser.submit_form(&path, &page, &fields).await.redirect_parameter("code").is_some());
    assert_eq!(browser.submit_form(&path, &page, &fields).await.location(), format!("/authorize?continue={text}"));
}
