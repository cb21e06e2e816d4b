//! Revocations of a user's tokens that are the side effect of a change which a restore does not reapply.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raft_store_core::{AbortError, Read as _, Revision, View};

use super::revocation::{Revocation, RevocationTarget};
use super::revocation_kind::RevocationKind;
use crate::ids::{RealmId, UserId};
use crate::users::user::{self, User, UserNotBefore};

/// The author of a revocation that is caused by an end time from before the restore point.
const EXPIRY_AUTHOR: &str = "expiry";

/// A collector that finds these revocations in the audit events, which it must receive in order.
pub(super) struct SideEffectCollector<'a> {
    restore_point: &'a View<'a>,
    last_state: &'a View<'a>,
    end_times: BTreeMap<(RealmId, UserId), EndTimeHistory>,
}

/// The end times that an account has had since the restore point, in ms. `u64::MAX` stands for none.
struct EndTimeHistory {
    current_end_ms: u64,
    earliest_by_author: BTreeMap<Arc<str>, u64>,
}

impl EndTimeHistory {
    fn new(restored: &User) -> Self {
        let current_end_ms = if restored.end_time_ms == 0 { u64::MAX } else { restored.end_time_ms };
        Self { current_end_ms, earliest_by_author: [(EXPIRY_AUTHOR.into(), current_end_ms)].into() }
    }

    fn add(&mut self, event: &Revocation) {
        self.current_end_ms = event.end_ms;
        let earliest = self.earliest_by_author.entry(Arc::clone(&event.author)).or_insert(u64::MAX);
        *earliest = event.end_ms.min(*earliest);
    }

    /// Returns the authors of the end times that have passed. An expiry is undone only by excluding all of them.
    fn expiry_authors(&self, now_ms: u64) -> Vec<Arc<str>> {
        let passed = self.earliest_by_author.iter().filter(|(_, end_ms)| **end_ms <= now_ms);
        let authors: Vec<_> = passed.map(|(author, _)| Arc::clone(author)).collect();
        // The event that set the end time may have been pruned.
        if authors.is_empty() { vec![EXPIRY_AUTHOR.into()] } else { authors }
    }
}

impl<'a> SideEffectCollector<'a> {
    pub(super) const fn new(restore_point_view: &'a View<'a>, last: &'a View<'a>) -> Self {
        Self { restore_point: restore_point_view, last_state: last, end_times: BTreeMap::new() }
    }

    /// Returns the token revocation that accompanied the event at `revision`, once for each author who caused it.
    /// `is_relevant` is `true` if the event itself changes the state at the restore point.
    pub(super) fn revocations(
        &mut self,
        realm: &RealmId,
        event: &Revocation,
        revision: Revision,
        is_relevant: bool,
    ) -> Result<Vec<Revocation>, AbortError> {
        let (user, authors) = match (event.kind, &event.target, revoked_user(event)) {
            (RevocationKind::EndTime, RevocationTarget::User(user), _) => {
                (*user, self.find_expiry_authors((realm.clone(), *user), event, revision)?)
            }
            // The role was granted after the restore point, but revoking it revoked older tokens too.
            (RevocationKind::Administrator | RevocationKind::Reader | RevocationKind::Role, _, Some(user))
                if !is_relevant && user::get(self.restore_point, realm, user)?.is_some() =>
            {
                (user, vec![Arc::clone(&event.author)])
            }
            _ => return Ok(Vec::new()),
        };
        let build_revocation = |author| Revocation {
            kind: RevocationKind::UserTokens,
            target: RevocationTarget::User(user),
            author,
            end_ms: 0,
            reinstates: false,
            ..event.clone()
        };
        Ok(authors.into_iter().map(build_revocation).collect())
    }

    /// Returns the authors of the end time at which the account expired, if the event extends an expired account. An
    /// expiry has no event: the extension revokes the older tokens, but its author is not the cause.
    fn find_expiry_authors(
        &mut self,
        account: (RealmId, UserId),
        event: &Revocation,
        revision: Revision,
    ) -> Result<Vec<Arc<str>>, AbortError> {
        let Some(restored) = user::get(self.restore_point, &account.0, account.1)? else { return Ok(Vec::new()) };
        let last_revocation = self.last_state.marker::<UserNotBefore>(&account)?;
        let now_ms = event.timestamp.0;
        let history = self.end_times.entry(account).or_insert_with(|| EndTimeHistory::new(&restored.row));
        // A later revocation overwrites the marker, and its author may be excluded. In that case the end times decide.
        let had_expired =
            last_revocation == Some(revision) || (last_revocation > Some(revision) && history.current_end_ms <= now_ms);
        let authors = if had_expired && event.end_ms > now_ms { history.expiry_authors(now_ms) } else { Vec::new() };
        history.add(event);
        Ok(authors)
    }
}

/// Returns the user whose tokens are revoked when this revocation is reapplied.
fn revoked_user(revocation: &Revocation) -> Option<UserId> {
    let object = match revocation.kind {
        RevocationKind::Deletion | RevocationKind::Password | RevocationKind::UserTokens => revocation.target.clone(),
        _ => revocation.token_revocation()?.target,
    };
    if let RevocationTarget::User(user) = object { Some(user) } else { None }
}

/// Returns the users whose tokens were revoked after the restore point by anything other than the revocations in
/// `revocations`.
pub(super) fn find_unexplained_revocations(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
    revocations: &[Revocation],
) -> Result<Vec<UserId>, AbortError> {
    let explained: BTreeSet<UserId> =
        revocations.iter().filter(|revocation| *revocation.realm == *realm.as_str()).filter_map(revoked_user).collect();
    let mut users = Vec::new();
    for key @ (_, user) in &last.list_markers::<UserNotBefore>(realm, usize::MAX)? {
        if !explained.contains(user)
            && last.marker::<UserNotBefore>(key)? > Some(restore_point.revision())
            && user::get(restore_point, realm, *user)?.is_some()
            && user::get(last, realm, *user)?.is_some()
        {
            users.push(*user);
        }
    }
    Ok(users)
}
