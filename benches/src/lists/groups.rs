//! Groups with a hundred members each, made over SCIM.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use anyhow::Context as _;
use bytes::Bytes;
use http::{Response, StatusCode};
use serde_json::{Value, json};

use crate::load::{self, Ask, Call, Work};
use crate::scim::listed;

/// Where groups are.
pub(crate) const GROUPS: &str = "/scim/v2/Groups";
/// Members of each.
pub(crate) const MEMBERS: usize = 100;
/// Groups that are made at the same time.
const IN_FLIGHT: usize = 16;
/// Groups of the person who is in many.
const MANY: usize = 200;

/// The groups that there are.
#[derive(Default)]
pub(crate) struct Groups {
    /// Their ids, without those of the person who is in many.
    pub(crate) ids: RefCell<Vec<String>>,
}

/// Makes groups. Each takes two requests: one finds people by their place among all user names, one makes a group of them.
struct Make<'a> {
    groups: &'a Groups,
    next: Cell<usize>,
    end: usize,
    /// What a worker does next.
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

/// The ids in a list.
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
    /// Makes groups until there are so many.
    pub(crate) async fn load(&self, call: &Call, count: usize) -> anyhow::Result<()> {
        let next = Cell::new(self.ids.borrow().len());
        let make = Make { groups: self, next, end: count, posts: RefCell::default() };
        load::run(call, IN_FLIGHT, &make).await?;
        Ok(())
    }

    /// Puts somebody into so many groups of their own, and gives their id.
    pub(crate) async fn busy_person(call: &Call) -> anyhow::Result<String> {
        let first = call.answer(0, &Ask::get(listed("sortBy=userName&attributes=userName"))).await?;
        let person = ids(&serde_json::from_slice(first.body())?).into_iter().next().context("nobody is there")?;
        let posts = (0..MANY).map(|number| post(&format!("own-{number}"), std::slice::from_ref(&person))).collect();
        load::run(call, IN_FLIGHT, &load::Once::new(posts, StatusCode::CREATED)).await?;
        Ok(person.as_str().unwrap_or_default().to_owned())
    }
}
