//! Tests of page requests: the input that handlers receive, and the forms that are rejected beforehand.

use axum::Router;
use http::header::{RETRY_AFTER, SET_COOKIE};
use raft_store_core::{Freshness, StoreError};
use woad_identity::authentication::session;
use woad_identity::opaque_token::{OpaqueToken, TokenHash};

use super::{CsrfCheckedCall, PageCall, PageErrorKind, PlainTextRenderer, RawParametersCall, render_error_page};
use crate::context::{Peer, RequestContext};
use crate::error::{ErrorFormat, HttpRequestError};
use crate::route::{RequirementKind, Route, Routes};
use crate::services::Services;
use crate::testing::{ANNA, FORM_CONTENT_TYPE, Fixture, HOST_NAME, TestResponse, call, vo};
use crate::{WithPath, cookie};

#[derive(serde::Deserialize)]
struct NamePath {
    name: String,
}

async fn show(services: Services, WithPath(call, path): WithPath<PageCall, NamePath>) -> String {
    let user_name = match call.session {
        Some(hash) => {
            let request = call.context.store_request();
            let live =
                services.store.view(&request, Freshness::Linearizable, |view| session::validate(view, &vo(), &hash));
            live.await.unwrap().value.map_or_else(|none| none.to_string(), |live| live.user().row.user_name.clone())
        }
        None => "anonymous".to_owned(),
    };
    let read_x_param = |form: &crate::Form| form.get("x").unwrap_or_default().to_owned();
    format!("{user_name}|{}|{}|{}", path.name, read_x_param(&call.query), read_x_param(&call.form))
}

async fn submit(_: Services, CsrfCheckedCall(call): CsrfCheckedCall) -> String {
    format!("done {}", call.form.get("x").unwrap_or_default())
}

async fn echo_parameters(_: Services, call: RawParametersCall) -> String {
    let pairs: Vec<String> = call.parameters.iter().map(|(name, value)| format!("{name}={value}")).collect();
    pairs.join(";")
}

fn router(fixture: &Fixture) -> Router {
    let routes = Routes::new(ErrorFormat::OAuth)
        .with(Route::get("/show/{name}", show))
        .with(Route::post("/show/{name}", show))
        .with(Route::post("/act", submit))
        .with(Route::post("/every", echo_parameters))
        .with(Route::get("/every", echo_parameters));
    let requires: Vec<_> = routes.declared().map(|(_, _, requires)| requires).collect();
    assert_eq!(
        requires,
        [
            RequirementKind::Page,
            RequirementKind::Page,
            RequirementKind::CsrfCheckedForm,
            RequirementKind::Page,
            RequirementKind::Page
        ]
    );
    fixture.router(routes)
}

fn format_cookie(name: &str, token: &OpaqueToken) -> String {
    format!("{name}={}", token.reveal())
}

#[tokio::test]
async fn page_call_has_session_and_parameters() {
    let fixture = Fixture::new();
    let router = router(&fixture);
    let session = fixture.sign_in_anna();
    let cookie = format_cookie("__Host-woad", &session);
    let get = async |cookie: &str| call(&router, "GET", "/show/a%20b?x=1", &[("cookie", cookie)], "").await.text;
    assert_eq!(get(&cookie).await, "anna|a b|1|");
    assert_eq!(get("other=1").await, "anonymous|a b|1|");
    assert_eq!(get("__Host-woad=short").await, "anonymous|a b|1|");
    assert_eq!(get(&format!("{cookie}; {cookie}")).await, "anonymous|a b|1|", "duplicate session cookies are ignored");
    let headers = [("cookie", cookie.as_str()), ("content-type", FORM_CONTENT_TYPE), ("origin", "https://rp.example")];
    assert_eq!(
        call(&router, "POST", "/show/a", &headers, "x=2").await.text,
        "anna|a||2",
        "this route accepts a POST from any origin"
    );
    fixture.set_user_active(ANNA, false);
    assert_ne!(get(&cookie).await, "anna|a b|1|");
}

/// A form needs a CSRF proof that was issued for this browser, and must not come from another site.
#[tokio::test]
async fn form_without_valid_csrf_proof_is_rejected() {
    let fixture = Fixture::new();
    let router = router(&fixture);
    let session = fixture.sign_in_anna();
    let other = OpaqueToken::from_random(&[9; 32]);
    let own_cookie = format_cookie("__Host-woad", &session);
    let before = format_cookie("__Host-woad-csrf", &other);
    let proof = fixture.csrf_proof(&session.hash());
    let other_proof = fixture.csrf_proof(&other.hash());
    let post = async |headers: &[(&str, &str)], proof: &str| -> TestResponse {
        let all_headers = [&[("content-type", FORM_CONTENT_TYPE)], headers].concat();
        call(&router, "POST", "/act", &all_headers, &format!("x=1&csrf={proof}")).await
    };
    let own_origin = format!("https://{HOST_NAME}");
    for (headers, proof) in [
        (&[("cookie", own_cookie.as_str())][..], &proof),
        (&[("cookie", own_cookie.as_str()), ("origin", &own_origin), ("sec-fetch-site", "same-origin")], &proof),
        (&[("cookie", own_cookie.as_str()), ("origin", "null"), ("sec-fetch-site", "same-origin")], &proof),
        (&[("cookie", before.as_str())], &other_proof),
    ] {
        let response = post(headers, proof).await;
        assert_eq!((response.status, response.text.as_str()), (200, "done 1"), "{headers:?}");
    }
    let empty = String::new();
    let both_cookies = format!("{own_cookie}; {before}");
    for (headers, proof) in [
        (&[("cookie", own_cookie.as_str())][..], &empty),
        (&[("cookie", own_cookie.as_str())], &other_proof),
        (&[("cookie", before.as_str())], &proof),
        (&[("cookie", both_cookies.as_str())], &other_proof),
        (&[], &proof),
        (&[("cookie", own_cookie.as_str()), ("origin", "https://evil.example")], &proof),
        (&[("cookie", own_cookie.as_str()), ("sec-fetch-site", "cross-site")], &proof),
        (&[("cookie", own_cookie.as_str()), ("sec-fetch-site", "same-site")], &proof),
    ] {
        let response = post(headers, proof).await;
        assert_eq!(response.status, 403, "{headers:?}");
        assert!(response.text.starts_with("Error: forged. Reference: "), "{}", response.text);
    }
}

#[tokio::test]
async fn invalid_form_gets_an_error_page() {
    let fixture = Fixture::new();
    let router = router(&fixture);
    let huge = "x=".to_owned() + &"a".repeat(crate::limits::MAX_FORM_BYTES);
    for (headers, body, status) in [
        (&[("content-type", "application/json")][..], "{}", 415),
        (&[], "", 415),
        (&[("content-type", FORM_CONTENT_TYPE)], huge.as_str(), 413),
        (&[("content-type", FORM_CONTENT_TYPE)], "x=%zz", 400),
        (&[("content-type", FORM_CONTENT_TYPE)], "x=1&x=2", 400),
        (&[("content-type", FORM_CONTENT_TYPE), ("content-encoding", "gzip")], "x=1", 415),
    ] {
        let response = call(&router, "POST", "/show/a", headers, body).await;
        assert_eq!(response.status, status, "{headers:?}");
        assert!(response.text.starts_with("Error: "), "{}", response.text);
    }
    assert_eq!(call(&router, "GET", "/show/a?x=%zz", &[], "").await.status, 400);
    assert_eq!(call(&router, "GET", "/show/a%00", &[], "").await.status, 400);
}

#[tokio::test]
async fn raw_parameters_are_passed_as_sent() {
    let fixture = Fixture::new();
    let router = router(&fixture);
    let form = [("content-type", FORM_CONTENT_TYPE)];
    let posted = call(&router, "POST", "/every?a=1&a=2", &form, "a=3&b=&c=%20").await;
    assert_eq!(posted.text, "a=1;a=2;a=3;b=;c= ");
    assert_eq!(call(&router, "GET", "/every?a=1&a=1", &[], "").await.text, "a=1;a=1");
    for (method, uri, body, status) in [
        ("GET", "/every?a=%zz", "", 400),
        ("POST", "/every", "a=%FF", 400),
        ("POST", "/every", &"a=1&".repeat(crate::limits::MAX_PARAMETERS + 1), 400),
    ] {
        assert_eq!(call(&router, method, uri, &form, body).await.status, status, "{method} {uri}");
    }
    assert_eq!(call(&router, "POST", "/every", &[], "a=1").await.status, 415);
}

#[test]
fn error_pages_have_status_and_retry_after() {
    let context = RequestContext::new(Peer::Unknown);
    let page = super::ErrorPage::new(PageErrorKind::NotFound, &context, &http::HeaderMap::new(), None);
    let rendered = render_error_page(&PlainTextRenderer, &page.clone().with_store_error(StoreError::Contended));
    assert_eq!((rendered.status().as_u16(), rendered.headers()[RETRY_AFTER].to_str().unwrap()), (503, "1"));
    let attempt = raft_store_core::AttemptId([0; 16]);
    assert_eq!(
        page.clone().with_store_error(StoreError::OutcomeUnknown { attempt }).kind,
        PageErrorKind::UnknownOutcome
    );
    assert_eq!(render_error_page(&PlainTextRenderer, &page.with_retry_after(9)).headers()[RETRY_AFTER], "9");
    for (error, status) in [
        (PageErrorKind::UnknownClient, 400),
        (PageErrorKind::UnknownRedirectUri, 400),
        (PageErrorKind::MissingRedirectUri, 400),
        (PageErrorKind::Stale, 400),
        (PageErrorKind::CsrfFailure, 403),
        (PageErrorKind::InvalidLink, 410),
        (PageErrorKind::Throttled, 429),
        (PageErrorKind::Rejected(HttpRequestError::BodyTooLarge), 413),
        (PageErrorKind::Rejected(HttpRequestError::Misdirected), 421),
    ] {
        assert_eq!(error.status().as_u16(), status, "{error:?}");
    }
}

#[test]
fn error_kind_names_are_unique_unless_shared_on_purpose() {
    let kinds = [
        PageErrorKind::UnknownClient,
        PageErrorKind::UnknownRedirectUri,
        PageErrorKind::MissingRedirectUri,
        PageErrorKind::BadRequest,
        PageErrorKind::Stale,
        PageErrorKind::CsrfFailure,
        PageErrorKind::InvalidLink,
        PageErrorKind::Forbidden,
        PageErrorKind::NotFound,
        PageErrorKind::Throttled,
        PageErrorKind::Unavailable,
        PageErrorKind::UnknownOutcome,
        PageErrorKind::Rejected(HttpRequestError::Internal),
        PageErrorKind::Rejected(HttpRequestError::Misdirected),
        PageErrorKind::Rejected(HttpRequestError::MethodNotAllowed),
    ];
    let mut names: Vec<_> = kinds.iter().map(|error| error.name()).collect();
    names.sort_unstable();
    names.dedup();
    assert_eq!(names.len(), kinds.len());
    assert_eq!(PageErrorKind::Rejected(HttpRequestError::NotFound).name(), PageErrorKind::NotFound.name());
}

#[test]
fn session_cookie_can_hold_a_token() {
    let token = OpaqueToken::from_random(&[1; 32]);
    let set = cookie::SESSION.set(token.reveal(), None).unwrap();
    let mut headers = http::HeaderMap::new();
    headers.insert(SET_COOKIE, set.clone());
    let pair = set.to_str().unwrap().split(';').next().unwrap().to_owned();
    headers.insert(http::header::COOKIE, pair.parse().unwrap());
    assert_eq!(cookie::SESSION.get(&headers).and_then(TokenHash::from_presented), Some(token.hash()));
}
