//! Resolves the IDs of users, groups and clients in a response to their names.

use std::collections::{BTreeSet, HashMap};

use futures::{StreamExt as _, stream};
use woad_admin_api::{client, group, user};

use super::OperatorContext;
use crate::admin::{ApiCall, is_id};
use crate::table::format_cell;

/// The maximum number of concurrent requests.
const MAX_PARALLEL: usize = 8;

/// The kind of object that an ID belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ObjectKind {
    User,
    Group,
    Client,
}

/// Display names by ID.
#[derive(Default)]
pub(super) struct NameCache(HashMap<String, String>);

impl NameCache {
    /// Fetches the names of objects in a realm. An object that no longer exists, or never did, keeps its ID.
    pub(super) async fn fetch(
        operator: &OperatorContext,
        realm: &str,
        ids: impl IntoIterator<Item = (ObjectKind, String)>,
    ) -> Self {
        let ids: BTreeSet<_> = ids.into_iter().filter(|(_, id)| is_id(id)).collect();
        let lookup = async |(kind, id): (ObjectKind, String)| {
            let parts = [realm, &id];
            let (call, name_key) = match kind {
                ObjectKind::User => (ApiCall::new(&user::SHOW, &parts), "user_name"),
                ObjectKind::Group => (ApiCall::new(&group::SHOW, &parts), "full_name"),
                ObjectKind::Client => (ApiCall::new(&client::SHOW, &parts), "client_name"),
            };
            let name = format_cell(&operator.call(call).await.ok()?, name_key);
            Some((id, name)).filter(|(_, name)| name != "-")
        };
        let resolved =
            stream::iter(ids).map(lookup).buffer_unordered(MAX_PARALLEL).filter_map(async |resolved| resolved);
        Self(resolved.collect().await)
    }

    /// Returns the name, or the ID itself if the name is unknown.
    pub(super) fn name_or_id<'a>(&'a self, id: &'a str) -> &'a str {
        self.0.get(id).map_or(id, String::as_str)
    }
}
