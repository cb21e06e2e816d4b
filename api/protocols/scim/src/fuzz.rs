//! Entry points for the fuzz targets in `tests/fuzz`. Not part of the crate's public interface.

use http::HeaderMap;
use serde_json::{Map, Value};
use woad_scim_resources::filter::{self, Filter};
use woad_scim_resources::list::ListQuery;
use woad_scim_resources::path;
use woad_scim_resources::schema::{GROUPS, ResourceType, USERS};

use crate::etag::Preconditions;
use crate::ignored_attributes::IgnoredAttributes;
use crate::{input, json, patch};

/// The maximum size of a filter in bytes.
pub const MAX_FILTER_BYTES: usize = woad_scim_resources::limits::MAX_FILTER_BYTES;

/// A SCIM resource type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FuzzResourceType {
    /// A user.
    User,
    /// A group.
    Group,
}

impl FuzzResourceType {
    fn kind(self) -> &'static ResourceType {
        match self {
            Self::User => &USERS,
            Self::Group => &GROUPS,
        }
    }
}

/// Parses a filter and formats it again.
#[must_use]
pub fn reformat_filter(text: &str) -> Option<String> {
    filter::parse(text).ok().map(|syntax| syntax.to_string())
}

/// Returns whether the filter matches a resource; `None` if it is not a valid filter for this type.
#[must_use]
pub fn filter_matches(resource_type: FuzzResourceType, text: &str, resource: &Map<String, Value>) -> Option<bool> {
    let filter = Filter::resolve(&filter::parse(text).ok()?, resource_type.kind()).ok()?;
    Some(filter.matches(resource))
}

/// Parses a body as a resource of this type.
///
/// # Errors
/// The reason why the body was rejected.
pub fn parse_resource(resource_type: FuzzResourceType, body: &[u8]) -> Result<Map<String, Value>, String> {
    let body = json::parse(body).map_err(|error| error.to_string())?;
    input::parse_resource(resource_type.kind(), body, &mut IgnoredAttributes::default())
        .map_err(|error| error.to_string())
}

/// Applies a PATCH body to a resource, and returns the result.
///
/// # Errors
/// The reason why the PATCH was rejected.
pub fn apply_patch(
    resource_type: FuzzResourceType,
    body: &[u8],
    mut resource: Map<String, Value>,
) -> Result<Map<String, Value>, String> {
    let body = json::parse(body).map_err(|error| error.to_string())?;
    let operations = patch::parse(resource_type.kind(), body, &mut IgnoredAttributes::default())
        .map_err(|error| error.to_string())?;
    patch::apply(operations, &mut resource).map_err(|error| error.to_string())?;
    Ok(resource)
}

/// Lists the names of the attributes that no client may write.
#[must_use]
pub fn read_only_attributes(resource_type: FuzzResourceType) -> Vec<&'static str> {
    resource_type
        .kind()
        .attributes()
        .filter(|attribute| attribute.is_read_only())
        .map(|attribute| attribute.name)
        .collect()
}

/// Returns whether a path resolves to an attribute.
#[must_use]
pub fn is_attribute_path(resource_type: FuzzResourceType, text: &str) -> bool {
    path::resolve(resource_type.kind(), text).is_ok()
}

/// Returns whether a `.search` body is valid.
#[must_use]
pub fn is_valid_search(body: &[u8]) -> bool {
    json::parse(body).is_ok_and(|body| ListQuery::from_body(body).is_ok())
}

/// Returns whether a request's preconditions allow changing this revision; `None` if they are malformed.
#[must_use]
pub fn check_preconditions(headers: &HeaderMap, revision: u64) -> Option<bool> {
    Preconditions::from_headers(headers)
        .ok()
        .map(|conditions| conditions.allows_change(raft_store_core::Revision(revision)))
}
