//! Imports a user from another server. Everything that blocks the account is written in the same transaction as its
//! password.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord, Tx, TxDecision};

use super::LedgerEntry;
use crate::access::{self, Caller, Permission};
use crate::authentication::factor::{self, ImportedFactors};
use crate::authentication::password::{self, PasswordHash, Passwords};
use crate::authentication::signin::{LastLogin, LastLogins};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::expiry;
use crate::realms::realm::Realms;
use crate::users::user::{self, CreateUserError, NewUser, Provenance, User, UserPatch, UserStatus, Users};
use crate::{TxResult, fail};

/// A user exported from another server. Times are in milliseconds; zero means unknown or never.
#[derive(Clone, Debug)]
pub struct ImportedUser {
    /// The user ID, which is preserved.
    pub id: UserId,
    /// The user's fields.
    pub fields: UserPatch,
    /// The creation time of the account.
    pub created_ms: u64,
    /// The end time of the account.
    pub end_time_ms: u64,
    /// The time of the last sign-in.
    pub last_login_ms: u64,
    /// The time at which the user signed the AUP.
    pub aup_signed_ms: u64,
    /// The password hash.
    pub password: Option<PasswordHash>,
    /// Whether the user must change the password.
    pub is_password_temporary: bool,
    /// The user's second factors.
    pub factors: ImportedFactors,
}

impl ImportedUser {
    fn is_suspended(&self) -> bool {
        self.fields.active == Some(false)
    }
}

/// Creates the account without default groups, since the source determines its memberships. Returns notes about the
/// values that were dropped or changed.
///
/// # Errors
/// Inner error: see [`CreateUserError`]; nothing is written then.
pub fn create_user(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    imported: &ImportedUser,
    caller: &Caller,
) -> TxResult<Vec<String>, CreateUserError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::Operate)?;
    let mut realm = realm.clone();
    let mut notes = Vec::new();
    realm.row.default_groups.clear();
    let mut new = NewUser { id: imported.id, fields: imported.fields.clone(), provenance: Provenance::Import };
    let factors = imported.factors.filter_usable(&realm.row);
    if factors.is_empty() && imported.factors.mfa_required && !imported.is_suspended() {
        notes.push("suspended: none of their second factors can be used here".to_owned());
        new.fields.active = Some(false);
    }
    // Otherwise the realm's grace period would restart for a user who left long ago.
    let grace_ms = u64::from(realm.row.end_grace_days) * DAY_MS;
    let is_past_grace = imported.end_time_ms != 0 && imported.end_time_ms.saturating_add(grace_ms) <= tx.now().0;
    let is_exempt = imported.fields.labels.as_deref().is_some_and(expiry::is_exempt);
    if grace_ms != 0 && is_past_grace && !is_exempt && !imported.is_suspended() {
        notes.push("suspended: the account has expired, and its grace period is over".to_owned());
        new.fields.active = Some(false);
    }
    let mut created = user::create(tx, &realm, &new, imported.password.as_ref(), caller)?.into_inner();
    if created == Err(CreateUserError::EmailTaken) {
        notes.push("the email address was skipped: another user has it".to_owned());
        new.fields.emails = None;
        created = user::create(tx, &realm, &new, imported.password.as_ref(), caller)?.into_inner();
    }
    let StoredRecord { key, row, .. } = match created {
        Ok(created) => created,
        Err(error) => return fail(error),
    };
    let now = tx.now().0;
    if let Some(hash) = imported.password.as_ref().filter(|_| imported.is_password_temporary) {
        password::put_temporary(tx, &realm.key, imported.id, hash, now)?;
    }
    if !factors.is_empty() {
        factors.write(tx, &realm, imported.id)?;
        super::record_import(tx, &write_access, imported.id, "second factor")?;
    }
    if imported.last_login_ms != 0 {
        tx.put_blind::<LastLogins>(&key, &LastLogin { logged_in_at_ms: imported.last_login_ms.min(now) })?;
    }
    // Not through `set_end_time`, which would start a grace period for a user who left long ago.
    let dated = User {
        created_ms: if imported.created_ms == 0 { now } else { imported.created_ms.min(now) },
        end_time_ms: imported.end_time_ms,
        aup_signed_ms: imported.aup_signed_ms.min(now),
        ..row.clone()
    };
    if dated != row {
        tx.put::<Users>(key, dated)?.map_err(|_| AbortError::corrupt("user index"))?;
    }
    Ok(TxDecision::Commit(Ok(notes)))
}

/// Lists the aspects in which a previously imported user now differs from the source. Returns `None` if the user was
/// deleted.
///
/// # Errors
/// When the caller lacks the permission, or storage fails.
pub fn diff_user(
    read: &dyn Read,
    realm: &RealmId,
    imported: &ImportedUser,
    entry: LedgerEntry,
    caller: &Caller,
) -> Result<Option<Vec<&'static str>>, AbortError> {
    access::authorize(read, realm, caller, Permission::Operate)?;
    let Some(StoredRecord { key, row, .. }) = user::get(read, realm, UserId(entry.id))? else { return Ok(None) };
    let mut at_source = row.clone();
    // Invalid fields were skipped in the first import as well.
    let is_valid = imported.fields.apply(&mut at_source, Provenance::Import).is_ok();
    let mut changed = if is_valid { user::changed_fields(&row, &at_source) } else { Vec::new() };
    let changed_ms = read.get::<Passwords>(&key)?.map(|stored| stored.row.changed_ms);
    let password = match (password::load_hash(read, realm, key.1)?, &imported.password) {
        // A hash that was upgraded at a sign-in cannot be compared.
        (Some((local, _)), Some(at_source)) => {
            changed_ms != Some(entry.imported_at_ms) || (local.is_imported() && local != *at_source)
        }
        (local, at_source) => local.is_some() != at_source.is_some(),
    };
    let others = [
        ("active", (row.status()? != UserStatus::Active) != imported.is_suspended()),
        ("end time", row.end_time_ms != imported.end_time_ms),
        ("password", password),
        ("second factor", factor::get(read, realm, key.1)?.is_empty() == imported.factors.mfa_required),
    ];
    changed.extend(others.into_iter().filter(|(_, differs)| *differs).map(|(name, _)| name));
    Ok(Some(changed))
}
