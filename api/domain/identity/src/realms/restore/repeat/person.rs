//! Repeats the revocations that concern a user.

use raft_store_core::{Abort, Read, Tx};

use crate::factor::{self, SecondFactors};
use crate::ids::{RealmId, UserId};
use crate::password::Passwords;
use crate::restore::kind::Kind;
use crate::restore::withdrawal::Withdrawal;
use crate::user::{self, Status, User, UserNotBefore, Users, is_active};

/// Repeats a revocation for a user. `last` is `None` if the credentials of the last state must not be copied.
pub(super) fn repeat(
    tx: &mut Tx<'_>,
    last: Option<&impl Read>,
    (realm, id): (&RealmId, UserId),
    withdrawal: &Withdrawal,
) -> Result<bool, Abort> {
    let Some(stored) = user::get(tx, realm, id)? else { return Ok(false) };
    let (at, mut row) = (stored.key, stored.row.clone());
    match withdrawal.kind {
        // A deleted user is restored as suspended: their data may be the reason for the restore.
        Kind::Suspension | Kind::Deletion if row.status()? == Status::Active => {
            row.status = Status::Suspended.stored();
            row.status_changed_ms = tx.now().0;
        }
        // It is no longer known who suspended the user, so their identity source must not resume them.
        Kind::Suspension | Kind::Deletion if row.is_suspended_by_source() => {
            row.managed.iter_mut().for_each(|managed| managed.suspended_here = true);
        }
        Kind::EndTime if row.end_time_ms == 0 || withdrawal.end_ms < row.end_time_ms => {
            row.end_time_ms = withdrawal.end_ms;
        }
        Kind::Administrator if row.administrator => row.administrator = false,
        Kind::Reader if row.reader => row.reader = false,
        Kind::Identity => {
            let newest = last.map(|last| user::get(last, realm, id)).transpose()?.flatten();
            keep_identities(&mut row, newest.map(|newest| newest.row).as_ref());
        }
        Kind::Password => match last.map(|last| last.get::<Passwords>(&at)).transpose()?.flatten() {
            // Cannot fail with `Taken`: the table has no unique index.
            Some(new) => drop(tx.put::<Passwords>(at.clone(), new.row)?),
            // The password was removed, was deleted with the user, or is distrusted.
            None => drop(tx.delete::<Passwords>(&at)?),
        },
        Kind::Factors => return last.map_or(Ok(false), |last| take_factors(tx, last, at)),
        Kind::UserTokens => {}
        _ => return Ok(false),
    }
    let now = tx.now();
    // As in the original operation, a future end date revokes no tokens yet, and neither does a removed identity.
    let ends_tokens = match withdrawal.kind {
        Kind::Identity => false,
        Kind::EndTime => !is_active(&row, now),
        _ => true,
    };
    let changed = row != stored.row;
    if changed {
        row.modified_ms = now.0;
        // Cannot fail with `Taken`: no value was added that another user could have.
        let _ = tx.put::<Users>(at.clone(), row)?;
    }
    if ends_tokens {
        tx.touch::<UserNotBefore>(&at);
    }
    Ok(changed || ends_tokens)
}

/// Copies a user's second factors from the last state. A user who has since been deleted keeps those from the restore
/// point.
fn take_factors(tx: &mut Tx<'_>, last: &impl Read, at: (RealmId, UserId)) -> Result<bool, Abort> {
    let newest = factor::get(last, &at.0, at.1)?;
    if !factor::are_available(tx) || user::get(last, &at.0, at.1)?.is_none() || newest == factor::get(tx, &at.0, at.1)?
    {
        return Ok(false);
    }
    if newest.is_empty() {
        tx.delete::<SecondFactors>(&at)?;
    } else {
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<SecondFactors>(at, newest)?;
    }
    Ok(true)
}

/// Returns whether a user has lost a certificate, an SSH key or a linked account.
pub(in crate::realms::restore) fn lost_identity(before: &User, now: &User) -> bool {
    let mut kept = before.clone();
    keep_identities(&mut kept, Some(now));
    let count = |row: &User| row.certificates.len() + row.ssh_keys.len() + row.linked.len();
    count(&kept) < count(before)
}

/// Removes the certificates, SSH keys and linked accounts that the user no longer has in the last state, or all of them
/// if the user was deleted.
fn keep_identities(row: &mut User, last: Option<&User>) {
    let (certificates, ssh_keys, linked) =
        last.map_or((&[][..], &[][..], &[][..]), |last| (&last.certificates, &last.ssh_keys, &last.linked));
    row.certificates.retain(|one| certificates.iter().any(|known| known.identity() == one.identity()));
    row.ssh_keys.retain(|one| ssh_keys.iter().any(|known| known.identity() == one.identity()));
    row.linked.retain(|one| linked.iter().any(|known| known.identity() == one.identity()));
    if !row.certificates.iter().any(|one| one.primary)
        && let Some(first) = row.certificates.first_mut()
    {
        first.primary = true;
    }
    if !row.ssh_keys.iter().any(|one| one.primary)
        && let Some(first) = row.ssh_keys.first_mut()
    {
        first.primary = true;
    }
}
