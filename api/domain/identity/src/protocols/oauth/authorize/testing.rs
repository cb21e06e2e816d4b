//! Test fixture: users with a browser, clients, and the whole flow from an authorization request to tokens.

use std::cell::Cell;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Tx, TxDecision};
use serde_json::Value;
use url::{Url, form_urlencoded};

use super::*;
use crate::authentication::session::testing::create_user;
use crate::authentication::session::{self, Amr, LiveSession, SessionParams};
use crate::clients::client::{self, AuthMethod, AuthenticatedClient, ClientPatch};
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::code::{self, PresentedCode, RedeemCodeError, RedeemedGrant};
use crate::protocols::oauth::refresh::{self, PresentedRefresh, RefreshGrantError, RefreshOutcome};
use crate::realms::realm::{self, NewRealm};
use crate::testing::{SECRET, TestRealm, id, new_realm, root, vo};
use crate::tokens::audience::Audience;
use crate::tokens::consent::ConsentDuration;
use crate::tokens::scope::ScopeList;
use crate::tokens::token::{self, ConsentNotBefore};
use crate::users::user;

pub(crate) const ANNA: UserId = UserId([1; 16]);
pub(crate) const BEN: UserId = UserId([2; 16]);
pub(crate) const VERIFIER: &str = "abcdefghijklmnopqrstuvwxyz-0123456789-ABCDEFG";
/// The authorization request of the client `web`.
pub(crate) const WEB_QUERY: &str = "response_type=code&client_id=web&redirect_uri=https%3A%2F%2Frp.example%2Fcb&\
                              scope=openid%20profile%20offline_access&state=s1&nonce=n1";

/// Returns the PKCE challenge for [`VERIFIER`].
pub(crate) fn challenge() -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, VERIFIER.as_bytes()))
}

/// Builds an authorization request for the public client `app` or `native`.
pub(crate) fn public_client_query(client: &str, redirect_uri: &str) -> String {
    form_urlencoded::Serializer::new(String::new())
        .extend_pairs([
            ("response_type", "code"),
            ("client_id", client),
            ("redirect_uri", redirect_uri),
            ("scope", "openid offline_access"),
            ("code_challenge", &challenge()),
            ("code_challenge_method", "S256"),
        ])
        .finish()
}

pub(crate) fn parse_query(query: &str) -> Vec<(String, String)> {
    form_urlencoded::parse(query.as_bytes()).into_owned().collect()
}

/// Returns a query parameter of a redirect.
pub(crate) fn query_parameter(url: &RedirectUrl, name: &str) -> Option<String> {
    let url = Url::parse(url.as_str()).unwrap();
    url.query_pairs().find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
}

/// Decodes the claims of a JWT.
pub(crate) fn decode_claims(token: &str) -> Value {
    let body = token.split('.').nth(1).unwrap();
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(body).unwrap()).unwrap()
}

/// A realm with users and clients for testing the authorization code flow. Anna is signed in.
pub(crate) struct FlowFixture {
    pub(crate) fixture: TestRealm,
    pub(crate) session: Cell<TokenHash>,
    counter: Cell<u8>,
}

impl FlowFixture {
    /// Creates the fixture. The clients `web` and `other` authenticate with a secret; `app` is public with an HTTPS
    /// redirect URI, and `native` is public with a loopback one.
    pub(crate) fn new() -> Self {
        Self::with_realm(&new_realm("vo"))
    }

    pub(crate) fn with_realm(realm: &NewRealm) -> Self {
        let fixture = TestRealm::from_realm(realm);
        create_user(&fixture, ANNA, "anna", None);
        create_user(&fixture, BEN, "ben", None);
        for (client, method, redirect) in [
            ("web", "client_secret_basic", "https://rp.example/cb"),
            ("other", "client_secret_basic", "https://rp.example/cb"),
            ("app", "none", "https://app.example/cb"),
            ("native", "none", "http://127.0.0.1/cb"),
        ] {
            let fields = ClientPatch {
                grant_types: Some(vec!["authorization_code".into(), "refresh_token".into()]),
                redirect_uris: Some(vec![redirect.into()]),
                token_endpoint_auth_method: Some(method.into()),
                reuse_refresh_token: Some(false),
                clear_access_tokens_on_refresh: Some(false),
                ..ClientPatch::default()
            };
            fixture.add_client(client, "openid profile email offline_access storage.read:/", fields);
        }
        let flow = Self { fixture, session: Cell::new(TokenHash::digest(b"none")), counter: Cell::new(0) };
        flow.sign_in(ANNA);
        flow
    }

    /// Returns different bytes on each call.
    pub(crate) fn unique_bytes<const N: usize>(&self) -> [u8; N] {
        self.counter.set(self.counter.get() + 1);
        [self.counter.get(); N]
    }

    pub(crate) fn sign_in(&self, user_id: UserId) {
        let hash = TokenHash::digest(&self.unique_bytes::<8>());
        let seed = SessionParams { hash, amr: vec![Amr::Password], ip: None, user_agent: String::new() };
        let started = self.fixture.store.run(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let user = user::get(tx, &vo(), user_id)?.unwrap();
            session::start_session(tx, &realm, user, &seed, None).map(TxDecision::Commit)
        });
        started.unwrap();
        self.session.set(hash);
    }

    pub(crate) fn patch_client(&self, client: &str, patch: &ClientPatch) {
        let realm = self.fixture.realm();
        self.fixture.transact(|tx| client::update(tx, &realm, &id(client), patch, &root())).unwrap();
    }

    pub(crate) fn load_session(&self, read: &dyn raft_store_core::Read) -> Option<LiveSession> {
        session::validate(read, &vo(), &self.session.get()).unwrap().ok()
    }

    pub(crate) fn parse_request(&self, query: &str) -> AuthorizationRequest {
        let parsed = AuthorizationRequest::parse(&parse_query(query)).unwrap();
        let realm = self.fixture.realm();
        self.fixture.store.with_view(|view| parsed.clone().resolve(view, &realm, &self.fixture.keys)).unwrap()
    }

    /// Evaluates a request that the browser makes now.
    pub(crate) fn evaluate(&self, query: &str) -> AuthorizeDecision {
        self.evaluate_after_login(query, None)
    }

    /// Evaluates a request that resumes after a login. `login_after_ms` is when it was first made.
    pub(crate) fn evaluate_after_login(&self, query: &str, login_after_ms: Option<u64>) -> AuthorizeDecision {
        let realm = self.fixture.realm();
        let parsed = AuthorizationRequest::parse(&parse_query(query));
        let run = |view: &raft_store_core::View<'_>| match &parsed {
            Err(AuthorizeRequestError::Page(request_error)) => Ok(AuthorizeDecision::ErrorPage(*request_error)),
            Err(AuthorizeRequestError::Redirect(request_error)) => evaluate_error(view, &realm, request_error, None),
            Ok(parsed) => {
                let request = parsed.clone().resolve(view, &realm, &self.fixture.keys)?;
                let session = self.load_session(view);
                evaluate(
                    view,
                    &realm,
                    &AuthorizeContext { request: &request, session: session.as_ref(), login_after_ms },
                )
            }
        };
        self.fixture.store.with_view(run).unwrap()
    }

    /// Returns the outcome of a request that the browser makes now: the `error` sent to the client, `page: ` and the
    /// message if the error is shown only to the user, or the next step.
    pub(crate) fn outcome(&self, query: &str) -> String {
        match self.evaluate(query) {
            AuthorizeDecision::RedirectError { url, error } => {
                assert_eq!(query_parameter(&url, "error").as_deref(), Some(error.code()));
                assert_eq!(query_parameter(&url, "iss").as_deref(), Some("https://vo.example.org/"));
                assert_eq!(query_parameter(&url, "code"), None);
                error.code().to_owned()
            }
            AuthorizeDecision::ErrorPage(request_error) => format!("page: {request_error}"),
            AuthorizeDecision::Login(_) => "login".to_owned(),
            AuthorizeDecision::SecondFactor => "second factor".to_owned(),
            AuthorizeDecision::ClientAccessDenied(denial) => format!("no access to {}", denial.client.key.1),
            AuthorizeDecision::SignAup => "rules".to_owned(),
            AuthorizeDecision::Consent(_) => "consent".to_owned(),
            AuthorizeDecision::Grant(_) => "grant".to_owned(),
        }
    }

    /// Approves a request, either with the scopes that the consent page showed or, with `None`, by remembered consent.
    pub(crate) fn approve(
        &self,
        query: &str,
        displayed: Option<(&str, ConsentDuration)>,
    ) -> Result<RedirectUrl, Box<AuthorizeDecision>> {
        let request = self.parse_request(query);
        let decision = displayed.map(|(displayed, remember)| ConsentApproval {
            shown_scopes: ScopeList::parse(displayed).unwrap(),
            remember,
        });
        let seed = CodeSeed { code: self.unique_bytes(), grant: self.unique_bytes() };
        self.fixture.transact(|tx: &mut Tx<'_>| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let session = self.load_session(tx);
            let context = AuthorizeContext { request: &request, session: session.as_ref(), login_after_ms: None };
            let consented = decision.as_ref().map_or(ConsentSource::Existing, ConsentSource::JustGiven);
            approve(tx, &realm, &context, consented, &seed, &root())
        })
    }

    /// Issues a code for all requested scopes, with consent that is not remembered.
    pub(crate) fn issue_code(&self, query: &str) -> String {
        let displayed = parse_query(query).into_iter().find(|(name, _)| name == "scope").unwrap().1;
        let url = self.approve(query, Some((&displayed, ConsentDuration::Once))).unwrap();
        query_parameter(&url, "code").unwrap()
    }

    pub(crate) fn authenticate_client(&self, client: &str) -> AuthenticatedClient {
        match client {
            "app" | "native" => self.fixture.authenticate_client(client, None, AuthMethod::None).unwrap(),
            _ => self.fixture.authenticate_client(client, Some(SECRET), AuthMethod::ClientSecretBasic).unwrap(),
        }
    }

    /// Redeems a code. `change` modifies the token request.
    pub(crate) fn redeem_with(
        &self,
        client: &str,
        code: &str,
        change: impl for<'a> FnOnce(&mut PresentedCode<'a>),
    ) -> Result<RedeemedGrant, RedeemCodeError> {
        let realm = self.fixture.realm();
        let client = self.authenticate_client(client);
        let audience = Audience::default();
        let secret = self.unique_bytes();
        let mut presented = PresentedCode {
            code,
            redirect_uri: Some("https://rp.example/cb"),
            verifier: None,
            audience: &audience,
            expires_in: None,
            refresh_secret: &secret,
        };
        change(&mut presented);
        self.fixture.transact(|tx| code::redeem(tx, &realm, &client, &presented, &root()))
    }

    /// Redeems a code of `web` for these audiences.
    pub(crate) fn redeem_for(&self, code: &str, audience: &[&str]) -> Result<RedeemedGrant, RedeemCodeError> {
        let realm = self.fixture.realm();
        let client = self.authenticate_client("web");
        let secret = self.unique_bytes();
        let audience = Audience::from_params(audience, &[], &[]).unwrap();
        let presented = PresentedCode {
            code,
            redirect_uri: Some("https://rp.example/cb"),
            verifier: None,
            audience: &audience,
            expires_in: None,
            refresh_secret: &secret,
        };
        self.fixture.transact(|tx| code::redeem(tx, &realm, &client, &presented, &root()))
    }

    pub(crate) fn redeem(&self, code: &str) -> Result<RedeemedGrant, RedeemCodeError> {
        self.redeem_with("web", code, |_| {})
    }

    /// Issues the first refresh token for a client.
    pub(crate) fn issue_refresh_token(&self, client: &str) -> String {
        let redeemed = match client {
            "web" => self.redeem(&self.issue_code(WEB_QUERY)),
            "app" => {
                let code = self.issue_code(&public_client_query("app", "https://app.example/cb"));
                self.redeem_with("app", &code, |presented| {
                    presented.redirect_uri = Some("https://app.example/cb");
                    presented.verifier = Some(VERIFIER);
                })
            }
            _ => panic!("the fixture has no such client"),
        };
        redeemed.unwrap().refresh_token.unwrap().reveal().to_owned()
    }

    pub(crate) fn refresh_with(
        &self,
        client: &str,
        token: &str,
        scopes: Option<&str>,
        audience: &[&str],
    ) -> Result<RefreshOutcome, RefreshGrantError> {
        let realm = self.fixture.realm();
        let client = self.authenticate_client(client);
        let seed = self.unique_bytes();
        let scopes = scopes.map(|text| ScopeList::parse(text).unwrap());
        let audience = Audience::from_params(&[], audience, &[]).unwrap();
        let presented =
            PresentedRefresh { token, scopes: scopes.as_ref(), audience: &audience, expires_in: None, seed: &seed };
        self.fixture.transact(|tx| refresh::redeem(tx, &realm, &client, &presented, &root()))
    }

    pub(crate) fn refresh(&self, client: &str, token: &str) -> Result<String, RefreshGrantError> {
        self.refresh_with(client, token, None, &[]).map(|refreshed| refreshed.token.reveal().to_owned())
    }

    /// Issues the access token for a permit, at the revision of the last commit.
    pub(crate) fn issue_access_token(&self, permit: &token::TokenPermit) -> String {
        let alg = self.fixture.realm().row.access_token_alg().unwrap();
        let signer = self.fixture.store.with_view(|view| self.fixture.keys.signer(view, &vo(), alg)).unwrap().unwrap();
        token::issue(permit, &signer, self.unique_bytes(), Some(self.fixture.revision()))
            .unwrap()
            .sign(&signer)
            .unwrap()
    }

    pub(crate) fn revoke_consent(&self, client: &str) {
        self.fixture.commit(|tx| tx.touch::<ConsentNotBefore>(&(vo(), ANNA, id(client))));
    }

    /// Returns the `what` field of the last audit event.
    pub(crate) fn last_event(&self) -> String {
        self.fixture.events().last().unwrap()["what"].as_str().unwrap().to_owned()
    }
}
