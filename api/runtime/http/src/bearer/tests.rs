//! Tests of access token handling at endpoints that use `UserinfoCall` or `ScimCall`.

use axum::Router;
use raft_store_core::StoredRecord;
use woad_identity::realms::realm::RealmNotBefore;

use super::{BearerError, ScimCall, UserinfoCall};
use crate::error::ErrorFormat;
use crate::route::{RequirementKind, Route, Routes};
use crate::services::Services;
use crate::testing::{ANNA, FORM_CONTENT_TYPE, Fixture, TestResponse, call, vo};

async fn whoami(_: Services, UserinfoCall(call): UserinfoCall) -> String {
    let user = call.bearer.user.as_ref().map(|StoredRecord { key, .. }| key.1.to_string());
    format!("{} {} {}", call.bearer.token.client, user.unwrap_or_default(), call.form.get("x").unwrap_or_default())
}

async fn echo_scim_body(_: Services, ScimCall(mut call): ScimCall) -> Result<String, axum::response::Response> {
    let denied = BearerError::InsufficientScope { required: "scim:read" }.respond(ErrorFormat::Scim);
    call.bearer.scopes.allows("scim:read").then_some(()).ok_or(denied)?;
    let body = call.incoming.read_bytes(crate::media_type::MediaType::Scim, 1024).await;
    Ok(String::from_utf8(body.map_err(|error| error.respond(ErrorFormat::Scim))?.to_vec()).unwrap())
}

async fn show_user_name(_: Services, UserinfoCall(call): UserinfoCall) -> Result<String, axum::response::Response> {
    let user = call.bearer.require_user().map_err(|error: BearerError| error.respond(ErrorFormat::OAuth))?;
    Ok(user.row.user_name.clone())
}

fn router(fixture: &Fixture) -> Router {
    let routes = Routes::new(ErrorFormat::OAuth)
        .with(Route::get("/who", whoami))
        .with(Route::post("/who", whoami))
        .with(Route::put("/scim", echo_scim_body))
        .with(Route::get("/user", show_user_name));
    assert!(routes.declared().all(|(_, _, requires)| requires == RequirementKind::AccessToken));
    fixture.router(routes)
}

fn challenge(response: &TestResponse) -> &str {
    response.header("www-authenticate")
}

async fn get_with_token(router: &Router, path: &str, token: &str) -> TestResponse {
    call(router, "GET", path, &[("authorization", &format!("Bearer {token}"))], "").await
}

#[tokio::test]
async fn token_is_accepted_only_in_header_or_form() {
    let fixture = Fixture::new();
    let router = router(&fixture);
    let token = fixture.issue_robot_token(None, "storage.read:/", &[]);
    let bearer = format!("Bearer {token}");
    let response = get_with_token(&router, "/who", &token).await;
    assert_eq!((response.status, response.text.as_str()), (200, "robot  "));
    let lower = call(&router, "GET", "/who", &[("authorization", &format!("bearer {token}"))], "").await;
    assert_eq!(lower.status, 200);
    let form = format!("access_token={token}&x=1");
    let response = call(&router, "POST", "/who", &[("content-type", FORM_CONTENT_TYPE)], &form).await;
    assert_eq!((response.status, response.text.as_str()), (200, "robot  1"));

    let form_and_bearer_headers = [("content-type", FORM_CONTENT_TYPE), ("authorization", bearer.as_str())];
    let duplicate_headers = [("authorization", bearer.as_str()), ("authorization", bearer.as_str())];
    let json = [("content-type", "application/json")];
    let query = format!("/who?access_token={token}");
    for (method, uri, headers, body, status, error) in [
        ("GET", "/who", &[][..], "", 401, ""),
        ("GET", "/who", &[("authorization", "Basic YTpi")], "", 401, ""),
        ("GET", query.as_str(), &[], "", 400, ""),
        ("POST", "/who", &form_and_bearer_headers, form.as_str(), 400, "invalid_request"),
        ("GET", "/who", &duplicate_headers, "", 400, ""),
        ("POST", "/who", &json, "{}", 401, ""),
        ("GET", "/who", &[("authorization", "Bearer")], "", 400, "invalid_request"),
        ("GET", "/who", &[("authorization", "Bearer a b")], "", 400, "invalid_request"),
        ("GET", "/who", &[("authorization", "Bearer abc")], "", 401, "invalid_token"),
    ] {
        let response = call(&router, method, uri, headers, body).await;
        assert_eq!(response.status, status, "{method} {uri} {headers:?}: {}", response.text);
        assert!(!response.text.contains(&token), "the response must not echo the token");
        if status == 401 && error.is_empty() {
            assert_eq!(
                challenge(&response),
                "Bearer realm=\"woad\"",
                "without a token, the challenge has no error details"
            );
        } else {
            assert!(challenge(&response).contains(error), "{}", challenge(&response));
        }
    }
}

#[tokio::test]
async fn token_that_is_no_longer_valid_is_rejected() {
    let fixture = Fixture::new();
    let router = router(&fixture);
    let anna_token = fixture.issue_robot_token(Some(ANNA), "openid", &[]);
    let robot_token = fixture.issue_robot_token(None, "storage.read:/", &[]);
    let response = get_with_token(&router, "/who", &anna_token).await;
    assert_eq!((response.status, response.text), (200, format!("robot {ANNA} ")));
    assert_eq!(get_with_token(&router, "/user", &anna_token).await.text, "anna");
    let response = get_with_token(&router, "/user", &robot_token).await;
    assert_eq!(response.status, 403);
    assert!(challenge(&response).contains("insufficient_scope"));

    fixture.set_user_active(ANNA, false);
    let response = get_with_token(&router, "/who", &anna_token).await;
    assert_eq!(response.status, 401);
    assert!(challenge(&response).contains("error=\"invalid_token\""));
    assert_eq!(get_with_token(&router, "/who", &robot_token).await.status, 200);

    fixture.set_client_active("robot", false);
    assert_eq!(get_with_token(&router, "/who", &robot_token).await.status, 401);
    fixture.set_client_active("robot", true);
    let fresh = fixture.issue_robot_token(None, "storage.read:/", &[]);
    assert_eq!(get_with_token(&router, "/who", &fresh).await.status, 200);
    fixture.commit(|tx| tx.touch::<RealmNotBefore>(&vo()));
    assert_eq!(get_with_token(&router, "/who", &fresh).await.status, 401);
}

#[tokio::test]
async fn token_for_another_audience_is_accepted_only_at_userinfo() {
    let fixture = Fixture::new();
    let router = router(&fixture);
    let scim = [("content-type", "application/scim+json")];
    for (audience, status) in [
        (&[][..], 200),
        (&["https://iam.example.org/"], 200),
        (&["https://wlcg.cern.ch/jwt/v1/any"], 200),
        (&["https://se.example.org", "https://iam.example.org/"], 200),
        (&["https://se.example.org"], 401),
        (&["https://iam.example.org"], 401),
        (&["robot"], 401),
    ] {
        let token = fixture.issue_robot_token(None, "scim:read", audience);
        let bearer = format!("Bearer {token}");
        let response = call(&router, "PUT", "/scim", &[scim[0], ("authorization", &bearer)], "{}").await;
        assert_eq!(response.status, status, "{audience:?}");
        assert_eq!(get_with_token(&router, "/who", &token).await.status, 200, "{audience:?}");
    }
}

#[tokio::test]
async fn scim_call_uses_scim_errors_and_keeps_its_body() {
    let fixture = Fixture::new();
    let router = router(&fixture);
    let scim = [("content-type", "application/scim+json")];
    let unauthenticated = call(&router, "PUT", "/scim", &scim, "{}").await;
    assert_eq!((unauthenticated.status, challenge(&unauthenticated)), (401, "Bearer realm=\"woad\""));
    assert!(
        unauthenticated.text.contains("urn:ietf:params:scim:api:messages:2.0:Error")
            && unauthenticated.text.contains("\"401\"")
    );
    let poor = format!("Bearer {}", fixture.issue_robot_token(None, "storage.read:/", &[]));
    let error = call(&router, "PUT", "/scim", &[scim[0], ("authorization", &poor)], "{}").await;
    assert_eq!(error.status, 403);
    assert!(challenge(&error).contains("error=\"insufficient_scope\""), "{}", challenge(&error));
    assert!(challenge(&error).contains("scope=\"scim:read\""));
    let rich = format!("Bearer {}", fixture.issue_robot_token(None, "scim:read", &[]));
    let accepted = call(&router, "PUT", "/scim", &[scim[0], ("authorization", &rich)], "{\"a\":1}").await;
    assert_eq!((accepted.status, accepted.text.as_str()), (200, "{\"a\":1}"));
    let form = format!("access_token={}", fixture.issue_robot_token(None, "scim:read", &[]));
    let in_body = call(&router, "PUT", "/scim", &[("content-type", FORM_CONTENT_TYPE)], &form).await;
    assert_eq!(in_body.status, 401, "the token is accepted only in the header");
}

#[tokio::test]
async fn unknown_host_gets_421_in_the_endpoint_format() {
    let fixture = Fixture::new();
    let router = router(&fixture);
    let response = call(&router, "PUT", "/scim", &[("host", "evil.example")], "").await;
    assert_eq!((response.status, response.header("content-type")), (421, "application/scim+json"));
}
