//! Imports records from another server, several per transaction.
//!
//! Each kind of record has one step that can be rejected, and runs it before writing anything. A rejection therefore
//! does not affect the other records in the request.

mod app_role;
mod client;
mod grant;
mod group;
mod person;
mod realm;
mod request;

use axum::Json;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use woad_admin_api::import::{
    HERE, ImportOutcomes, ImportRecords, MOST_AT_ONCE, Outcome, Record, State, Thing, client_key,
};
use woad_http::Problem;
use woad_identity::import::{self, Entry, Ledger};
use woad_identity::realm::Realms;
use woad_identity::step::{self, NoStep, Stop};
use woad_identity::{Caller, ClientId, DomainError, GroupId, UserId};

use crate::call::{Call, ClusterCall, bad};
use crate::groups::GroupRef;
use crate::users::{UserRef, realm_of};

/// The reason why the import of a record stops.
enum Halt {
    /// The whole transaction is aborted.
    Abort(Abort),
    /// Only this record is skipped, with the given outcome.
    Outcome(Outcome),
}

impl From<Abort> for Halt {
    fn from(abort: Abort) -> Self {
        Self::Abort(abort)
    }
}

impl From<NoStep> for Halt {
    fn from(why: NoStep) -> Self {
        match why {
            NoStep::Abort(abort) => Self::Abort(abort),
            NoStep::Refused(why) => refused(why),
        }
    }
}

impl From<Problem> for Halt {
    fn from(problem: Problem) -> Self {
        refused(problem.detail())
    }
}

impl From<Stop<Problem>> for Halt {
    fn from(stop: Stop<Problem>) -> Self {
        match stop {
            Stop::Abort(abort) => Self::Abort(abort),
            Stop::Answer(problem) => problem.into(),
        }
    }
}

fn refused(why: impl std::fmt::Display) -> Halt {
    Halt::Outcome(Outcome { state: State::Refused, notes: vec![why.to_string()] })
}

/// A record that now exists in the realm.
#[derive(Default)]
struct Carried {
    /// Whether the realm already had the record.
    was_there: bool,
    /// The record's ID, if it is a user or a group.
    id: [u8; 16],
    /// Whether the record is suspended at the source.
    closed: bool,
    notes: Vec<String>,
}

impl Carried {
    /// Converts the result of a step that is rejected with `exists` if the realm already has the same record.
    fn unless_there<T>(step: Result<T, NoStep>) -> Result<Self, Halt> {
        match step {
            Err(NoStep::Refused(DomainError { code: "exists", .. })) => Ok(Self { was_there: true, ..Self::default() }),
            step => Ok(step.map(|_| Self::default())?),
        }
    }
}

/// The result of comparing a previously imported record: `None` if it is unchanged, or a note on how the realm's copy
/// differs.
type Difference = Result<Option<String>, Halt>;

fn unless(is_there: bool, otherwise: &str) -> Option<String> {
    (!is_there).then(|| otherwise.to_owned())
}

/// Builds the comparison note for a record from the names of its differing fields. `None` means that the record was
/// deleted.
fn differing(fields: Option<Vec<&str>>) -> Option<String> {
    let Some(fields) = fields else { return Some("was deleted here".to_owned()) };
    (!fields.is_empty()).then(|| format!("differs here in: {}", fields.join(", ")))
}

fn bytes(base64: &str) -> Result<Vec<u8>, Halt> {
    BASE64_STANDARD.decode(base64).map_err(|_| refused("a value is not valid base64"))
}

fn digest(base64: &str) -> Result<[u8; 32], Halt> {
    bytes(base64)?.try_into().map_err(|_| refused("a hash is not a SHA-256 digest"))
}

/// The state of one import transaction.
struct Importing<'a, 't, 'v> {
    tx: &'t mut Tx<'v>,
    call: &'a ClusterCall,
    caller: &'a Caller,
    realm: Stored<Realms>,
    ledger: Ledger,
    /// Random bytes, replaced for each record.
    random: [u8; 32],
}

impl Importing<'_, '_, '_> {
    /// Returns random bytes for the first or the second ID that a record needs.
    fn fresh(&self, second: bool) -> [u8; 16] {
        let half = if second { self.random.last_chunk() } else { self.random.first_chunk() };
        half.copied().unwrap_or_default()
    }

    /// Returns the ledger entry that an import recorded under this key. This ensures that nothing is attached to an
    /// account that merely has the same ID or name.
    fn brought(&self, key: &str) -> Result<Entry, Halt> {
        let lacks = || Halt::Outcome(Outcome { state: State::Lacks, notes: vec![key.to_owned()] });
        self.ledger.get(self.tx, key)?.ok_or_else(lacks)
    }

    fn person(&self, key: &str) -> Result<UserId, Halt> {
        match key.strip_prefix(HERE) {
            Some(name) => Ok(UserRef::lenient(name).find(self.call.see(self.tx, &self.realm.key)?)?.key.1),
            None => Ok(UserId(self.brought(key)?.id)),
        }
    }

    fn group(&self, key: &str) -> Result<GroupId, Halt> {
        match key.strip_prefix(HERE) {
            Some(name) => Ok(GroupRef::lenient(name).find(self.call.see(self.tx, &self.realm.key)?)?.key.1),
            None => Ok(GroupId(self.brought(key)?.id)),
        }
    }

    fn client(&self, id: &str) -> Result<ClientId, Halt> {
        self.brought(&client_key(id))?;
        ClientId::parse(id).map_err(refused)
    }

    fn carry(&mut self, thing: &Thing, password: &person::Password) -> Result<Carried, Halt> {
        match thing {
            Thing::Key { keystore, signs } => self.keystore(keystore, *signs),
            Thing::PrivateKey { kid, der, signs } => self.private_key(kid, der, *signs),
            Thing::Scope(scope) => self.scope(scope),
            Thing::Rules { rules, since_ms } => self.rules(rules, *since_ms),
            Thing::IdentityManager { id, preset, settings } => self.identity_manager(id, preset, settings),
            Thing::Group(former) => self.make_group(former),
            Thing::Person(former) => self.make_person(former, password),
            Thing::Certificate { person, certificate } => self.certificate(person, certificate),
            Thing::SshKey { person, ssh_key } => self.ssh_key(person, ssh_key),
            Thing::LinkedAccount { person, account } => self.linked_account(person, account),
            Thing::Membership { person, group, starts_ms, ends_ms } => {
                self.membership(person, group, (*starts_ms, *ends_ms))
            }
            Thing::Manager { person, group } => self.manager(person, group),
            Thing::Administrator { person } => self.authority(person, woad_identity::user::Authority::Administrator),
            Thing::Reader { person } => self.authority(person, woad_identity::user::Authority::Reader),
            Thing::Client(former) => self.make_client(former),
            Thing::Owner { person, client } => self.owner(person, client),
            Thing::AppRole { role, description, includes } => self.app_role(role, description, includes),
            Thing::AppRoleHolder { role, person, group } => {
                self.app_role_holder(role, (person.as_deref(), group.as_deref()))
            }
            Thing::NoPermitAll => self.no_permit_all(),
            Thing::ScopePolicy(policy) => self.scope_policy(policy),
            Thing::ExchangePolicy(policy) => self.exchange_policy(policy),
            Thing::PairwiseSubject { person, sector, subject } => self.pairwise_subject(person, sector, subject),
            Thing::Approval(grant) => self.approval(grant),
            Thing::RefreshToken(grant) => self.refresh_token(grant),
            Thing::Application(application) => self.application(application),
            Thing::GroupRequest { person, group, notes } => self.group_request(person, group, notes),
        }
    }

    /// Compares a previously imported record with the realm's copy. Only a suspension at the source still changes the
    /// copy.
    fn compare(&mut self, record: &Record, entry: Entry, password: &person::Password) -> Difference {
        match &record.thing {
            Thing::Person(former) => self.compare_person(former, password, (&record.key, entry)),
            Thing::Client(former) => self.compare_client(former, (&record.key, entry)),
            Thing::RefreshToken(grant) => self.compare_token(grant),
            Thing::Group(former) => self.compare_group(former, GroupId(entry.id)),
            Thing::AppRole { role, .. } => Ok(unless(self.has_app_role(role, (None, None))?, "was deleted here")),
            Thing::AppRoleHolder { role, person, group } => {
                Ok(unless(self.has_app_role(role, (person.as_deref(), group.as_deref()))?, "was removed here"))
            }
            other => Ok(unless(self.is_still_there(other)?, "was removed here")),
        }
    }

    fn take(&mut self, record: &Record, password: &person::Password) -> Result<Outcome, Halt> {
        if record.key.is_empty() || record.key.starts_with('\0') {
            return Err(refused("the record has no key"));
        }
        if let Some(entry) = self.ledger.get(self.tx, &record.key)? {
            let notes: Vec<String> = self.compare(record, entry, password)?.into_iter().collect();
            return Ok(Outcome { state: if notes.is_empty() { State::There } else { State::Differs }, notes });
        }
        let Carried { was_there, id, closed, notes } = self.carry(&record.thing, password)?;
        let entry = Entry { at_ms: self.tx.now().0, id, closed };
        self.ledger.note(self.tx, &record.key, entry)?;
        Ok(Outcome { state: if was_there { State::There } else { State::Carried }, notes })
    }
}

pub(crate) async fn records(call: Call<ImportRecords>) -> Result<Json<ImportOutcomes>, Problem> {
    let records = &call.body.records;
    if !(1..=MOST_AT_ONCE).contains(&records.len()) {
        return Err(bad(format!("records: must have between 1 and {MOST_AT_ONCE}, not {}", records.len())));
    }
    let (_, realm) = realm_of(&call).await?;
    let mut prepared = Vec::with_capacity(records.len());
    for record in records {
        prepared.push((person::Password::of(&call, &realm.row, &record.thing).await?, call.random()?));
    }
    let all = |tx: &mut Tx<'_>| -> Result<Vec<Outcome>, Stop<Problem>> {
        let realm = call.realm(tx)?;
        let too_early = "Imports are available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`";
        let too_early = || Problem::new(http::StatusCode::CONFLICT, too_early).of_kind("upgrade-not-finalised");
        let ledger = import::ledger(tx, &realm.key, &call.caller)?.ok_or_else(too_early)?;
        let mut importing = Importing { tx, call: &call, caller: &call.caller, realm, ledger, random: [0; 32] };
        let mut outcomes = Vec::with_capacity(records.len());
        for (record, (password, random)) in records.iter().zip(&prepared) {
            importing.random = *random;
            outcomes.push(match importing.take(record, password) {
                Ok(outcome) | Err(Halt::Outcome(outcome)) => outcome,
                Err(Halt::Abort(abort)) => return Err(abort.into()),
            });
        }
        Ok(outcomes)
    };
    let decide = |tx: &mut Tx<'_>| {
        let decided = step::all(tx, all)?;
        Ok(if call.body.dry_run { TxDecision::NoWrite(decided.into_inner()) } else { decided })
    };
    let outcomes = call.running.services.store.transact(&call.request, decide).await?.answer?;
    Ok(Json(ImportOutcomes { outcomes }))
}
