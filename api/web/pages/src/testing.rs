//! Test fixture: a realm with users and clients on an in-memory store, and a browser that keeps cookies and submits
//! forms.

use std::ops::Deref;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::Router;
use prometheus::Registry;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::{ErrorFormat, RejectionResponder, middleware};
use woad_http::{Metrics, Services};
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::authentication::password::{self, HashParams, PasswordHash};
use woad_identity::authentication::password_reset_link::{self, LinkKind};
use woad_identity::clients::client::{self, AuthMethod, ClientPatch, ClientProof, NewClient, PresentedCredentials};
use woad_identity::events::outbox;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::protocols::oauth::authorize::AuthorizationRequest;
use woad_identity::protocols::oauth::code::{self, PresentedCode};
use woad_identity::protocols::oauth::refresh;
use woad_identity::realms::realm::{self, RealmPatch};
use woad_identity::tokens::audience::Audience;
use woad_identity::{Caller, ClientId, UserId};
pub(crate) use woad_test_realm::{Browser, FORM_CONTENT_TYPE, PageExt, TestResponse, encode_form, vo};
use woad_test_realm::{TestRealm, client_secret};

pub(crate) const PASSWORD: &str = "correct horse battery";
pub(crate) const CALLBACK: &str = "https://rp.example/cb";
/// The verifier of [`CHALLENGE`] (RFC 7636 appendix B).
const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
const CHALLENGE: &str = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";

pub(crate) struct Fixture {
    realm: TestRealm,
    pub(crate) registry: Registry,
    pub(crate) router: Router,
}

impl Deref for Fixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.realm
    }
}

/// Returns the recipient and text of each queued email, oldest first.
pub(crate) fn queued_emails(fixture: &Fixture) -> Vec<(String, String)> {
    let system = Caller::system();
    let load_emails = |view: &View<'_>| {
        let queued = outbox::list(view, outbox::MessageKind::Mail, &[outbox::MessageState::Waiting], 99, &system)?;
        let to_entry = |stored: &StoredRecord<outbox::Outbox>| match outbox::load_entry(view, &stored.key, &system)?
            .unwrap()
            .content
        {
            Some(outbox::MessageContent::Email(email)) => Ok((email.to, email.text)),
            other => panic!("expected an email, got {other:?}"),
        };
        queued.iter().rev().map(to_entry).collect::<Result<Vec<_>, AbortError>>()
    };
    fixture.memory_store.with_view(load_emails).unwrap()
}

/// Returns whether the response redirects to the sign-in page, with a continuation for returning.
pub(crate) fn is_login_redirect(response: &TestResponse) -> bool {
    response.status == 303 && response.location().starts_with("/login?continue=")
}

/// Returns the hash of [`PASSWORD`]. It is computed only once, because hashing at the real cost is slow.
pub(crate) fn password_hash() -> &'static PasswordHash {
    static HASH: OnceLock<PasswordHash> = OnceLock::new();
    HASH.get_or_init(|| password::hash(HashParams::default(), [7; 16], PASSWORD).unwrap())
}

impl Fixture {
    /// Creates the realm `vo` with `alice` and `bob`, both with [`PASSWORD`], and the client `rp`.
    pub(crate) fn new() -> Self {
        Self::with_services(|services| services)
    }

    /// Creates the same realm with customised services.
    pub(crate) fn with_services(customise: impl FnOnce(Services) -> Services) -> Self {
        let realm = TestRealm::new(woad_http::tables());
        let patch = RealmPatch { display_name: Some("The <Virtual> Organisation".to_owned()), ..RealmPatch::default() };
        realm.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        let registry = Registry::new();
        let services = Services::new(realm.store(), Metrics::register(&registry).unwrap());
        let services = customise(services.with_page_renderer(Arc::new(woad_ui::error::DefaultPageRenderer)));
        let responses = RejectionResponder::from(ErrorFormat::OAuth).with_error_pages(services.clone());
        let metrics = services.metrics.clone();
        // Registrations, invitations and group requests are approved in the console.
        let console = woad_console::routes().into_router(services.clone());
        let router = middleware::wrap(crate::routes().into_router(services).merge(console), responses, metrics);
        let fixture = Self { realm, registry, router };
        fixture.create_user("alice", 1);
        fixture.create_user("bob", 2);
        fixture.create_client("rp", ClientPatch::default());
        fixture
    }

    pub(crate) fn create_user(&self, name: &str, id: u8) {
        self.realm.insert_user(UserId([id; 16]), name, &format!("{name} <b>"), Some(password_hash()));
    }

    pub(crate) fn create_user_without_password(&self, name: &str, id: u8) {
        self.realm.insert_user(UserId([id; 16]), name, name, None);
    }

    pub(crate) fn create_client(&self, id: &str, patch: ClientPatch) {
        let fields = ClientPatch {
            client_name: patch.client_name.clone().or_else(|| Some(format!("The <{id}>"))),
            grant_types: patch.grant_types.clone().or_else(|| Some(vec!["authorization_code".to_owned()])),
            redirect_uris: patch.redirect_uris.clone().or_else(|| Some(vec![CALLBACK.to_owned()])),
            scope: patch.scope.clone().or_else(|| Some("openid profile storage.read:/data".to_owned())),
            post_logout_redirect_uris: Some(vec!["https://rp.example/bye".to_owned()]),
            ..patch
        };
        let id = ClientId::parse(id).unwrap();
        self.realm.insert_client("vo", &NewClient { dynamically_registered: id.as_str() == "wild", id, fields });
    }

    /// Creates a continuation as the authorization endpoint does.
    pub(crate) fn continuation(&self, client: &str, overrides: &[(&str, &str)]) -> String {
        let mut parameters: Vec<(String, String)> = Vec::new();
        let base = [
            ("response_type", "code"),
            ("client_id", client),
            ("redirect_uri", CALLBACK),
            ("scope", "openid storage.read:/data"),
            ("state", "s&1"),
            ("code_challenge", CHALLENGE),
            ("code_challenge_method", "S256"),
        ];
        for (name, value) in
            base.iter().filter(|(name, _)| !overrides.iter().any(|(key, _)| key == name)).chain(overrides)
        {
            parameters.push(((*name).to_owned(), (*value).to_owned()));
        }
        let parsed = AuthorizationRequest::parse(&parameters).unwrap();
        let payload = parsed.request.to_bytes();
        self.memory_store
            .with_view(|view| continuation::sign(view, &vo(), ContinuationKind::Authorization, &payload))
            .unwrap()
    }

    pub(crate) fn create_link(&self, user: u8, kind: LinkKind) -> String {
        let token = OpaqueToken::from_random(&[user; 32]);
        let lifetime = Duration::from_secs(600);
        self.run_operation(|tx| {
            password_reset_link::create(tx, &vo(), UserId([user; 16]), kind, token.hash(), lifetime, &Caller::system())
        });
        format!("/link/{}", token.reveal())
    }

    /// Redeems the code in the redirect to the client, and returns the refresh token.
    pub(crate) fn redeem(&self, client: &str, redirect_uri: &str, redirect: &TestResponse) -> String {
        let code = redirect.redirect_parameter("code").unwrap();
        let id = ClientId::parse(client).unwrap();
        let method = self.read_as_system(|access| access.client(&id)).unwrap().row.auth_method().unwrap();
        let redeemed = self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let secret = client_secret(client);
            let public = method == AuthMethod::None;
            let proof = if public { ClientProof::None } else { ClientProof::Secret(secret.reveal(), method) };
            let presented = PresentedCredentials { client_id: client, proof };
            let client = client::authenticate(tx, &realm.key, &presented)?.unwrap();
            let presented = PresentedCode {
                code: &code,
                redirect_uri: Some(redirect_uri),
                verifier: Some(VERIFIER),
                audience: &Audience::default(),
                expires_in: None,
                refresh_secret: &[9; 32],
            };
            code::redeem(tx, &realm, &client, &presented, &Caller::system())
        });
        redeemed.refresh_token.unwrap().reveal().to_owned()
    }

    /// Returns whether a refresh token is still valid.
    pub(crate) fn is_valid_refresh_token(&self, token: &str) -> bool {
        self.memory_store.with_view(|view| refresh::validate(view, &vo(), token)).unwrap().is_ok()
    }

    pub(crate) fn browser(&self) -> Browser<'_> {
        Browser::new(&self.router)
    }

    /// Returns a browser in which `name` has signed in.
    pub(crate) async fn signed_in(&self, name: &str) -> Browser<'_> {
        let browser = self.browser();
        let response = browser.sign_in("/login", name, PASSWORD).await;
        assert!(matches!((response.status, response.location()), (303, "/home" | "/overview")), "{}", response.text);
        browser
    }
}
