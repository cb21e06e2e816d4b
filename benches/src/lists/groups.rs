//! Creates groups of a hundred members each over SCIM.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use anyhow::Context as _;
use bytes::Bytes;
use http::{Response, StatusCode};
use serde_json::{Value, json};

use crate::load::{self, Ask, Call, Work};
use crate::scim::listed;

pub(crate) const GROUPS: &str = "/scim/v2/Groups";
pub(crate) const MEMBERS: usize = 100;
/// The number of groups created concurrently.
const IN_FLIGHT: usize = 16;
/// The number of groups of the user who is in many groups.
const MANY: usize = 200;

/// The groups that have been created.
#[derive(Default)]
pub(crate) struct Groups {
    /// The groups' IDs, excluding the extra groups of the user who is in many.
    pub(crate) ids: RefCell<Vec<String>>,
}

/// Creates groups. Each takes two requests: one lists users by their position in user name order, and one creates a
/// group of them.
struct Make<'a> {
    groups: &'a Groups,
    next: Cell<usize>,
    end: usize,
    /// The create request that each worker sends next.
    posts: RefCell<BTreeMap<usize, Ask>>,
}

fn post(name: &str, members: &[Value]) -> Ask {
    let body = json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group"],
        "displayName": name,
        "members": members.iter().map(|id| json!({ "value": id })).collect::<Vec<_>>(),
    });
    Ask::post(GROUPS, Bytes::from(body.to_string()))
}

/// Returns the IDs in a list response.
fn ids(list: &Value) -> Vec<Value> {
    let all = list.get("Resources").and_then(Value::as_array);
    all.into_iter().flatten().filter_map(|one| one.get("id").cloned()).collect()
}

impl Work for Make<'_> {
    fn next(&self, worker: usize) -> Option<Ask> {
        if let Some(post) = self.posts.borrow_mut().remove(&worker) {
            return Some(post);
        }
        let number = self.next.replace(self.next.get() + 1);
        let first = number * MEMBERS + 1;
        let page = Ask::get(listed(&format!("sortBy=userName&attributes=userName&startIndex={first}")));
        (number < self.end).then_some(page)
    }

    fn accept(&self, worker: usize, answer: &Response<Bytes>) -> bool {
        let Ok(body) = serde_json::from_slice::<Value>(answer.body()) else { return false };
        match answer.status() {
            StatusCode::OK => {
                let members = ids(&body);
                let name = members.first().and_then(Value::as_str).unwrap_or_default();
                self.posts.borrow_mut().insert(worker, post(&format!("group-{name}"), &members));
                members.len() == MEMBERS
            }
            StatusCode::CREATED => {
                self.groups.ids.borrow_mut().extend(body.get("id").and_then(Value::as_str).map(str::to_owned));
                true
            }
            _ => false,
        }
    }
}

impl Groups {
    /// Creates groups until there are `count`.
    pub(crate) async fn load(&self, call: &Call, count: usize) -> anyhow::Result<()> {
        let next = Cell::new(self.ids.borrow().len());
        let make = Make { groups: self, next, end: count, posts: RefCell::default() };
        load::run(call, IN_FLIGHT, &make).await?;
        Ok(())
    }

    /// Adds one user to many new groups with no other members, and returns the user's ID.
    pub(crate) async fn busy_person(call: &Call) -> anyhow::Result<String> {
        let first = call.answer(0, &Ask::get(listed("sortBy=userName&attributes=userName"))).await?;
        let person = ids(&serde_json::from_slice(first.body())?).into_iter().next().context("there are no users")?;
        let posts = (0..MANY).map(|number| post(&format!("own-{number}"), std::slice::from_ref(&person))).collect();
        load::run(call, IN_FLIGHT, &load::Once::new(posts, StatusCode::CREATED)).await?;
        Ok(person.as_str().unwrap_or_default().to_owned())
    }
}
