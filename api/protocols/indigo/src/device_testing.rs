//! Test helpers for clients like `oidc-agent`, which register themselves and get their tokens through the device flow.

use serde_json::json;
use woad_identity::authentication::session;
use woad_identity::clients::client::registration::{self, ClientMetadata, NewCredentials};
use woad_identity::clients::client::{ClientProof, ClientSecret, PresentedCredentials, authenticate};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::protocols::oauth::authorize::AuthorizationRequest;
use woad_identity::protocols::oauth::device::{self, DeviceSeed, PresentedDeviceCode};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::tokens::audience::Audience;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::{Caller, ClientId, UserId};
use woad_test_realm::vo;

use crate::testing::{Fixture, lookup_user_name};

pub(crate) const DEVICE_SCOPES: &str = "openid offline_access";

impl Fixture {
    /// Returns bytes that are random enough for a test: they differ after every change to the store.
    fn pseudo_random<const N: usize>(&self, salt: u8) -> [u8; N] {
        let revision = self.revision().0.to_be_bytes();
        std::array::from_fn(|index| revision[index % 8] ^ salt.wrapping_add(u8::try_from(index / 8).unwrap()))
    }

    /// Registers a public client dynamically, without a signed-in user.
    pub(crate) fn register_public_client(&self, name: &str) -> ClientId {
        let settings = SettingsPatch { client_registration: Some("anyone".to_owned()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        self.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        let metadata: ClientMetadata = serde_json::from_value(json!({
            "client_name": name,
            "grant_types": ["refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
            "token_endpoint_auth_method": "none",
            "scope": DEVICE_SCOPES,
        }))
        .unwrap();
        let id = ClientId::from_random(self.pseudo_random(1));
        let token = OpaqueToken::from_random(&self.pseudo_random(2));
        let fresh = NewCredentials { secret: ClientSecret::from_random(&self.pseudo_random(3)), token };
        self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            registration::register(tx, &realm, &id, &metadata, &fresh, &Caller::anonymous(None, "r"))
        });
        id
    }

    /// Runs the device flow for such a client: requests a code, approves it as the user, and redeems it for tokens.
    pub(crate) fn approve_device(&self, user: UserId, client: &ClientId) {
        let request =
            AuthorizationRequest::parse_device_request(client, &[("scope".into(), DEVICE_SCOPES.into())]).unwrap();
        let seed = DeviceSeed {
            device_code: self.pseudo_random(4),
            user_codes: [5, 6, 7, 8].map(|salt| self.pseudo_random(salt)),
        };
        let caller = Caller::client(client, None, "r");
        let presented = PresentedCredentials { client_id: client.as_str(), proof: ClientProof::None };
        let started = self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let device_client = device::identify_client(tx, &realm, &presented)?.unwrap();
            device::create_authorization(tx, &realm, &device_client, &request, &seed, &caller)
        });
        let hash = self.sign_in_user(lookup_user_name(user)).hash();
        let scopes = ScopeList::parse(DEVICE_SCOPES).unwrap();
        let grant = self.pseudo_random(9);
        self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let session = session::validate(tx, &vo(), &hash)?.unwrap();
            let caller = Caller::session(&session, None, "r");
            device::approve(tx, &realm, &session, started.user_code, &scopes, &grant, &caller)
        });
        let audience = Audience::default();
        let seed = self.pseudo_random(10);
        let code = started.device_code.reveal();
        let polled = PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed: &seed };
        self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let client = authenticate(tx, &vo(), &presented)?.unwrap();
            device::redeem(tx, &realm, &client, &polled, &caller)
        });
    }
}
