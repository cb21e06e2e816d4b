//! SCIM at `/scim` as INDIGO IAM speaks it, for clients that were written for it. What differs from the standard, which is at
//! `/scim/v2`:
//!
//! - `PATCH` of a person has `operations` whose `value` is a part of a person; `path` is ignored. `PATCH` of a group changes
//!   members alone.
//! - Everybody has one e-mail address, and `displayName` is the user name. Groups never list their members: `/members` does.
//! - Certificates, SSH keys and accounts elsewhere can be written, in INDIGO IAM's extension.
//! - A list takes `filters`, one comparison.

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

/// Resources of a page, if none says how many.
const USUAL: i64 = 100;

/// Every route, with what it requires.
#[must_use]
pub fn routes() -> Routes<Services> {
    let all = groups::operations(users::operations(Operations::default()));
    all.with(&Operation::get("/scim/Me", "Oneself").scim(), me::read)
        .with(&Operation::patch("/scim/Me", "Changes something of oneself").scim(), me::patch)
        .into_routes("/scim/openapi.json", "Woad: SCIM as INDIGO IAM speaks it")
}

/// The parameters of the query that name a page.
const PAGE: &[&str] = &["count", "startIndex"];

/// The part of a list that a request asks for.
fn page(call: &MemberCall) -> Result<Page, IamError> {
    Page::lenient(call, USUAL)
}

/// What an operation of a PATCH does. Some clients write it with a capital.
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
