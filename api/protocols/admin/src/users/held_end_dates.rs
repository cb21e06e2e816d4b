//! End dates of accounts, memberships and roles that don't count since a restore.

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

/// Largest page. Each date that is put back is a transaction.
const MAX_PAGE: usize = 100;

/// The prefix of a cursor among the roles. They come after all accounts and memberships.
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

/// A held date.
#[derive(Serialize, JsonSchema)]
struct HeldView {
    /// Empty for a role that a group has.
    user: String,
    /// Absent: they are gone.
    #[serde(skip_serializing_if = "Option::is_none")]
    user_name: Option<String>,
    /// The group whose membership ends, or that has the role. Without a group and a role, the account ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    group: Option<String>,
    /// Its full name.
    #[serde(skip_serializing_if = "Option::is_none")]
    group_name: Option<String>,
    /// The role that ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<String>,
    /// The end date that applies meanwhile: an extension from after the restore point, or one that was set since.
    /// Absent: none applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    extended_ms: Option<u64>,
    end_ms: u64,
    /// Since when it does not count.
    held_ms: u64,
    /// The account, membership or role was removed or given another end date since the restore, so `apply` drops this date.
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

/// Held dates of one page.
#[derive(Serialize, JsonSchema)]
pub(crate) struct HeldPage {
    held: Vec<HeldView>,
    /// What to ask for next, as `after`; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// A date that stays held.
#[derive(Serialize, JsonSchema)]
struct KeptView {
    #[serde(flatten)]
    held: HeldView,
    why: String,
}

/// The result for each held date of one page.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Settled {
    /// How many count again.
    applied: usize,
    /// How many were taken off the list: all, when they are dropped; otherwise those of accounts and memberships that
    /// are gone or got another end since.
    dropped: usize,
    /// Those dates, as they were listed before this request.
    dropped_dates: Vec<HeldView>,
    /// Those that can't be put back, and why.
    kept: Vec<KeptView>,
    /// What to ask for next, as `after`; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// The dates of the page that is asked for, each as it is shown, and where the next one begins.
async fn page(call: &ClusterCall) -> Result<(Vec<(Key, HeldView)>, Option<String>), Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after =
        call.text("after").map(|text| Cursor::parse(text).ok_or_else(|| bad("after: no page of this list ended so")));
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

/// Takes the dates of a page off the list, one by one. `act` says whether one counts again.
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
