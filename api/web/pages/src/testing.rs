//! Test fixture: a realm with users and clients on an in-memory store, and a browser that keeps cookies and submits
//! forms.

use std::ops::Deref;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::Router;
use prometheus::Registry;
use raft_store_core::{Abort, Stored, View};
use woad_http::{Answers, Shape, edge};
use woad_http::{Metrics, Services};
use woad_identity::audience::Audience;
use woad_identity::authorize::AuthorizationRequest;
use woad_identity::client::{self, AuthMethod, ClientPatch, NewClient, Presented, Proof};
use woad_identity::code::{self, PresentedCode};
use woad_identity::continuation::{self, Kind};
use woad_identity::link::{self, LinkKind};
use woad_identity::opaque::OpaqueToken;
use woad_identity::password::{self, HashParams, PasswordHash};
use woad_identity::realm::{self, RealmPatch};
use woad_identity::{Caller, ClientId, UserId, outbox, refresh};
pub(crate) use woad_test_realm::{Answer, Browser, FORM, Page, encoded, vo};
use woad_test_realm::{TestRealm, secret};

pub(crate) const PASSWORD: &str = "correct horse battery";
pub(crate) const CALLBACK: &str = "https://rp.example/cb";
/// The verifier of [`CHALLENGE`] (RFC 7636 appendix B).
const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
const CHALLENGE: &str = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";

pub(crate) struct World {
    realm: TestRealm,
    pub(crate) registry: Registry,
    pub(crate) router: Router,
}

impl Deref for World {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.realm
    }
}

/// Returns the recipient and text of each queued email, oldest first.
pub(crate) fn mails(world: &World) -> Vec<(String, String)> {
    let system = Caller::system();
    let text = |view: &View<'_>| {
        let waiting = outbox::list(view, outbox::Kind::Mail, &[outbox::State::Waiting], 99, &system)?;
        let one = |stored: &Stored<outbox::Outbox>| match outbox::show(view, &stored.key, &system)?.unwrap().content {
            Some(outbox::Content::Mail(mail)) => Ok((mail.to, mail.text)),
            other => panic!("no mail: {other:?}"),
        };
        waiting.iter().rev().map(one).collect::<Result<Vec<_>, Abort>>()
    };
    world.memory.look(text).unwrap()
}

/// Returns whether the response redirects to the sign-in page, with a continuation for returning.
pub(crate) fn asks_to_sign_in(answer: &Answer) -> bool {
    answer.status == 303 && answer.location().starts_with("/login?continue=")
}

/// Returns the hash of [`PASSWORD`]. It is computed only once, because hashing at the real cost is slow.
pub(crate) fn hash() -> &'static PasswordHash {
    static HASH: OnceLock<PasswordHash> = OnceLock::new();
    HASH.get_or_init(|| password::hash(HashParams::default(), [7; 16], PASSWORD).unwrap())
}

impl World {
    /// Creates the realm `vo` with `alice` and `bob`, both with [`PASSWORD`], and the client `rp`.
    pub(crate) fn new() -> Self {
        Self::with(|services| services)
    }

    /// Creates the same realm with customised services.
    pub(crate) fn with(change: impl FnOnce(Services) -> Services) -> Self {
        let realm = TestRealm::new(woad_http::tables());
        let patch = RealmPatch { display_name: Some("The <Virtual> Organisation".to_owned()), ..RealmPatch::default() };
        realm.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        let registry = Registry::new();
        let services = Services::new(realm.store(), Metrics::register(&registry).unwrap());
        let services = change(services.with_pages(Arc::new(woad_ui::error::Pages)));
        let (answers, metrics) = (Answers::from(Shape::OAuth).with_pages(services.clone()), services.metrics.clone());
        // Registrations, invitations and group requests are approved in the console.
        let console = woad_console::routes().into_router(services.clone());
        let router = edge::wrap(crate::routes().into_router(services).merge(console), answers, metrics);
        let world = Self { realm, registry, router };
        world.person("alice", 1);
        world.person("bob", 2);
        world.client("rp", ClientPatch::default());
        world
    }

    pub(crate) fn person(&self, name: &str, id: u8) {
        self.realm.person(UserId([id; 16]), name, &format!("{name} <b>"), Some(hash()));
    }

    /// Creates a user without a password.
    pub(crate) fn without_password(&self, name: &str, id: u8) {
        self.realm.person(UserId([id; 16]), name, name, None);
    }

    pub(crate) fn client(&self, id: &str, patch: ClientPatch) {
        let fields = ClientPatch {
            client_name: patch.client_name.clone().or_else(|| Some(format!("The <{id}>"))),
            grant_types: patch.grant_types.clone().or_else(|| Some(vec!["authorization_code".to_owned()])),
            redirect_uris: patch.redirect_uris.clone().or_else(|| Some(vec![CALLBACK.to_owned()])),
            scope: patch.scope.clone().or_else(|| Some("openid profile storage.read:/data".to_owned())),
            post_logout_redirect_uris: Some(vec!["https://rp.example/bye".to_owned()]),
            ..patch
        };
        let id = ClientId::parse(id).unwrap();
        self.realm.client("vo", &NewClient { dynamically_registered: id.as_str() == "wild", id, fields });
    }

    /// Creates a continuation as the authorization endpoint does.
    pub(crate) fn continuation(&self, client: &str, more: &[(&str, &str)]) -> String {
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
        for (name, value) in base.iter().filter(|(name, _)| !more.iter().any(|(known, _)| known == name)).chain(more) {
            parameters.push(((*name).to_owned(), (*value).to_owned()));
        }
        let parsed = AuthorizationRequest::parse(&parameters).unwrap();
        let payload = parsed.request.to_bytes();
        self.memory.look(|view| continuation::write(view, &vo(), Kind::Authorization, &payload)).unwrap()
    }

    pub(crate) fn link(&self, user: u8, kind: LinkKind) -> String {
        let token = OpaqueToken::from_random(&[user; 32]);
        let how = (token.hash(), Duration::from_secs(600));
        self.decided(|tx| link::create(tx, &vo(), UserId([user; 16]), kind, how, &Caller::system()));
        format!("/link/{}", token.reveal())
    }

    /// Redeems the code in the redirect to the client, and returns the refresh token.
    pub(crate) fn redeem(&self, client: &str, redirect_uri: &str, sent: &Answer) -> String {
        let (code, id) = (sent.parameter("code").unwrap(), ClientId::parse(client).unwrap());
        let method = self.seen(|seen| seen.client(&id)).unwrap().row.auth_method().unwrap();
        let redeemed = self.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let secret = secret(client);
            let public = method == AuthMethod::None;
            let proof = if public { Proof::None } else { Proof::Secret(secret.reveal(), method) };
            let presented = Presented { client_id: client, proof };
            let client = client::authenticate(tx, &realm.key, &presented)?.unwrap();
            let presented = PresentedCode {
                code: &code,
                redirect_uri: Some(redirect_uri),
                verifier: Some(VERIFIER),
                audience: &Audience::default(),
                expires_in: None,
                secret: &[9; 32],
            };
            code::redeem(tx, &realm, &client, &presented, &Caller::system())
        });
        redeemed.refresh.unwrap().reveal().to_owned()
    }

    /// Returns whether a refresh token is still valid.
    pub(crate) fn refreshes(&self, token: &str) -> bool {
        self.memory.look(|view| refresh::look(view, &vo(), token)).unwrap().is_ok()
    }

    pub(crate) fn browser(&self) -> Browser<'_> {
        Browser::new(&self.router)
    }

    /// Returns a browser in which `name` has signed in.
    pub(crate) async fn signed_in(&self, name: &str) -> Browser<'_> {
        let browser = self.browser();
        let answer = browser.sign_in("/login", name, PASSWORD).await;
        assert_eq!((answer.status, answer.location()), (303, "/home"), "{}", answer.text);
        browser
    }
}
