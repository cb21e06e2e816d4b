//! How many people use a client.

use raft_store_core::{Abort, View};

use super::record::ConsentsByClient;
use crate::ids::{ClientId, RealmId};

/// People who are counted: beyond that, all that anybody needs to know is that they are many.
pub const MOST_COUNTED: usize = 1_000;

/// How many people let a client see something of them, or have a service that does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Users {
    /// So many.
    Some(usize),
    /// More than [`MOST_COUNTED`].
    Many,
    /// Not known yet, after an upgrade.
    Unknown,
}

/// Counts those whose approval is remembered. Who is asked each time is not among them.
pub(crate) fn count(view: &View<'_>, realm: &RealmId, client: &ClientId) -> Result<Users, Abort> {
    match view.page_index::<ConsentsByClient>(&(realm.clone(), client.clone()), None, MOST_COUNTED + 1) {
        Err(later) if later.needs_level().is_some() || later.is_filling() => Ok(Users::Unknown),
        Err(abort) => Err(abort),
        Ok(found) if found.len() > MOST_COUNTED => Ok(Users::Many),
        Ok(found) => Ok(Users::Some(found.len())),
    }
}
