//! Revocations of a user's tokens that are the side effect of a change which a restore does not repeat.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{Abort, Read as _, Revision, View};

use super::kind::Kind;
use super::withdrawal::{Object, Withdrawal};
use crate::ids::{RealmId, UserId};
use crate::user::{self, UserNotBefore};

/// Finds those revocations in the audit events, which it must see in their order.
pub(super) struct SideEffects<'a> {
    past: &'a View<'a>,
    last: &'a View<'a>,
    /// The end date that the latest event so far gave to each account.
    end_dates: BTreeMap<(RealmId, UserId), u64>,
}

impl<'a> SideEffects<'a> {
    pub(super) const fn new(past: &'a View<'a>, last: &'a View<'a>) -> Self {
        Self { past, last, end_dates: BTreeMap::new() }
    }

    /// The revocation that came with the event at `revision`. `matters`: the event itself changes the state at the restore point.
    pub(super) fn revocation(
        &mut self,
        realm: &RealmId,
        event: &Withdrawal,
        revision: Revision,
        matters: bool,
    ) -> Result<Option<Withdrawal>, Abort> {
        let user = match (event.kind, &event.object) {
            // An expiry has no event: extending an expired account revokes its older tokens.
            (Kind::EndTime, Object::User(user)) => {
                self.extends_expired_account((realm.clone(), *user), event, revision)?.then_some(*user)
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
        Ok(user::get(self.past, realm, user)?.map(|_| revocation))
    }

    fn extends_expired_account(
        &mut self,
        account: (RealmId, UserId),
        event: &Withdrawal,
        revision: Revision,
    ) -> Result<bool, Abort> {
        let Some(restored) = user::get(self.past, &account.0, account.1)? else { return Ok(false) };
        let last_revocation = self.last.marker::<UserNotBefore>(&account)?;
        let previous_end = self.end_dates.insert(account, event.end_ms).unwrap_or(restored.row.end_time_ms);
        // A later revocation overwrites the marker, and its author may be left out. Then the dates decide.
        let had_expired = last_revocation == Some(revision)
            || (last_revocation > Some(revision) && previous_end != 0 && previous_end <= event.when.0);
        Ok(had_expired && event.end_ms > event.when.0)
    }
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
