//! Tests of the sign-in at a proxy, and of the requests and responses of a check.

use serde_json::json;
use woad_identity::clients::client::{self, ClientPatch};
use woad_identity::realms::realm;
use woad_identity::users::user::{self, Email, Provenance, UserPatch};
use woad_identity::{Caller, ClientId};
use woad_test_realm::vo;

use super::testing::{ORIGIN, cookie_from};
use crate::testing::{ANNA, FORM_CONTENT_TYPE, Fixture, OAuthErrorExt};

const HOME: &str = "https://wiki.example/";
const STALE: &str = "https://iam.example.org/forward-auth/error?reason=stale";

fn without_request_id(url: &str) -> &str {
    url.split("&request=").next().unwrap()
}

#[tokio::test]
async fn check_identifies_the_user_and_writes_nothing() {
    let fixture = Fixture::with_proxy();
    let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
    let revision = fixture.revision();
    let response = fixture.check_wiki(&format!("city=Zürich; {cookie}")).await;
    assert_eq!(response.header("remote-user"), "anna");
    assert_eq!(response.header("remote-subject"), ANNA.to_string());
    assert_eq!(response.header("remote-name"), "Anna M%C3%BCller");
    assert_eq!(fixture.revision(), revision);
}

#[tokio::test]
async fn headers_follow_email_verification_sector_and_scopes() {
    let fixture = Fixture::with_proxy();
    let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
    for (verified, expected) in [(false, "-"), (true, "anna@example.org")] {
        let email = Email { value: "anna@example.org".into(), primary: true, verified, ..Email::default() };
        let patch = UserPatch { emails: Some(vec![email]), ..UserPatch::default() };
        fixture.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            user::update(tx, &realm, ANNA, &patch, None, Provenance::Administrator, &Caller::system())
        });
        assert_eq!(fixture.check_wiki(&cookie).await.header("remote-email"), expected);
    }
    fixture.patch_wiki(json!({"pairwise_sector": "wiki.example"}));
    let response = fixture.check_wiki(&cookie).await;
    assert_eq!((response.status, response.header("remote-user")), (200, response.header("remote-subject")));
    assert_ne!(response.header("remote-user"), ANNA.to_string());

    fixture.patch_wiki(json!({"pairwise_sector": "", "scope": "openid"}));
    let response = fixture.check_wiki(&cookie).await;
    assert_eq!(response.header("remote-user"), ANNA.to_string());
    assert_eq!([response.header("remote-name"), response.header("remote-email")], ["-", "-"]);
}

#[tokio::test]
async fn visitor_without_groups_cannot_supply_their_own() {
    let fixture = Fixture::with_proxy();
    let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
    for (name, expected) in [("remote-groups", (200, "-")), ("remote_groups", (403, "")), ("remote.user", (403, ""))] {
        let response = fixture.check_url("wiki", HOME, &[("cookie", cookie.as_str()), (name, "admin")]).await;
        assert_eq!((response.status, response.header("remote-groups")), expected, "{name}");
    }
}

#[tokio::test]
async fn query_parameters_survive_the_sign_in() {
    let fixture = Fixture::with_proxy();
    let session = fixture.sign_in();
    let too_long = "/a".repeat(2000);
    for (path, expected) in [("/a?x=1&y=2", "/a?x=1&y=2"), ("/ü?%26+", "/%C3%BC?%26+"), (too_long.as_str(), "/")] {
        let check = fixture.check_url("wiki", &format!("{ORIGIN}{path}"), &[]).await;
        assert_eq!(check.status, 401);
        let authorized = fixture.follow_check(&check, &session, "").await;
        let returned = fixture.open_callback(authorized.location(), &cookie_from(&check)).await;
        assert_eq!(returned.location(), format!("{ORIGIN}{expected}"));
    }
}

#[tokio::test]
async fn visitors_forwarding_headers_do_not_change_the_decision() {
    let fixture = Fixture::with_proxy();
    let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
    for (url, host, status) in [(HOME, "docs.example", 200), ("https://docs.example/", "wiki.example", 401)] {
        let headers = [("cookie", cookie.as_str()), ("x-forwarded-host", host), ("x-forwarded-uri", "/.woad/callback")];
        assert_eq!(fixture.check_url("wiki", url, &headers).await.status, status);
    }
}

#[tokio::test]
async fn only_navigations_to_registered_origins_are_redirected() {
    let fixture = Fixture::with_proxy();
    for (path, host, method, mode, status) in [
        ("caddy/wiki", "wiki.example", "GET", "navigate", 303),
        ("traefik/wiki", "WIKI.example:443", "GET", "navigate", 303),
        ("caddy/wiki", "wiki.example", "GET", "cors", 401),
        ("caddy/wiki", "wiki.example", "POST", "navigate", 401),
        ("caddy/wiki", "wiki.example:8443", "GET", "navigate", 403),
        ("caddy/web", "rp.example", "GET", "navigate", 403),
        ("caddy/unknown", "wiki.example", "GET", "navigate", 403),
        ("nginx/wiki", "wiki.example", "GET", "navigate", 403),
        ("apache/wiki", "wiki.example", "GET", "navigate", 403),
    ] {
        let headers = [
            ("x-forwarded-host", host),
            ("x-forwarded-uri", "/"),
            ("x-forwarded-method", method),
            ("sec-fetch-mode", mode),
        ];
        let response = fixture.call("GET", &format!("/forward-auth/{path}"), &headers, "").await;
        assert_eq!((response.status, response.location().is_empty()), (status, status != 303), "{path} {headers:?}");
    }
}

#[tokio::test]
async fn parallel_tabs_all_complete_their_sign_in() {
    let fixture = Fixture::with_proxy();
    let session = fixture.sign_in();
    let (first, second) = (fixture.check_wiki("").await, fixture.check_wiki("").await);
    assert_ne!(cookie_from(&first).split('=').next(), cookie_from(&second).split('=').next());
    let cookies = format!("{}; {}", cookie_from(&first), cookie_from(&second));
    let third = fixture.check_wiki(&cookies).await;
    assert_eq!(cookie_from(&third), cookie_from(&first));
    for tab in [second, third, first] {
        let authorized = fixture.follow_check(&tab, &session, "").await;
        assert_eq!(fixture.open_callback(authorized.location(), &cookies).await.location(), HOME);
    }
}

#[tokio::test]
async fn code_works_once_in_its_browser_and_yields_no_token() {
    let fixture = Fixture::with_proxy();
    let check = fixture.check_wiki("").await;
    let verifier = cookie_from(&check);
    let code = fixture.follow_check(&check, &fixture.sign_in(), "").await.redirect_parameter("code").unwrap();
    let form = format!(
        "grant_type=authorization_code&client_id=wiki&code={code}&redirect_uri={ORIGIN}/.woad/callback\
         &code_verifier={}",
        verifier.split_once('=').unwrap().1
    );
    let response = fixture.call("POST", "/token", &[("content-type", FORM_CONTENT_TYPE)], &form).await;
    assert_eq!(response.error(), (400, "invalid_grant".to_owned()));

    let url = format!("{ORIGIN}/.woad/callback?code={code}&state=.other.example");
    let other = cookie_from(&fixture.check_wiki("").await);
    for (cookies, expected) in
        [("", STALE), (other.as_str(), STALE), (verifier.as_str(), HOME), (verifier.as_str(), STALE)]
    {
        assert_eq!(without_request_id(fixture.open_callback(&url, cookies).await.location()), expected);
    }
    assert_eq!(fixture.get("/forward-auth/error?reason=stale").await.status, 400);
}

#[tokio::test]
async fn user_cannot_hide_their_groups_by_requesting_fewer_scopes() {
    let fixture = Fixture::with_proxy();
    let check = fixture.check_wiki("").await;
    let authorized = fixture.follow_check(&check, &fixture.sign_in(), "&scope=openid+profile+email").await;
    let response = fixture.open_callback(authorized.location(), &cookie_from(&check)).await;
    assert_eq!(without_request_id(response.location()), STALE);
}

#[test]
fn invalid_origins_and_conflicting_settings_are_rejected() {
    let fixture = Fixture::with_proxy();
    let id = ClientId::parse("wiki").unwrap();
    let origins = [
        "http://a.example",
        "https://a.example/",
        "https://A.example",
        "https://*.example",
        "https://iam.example.org:8443",
    ];
    let conflicts = [json!({"grant_types": ["refresh_token"]}), json!({"require_pushed_authorization_requests": true})];
    for fields in origins.into_iter().map(|origin| json!({"forward_auth_origins": [origin]})).chain(conflicts) {
        let patch: ClientPatch = serde_json::from_value(fields).unwrap();
        let result = fixture.memory_store.run(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            client::update(tx, &realm, &id, &patch, &Caller::system())
        });
        let error = result.unwrap().unwrap_err().to_string();
        assert!(error.contains("forward_auth_origins"), "{error}");
    }
}

#[tokio::test]
async fn error_page_matches_the_authorization_error() {
    let fixture = Fixture::with_proxy();
    for (error, status) in [("access_denied", 403), ("invalid_scope", 400), ("temporarily_unavailable", 503)] {
        let response = fixture.open_callback(&format!("{ORIGIN}/.woad/callback?error={error}"), "").await;
        let path = response.location().strip_prefix("https://iam.example.org").unwrap();
        assert!(path.contains("&request="), "{path}");
        assert_eq!(fixture.get(path).await.status, status, "{error}");
    }
}
