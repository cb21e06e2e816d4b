//! Imports a user from another server. Everything that blocks the account is written in the same transaction as its
//! password.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};

use super::Entry;
use crate::access::{self, Caller, Right};
use crate::factor::{self, FormerFactors};
use crate::ids::{RealmId, UserId};
use crate::password::{self, PasswordHash, Passwords};
use crate::realm::Realms;
use crate::signin::{LastLogin, LastLogins};
use crate::user::{self, CreateUserError, NewUser, Provenance, Status, User, UserPatch, Users};
use crate::{Decided, ending, refuse};

/// A user exported from another server. Times are in milliseconds; zero means unknown or never.
#[derive(Clone, Debug)]
pub struct FormerPerson {
    /// The user id, which is preserved.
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
    pub signed_ms: u64,
    /// The password hash.
    pub password: Option<PasswordHash>,
    /// Whether the user must change the password.
    pub temporary: bool,
    /// The user's second factors.
    pub factors: FormerFactors,
}

impl FormerPerson {
    fn is_closed(&self) -> bool {
        self.fields.active == Some(false)
    }
}

/// Creates the account without default groups, since the source determines its memberships. Returns notes about the
/// values that were dropped or changed.
///
/// # Errors
/// Inner: see [`CreateUserError`]; nothing is written then.
pub fn person(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    former: &FormerPerson,
    caller: &Caller,
) -> Decided<Vec<String>, CreateUserError> {
    let allowed = access::may(tx, &realm.key, caller, Right::Operate)?;
    let (mut realm, mut notes) = (realm.clone(), Vec::new());
    realm.row.default_groups.clear();
    let mut new = NewUser { id: former.id, fields: former.fields.clone(), provenance: Provenance::Import };
    let factors = former.factors.usable(&realm.row);
    if factors.is_empty() && former.factors.required && !former.is_closed() {
        notes.push("suspended: none of their second factors can be used here".to_owned());
        new.fields.active = Some(false);
    }
    // Otherwise the realm's grace period would restart for a user who left long ago.
    let grace_ms = u64::from(realm.row.end_grace_days) * 86_400_000;
    let is_over = former.end_time_ms != 0 && former.end_time_ms.saturating_add(grace_ms) <= tx.now().0;
    let is_exempt = former.fields.labels.as_deref().is_some_and(ending::is_exempt);
    if grace_ms != 0 && is_over && !is_exempt && !former.is_closed() {
        notes.push("suspended: the account has expired, and its grace period is over".to_owned());
        new.fields.active = Some(false);
    }
    let mut made = user::create(tx, &realm, &new, former.password.as_ref(), caller)?.into_inner();
    if made == Err(CreateUserError::EmailTaken) {
        notes.push("without email address: another user has it".to_owned());
        new.fields.emails = None;
        made = user::create(tx, &realm, &new, former.password.as_ref(), caller)?.into_inner();
    }
    let Stored { key, row, .. } = match made {
        Ok(made) => made,
        Err(refused) => return refuse(refused),
    };
    let now = tx.now().0;
    if let Some(hash) = former.password.as_ref().filter(|_| former.temporary) {
        password::write(tx, &realm.key, former.id, hash, (now, true))?;
    }
    if !factors.is_empty() {
        factors.write(tx, &realm, former.id)?;
        super::record(tx, &allowed, former.id, "second factor")?;
    }
    if former.last_login_ms != 0 {
        tx.put_blind::<LastLogins>(&key, &LastLogin { at_ms: former.last_login_ms.min(now) })?;
    }
    // Not through `set_end_time`, which would start a grace period for a user who left long ago.
    let dated = User {
        created_ms: if former.created_ms == 0 { now } else { former.created_ms.min(now) },
        end_time_ms: former.end_time_ms,
        aup_signed_ms: former.signed_ms.min(now),
        ..row.clone()
    };
    if dated != row {
        tx.put::<Users>(key, dated)?.map_err(|_| Abort::corrupt("user index"))?;
    }
    Ok(TxDecision::Commit(Ok(notes)))
}

/// Lists the aspects in which a previously imported user now differs from the source. Returns `None` if the user was
/// deleted.
///
/// # Errors
/// When storage fails.
pub fn differences(
    read: &impl Read,
    realm: &RealmId,
    (former, entry): (&FormerPerson, Entry),
    caller: &Caller,
) -> Result<Option<Vec<&'static str>>, Abort> {
    access::may(read, realm, caller, Right::Operate)?;
    let Some(Stored { key, row, .. }) = user::get(read, realm, UserId(entry.id))? else { return Ok(None) };
    let mut there = row.clone();
    // Invalid fields were skipped in the first import as well.
    let is_read = former.fields.apply(&mut there, Provenance::Import).is_ok();
    let mut all = if is_read { user::changed_fields(&row, &there) } else { Vec::new() };
    let changed_ms = read.get::<Passwords>(&key)?.map(|stored| stored.row.changed_ms);
    let password = match (password::stored(read, realm, key.1)?, &former.password) {
        // A hash that was upgraded at a sign-in cannot be compared.
        (Some((here, _)), Some(there)) => changed_ms != Some(entry.at_ms) || (here.is_foreign() && here != *there),
        (here, there) => here.is_some() != there.is_some(),
    };
    let others = [
        ("active", (row.status()? != Status::Active) != former.is_closed()),
        ("end time", row.end_time_ms != former.end_time_ms),
        ("password", password),
        ("second factor", factor::get(read, realm, key.1)?.is_empty() == former.factors.required),
    ];
    all.extend(others.into_iter().filter(|(_, differs)| *differs).map(|(name, _)| name));
    Ok(Some(all))
}
