//! Tests that a stored client follows the document on its server.

use std::sync::Arc;
use std::time::Duration;

use serde_json::json;
use tokio::net::TcpListener;
use woad_identity::authentication::session;
use woad_identity::clients::client::Client;
use woad_identity::clients::client::registration::document::{DocumentError, FetchedDocument};
use woad_identity::protocols::oauth::authorize::{
    AuthorizationRequest, AuthorizeContext, CodeSeed, ConsentApproval, ConsentSource, approve,
};
use woad_identity::realms::realm::{self, RealmPatch};
use woad_identity::tokens::consent::ConsentDuration;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::{Caller, ClientId};
use woad_outgoing::RequestPurpose;
use woad_test_realm::vo;

use super::{DocumentResolver, DocumentResult, IfUnknown};
use crate::federation::register_automatically;
use crate::testing::Fixture;

const CALLBACK: &str = "https://app.example/cb";
const MOVED: &str = "https://app.example/moved";

/// Gives Anna's consent, which stores the client.
fn give_consent(fixture: &Fixture, document: Arc<FetchedDocument>) {
    let pairs = [
        ("response_type", "code"),
        ("client_id", document.id().as_str()),
        ("redirect_uri", CALLBACK),
        ("scope", "openid"),
        ("code_challenge", "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM"),
        ("code_challenge_method", "S256"),
    ]
    .map(|(name, value)| (name.to_owned(), value.to_owned()));
    let request = AuthorizationRequest::parse(&pairs).unwrap().request.with_document(Some(document));
    let (realm, hash) = (fixture.load_realm(), fixture.realm.sign_in_anna().hash());
    let shown_scopes = ScopeList::parse("openid").unwrap();
    let approval = ConsentApproval { shown_scopes, remember: ConsentDuration::UntilRevoked };
    let seed = CodeSeed { code: [1; 32], grant: [2; 16] };
    let url = fixture.realm.run_operation(|tx| {
        let session = session::validate(tx, &vo(), &hash)?.unwrap();
        let context = AuthorizeContext { request: &request, session: Some(&session), login_after_ms: None };
        approve(tx, &realm, &context, ConsentSource::JustGiven(&approval), &seed, &Caller::system())
    });
    assert!(url.as_str().starts_with(CALLBACK));
}

fn set_setting(fixture: &Fixture, name: &str, value: &str) {
    let settings = serde_json::from_value(json!({name: value})).unwrap();
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.realm.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
}

/// Publishes and allows a document, and returns its URL.
fn publish_document(fixture: &Fixture) -> ClientId {
    let url = fixture.server.url("localhost");
    set_setting(fixture, "client_document_sources", &url);
    let document = json!({"client_id": url, "client_name": "Assistant", "redirect_uris": [CALLBACK]});
    fixture.server.set_response("200 OK", "", &document.to_string());
    ClientId::parse(&url).unwrap()
}

async fn resolve(fixture: &Fixture, client_id: &str) -> DocumentResult {
    let realm = fixture.load_realm();
    let resolver = DocumentResolver { services: &fixture.services, context: &fixture.context, realm: &realm };
    resolver.resolve(client_id, IfUnknown::Fetch).await.unwrap()
}

#[tokio::test]
async fn expired_document_is_fetched_again_and_its_changes_apply() {
    let fixture = Fixture::start().await;
    let url = fixture.server.url("localhost");
    set_setting(&fixture, "client_document_sources", &url);
    let publish = |status: &str, redirect_uri: &str| {
        let document = json!({"client_id": url, "client_name": "Assistant", "redirect_uris": [redirect_uri]});
        fixture.server.set_response(status, "cache-control: max-age=600\r\n", &document.to_string());
    };
    let (realm, id) = (fixture.load_realm(), ClientId::parse(&url).unwrap());
    let resolver = DocumentResolver { services: &fixture.services, context: &fixture.context, realm: &realm };
    publish("200 OK", CALLBACK);
    give_consent(&fixture, resolver.resolve(&url, IfUnknown::Fetch).await.unwrap().unwrap().unwrap());

    for (seconds, status, fetches, error, stored_uri) in [
        (599, "200 OK", 1, None, CALLBACK),
        (1, "200 OK", 2, None, MOVED),
        // An outage is tolerated, and the next attempt waits for the backoff.
        (600, "503 Service Unavailable", 3, None, MOVED),
        (1, "404 Not Found", 3, None, MOVED),
        // Once the document is gone, an outage does not bring the client back.
        (60, "404 Not Found", 4, Some(DocumentError::Status(404)), MOVED),
        (60, "503 Service Unavailable", 5, Some(DocumentError::Status(503)), MOVED),
        (60, "200 OK", 6, None, MOVED),
    ] {
        publish(status, MOVED);
        fixture.realm.advance_time(Duration::from_secs(seconds));
        let result = resolver.resolve(&url, IfUnknown::Ignore).await.unwrap();
        assert_eq!((fixture.server.connections(), result.err()), (fetches, error), "{status} after {seconds} s");
        let client = fixture.realm.read_as_system(|reader| reader.client(&id)).unwrap();
        assert_eq!(client.row.redirect_uris, [stored_uri], "{status} after {seconds} s");
    }

    // Administrators also learn of a rejection that first happens after the grace period.
    publish("404 Not Found", MOVED);
    fixture.realm.advance_time(Duration::from_secs(100_000));
    assert_eq!(resolver.resolve(&url, IfUnknown::Ignore).await.unwrap().err(), Some(DocumentError::Status(404)));
    assert!(fixture.realm.read_as_system(|reader| reader.client(&id)).unwrap().row.document.unwrap().is_rejected);
}

#[tokio::test]
async fn registration_scopes_apply_to_the_next_request_even_in_an_outage() {
    let fixture = Fixture::start().await;
    let id = publish_document(&fixture);
    give_consent(&fixture, resolve(&fixture, id.as_str()).await.unwrap().unwrap());
    fixture.server.set_response("503 Service Unavailable", "", "");
    for (seconds, scopes) in [(1, "mcp:tools"), (1, ""), (3600, "mcp:tools"), (3600, "")] {
        fixture.realm.advance_time(Duration::from_secs(seconds));
        set_setting(&fixture, "registration_scopes", scopes);
        assert_eq!(resolve(&fixture, id.as_str()).await, Ok(None));
        let client = fixture.realm.read_as_system(|reader| reader.client(&id)).unwrap();
        assert_eq!(client.row.scope.contains("mcp:tools"), !scopes.is_empty(), "after {seconds} s");
    }
}

/// Runs `action` while all of a pool's connections to this host hang, and checks that it did not wait for them.
async fn with_busy_pool<T>(fixture: &Fixture, purpose: RequestPurpose, action: impl Future<Output = T>) -> T {
    let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let outgoing = fixture.services.outgoing.as_ref().unwrap();
    let mut hanging = Vec::new();
    for _ in 0..outgoing.limits(purpose).per_server {
        let (outgoing, url) = (Arc::clone(outgoing), format!("https://{}/", silent.local_addr().unwrap()));
        let task = tokio::spawn(async move { outgoing.get(purpose, &url, 100).await.is_ok() });
        hanging.push((task, silent.accept().await.unwrap()));
    }
    let result = action.await;
    for (task, _connection) in hanging {
        assert!(!task.is_finished(), "waited for the pool {purpose:?}");
        task.abort();
    }
    result
}

#[tokio::test]
async fn documents_of_unknown_and_stored_clients_use_separate_pools() {
    let fixture = Fixture::start().await;
    let id = publish_document(&fixture);
    let fetch = async || resolve(&fixture, id.as_str()).await.unwrap().unwrap();
    give_consent(&fixture, with_busy_pool(&fixture, RequestPurpose::ClientKeys, fetch()).await);
    fixture.realm.advance_time(Duration::from_secs(3601));
    with_busy_pool(&fixture, RequestPurpose::NewClients, fetch()).await;
    assert_eq!(fixture.server.connections(), 2);
}

#[tokio::test]
async fn trust_chains_of_unknown_and_stored_clients_use_separate_pools() {
    let fixture = Fixture::start().await;
    fixture.server.set_response("404 Not Found", "", "");
    let url = fixture.server.url("localhost");
    let mut realm = fixture.load_realm();
    realm.row.federation_anchors = format!("{url}/anchor");
    let register = || register_automatically(&fixture.services, (&fixture.context, &realm), &url, None);
    with_busy_pool(&fixture, RequestPurpose::ClientKeys, register()).await;
    let expired = Client { active: true, trust: Some(Box::default()), ..Client::default() };
    fixture.realm.put_client(&url, &expired);
    with_busy_pool(&fixture, RequestPurpose::NewClients, register()).await;
    assert_eq!(fixture.server.connections(), 2);
}

#[tokio::test]
async fn overlong_url_is_rejected_with_a_reason() {
    let fixture = Fixture::start().await;
    let url = format!("{}/{}", publish_document(&fixture), "x".repeat(256));
    let error = resolve(&fixture, &url).await.unwrap_err();
    assert!(error.to_string().contains("at most 256 characters"), "{error}");
}

#[tokio::test]
async fn html_page_counts_as_an_outage() {
    let (html, page) = ("content-type: text/HTML; charset=utf-8\r\n", "<p>Back soon</p>");
    let long_page = page.repeat(400);
    for (headers, body, is_outage) in
        [(html, page, true), (html, long_page.as_str(), true), (html, "{}", false), ("", page, false)]
    {
        let fixture = Fixture::start().await;
        let id = publish_document(&fixture);
        give_consent(&fixture, resolve(&fixture, id.as_str()).await.unwrap().unwrap());
        fixture.server.set_response("200 OK", headers, body);
        fixture.realm.advance_time(Duration::from_secs(3601));
        assert_eq!(resolve(&fixture, id.as_str()).await.is_ok(), is_outage, "{headers}{body}");
    }
}
