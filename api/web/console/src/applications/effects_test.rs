//! Checks that every setting offered in the forms has an effect: on the prompts that users see, on a token, or on what
//! the client may do.

use std::collections::BTreeMap;

use raft_store_core::{Read, Stored};
use serde_json::{Value, json};
use url::Url;
use woad_identity::audience::Audience;
use woad_identity::authorize::{self, Approval, Arrival, AuthorizationRequest, CodeSeed, Consented, Evaluation};
use woad_identity::client::{
    AuthMethod, AuthenticatedClient, ClientPatch, Clients, GrantType, NewClient, Presented, Proof, ServedGrant,
    authenticate, object,
};
use woad_identity::code::{self, PresentedCode, Redeemed};
use woad_identity::consent::Remember;
use woad_identity::device::{self, DeviceSeed};
use woad_identity::keys::KeyCache;
use woad_identity::logout::{self, LogoutAsk};
use woad_identity::opaque::TokenHash;
use woad_identity::realm::Realms;
use woad_identity::refresh::{self, PresentedRefresh};
use woad_identity::session::{self, LiveSession};
use woad_identity::token::{self, IdTokenAsk, Preview, Profile};
use woad_identity::{Caller, ClientId, realm};
use woad_test_realm::secret;
use woad_ui::client_words::ClientWords;
use woad_ui::scopes::OwnWords;
use woad_ui::text::Lang;

use super::setting::{Fields, Setting};
use super::settings::Part;
use super::tests::save;
use crate::testing::{MIRA, World, vo};

/// Settings that affect only the token endpoint or the outbox. Those crates have their own tests for them.
const ELSEWHERE: [&str; 10] = [
    "owner_scope",
    "lines-locked_fields",
    "lines-role_audiences",
    "backchannel_logout_uri",
    "dpop_bound_access_tokens",
    "tls_client_certificate_bound_access_tokens",
    "lines-jwk",
    "jwks_uri",
    "requests_per_minute",
    "up_scoping_enabled",
];

/// A client under test, with the session of Mira, who signed in ten minutes ago.
struct Gets<'a> {
    world: &'a World,
    id: ClientId,
    session: TokenHash,
    keys: KeyCache,
}

impl Gets<'_> {
    fn realm(&self) -> Stored<Realms> {
        self.world.memory.look(|view| realm::get(view, &vo())).unwrap().unwrap()
    }

    fn client(&self) -> Stored<Clients> {
        self.world.seen(|seen| seen.client(&self.id)).unwrap()
    }

    fn live(&self, read: &impl Read) -> LiveSession {
        session::live(read, &vo(), &self.session).unwrap().unwrap()
    }

    /// Returns bytes that differ after each change to the store.
    fn draw<const N: usize>(&self) -> [u8; N] {
        let mut out = [0; N];
        let number = self.world.revision().0.to_be_bytes();
        out.iter_mut().zip(number.iter().cycle()).for_each(|(to, from)| *to = *from);
        out
    }

    /// Runs an authorization request and returns its outcome and the authorization code.
    fn signs_in(&self, place: &str) -> (String, Option<String>) {
        let text = |name: &str, value: &str| (name.to_owned(), value.to_owned());
        let query = [text("response_type", "code"), text("client_id", self.id.as_str()), text("redirect_uri", place)];
        let (realm, request) = (self.realm(), AuthorizationRequest::parse(&query).unwrap().request);
        let evaluation = self.world.memory.look(|view| {
            let live = self.live(view);
            authorize::evaluate(
                view,
                &realm,
                &Arrival { request: &request, session: Some(&live), login_after_ms: None },
            )
        });
        let approval = match evaluation.unwrap() {
            Evaluation::Consent(ask) => Some(Approval { shown: ask.scopes, remember: Remember::No }),
            Evaluation::Grant(_) => None,
            Evaluation::Login(_) => return ("login".into(), None),
            Evaluation::RedirectError { error, .. } => return (error.to_string(), None),
            other => return (format!("{other:?}"), None),
        };
        let seed = CodeSeed { code: self.draw(), grant: self.draw() };
        let url = self.world.decided(|tx| {
            let live = self.live(tx);
            let arrival = Arrival { request: &request, session: Some(&live), login_after_ms: None };
            let consented = approval.as_ref().map_or(Consented::Before, Consented::Now);
            authorize::approve(tx, &realm, &arrival, consented, &seed, &Caller::session(&live, None, "r"))
        });
        let url = Url::parse(url.as_str()).unwrap();
        let code = url.query_pairs().find(|(name, _)| name == "code").map(|(_, code)| code.into_owned());
        (approval.map_or("not asked".into(), |approval| approval.shown.to_string()), code)
    }

    fn proves(&self, method: AuthMethod) -> Option<AuthenticatedClient> {
        let secret = secret(self.id.as_str());
        let presented = Presented { client_id: self.id.as_str(), proof: Proof::Secret(secret.reveal(), method) };
        self.world.memory.look(|view| authenticate(view, &vo(), &presented)).unwrap().ok()
    }

    fn redeems(&self, client: &AuthenticatedClient, code: &str) -> Redeemed {
        let (realm, audience, secret) = (self.realm(), Audience::default(), self.draw());
        let redirect_uri = Some("https://sky.example/cb");
        let presented = PresentedCode {
            code,
            redirect_uri,
            verifier: None,
            audience: &audience,
            expires_in: None,
            secret: &secret,
        };
        self.world.decided(|tx| code::redeem(tx, &realm, client, &presented, &Caller::system()))
    }

    /// Records the contents and the behaviour of a sign-in's tokens in `facts`.
    fn tokens(&self, client: &AuthenticatedClient, code: &str, facts: &mut BTreeMap<&'static str, String>) {
        let (realm, redeemed) = (self.realm(), self.redeems(client, code));
        let (revision, keys, row) = (self.world.revision(), &self.keys, self.client());
        let access = self.world.memory.look(|view| {
            let signer = keys.signer(view, &vo(), realm.row.access_token_alg()?)?.unwrap();
            let issued = token::issue(&redeemed.permit, &signer, [3; 16], Some(revision)).unwrap();
            let mut claims: Value = serde_json::from_slice(issued.claims()).unwrap();
            claims.as_object_mut().unwrap().remove("jti");
            facts.insert("access token", claims.to_string());
            if redeemed.permit.has_id_token() {
                let ask = IdTokenAsk { nonce: None, auth_time: redeemed.auth_time_asked, access_token: "x" };
                let by = keys.id_token_signer(view, &realm.row, &row)?.unwrap();
                let id_token = token::id_token(&redeemed.permit, &ask, &by, [4; 16]).unwrap();
                facts.insert("ID token", id_token.rsplit_once('.').unwrap().0.to_owned());
            }
            Ok(issued.sign(&signer).unwrap())
        });
        let access = access.unwrap();
        let said = self.world.memory.look(|view| token::introspect(view, &realm, keys, client, &access)).unwrap();
        facts.insert(
            "introspection",
            said.map_or_else(|refused| refused.to_string(), |said| said.into_json()["active"].to_string()),
        );
        let Some(refresh) = redeemed.refresh else { return };
        let family = self.world.seen(|seen| seen.refresh_token(redeemed.grant_id)).unwrap().family.row;
        facts.insert("refresh token lasts", (family.expires_ms - family.created_ms).to_string());
        let (audience, seed) = (Audience::default(), self.draw());
        let presented = PresentedRefresh {
            token: refresh.reveal(),
            scopes: None,
            audience: &audience,
            expires_in: None,
            seed: &seed,
        };
        let next = self.world.memory.run(|tx| refresh::redeem(tx, &realm, client, &presented, &Caller::system()));
        facts.insert("refresh token stays", (next.unwrap().unwrap().token.reveal() == refresh.reveal()).to_string());
        let alive = self.world.memory.look(|view| {
            let token = token::verify(view, &realm, keys, &access)?.unwrap();
            Ok(token::live(view, &vo(), &token)?.is_ok())
        });
        facts.insert("access token after a refresh", alive.unwrap().to_string());
    }

    /// Collects all observable behaviour of the client.
    fn facts(&self) -> BTreeMap<&'static str, String> {
        let (realm, client) = (self.realm(), self.client());
        let mut facts = BTreeMap::new();
        let scopes = client.row.scopes().unwrap();
        let words = ClientWords::new(Lang::En, &OwnWords::default(), &realm.row, &client, &scopes).unwrap();
        let links: Vec<String> = words.links.into_iter().map(|link| link.words + &link.href).collect();
        facts.insert("name", client.row.client_name.clone());
        facts.insert("about", format!("{links:?} {:?}", words.contacts.map(|contacts| contacts.0)));
        let grants = ServedGrant::ALL.map(|served| {
            let user = Some(MIRA).filter(|_| served.grant_type() != GrantType::ClientCredentials);
            let ask = Preview { client: &client, user, grant: served.grant_type(), scopes: None, expires_in: None };
            self.world.memory.look(|view| token::preview(view, &realm, &ask)).unwrap().is_ok()
        });
        facts.insert("grants", format!("{grants:?}"));
        facts.insert("elsewhere", self.signs_in("https://sky.example/2").0);
        let methods = [AuthMethod::ClientSecretBasic, AuthMethod::ClientSecretPost];
        facts.insert("proof", format!("{:?}", methods.map(|method| self.proves(method).is_some())));
        let ask = LogoutAsk {
            id_token_hint: None,
            post_logout_redirect_uri: Some("https://sky.example/2"),
            client_id: Some(self.id.as_str()),
            state: None,
        };
        let out = self.world.memory.look(|view| logout::evaluate(view, &realm, &self.keys, &ask)).unwrap();
        facts.insert("signed out", out.redirect.is_some().to_string());
        let request = AuthorizationRequest::of_device(&self.id, &[]).unwrap();
        let seed = DeviceSeed { device_code: self.draw(), user_codes: [self.draw(); 4] };
        let begun = self.world.memory.run(|tx| device::begin(tx, &realm, &client, &request, &seed, &Caller::system()));
        facts.insert(
            "device",
            begun.unwrap().map_or_else(|refused| refused.to_string(), |begun| begun.expires_in.to_string()),
        );
        let (asked, code) = self.signs_in("https://sky.example/cb");
        facts.insert("sign-in", asked);
        if let (Some(code), Some(client)) = (code, self.proves(AuthMethod::ClientSecretBasic)) {
            self.tokens(&client, &code, &mut facts);
        }
        facts
    }
}

/// Returns a value that differs from the current one.
fn other(setting: &Setting, now: &str) -> &'static str {
    let id = setting.id();
    match id.as_str() {
        "client_name" => "Star atlas",
        "lines-redirect_uris" => "https://sky.example/cb\r\nhttps://sky.example/2",
        "lines-post_logout_redirect_uris" => "sky.example/2",
        "lines-contacts" => "help@sky.example",
        "lines-scope" => "storage.read:/observations",
        "token_endpoint_auth_method" => "none",
        "id_token_signed_response_alg" => "ES256",
        _ if id.ends_with("_uri") => "https://sky.example/about",
        _ if id.ends_with("_seconds") || id.ends_with("_age") => "5m",
        _ if now.is_empty() => "true",
        _ => "",
    }
}

#[tokio::test]
async fn every_setting_changes_a_token_or_a_sign_in() {
    let world = World::new();
    let ada = world.browser("ada");
    let session = world.session_of("mira").hash();
    world.pass(std::time::Duration::from_secs(600));
    let mut grants: Vec<&str> = ServedGrant::ALL.iter().map(|served| served.grant_type().name()).collect();
    grants.retain(|grant| *grant != "password");
    let fields = json!({
        "client_name": "Sky viewer", "grant_types": grants, "redirect_uris": ["https://sky.example/cb"],
        "scope": "openid profile offline_access", "allow_introspection": true,
    });
    let fields: ClientPatch = serde_json::from_value(fields).unwrap();
    let (mut number, mut idle) = (0, Vec::new());
    for part in [Part::Itself, Part::Access, Part::Tokens, Part::Proof] {
        let (first, more) = part.settings(Profile::Iam, true);
        for setting in first.into_iter().chain(more).filter(|setting| !ELSEWHERE.contains(&setting.id().as_str())) {
            number += 1;
            let id = ClientId::parse(&format!("s{number}")).unwrap();
            world.client("vo", &NewClient { id: id.clone(), fields: fields.clone(), dynamically_registered: false });
            let gets = Gets { world: &world, id, session, keys: KeyCache::new() };
            let row = gets.client().row;
            assert!((setting.counts)(&row), "{} is offered", setting.id());
            let Ok(Value::Object(now)) = serde_json::to_value(object(&gets.id, &row).unwrap()) else {
                panic!("no object")
            };
            let now: Fields = now;
            let (before, path) = (gets.facts(), format!("/applications/{}/change?part={}", gets.id, part.name()));
            let typed = other(&setting, &setting.value(&now, Profile::Iam));
            let page = ada.get(&path).await;
            let saved = save(&ada, &path, &page, &[(&setting.id(), typed)]).await;
            assert_eq!(saved.status, 303, "{}: {}", setting.id(), saved.text);
            if gets.facts() == before {
                idle.push(setting.id());
            }
        }
    }
    assert!(idle.is_empty(), "these change nothing: {idle:?}");
}
