//! Tests of clients with metadata documents, from the first request to the removal of their source.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::Read as _;
use serde_json::{Value, json};

use super::*;
use crate::clients::client::{self, AuthMethod, Client, Clients, GrantType, registration};
use crate::protocols::oauth::authorize::testing::{
    ANNA, BEN, FlowFixture, VERIFIER, public_client_query, query_parameter,
};
use crate::protocols::oauth::authorize::{
    self, AuthorizeContext, AuthorizeDecision, AuthorizePageError, CodeSeed, ConsentApproval, ConsentSource,
};
use crate::protocols::oauth::code::{self, PresentedCode};
use crate::protocols::oauth::refresh::validate;
use crate::realms::realm::{self, RealmPatch};
use crate::testing::{id, root, vo};
use crate::tokens::audience::Audience;
use crate::tokens::consent::ConsentDuration;
use crate::tokens::realm_scope::{RealmScope, RealmScopeId, RealmScopes};
use crate::tokens::scope::ScopeList;

pub(super) const ID: &str = "https://app.example/client.json";
pub(super) const CALLBACK: &str = "https://app.example/cb";
const MOVED: &str = "https://app.example/moved";

pub(super) fn set_sources(flow: &FlowFixture, sources: &str) {
    let settings = serde_json::from_value(json!({"client_document_sources": sources})).unwrap();
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    flow.fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
}

pub(super) fn setup() -> FlowFixture {
    let flow = FlowFixture::new();
    set_sources(&flow, "app.example");
    flow
}

fn body(overrides: &Value) -> String {
    let mut document = json!({"client_id": ID, "client_name": "Assistant", "redirect_uris": [CALLBACK]});
    document.as_object_mut().unwrap().extend(overrides.as_object().unwrap().clone());
    document.to_string()
}

/// Parses a document one second later, from a server that allows caching it for ever.
fn fetch(flow: &FlowFixture, overrides: &Value) -> Result<FetchedDocument, DocumentError> {
    flow.fixture.advance_seconds(1);
    let now = flow.fixture.store.with_view(|view| Ok(view.now())).unwrap();
    FetchedDocument::parse(&id(ID), body(overrides).as_bytes(), now, Duration::MAX)
}

fn draft(flow: &FlowFixture, overrides: &Value) -> Result<Client, DocumentError> {
    let (document, realm) = (fetch(flow, overrides)?, flow.fixture.realm());
    flow.fixture.store.with_view(|view| build_draft(view, &realm, &document)).unwrap().map(|client| client.row)
}

pub(super) fn stored(flow: &FlowFixture) -> Option<Client> {
    flow.fixture.store.with_view(|view| client::get(view, &vo(), &id(ID))).unwrap().map(|client| client.row)
}

pub(super) fn need(flow: &FlowFixture) -> Result<Option<FetchNeed>, DocumentError> {
    flow.fixture.store.with_view(|view| find_fetch_need(view, &vo(), &id(ID))).unwrap()
}

pub(super) fn publish(flow: &FlowFixture, overrides: &Value) {
    let document = fetch(flow, overrides).unwrap();
    flow.fixture.transact(|tx| refresh(tx, &vo(), &document, &root())).unwrap();
}

/// Records that the document is gone.
pub(super) fn reject(flow: &FlowFixture) {
    let now = flow.fixture.store.with_view(|view| Ok(view.now())).unwrap();
    flow.fixture
        .store
        .run(|tx| record_rejection(tx, &vo(), &id(ID), now, DocumentError::Status(404), &root()))
        .unwrap();
}

/// Checks that Anna is asked and that nothing is written before she consents. Returns the access and refresh tokens.
pub(super) fn sign_in(flow: &FlowFixture, overrides: &Value, redirect_uri: &str) -> (String, String) {
    let document = Arc::new(fetch(flow, overrides).unwrap());
    let request = flow.parse_request(&public_client_query(ID, redirect_uri)).with_document(Some(document));
    let realm = flow.fixture.realm();
    let seed = CodeSeed { code: flow.unique_bytes(), grant: flow.unique_bytes() };
    let approve = |source: ConsentSource<'_>| {
        flow.fixture.transact(|tx| {
            let session = flow.load_session(tx);
            let context = AuthorizeContext { request: &request, session: session.as_ref(), login_after_ms: None };
            authorize::approve(tx, &realm, &context, source, &seed, &root())
        })
    };
    let before = flow.fixture.revision();
    let decision = approve(ConsentSource::Existing).unwrap_err();
    assert!(matches!(*decision, AuthorizeDecision::Consent(_)), "{decision:?}");
    assert_eq!(flow.fixture.revision(), before);
    let shown_scopes = ScopeList::parse("openid offline_access").unwrap();
    let approval = ConsentApproval { shown_scopes, remember: ConsentDuration::UntilRevoked };
    let code = query_parameter(&approve(ConsentSource::JustGiven(&approval)).unwrap(), "code").unwrap();
    let client = flow.fixture.authenticate_client(ID, None, AuthMethod::None).unwrap();
    let presented = PresentedCode {
        code: &code,
        redirect_uri: Some(redirect_uri),
        verifier: Some(VERIFIER),
        audience: &Audience::default(),
        expires_in: None,
        refresh_secret: &flow.unique_bytes(),
    };
    let grant = flow.fixture.transact(|tx| code::redeem(tx, &realm, &client, &presented, &root())).unwrap();
    (flow.issue_access_token(&grant.permit), grant.refresh_token.unwrap().reveal().to_owned())
}

#[test]
fn localhost_redirect_without_application_type_accepts_any_port() {
    sign_in(&setup(), &json!({"redirect_uris": ["http://localhost/callback"]}), "http://localhost:58135/callback");
}

#[test]
fn loopback_redirect_with_a_port_accepts_another_port() {
    sign_in(&setup(), &json!({"redirect_uris": ["http://127.0.0.1:33418/"]}), "http://127.0.0.1:50000/");
}

#[test]
fn unsupported_grant_is_ignored_and_the_client_works() {
    let flow = setup();
    let grants = ["authorization_code", "urn:ietf:params:oauth:grant-type:jwt-bearer", "client_credentials"];
    sign_in(&flow, &json!({"grant_types": grants}), CALLBACK);
    assert!(!stored(&flow).unwrap().allows_grant(GrantType::ClientCredentials));
}

#[test]
fn consent_is_never_remembered_and_gives_no_ownership() {
    let flow = setup();
    sign_in(&flow, &json!({"client_name": "oidc-agent:assistant"}), CALLBACK);
    assert_eq!(flow.outcome(&public_client_query(ID, CALLBACK)), "consent");
    assert!(flow.fixture.store.with_view(|view| registration::list_owners(view, &vo(), &id(ID))).unwrap().is_empty());
}

#[test]
fn only_normalised_urls_of_listed_sources_are_allowed() {
    let flow = FlowFixture::new();
    assert_eq!(need(&flow), Err(DocumentError::NotAllowed));
    set_sources(&flow, "app.example https://shared.example/a?v=1");
    let realm = flow.fixture.realm().row;
    assert_eq!(find_source(&realm, ID), Ok("app.example"));
    assert!(find_source(&realm, "https://shared.example/a?v=1").is_ok());
    for rest in ["", "/", "/a/../b", "/%2e%2e/b", "/a#", "/a?b", ":443/a", ":8443/a", ".example/a", "@b.example/a"] {
        assert!(find_source(&realm, &format!("https://app.example{rest}")).is_err(), "{rest}");
    }
    for url in
        ["http://app.example/a", "https://u@app.example/a", "https://a.app.example/a", "https://shared.example/a"]
    {
        assert!(find_source(&realm, url).is_err(), "{url}");
    }
    for entry in ["*.example", "a.example,b.example", "App.example", "app.example/a", "https://app.example"] {
        assert!(!is_source(entry), "{entry}");
    }
}

#[test]
fn rejection_names_the_invalid_member() {
    let flow = setup();
    for (field, value) in [
        ("client_id", json!("https://app.example/client.json/")),
        ("client_name", json!(null)),
        ("client_name", json!("  ")),
        ("redirect_uris", json!([])),
        ("redirect_uris", json!(["http://app.example/cb"])),
        ("client_secret", json!("secret")),
        ("token_endpoint_auth_method", json!("client_secret_post")),
        ("token_endpoint_auth_method", json!("private_key_jwt")),
        ("grant_types", json!(["client_credentials"])),
        ("scope", json!("iam:admin.write")),
        ("metadata_document", json!("x".repeat(MAX_DOCUMENT_BYTES))),
    ] {
        let error = draft(&flow, &json!({field: value})).unwrap_err();
        assert!(matches!(error, DocumentError::Invalid(invalid) if invalid.field == field), "{field}: {error}");
    }
}

#[test]
fn changed_document_applies_except_where_an_administrator_decided() {
    let flow = setup();
    sign_in(&flow, &json!({}), CALLBACK);
    let scope = format!("{} mcp:tools", stored(&flow).unwrap().scope);
    let patch = json!({"client_name": "Reviewed", "scope": scope, "restrict_access": true});
    flow.patch_client(ID, &serde_json::from_value(patch).unwrap());
    assert_eq!(need(&flow), Ok(None));
    for (seconds, is_within_grace) in [(3600, true), (23 * 3600, false)] {
        flow.fixture.advance_seconds(seconds);
        assert_eq!(need(&flow), Ok(Some(FetchNeed::Refresh { is_within_grace })));
    }
    flow.fixture.disable_client(ID);
    let older = fetch(&flow, &json!({})).unwrap();
    publish(&flow, &json!({"redirect_uris": [MOVED]}));
    assert_eq!(flow.last_event(), "client.update");
    flow.fixture.transact(|tx| refresh(tx, &vo(), &older, &root())).unwrap();
    let client = stored(&flow).unwrap();
    assert_eq!(client.redirect_uris, [MOVED]);
    assert!(client.client_name == "Reviewed" && client.scope == scope && client.restrict_access && !client.active);
}

#[test]
fn strongest_method_is_selected_and_a_change_of_method_revokes_tokens() {
    let flow = setup();
    let (token, _) = sign_in(&flow, &json!({}), CALLBACK);
    let methods = ["none", "private_key_jwt"];
    publish(&flow, &json!({"token_endpoint_auth_methods_supported": methods, "jwks_uri": "https://app.example/keys"}));
    assert_eq!(stored(&flow).unwrap().auth_method().unwrap(), AuthMethod::PrivateKeyJwt);
    assert!(!flow.fixture.is_active(&token));
}

#[test]
fn unused_client_expires_unless_an_administrator_changed_it() {
    for change in ["nothing", "status", "field", "claims"] {
        let flow = setup();
        sign_in(&flow, &json!({}), CALLBACK);
        match change {
            "status" => flow.fixture.disable_client(ID),
            "field" => flow.patch_client(ID, &serde_json::from_value(json!({"require_second_factor": true})).unwrap()),
            "claims" => {
                let row = Client { has_custom_claims: true, ..stored(&flow).unwrap() };
                flow.fixture.commit(|tx| assert!(tx.put::<Clients>((vo(), id(ID)), row.clone()).unwrap().is_ok()));
            }
            _ => {}
        }
        flow.fixture.advance_seconds(1000 * 86_400);
        flow.fixture.store.run(|tx| registration::expire(tx, &[(vo(), id(ID))], &root())).unwrap();
        assert_eq!(stored(&flow).is_none(), change == "nothing", "{change}");
    }
}

#[test]
fn removing_a_source_stops_its_clients_and_revokes_their_tokens() {
    for remaining in ["", "other.example"] {
        let flow = setup();
        let (access_token, refresh_token) = sign_in(&flow, &json!({}), CALLBACK);
        set_sources(&flow, ID);
        assert!(flow.fixture.is_active(&access_token));
        set_sources(&flow, remaining);
        assert_eq!(flow.outcome(&public_client_query(ID, CALLBACK)), format!("page: {}", DocumentError::NotAllowed));
        set_sources(&flow, ID);
        assert!(!flow.fixture.is_active(&access_token));
        assert!(flow.fixture.store.with_view(|view| validate(view, &vo(), &refresh_token)).unwrap().is_err());
        assert!(flow.fixture.is_active(&sign_in(&flow, &json!({}), CALLBACK).0));
    }
}

#[test]
fn full_realm_accepts_no_new_client_until_a_source_is_removed() {
    let flow = setup();
    let row = draft(&flow, &json!({})).unwrap();
    for number in 0..MAX_CLIENTS {
        let key = (vo(), id(&format!("{ID}/{number}")));
        flow.fixture.commit(|tx| assert!(tx.put::<Clients>(key.clone(), row.clone()).unwrap().is_ok()));
    }
    assert_eq!(draft(&flow, &json!({})), Err(DocumentError::TooManyClients));
    flow.fixture.disable_client(&format!("{ID}/0"));
    set_sources(&flow, ID);
    sign_in(&flow, &json!({}), CALLBACK);
    let exists = |number: usize| {
        flow.fixture.store.with_view(|view| client::get(view, &vo(), &id(&format!("{ID}/{number}")))).unwrap().is_some()
    };
    assert!(exists(0));
    assert_eq!((0..MAX_CLIENTS).filter(|number| !exists(*number)).count(), 1);
}

#[test]
fn document_stored_by_hand_gives_an_ordinary_client_that_is_never_overwritten() {
    let text = body(&json!({"redirect_uris": [MOVED], "scope": "iam:admin.write"}));
    for was_fetched in [false, true] {
        let flow = setup();
        let patch = client::ClientPatch { metadata_document: Some(text.clone()), ..client::ClientPatch::default() };
        if was_fetched {
            sign_in(&flow, &json!({}), CALLBACK);
            flow.patch_client(ID, &patch);
        } else {
            flow.fixture.create_client(ID, patch).unwrap();
        }
        flow.fixture.advance_seconds(7200);
        assert_eq!(need(&flow), Ok(None));
        publish(&flow, &json!({}));
        let client = stored(&flow).unwrap();
        assert_eq!(client.redirect_uris, [MOVED]);
        assert_eq!(client.allows_grant(GrantType::RefreshToken), client.scope.contains("offline_access"));
        assert!(!client.dynamically_registered && !client.scope.contains("iam:admin.write"));
    }
}

#[test]
fn singular_method_is_preferred_to_the_list() {
    let methods = ["none", "private_key_jwt"];
    let members = json!({"token_endpoint_auth_method": "none", "token_endpoint_auth_methods_supported": methods});
    assert_eq!(draft(&setup(), &members).unwrap().auth_method().unwrap(), AuthMethod::None);
}

#[test]
fn requirements_follow_the_document_until_an_administrator_updates_the_client() {
    let flow = setup();
    sign_in(&flow, &json!({}), CALLBACK);
    let is_bound_after = |value: Option<bool>| {
        publish(&flow, &json!({"dpop_bound_access_tokens": value}));
        stored(&flow).unwrap().dpop_bound_access_tokens
    };
    assert!(is_bound_after(Some(true)));
    assert!(!is_bound_after(None));
    for is_bound in [true, false] {
        flow.patch_client(ID, &serde_json::from_value(json!({"dpop_bound_access_tokens": is_bound})).unwrap());
        assert_eq!(is_bound_after(Some(!is_bound)), is_bound);
    }
}

#[test]
fn rejection_is_written_once_and_ends_the_grace_period_until_a_repair() {
    let flow = setup();
    sign_in(&flow, &json!({}), CALLBACK);
    for (seconds, is_written) in [(1, false), (3600, true), (60, false)] {
        flow.fixture.advance_seconds(seconds);
        let before = flow.fixture.revision();
        reject(&flow);
        assert_eq!(flow.fixture.revision() != before, is_written);
    }
    assert_eq!(flow.last_event(), "client.update");
    assert!(flow.fixture.events().last().unwrap().to_string().contains("status 404"));
    assert_eq!(need(&flow), Ok(Some(FetchNeed::Refresh { is_within_grace: false })));
    let event_count = flow.fixture.events().len();
    publish(&flow, &json!({}));
    publish(&flow, &json!({}));
    assert_eq!(flow.fixture.events().len(), event_count + 1);
    assert!(flow.fixture.events().last().unwrap().to_string().contains(r#""document_error":null"#));
    flow.fixture.advance_seconds(3600);
    assert_eq!(need(&flow), Ok(Some(FetchNeed::Refresh { is_within_grace: true })));
}

#[test]
fn unchanged_field_is_locked_if_the_administrator_named_it() {
    for (locks_named_fields, expected) in [(true, CALLBACK), (false, MOVED)] {
        let flow = setup();
        sign_in(&flow, &json!({}), CALLBACK);
        let patch: client::ClientPatch = serde_json::from_value(json!({"redirect_uris": [CALLBACK]})).unwrap();
        flow.patch_client(ID, &client::ClientPatch { locks_named_fields, ..patch });
        publish(&flow, &json!({"redirect_uris": [MOVED]}));
        assert_eq!(stored(&flow).unwrap().redirect_uris, [expected]);
    }
}

#[test]
fn refresh_grant_adds_offline_access_to_offered_scopes() {
    let flow = setup();
    let grants = ["authorization_code", "refresh_token"];
    assert_eq!(draft(&flow, &json!({"scope": "openid"})).unwrap().scope, "openid");
    assert!(draft(&flow, &json!({"scope": "openid", "grant_types": grants})).unwrap().scope.contains("offline_access"));
    let error = draft(&flow, &json!({"scope": "read write", "grant_types": grants})).unwrap_err();
    assert!(error.to_string().contains("--registration-scopes"), "{error}");
}

#[test]
fn harmless_flaws_in_a_document_are_tolerated() {
    let methods = ["none", "private_key_jwt"];
    let text = body(&json!({"client_name": " A ", "logo_uri": 1, "token_endpoint_auth_methods_supported": methods}));
    let metadata = parse::parse(&id(ID), format!("\u{feff}{text}").as_bytes()).unwrap();
    assert_eq!(metadata.client_name.as_deref(), Some("A"));
    assert_eq!(metadata.token_endpoint_auth_method.as_deref(), Some("none"));
}

/// Opens or closes a system scope, and returns the client as its next request finds it.
pub(super) fn set_restricted(flow: &FlowFixture, scope: &str, restricted: bool) -> Client {
    let row = RealmScope { value: scope.to_owned(), restricted, ..RealmScope::default() };
    flow.fixture.commit(|tx| assert!(tx.put::<RealmScopes>((vo(), RealmScopeId(1000)), row.clone()).unwrap().is_ok()));
    flow.fixture.store.run(|tx| update_scopes(tx, &vo(), &id(ID), &root())).unwrap();
    stored(flow).unwrap()
}

#[test]
fn recomputed_scopes_and_grants_equal_those_of_a_fetch() {
    let grants = ["authorization_code", "refresh_token"];
    for members in
        [json!({}), json!({"scope": "offline_access openid"}), json!({"scope": "openid", "grant_types": grants})]
    {
        let flow = setup();
        sign_in(&flow, &members, CALLBACK);
        assert!(!flow.fixture.store.with_view(|view| has_outdated_scopes(view, &vo(), &id(ID))).unwrap());
        for restricted in [true, false] {
            let client = set_restricted(&flow, "offline_access", restricted);
            assert_eq!(client.scope.contains("offline_access"), !restricted, "{members}");
            assert_eq!(flow.last_event(), "client.update");
            let fetched = draft(&flow, &members).unwrap();
            assert_eq!((client.scope, client.grant_types), (fetched.scope, fetched.grant_types), "{members}");
        }
    }
}

#[test]
fn client_loses_even_its_last_scope_unless_that_is_locked() {
    let flow = setup();
    sign_in(&flow, &json!({}), CALLBACK);
    publish(&flow, &json!({"scope": "email"}));
    assert_eq!(set_restricted(&flow, "email", true).scope, "");
    assert_eq!(flow.outcome(&public_client_query(ID, CALLBACK)), "invalid_scope");
    flow.patch_client(ID, &serde_json::from_value(json!({"scope": "email"})).unwrap());
    assert_eq!(set_restricted(&flow, "email", true).scope, "email");
}

#[test]
fn one_user_adds_a_limited_number_of_clients() {
    let flow = setup();
    let consent = |number: usize| {
        let (url, realm) = (format!("{ID}/{number}"), flow.fixture.realm());
        let now = flow.fixture.store.with_view(|view| Ok(view.now())).unwrap();
        let text = body(&json!({"client_id": url}));
        let document = Arc::new(FetchedDocument::parse(&id(&url), text.as_bytes(), now, Duration::MAX).unwrap());
        let request = flow.parse_request(&public_client_query(&url, CALLBACK)).with_document(Some(document));
        let shown_scopes = ScopeList::parse("openid offline_access").unwrap();
        let approval = ConsentApproval { shown_scopes, remember: ConsentDuration::Once };
        let seed = CodeSeed { code: flow.unique_bytes(), grant: flow.unique_bytes() };
        flow.fixture.transact(|tx| {
            let session = flow.load_session(tx);
            let context = AuthorizeContext { request: &request, session: session.as_ref(), login_after_ms: None };
            authorize::approve(tx, &realm, &context, ConsentSource::JustGiven(&approval), &seed, &root())
        })
    };
    // A client still counts after its document is fetched again.
    sign_in(&flow, &json!({}), CALLBACK);
    publish(&flow, &json!({}));
    assert!((1..MAX_CLIENTS_PER_USER).all(|number| consent(number).is_ok()));
    let AuthorizeDecision::ErrorPage(AuthorizePageError::Document(error)) = *consent(0).unwrap_err() else {
        panic!("expected an error page");
    };
    assert_eq!(error, DocumentError::TooManyClientsOfUser);
    for user in [BEN, ANNA] {
        flow.sign_in(user);
        assert!(consent(0).is_ok());
    }
    set_sources(&flow, &format!("{ID}/{MAX_CLIENTS_PER_USER}"));
    assert!(consent(MAX_CLIENTS_PER_USER).is_ok());
}

#[test]
fn unsupported_redirect_uri_is_left_out() {
    let (flow, unsupported) = (setup(), "urn:ietf:wg:oauth:2.0:oob");
    let members = json!({"redirect_uris": [unsupported, CALLBACK], "post_logout_redirect_uris": [unsupported]});
    sign_in(&flow, &members, CALLBACK);
    let expected = format!("page: {}", AuthorizePageError::RedirectUriNotRegistered);
    assert_eq!(flow.outcome(&public_client_query(ID, unsupported)), expected);
}

#[test]
fn invalid_name_is_ignored_if_an_administrator_has_set_one() {
    let flow = setup();
    sign_in(&flow, &json!({}), CALLBACK);
    flow.patch_client(ID, &serde_json::from_value(json!({"client_name": "Reviewed"})).unwrap());
    for name in [json!("<Assistant>"), json!(" "), json!(null), json!(1)] {
        let members = json!({"client_name": name});
        assert!(draft(&flow, &members).is_err(), "{name}");
        publish(&flow, &members);
        assert_eq!(stored(&flow).unwrap().client_name, "Reviewed");
    }
}
