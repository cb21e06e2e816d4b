//! The OAuth grants. A client always requests every scope that it holds.

use raft_store_core::Timestamp;
use serde_json::Value;
use woad_identity::UserId;
use woad_identity::clients::client::{
    self, AuthMethod, AuthenticatedClient, ClientProof, GrantType, PresentedCredentials,
};
use woad_identity::protocols::oauth::authorize::{
    self, AuthorizationRequest, AuthorizeContext, AuthorizeDecision, CodeSeed, ConsentApproval, ConsentSource,
};
use woad_identity::protocols::oauth::code::{self, PresentedCode};
use woad_identity::protocols::oauth::device::{self, DeviceAuthorization, DeviceSeed, PresentedDeviceCode};
use woad_identity::protocols::oauth::direct::{self, DirectGrantRequest, PresentedCertificate, PresentedPassword};
use woad_identity::protocols::oauth::exchange::{self, PresentedExchange};
use woad_identity::protocols::oauth::refresh::{self, PresentedRefresh, RefreshToken};
use woad_identity::tokens::audience::Audience;
use woad_identity::tokens::consent::ConsentDuration;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::{self, GrantId, Introspection, IssueTokenRequest, TokenPermit, TokenSubject};
use woad_identity::users::app_role::RoleName;
use woad_test_realm::{client_secret, vo};

use super::sign_in::CORRECT_PASSWORD;
use super::{CLI_CLIENT, DAY_MS, PORTAL, Secret, SecretKind, Stage, TokenContent, World, visitor};
use crate::outcome::{StepResult, rejected, require};

pub(crate) const REDIRECT_URI: &str = "https://app.example/callback";
pub(crate) const BROWSER_GRANTS: [&str; 3] =
    ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"];
pub(crate) const TOKEN_EXCHANGE_GRANT: &str = "urn:ietf:params:oauth:grant-type:token-exchange";

fn to_audience(audience: Option<&str>) -> Audience {
    Audience::from_params(&[], audience.as_slice(), &[]).unwrap()
}

fn to_parameters<const N: usize>(pairs: [(&str, &str); N]) -> [(String, String); N] {
    pairs.map(|(name, value)| (name.to_owned(), value.to_owned()))
}

fn parse_claims(claims: &Value) -> TokenContent {
    let client = claims["client_id"].as_str().unwrap();
    let audience = claims["aud"].as_str().or(claims["aud"][0].as_str()).unwrap_or(client);
    let roles = claims["roles"].as_array().into_iter().flatten();
    TokenContent {
        client: client.into(),
        audience: audience.into(),
        scopes: claims["scope"].as_str().unwrap_or("").split_whitespace().map(str::to_owned).collect(),
        roles: roles.map(|name| RoleName::from_stored(audience, name.as_str().unwrap())).collect(),
    }
}

impl World {
    pub(crate) fn authenticate_client(&self, id: &str) -> StepResult<AuthenticatedClient> {
        let secret = client_secret(id);
        let proof = match id {
            CLI_CLIENT => ClientProof::None,
            _ => ClientProof::Secret(secret.reveal(), AuthMethod::ClientSecretBasic),
        };
        let presented = PresentedCredentials { client_id: id, proof };
        self.read(|view| client::authenticate(view, &vo(), &presented)).map_err(rejected)
    }

    /// Signs and keeps the tokens that were granted for `presented`, and returns the access token.
    fn issue(
        &mut self,
        presented: &Secret,
        permit: &TokenPermit,
        refresh_token: Option<&RefreshToken>,
    ) -> StepResult<Secret> {
        let signer =
            self.query(|view, realm| self.keys.signer(view, &realm.key, realm.row.access_token_alg()?))?.unwrap();
        let prepared = token::issue(permit, &signer, self.random(), Some(self.revision())).map_err(rejected)?;
        let content = parse_claims(&serde_json::from_slice(prepared.claims()).unwrap());
        if let Some(token) = refresh_token {
            self.wallet.add(presented.derive(SecretKind::RefreshToken, &content.client, token.reveal()));
        }
        let mut access_token =
            presented.derive(SecretKind::AccessToken, &content.client, &prepared.sign(&signer).unwrap());
        access_token.scopes.clone_from(&content.scopes);
        self.journal.admit(Stage::TokenIssue(content), presented);
        Ok(self.wallet.add(access_token))
    }

    pub(crate) fn introspect(&mut self, token: &Secret) -> StepResult {
        let portal = self.authenticate_client(PORTAL)?;
        match self.query(|view, realm| token::introspect(view, realm, &self.keys, &portal, &token.text))?.unwrap() {
            Introspection::Active(claims) => {
                self.journal.admit(Stage::Introspection(parse_claims(&claims.into())), token);
            }
            Introspection::Inactive(reason) => return Err(rejected(reason)),
        }
        Ok(())
    }

    pub(crate) fn request_client_token(&mut self, id: &str) -> StepResult<Secret> {
        let client = self.authenticate_client(id)?;
        let scopes =
            ScopeList::parse(&client.record().scope.replace("offline_access", "").replace("openid", "")).unwrap();
        let request = IssueTokenRequest {
            client: &client,
            subject: TokenSubject::Client,
            grant_type: GrantType::ClientCredentials,
            scopes: Some(&scopes),
            audience: &to_audience(None),
            expires_in: None,
        };
        let permit = self.query(|view, realm| token::decide(view, realm, &request))?.map_err(rejected)?;
        self.issue(&Secret::new(SecretKind::ClientSecret, None, ""), &permit, None)
    }

    /// Obtains an authorization code for a client.
    pub(crate) fn authorize(&mut self, session: &Secret, client: &str) -> StepResult<Secret> {
        let scope = self.authenticate_client(client)?.record().scope.clone();
        let parameters =
            [("client_id", client), ("response_type", "code"), ("redirect_uri", REDIRECT_URI), ("scope", &scope)];
        let code = self.request_code(session, &to_parameters(parameters))?;
        self.journal.admit(Stage::Authorization, session);
        Ok(self.wallet.add(session.derive(SecretKind::Code, client, &code)))
    }

    /// Runs an authorization request in a session, consents if asked, and returns the code.
    pub(super) fn request_code(&mut self, session: &Secret, parameters: &[(String, String)]) -> StepResult<String> {
        let request = AuthorizationRequest::parse(parameters).map_err(rejected)?.request;
        self.approve_request(session, &request)
    }

    /// Like [`Self::request_code`], for a parsed request.
    pub(crate) fn approve_request(&mut self, session: &Secret, request: &AuthorizationRequest) -> StepResult<String> {
        let (live, caller) = (self.validate_session(session)?, self.resolve_caller(session)?);
        let context = AuthorizeContext { request, session: Some(&live), login_after_ms: None };
        let approval = match self.query(|view, realm| authorize::evaluate(view, realm, &context))? {
            AuthorizeDecision::Consent(prompt) => {
                Some(ConsentApproval { shown_scopes: prompt.scopes, remember: ConsentDuration::UntilRevoked })
            }
            AuthorizeDecision::Grant(_) => None,
            other => return Err(rejected(other)),
        };
        let consent = approval.as_ref().map_or(ConsentSource::Existing, ConsentSource::JustGiven);
        let seed = CodeSeed { code: self.random(), grant: self.random() };
        let redirect = self.transact(|tx, realm| authorize::approve(tx, realm, &context, consent, &seed, &caller))?;
        let url = url::Url::parse(REDIRECT_URI).and_then(|base| base.join(redirect.as_str())).unwrap();
        let (_, code) = require(url.query_pairs().find(|(name, _)| name == "code"), "code")?;
        Ok(code.into_owned())
    }

    pub(crate) fn redeem_code(&mut self, code: &Secret, audience: Option<&str>) -> StepResult<Secret> {
        let client = self.authenticate_client(&code.client)?;
        let presented = PresentedCode {
            code: &code.text,
            redirect_uri: Some(REDIRECT_URI),
            verifier: None,
            audience: &to_audience(audience),
            expires_in: None,
            refresh_secret: &self.random(),
        };
        let grant = self.transact(|tx, realm| code::redeem(tx, realm, &client, &presented, &visitor()))?;
        self.wallet.add(Secret { revoked_by: Some("its use"), ..code.clone() });
        self.issue(code, &grant.permit, grant.refresh_token.as_ref())
    }

    pub(crate) fn start_device_flow(&mut self, client: &str) -> StepResult<DeviceAuthorization> {
        let client = self.authenticate_client(client)?;
        let parameters = to_parameters([("scope", &client.record().scope)]);
        let request = AuthorizationRequest::parse_device_request(client.id(), &parameters).map_err(rejected)?;
        let seed = DeviceSeed { device_code: self.random(), user_codes: std::array::from_fn(|_| self.random()) };
        self.transact(|tx, realm| device::create_authorization(tx, realm, client.stored(), &request, &seed, &visitor()))
    }

    /// Approves a new device in a session, and returns its device code.
    pub(crate) fn approve_device(&mut self, session: &Secret, client: &str) -> StepResult<Secret> {
        let (live, caller) = (self.validate_session(session)?, self.resolve_caller(session)?);
        let (flow, grant_id) = (self.start_device_flow(client)?, self.random());
        let prompt = self.transact(|tx, realm| device::lookup(tx, realm, &live, flow.user_code, &caller))?;
        self.change(|tx, realm| device::approve(tx, realm, &live, flow.user_code, &prompt.scopes, &grant_id, &caller))?;
        self.journal.admit(Stage::Authorization, session);
        Ok(self.wallet.add(session.derive(SecretKind::DeviceCode, client, flow.device_code.reveal())))
    }

    pub(crate) fn redeem_device_code(&mut self, code: &Secret) -> StepResult<Secret> {
        let client = self.authenticate_client(&code.client)?;
        let presented = PresentedDeviceCode {
            code: &code.text,
            verifier: None,
            audience: &to_audience(None),
            expires_in: None,
            seed: &self.random(),
        };
        let grant = self.transact(|tx, realm| device::redeem(tx, realm, &client, &presented, &visitor()))?;
        self.issue(code, &grant.permit, grant.refresh_token.as_ref())
    }

    pub(crate) fn refresh(&mut self, token: &Secret, audience: Option<&str>) -> StepResult<Secret> {
        let client = self.authenticate_client(&token.client)?;
        let presented = PresentedRefresh {
            token: &token.text,
            scopes: None,
            audience: &to_audience(audience),
            expires_in: None,
            seed: &self.random(),
        };
        let outcome = self.transact(|tx, realm| refresh::redeem(tx, realm, &client, &presented, &visitor()))?;
        self.issue(token, &outcome.permit, Some(&outcome.token))
    }

    pub(crate) fn exchange(&mut self, token: &Secret, client: &str) -> StepResult<Secret> {
        let (client, keys) = (self.authenticate_client(client)?, self.keys.clone());
        let presented = PresentedExchange {
            subject_token: &token.text,
            actor_token: None,
            scopes: None,
            wants_refresh_token: false,
            audience: &to_audience(None),
            expires_in: None,
            grant_id: GrantId(self.random()),
            refresh_secret: &self.random(),
        };
        let outcome = self.transact(|tx, realm| exchange::redeem(tx, realm, &keys, &client, &presented))?;
        self.issue(token, &outcome.permit, outcome.refresh_token.as_ref())
    }

    /// Requests a token without a browser, with a user's password or certificate.
    pub(crate) fn request_direct_grant(&mut self, user: UserId, kind: SecretKind, client: &str) -> StepResult<Secret> {
        let client = self.authenticate_client(client)?;
        let scopes = client.record().scopes().unwrap();
        let request = DirectGrantRequest {
            scopes: Some(&scopes),
            audience: &to_audience(None),
            expires_in: None,
            grant_id: GrantId(self.random()),
            refresh_secret: &self.random(),
        };
        let grant = if kind == SecretKind::Password {
            let presented =
                PresentedPassword { attempt: &self.begin_password_attempt(user)?, proof: &CORRECT_PASSWORD, request };
            self.transact(|tx, realm| direct::redeem_password(tx, realm, &client, &presented))?
        } else {
            let presented = PresentedCertificate {
                certificate: &self.certificate_of(user)?,
                expires_at: Timestamp(self.now + DAY_MS),
                fqans: None,
                request,
            };
            self.transact(|tx, realm| direct::redeem_certificate(tx, realm, &client, &presented))?
        };
        self.issue(&Secret::new(kind, Some(user), ""), &grant.permit, grant.refresh_token.as_ref())
    }
}
