//! User account endpoints, one path per file.

mod attributes;
mod authorities;
mod end_time;
mod find;
mod groups;
mod labels;
mod linking;
mod managed_groups;
mod me;
mod search;

use raft_store_core::{Read, Stored};
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_identity::step::Stop;
use woad_identity::user::Users;

use crate::fields::no_account;
use crate::operation::{MemberCall, Operation, Operations};

pub(crate) fn operations(all: Operations) -> Operations {
    [authorities::operations, attributes::operations, labels::operations, groups::operations]
        .into_iter()
        .chain([managed_groups::operations, search::operations, find::operations, linking::operations])
        .fold(all, |all, more| more(all))
        .with(&Operation::get("/iam/me/authorities", "List your own authorities"), me::authorities)
        .with(&Operation::put("/iam/account/{id}/endTime", "Set an account's end time"), end_time::set)
}

/// Loads a user, if the caller has this permission.
fn existing(call: &MemberCall, read: &impl Read, right: Right, id: UserId) -> Result<Stored<Users>, Stop<IamError>> {
    Ok(call.see(read, right)?.user(id)?.ok_or_else(|| no_account(&id.to_string()))?)
}
