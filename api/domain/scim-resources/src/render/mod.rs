//! Turns records into SCIM resources. Other records (groups, members, their names) are read only if the answer needs
//! them.

mod authorities;
mod group;
mod needs;
mod user;

use std::cell::Cell;

use raft_store_core::{Revision, View};
use serde_json::{Map, Value, json};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use woad_identity::UserId;
use woad_identity::access::Seen;

use crate::limits::{MAX_MEMBERS, MAX_MEMBERSHIPS_SCANNED};
use crate::path::Place;
use crate::schema::ResourceType;

pub use group::{fields as group_fields, member_name};
pub use needs::Needs;
pub use user::fields as user_fields;

/// A resource has more members or groups than can be shown, or looked at, in one answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TooManyMembers {
    /// This resource alone has too many.
    #[error("more than 10000 members: find them as Users by groups.value with a cursor")]
    OfOne,
    /// This resource and those before it in the answer have too many together.
    #[error("too many memberships to look at: filter or order by something else, or by one group or member")]
    OfAll,
}

/// A resource as it is shown, before the projection.
pub struct Shown {
    /// Its attributes.
    pub body: Map<String, Value>,
    /// When it, or its memberships, last changed.
    pub revision: Revision,
}

/// Turns records of one realm into resources, reading from one view.
pub struct Renderer<'a> {
    seen: Seen<'a, View<'a>>,
    base: &'a str,
    needs: Needs,
    /// The top-level attributes and extensions to show; `None`: all. Those that cost little are shown anyway.
    only: Option<Vec<&'static str>>,
    /// How many members of groups, and groups of users, this answer may still read.
    budget: Cell<usize>,
}

impl<'a> Renderer<'a> {
    /// For a single resource: any number of members or groups may be read.
    #[must_use]
    pub const fn new(seen: Seen<'a, View<'a>>, base: &'a str, needs: Needs) -> Self {
        Self { seen, base, needs, only: None, budget: Cell::new(usize::MAX) }
    }

    /// For a page of a list.
    pub(crate) fn of_page(seen: Seen<'a, View<'a>>, base: &'a str, needs: Needs) -> Self {
        Self { budget: Cell::new(MAX_MEMBERS), ..Self::new(seen, base, needs) }
    }

    /// For a filter or an order that looks at these attributes of many resources.
    pub(crate) fn of_places(seen: Seen<'a, View<'a>>, base: &'a str, places: &[Place]) -> Self {
        let name = |place: &Place| place.extension.unwrap_or(place.attribute.name);
        let only = Some(places.iter().map(name).collect());
        let budget = Cell::new(MAX_MEMBERSHIPS_SCANNED);
        Self { only, budget, ..Self::new(seen, base, Needs::of_places(places)) }
    }

    /// The same, but of a group's members only these users are read, because the filter asks for no others.
    pub(crate) fn with_members(self, users: Vec<UserId>) -> Self {
        Self { needs: self.needs.with_members(users), ..self }
    }

    fn wants(&self, name: &str) -> bool {
        self.only.as_ref().is_none_or(|only| only.contains(&name))
    }

    /// Takes `count` members or groups off the budget.
    fn spend(&self, count: usize) -> Result<(), TooManyMembers> {
        match self.budget.get().checked_sub(count) {
            Some(rest) => {
                self.budget.set(rest);
                Ok(())
            }
            None => Err(TooManyMembers::OfAll),
        }
    }

    fn meta(&self, kind: &ResourceType, id: &str, created_ms: u64, modified_ms: u64, revision: Revision) -> Value {
        json!({
            "resourceType": kind.name,
            "created": moment(created_ms),
            "lastModified": moment(modified_ms),
            "location": self.location(kind, id),
            "version": tag(revision),
        })
    }

    fn location(&self, kind: &ResourceType, id: &str) -> String {
        location(self.base, kind, id)
    }
}

/// A resource's URI.
#[must_use]
pub fn location(base: &str, kind: &ResourceType, id: &str) -> String {
    format!("{base}{}/{id}", kind.endpoint)
}

/// The entity tag of a resource that last changed at this revision (RFC 7644 §3.14).
#[must_use]
pub fn tag(revision: Revision) -> String {
    format!("W/\"{}\"", revision.0)
}

/// Cluster time in the format of RFC 3339.
fn moment(ms: u64) -> String {
    let nanos = i128::from(ms) * 1_000_000;
    // Only times after the year 9999 can't be formatted. Cluster time is bounded, so there are none.
    let time = OffsetDateTime::from_unix_timestamp_nanos(nanos).unwrap_or(OffsetDateTime::UNIX_EPOCH);
    time.format(&Rfc3339).unwrap_or_default()
}

/// Inserts a text that is not empty.
fn put(out: &mut Map<String, Value>, name: &str, text: &str) {
    if !text.is_empty() {
        out.insert(name.to_owned(), text.into());
    }
}

/// Inserts a list that is not empty.
fn put_all(out: &mut Map<String, Value>, name: &str, values: Vec<Value>) {
    if !values.is_empty() {
        out.insert(name.to_owned(), values.into());
    }
}

/// Inserts an object that is not empty.
fn put_fields(out: &mut Map<String, Value>, name: &str, fields: Map<String, Value>) {
    if !fields.is_empty() {
        out.insert(name.to_owned(), fields.into());
    }
}
