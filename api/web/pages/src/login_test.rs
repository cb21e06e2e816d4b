//! HTTP-level tests of signing in and out.

use std::time::Duration;

use woad_identity::tokens::keys::{KeyCache, SigningAlg};
use woad_identity::users::admin_role::{self, Role};
use woad_identity::{Caller, UserId};

use crate::testing::{CALLBACK, Fixture, PASSWORD, PageExt, is_login_redirect, vo};

const REJECTION_MESSAGE: &str = "The username or password is incorrect, or the account cannot be used.";
const SESSION_COOKIE: &str = "__Host-woad";

fn session_cookie(browser: &crate::testing::Browser<'_>) -> Option<String> {
    browser.jar.borrow().get(SESSION_COOKIE).cloned()
}

#[tokio::test]
async fn user_signs_in_and_sees_their_account() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    let page = browser.get("/account").await;
    assert!(is_login_redirect(&page));
    let response = browser.sign_in("/login", "alice", PASSWORD).await;
    assert_eq!((response.status, response.location()), (303, "/home"));
    for cookie in [SESSION_COOKIE, "__Host-woad-device"] {
        let set = response.cookie(cookie).unwrap();
        assert!(set.ends_with("; Path=/; Secure; HttpOnly; SameSite=Lax") || set.contains("SameSite=Lax; Max-Age="));
    }
    assert!(response.cookie("__Host-woad-csrf").unwrap().contains("Max-Age=0"));
    let account = browser.get("/account/security").await;
    assert!(account.contains_text("alice") && account.contains_text("1 active session"));
    let home = browser.get("/").await;
    assert_eq!((home.status, home.location()), (303, "/home"));
    let again = browser.get("/login").await;
    assert_eq!((again.status, again.location()), (303, "/home"));
}

#[tokio::test]
async fn start_page_is_the_overview_for_users_who_may_open_it() {
    let fixture = Fixture::new();
    fixture.run_operation(|tx| {
        admin_role::grant_permanently(tx, &vo(), Role::Auditor, UserId([1; 16]), &Caller::system())
    });
    let browser = fixture.browser();
    assert_eq!(browser.get("/").await.location(), "/login");
    assert_eq!(browser.sign_in("/login", "alice", PASSWORD).await.location(), "/overview");
    for path in ["/", "/login"] {
        assert_eq!(browser.get(path).await.location(), "/overview");
    }
}

#[tokio::test]
async fn email_address_works_as_username() {
    let fixture = Fixture::new();
    let response = fixture.browser().sign_in("/login", "ALICE@example.org", PASSWORD).await;
    assert_eq!(response.status, 303);
}

#[tokio::test]
async fn whitespace_and_invisible_characters_around_username_are_ignored() {
    let fixture = Fixture::new();
    for name in ["alice ", " alice", "alice@example.org ", "alice\u{a0}", "\u{200b}alice"] {
        let response = fixture.browser().sign_in("/login", name, PASSWORD).await;
        assert_eq!(response.status, 303, "{name:?}");
    }
}

#[tokio::test]
async fn every_rejection_has_the_same_message_and_keeps_the_username() {
    let fixture = Fixture::new();
    fixture.create_user("carol", 3);
    fixture.set_user_active(UserId([3; 16]), false);
    let mut pages = Vec::new();
    for name in ["alice", "carol", "no-such-user"] {
        let password = if name == "alice" { "wrong horse battery" } else { PASSWORD };
        let response = fixture.browser().sign_in("/login", name, password).await;
        assert_eq!(response.status, 403, "{name}");
        assert!(response.contains_text(REJECTION_MESSAGE), "{name}");
        assert_eq!(response.field_value("username"), name);
        assert!(response.cookie(SESSION_COOKIE).is_none());
        assert!(!response.text.contains(password));
        let csrf = response.field_value("csrf");
        let challenge = response.text.split("&#34;").skip_while(|part| *part != "challenge").nth(2).unwrap();
        pages.push(response.text.replace(&csrf, "CSRF").replace(challenge, "CHALLENGE").replace(name, "NAME"));
    }
    assert_eq!(pages[0], pages[1]);
    assert_eq!(pages[0], pages[2]);
}

#[tokio::test]
async fn empty_fields_are_marked_as_errors() {
    let fixture = Fixture::new();
    let response = fixture.browser().open_and_submit("/login", &[("username", ""), ("password", "")]).await;
    assert_eq!(response.status, 400);
    let page = response.elements();
    let name = page.iter().find(|element| element.get("id") == Some("username")).unwrap();
    assert_eq!(name.get("aria-invalid"), Some("true"));
    assert_eq!(name.get("aria-describedby"), Some("username-fault"));
    assert!(response.text.contains("role=\"alert\"") && response.text.contains("href=\"#password\""));
}

#[tokio::test]
async fn sign_in_terminates_the_previous_session() {
    let fixture = Fixture::new();
    let attacker = fixture.signed_in("bob").await;
    let planted = session_cookie(&attacker).unwrap();
    let victim = fixture.browser();
    victim.jar.borrow_mut().insert(SESSION_COOKIE.to_owned(), planted.clone());
    let response = victim.sign_in("/login?done=logout", "alice", PASSWORD).await;
    assert_eq!(response.status, 303);
    assert_ne!(session_cookie(&victim), Some(planted));
    assert!(is_login_redirect(&attacker.get("/account").await));
    assert!(victim.get("/account").await.contains_text("alice"));
}

#[tokio::test]
async fn form_without_this_browsers_csrf_token_does_not_sign_in() {
    let fixture = Fixture::new();
    let own_browser = fixture.browser();
    let other = fixture.browser();
    let other_csrf = other.get("/login").await.field_value("csrf");
    let own_csrf = own_browser.get("/login").await.field_value("csrf");
    let login_fields = |csrf: &'static str| [("username", "alice"), ("password", PASSWORD), ("csrf", csrf)];
    for csrf in ["", "x", Box::leak(other_csrf.into_boxed_str())] {
        let response = own_browser.post("/login", &login_fields(csrf)).await;
        assert_eq!(response.status, 403, "{csrf}");
        assert!(response.contains_text("This form has expired."), "{csrf}");
        assert_eq!(response.field_value("username"), "alice");
        assert!(response.cookie(SESSION_COOKIE).is_none());
    }
    let own_csrf: &'static str = Box::leak(own_csrf.into_boxed_str());
    for headers in [[("origin", "https://evil.example")], [("sec-fetch-site", "cross-site")]] {
        let [header] = headers;
        let headers = [header, ("content-type", crate::testing::FORM_CONTENT_TYPE)];
        let response =
            own_browser.send("POST", "/login", &headers, &crate::testing::encode_form(&login_fields(own_csrf))).await;
        assert_eq!(response.status, 403, "{header:?}");
    }
    // The cookie is gone: the entered text is kept, and the form works again.
    own_browser.jar.borrow_mut().clear();
    let again = own_browser.post("/login", &login_fields(own_csrf)).await;
    assert_eq!(again.status, 403);
    let response = own_browser.submit_form("/login", &again, &[("username", "alice"), ("password", PASSWORD)]).await;
    assert_eq!(response.status, 303, "{}", response.text);
    let late_browser = fixture.browser();
    let page = late_browser.get("/login").await;
    fixture.advance_time(Duration::from_hours(13));
    let response = late_browser.submit_form("/login", &page, &[("username", "alice"), ("password", PASSWORD)]).await;
    assert_eq!(response.status, 403);
}

#[tokio::test]
async fn too_many_attempts_are_throttled_even_with_the_right_password() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    for _ in 0..6 {
        assert_eq!(browser.sign_in("/login", "alice", "wrong horse battery").await.status, 403);
    }
    let response = browser.sign_in("/login", "alice", PASSWORD).await;
    assert_eq!(response.status, 429);
    assert!(
        response.contains_text("Too many attempts. Try again in 1 second.")
            && !response.contains_text(REJECTION_MESSAGE)
    );
    assert_eq!(response.headers["retry-after"], "1");
    fixture.advance_time(Duration::from_secs(1));
    assert_eq!(browser.sign_in("/login", "alice", PASSWORD).await.status, 303);
    let text = prometheus::TextEncoder::new().encode_to_string(&fixture.registry.gather()).unwrap();
    for (outcome, count) in [("refused", 6), ("throttled", 1), ("signed_in", 1)] {
        assert!(text.contains(&format!("woad_sign_ins_total{{outcome=\"{outcome}\"}} {count}")), "{text}");
    }
}

#[tokio::test]
async fn suspended_user_is_signed_out_immediately() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    fixture.set_user_active(UserId([1; 16]), false);
    assert!(is_login_redirect(&browser.get("/account").await));
}

#[tokio::test]
async fn login_hint_is_prefilled_and_client_name_is_shown() {
    let fixture = Fixture::new();
    let text = fixture.continuation("rp", &[("login_hint", "al\"ice"), ("ui_locales", "de")]);
    let page = fixture.browser().get(&format!("/login?continue={text}")).await;
    assert_eq!(page.status, 200);
    assert_eq!(page.field_value("username"), "al\"ice");
    assert!(page.text.contains("weiter zu <bdi dir=\"auto\">The &#60;rp&#62;</bdi>"), "{}", page.text);
    assert!(page.text.contains("<html lang=\"de\""));
    let policy = page.headers["content-security-policy"].to_str().unwrap();
    assert!(!policy.contains("form-action"), "the client may redirect its users anywhere: {policy}");
}

#[tokio::test]
async fn invalid_continuation_causes_no_redirect() {
    let fixture = Fixture::new();
    let good = fixture.continuation("rp", &[]);
    let browser = fixture.browser();
    for bad in ["x", "https://evil.example", "//evil.example", &good[1..]] {
        let response = browser.get(&format!("/login?continue={bad}")).await;
        assert_eq!(response.status, 400, "{bad}");
        assert!(response.contains_text("This page has expired"));
        let csrf = browser.get("/login").await.field_value("csrf");
        let fields = [("username", "alice"), ("password", PASSWORD), ("csrf", &csrf), ("continue", bad)];
        assert_eq!(browser.post("/login", &fields).await.status, 400, "{bad}");
    }
    let path = format!("/login?continue={good}");
    let response = browser.sign_in(&path, "alice", PASSWORD).await;
    assert_eq!((response.status, response.location()), (303, format!("/authorize?continue={good}").as_str()));
    fixture.advance_time(Duration::from_secs(3601));
    assert_eq!(browser.get(&path).await.status, 400);
}

#[tokio::test]
async fn signing_out_terminates_the_session_on_the_server() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let token = session_cookie(&browser).unwrap();
    let page = browser.get("/logout").await;
    assert!(page.contains_text("Do you want to sign out of"));
    let response = browser.submit_form("/logout", &page, &[]).await;
    assert_eq!((response.status, response.location()), (303, "/login?done=logout"));
    assert!(session_cookie(&browser).is_none());
    assert!(browser.get("/login?done=logout").await.contains_text("You are signed out."));
    browser.jar.borrow_mut().insert(SESSION_COOKIE.to_owned(), token);
    assert!(is_login_redirect(&browser.get("/account").await));
}

#[tokio::test]
async fn login_page_leads_only_to_registered_redirect_uris() {
    let fixture = Fixture::new();
    for (client, redirect_uri, is_registered) in [
        ("rp", CALLBACK, true),
        ("rp", "https://evil.example/cb", false),
        ("rp", "https://rp.example/cb/", false),
        ("no-such-client", CALLBACK, false),
    ] {
        let text = fixture.continuation(client, &[("redirect_uri", redirect_uri)]);
        let page = fixture.browser().get(&format!("/login?continue={text}")).await;
        let policy = page.headers["content-security-policy"].to_str().unwrap();
        assert_eq!(policy.ends_with("form-action 'self'"), !is_registered, "{redirect_uri}: {policy}");
        assert!(!page.text.contains("evil"));
    }
}

/// The ID token of a user in hundreds of groups is many kilobytes long.
#[tokio::test]
async fn client_can_sign_user_out_with_id_token_too_long_for_a_url() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let signer =
        fixture.memory_store.with_view(|view| KeyCache::new().signer(view, &vo(), SigningAlg::Rs256)).unwrap().unwrap();
    let claims = format!(
        r#"{{"iss":"https://iam.example.org/","sub":"{}","aud":"rp","kid":"RS256","iat":1,"exp":2,"groups":["{}"]}}"#,
        UserId([1; 16]),
        "g".repeat(20_000)
    );
    let hint = signer.sign_jwt(claims.as_bytes()).unwrap();
    let bye = "https://rp.example/bye";
    let posted = [("id_token_hint", hint.as_str()), ("post_logout_redirect_uri", bye), ("state", "s")];
    let sent = browser.post("/logout", &posted).await;
    assert!(sent.location().starts_with("/logout?id_token_hint=") && sent.location().len() < 1_000);
    let logout_response = browser.get(sent.location()).await;
    assert_eq!(
        (logout_response.status, logout_response.location()),
        (303, "https://rp.example/bye?state=s"),
        "{}",
        logout_response.text
    );
    assert!(is_login_redirect(&browser.get("/account").await));
}

#[tokio::test]
async fn link_or_cross_site_form_cannot_sign_user_out() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    for path in ["/logout", "/logout?client_id=rp&post_logout_redirect_uri=https://rp.example/bye&state=x"] {
        assert_eq!(browser.get(path).await.status, 200, "{path}");
    }
    for fields in [&[][..], &[("csrf", "x")], &[("csrf", "x"), ("client_id", "rp")]] {
        assert_eq!(browser.post("/logout", fields).await.status, 403, "{fields:?}");
    }
    let posted = [("client_id", "rp"), ("state", "a b")];
    let response = browser.post("/logout", &posted).await;
    assert_eq!((response.status, response.location()), (303, "/logout?client_id=rp&state=a+b"));
    assert_eq!(browser.get("/account").await.status, 200);
}

#[tokio::test]
async fn logout_redirects_only_to_registered_uris() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let path = "/logout?client_id=rp&post_logout_redirect_uri=https%3A%2F%2Frp.example%2Fbye&state=s%201";
    let page = browser.get(path).await;
    assert!(page.contains_text("The <rp>"));
    let policy = page.headers["content-security-policy"].to_str().unwrap();
    assert!(!policy.contains("form-action"), "{policy}");
    let response = browser.submit_form("/logout", &page, &[]).await;
    assert_eq!((response.status, response.location()), (303, "https://rp.example/bye?state=s%201"));
    for uri in ["https://rp.example/bye/", "https://evil.example", "https://rp.example/cb", "javascript:alert(1)"] {
        let query = crate::testing::encode_form(&[("client_id", "rp"), ("post_logout_redirect_uri", uri)]);
        let response = fixture.browser().get(&format!("/logout?{query}")).await;
        assert_eq!((response.status, response.location()), (303, "/login?done=logout"), "{uri}");
    }
}

#[tokio::test]
async fn requests_without_a_session_write_nothing() {
    let fixture = Fixture::new();
    let before = fixture.revision();
    let browser = fixture.browser();
    for path in ["/login", "/logout", "/account", "/", "/consent", "/link/x", "/ui/style.css", "/ui/logo"] {
        browser.get(path).await;
    }
    let after = fixture.revision();
    assert_eq!(before, after, "anonymous requests write nothing");
}

#[tokio::test]
async fn logout_page_reports_a_rejected_redirect_uri() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    for (uri, is_rejected) in [("https://rp.example/bye", false), ("", false), ("https://rp.example/other", true)] {
        let page = browser.get(&format!("/logout?client_id=rp&post_logout_redirect_uri={uri}")).await;
        assert_eq!((page.status, page.contains_text("You will not return")), (200, is_rejected), "{uri}");
    }
}

#[tokio::test]
async fn form_in_a_second_tab_continues_unless_a_new_sign_in_is_needed() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    fixture.advance_time(Duration::from_secs(5));
    for (username, prompt, site, status) in [
        ("alice", "consent", "same-origin", 303),
        ("alice", "login", "same-origin", 403),
        ("bob", "consent", "same-origin", 403),
        ("alice", "consent", "cross-site", 403),
    ] {
        let continuation = fixture.continuation("rp", &[("prompt", prompt)]);
        let fields = [("username", username), ("csrf", "old"), ("continue", continuation.as_str())];
        let headers = [("sec-fetch-site", site), ("content-type", crate::testing::FORM_CONTENT_TYPE)];
        let response = browser.send("POST", "/login", &headers, &crate::testing::encode_form(&fields)).await;
        assert_eq!(response.status, status, "{username} {prompt} {site}");
        assert!(response.cookie(SESSION_COOKIE).is_none());
    }
}
