//! An in-memory realm, for this crate's tests.

use std::sync::{Arc, OnceLock};

use raft_store_core::apply::{ApplyVerdict, Overlay, apply};
use raft_store_core::memory::{MemoryStore, PlainSealer};
use raft_store_core::outcomes::Outcomes;
use raft_store_core::{
    AbortError, AttemptId, Keyspace, Revision, StoreError, StoredRecord, Timestamp, Tx, TxDecision, View,
};
use serde_json::Value;

use crate::TxResult;
use crate::access::Caller;
use crate::clients::client::{
    self, AuthMethod, AuthenticatedClient, ClientAuthError, ClientPatch, ClientProof, ClientSecret, GrantType,
    NewClient, PresentedCredentials,
};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::{self, HostName, Issuer, NewRealm, Realms, Settings};
use crate::tokens::audience::Audience;
use crate::tokens::keys::{GeneratedKey, KeyCache, read_keystore};
use crate::tokens::scope::ScopeList;
use crate::tokens::token::{self, IssueTokenError, IssueTokenRequest, PreparedToken, RevocationOutcome, TokenSubject};

/// The cluster time at which every test realm starts: 2023-11-14 22:13:20.
pub(crate) const START: Timestamp = Timestamp(1_700_000_000_000);
pub(crate) const SECRET: &str =
    "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQ";

/// Configures a property test to run `gate` cases in the ordinary test run, and `full` cases in `make test-full`.
pub(crate) fn proptest_config(gate: u32, full: u32) -> proptest::test_runner::Config {
    let is_full = std::env::var_os("WOAD_FULL").is_some_and(|value| value == "1");
    proptest::test_runner::Config::with_cases(if is_full { full } else { gate })
}

pub(crate) fn root() -> Caller {
    Caller::operator("root", None, "r1")
}

pub(crate) fn id(text: &str) -> ClientId {
    ClientId::parse(text).unwrap()
}

pub(crate) fn vo() -> RealmId {
    RealmId::parse("vo").unwrap()
}

/// Returns the keys of all test realms, `es1` and `rsa1`. They are read from a file, because generating an RSA key
/// takes longer than most tests, and each test runs in its own process.
pub(crate) fn key_pair() -> &'static [GeneratedKey; 2] {
    static KEYS: OnceLock<[GeneratedKey; 2]> = OnceLock::new();
    KEYS.get_or_init(|| read_keystore(include_str!("../testdata/signing.jwks")).unwrap().try_into().unwrap())
}

pub(crate) fn new_realm(realm: &str) -> NewRealm {
    NewRealm {
        id: RealmId::parse(realm).unwrap(),
        issuer: Issuer::parse(&format!("https://{realm}.example.org/")).unwrap(),
        hosts: vec![HostName::parse(&format!("{realm}.example.org")).unwrap()],
        display_name: "A virtual organisation".into(),
        settings: Settings::default(),
    }
}

pub(crate) struct TestRealm {
    pub(crate) store: Arc<MemoryStore>,
    pub(crate) keys: KeyCache,
}

impl TestRealm {
    /// Creates a store with the realm `vo`.
    pub(crate) fn new() -> Self {
        Self::from_realm(&new_realm("vo"))
    }

    pub(crate) fn from_realm(realm: &NewRealm) -> Self {
        let fixture = Self { store: MemoryStore::new(START, crate::tables()), keys: KeyCache::new() };
        fixture.transact(|tx| realm::create(tx, realm, key_pair(), &[7; 32], &root())).unwrap();
        fixture
    }

    pub(crate) fn transact<T, E>(&self, f: impl FnMut(&mut Tx<'_>) -> TxResult<T, E>) -> Result<T, E> {
        self.store.run(f).unwrap()
    }

    pub(crate) fn revision(&self) -> Revision {
        self.store.with_view(|view| Ok(raft_store_core::Read::revision(view))).unwrap()
    }

    pub(crate) fn advance_seconds(&self, seconds: u64) {
        let now = self.store.with_view(|view| Ok(raft_store_core::Read::now(view))).unwrap();
        self.store.set_now(now.plus_ms(seconds * 1000));
    }

    pub(crate) fn realm(&self) -> StoredRecord<Realms> {
        self.store.with_view(|view| realm::get(view, &vo())).unwrap().unwrap()
    }

    /// Creates a client with these scopes and the patch's fields; its grant type is client credentials if the patch has
    /// none.
    pub(crate) fn add_client(&self, client: &str, scope: &str, patch: ClientPatch) -> client::Client {
        let fields = ClientPatch {
            client_name: Some(format!("Client {client}")),
            grant_types: patch.grant_types.clone().or_else(|| Some(vec!["client_credentials".into()])),
            scope: Some(scope.into()),
            ..patch
        };
        self.create_client(client, fields).unwrap().client
    }

    pub(crate) fn create_client(
        &self,
        client: &str,
        fields: ClientPatch,
    ) -> Result<client::CreatedClient, client::CreateClientError> {
        let realm = self.realm();
        let new = NewClient { id: id(client), fields, dynamically_registered: false };
        let secret = ClientSecret::from_random(&[1; 64]);
        self.transact(|tx| client::create(tx, &realm, &new, &secret, &root()))
    }

    pub(crate) fn authenticate_client(
        &self,
        client_id: &str,
        secret: Option<&str>,
        method: AuthMethod,
    ) -> Result<AuthenticatedClient, ClientAuthError> {
        let proof = secret.map_or(ClientProof::None, |secret| ClientProof::Secret(secret, method));
        let presented = PresentedCredentials { client_id, proof };
        self.store.with_view(|view| client::authenticate(view, &vo(), &presented)).unwrap()
    }

    pub(crate) fn authenticate_with_secret(&self, client: &str) -> Result<AuthenticatedClient, ClientAuthError> {
        self.authenticate_client(client, Some(SECRET), AuthMethod::ClientSecretBasic)
    }

    pub(crate) fn prepare_token(
        &self,
        client: &AuthenticatedClient,
        scopes: Option<&str>,
        audience: &[&str],
        expires_in: Option<u32>,
    ) -> Result<PreparedToken, IssueTokenError> {
        let realm = self.realm();
        let scopes = scopes.map(|text| ScopeList::parse(text).unwrap());
        let audience = Audience::from_params(&[], audience, &[]).unwrap();
        self.store
            .with_view(|view| {
                let request = IssueTokenRequest {
                    client,
                    subject: TokenSubject::Client,
                    grant_type: GrantType::ClientCredentials,
                    scopes: scopes.as_ref(),
                    audience: &audience,
                    expires_in,
                };
                let alg = realm.row.access_token_alg()?;
                let signer = self.keys.signer(view, &vo(), alg)?.unwrap();
                // Deterministic for each client, because golden files hold the result.
                let random = [client.id().as_str().as_bytes()[0]; 16];
                Ok(token::decide(view, &realm, &request)?
                    .and_then(|permit| token::issue(&permit, &signer, random, None)))
            })
            .unwrap()
    }

    pub(crate) fn sign(&self, token: &PreparedToken) -> String {
        let alg = self.realm().row.access_token_alg().unwrap();
        let signer = self.store.with_view(|view| self.keys.signer(view, &vo(), alg)).unwrap().unwrap();
        token.sign(&signer).unwrap()
    }

    /// Issues an access token for the client, with the scopes that it gets when it requests none.
    pub(crate) fn issue_token(&self, client: &str) -> String {
        self.sign(&self.prepare_token(&self.authenticate_with_secret(client).unwrap(), None, &[], None).unwrap())
    }

    pub(crate) fn introspect(&self, caller: &str, token: &str) -> Value {
        let realm = self.realm();
        let caller = self.authenticate_with_secret(caller).unwrap();
        let response =
            self.store.with_view(|view| token::introspect(view, &realm, &self.keys, &caller, token)).unwrap();
        response.unwrap().into_json()
    }

    pub(crate) fn is_active(&self, token: &str) -> bool {
        let realm = self.realm();
        let check_token = |view: &raft_store_core::View<'_>| match token::verify(view, &realm, &self.keys, token)? {
            Ok(token) => Ok(token::check_active(view, &vo(), &token)?.is_ok()),
            Err(_) => Ok(false),
        };
        self.store.with_view(check_token).unwrap()
    }

    pub(crate) fn revoke(&self, caller: &str, token: &str) -> RevocationOutcome {
        let realm = self.realm();
        let caller = self.authenticate_with_secret(caller).unwrap();
        let result: Result<_, StoreError> =
            self.store.run(|tx| token::revoke(tx, &realm, &self.keys, &caller, token, &root()));
        result.unwrap()
    }

    pub(crate) fn disable_client(&self, client: &str) {
        self.transact(|tx| client::set_active(tx, &vo(), &id(client), false, &root())).unwrap();
    }

    /// Returns the bodies of the realm's audit events.
    pub(crate) fn events(&self) -> Vec<Value> {
        let events = self.store.with_view(|view| view.audit_events("vo", 1, 100)).unwrap();
        events.iter().map(|event| serde_json::from_slice(&event.body).unwrap()).collect()
    }

    /// Returns whether these bytes appear anywhere in the state.
    pub(crate) fn state_contains(&self, bytes: &[u8]) -> bool {
        let contains_bytes = |value: &[u8]| value.windows(bytes.len()).any(|window| window == bytes);
        self.store
            .kv()
            .dump()
            .iter()
            .any(|(_, key, value): &(Keyspace, _, _)| contains_bytes(key) || contains_bytes(value))
    }

    /// Runs a transaction that only writes.
    pub(crate) fn commit(&self, mut f: impl FnMut(&mut Tx<'_>)) {
        self.store
            .run(|tx| {
                f(tx);
                Ok(TxDecision::Commit(()))
            })
            .unwrap();
    }

    /// Evaluates both transactions on the same state, as two replicas may, and applies one after the other. Returns
    /// whether the second conflicts, so that it would be evaluated again. Neither is kept.
    pub(crate) fn has_conflict<A, B>(
        &self,
        first_write: impl FnOnce(&mut Tx<'_>) -> Result<TxDecision<A>, AbortError>,
        second_write: impl FnOnce(&mut Tx<'_>) -> Result<TxDecision<B>, AbortError>,
    ) -> bool {
        let now = self.store.with_view(|view| Ok(raft_store_core::Read::now(view))).unwrap();
        let kv = self.store.kv().snapshot();
        let open_view = || View::open(&kv, &PlainSealer, now).unwrap();
        let mut first = Tx::new(open_view());
        let mut second = Tx::new(open_view());
        assert!(matches!(first_write(&mut first).unwrap(), TxDecision::Commit(_)), "the first transaction must write");
        assert!(
            matches!(second_write(&mut second).unwrap(), TxDecision::Commit(_)),
            "the second transaction must write"
        );
        let mut overlay = Overlay::new(&kv);
        let mut outcomes = Outcomes::default();
        let mut position = open_view().position();
        let verdicts = [first, second].map(|tx| {
            let index = Revision(position.applied.0 + 1);
            let mut attempt = [0xff; 16];
            attempt[0] = u8::try_from(index.0 % 256).unwrap();
            let mut entry = tx.finish(AttemptId(attempt), now.plus_ms(5_000)).unwrap();
            entry.timestamp_ms = now.0;
            apply(&mut overlay, &mut outcomes, &mut position, index, &entry).unwrap().verdict
        });
        assert!(matches!(verdicts[0], ApplyVerdict::Committed), "the first transaction must be applied");
        !matches!(verdicts[1], ApplyVerdict::Committed)
    }
}
