//! Counts the users of a client.

use raft_store_core::{Abort, View};

use super::record::ConsentsByClient;
use crate::ids::{ClientId, RealmId};

/// Maximum number of users that are counted. Beyond it, knowing that there are many is enough.
pub const MOST_COUNTED: usize = 1_000;

/// The number of users whose data a client can access, by consent or by token exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Users {
    /// Exactly this number.
    Some(usize),
    /// More than [`MOST_COUNTED`].
    Many,
    /// Not yet known after an upgrade.
    Unknown,
}

/// Counts the users whose consent is remembered. Users who are prompted every time are not included.
pub(crate) fn count(view: &View<'_>, realm: &RealmId, client: &ClientId) -> Result<Users, Abort> {
    match view.page_index::<ConsentsByClient>(&(realm.clone(), client.clone()), None, MOST_COUNTED + 1) {
        Err(later) if later.needs_level().is_some() || later.is_filling() => Ok(Users::Unknown),
        Err(abort) => Err(abort),
        Ok(found) if found.len() > MOST_COUNTED => Ok(Users::Many),
        Ok(found) => Ok(Users::Some(found.len())),
    }
}
