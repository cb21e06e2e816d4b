//! Handlers for the end dates of accounts, memberships and roles that are on hold since a restore.

use axum::Json;
use data_encoding::HEXLOWER;
use raft_store_core::{Abort, Key as _, Stored, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;
use woad_identity::access::Seen;
use woad_identity::group::ROOT;
use woad_identity::restore::{self, HeldEndDates, HeldRoleEnds, HeldRoleKey};
use woad_identity::role::{AnyRole, Holder};
use woad_identity::step::{NoStep, Step};
use woad_identity::{Caller, GroupId, RealmId, UserId};

use super::UserRef;
use crate::call::{Call, ClusterCall, bad};

/// Maximum number of dates per page. Each date is reapplied in its own transaction.
const MAX_PAGE: usize = 100;

/// The prefix of a cursor that points to a role. Roles are listed after all accounts and memberships.
const ROLE_CURSOR: &str = "role-";

/// The key of a held date in either table.
enum Key {
    Date((RealmId, UserId, GroupId)),
    Role(HeldRoleKey),
}

/// A position in the list.
enum Cursor {
    Date(UserId, GroupId),
    Role(Holder, AnyRole),
}

impl Key {
    fn to_cursor(&self) -> String {
        match self {
            Self::Date((_, user, group)) => format!("{user}/{group}"),
            Self::Role((_, holder, role)) => {
                format!("{ROLE_CURSOR}{}", HEXLOWER.encode(&(*holder, role.clone()).to_bytes()))
            }
        }
    }
}

impl Cursor {
    fn parse(text: &str) -> Option<Self> {
        if let Some(hex) = text.strip_prefix(ROLE_CURSOR) {
            let (holder, role) = <(Holder, AnyRole)>::from_bytes(&HEXLOWER.decode(hex.as_bytes()).ok()?).ok()?;
            return Some(Self::Role(holder, role));
        }
        let (user, group) = text.split_once('/')?;
        Some(Self::Date(UserId::parse(user).ok()?, GroupId::parse(group).ok()?))
    }
}

/// An end date that is on hold.
#[derive(Serialize, JsonSchema)]
struct HeldView {
    /// The user's ID; empty for a role that a group holds.
    user: String,
    /// Absent if the user no longer exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    user_name: Option<String>,
    /// The group whose membership expires, or that holds the role. If there is neither a group nor a role, the date is
    /// the account's end time.
    #[serde(skip_serializing_if = "Option::is_none")]
    group: Option<String>,
    /// The group's full name.
    #[serde(skip_serializing_if = "Option::is_none")]
    group_name: Option<String>,
    /// The role that expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<String>,
    /// The end date that applies in the meantime: an extension from after the restore point, or a date set since the
    /// restore. Absent if none applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    extended_ms: Option<u64>,
    end_ms: u64,
    /// The time at which the date was put on hold.
    held_ms: u64,
    /// Whether the account, membership or role was removed or given another end date since the restore, so that `apply`
    /// drops this date.
    superseded: bool,
}

impl HeldView {
    fn new(seen: Seen<'_, View<'_>>, held: &Stored<HeldEndDates>) -> Result<Self, Abort> {
        let (_, user, group) = held.key;
        let group = Some(group).filter(|group| *group != ROOT);
        let status = seen.held_end_date_status(held)?;
        Ok(Self {
            user: user.to_string(),
            user_name: seen.user(user)?.map(|user| user.row.user_name),
            group: group.map(|group| group.to_string()),
            group_name: group.map(|group| seen.full_name(group)).transpose()?.flatten(),
            role: None,
            extended_ms: status.current_end_ms.filter(|end| *end != 0),
            end_ms: held.row.end_ms,
            held_ms: held.row.held_ms,
            superseded: status.is_superseded,
        })
    }

    fn of_role(seen: Seen<'_, View<'_>>, held: &Stored<HeldRoleEnds>) -> Result<Self, Abort> {
        let status = seen.held_role_end_status(held)?;
        let (user, group) = match held.key.1 {
            Holder::Person(user) => (Some(user), None),
            Holder::Group(group) => (None, Some(group)),
        };
        Ok(Self {
            user: user.map(|user| user.to_string()).unwrap_or_default(),
            user_name: user.map(|user| seen.user(user)).transpose()?.flatten().map(|user| user.row.user_name),
            group: group.map(|group| group.to_string()),
            group_name: group.map(|group| seen.full_name(group)).transpose()?.flatten(),
            role: Some(held.key.2.to_string()),
            extended_ms: status.current_end_ms.filter(|end| *end != 0),
            end_ms: held.row.end_ms,
            held_ms: held.row.held_ms,
            superseded: status.is_superseded,
        })
    }
}

/// One page of held end dates.
#[derive(Serialize, JsonSchema)]
pub(crate) struct HeldPage {
    held: Vec<HeldView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// An end date that stays on hold.
#[derive(Serialize, JsonSchema)]
struct KeptView {
    #[serde(flatten)]
    held: HeldView,
    why: String,
}

/// The result of applying or dropping one page of held end dates.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Settled {
    /// The number of dates that apply again.
    applied: usize,
    /// The number of dates that were discarded. For `drop` this is all of them; for `apply`, those whose account or
    /// membership was removed or given another end date since the restore.
    dropped: usize,
    /// The discarded dates, as they were listed before this request.
    dropped_dates: Vec<HeldView>,
    /// The dates that cannot be reapplied, with the reasons.
    kept: Vec<KeptView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Loads the requested page of dates, each with its key, and returns it with the cursor for the next page.
async fn page(call: &ClusterCall) -> Result<(Vec<(Key, HeldView)>, Option<String>), Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after =
        call.text("after").map(|text| Cursor::parse(text).ok_or_else(|| bad("after must be the value of next in an earlier page")));
    let after = after.transpose()?;
    let named = call.text("user").map(UserRef::lenient);
    call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        let of = named.as_ref().map(|named| named.find(seen)).transpose()?.map(|user| user.key.1);
        let (dates, after_role) = match &after {
            None => (seen.held_end_dates(of, None, count)?, None),
            Some(Cursor::Date(user, group)) => (seen.held_end_dates(of, Some((*user, *group)), count)?, None),
            Some(Cursor::Role(holder, role)) => (Vec::new(), Some((*holder, role.clone()))),
        };
        let roles = seen.held_role_ends(of, after_role, count - dates.len())?;
        let dates = dates.iter().map(|held| Ok((Key::Date(held.key.clone()), HeldView::new(seen, held)?)));
        let roles = roles.iter().map(|held| Ok((Key::Role(held.key.clone()), HeldView::of_role(seen, held)?)));
        let shown = dates.chain(roles).collect::<Result<Vec<_>, Abort>>()?;
        let next = shown.last().filter(|_| shown.len() == count).map(|(key, _)| key.to_cursor());
        Ok((shown, next))
    })
    .await
}

pub(crate) async fn list(call: Call) -> Result<Json<HeldPage>, Problem> {
    let (held, next) = page(&call).await?;
    Ok(Json(HeldPage { held: held.into_iter().map(|(_, view)| view).collect(), next }))
}

pub(crate) async fn apply(call: Call) -> Result<Json<Settled>, Problem> {
    settle(&call, |tx, key, caller| match key {
        Key::Date(key) => restore::apply_held(tx, key, caller).step(),
        Key::Role(key) => restore::apply_held_role_end(tx, key, caller).step(),
    })
    .await
}

pub(crate) async fn drop_held(call: Call) -> Result<Json<Settled>, Problem> {
    settle(&call, |tx, key, caller| match key {
        Key::Date(key) => restore::drop_held(tx, key, caller).step().map(|()| false),
        Key::Role(key) => restore::drop_held_role_end(tx, key, caller).step().map(|()| false),
    })
    .await
}

/// Removes the dates of one page from the list, one at a time. `act` returns whether a date applies again.
async fn settle(
    call: &ClusterCall,
    act: impl Fn(&mut Tx<'_>, &Key, &Caller) -> Result<bool, NoStep> + Send + Sync,
) -> Result<Json<Settled>, Problem> {
    let (held, next) = page(call).await?;
    let mut settled = Settled { applied: 0, dropped: 0, dropped_dates: Vec::new(), kept: Vec::new(), next };
    for (key, view) in held {
        let done = call.transact(|tx| match act(tx, &key, &call.caller) {
            Ok(applied) => Ok(Ok(applied)),
            Err(NoStep::Refused(why)) => Ok(Err(why.to_string())),
            Err(NoStep::Abort(abort)) => Err(abort.into()),
        });
        match done.await?.answer {
            Ok(true) => settled.applied += 1,
            Ok(false) => settled.dropped_dates.push(view),
            Err(why) => settled.kept.push(KeptView { held: view, why }),
        }
    }
    settled.dropped = settled.dropped_dates.len();
    Ok(Json(settled))
}
