//! The test realm, and helpers that fill it with clients, users and sessions.

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::memory::MemoryStore;
use raft_store_core::{Abort, Declared, Read, Revision, Store, Timestamp, Tx, TxDecision, View};
use woad_identity::access::{self, Right, Seen};
use woad_identity::client::{self, ClientPatch, NewClient};
use woad_identity::consent::{Approval, Consent, Consents};
use woad_identity::idm::{IdentityManager, IdentityManagers};
use woad_identity::opaque::OpaqueToken;
use woad_identity::password::{HashParams, PasswordHash, hash};
use woad_identity::restore::{HeldEndDate, HeldEndDates};
use woad_identity::session::{Amr, SessionSeed};
use woad_identity::signin::{self, NewSession, Proof};
use woad_identity::user::{self, Email, NewUser, Provenance, UserPatch};
use woad_identity::{Caller, ClientId, Decided, GroupId, RealmId, UserId, realm};

use crate::{ANNA, HOST_NAME, NOW_MS, keys, new_realm, secret, vo};

/// The realm `vo` at [`HOST_NAME`], initially without clients or users. Every method panics on failure.
pub struct TestRealm {
    /// The store, in which [`TestRealm::realm`] can create further realms.
    pub memory: Arc<MemoryStore>,
}

/// Returns the cheapest possible hash of `correct horse`, for users who only sign in through [`TestRealm::session_of`].
pub fn cheap_password() -> PasswordHash {
    hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [7; 16], "correct horse").unwrap()
}

impl TestRealm {
    /// Creates the realm on a new store with these tables.
    pub fn new(tables: Vec<Declared>) -> Self {
        let made = Self { memory: MemoryStore::new(Timestamp(NOW_MS), tables) };
        made.realm("vo", HOST_NAME);
        made
    }

    /// Returns the store in the form that servers take.
    pub fn store(&self) -> Store {
        Store::new(self.memory.clone())
    }

    /// Runs a domain operation as a transaction, and returns its result.
    pub fn decided<T, E: Debug>(&self, f: impl FnMut(&mut Tx<'_>) -> Decided<T, E>) -> T {
        self.memory.run(f).unwrap().unwrap()
    }

    /// Runs a transaction that only writes.
    pub fn commit(&self, mut f: impl FnMut(&mut Tx<'_>)) {
        let done = self.memory.run(|tx| {
            f(tx);
            Ok(TxDecision::Commit(()))
        });
        done.unwrap();
    }

    /// Reads from `vo` as a caller with permission to read all of it.
    pub fn seen<T>(&self, f: impl FnOnce(Seen<'_, View<'_>>) -> Result<T, Abort>) -> T {
        self.memory.look(|view| f(access::see(view, &vo(), &Caller::system(), Right::ReadRealm)?)).unwrap()
    }

    /// Returns the revision of the last transaction that wrote something.
    pub fn revision(&self) -> Revision {
        self.memory.look(|view| Ok(view.revision())).unwrap()
    }

    /// Advances cluster time, which otherwise stands still.
    pub fn pass(&self, time: Duration) {
        let now = self.memory.look(|view| Ok(view.now())).unwrap();
        self.memory.set_now(now.plus_ms(u64::try_from(time.as_millis()).unwrap()));
    }

    /// Creates a realm. All realms have the same signing keys.
    pub fn realm(&self, id: &str, host: &str) {
        let new = new_realm(id, host);
        self.decided(|tx| realm::create(tx, &new, keys(), &[7; 32], &Caller::system()));
    }

    /// Creates a client, whose secret [`secret`] derives from its ID.
    pub fn client(&self, realm: &str, new: &NewClient) {
        let (realm, secret) = (RealmId::parse(realm).unwrap(), secret(new.id.as_str()));
        self.decided(|tx| {
            let realm = realm::get(tx, &realm)?.unwrap();
            client::create(tx, &realm, new, &secret, &Caller::system())
        });
    }

    /// Updates a client of `vo`.
    pub fn patch_client(&self, id: &str, fields: &ClientPatch) {
        let id = ClientId::parse(id).unwrap();
        self.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            client::update(tx, &realm, &id, fields, &Caller::system())
        });
    }

    /// Suspends or resumes a client of `vo`.
    pub fn set_client_active(&self, id: &str, active: bool) {
        let id = ClientId::parse(id).unwrap();
        self.decided(|tx| client::set_active(tx, &vo(), &id, active, &Caller::system()));
    }

    /// Creates a user in `vo` with the email address `{name}@example.org`. A user without a password cannot sign in. An
    /// empty display name means that there is none.
    pub fn person(&self, id: UserId, name: &str, display_name: &str, password: Option<&PasswordHash>) {
        let email = Email { value: format!("{name}@example.org"), primary: true, ..Email::default() };
        let fields = UserPatch {
            user_name: Some(name.into()),
            display_name: Some(display_name.into()),
            emails: Some(vec![email]),
            ..UserPatch::default()
        };
        let new = NewUser { id, fields, provenance: Provenance::Administrator };
        self.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            user::create(tx, &realm, &new, password, &Caller::system())
        });
    }

    /// Holds the end date of a membership as a restore does. The membership must have inherited the end `meanwhile_ms`.
    pub fn hold_end_date(&self, key: &(RealmId, UserId, GroupId), end_ms: u64, meanwhile_ms: u64) {
        let held = HeldEndDate { end_ms, held_ms: NOW_MS, extended_ms: 0, inherited_ms: meanwhile_ms };
        self.commit(|tx| tx.put::<HeldEndDates>(key.clone(), held.clone()).unwrap().unwrap());
    }

    /// Assigns a user to the OpenID Connect provider `uni`, and replaces that provider's settings.
    pub fn provide(&self, id: UserId, settings: &[(&str, &str)]) {
        let settings = settings.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        let source = IdentityManager { kind: "oidc".into(), settings, ..IdentityManager::default() };
        let mut stored = self.seen(|seen| seen.user(id)).unwrap();
        stored.row.managed = Some(Box::new(user::Managed { manager: "uni".into(), ..user::Managed::default() }));
        self.commit(|tx| {
            tx.put::<IdentityManagers>((vo(), "uni".parse().unwrap()), source.clone()).unwrap().unwrap();
            tx.put::<user::Users>(stored.key.clone(), stored.row.clone()).unwrap().unwrap();
        });
    }

    /// Suspends or resumes a user of `vo`.
    pub fn set_person_active(&self, id: UserId, active: bool) {
        self.decided(|tx| user::set_status(tx, &vo(), id, active, &Caller::system()));
    }

    /// Creates the user [`ANNA`], whose user name is `anna`.
    pub fn anna(&self) {
        self.person(ANNA, "anna", "Anna Müller", Some(&cheap_password()));
    }

    /// Records a user's consent for a client to read their profile, valid until it is revoked.
    pub fn allow_profile(&self, person: UserId, client: &ClientId) {
        self.commit(|tx| {
            let approval = Approval {
                redirect_uri: "https://sky.example/cb".into(),
                scope: "openid profile".into(),
                given_ms: tx.now().0,
                ..Approval::default()
            };
            let row = Consent { approvals: vec![approval], ..Consent::default() };
            tx.put::<Consents>((vo(), person, client.clone()), row).unwrap().unwrap();
        });
    }

    /// Writes an event to the audit log of `vo`.
    pub fn event(&self, what: &str, object: &str) {
        self.commit(|tx| {
            let (realm, caller) = (vo(), Caller::system());
            let allowed = woad_identity::domain::proven(&realm, &caller);
            woad_identity::domain::record(tx, &allowed, what, object, serde_json::Value::Null).unwrap();
        });
    }

    /// Signs Anna in as if with her password. Returns the token of the new session, which differs each time.
    pub fn session(&self) -> OpaqueToken {
        self.session_of("anna")
    }

    /// Signs in any user who has a password, and returns the token of the new session.
    pub fn session_of(&self, user_name: &str) -> OpaqueToken {
        let nobody = Caller::anonymous(None, "r1");
        let attempt = self.decided(|tx| signin::begin(tx, &vo(), user_name, None, &nobody));
        let token = OpaqueToken::from_random(&[self.revision().0.to_be_bytes(); 4].concat().try_into().unwrap());
        let amr = vec![Amr::Password];
        let seed = SessionSeed { hash: token.hash(), amr, address: None, user_agent: String::new() };
        let new = NewSession { seed, old: None, device: [0; 16], going: String::new() };
        let proof = Proof { verified: true, rehash: None };
        self.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            signin::complete(tx, &realm, &attempt, &proof, &new, &nobody)
        });
        token
    }
}
