//! Resolves the IDs of users, groups and clients in a response to their names.

use std::collections::{BTreeSet, HashMap};

use futures::{StreamExt as _, stream};
use woad_admin_api::{client, group, user};

use super::Operator;
use crate::admin::{Call, is_id};
use crate::table::cell;

/// The maximum number of concurrent requests.
const AT_ONCE: usize = 8;

/// The kind of object that an ID belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    User,
    Group,
    Client,
}

/// Display names by ID.
#[derive(Default)]
pub(super) struct Names(HashMap<String, String>);

impl Names {
    /// Fetches the names of objects in a realm. An object that no longer exists, or never did, keeps its ID.
    pub(super) async fn find(operator: &Operator, realm: &str, ids: impl IntoIterator<Item = (Kind, String)>) -> Self {
        let ids: BTreeSet<_> = ids.into_iter().filter(|(_, id)| is_id(id)).collect();
        let look = async |(kind, id): (Kind, String)| {
            let parts = [realm, &id];
            let (call, member) = match kind {
                Kind::User => (Call::ask(&user::SHOW, &parts), "user_name"),
                Kind::Group => (Call::ask(&group::SHOW, &parts), "full_name"),
                Kind::Client => (Call::ask(&client::SHOW, &parts), "client_name"),
            };
            let name = cell(&operator.call(call).await.ok()?, member);
            Some((id, name)).filter(|(_, name)| name != "-")
        };
        let found = stream::iter(ids).map(look).buffer_unordered(AT_ONCE).filter_map(async |found| found);
        Self(found.collect().await)
    }

    /// Returns the name, or the ID itself if the name is unknown.
    pub(super) fn of<'a>(&'a self, id: &'a str) -> &'a str {
        self.0.get(id).map_or(id, String::as_str)
    }
}
