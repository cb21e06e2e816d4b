//! Renders records as SCIM resources. Related records (groups, members and their names) are read only if the response
//! needs them.

mod authorities;
mod group;
mod related;
mod user;

use std::cell::Cell;

use raft_store_core::{Revision, View};
use serde_json::{Map, Value, json};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use woad_identity::UserId;
use woad_identity::access::ReadAccess;

use crate::limits::{MAX_MEMBERS, MAX_MEMBERSHIPS_SCANNED};
use crate::path::AttributeSlot;
use crate::schema::ResourceType;

pub use group::{member_name, render_group_fields};
pub use related::RelatedData;
pub use user::render_user_fields;

/// A resource has more members or groups than one response may return or scan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TooManyMembersError {
    /// This resource has too many on its own.
    #[error("the group has more than 10000 members: list them as Users with a filter on groups.value and a cursor")]
    InResource,
    /// This resource and those before it in the response have too many in total.
    #[error("too many memberships to scan: filter or sort by another attribute, or by a single group or member")]
    BudgetExhausted,
}

/// A rendered resource, before the projection is applied.
pub struct RenderedResource {
    /// The resource's attributes.
    pub body: Map<String, Value>,
    /// The revision at which the resource or its memberships last changed.
    pub revision: Revision,
}

/// Renders the records of one realm as resources, reading from a single view.
pub struct Renderer<'a> {
    access: ReadAccess<'a, View<'a>>,
    base_url: &'a str,
    related_data: RelatedData,
    /// The top-level attributes and extensions to render; `None` for all. Cheap attributes are always rendered.
    selected_attributes: Option<Vec<&'static str>>,
    /// The number of group members and user groups that this response may still read.
    budget: Cell<usize>,
}

impl<'a> Renderer<'a> {
    /// Creates a renderer for a single resource, which may read any number of members or groups.
    #[must_use]
    pub const fn new(access: ReadAccess<'a, View<'a>>, base: &'a str, required_data: RelatedData) -> Self {
        Self {
            access,
            base_url: base,
            related_data: required_data,
            selected_attributes: None,
            budget: Cell::new(usize::MAX),
        }
    }

    /// Creates a renderer for a page of a list.
    pub(crate) fn for_page(access: ReadAccess<'a, View<'a>>, base: &'a str, required_data: RelatedData) -> Self {
        Self { budget: Cell::new(MAX_MEMBERS), ..Self::new(access, base, required_data) }
    }

    /// Creates a renderer for a filter or sort order that reads these attributes of many resources.
    pub(crate) fn for_scan(access: ReadAccess<'a, View<'a>>, base: &'a str, slots: &[AttributeSlot]) -> Self {
        let top_level_name = |slot: &AttributeSlot| slot.extension.unwrap_or(slot.attribute.name);
        let attribute_names = Some(slots.iter().map(top_level_name).collect());
        let budget = Cell::new(MAX_MEMBERSHIPS_SCANNED);
        Self { selected_attributes: attribute_names, budget, ..Self::new(access, base, RelatedData::from_slots(slots)) }
    }

    /// Reads only these users among a group's members, because the filter refers to no others.
    pub(crate) fn with_members(self, users: Vec<UserId>) -> Self {
        Self { related_data: self.related_data.with_members(users), ..self }
    }

    fn includes(&self, name: &str) -> bool {
        self.selected_attributes.as_ref().is_none_or(|only| only.contains(&name))
    }

    /// Deducts `count` members or groups from the budget.
    fn spend_budget(&self, count: usize) -> Result<(), TooManyMembersError> {
        match self.budget.get().checked_sub(count) {
            Some(rest) => {
                self.budget.set(rest);
                Ok(())
            }
            None => Err(TooManyMembersError::BudgetExhausted),
        }
    }

    fn render_meta(
        &self,
        kind: &ResourceType,
        id: &str,
        created_ms: u64,
        modified_ms: u64,
        revision: Revision,
    ) -> Value {
        json!({
            "resourceType": kind.name,
            "created": format_timestamp(created_ms),
            "lastModified": format_timestamp(modified_ms),
            "location": self.location(kind, id),
            "version": format_etag(revision),
        })
    }

    fn location(&self, kind: &ResourceType, id: &str) -> String {
        location(self.base_url, kind, id)
    }
}

/// Returns a resource's URI.
#[must_use]
pub fn location(base: &str, kind: &ResourceType, id: &str) -> String {
    format!("{base}{}/{id}", kind.endpoint)
}

/// Formats the entity tag of a resource that last changed at this revision (RFC 7644 §3.14).
#[must_use]
pub fn format_etag(revision: Revision) -> String {
    format!("W/\"{}\"", revision.0)
}

/// Formats cluster time as an RFC 3339 timestamp.
fn format_timestamp(ms: u64) -> String {
    let nanos = i128::from(ms) * 1_000_000;
    // Formatting fails only after the year 9999, which the bounded cluster time never reaches.
    let time = OffsetDateTime::from_unix_timestamp_nanos(nanos).unwrap_or(OffsetDateTime::UNIX_EPOCH);
    time.format(&Rfc3339).unwrap_or_default()
}

/// Inserts a string unless it is empty.
fn insert_string(out: &mut Map<String, Value>, name: &str, text: &str) {
    if !text.is_empty() {
        out.insert(name.to_owned(), text.into());
    }
}

/// Inserts a list unless it is empty.
fn insert_list(out: &mut Map<String, Value>, name: &str, values: Vec<Value>) {
    if !values.is_empty() {
        out.insert(name.to_owned(), values.into());
    }
}

/// Inserts an object unless it is empty.
fn insert_object(out: &mut Map<String, Value>, name: &str, fields: Map<String, Value>) {
    if !fields.is_empty() {
        out.insert(name.to_owned(), fields.into());
    }
}
