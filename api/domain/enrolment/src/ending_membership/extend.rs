//! Lists memberships that expire soon, and extends them.

use std::time::Duration;

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision, View};
use woad_identity::access::{self, Caller, Right};
use woad_identity::domain::{group as groups, user};
use woad_identity::group::{self, MemberError, Span};
use woad_identity::user::{Provenance, Users};
use woad_identity::{Class, Decided, GroupId, RealmId, Refusal, UserId};

use super::PIECE;

/// How far ahead expiring memberships are listed.
const AHEAD: Duration = Duration::from_secs(60 * 86_400);
/// The maximum number of subgroup memberships that are extended along with a membership. It is limited by the size of a
/// transaction.
const BELOW: usize = 100;

/// The memberships of a group that expire soon.
#[derive(Clone, Debug, PartialEq)]
pub struct Endings {
    /// The group's full name, `a/b/c`.
    pub group_name: String,
    /// The members with the expiry times of their memberships (cluster time in ms), earliest first.
    pub members: Vec<(u64, Stored<Users>)>,
    /// The total number of expiring memberships, which may exceed the number listed.
    pub count: usize,
}

/// An error from extending a membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExtendError {
    /// The user has left the group in the meantime.
    #[error("the user is no longer a member of this group")]
    NoMember,
    /// A membership cannot outlast the membership in the parent group.
    #[error("the membership in the parent group expires earlier")]
    Above,
    /// The membership already expires on that day or later.
    #[error("the new expiry is not later than the current one")]
    NotLater,
    /// The new expiry time is invalid for the membership.
    #[error(transparent)]
    Member(#[from] MemberError),
}

impl Refusal for ExtendError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoMember => (Class::Conflict, "no-member"),
            Self::Above => (Class::Conflict, "ends-above"),
            Self::NotLater => (Class::Invalid, "no-later-end"),
            Self::Member(error) => error.kind(),
        }
    }
}

/// Lists at most `limit` memberships of a group that expire soon. Returns `None` if the group does not exist.
///
/// # Errors
/// When the caller may not manage the group's members, or storage fails.
pub fn endings(
    view: &View<'_>,
    realm: &RealmId,
    group: GroupId,
    limit: usize,
    caller: &Caller,
) -> Result<Option<Endings>, Abort> {
    access::may(view, realm, caller, Right::ManageGroup(group))?;
    let Some(group_name) = groups::full_name(view, realm, group)? else { return Ok(None) };
    let (now, ahead) = (view.now().0, AHEAD.as_secs() * 1000);
    let (mut found, mut after) = (Vec::new(), None);
    loop {
        let some = groups::members(view, realm, group, after, PIECE)?;
        let Some(last) = some.last() else { break };
        after = Some(last.key.1);
        let soon = some.iter().filter(|one| one.row.ends_ms > now && one.row.ends_ms <= now + ahead);
        found.extend(soon.map(|one| (one.row.ends_ms, one.key.1)));
    }
    found.sort_unstable();
    let mut members = Vec::new();
    for (ends_ms, person) in found.iter().take(limit) {
        members.extend(user::get(view, realm, *person)?.map(|person| (*ends_ms, person)));
    }
    Ok(Some(Endings { group_name, members, count: found.len() }))
}

/// Extends a membership to a later expiry time (cluster time in ms, or zero for no expiry). Subgroup memberships that
/// had the same expiry time are extended with it.
///
/// # Errors
/// Inner: see [`ExtendError`]; nothing is written in that case.
pub fn extend(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (person, group): (UserId, GroupId),
    ends_ms: u64,
    caller: &Caller,
) -> Decided<(), ExtendError> {
    access::may(tx, realm, caller, Right::ManageGroup(group))?;
    let refuse = |error| Ok(TxDecision::NoWrite(Err(error)));
    let all = groups::memberships_of(tx, realm, person)?;
    let of = |group: GroupId| all.iter().find(|one| one.key.2 == group).map(|one| &one.row);
    let (Some(chain), Some(own)) = (groups::chain(tx, realm, group)?, of(group)) else {
        return refuse(ExtendError::NoMember);
    };
    if own.ends_ms == 0 || (ends_ms != 0 && ends_ms <= own.ends_ms) {
        return refuse(ExtendError::NotLater);
    }
    let above = chain.get(1).and_then(|above| of(above.key.1)).map_or(0, |above| above.ends_ms);
    if above != 0 && (ends_ms == 0 || ends_ms > above) {
        return refuse(ExtendError::Above);
    }
    // Extend the topmost group first, because a membership cannot outlast the one in the parent group.
    let mut same = Vec::new();
    for one in all.iter().filter(|one| one.row.ends_ms == own.ends_ms) {
        let chain = groups::chain(tx, realm, one.key.2)?.unwrap_or_default();
        if chain.iter().any(|above| above.key.1 == group) {
            same.push((chain.len(), one.key.2, one.row.starts_ms));
        }
    }
    same.sort_unstable();
    for (_, extended, starts_ms) in same.into_iter().take(BELOW) {
        // Subgroups inherit the expiry. An explicit one would replace a date that a restore has put on hold.
        let span = Some(Span { starts_ms, ends_ms: if extended == group { ends_ms } else { 0 } });
        let by = Provenance::Administrator;
        let done = group::add_member(tx, realm, person, extended, span, by, caller)?;
        if let Err(error) = done.into_inner() {
            return refuse(error.into());
        }
    }
    Ok(TxDecision::Commit(Ok(())))
}
