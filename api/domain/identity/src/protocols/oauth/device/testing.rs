//! Test fixture: devices that request codes, and Anna, who approves or denies them.

use raft_store_core::{Read, Tx};

use super::*;
use crate::access::Caller;
use crate::audience::Audience;
use crate::authorize::AuthorizationRequest;
use crate::authorize::testing::{Flow, pairs};
use crate::client::{self, ClientPatch, GrantType};
use crate::code::Redeemed;
use crate::scope::ScopeList;
use crate::session::LiveSession;
use crate::testing::{id, vo};

/// The scopes that devices request in these tests.
pub(crate) const SCOPES: &str = "openid profile offline_access";

/// A realm for testing the device flow. The clients `web`, `other` and `app` may use device codes.
pub(crate) struct Devices {
    pub(crate) flow: Flow,
}

impl Devices {
    pub(crate) fn new() -> Self {
        let flow = Flow::new();
        let grants = [GrantType::AuthorizationCode, GrantType::RefreshToken, GrantType::DeviceCode];
        let grants: Vec<String> = grants.iter().map(|grant| grant.name().to_owned()).collect();
        for client in ["web", "other", "app"] {
            flow.patch(client, &ClientPatch { grant_types: Some(grants.clone()), ..ClientPatch::default() });
        }
        Self { flow }
    }

    pub(crate) fn begin(&self, client: &str, query: &str) -> Result<Begun, BeginError> {
        let request = AuthorizationRequest::of_device(&id(client), &pairs(query)).unwrap();
        let draw = || self.flow.draw();
        let seed = DeviceSeed { device_code: self.flow.draw(), user_codes: [draw(), draw(), draw(), draw()] };
        let caller = Caller::client(&id(client), Some("198.51.100.7".parse().unwrap()), "r2");
        let realm = self.flow.world.realm();
        self.flow.world.decided(|tx| {
            let client = client::get(tx, &vo(), &id(client))?.unwrap();
            begin(tx, &realm, &client, &request, &seed, &caller)
        })
    }

    /// Requests codes for `client` with [`SCOPES`].
    pub(crate) fn ask(&self, client: &str) -> Begun {
        self.begin(client, &format!("scope={}", SCOPES.replace(' ', "%20"))).unwrap()
    }

    /// Runs an action in the browser session of the signed-in user.
    fn browse<T>(
        &self,
        act: impl Fn(&mut Tx<'_>, &LiveSession, &Caller) -> crate::Decided<T, NotAsked>,
    ) -> Result<T, NotAsked> {
        let address = "192.0.2.1".parse().ok();
        self.flow.world.decided(|tx| {
            let session = self.flow.live(tx).unwrap();
            act(tx, &session, &Caller::session(&session, address, "r3"))
        })
    }

    pub(crate) fn look(&self, code: UserCode) -> Result<DeviceAsk, NotAsked> {
        let realm = self.flow.world.realm();
        self.browse(|tx, session, caller| look(tx, &realm, session, code, caller))
    }

    pub(crate) fn approve(&self, code: UserCode, shown: &str) -> Result<(), NotAsked> {
        let (realm, shown, id) = (self.flow.world.realm(), ScopeList::parse(shown).unwrap(), self.flow.draw());
        self.browse(|tx, session, caller| approve(tx, &realm, session, (code, &shown), &id, caller))
    }

    pub(crate) fn deny(&self, code: UserCode) -> Result<(), NotAsked> {
        let realm = self.flow.world.realm();
        self.browse(|tx, session, caller| deny(tx, &realm, session, code, caller))
    }

    pub(crate) fn poll_with(
        &self,
        client: &str,
        code: &str,
        change: impl for<'a> FnOnce(&mut PresentedDeviceCode<'a>),
    ) -> Result<Redeemed, PollError> {
        let (realm, proved) = (self.flow.world.realm(), self.flow.client(client));
        let (audience, seed) = (Audience::default(), self.flow.draw());
        let mut presented =
            PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed: &seed };
        change(&mut presented);
        let caller = Caller::client(&id(client), None, "r4");
        self.flow.world.decided(|tx| redeem(tx, &realm, &proved, &presented, &caller))
    }

    pub(crate) fn poll(&self, client: &str, asked: &Begun) -> Result<Redeemed, PollError> {
        self.poll_with(client, asked.device_code.reveal(), |_| {})
    }

    /// Requests codes for `client` and has Anna approve them.
    pub(crate) fn approved(&self, client: &str) -> Begun {
        let asked = self.ask(client);
        self.approve(asked.user_code, SCOPES).unwrap();
        asked
    }

    /// Returns the store's current revision.
    pub(crate) fn revision(&self) -> u64 {
        self.flow.world.store.look(|view| Ok(view.revision())).unwrap().0
    }
}
