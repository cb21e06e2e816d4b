//! Handlers for the end times of accounts, memberships and roles that are on hold since a restore.

use axum::Json;
use data_encoding::HEXLOWER;
use raft_store_core::{AbortError, Key as _, StoredRecord, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;
use woad_identity::access::ReadAccess;
use woad_identity::restore::{self, HeldEndTimes, HeldRoleEnds, HeldRoleKey};
use woad_identity::transaction_step::{OperationError, TransactionStep};
use woad_identity::users::admin_role::{AnyRole, RoleHolder};
use woad_identity::users::group::ROOT;
use woad_identity::{Caller, GroupId, RealmId, RecordKey as _, UserId};

use super::UserRef;
use crate::call::{AdminCall, ClusterCall, bad_request};

/// Maximum number of end times per page. Each end time is reapplied in its own transaction.
const MAX_PAGE: usize = 100;

/// The prefix of a cursor that points to a role. Roles are listed after all accounts and memberships.
const ROLE_CURSOR: &str = "role-";

/// The key of a held end time in either table.
enum HeldEndTimeKey {
    Date((RealmId, UserId, GroupId)),
    Role(HeldRoleKey),
}

/// A position in the list.
enum HeldEndTimeCursor {
    Date(UserId, GroupId),
    Role(RoleHolder, AnyRole),
}

impl HeldEndTimeKey {
    fn to_cursor(&self) -> String {
        match self {
            Self::Date((_, user, group)) => format!("{user}/{group}"),
            Self::Role((_, holder, role)) => {
                format!("{ROLE_CURSOR}{}", HEXLOWER.encode(&(*holder, role.clone()).to_bytes()))
            }
        }
    }
}

impl HeldEndTimeCursor {
    fn parse(text: &str) -> Option<Self> {
        if let Some(hex) = text.strip_prefix(ROLE_CURSOR) {
            let (holder, role) = <(RoleHolder, AnyRole)>::from_bytes(&HEXLOWER.decode(hex.as_bytes()).ok()?).ok()?;
            return Some(Self::Role(holder, role));
        }
        let (user, group) = text.split_once('/')?;
        Some(Self::Date(UserId::parse(user).ok()?, GroupId::parse(group).ok()?))
    }
}

/// An end time that is on hold.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "HeldView")]
struct HeldEndTimeView {
    /// The user's ID; empty for a role that a group holds.
    user: String,
    /// Absent if the user no longer exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    user_name: Option<String>,
    /// The group whose membership expires, or that holds the role. If there is neither a group nor a role, this is the
    /// account's end time.
    #[serde(skip_serializing_if = "Option::is_none")]
    group: Option<String>,
    /// The group's full name.
    #[serde(skip_serializing_if = "Option::is_none")]
    group_name: Option<String>,
    /// The role that expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<String>,
    /// The end time that applies in the meantime: an extension from after the restore point, or an end time set since
    /// the restore. Absent if none applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    extended_ms: Option<u64>,
    end_ms: u64,
    /// The time at which the end time was put on hold.
    held_ms: u64,
    /// Whether the account, membership or role was removed or given another end time since the restore, so that `apply`
    /// drops this end time.
    superseded: bool,
}

impl HeldEndTimeView {
    fn new(access: ReadAccess<'_, View<'_>>, record: &StoredRecord<HeldEndTimes>) -> Result<Self, AbortError> {
        let (_, user, group) = record.key;
        let group = Some(group).filter(|group| *group != ROOT);
        let status = access.held_end_time_status(record)?;
        Ok(Self {
            user: user.to_string(),
            user_name: access.user(user)?.map(|user| user.row.user_name),
            group: group.map(|group| group.to_string()),
            group_name: group.map(|group| access.full_name(group)).transpose()?.flatten(),
            role: None,
            extended_ms: status.current_end_ms.filter(|end| *end != 0),
            end_ms: record.row.end_ms,
            held_ms: record.row.held_ms,
            superseded: status.is_superseded,
        })
    }

    fn from_role(access: ReadAccess<'_, View<'_>>, record: &StoredRecord<HeldRoleEnds>) -> Result<Self, AbortError> {
        let status = access.held_role_expiry_status(record)?;
        let (user, group) = match record.key.1 {
            RoleHolder::User(user) => (Some(user), None),
            RoleHolder::Group(group) => (None, Some(group)),
        };
        Ok(Self {
            user: user.map_or_default(|user| user.to_string()),
            user_name: user.map(|user| access.user(user)).transpose()?.flatten().map(|user| user.row.user_name),
            group: group.map(|group| group.to_string()),
            group_name: group.map(|group| access.full_name(group)).transpose()?.flatten(),
            role: Some(record.key.2.to_string()),
            extended_ms: status.current_end_ms.filter(|end| *end != 0),
            end_ms: record.row.end_ms,
            held_ms: record.row.held_ms,
            superseded: status.is_superseded,
        })
    }
}

/// One page of held end times.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "HeldPage")]
pub(crate) struct HeldEndTimePage {
    held: Vec<HeldEndTimeView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// An end time that stays on hold.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "KeptView")]
struct KeptEndTimeView {
    #[serde(flatten)]
    held: HeldEndTimeView,
    #[serde(rename = "why")]
    reason: String,
}

/// The result of applying or dropping one page of held end times.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Settled")]
pub(crate) struct ResolveHeldEndTimesResponse {
    /// The number of end times that apply again.
    applied: usize,
    /// The number of end times that were discarded. For `drop` this is all of them; for `apply`, those whose account or
    /// membership was removed or given another end time since the restore.
    dropped: usize,
    /// The discarded end times, as they were listed before this request.
    dropped_dates: Vec<HeldEndTimeView>,
    /// The end times that cannot be reapplied, with the reasons.
    kept: Vec<KeptEndTimeView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Loads the requested page of end times, each with its key, and returns it with the cursor for the next page.
async fn load_page(call: &ClusterCall) -> Result<(Vec<(HeldEndTimeKey, HeldEndTimeView)>, Option<String>), Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after = call.query_param("after").map(|text| {
        HeldEndTimeCursor::parse(text).ok_or_else(|| bad_request("after must be the value of next in an earlier page"))
    });
    let after = after.transpose()?;
    let user_ref = call.query_param("user").map(UserRef::parse_lenient);
    call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        let user_filter = user_ref.as_ref().map(|user_ref| user_ref.load(access)).transpose()?.map(|user| user.id());
        let (dates, after_role) = match &after {
            None => (access.held_end_times(user_filter, None, count)?, None),
            Some(HeldEndTimeCursor::Date(user, group)) => {
                (access.held_end_times(user_filter, Some((*user, *group)), count)?, None)
            }
            Some(HeldEndTimeCursor::Role(holder, role)) => (Vec::new(), Some((*holder, role.clone()))),
        };
        let roles = access.held_role_expiries(user_filter, after_role, count - dates.len())?;
        let dates = dates
            .iter()
            .map(|record| Ok((HeldEndTimeKey::Date(record.key.clone()), HeldEndTimeView::new(access, record)?)));
        let roles = roles
            .iter()
            .map(|record| Ok((HeldEndTimeKey::Role(record.key.clone()), HeldEndTimeView::from_role(access, record)?)));
        let entries = dates.chain(roles).collect::<Result<Vec<_>, AbortError>>()?;
        let next = entries.last().filter(|_| entries.len() == count).map(|(key, _)| key.to_cursor());
        Ok((entries, next))
    })
    .await
}

/// Handles `GET /v1/realms/{realm}/held-end-dates`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<HeldEndTimePage>, Problem> {
    let (entries, next) = load_page(&call).await?;
    Ok(Json(HeldEndTimePage { held: entries.into_iter().map(|(_, view)| view).collect(), next }))
}

/// Handles `POST /v1/realms/{realm}/held-end-dates/apply`.
pub(crate) async fn apply(call: AdminCall) -> Result<Json<ResolveHeldEndTimesResponse>, Problem> {
    resolve_page(&call, |tx, key, caller| match key {
        HeldEndTimeKey::Date(key) => restore::apply_held_end_time(tx, key, caller).into_result(),
        HeldEndTimeKey::Role(key) => restore::apply_held_role_end(tx, key, caller).into_result(),
    })
    .await
}

/// Handles `POST /v1/realms/{realm}/held-end-dates/drop`.
pub(crate) async fn drop_held(call: AdminCall) -> Result<Json<ResolveHeldEndTimesResponse>, Problem> {
    resolve_page(&call, |tx, key, caller| match key {
        HeldEndTimeKey::Date(key) => restore::drop_held_end_time(tx, key, caller).into_result().map(|()| false),
        HeldEndTimeKey::Role(key) => restore::drop_held_role_end(tx, key, caller).into_result().map(|()| false),
    })
    .await
}

/// Removes the end times of one page from the list, one at a time. `action` returns whether an end time applies again.
async fn resolve_page(
    call: &ClusterCall,
    action: impl Fn(&mut Tx<'_>, &HeldEndTimeKey, &Caller) -> Result<bool, OperationError> + Send + Sync,
) -> Result<Json<ResolveHeldEndTimesResponse>, Problem> {
    let (entries, next) = load_page(call).await?;
    let mut summary =
        ResolveHeldEndTimesResponse { applied: 0, dropped: 0, dropped_dates: Vec::new(), kept: Vec::new(), next };
    for (key, view) in entries {
        let result = call.transact(|tx| match action(tx, &key, &call.caller) {
            Ok(applied) => Ok(Ok(applied)),
            Err(OperationError::Rejected(reason)) => Ok(Err(reason.to_string())),
            Err(OperationError::Abort(abort)) => Err(abort.into()),
        });
        match result.await?.value {
            Ok(true) => summary.applied += 1,
            Ok(false) => summary.dropped_dates.push(view),
            Err(reason) => summary.kept.push(KeptEndTimeView { held: view, reason }),
        }
    }
    summary.dropped = summary.dropped_dates.len();
    Ok(Json(summary))
}
