//! Reapplies the revocations that concern a user.

use raft_store_core::{AbortError, Read, Tx};

use crate::authentication::factor::{self, SecondFactors};
use crate::authentication::password::Passwords;
use crate::ids::{RealmId, UserId};
use crate::restore::revocation::Revocation;
use crate::restore::revocation_kind::RevocationKind;
use crate::users::user::{self, User, UserNotBefore, UserStatus, Users, is_active};

/// Reapplies a revocation for a user. `last` is `None` if the credentials of the last state must not be copied.
/// Returns whether anything changed.
pub(super) fn reapply(
    tx: &mut Tx<'_>,
    last: Option<&dyn Read>,
    realm: &RealmId,
    id: UserId,
    revocation: &Revocation,
) -> Result<bool, AbortError> {
    let Some(stored) = user::get(tx, realm, id)? else { return Ok(false) };
    let key = stored.key;
    let mut row = stored.row.clone();
    match revocation.kind {
        // A deleted user is restored as suspended: their data may be the reason for the restore.
        RevocationKind::Suspension | RevocationKind::Deletion if row.status()? == UserStatus::Active => {
            row.status = UserStatus::Suspended.to_stored();
            row.status_changed_ms = tx.now().0;
        }
        // It is no longer known who suspended the user, so their identity source must not resume them.
        RevocationKind::Suspension | RevocationKind::Deletion if row.is_suspended_by_source() => {
            row.managed.iter_mut().for_each(|managed| managed.suspended_locally = true);
        }
        RevocationKind::EndTime if row.end_time_ms == 0 || revocation.end_ms < row.end_time_ms => {
            row.end_time_ms = revocation.end_ms;
        }
        RevocationKind::Administrator if row.administrator => row.administrator = false,
        RevocationKind::Reader if row.reader => row.reader = false,
        RevocationKind::Identity => {
            let newest = last.map(|last| user::get(last, realm, id)).transpose()?.flatten();
            retain_identities(&mut row, newest.map(|newest| newest.row).as_ref());
        }
        RevocationKind::Password => match last.map(|last| last.get::<Passwords>(&key)).transpose()?.flatten() {
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            Some(new) => drop(tx.put::<Passwords>(key.clone(), new.row)?),
            // The password was removed, was deleted with the user, or is distrusted.
            None => drop(tx.delete::<Passwords>(&key)?),
        },
        RevocationKind::Factors => return last.map_or(Ok(false), |last| copy_factors(tx, last, key)),
        RevocationKind::UserTokens => {}
        _ => return Ok(false),
    }
    let now = tx.now();
    // As in the original operation, a future end time revokes no tokens yet, and neither does a removed identity.
    let revokes_tokens = match revocation.kind {
        RevocationKind::Identity => false,
        RevocationKind::EndTime => !is_active(&row, now),
        _ => true,
    };
    let changed = row != stored.row;
    if changed {
        row.modified_ms = now.0;
        // Cannot fail with `DuplicateKeyError`: no value was added that another user could have.
        let _ = tx.put::<Users>(key.clone(), row)?;
    }
    if revokes_tokens {
        tx.touch::<UserNotBefore>(&key);
    }
    Ok(changed || revokes_tokens)
}

/// Copies a user's second factors from the last state. A user who has since been deleted keeps the factors from the
/// restore point.
fn copy_factors(tx: &mut Tx<'_>, last: &dyn Read, key: (RealmId, UserId)) -> Result<bool, AbortError> {
    let newest = factor::get(last, &key.0, key.1)?;
    if !factor::is_available(tx)
        || user::get(last, &key.0, key.1)?.is_none()
        || newest == factor::get(tx, &key.0, key.1)?
    {
        return Ok(false);
    }
    if newest.is_empty() {
        tx.delete::<SecondFactors>(&key)?;
    } else {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<SecondFactors>(key, newest)?;
    }
    Ok(true)
}

/// Returns whether a user has lost a certificate, an SSH key or a linked account.
pub(in crate::restore) fn has_lost_identity(before: &User, now: &User) -> bool {
    let mut retained_user = before.clone();
    retain_identities(&mut retained_user, Some(now));
    let count_credentials = |row: &User| row.certificates.len() + row.ssh_keys.len() + row.linked.len();
    count_credentials(&retained_user) < count_credentials(before)
}

/// Removes the certificates, SSH keys and linked accounts that the user no longer has in the last state, or all of them
/// if the user was deleted.
fn retain_identities(row: &mut User, last: Option<&User>) {
    let (certificates, ssh_keys, linked) =
        last.map_or((&[][..], &[][..], &[][..]), |last| (&last.certificates, &last.ssh_keys, &last.linked));
    row.certificates
        .retain(|entry| certificates.iter().any(|certificate| certificate.identity_key() == entry.identity_key()));
    row.ssh_keys.retain(|entry| ssh_keys.iter().any(|key| key.identity_key() == entry.identity_key()));
    row.linked.retain(|entry| linked.iter().any(|candidate| candidate.identity_key() == entry.identity_key()));
    if !row.certificates.iter().any(|entry| entry.primary)
        && let Some(first) = row.certificates.first_mut()
    {
        first.primary = true;
    }
    if !row.ssh_keys.iter().any(|entry| entry.primary)
        && let Some(first) = row.ssh_keys.first_mut()
    {
        first.primary = true;
    }
}
