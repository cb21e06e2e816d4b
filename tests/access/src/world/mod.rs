//! The system under test: a realm on an in-memory store, and the parties that hold its secrets.
//!
//! This module takes the place of the HTTP handlers. It calls the domain functions in the order in which they do.

mod actors;
mod cli_login;
mod forward_auth;
mod jobs;
mod journal;
mod observe;
mod present;
mod required_actions;
mod restore;
mod saml;
mod self_service;
mod sign_in;
mod tokens;
mod wallet;
mod workload;

use std::cell::{LazyCell, RefCell};
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::rc::Rc;
use std::sync::Arc;

use raft_store_core::memory::MemoryStore;
use raft_store_core::{AbortError, Read as _, Revision, StoredRecord, Table, Timestamp, Tx, TxDecision, View};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{Rng as _, SeedableRng as _};
use woad_authorization::policy::PolicyEngine;
use woad_enrolment::email::LinkRandomness;
use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::events::audit::AuditEventBody;
use woad_identity::events::schedule::ScheduleCursor;
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::query_cache::QueryCache;
use woad_identity::realms::realm::{self, Realms};
use woad_identity::tokens::keys::KeyCache;
use woad_identity::transaction_step::OperationError;
use woad_identity::{Caller, GroupId, TxResult, UserId};
use woad_test_authenticator::{Passkey, PasskeyAlgorithm};
use woad_test_realm::{HOST_NAME, NOW_MS, TestRealm, vo};

pub(crate) use cli_login::CLI_CLIENT;
pub(crate) use forward_auth::{PROXY_ORIGIN, to_protected_origin};
pub(crate) use journal::{Admission, Journal, Stage, TokenContent};
pub(crate) use required_actions::FactorKind;
pub(crate) use sign_in::{CA_NAMES, PROVIDER_ISSUER, SignInMethod, provider_account};
pub(crate) use tokens::{BROWSER_GRANTS, REDIRECT_URI, TOKEN_EXCHANGE_GRANT};
pub(crate) use wallet::{Secret, SecretKind};
pub(crate) use workload::{WORKLOAD_ISSUER, WORKLOADS, Workload};

use crate::model::{Facts, SCOPES, UserFacts};
use crate::outcome::{StepResult, rejected};

/// A client that has every scope and grant, and that no step changes.
pub(crate) const PORTAL: &str = "portal";
pub(crate) const DAY_MS: u64 = 86_400_000;

pub(crate) type RealmRecord = StoredRecord<Realms>;

pub(crate) fn operator() -> Caller {
    Caller::operator("root", None, "")
}

pub(crate) fn visitor() -> Caller {
    Caller::anonymous(None, "")
}

#[derive(Clone)]
pub(crate) struct World {
    pub(crate) store: Arc<MemoryStore>,
    pub(crate) backup: Option<Arc<MemoryStore>>,
    pub(crate) keys: Rc<KeyCache>,
    /// Created on first use, because most copies of the world never need it.
    pub(crate) query_cache: Rc<LazyCell<QueryCache>>,
    pub(crate) wallet: wallet::Wallet,
    pub(crate) journal: Journal,
    /// The last name and state of every user who has ever existed.
    pub(crate) known_users: BTreeMap<UserId, (String, UserFacts)>,
    known_groups: BTreeMap<GroupId, String>,
    /// The tokens of all links that were emailed.
    pub(crate) emailed_links: Vec<TokenHash>,
    now: u64,
    /// The source of IDs and secrets. Its seed is fixed, so that a script determines a run.
    random: Xoshiro256PlusPlus,
    /// The device that holds every user's passkeys.
    authenticator: Rc<RefCell<Passkey>>,
    /// Compiled Cedar policies, which are cached by revision as on a node.
    engines: BTreeMap<String, (Revision, Rc<PolicyEngine>)>,
    schedule: ScheduleCursor,
    events_read: u64,
}

impl World {
    /// Creates a realm that has nothing but the client [`PORTAL`].
    pub(crate) fn new() -> Self {
        let realm = TestRealm::new(woad_http::tables());
        let grants = BROWSER_GRANTS.into_iter().chain([TOKEN_EXCHANGE_GRANT, "password", "client_credentials"]);
        let fields = ClientPatch {
            client_name: Some(PORTAL.into()),
            grant_types: Some(grants.map(str::to_owned).collect()),
            redirect_uris: Some(vec![REDIRECT_URI.into()]),
            scope: Some(format!(
                "openid offline_access iam:self.write proxy:generate {}",
                SCOPES.map(|(scope, _)| scope).join(" ")
            )),
            allow_introspection: Some(true),
            ..ClientPatch::default()
        };
        realm.insert_client("vo", &NewClient { id: PORTAL.parse().unwrap(), fields, dynamically_registered: false });
        Self {
            store: realm.memory_store,
            backup: None,
            keys: Rc::new(KeyCache::new()),
            query_cache: Rc::default(),
            wallet: wallet::Wallet::default(),
            journal: Journal::default(),
            known_users: BTreeMap::new(),
            known_groups: BTreeMap::new(),
            emailed_links: Vec::new(),
            now: NOW_MS,
            random: Xoshiro256PlusPlus::seed_from_u64(0),
            authenticator: Rc::new(RefCell::new(Passkey::new(
                &format!("https://{HOST_NAME}"),
                PasskeyAlgorithm::EdDsa,
            ))),
            engines: BTreeMap::new(),
            schedule: ScheduleCursor::default(),
            events_read: 0,
        }
    }

    pub(crate) fn snapshot(&self) -> Arc<MemoryStore> {
        self.store.fork(Revision(self.revision().0 + 1))
    }

    /// Returns an independent copy, on which a check can try things out.
    pub(crate) fn fork(&self) -> Self {
        Self { store: self.snapshot(), query_cache: Rc::default(), journal: Journal::default(), ..self.clone() }
    }

    /// Continues on another store, with empty caches, as a restarted node would.
    pub(crate) fn switch_store(&mut self, store: Arc<MemoryStore>) {
        store.set_now(Timestamp(self.now));
        self.store = store;
        self.keys = Rc::new(KeyCache::new());
        self.query_cache = Rc::default();
        self.engines.clear();
        self.schedule = ScheduleCursor::default();
        self.events_read = self.read(|view| view.audit_head(vo().as_str())).count;
    }

    pub(crate) fn begin_transition(&mut self) {
        self.advance_clock(1);
        self.wallet.begin_transition(self.now);
        self.journal = Journal::default();
    }

    pub(crate) const fn now(&self) -> u64 {
        self.now
    }

    pub(crate) fn advance_clock(&mut self, ms: u64) {
        self.now += ms;
        self.store.set_now(Timestamp(self.now));
        self.journal.has_changed = true;
    }

    pub(crate) fn revision(&self) -> Revision {
        self.read(|view| Ok(view.revision()))
    }

    pub(crate) fn random<const N: usize>(&mut self) -> [u8; N] {
        let mut bytes = [0; N];
        self.random.fill_bytes(&mut bytes);
        bytes
    }

    pub(crate) fn new_token(&mut self) -> OpaqueToken {
        OpaqueToken::from_random(&self.random())
    }

    pub(crate) fn new_emailed_link(&mut self) -> LinkRandomness {
        let link = LinkRandomness::new(self.random(), self.random());
        self.emailed_links.push(link.token.hash());
        link
    }

    /// Performs a read that cannot be denied.
    pub(crate) fn read<T>(&self, read: impl FnOnce(&View<'_>) -> Result<T, AbortError>) -> T {
        self.store.with_view(read).unwrap()
    }

    pub(crate) fn list<T: Table>(&self) -> Vec<StoredRecord<T>> {
        self.read(|view| view.scan::<T>(&(), None, usize::MAX))
    }

    /// Returns the most recently written record that meets a condition.
    pub(crate) fn latest<T: Table>(&self, condition: impl Fn(&T::Row) -> bool) -> StepResult<StoredRecord<T>> {
        let records = self.list::<T>().into_iter().filter(|record| condition(&record.row));
        crate::outcome::require(records.max_by_key(|record| record.revision), "such record")
    }

    pub(crate) fn query<T>(
        &self,
        read: impl FnOnce(&View<'_>, &RealmRecord) -> Result<T, AbortError>,
    ) -> StepResult<T> {
        Ok(self.store.with_view(|view| read(view, &realm::get(view, &vo())?.unwrap()))?)
    }

    /// Runs a transaction that has no domain error.
    pub(crate) fn commit<T>(
        &mut self,
        mut write: impl FnMut(&mut Tx<'_>, &RealmRecord) -> Result<TxDecision<T>, AbortError>,
    ) -> StepResult<T> {
        let mut has_changed = false;
        let value = self.store.run(|tx| {
            let decision = write(tx, &realm::get(tx, &vo())?.unwrap())?;
            has_changed = matches!(decision, TxDecision::Commit(_)) && tx.has_written();
            Ok(if has_changed { decision } else { TxDecision::NoWrite(decision.into_inner()) })
        })?;
        self.journal.has_changed |= has_changed;
        Ok(value)
    }

    /// Runs a domain operation, and returns its result.
    pub(crate) fn transact<T, E: Debug>(
        &mut self,
        write: impl FnMut(&mut Tx<'_>, &RealmRecord) -> TxResult<T, E>,
    ) -> StepResult<T> {
        self.commit(write)?.map_err(rejected)
    }

    /// Runs a domain operation whose result is not needed.
    pub(crate) fn change<T, E: Debug>(
        &mut self,
        write: impl FnMut(&mut Tx<'_>, &RealmRecord) -> TxResult<T, E>,
    ) -> StepResult {
        self.transact(write).map(drop)
    }

    /// Like [`Self::change`], for the operations that leave the decision to commit to their caller.
    pub(crate) fn apply<T>(
        &mut self,
        mut write: impl FnMut(&mut Tx<'_>, &RealmRecord) -> Result<T, OperationError>,
    ) -> StepResult {
        self.change(|tx, realm| match write(tx, realm) {
            Ok(_) => Ok(TxDecision::Commit(Ok(()))),
            Err(OperationError::Rejected(error)) => woad_identity::fail(error.to_string()),
            Err(OperationError::Abort(abort)) => Err(abort),
        })
    }

    /// Returns the names of the realm's audit events since the last call.
    pub(crate) fn take_event_names(&mut self) -> Vec<String> {
        let events = self.read(|view| view.audit_events(vo().as_str(), self.events_read + 1, usize::MAX));
        self.events_read += events.len() as u64;
        let bodies = events.iter().filter_map(|event| serde_json::from_slice::<AuditEventBody<'_>>(&event.body).ok());
        bodies.map(|body| body.event_name.into_owned()).collect()
    }

    pub(crate) fn remember_users(&mut self, facts: &Facts) {
        self.known_users
            .extend(facts.users.iter().map(|(id, user)| (*id, (facts.user_names[id].clone(), user.clone()))));
        self.known_groups.extend(facts.group_names.clone());
    }

    /// Replaces the debug form of each user and group ID in a message by the name.
    pub(crate) fn replace_ids(&self, message: &str) -> String {
        if !message.contains("Id([") {
            return message.to_owned();
        }
        let users = self.known_users.iter().map(|(id, (name, _))| (format!("{id:?}"), name));
        let groups = self.known_groups.iter().map(|(id, name)| (format!("{id:?}"), name));
        users.chain(groups).fold(message.to_owned(), |message, (id, name)| message.replace(&id, name))
    }
}
