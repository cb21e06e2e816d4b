//! Lists memberships that expire soon, and extends them.

use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Read as _, StoredRecord, Tx, TxDecision, View};
use woad_identity::access::{self, Caller, Permission};
use woad_identity::unchecked::{group as groups, user};
use woad_identity::users::group::{self, MembershipError, MembershipPeriod};
use woad_identity::users::user::{Provenance, Users};
use woad_identity::{ClassifiedError, ErrorClass, GroupId, RealmId, RecordKey as _, TxResult, UserId};

use super::list_membership_page;

/// How far ahead expiring memberships are listed.
const LOOKAHEAD: Duration = Duration::from_secs(60 * DAY_SECS);
/// The maximum number of subgroup memberships that are extended along with a membership. It is limited by the size of a
/// transaction.
const MAX_SUBGROUP_MEMBERSHIPS: usize = 100;

/// The memberships of a group that expire soon.
#[derive(Clone, Debug, PartialEq)]
pub struct ExpiringMemberships {
    /// The group's full name, `a/b/c`.
    pub group_name: String,
    /// The members with the expiry times of their memberships (cluster time in ms), earliest first.
    pub members: Vec<(u64, StoredRecord<Users>)>,
    /// The total number of expiring memberships, which may exceed the number listed.
    pub count: usize,
}

/// An error from extending a membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExtendMembershipError {
    /// The user has left the group in the meantime.
    #[error("the user is no longer a member of this group")]
    NotMember,
    /// A membership cannot outlast the membership in the parent group.
    #[error("the membership in the parent group expires earlier")]
    ParentExpiresEarlier,
    /// The membership already expires on that day or later.
    #[error("the new expiry is not later than the current one")]
    NotLater,
    /// The new expiry time is invalid for the membership.
    #[error(transparent)]
    Membership(#[from] MembershipError),
}

impl ClassifiedError for ExtendMembershipError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotMember => (ErrorClass::Conflict, "no-member"),
            Self::ParentExpiresEarlier => (ErrorClass::Conflict, "ends-above"),
            Self::NotLater => (ErrorClass::Invalid, "no-later-end"),
            Self::Membership(error) => error.kind(),
        }
    }
}

/// Lists at most `limit` memberships of a group that expire soon. Returns `None` if the group does not exist.
///
/// # Errors
/// When the caller may not manage the group's members, or storage fails.
pub fn list_expiring(
    view: &View<'_>,
    realm: &RealmId,
    group: GroupId,
    limit: usize,
    caller: &Caller,
) -> Result<Option<ExpiringMemberships>, AbortError> {
    access::authorize(view, realm, caller, Permission::ManageGroup(group))?;
    let Some(group_name) = groups::full_name(view, realm, group)? else { return Ok(None) };
    let now = view.now().0;
    let lookahead_ms = LOOKAHEAD.as_secs() * 1000;
    let mut found = Vec::new();
    let mut after = None;
    loop {
        let page = list_membership_page(view, realm, group, after)?;
        let Some(last) = page.last() else { break };
        after = Some(last.user_id());
        let expiring = page
            .iter()
            .filter(|membership| membership.row.expires_ms > now && membership.row.expires_ms <= now + lookahead_ms);
        found.extend(expiring.map(|membership| (membership.row.expires_ms, membership.user_id())));
    }
    found.sort_unstable();
    let mut members = Vec::new();
    let mut count = 0;
    for (expires_ms, id) in found {
        let Some(account) = user::get(view, realm, id)? else { continue };
        count += 1;
        if members.len() < limit {
            members.push((expires_ms, account));
        }
    }
    Ok(Some(ExpiringMemberships { group_name, members, count }))
}

/// Extends a membership to a later expiry time (cluster time in ms, or zero for no expiry). Subgroup memberships that
/// had the same expiry time are extended with it.
///
/// # Errors
/// Inner error: see [`ExtendMembershipError`]; nothing is written in that case.
pub fn extend(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    group: GroupId,
    expires_ms: u64,
    caller: &Caller,
) -> TxResult<(), ExtendMembershipError> {
    access::authorize(tx, realm, caller, Permission::ManageGroup(group))?;
    let reject = |error| Ok(TxDecision::NoWrite(Err(error)));
    let memberships = groups::list_memberships(tx, realm, user)?;
    let membership_in = |group: GroupId| {
        memberships.iter().find(|membership| membership.group_id() == group).map(|membership| &membership.row)
    };
    let (Some(chain), Some(current)) = (groups::load_ancestry(tx, realm, group)?, membership_in(group)) else {
        return reject(ExtendMembershipError::NotMember);
    };
    if current.expires_ms == 0 || (expires_ms != 0 && expires_ms <= current.expires_ms) {
        return reject(ExtendMembershipError::NotLater);
    }
    let parent = chain.get(1).and_then(|parent| membership_in(parent.id())).map_or(0, |parent| parent.expires_ms);
    if parent != 0 && (expires_ms == 0 || expires_ms > parent) {
        return reject(ExtendMembershipError::ParentExpiresEarlier);
    }
    // Extend the topmost group first, because a membership cannot outlast the one in the parent group.
    let mut to_extend = Vec::new();
    for membership in memberships.iter().filter(|membership| membership.row.expires_ms == current.expires_ms) {
        let chain = groups::load_ancestry(tx, realm, membership.group_id())?.unwrap_or_default();
        if chain.iter().any(|parent| parent.id() == group) {
            to_extend.push((chain.len(), membership.group_id(), membership.row.starts_ms));
        }
    }
    to_extend.sort_unstable();
    for (_, extended, starts_ms) in to_extend.into_iter().take(MAX_SUBGROUP_MEMBERSHIPS) {
        // Subgroups inherit the expiry. An explicit one would replace an end time that a restore has put on hold.
        let validity = Some(MembershipPeriod { starts_ms, expires_ms: if extended == group { expires_ms } else { 0 } });
        let provenance = Provenance::Administrator;
        let result = group::add_member(tx, realm, user, extended, validity, provenance, caller)?;
        if let Err(error) = result.into_inner() {
            return reject(error.into());
        }
    }
    Ok(TxDecision::Commit(Ok(())))
}
