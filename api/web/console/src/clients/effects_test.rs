//! Checks that every setting offered in the forms has an effect: on the prompts that users see, on a token, or on what
//! the client may do.

use std::collections::BTreeMap;

use raft_store_core::{Read, StoredRecord};
use serde_json::{Value, json};
use url::Url;
use woad_identity::authentication::logout::{self, LogoutParams};
use woad_identity::authentication::session::{self, LiveSession};
use woad_identity::clients::client::{
    AuthMethod, AuthenticatedClient, ClientPatch, ClientProof, Clients, GrantType, NewClient, PresentedCredentials,
    SupportedGrant, authenticate, to_object,
};
use woad_identity::opaque_token::TokenHash;
use woad_identity::protocols::oauth::authorize::{
    self, AuthorizationRequest, AuthorizeContext, AuthorizeDecision, CodeSeed, ConsentApproval, ConsentSource,
};
use woad_identity::protocols::oauth::code::{self, PresentedCode, RedeemedGrant};
use woad_identity::protocols::oauth::device::{self, DeviceSeed};
use woad_identity::protocols::oauth::refresh::{self, PresentedRefresh};
use woad_identity::realms::realm;
use woad_identity::realms::realm::Realms;
use woad_identity::tokens::audience::Audience;
use woad_identity::tokens::consent::ConsentDuration;
use woad_identity::tokens::keys::KeyCache;
use woad_identity::tokens::token::{self, IdTokenRequest, JwtProfile, PreviewRequest};
use woad_identity::{Caller, ClientId};
use woad_test_realm::client_secret;
use woad_ui::client_summary::ClientSummary;
use woad_ui::i18n::Lang;
use woad_ui::scopes::CustomScopeDescriptions;

use super::setting::{ClientJson, ClientSetting};
use super::settings_catalogue::SettingsSection;
use crate::testing::{ConsoleFixture, MIRA, save, vo};

/// Settings that affect only the token endpoint or the outbox. Those crates have their own tests for them.
/// The first four are covered by `tabs_test.rs`.
const TESTED_ELSEWHERE: [&str; 15] = [
    "lines-client_description",
    "lines-forward_auth_origins",
    "workload_issuer",
    "lines-workload_claims",
    "owner_scope",
    "lines-locked_fields",
    "lines-role_audiences",
    "backchannel_logout_uri",
    "dpop_bound_access_tokens",
    "tls_client_certificate_bound_access_tokens",
    "lines-jwk",
    "jwks_uri",
    "requests_per_minute",
    "max_staleness_seconds",
    "up_scoping_enabled",
];

/// A client under test, with the session of Mira, who signed in ten minutes ago.
struct ClientProbe<'a> {
    fixture: &'a ConsoleFixture,
    id: ClientId,
    session: TokenHash,
    keys: KeyCache,
}

impl ClientProbe<'_> {
    fn realm(&self) -> StoredRecord<Realms> {
        self.fixture.memory_store.with_view(|view| realm::get(view, &vo())).unwrap().unwrap()
    }

    fn client(&self) -> StoredRecord<Clients> {
        self.fixture.read_as_system(|reader| reader.client(&self.id)).unwrap()
    }

    fn live_session(&self, read: &dyn Read) -> LiveSession {
        session::validate(read, &vo(), &self.session).unwrap().unwrap()
    }

    /// Returns bytes that differ after each change to the store.
    fn unique_bytes<const N: usize>(&self) -> [u8; N] {
        let mut out = [0; N];
        let number = self.fixture.revision().0.to_be_bytes();
        out.iter_mut().zip(number.iter().cycle()).for_each(|(to, from)| *to = *from);
        out
    }

    /// Runs an authorization request and returns its outcome and the authorization code.
    fn sign_in(&self, redirect_uri: &str) -> (String, Option<String>) {
        let pair = |name: &str, value: &str| (name.to_owned(), value.to_owned());
        let query =
            [pair("response_type", "code"), pair("client_id", self.id.as_str()), pair("redirect_uri", redirect_uri)];
        let realm = self.realm();
        let request = AuthorizationRequest::parse(&query).unwrap().request;
        let evaluation = self.fixture.memory_store.with_view(|view| {
            let live = self.live_session(view);
            authorize::evaluate(
                view,
                &realm,
                &AuthorizeContext { request: &request, session: Some(&live), login_after_ms: None },
            )
        });
        let approval = match evaluation.unwrap() {
            AuthorizeDecision::Consent(prompt) => {
                Some(ConsentApproval { shown_scopes: prompt.scopes, remember: ConsentDuration::Once })
            }
            AuthorizeDecision::Grant(_) => None,
            AuthorizeDecision::Login(_) => return ("login".into(), None),
            AuthorizeDecision::RedirectError { error, .. } => return (error.to_string(), None),
            other => return (format!("{other:?}"), None),
        };
        let seed = CodeSeed { code: self.unique_bytes(), grant: self.unique_bytes() };
        let url = self.fixture.run_operation(|tx| {
            let live = self.live_session(tx);
            let context = AuthorizeContext { request: &request, session: Some(&live), login_after_ms: None };
            let consented = approval.as_ref().map_or(ConsentSource::Existing, ConsentSource::JustGiven);
            authorize::approve(tx, &realm, &context, consented, &seed, &Caller::session(&live, None, "r"))
        });
        let url = Url::parse(url.as_str()).unwrap();
        let code = url.query_pairs().find(|(name, _)| name == "code").map(|(_, code)| code.into_owned());
        (approval.map_or("not asked".into(), |approval| approval.shown_scopes.to_string()), code)
    }

    fn authenticate_with(&self, method: AuthMethod) -> Option<AuthenticatedClient> {
        let secret = client_secret(self.id.as_str());
        let presented =
            PresentedCredentials { client_id: self.id.as_str(), proof: ClientProof::Secret(secret.reveal(), method) };
        self.fixture.memory_store.with_view(|view| authenticate(view, &vo(), &presented)).unwrap().ok()
    }

    fn redeem_code(&self, client: &AuthenticatedClient, code: &str) -> RedeemedGrant {
        let realm = self.realm();
        let audience = Audience::default();
        let secret = self.unique_bytes();
        let redirect_uri = Some("https://sky.example/cb");
        let presented = PresentedCode {
            code,
            redirect_uri,
            verifier: None,
            audience: &audience,
            expires_in: None,
            refresh_secret: &secret,
        };
        self.fixture.run_operation(|tx| code::redeem(tx, &realm, client, &presented, &Caller::system()))
    }

    /// Records the contents and the behaviour of a sign-in's tokens in `facts`.
    fn observe_tokens(&self, client: &AuthenticatedClient, code: &str, facts: &mut BTreeMap<&'static str, String>) {
        let realm = self.realm();
        let redeemed = self.redeem_code(client, code);
        let revision = self.fixture.revision();
        let keys = &self.keys;
        let row = self.client();
        let access = self.fixture.memory_store.with_view(|view| {
            let signer = keys.signer(view, &vo(), realm.row.access_token_alg()?)?.unwrap();
            let issued = token::issue(&redeemed.permit, &signer, [3; 16], Some(revision)).unwrap();
            let mut claims: Value = serde_json::from_slice(issued.claims()).unwrap();
            claims.as_object_mut().unwrap().remove("jti");
            facts.insert("access token", claims.to_string());
            if redeemed.permit.has_id_token() {
                let request = IdTokenRequest {
                    nonce: None,
                    auth_time_requested: redeemed.auth_time_requested,
                    access_token: "x",
                };
                let id_signer = keys.id_token_signer(view, &realm.row, &row)?.unwrap();
                let id_token = token::issue_id_token(&redeemed.permit, &request, &id_signer, [4; 16]).unwrap();
                facts.insert("ID token", id_token.rsplit_once('.').unwrap().0.to_owned());
            }
            Ok(issued.sign(&signer).unwrap())
        });
        let access = access.unwrap();
        let introspection =
            self.fixture.memory_store.with_view(|view| token::introspect(view, &realm, keys, client, &access)).unwrap();
        facts.insert(
            "introspection",
            introspection.map_or_else(
                |error| error.to_string(),
                |introspection| introspection.into_json()["active"].to_string(),
            ),
        );
        let Some(refresh) = redeemed.refresh_token else { return };
        let family = self.fixture.read_as_system(|reader| reader.refresh_token(redeemed.grant_id)).unwrap().family.row;
        facts.insert("refresh token lasts", (family.expires_ms - family.created_ms).to_string());
        let audience = Audience::default();
        let seed = self.unique_bytes();
        let presented = PresentedRefresh {
            token: refresh.reveal(),
            scopes: None,
            audience: &audience,
            expires_in: None,
            seed: &seed,
        };
        let next =
            self.fixture.memory_store.run(|tx| refresh::redeem(tx, &realm, client, &presented, &Caller::system()));
        facts.insert("refresh token stays", (next.unwrap().unwrap().token.reveal() == refresh.reveal()).to_string());
        let alive = self.fixture.memory_store.with_view(|view| {
            let token = token::verify(view, &realm, keys, &access)?.unwrap();
            Ok(token::check_active(view, &vo(), &token)?.is_ok())
        });
        facts.insert("access token after a refresh", alive.unwrap().to_string());
    }

    /// Collects all observable behaviour of the client.
    fn observe(&self) -> BTreeMap<&'static str, String> {
        let realm = self.realm();
        let client = self.client();
        let mut facts = BTreeMap::new();
        let scopes = client.row.scopes().unwrap();
        let client_text =
            ClientSummary::new(Lang::En, &CustomScopeDescriptions::default(), &realm.row, &client, &scopes).unwrap();
        let links: Vec<String> = client_text.links.into_iter().map(|link| link.text + &link.href).collect();
        facts.insert("name", client.row.client_name.clone());
        facts.insert("about", format!("{links:?} {:?}", client_text.contacts.map(|contacts| contacts.0)));
        let grants = SupportedGrant::ALL.map(|supported_grant| {
            let user = (supported_grant.grant_type() != GrantType::ClientCredentials).then_some(MIRA);
            let preview_request = PreviewRequest {
                client: &client,
                user,
                grant_type: supported_grant.grant_type(),
                scopes: None,
                expires_in: None,
            };
            self.fixture
                .memory_store
                .with_view(|view| token::preview_scopes(view, &realm, &preview_request))
                .unwrap()
                .is_ok()
        });
        facts.insert("grants", format!("{grants:?}"));
        facts.insert("elsewhere", self.sign_in("https://sky.example/2").0);
        let methods = [AuthMethod::ClientSecretBasic, AuthMethod::ClientSecretPost];
        facts.insert("proof", format!("{:?}", methods.map(|method| self.authenticate_with(method).is_some())));
        let logout_params = LogoutParams {
            id_token_hint: None,
            post_logout_redirect_uri: Some("https://sky.example/2"),
            client_id: Some(self.id.as_str()),
            state: None,
        };
        let out = self
            .fixture
            .memory_store
            .with_view(|view| logout::evaluate(view, &realm, &self.keys, &logout_params))
            .unwrap();
        facts.insert("signed out", out.redirect.is_some().to_string());
        let request = AuthorizationRequest::parse_device_request(&self.id, &[]).unwrap();
        let seed = DeviceSeed { device_code: self.unique_bytes(), user_codes: [self.unique_bytes(); 4] };
        let started = self
            .fixture
            .memory_store
            .run(|tx| device::create_authorization(tx, &realm, &client, &request, &seed, &Caller::system()));
        facts.insert(
            "device",
            started.unwrap().map_or_else(|error| error.to_string(), |started| started.expires_in.to_string()),
        );
        let (sign_in_result, code) = self.sign_in("https://sky.example/cb");
        facts.insert("sign-in", sign_in_result);
        if let (Some(code), Some(client)) = (code, self.authenticate_with(AuthMethod::ClientSecretBasic)) {
            self.observe_tokens(&client, &code, &mut facts);
        }
        facts
    }
}

/// Returns a value that differs from the current one.
fn different_value(setting: &ClientSetting, current: &str) -> &'static str {
    let id = setting.id();
    match id.as_str() {
        "client_name" => "Star atlas",
        "lines-redirect_uris" => "https://sky.example/cb\r\nhttps://sky.example/2",
        "lines-post_logout_redirect_uris" => "sky.example/2",
        "lines-contacts" => "help@sky.example",
        "lines-scope" => "storage.read:/observations",
        "token_endpoint_auth_method" => "none",
        "code_challenge_method" => "S256",
        "lines-default_audiences" => "https://api.example",
        "lines-scope_audiences" => "openid=https://api.example",
        "default_scope" => "profile",
        "id_token_signed_response_alg" => "ES256",
        _ if id.ends_with("_uri") => "https://sky.example/about",
        _ if id.ends_with("_seconds") || id.ends_with("_age") => "5m",
        _ if current.is_empty() => "true",
        _ => "",
    }
}

#[tokio::test]
async fn every_setting_changes_a_token_or_a_sign_in() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let session = fixture.sign_in_user("mira").hash();
    fixture.advance_time(std::time::Duration::from_secs(600));
    let mut grants: Vec<&str> =
        SupportedGrant::ALL.iter().map(|supported_grant| supported_grant.grant_type().name()).collect();
    grants.retain(|grant| *grant != "password");
    let fields = json!({
        "client_name": "Sky viewer", "grant_types": grants, "redirect_uris": ["https://sky.example/cb"],
        "scope": "openid profile offline_access", "allow_introspection": true,
    });
    let fields: ClientPatch = serde_json::from_value(fields).unwrap();
    let mut number = 0;
    let mut idle = Vec::new();
    for part in
        [SettingsSection::General, SettingsSection::Access, SettingsSection::Tokens, SettingsSection::Authentication]
    {
        let can_preapprove = true;
        let (first, advanced_settings) = part.settings(JwtProfile::Iam, can_preapprove);
        for setting in first
            .into_iter()
            .chain(advanced_settings)
            .filter(|setting| !TESTED_ELSEWHERE.contains(&setting.id().as_str()))
        {
            number += 1;
            let id = ClientId::parse(&format!("s{number}")).unwrap();
            fixture.insert_client(
                "vo",
                &NewClient { id: id.clone(), fields: fields.clone(), dynamically_registered: false },
            );
            let probe = ClientProbe { fixture: &fixture, id, session, keys: KeyCache::new() };
            let row = probe.client().row;
            assert!((setting.applies_to)(&row), "{} is offered", setting.id());
            let Ok(Value::Object(current)) = serde_json::to_value(to_object(&probe.id, &row).unwrap()) else {
                panic!("expected a JSON object")
            };
            let current: ClientJson = current;
            let before = probe.observe();
            let path = format!("/applications/{}/change?part={}", probe.id, part.name());
            let entered_text = different_value(&setting, &setting.value(&current, JwtProfile::Iam));
            let page = ada.get(&path).await;
            let saved = save(&ada, &path, &page, &[(&setting.id(), entered_text)]).await;
            assert_eq!(saved.status, 303, "{}: {}", setting.id(), saved.text);
            if probe.observe() == before {
                idle.push(setting.id());
            }
        }
    }
    assert!(idle.is_empty(), "these settings have no effect: {idle:?}");
}
