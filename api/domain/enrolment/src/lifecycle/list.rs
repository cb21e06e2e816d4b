//! Lists upcoming and ongoing expiries for operators.

use raft_store_core::{Abort, Read as _, View};
use woad_identity::access::{self, Right};
use woad_identity::ending::{self, Cause, Stage, Whose};
use woad_identity::last_use::{self, Moment};
use woad_identity::{Caller, RealmId};

use super::RUN_MS;
use super::next::Known;

/// An account or a client, and the stage of its expiry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shown {
    /// The account or client.
    pub whose: Whose,
    /// The user name or the client's name; empty if it is being deleted.
    pub name: String,
    /// The current stage.
    pub stage: Stage,
    /// The cause of the expiry.
    pub cause: Cause,
    /// When the current stage started, in cluster time in ms.
    pub since_ms: u64,
    /// The earliest time of the next stage, in cluster time in ms; zero if there is none.
    pub until_ms: u64,
    /// Whether the next stage awaits an administrator's approval.
    pub waits: bool,
}

/// Lists at most `limit` expiries of a realm, users before clients, starting after `after`.
///
/// # Errors
/// When storage fails, or the caller may not see the realm.
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&Whose>,
    limit: usize,
    caller: &Caller,
) -> Result<Vec<Shown>, Abort> {
    let seen = access::see(view, realm, caller, Right::ReadRealm)?;
    let asked = last_use::at(view, realm, Moment::Asked)?.is_some();
    let show = |(whose, row): (Whose, ending::Ending)| {
        let name = match &whose {
            Whose::Person(id) => seen.user(*id)?.map(|person| person.row.user_name),
            Whose::Client(id) => seen.client(id)?.map(|client| client.row.client_name),
        };
        let known = Known {
            stage: row.stage()?,
            cause: row.cause()?,
            until_ms: row.until_ms,
            is_due: false,
            is_late: false,
            approved: row.approved,
        };
        Ok(Shown {
            whose,
            name: name.unwrap_or_default(),
            stage: known.stage,
            cause: known.cause,
            since_ms: row.since_ms,
            until_ms: row.until_ms,
            waits: asked && known.ends_by(view.now().0.saturating_add(RUN_MS)),
        })
    };
    ending::list(view, realm, after, limit)?.into_iter().map(|found| show((found.key.1, found.row))).collect()
}
