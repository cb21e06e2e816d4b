//! Creates groups of a hundred members each over SCIM.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use anyhow::Context as _;
use bytes::Bytes;
use http::{Response, StatusCode};
use serde_json::{Value, json};

use crate::load::{self, LoadTarget, RequestSpec, Workload};
use crate::scim::list_path;

pub(crate) const GROUPS_PATH: &str = "/scim/v2/Groups";
pub(crate) const MEMBERS_PER_GROUP: usize = 100;
/// The number of groups created concurrently.
const IN_FLIGHT: usize = 8;
/// The number of groups of the user who is in many groups.
const BUSY_USER_GROUPS: usize = 200;

/// The groups that have been created.
#[derive(Default)]
pub(crate) struct CreatedGroups {
    /// The groups' IDs, excluding the extra groups of the user who is in many.
    pub(crate) ids: RefCell<Vec<String>>,
}

/// Creates groups. Each takes two requests: one lists users by their position in user name order, and one creates a
/// group of them.
struct CreateGroupsWorkload<'a> {
    groups: &'a CreatedGroups,
    next: Cell<usize>,
    end: usize,
    /// The create request that each worker sends next.
    pending_posts: RefCell<BTreeMap<usize, RequestSpec>>,
}

pub(crate) fn create_group_request(name: &str, members: &[Value]) -> RequestSpec {
    let body = json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group"],
        "displayName": name,
        "members": members.iter().map(|id| json!({ "value": id })).collect::<Vec<_>>(),
    });
    RequestSpec::post(GROUPS_PATH, Bytes::from(body.to_string()))
}

/// Returns the IDs in a list response.
pub(crate) fn resource_ids(list: &Value) -> Vec<Value> {
    let resources = list.get("Resources").and_then(Value::as_array);
    resources.into_iter().flatten().filter_map(|resource| resource.get("id").cloned()).collect()
}

impl Workload for CreateGroupsWorkload<'_> {
    fn next_request(&self, worker: usize) -> Option<RequestSpec> {
        if let Some(post) = self.pending_posts.borrow_mut().remove(&worker) {
            return Some(post);
        }
        let number = self.next.replace(self.next.get() + 1);
        let first = number * MEMBERS_PER_GROUP + 1;
        let page = RequestSpec::get(list_path(&format!("sortBy=userName&attributes=userName&startIndex={first}")));
        (number < self.end).then_some(page)
    }

    fn accept(&self, worker: usize, response: &Response<Bytes>) -> bool {
        let Ok(body) = serde_json::from_slice::<Value>(response.body()) else { return false };
        match response.status() {
            StatusCode::OK => {
                let members = resource_ids(&body);
                let name = members.first().and_then(Value::as_str).unwrap_or_default();
                self.pending_posts
                    .borrow_mut()
                    .insert(worker, create_group_request(&format!("group-{name}"), &members));
                members.len() == MEMBERS_PER_GROUP
            }
            StatusCode::CREATED => {
                self.groups.ids.borrow_mut().extend(body.get("id").and_then(Value::as_str).map(str::to_owned));
                true
            }
            _ => false,
        }
    }
}

impl CreatedGroups {
    /// Creates groups until there are `count`.
    pub(crate) async fn create_up_to(&self, target: &LoadTarget, count: usize) -> anyhow::Result<()> {
        let next = Cell::new(self.ids.borrow().len());
        let workload = CreateGroupsWorkload { groups: self, next, end: count, pending_posts: RefCell::default() };
        load::run(target, IN_FLIGHT, &workload).await?;
        Ok(())
    }

    /// Adds one user to many new groups with no other members, and returns the user's ID.
    pub(crate) async fn create_busy_user(target: &LoadTarget) -> anyhow::Result<String> {
        let first = target.send(0, &RequestSpec::get(list_path("sortBy=userName&attributes=userName"))).await?;
        let user =
            resource_ids(&serde_json::from_slice(first.body())?).into_iter().next().context("there are no users")?;
        let posts = (0..BUSY_USER_GROUPS)
            .map(|number| create_group_request(&format!("own-{number}"), std::slice::from_ref(&user)))
            .collect();
        // One at a time, because changes to the same user conflict.
        load::run(target, 1, &load::OnceWorkload::new(posts, StatusCode::CREATED)).await?;
        Ok(user.as_str().unwrap_or_default().to_owned())
    }
}
