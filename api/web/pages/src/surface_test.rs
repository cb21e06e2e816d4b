//! Tests of the properties of every page: headers, escaping and limits.

use woad_identity::Caller;
use woad_identity::authentication::password_reset_link::LinkKind;
use woad_identity::clients::client::ClientPatch;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};

use crate::testing::{FORM_CONTENT_TYPE, Fixture, PASSWORD, PageExt, vo};

const PAYLOADS: [&str; 12] = [
    "<script>alert(1)</script>",
    "\"><script>alert(1)</script>",
    "'><img src=x onerror=alert(1)>",
    "\" autofocus onfocus=\"alert(1)",
    "' onmouseover='alert(1)",
    "</title><script>alert(1)</script>",
    "</textarea><svg onload=alert(1)>",
    "javascript:alert(1)",
    "<svg/onload=alert(1)>",
    "{{7*7}}{% raw %}${7*7}",
    "&lt;script&gt;alert(1)&lt;/script&gt;",
    "\u{202e}<b>\u{2066}\u{fffd}--><!--",
];

/// Asserts that a response's markup is well-formed and has only known elements without event handlers, whatever the
/// input, and that the payload itself appears nowhere.
fn assert_harmless(response: &crate::testing::TestResponse, payload: &str) {
    if response.headers.get("content-type").is_some_and(|media| media == "text/html; charset=utf-8") {
        response.elements();
        assert!(!payload.contains('<') || !response.text.contains(payload), "{payload} in {}", response.text);
    }
    assert!(!response.location().contains(['<', '"', '\'']), "{}", response.location());
}

#[tokio::test]
async fn input_is_never_reflected_as_markup() {
    let fixture = Fixture::new();
    let signed_in = fixture.signed_in("alice").await;
    let link = fixture.create_link(1, LinkKind::SetPassword);
    let csrf = signed_in.get("/account").await.field_value("csrf");
    for payload in PAYLOADS {
        let hint = fixture.continuation("rp", &[("login_hint", payload), ("ui_locales", payload), ("state", payload)]);
        let query = crate::testing::encode_form(&[("p", payload)]);
        let value = query.trim_start_matches("p=");
        for browser in [&fixture.browser(), &signed_in] {
            for path in [
                format!("/login?continue={hint}"),
                format!("/login?continue={value}"),
                format!("/login?done={value}"),
                format!("/login?ui_locales={value}"),
                format!("/consent?continue={hint}"),
                format!("/consent?continue={value}"),
                format!(
                    "/logout?client_id={value}&state={value}&post_logout_redirect_uri={value}&id_token_hint={value}"
                ),
                format!("/account?done={value}"),
                format!("/link/{}", value.replace("%2F", "_").replace('+', "_")),
            ] {
                assert_harmless(&browser.get(&path).await, payload);
            }
            for header in ["accept-language", "user-agent", "origin"] {
                if payload.is_ascii() {
                    assert_harmless(
                        &browser.send("GET", "/login?done=logout", &[(header, payload)], "").await,
                        payload,
                    );
                }
            }
            let login = [("username", payload), ("password", payload), ("continue", payload), ("csrf", payload)];
            assert_harmless(&browser.post("/login", &login).await, payload);
            assert_harmless(
                &browser.post(&link, &[("password", payload), ("again", payload), ("csrf", payload)]).await,
                payload,
            );
        }
        let browser = fixture.browser();
        assert_harmless(
            &browser.open_and_submit("/login", &[("username", payload), ("password", payload)]).await,
            payload,
        );
        let names = ["session", "client", "current", "password", "again", "scope", "remember", "continue", "username"];
        let fields: Vec<_> = names.iter().map(|name| (*name, payload)).chain([("csrf", csrf.as_str())]).collect();
        for path in ["/account/sessions/end", "/account/approvals/remove", "/account/password", "/consent"] {
            assert_harmless(&signed_in.post(path, &fields).await, payload);
        }
    }
}

#[tokio::test]
async fn client_names_are_escaped() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    for (n, payload) in PAYLOADS.into_iter().filter(|payload| payload.is_ascii()).enumerate() {
        let id = format!("c{n}");
        fixture.create_client(&id, ClientPatch { client_name: Some(payload.to_owned()), ..ClientPatch::default() });
        let page = browser.get(&format!("/consent?continue={}", fixture.continuation(&id, &[]))).await;
        assert_eq!(page.status, 200);
        assert_harmless(&page, payload);
        assert!(page.contains_text(payload));
    }
}

#[tokio::test]
async fn every_page_forbids_foreign_scripts_framing_and_referrers() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let link = fixture.create_link(2, LinkKind::SetPassword);
    let consent = format!("/consent?continue={}", fixture.continuation("rp", &[]));
    for path in ["/login?done=logout", "/account", "/logout", "/link/x", "/consent", &link, &consent] {
        let response = browser.get(path).await;
        response.elements();
        let policy = response.headers["content-security-policy"].to_str().unwrap();
        for directive in
            ["default-src 'none'", "style-src 'self'", "img-src 'self'", "frame-ancestors 'none'", "base-uri 'none'"]
        {
            assert!(policy.contains(directive), "{path}: {policy}");
        }
        // Only pages with the navigation menu or with passkeys have a script, which is our own.
        let has_script = matches!(path, "/account" | "/login?done=logout");
        assert_eq!(policy.contains("script-src 'self'"), has_script, "{path}: {policy}");
        assert_eq!(response.text.contains("<script"), has_script, "{path}");
        assert!(!policy.contains("unsafe"));
        // The consent page redirects to the client.
        assert_eq!(policy.contains("form-action 'self'"), path != consent, "{path}: {policy}");
        for (name, value) in [
            ("x-frame-options", "DENY"),
            ("referrer-policy", "no-referrer"),
            ("cache-control", "no-store"),
            ("x-content-type-options", "nosniff"),
            ("cross-origin-opener-policy", "same-origin"),
        ] {
            assert_eq!(response.headers[name], value, "{path} {name}");
        }
        assert!(response.headers.contains_key("permissions-policy"));
    }
}

#[tokio::test]
async fn invalid_requests_get_html_error_pages() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    let large = format!("username={}", "x".repeat(70_000));
    let response = browser.send("POST", "/login", &[("content-type", FORM_CONTENT_TYPE)], &large).await;
    assert_eq!(response.status, 413);
    assert!(response.contains_text("accept 64 KiB") && !response.contains_text("the body is too large"));
    for media in ["application/json", "multipart/form-data; boundary=x", "text/plain"] {
        let response = browser.send("POST", "/login", &[("content-type", media)], "{}").await;
        assert_eq!(response.status, 415, "{media}");
        response.elements();
    }
    for body in ["username=%", "username=%ff", "username=a&username=b", "username=%00"] {
        let response = browser.send("POST", "/login", &[("content-type", FORM_CONTENT_TYPE)], body).await;
        assert_eq!(response.status, 400, "{body}");
        response.elements();
    }
    for (method, path) in
        [("PUT", "/login"), ("DELETE", "/account"), ("POST", "/account"), ("GET", "/account/password")]
    {
        assert_eq!(browser.send(method, path, &[], "").await.status, 405, "{method} {path}");
    }
    let response = browser.send("GET", "/login", &[("host", "evil.example")], "").await;
    assert_eq!(response.status, 421);
    assert!(response.contains_text("Unknown site"));
    for file in ["/woad/style.css", "/woad/icon.svg"] {
        assert_eq!(
            browser.send("GET", file, &[("host", "evil.example")], "").await.status,
            200,
            "the error page needs {file}"
        );
    }
    let password = format!("/login?password={}", PASSWORD.replace(' ', "+"));
    assert_eq!(browser.get(&password).await.status, 400);
    assert_eq!(browser.send("HEAD", "/login", &[], "").await.status, 200);
}

#[tokio::test]
async fn error_pages_use_the_users_language_and_show_a_reference() {
    let fixture = Fixture::new();
    let response = fixture.browser().send("GET", "/link/x", &[("accept-language", "de-DE,de;q=0.9")], "").await;
    assert!(
        response.contains_text("Dieser Link funktioniert nicht mehr") && response.text.contains("<html lang=\"de\"")
    );
    let reference = response.headers["x-request-id"].to_str().unwrap();
    let end = &reference[reference.len() - 8..];
    assert!(response.text.contains(&format!("Kennung: <code>{end}</code>")), "{reference} in {}", response.text);
}

/// This includes unknown paths, which no handler sees.
#[tokio::test]
async fn every_error_page_shows_the_organisation_and_one_next_step() {
    let fixture = Fixture::new();
    let settings = SettingsPatch { support_mail: Some("help@river.example".to_owned()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let browser = fixture.browser();
    for (path, title) in [("/nothing", "Page not found"), ("/link/x", "This link is no longer valid")] {
        let page = browser.send("GET", path, &[("accept", "text/html")], "").await;
        assert!(page.contains_text(title) && page.contains_text("The <Virtual> Organisation"), "{path}: {}", page.text);
        let links: Vec<_> = page.elements().into_iter().filter(|element| element.name == "a").collect();
        let links: Vec<_> = links.iter().filter_map(|link| link.get("href")).collect();
        assert_eq!(links, ["/account", "mailto:help@river.example"], "{path}");
    }
    assert!(browser.get("/nothing").await.text.starts_with('{'), "API clients get JSON, not a page");
}

#[tokio::test]
async fn stylesheet_and_icon_are_cached_forever_under_versioned_urls() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    let page = browser.get("/login").await.elements();
    let style = page.iter().find(|element| element.get("rel") == Some("stylesheet")).unwrap();
    let versioned = browser.get(style.get("href").unwrap()).await;
    assert_eq!(versioned.headers["content-type"], "text/css; charset=utf-8");
    assert_eq!(versioned.headers["cache-control"], "public, max-age=31536000, immutable");
    let unversioned = browser.get("/woad/style.css?v=other").await;
    assert_eq!(unversioned.headers["cache-control"], "public, no-cache");
    assert_eq!(unversioned.text, versioned.text);
    let tag = unversioned.headers["etag"].to_str().unwrap();
    assert_eq!(browser.send("GET", "/woad/style.css", &[("if-none-match", tag)], "").await.status, 304);
    assert_eq!(browser.get("/woad/icon.svg").await.headers["content-type"], "image/svg+xml");
    // Where INDIGO's dashboard is installed, it serves everything below `/ui`.
    let files = page.iter().filter(|element| matches!(element.name.as_str(), "link" | "img"));
    let mut files = files.filter_map(|file| file.get("src").or_else(|| file.get("href")));
    assert!(files.all(|file| !file.starts_with("/ui/")));
    assert_eq!(browser.get("/ui/style.css").await.text, versioned.text, "the URL of release 0.2 still works");
}

#[tokio::test]
async fn accent_style_sheet_is_derived_only_from_a_valid_colour() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    assert!(browser.get("/woad/accent.css?v=880000.a").await.text.contains("--primary: #880000;"));
    assert_eq!(browser.get("/woad/accent.css?v=red;a").await.text, "");
}
