//! Imports records from another server, several per transaction.
//!
//! Each kind of record has one step that can be rejected, and runs it before writing anything. A rejection therefore
//! does not affect the other records in the request.

mod app_role;
mod claim;
mod client;
mod grant;
mod group;
mod mfa_group;
mod pending_requests;
mod realm;
mod user;

use axum::Json;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, TxDecision};
use woad_admin_api::import::{
    EXISTING_PREFIX, ImportOutcome, ImportRecord, ImportRecordKind, ImportRecordsRequest, ImportRecordsResponse,
    ImportStatus, MAX_BATCH_SIZE, client_key,
};
use woad_http::Problem;
use woad_identity::lifecycle::import::{self, ImportLedger, LedgerEntry};
use woad_identity::realms::realm::Realms;
use woad_identity::transaction_step::{self, HandlerError, OperationError};
use woad_identity::{Caller, ClientId, DomainError, GroupId, UserId};

use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::groups::GroupRef;
use crate::users::{UserRef, read_realm};

/// The reason why the import of a record stops.
enum ImportError {
    /// The whole transaction is aborted.
    Abort(AbortError),
    /// Only this record is skipped, with the given outcome.
    Skipped(ImportOutcome),
}

impl From<AbortError> for ImportError {
    fn from(abort: AbortError) -> Self {
        Self::Abort(abort)
    }
}

impl From<OperationError> for ImportError {
    fn from(reason: OperationError) -> Self {
        match reason {
            OperationError::Abort(abort) => Self::Abort(abort),
            OperationError::Rejected(reason) => reject(reason),
        }
    }
}

impl From<Problem> for ImportError {
    fn from(problem: Problem) -> Self {
        reject(problem.detail())
    }
}

impl From<HandlerError<Problem>> for ImportError {
    fn from(stop: HandlerError<Problem>) -> Self {
        match stop {
            HandlerError::Abort(abort) => Self::Abort(abort),
            HandlerError::Response(problem) => problem.into(),
        }
    }
}

fn reject(reason: impl std::fmt::Display) -> ImportError {
    ImportError::Skipped(ImportOutcome::new(ImportStatus::Rejected, vec![reason.to_string()]))
}

/// A record that now exists in the realm.
#[derive(Default)]
struct ImportedRecord {
    /// Whether the realm already had the record.
    already_existed: bool,
    /// The record's ID, if it is a user or a group.
    id: [u8; 16],
    /// Whether the record is suspended at the source.
    suspended: bool,
    notes: Vec<String>,
}

impl ImportedRecord {
    /// Converts the result of a step that is rejected with `exists` if the realm already has the same record.
    fn from_create_result<T>(step: Result<T, OperationError>) -> Result<Self, ImportError> {
        match step {
            Err(OperationError::Rejected(DomainError { code: "exists", .. })) => {
                Ok(Self { already_existed: true, ..Self::default() })
            }
            step => Ok(step.map(|_| Self::default())?),
        }
    }
}

/// The result of comparing a previously imported record: `None` if it is unchanged, or a note on how the realm's copy
/// differs.
type ComparisonResult = Result<Option<String>, ImportError>;

fn note_if_missing(exists: bool, note: &str) -> Option<String> {
    (!exists).then(|| note.to_owned())
}

/// Builds the comparison note for a record from the names of its differing fields. `None` means that the record was
/// deleted.
fn describe_differences(fields: Option<Vec<&str>>) -> Option<String> {
    let Some(fields) = fields else { return Some("was deleted here".to_owned()) };
    (!fields.is_empty()).then(|| format!("differs here in: {}", fields.join(", ")))
}

fn decode_base64(base64: &str) -> Result<Vec<u8>, ImportError> {
    BASE64_STANDARD.decode(base64).map_err(|_| reject("a value is not valid base64"))
}

fn decode_sha256(base64: &str) -> Result<[u8; 32], ImportError> {
    decode_base64(base64)?.try_into().map_err(|_| reject("a hash is not a SHA-256 digest"))
}

/// The state of one import transaction.
struct Importer<'a, 't, 'v> {
    tx: &'t mut Tx<'v>,
    call: &'a ClusterCall,
    caller: &'a Caller,
    realm: StoredRecord<Realms>,
    ledger: ImportLedger,
    is_dry_run: bool,
    /// Random bytes, replaced for each record.
    random: [u8; 32],
}

impl Importer<'_, '_, '_> {
    /// Returns random bytes for the first ID that a record needs.
    fn first_id_bytes(&self) -> [u8; 16] {
        self.random.first_chunk().copied().unwrap_or_default()
    }

    /// Returns random bytes for the second ID that a record needs.
    fn second_id_bytes(&self) -> [u8; 16] {
        self.random.last_chunk().copied().unwrap_or_default()
    }

    /// Returns the ledger entry that an import recorded under this key. This ensures that nothing is attached to an
    /// account that merely has the same ID or name.
    fn load_imported(&self, key: &str) -> Result<LedgerEntry, ImportError> {
        let missing_record = || ImportError::Skipped(ImportOutcome::new(ImportStatus::Lacks, vec![key.to_owned()]));
        self.ledger.get(self.tx, key)?.ok_or_else(missing_record)
    }

    fn resolve_user(&self, key: &str) -> Result<UserId, ImportError> {
        match key.strip_prefix(EXISTING_PREFIX) {
            Some(name) => {
                Ok(UserRef::parse_lenient(name).load(self.call.authorize_read(self.tx, &self.realm.key)?)?.key.1)
            }
            None => Ok(UserId(self.load_imported(key)?.id)),
        }
    }

    fn resolve_group(&self, key: &str) -> Result<GroupId, ImportError> {
        match key.strip_prefix(EXISTING_PREFIX) {
            Some(name) => {
                Ok(GroupRef::parse_lenient(name).load(self.call.authorize_read(self.tx, &self.realm.key)?)?.key.1)
            }
            None => Ok(GroupId(self.load_imported(key)?.id)),
        }
    }

    fn resolve_client(&self, id: &str) -> Result<ClientId, ImportError> {
        self.load_imported(&client_key(id))?;
        ClientId::parse(id).map_err(reject)
    }

    fn create_record(
        &mut self,
        kind: &ImportRecordKind,
        password: &user::PreparedPassword,
    ) -> Result<ImportedRecord, ImportError> {
        match kind {
            ImportRecordKind::Key { keystore, signs } => self.import_keystore(keystore, *signs),
            ImportRecordKind::PrivateKey { kid, der, signs } => self.import_private_key(kid, der, *signs),
            ImportRecordKind::Scope(scope) => self.import_scope(scope),
            ImportRecordKind::Aup { rules, since_ms } => self.import_aup(rules, *since_ms),
            ImportRecordKind::IdentitySource { id, preset, settings } => {
                self.import_identity_source(id, preset, settings)
            }
            ImportRecordKind::Group(imported) => self.import_group(imported),
            ImportRecordKind::User(imported) => self.import_user(imported, password),
            ImportRecordKind::Certificate { user, certificate } => self.import_certificate(user, certificate),
            ImportRecordKind::SshKey { user, ssh_key } => self.import_ssh_key(user, ssh_key),
            ImportRecordKind::LinkedAccount { user, account } => self.import_linked_account(user, account),
            ImportRecordKind::Membership { user, group, starts_ms, expires_ms } => {
                self.import_membership(user, group, *starts_ms, *expires_ms)
            }
            ImportRecordKind::Manager { user, group } => self.import_manager(user, group),
            ImportRecordKind::Administrator { user } => {
                self.import_authority(user, woad_identity::users::user::Authority::Administrator)
            }
            ImportRecordKind::Reader { user } => {
                self.import_authority(user, woad_identity::users::user::Authority::Reader)
            }
            ImportRecordKind::Client(imported) => self.import_client(imported),
            ImportRecordKind::Claim { client, name, definition } => self.import_claim(client, name, definition),
            ImportRecordKind::Owner { user, client } => self.import_owner(user, client),
            ImportRecordKind::AppRole { role, description, includes } => {
                self.import_app_role(role, description, includes)
            }
            ImportRecordKind::AppRoleHolder { role, user, group } => {
                self.import_app_role_holder(role, (user.as_deref(), group.as_deref()))
            }
            ImportRecordKind::NoPermitAll => self.remove_permit_all_policy(),
            ImportRecordKind::ScopePolicy(policy) => self.import_scope_policy(policy),
            ImportRecordKind::ExchangePolicy(policy) => self.import_exchange_policy(policy),
            ImportRecordKind::PairwiseSubject { user, sector, subject } => {
                self.import_pairwise_subject(user, sector, subject)
            }
            ImportRecordKind::Approval(grant) => self.import_consent(grant),
            ImportRecordKind::RefreshToken(grant) => self.import_refresh_token(grant),
            ImportRecordKind::Application(application) => self.import_registration_request(application),
            ImportRecordKind::GroupRequest { user, group, notes } => self.import_group_request(user, group, notes),
        }
    }

    /// Compares a previously imported record with the realm's copy. Only a suspension at the source still changes the
    /// copy.
    fn compare(
        &mut self,
        record: &ImportRecord,
        entry: LedgerEntry,
        password: &user::PreparedPassword,
    ) -> ComparisonResult {
        match &record.content {
            ImportRecordKind::User(imported) => self.compare_user(imported, password, &record.key, entry),
            ImportRecordKind::Client(imported) => self.compare_client(imported, &record.key, entry),
            ImportRecordKind::Claim { client, name, definition } => self.compare_claim(client, name, definition),
            ImportRecordKind::RefreshToken(grant) => self.compare_token(grant),
            ImportRecordKind::Group(imported) => self.compare_group(imported, GroupId(entry.id)),
            ImportRecordKind::AppRole { role, .. } => {
                Ok(note_if_missing(self.app_role_exists(role)?, "was deleted here"))
            }
            ImportRecordKind::AppRoleHolder { role, user, group } => {
                Ok(note_if_missing(self.has_app_role(role, (user.as_deref(), group.as_deref()))?, "was removed here"))
            }
            other => Ok(note_if_missing(self.is_still_present(other)?, "was removed here")),
        }
    }

    /// Lists the problems of an imported record, in every run until they are fixed.
    fn list_actions(&self, record: &ImportRecordKind, entry: LedgerEntry) -> Result<Vec<String>, ImportError> {
        match record {
            ImportRecordKind::Client(imported) => self.list_client_problems(imported),
            ImportRecordKind::User(imported) if imported.must_add_factor => {
                Ok(Vec::from_iter(self.find_mfa_problem(UserId(entry.id))?))
            }
            _ => Ok(Vec::new()),
        }
    }

    fn import_record(
        &mut self,
        record: &ImportRecord,
        password: &user::PreparedPassword,
    ) -> Result<ImportOutcome, ImportError> {
        if record.key.is_empty() || record.key.starts_with('\0') {
            return Err(reject("the record has no key"));
        }
        if let Some(entry) = self.ledger.get(self.tx, &record.key)? {
            let notes: Vec<String> = self.compare(record, entry, password)?.into_iter().collect();
            return Ok(ImportOutcome {
                state: if notes.is_empty() { ImportStatus::There } else { ImportStatus::Differs },
                notes,
                actions: self.list_actions(&record.content, entry)?,
            });
        }
        let ImportedRecord { already_existed, id, suspended, notes } = self.create_record(&record.content, password)?;
        let entry = LedgerEntry { imported_at_ms: self.tx.now().0, id, suspended };
        self.ledger.record(self.tx, &record.key, entry)?;
        let state = if already_existed { ImportStatus::There } else { ImportStatus::Carried };
        Ok(ImportOutcome { state, notes, actions: self.list_actions(&record.content, entry)? })
    }
}

/// Handles `POST /v1/realms/{realm}/import`.
pub(crate) async fn import_records(
    call: AdminCall<ImportRecordsRequest>,
) -> Result<Json<ImportRecordsResponse>, Problem> {
    let records = &call.body.records;
    if !(1..=MAX_BATCH_SIZE).contains(&records.len()) {
        return Err(bad_request(format!("records: must have between 1 and {MAX_BATCH_SIZE}, not {}", records.len())));
    }
    let (_, realm) = read_realm(&call).await?;
    let mut prepared = Vec::with_capacity(records.len());
    for record in records {
        prepared
            .push((user::PreparedPassword::prepare(&call, &realm.row, &record.content).await?, call.random_bytes()?));
    }
    let import_all = |tx: &mut Tx<'_>| -> Result<Vec<ImportOutcome>, HandlerError<Problem>> {
        let realm = call.load_realm(tx)?;
        let too_early = "Imports are available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`";
        let upgrade_not_finalised =
            || Problem::new(http::StatusCode::CONFLICT, too_early).with_kind("upgrade-not-finalised");
        let ledger = import::load_ledger(tx, &realm.key, &call.caller)?.ok_or_else(upgrade_not_finalised)?;
        let mut importer = Importer {
            tx,
            call: &call,
            caller: &call.caller,
            realm,
            ledger,
            is_dry_run: call.body.dry_run,
            random: [0; 32],
        };
        let mut outcomes = Vec::with_capacity(records.len());
        for (record, (password, random)) in records.iter().zip(&prepared) {
            importer.random = *random;
            outcomes.push(match importer.import_record(record, password) {
                Ok(outcome) | Err(ImportError::Skipped(outcome)) => outcome,
                Err(ImportError::Abort(abort)) => return Err(abort.into()),
            });
        }
        Ok(outcomes)
    };
    let decide = |tx: &mut Tx<'_>| {
        let decided = transaction_step::run_all(tx, import_all)?;
        Ok(if call.body.dry_run { TxDecision::NoWrite(decided.into_inner()) } else { decided })
    };
    let outcomes = call.services.store.transact(&call.request, decide).await?.value?;
    Ok(Json(ImportRecordsResponse { outcomes }))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use raft_store_core::DAY_MS;
    use woad_admin_api::import::{self, ACCOUNT_NOTICE_MS, MEMBERSHIP_NOTICE_MS};
    use woad_enrolment::{account_expiry, membership_expiry};
    use woad_identity::tokens::audience;

    #[test]
    fn importers_use_the_limits_of_the_nodes() {
        assert_eq!(import::MAX_AUDIENCES, audience::MAX_AUDIENCES);
        assert_eq!(import::MAX_AUDIENCE_BYTES, audience::MAX_AUDIENCE_LEN);
        assert_eq!(import::MAX_APPROVERS_PER_GROUP, woad_enrolment::MAX_APPROVERS_PER_GROUP);
    }

    #[test]
    fn email_estimate_uses_the_notice_periods_of_the_jobs() {
        assert_eq!(Duration::from_millis(ACCOUNT_NOTICE_MS), account_expiry::NOTICE_PERIOD);
        // Memberships are announced one week at a time.
        assert_eq!(Duration::from_millis(MEMBERSHIP_NOTICE_MS - 7 * DAY_MS), membership_expiry::NOTICE_PERIOD);
    }
}
