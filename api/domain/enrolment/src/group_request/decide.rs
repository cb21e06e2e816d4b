//! Approves or rejects a group membership request.

use std::time::Duration;

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Allowed, Caller, Right};
use woad_identity::domain::{self, group as groups, user};
use woad_identity::group::{self, MemberError, Span};
use woad_identity::group_request::{self, GroupRequest, GroupRequestState, GroupRequests};
use woad_identity::realm::Realms;
use woad_identity::text::{TextFault, lines};
use woad_identity::user::Provenance;
use woad_identity::{Class, Decided, GroupId, RealmId, Refusal, RequestId, UserId};

use super::way::{Way, way};
use super::{NoRequest, refuse, written};
use crate::day::last_day;
use crate::forgotten_password::is_offered;
use crate::letter::{self, Letter, Mailing, To};

/// The maximum length of a rejection reason, in characters.
const MAX_REASON: usize = 1_000;
/// How long a request stays listed after the decision.
const KEPT: Duration = Duration::from_secs(365 * 86_400);

/// An approver's decision on a group membership request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// The user joins the group.
    Approve {
        /// The membership's expiry time (cluster time in ms). With `None` it expires with the membership in the parent
        /// group, or never.
        ends_ms: Option<u64>,
    },
    /// The user does not join the group.
    Refuse {
        /// The reason for the rejection, which is sent to the user.
        reason: String,
    },
}

impl Decision {
    const fn state(&self) -> GroupRequestState {
        match self {
            Self::Approve { .. } => GroupRequestState::Approved,
            Self::Refuse { .. } => GroupRequestState::Refused,
        }
    }
}

/// An error from deciding a group membership request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecideError {
    /// The request does not exist.
    #[error(transparent)]
    NoRequest(#[from] NoRequest),
    /// The request has already been decided, and decisions are final.
    #[error("this request has already been {}", .from.name())]
    Decided {
        /// The earlier decision.
        from: GroupRequestState,
        /// The attempted decision.
        to: GroupRequestState,
    },
    /// A rejection needs a reason, which is sent to the user.
    #[error("a reason is required, because it is sent to the user")]
    NoReason,
    /// The reason is not valid text.
    #[error("reason: {0}")]
    Reason(TextFault),
    /// The user cannot be added to the group.
    #[error(transparent)]
    Member(#[from] MemberError),
}

impl Refusal for DecideError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoRequest(error) => error.kind(),
            Self::Decided { .. } => (Class::Conflict, "already-decided"),
            Self::NoReason | Self::Reason(_) => (Class::Invalid, "invalid-reason"),
            Self::Member(error) => error.kind(),
        }
    }
}

/// Decides a request and notifies the user. Approval and rejection are final. `random` is used for the email's ID. If
/// no email can be queued, the decision still stands.
///
/// # Errors
/// Inner: see [`DecideError`]; nothing is written in that case.
pub fn decide(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    decision: &Decision,
    random: [u8; 10],
    caller: &Caller,
) -> Decided<Stored<GroupRequests>, DecideError> {
    let Some(found) = group_request::get(tx, &realm.key, id)? else {
        // Other callers must not learn which requests exist.
        access::may(tx, &realm.key, caller, Right::Provision)?;
        return refuse(NoRequest.into());
    };
    let (person, group) = (found.row.person()?, found.row.group()?);
    let through = way(tx, &realm.key, person, group)?;
    let allowed = may_decide(tx, &realm.key, (group, through), caller)?;
    let (from, to) = (found.row.state()?, decision.state());
    // A user who has joined the group by other means no longer needs a decision.
    let is_over = from != GroupRequestState::Pending || (through == Way::Inside && to == GroupRequestState::Refused);
    if is_over {
        let from = if from == GroupRequestState::Pending { GroupRequestState::Approved } else { from };
        return refuse(DecideError::Decided { from, to });
    }
    if through == Way::NoGroup {
        return refuse(NoRequest.into());
    }
    let now = tx.now();
    let kept_until_ms = now.plus_ms(u64::try_from(KEPT.as_millis()).unwrap_or(u64::MAX)).0;
    let mut row = GroupRequest { state: to.stored(), changed_ms: now.0, kept_until_ms, ..found.row };
    let mut ends_ms = 0;
    let what = match decision {
        Decision::Approve { ends_ms: wanted } => {
            let span = wanted.map(|ends_ms| Span { ends_ms, ..Span::ALWAYS });
            let by = Provenance::Administrator;
            let joined = group::add_member(tx, &realm.key, person, group, span, by, caller)?;
            match joined.into_inner() {
                Ok(member) => ends_ms = member.row.ends_ms,
                Err(error) => return refuse(error.into()),
            }
            "group_request.approve"
        }
        Decision::Refuse { reason } => {
            row.reason = match lines(reason, MAX_REASON) {
                Ok(reason) if reason.is_empty() => return refuse(DecideError::NoReason),
                Ok(reason) => reason,
                Err(fault) => return refuse(DecideError::Reason(fault)),
            };
            "group_request.refuse"
        }
    };
    tell(tx, realm, (person, group), (&row.reason, ends_ms), random)?;
    let at = (realm.key.clone(), id);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<GroupRequests>(at.clone(), row)?;
    let changes = json!({ "user": person.to_string(), "request": id.to_string() });
    domain::record(tx, &allowed, what, &group.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(written(tx.get::<GroupRequests>(&at)?)?)))
}

/// Checks that the caller may add the user to the group. If the group has been deleted, this requires the permission to
/// provision users.
pub(super) fn may_decide<'a>(
    tx: &Tx<'_>,
    realm: &'a RealmId,
    (group, through): (GroupId, Way),
    caller: &'a Caller,
) -> Result<Allowed<'a>, Abort> {
    let right = match through {
        Way::NoGroup => Right::Provision,
        Way::Inside => Right::ManageGroup(group),
        Way::Through(topmost) => Right::ManageGroup(topmost),
    };
    access::may(tx, realm, caller, right)
}

/// Notifies the user of the decision. An empty reason means that the request was approved, until `ends_ms` or, if that
/// is zero, indefinitely.
fn tell(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (person, group): (UserId, GroupId),
    (reason, ends_ms): (&str, u64),
    random: [u8; 10],
) -> Result<(), Abort> {
    let person = user::get(tx, &realm.key, person)?.filter(|_| is_offered(&realm.row));
    let Some(to) = person.and_then(|person| To::person(&person.row)) else { return Ok(()) };
    let name = groups::full_name(tx, &realm.key, group)?;
    let page = |path| letter::address(&realm.row, path);
    let (letter, values) = if reason.is_empty() {
        let until = (ends_ms != 0).then(|| last_day(ends_ms));
        (Letter::GroupApproved, json!({ "group": name, "until": until, "link": page("/account") }))
    } else {
        (Letter::GroupRefused, json!({ "group": name, "reason": reason, "link": page("/account/groups") }))
    };
    let mailing = Mailing { letter, to: &to, values, topic: "", valid_until: None };
    let _goes_on_without = letter::send(tx, realm, &mailing, random)?;
    Ok(())
}
