//! Test fixture: devices that request codes, and Anna, who approves or denies them.

use raft_store_core::{Read, Tx};

use super::*;
use crate::access::Caller;
use crate::authentication::session::LiveSession;
use crate::clients::client::{self, ClientPatch, GrantType};
use crate::protocols::oauth::authorize::AuthorizationRequest;
use crate::protocols::oauth::authorize::testing::{FlowFixture, parse_query};
use crate::protocols::oauth::code::RedeemedGrant;
use crate::testing::{id, vo};
use crate::tokens::audience::Audience;
use crate::tokens::scope::ScopeList;

/// The scopes that devices request in these tests.
pub(crate) const SCOPES: &str = "openid profile offline_access";

/// A realm for testing the device flow. The clients `web`, `other` and `app` may use device codes.
pub(crate) struct DeviceFixture {
    pub(crate) flow: FlowFixture,
}

impl DeviceFixture {
    pub(crate) fn new() -> Self {
        let flow = FlowFixture::new();
        let grants = [GrantType::AuthorizationCode, GrantType::RefreshToken, GrantType::DeviceCode];
        let grants: Vec<String> = grants.iter().map(|grant| grant.name().to_owned()).collect();
        for client in ["web", "other", "app"] {
            flow.patch_client(client, &ClientPatch { grant_types: Some(grants.clone()), ..ClientPatch::default() });
        }
        Self { flow }
    }

    pub(crate) fn try_request_codes(
        &self,
        client: &str,
        query: &str,
    ) -> Result<DeviceAuthorization, DeviceAuthorizationError> {
        let request = AuthorizationRequest::parse_device_request(&id(client), &parse_query(query)).unwrap();
        let random_bytes = || self.flow.unique_bytes();
        let seed = DeviceSeed {
            device_code: self.flow.unique_bytes(),
            user_codes: [random_bytes(), random_bytes(), random_bytes(), random_bytes()],
        };
        let caller = Caller::client(&id(client), Some("198.51.100.7".parse().unwrap()), "r2");
        let realm = self.flow.fixture.realm();
        self.flow.fixture.transact(|tx| {
            let client = client::get(tx, &vo(), &id(client))?.unwrap();
            create_authorization(tx, &realm, &client, &request, &seed, &caller)
        })
    }

    /// Requests codes for `client` with [`SCOPES`].
    pub(crate) fn request_codes(&self, client: &str) -> DeviceAuthorization {
        self.try_request_codes(client, &format!("scope={}", SCOPES.replace(' ', "%20"))).unwrap()
    }

    /// Runs an action in the browser session of the signed-in user.
    fn run_in_session<T>(
        &self,
        action: impl Fn(&mut Tx<'_>, &LiveSession, &Caller) -> crate::TxResult<T, UserCodeError>,
    ) -> Result<T, UserCodeError> {
        let address = "192.0.2.1".parse().ok();
        self.flow.fixture.transact(|tx| {
            let session = self.flow.load_session(tx).unwrap();
            action(tx, &session, &Caller::session(&session, address, "r3"))
        })
    }

    pub(crate) fn lookup(&self, code: UserCode) -> Result<DeviceConsentPrompt, UserCodeError> {
        let realm = self.flow.fixture.realm();
        self.run_in_session(|tx, session, caller| lookup(tx, &realm, session, code, caller))
    }

    pub(crate) fn approve(&self, code: UserCode, displayed: &str) -> Result<(), UserCodeError> {
        let realm = self.flow.fixture.realm();
        let displayed = ScopeList::parse(displayed).unwrap();
        let id = self.flow.unique_bytes();
        self.run_in_session(|tx, session, caller| approve(tx, &realm, session, code, &displayed, &id, caller))
    }

    pub(crate) fn deny(&self, code: UserCode) -> Result<(), UserCodeError> {
        let realm = self.flow.fixture.realm();
        self.run_in_session(|tx, session, caller| deny(tx, &realm, session, code, caller))
    }

    pub(crate) fn poll_with(
        &self,
        client: &str,
        code: &str,
        change: impl for<'a> FnOnce(&mut PresentedDeviceCode<'a>),
    ) -> Result<RedeemedGrant, PollError> {
        let realm = self.flow.fixture.realm();
        let authenticated = self.flow.authenticate_client(client);
        let audience = Audience::default();
        let seed = self.flow.unique_bytes();
        let mut presented =
            PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed: &seed };
        change(&mut presented);
        let caller = Caller::client(&id(client), None, "r4");
        self.flow.fixture.transact(|tx| redeem(tx, &realm, &authenticated, &presented, &caller))
    }

    pub(crate) fn poll(&self, client: &str, codes: &DeviceAuthorization) -> Result<RedeemedGrant, PollError> {
        self.poll_with(client, codes.device_code.reveal(), |_| {})
    }

    /// Requests codes for `client` and has Anna approve them.
    pub(crate) fn request_and_approve(&self, client: &str) -> DeviceAuthorization {
        let codes = self.request_codes(client);
        self.approve(codes.user_code, SCOPES).unwrap();
        codes
    }

    /// Returns the store's current revision.
    pub(crate) fn revision(&self) -> u64 {
        self.flow.fixture.store.with_view(|view| Ok(view.revision())).unwrap().0
    }
}
