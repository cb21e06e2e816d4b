//! Revocations of a user's tokens that are the side effect of a change which a restore does not repeat.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read as _, Revision, View};

use super::kind::Kind;
use super::withdrawal::{Object, Withdrawal};
use crate::ids::{RealmId, UserId};
use crate::user::{self, UserNotBefore};

/// The revocation that came with the event at `revision`. `matters`: the event itself changes the state at the restore point.
pub(super) fn side_effect(
    (past, last): (&View<'_>, &View<'_>),
    realm: &RealmId,
    event: &Withdrawal,
    revision: Revision,
    matters: bool,
) -> Result<Option<Withdrawal>, Abort> {
    let user = match (event.kind, &event.object) {
        // An expiry has no event: extending an expired account revokes its older tokens.
        (Kind::EndTime, Object::User(user)) if event.end_ms > event.when.0 => {
            (last.marker::<UserNotBefore>(&(realm.clone(), *user))? == Some(revision)).then_some(*user)
        }
        // The role was granted after the restore point, but revoking it revoked older tokens too.
        (Kind::Administrator | Kind::Reader | Kind::Role, _) if !matters => revoked_user(event),
        _ => None,
    };
    let Some(user) = user else { return Ok(None) };
    let revocation = Withdrawal {
        kind: Kind::UserTokens,
        object: Object::User(user),
        end_ms: 0,
        gives_back: false,
        ..event.clone()
    };
    Ok(user::get(past, realm, user)?.map(|_| revocation))
}

/// The user whose tokens are revoked when this withdrawal is repeated.
fn revoked_user(withdrawal: &Withdrawal) -> Option<UserId> {
    let object = match withdrawal.kind {
        Kind::Deletion | Kind::Password | Kind::UserTokens => withdrawal.object.clone(),
        _ => withdrawal.token_revocation()?.object,
    };
    if let Object::User(user) = object { Some(user) } else { None }
}

/// The users whose tokens were revoked after the restore point by anything other than the withdrawals that were `found`.
pub(super) fn unexplained(
    (past, last): (&View<'_>, &View<'_>),
    realm: &RealmId,
    found: &[Withdrawal],
) -> Result<Vec<UserId>, Abort> {
    let explained: BTreeSet<UserId> =
        found.iter().filter(|one| *one.realm == *realm.as_str()).filter_map(revoked_user).collect();
    let mut users = Vec::new();
    for key @ (_, user) in &last.markers::<UserNotBefore>(realm, usize::MAX)? {
        if !explained.contains(user)
            && last.marker::<UserNotBefore>(key)? > Some(past.revision())
            && user::get(past, realm, *user)?.is_some()
            && user::get(last, realm, *user)?.is_some()
        {
            users.push(*user);
        }
    }
    Ok(users)
}
