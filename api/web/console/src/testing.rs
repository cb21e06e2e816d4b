//! A test realm in an in-memory store, with users, clients and signed-in browsers.

use std::ops::Deref;
use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use http::Request;
use http::header::{CONTENT_TYPE, COOKIE, HOST};
use prometheus::Registry;
use woad_http::{ErrorFormat, Metrics, RejectionResponder, Services, middleware};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, UserId};
pub(crate) use woad_test_realm::{Browser, PageExt, TestResponse, vo};
use woad_test_realm::{HOST_NAME, TestRealm, cheap_password_hash, markup, send};
use woad_ui::error::DefaultPageRenderer;

/// An in-memory realm and the console's router.
pub(crate) struct ConsoleFixture {
    realm: TestRealm,
    pub(crate) router: Router,
}

impl Deref for ConsoleFixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.realm
    }
}

/// The start and end of a PNG file, which are all that is validated.
pub(crate) const PNG: &[u8] = b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\0\x40\0\0\0\x40\0\0\0\0IEND";

/// `ada`, an administrator.
pub(crate) const ADA: UserId = UserId([0xad; 16]);
/// `mira`, who has no role.
pub(crate) const MIRA: UserId = UserId([0x31; 16]);
/// `ben`, who has no role.
pub(crate) const BEN: UserId = UserId([0xbe; 16]);

impl ConsoleFixture {
    /// Creates the realm `vo` with [`ADA`], [`MIRA`] and [`BEN`].
    pub(crate) fn new() -> Self {
        Self::with_services(|services| services)
    }

    /// Like [`Self::new`], with modified services.
    pub(crate) fn with_services(configure: impl FnOnce(Services) -> Services) -> Self {
        let realm = TestRealm::new(woad_http::tables());
        let services = Services::new(realm.store(), Metrics::register(&Registry::new()).unwrap());
        let services = configure(services).with_page_renderer(Arc::new(DefaultPageRenderer));
        let responses = RejectionResponder::from(ErrorFormat::OAuth).with_error_pages(services.clone());
        let metrics = services.metrics.clone();
        let router = middleware::wrap(crate::routes().into_router(services), responses, metrics);
        let fixture = Self { realm, router };
        fixture.create_user("ada", ADA);
        fixture.create_user("mira", MIRA);
        fixture.create_user("ben", BEN);
        fixture.run_operation(|tx| user::grant_authority(tx, &vo(), ADA, Authority::Administrator, &Caller::system()));
        fixture
    }

    /// Uploads a file as a browser does.
    pub(crate) async fn upload_logo(&self, browser: &Browser<'_>, path: &str, csrf: &str, file: &[u8]) -> TestResponse {
        let head = format!(
            "--b\r\nContent-Disposition: form-data; name=\"csrf\"\r\n\r\n{csrf}\r\n--b\r\n\
             Content-Disposition: form-data; name=\"logo\"; filename=\"logo.png\"\r\nContent-Type: image/png\r\n\r\n"
        );
        let body = [head.as_bytes(), file, b"\r\n--b--\r\n"].concat();
        let cookies: Vec<String> = browser.jar.borrow().iter().map(|(name, value)| format!("{name}={value}")).collect();
        let request = Request::post(path).header(HOST, HOST_NAME).header(COOKIE, cookies.join("; "));
        let request =
            request.header("sec-fetch-site", "same-origin").header(CONTENT_TYPE, "multipart/form-data; boundary=b");
        send(&self.router, request.body(Body::from(body)).unwrap()).await
    }

    /// Creates another user who can sign in.
    pub(crate) fn create_user(&self, name: &str, id: UserId) {
        let display_name = format!("{}{}", name[..1].to_uppercase(), &name[1..]);
        self.realm.insert_user(id, name, &display_name, Some(&cheap_password_hash()));
    }

    /// Returns a browser in which the named user is signed in.
    pub(crate) fn browser(&self, name: &str) -> Browser<'_> {
        Browser::signed_in(&self.router, &self.realm.sign_in_user(name))
    }
}

/// Returns the fields that a browser submits for a page's form when the user changes nothing.
fn default_form_fields(page: &TestResponse) -> Vec<(String, String)> {
    let elements = page.elements();
    let is_sent = |element: &&markup::HtmlElement| match element.get("type") {
        Some("submit") => false,
        Some("checkbox" | "radio") => element.get("checked").is_some(),
        _ => !["search", "find"].contains(&element.get("name").unwrap_or_default()),
    };
    let mut inputs = elements.iter().filter(|element| element.name == "input").filter(is_sent);
    let mut fields: Vec<(String, String)> = Vec::new();
    for input in inputs.by_ref() {
        let name = input.get("name").unwrap();
        let value = input.get("value").unwrap_or_default();
        // The menu's forms carry the same CSRF token.
        if !fields.iter().any(|(known, _)| known == name) {
            fields.push((name.to_owned(), value.to_owned()));
        }
    }
    for (start, end) in [("<textarea id=\"", "</textarea>"), ("<select id=\"", "</select>")] {
        for part in page.text.split(start).skip(1) {
            let (name, rest) = part.split_once('"').unwrap();
            let body = rest.split_once(end).unwrap().0;
            let value = match end {
                "</textarea>" => body.split_once('>').unwrap().1,
                _ => body
                    .split("<option value=\"")
                    .find(|option| option.contains("\" selected>"))
                    .map_or("", |option| option.split('"').next().unwrap()),
            };
            fields.push((name.to_owned(), markup::unescape(value)));
        }
    }
    fields
}

/// Submits a page's form unchanged, except for the fields in `changes`.
pub(crate) async fn save(
    browser: &Browser<'_>,
    path: &str,
    page: &TestResponse,
    changes: &[(&str, &str)],
) -> TestResponse {
    let unchanged =
        default_form_fields(page).into_iter().filter(|(name, _)| !changes.iter().any(|(known, _)| known == name));
    let unchanged: Vec<(String, String)> = unchanged.collect();
    let unchanged = unchanged.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let all_fields: Vec<(&str, &str)> = unchanged.chain(changes.iter().copied()).collect();
    browser.post(path.split('?').next().unwrap(), &all_fields).await
}
