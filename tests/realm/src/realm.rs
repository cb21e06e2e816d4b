//! The test realm, and helpers that fill it with clients, users and sessions.

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::memory::MemoryStore;
use raft_store_core::{AbortError, Read, Revision, Store, TableDescriptor, Timestamp, Tx, TxDecision, View};
use woad_identity::access::{self, Permission, ReadAccess};
use woad_identity::authentication::factor::{AuthenticatorApp, SecondFactors, UserFactors};
use woad_identity::authentication::password::{HashParams, PasswordHash, hash};
use woad_identity::authentication::session::{Amr, SessionParams};
use woad_identity::authentication::signin::{self, NewSession, PasswordProof};
use woad_identity::authentication::trusted_device::{TrustedDevice, TrustedDeviceList, TrustedDevices};
use woad_identity::clients::client::registration::{ClientRegistration, Registrations};
use woad_identity::clients::client::{self, Client, ClientPatch, Clients, NewClient};
use woad_identity::ids::VoName;
use woad_identity::listing::{ListCache, RealmLists};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::protocols::oauth::refresh::RefreshFamilies;
use woad_identity::protocols::voms::{SignerSlot, Vo, VoSigner, VoSigners, Vos};
use woad_identity::realms::realm;
use woad_identity::restore::{HeldEndTime, HeldEndTimes};
use woad_identity::tokens::consent::{Consent, ConsentEntry, Consents};
use woad_identity::tokens::token::GrantId;
use woad_identity::users::identity_source::{IdentitySource, IdentitySources};
use woad_identity::users::user::{self, Email, NewUser, Provenance, UserPatch};
use woad_identity::{Caller, ClientId, GroupId, RealmId, TxResult, UserId};

use crate::{ANNA, HOST_NAME, NOW_MS, client_secret, new_realm, signing_keys, vo};

/// The realm `vo` at [`HOST_NAME`], initially without clients or users. Every method panics on failure.
pub struct TestRealm {
    /// The store, in which [`TestRealm::insert_realm`] can create further realms.
    pub memory_store: Arc<MemoryStore>,
}

/// Returns the cheapest possible hash of `correct horse`, for users who only sign in through
/// [`TestRealm::sign_in_user`].
pub fn cheap_password_hash() -> PasswordHash {
    hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [7; 16], "correct horse").unwrap()
}

impl TestRealm {
    /// Creates the realm on a new store with these tables.
    pub fn new(tables: Vec<TableDescriptor>) -> Self {
        let test_realm = Self { memory_store: MemoryStore::new(Timestamp(NOW_MS), tables) };
        test_realm.insert_realm("vo", HOST_NAME);
        test_realm
    }

    /// Returns the store in the form that servers take.
    pub fn store(&self) -> Store {
        Store::new(self.memory_store.clone())
    }

    /// Runs a domain operation as a transaction, and returns its result.
    pub fn run_operation<T, E: Debug>(&self, f: impl FnMut(&mut Tx<'_>) -> TxResult<T, E>) -> T {
        self.memory_store.run(f).unwrap().unwrap()
    }

    /// Runs a transaction that only writes.
    pub fn commit(&self, mut f: impl FnMut(&mut Tx<'_>)) {
        let result = self.memory_store.run(|tx| {
            f(tx);
            Ok(TxDecision::Commit(()))
        });
        result.unwrap();
    }

    /// Reads from `vo` as a caller with permission to read all of it.
    pub fn read_as_system<T>(&self, f: impl FnOnce(ReadAccess<'_, View<'_>>) -> Result<T, AbortError>) -> T {
        self.memory_store
            .with_view(|view| f(access::authorize_read(view, &vo(), &Caller::system(), Permission::ReadRealm)?))
            .unwrap()
    }

    /// Builds the in-memory lists of `vo` from the current state.
    pub fn lists(&self) -> RealmLists {
        let mut cache = ListCache::default();
        while !self.memory_store.with_view(|view| cache.sync(view, 1000)).unwrap() {}
        self.read_as_system(|reader| Ok(cache.for_realm(reader)))
    }

    /// Returns the revision of the last transaction that wrote something.
    pub fn revision(&self) -> Revision {
        self.memory_store.with_view(|view| Ok(view.revision())).unwrap()
    }

    /// Advances cluster time, which otherwise stands still.
    pub fn advance_time(&self, duration: Duration) {
        let now = self.memory_store.with_view(|view| Ok(view.now())).unwrap();
        self.memory_store.set_now(now.plus_ms(u64::try_from(duration.as_millis()).unwrap()));
    }

    /// Creates a realm. All realms have the same signing keys.
    pub fn insert_realm(&self, id: &str, host: &str) {
        let new = new_realm(id, host);
        self.run_operation(|tx| realm::create(tx, &new, signing_keys(), &[7; 32], &Caller::system()));
    }

    /// Creates a client, whose secret [`client_secret`] derives from its ID.
    pub fn insert_client(&self, realm: &str, new: &NewClient) {
        let realm = RealmId::parse(realm).unwrap();
        let secret = client_secret(new.id.as_str());
        self.run_operation(|tx| {
            let realm = realm::get(tx, &realm)?.unwrap();
            client::create(tx, &realm, new, &secret, &Caller::system())
        });
    }

    /// Updates a client of `vo`.
    pub fn patch_client(&self, id: &str, fields: &ClientPatch) {
        let id = ClientId::parse(id).unwrap();
        self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            client::update(tx, &realm, &id, fields, &Caller::system())
        });
    }

    /// Writes the record of a client of `vo` without validating it.
    pub fn put_client(&self, id: &str, row: &Client) {
        let key = (vo(), ClientId::parse(id).unwrap());
        self.commit(|tx| assert!(tx.put::<Clients>(key.clone(), row.clone()).unwrap().is_ok()));
    }

    /// Writes a copy of a refresh token family of `vo` under each of these IDs.
    pub fn copy_refresh_family(&self, ids: &[GrantId]) {
        let family = self.read_as_system(|reader| reader.refresh_families(None, 1)).pop().unwrap();
        for batch in ids.chunks(100) {
            self.commit(|tx| {
                for id in batch {
                    tx.put::<RefreshFamilies>((vo(), *id), family.row.clone()).unwrap().unwrap();
                }
            });
        }
    }

    /// Writes a VO's record without validation, optionally with a signer that has no key.
    pub fn put_vo(&self, name: &str, has_signer: bool) {
        let name = VoName::parse(name).unwrap();
        self.commit(|tx| {
            tx.put::<Vos>((vo(), name.clone()), Vo::default()).unwrap().unwrap();
            if has_signer {
                tx.put::<VoSigners>((vo(), name.clone(), SignerSlot::Current), VoSigner::default()).unwrap().unwrap();
            }
        });
    }

    /// Makes a client of `vo` an anonymously registered one that expires at this time unless it is used.
    pub fn set_client_expiry(&self, id: &str, expires_at_ms: u64) {
        let key = (vo(), ClientId::parse(id).unwrap());
        let row = ClientRegistration { registered_by: Vec::new(), expires_at_ms };
        self.commit(|tx| assert!(tx.put::<Registrations>(key.clone(), row.clone()).unwrap().is_ok()));
    }

    /// Suspends or resumes a client of `vo`.
    pub fn set_client_active(&self, id: &str, active: bool) {
        let id = ClientId::parse(id).unwrap();
        self.run_operation(|tx| client::set_active(tx, &vo(), &id, active, &Caller::system()));
    }

    /// Creates a user in `vo` with the email address `{name}@example.org`. A user without a password cannot sign in. An
    /// empty display name means that there is none.
    pub fn insert_user(&self, id: UserId, name: &str, display_name: &str, password: Option<&PasswordHash>) {
        let email = Email { value: format!("{name}@example.org"), primary: true, ..Email::default() };
        let fields = UserPatch {
            user_name: Some(name.into()),
            display_name: Some(display_name.into()),
            emails: Some(vec![email]),
            ..UserPatch::default()
        };
        let new = NewUser { id, fields, provenance: Provenance::Administrator };
        self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            user::create(tx, &realm, &new, password, &Caller::system())
        });
    }

    /// Holds the end time of a membership as a restore does. The membership must have inherited the end `meanwhile_ms`.
    pub fn hold_end_time(&self, key: &(RealmId, UserId, GroupId), end_ms: u64, meanwhile_ms: u64) {
        let held_end_time = HeldEndTime { end_ms, held_ms: NOW_MS, extended_ms: 0, inherited_ms: meanwhile_ms };
        self.commit(|tx| tx.put::<HeldEndTimes>(key.clone(), held_end_time.clone()).unwrap().unwrap());
    }

    /// Assigns a user to the OpenID Connect provider `uni`, and replaces that provider's settings.
    pub fn assign_to_oidc_source(&self, id: UserId, settings: &[(&str, &str)]) {
        let settings = settings.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        let source = IdentitySource { kind: "oidc".into(), settings, ..IdentitySource::default() };
        let mut stored = self.read_as_system(|reader| reader.user(id)).unwrap();
        stored.row.managed =
            Some(Box::new(user::SourceLink { source_id: "uni".into(), ..user::SourceLink::default() }));
        self.commit(|tx| {
            tx.put::<IdentitySources>((vo(), "uni".parse().unwrap()), source.clone()).unwrap().unwrap();
            tx.put::<user::Users>(stored.key.clone(), stored.row.clone()).unwrap().unwrap();
        });
    }

    /// Limits how long a sign-in at the source of [`Self::assign_to_oidc_source`] confirms its users.
    pub fn set_source_login_validity(&self, login_validity_ms: u64) {
        self.commit(|tx| {
            let stored = woad_identity::users::identity_source::list(tx, &vo()).unwrap().remove(0);
            tx.put::<IdentitySources>(stored.key, IdentitySource { login_validity_ms, ..stored.row }).unwrap().unwrap();
        });
    }

    /// Sets the end time of a user of `vo`.
    pub fn set_user_end_time(&self, id: UserId, end_time_ms: u64) {
        let stored = self.read_as_system(|reader| reader.user(id)).unwrap();
        let row = user::User { end_time_ms, ..stored.row };
        self.commit(|tx| tx.put::<user::Users>(stored.key.clone(), row.clone()).unwrap().unwrap());
    }

    /// Suspends or resumes a user of `vo`.
    pub fn set_user_active(&self, id: UserId, active: bool) {
        self.run_operation(|tx| user::set_status(tx, &vo(), id, active, &Caller::system()));
    }

    /// Gives a user of `vo` an authenticator app and this number of recovery codes. None of them can be presented.
    pub fn insert_factor(&self, id: UserId, recovery_code_count: usize) {
        self.commit(|tx| {
            let recovery_codes = vec![vec![1; 32]; recovery_code_count];
            let factors = UserFactors { app: Some(AuthenticatorApp::default()), recovery_codes, passkeys: Vec::new() };
            tx.put::<SecondFactors>((vo(), id), factors).unwrap().unwrap();
        });
    }

    /// Gives a user of `vo` a device at this address that is trusted for a minute, and returns the device's ID.
    #[must_use]
    pub fn insert_trusted_device(&self, id: UserId, ip: &str) -> String {
        let device = TrustedDevice { token_hash: vec![1; 32], ip: ip.to_owned(), ..TrustedDevice::default() };
        self.commit(|tx| {
            let devices = vec![TrustedDevice { expires_ms: tx.now().0 + 60_000, ..device.clone() }];
            tx.put::<TrustedDevices>((vo(), id), TrustedDeviceList { devices }).unwrap().unwrap();
        });
        device.id()
    }

    /// Creates the user [`ANNA`], whose user name is `anna`.
    pub fn insert_anna(&self) {
        self.insert_user(ANNA, "anna", "Anna Müller", Some(&cheap_password_hash()));
    }

    /// Records a user's consent for a client to read their profile, valid until it is revoked.
    pub fn grant_profile_consent(&self, user_id: UserId, client: &ClientId) {
        self.commit(|tx| {
            let consent_entry = ConsentEntry {
                redirect_uri: "https://sky.example/cb".into(),
                scope: "openid profile".into(),
                given_ms: tx.now().0,
                ..ConsentEntry::default()
            };
            let row = Consent { approvals: vec![consent_entry], ..Consent::default() };
            tx.put::<Consents>((vo(), user_id, client.clone()), row).unwrap().unwrap();
        });
    }

    /// Writes an event to the audit log of `vo`.
    pub fn record_audit_event(&self, event_name: &str, object: &str) {
        self.commit(|tx| {
            let realm = vo();
            let caller = Caller::system();
            let write_access = woad_identity::unchecked::unchecked_access(&realm, &caller);
            woad_identity::unchecked::record_event(tx, &write_access, event_name, object, serde_json::Value::Null)
                .unwrap();
        });
    }

    /// Signs Anna in as if with her password. Returns the token of the new session, which differs each time.
    pub fn sign_in_anna(&self) -> OpaqueToken {
        self.sign_in_user("anna")
    }

    /// Signs in any user who has a password, and returns the token of the new session.
    pub fn sign_in_user(&self, user_name: &str) -> OpaqueToken {
        let anonymous = Caller::anonymous(None, "r1");
        let attempt = self.run_operation(|tx| signin::begin(tx, &vo(), user_name, None, &anonymous));
        let token = OpaqueToken::from_random(&[self.revision().0.to_be_bytes(); 4].concat().try_into().unwrap());
        let amr = vec![Amr::Password];
        let seed = SessionParams { hash: token.hash(), amr, ip: None, user_agent: String::new() };
        let new = NewSession {
            params: seed,
            previous_session: None,
            new_device_id: [0; 16],
            client: None,
            return_to: String::new(),
        };
        let proof = PasswordProof { verified: true, rehash: None };
        self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            signin::complete(tx, &realm, &attempt, &proof, &new, &anonymous)
        });
        token
    }
}
