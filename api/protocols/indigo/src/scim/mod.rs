//! INDIGO IAM's dialect of SCIM at `/scim`, for clients that were written for it. It differs from standard SCIM, which
//! is at `/scim/v2`, as follows:
//!
//! - `PATCH` of a user has `operations` whose `value` is a partial user, and `path` is ignored. `PATCH` of a group
//!   changes only its members.
//! - Every user has exactly one email address, and `displayName` is the user name. Groups never list their members:
//!   `/members` does.
//! - Certificates, SSH keys and linked accounts are writable, in INDIGO IAM's extension.
//! - A list accepts `filters`, with a single comparison.

mod filters;
mod groups;
mod me;
mod project;
mod users;

#[cfg(test)]
mod tests;

use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::{IamError, Routes, Services};

use crate::operation::{MemberCall, Operation, Operations, Page};

/// The page size if the request specifies none.
const USUAL: i64 = 100;

/// Returns all routes, each with its requirement.
#[must_use]
pub fn routes() -> Routes<Services> {
    let all = groups::operations(users::operations(Operations::default()));
    all.with(&Operation::get("/scim/Me", "Oneself").scim(), me::read)
        .with(&Operation::patch("/scim/Me", "Update your own user record").scim(), me::patch)
        .into_routes("/scim/openapi.json", "Woad: INDIGO IAM SCIM API")
}

/// The query parameters that select a page.
const PAGE: &[&str] = &["count", "startIndex"];

/// Parses the paging parameters of a request.
fn page(call: &MemberCall) -> Result<Page, IamError> {
    Page::lenient(call, USUAL)
}

/// The action of a PATCH operation. Some clients capitalize it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
enum Op {
    #[serde(alias = "Add")]
    Add,
    #[serde(alias = "Remove")]
    Remove,
    #[serde(alias = "Replace")]
    Replace,
}
