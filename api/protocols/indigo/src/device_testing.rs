//! Test helpers for clients like `oidc-agent`, which register themselves and get their tokens through the device flow.

use serde_json::json;
use woad_identity::audience::Audience;
use woad_identity::authorize::AuthorizationRequest;
use woad_identity::client::registration::{self, Fresh, Metadata};
use woad_identity::client::{ClientSecret, Presented, Proof, authenticate};
use woad_identity::device::{self, DeviceSeed, PresentedDeviceCode};
use woad_identity::opaque::OpaqueToken;
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::scope::ScopeList;
use woad_identity::{Caller, ClientId, UserId, session};
use woad_test_realm::vo;

use crate::testing::{World, name_of};

pub(crate) const DEVICE_SCOPES: &str = "openid offline_access";

impl World {
    /// Returns bytes that are random enough for a test: they differ after every change to the store.
    fn draw<const N: usize>(&self, salt: u8) -> [u8; N] {
        let revision = self.revision().0.to_be_bytes();
        std::array::from_fn(|place| revision[place % 8] ^ salt.wrapping_add(u8::try_from(place / 8).unwrap()))
    }

    /// Registers a public client dynamically, without a signed-in user.
    pub(crate) fn registers_itself(&self, name: &str) -> ClientId {
        let settings = SettingsPatch { client_registration: Some("anyone".to_owned()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        self.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        let metadata: Metadata = serde_json::from_value(json!({
            "client_name": name,
            "grant_types": ["refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
            "token_endpoint_auth_method": "none",
            "scope": DEVICE_SCOPES,
        }))
        .unwrap();
        let (id, token) = (ClientId::from_random(self.draw(1)), OpaqueToken::from_random(&self.draw(2)));
        let fresh = Fresh { secret: ClientSecret::from_random(&self.draw(3)), token };
        self.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            registration::register(tx, &realm, &id, &metadata, &fresh, &Caller::anonymous(None, "r"))
        });
        id
    }

    /// Runs the device flow for such a client: requests a code, approves it as the user, and redeems it for tokens.
    pub(crate) fn approves(&self, who: UserId, client: &ClientId) {
        let request = AuthorizationRequest::of_device(client, &[("scope".into(), DEVICE_SCOPES.into())]).unwrap();
        let seed = DeviceSeed { device_code: self.draw(4), user_codes: [5, 6, 7, 8].map(|salt| self.draw(salt)) };
        let caller = Caller::client(client, None, "r");
        let presented = Presented { client_id: client.as_str(), proof: Proof::None };
        let asked = self.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let asking = device::client(tx, &realm, &presented)?.unwrap();
            device::begin(tx, &realm, &asking, &request, &seed, &caller)
        });
        let hash = self.session_of(name_of(who)).hash();
        let (shown, grant) = (ScopeList::parse(DEVICE_SCOPES).unwrap(), self.draw(9));
        self.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let session = session::live(tx, &vo(), &hash)?.unwrap();
            let caller = Caller::session(&session, None, "r");
            device::approve(tx, &realm, &session, (asked.user_code, &shown), &grant, &caller)
        });
        let (audience, seed) = (Audience::default(), self.draw(10));
        let code = asked.device_code.reveal();
        let polled = PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed: &seed };
        self.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let client = authenticate(tx, &vo(), &presented)?.unwrap();
            device::redeem(tx, &realm, &client, &polled, &caller)
        });
    }
}
