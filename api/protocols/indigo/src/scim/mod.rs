//! INDIGO IAM's dialect of SCIM at `/scim`, for clients that were written for it. It differs from standard SCIM, which
//! is at `/scim/v2`, as follows:
//!
//! - `PATCH` of a user has `operations` whose `value` is a partial user, and `path` is ignored. `PATCH` of a group
//!   changes only its members.
//! - Every user has exactly one email address, and `displayName` is the user name. Groups never list their members:
//!   `/members` does.
//! - Certificates, SSH keys and linked accounts are writable, in INDIGO IAM's extension.
//! - A list accepts `filters`, with a single comparison.

mod discovery;
mod filters;
mod groups;
mod me;
mod projection;
mod users;

#[cfg(test)]
mod tests;

use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::{IamError, Routes, Services};

use crate::operation::{AuthenticatedCall, Operation, OperationTable, PageRange};

/// The page size if the request specifies none.
const DEFAULT_PAGE_SIZE: i64 = 100;

/// Returns all routes, each with its requirement.
#[must_use]
pub fn routes() -> Routes<Services> {
    let table = groups::add_operations(users::add_operations(OperationTable::default()));
    discovery::add_operations(table)
        .with(&Operation::get("/scim/Me", "Get your own user record").scim(), me::show)
        .with(&Operation::patch("/scim/Me", "Update your own user record").scim(), me::patch)
        .into_routes("/scim/openapi.json", "Woad: INDIGO IAM SCIM API")
}

/// The query parameters that select a page.
const PAGE_PARAMS: &[&str] = &["count", "startIndex"];

/// Parses the paging parameters of a request.
fn parse_page(call: &AuthenticatedCall) -> Result<PageRange, IamError> {
    PageRange::parse_lenient(call, DEFAULT_PAGE_SIZE)
}

/// The action of a PATCH operation. Some clients capitalize it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "Op")]
enum PatchOp {
    #[serde(alias = "Add")]
    Add,
    #[serde(alias = "Remove")]
    Remove,
    #[serde(alias = "Replace")]
    Replace,
}
