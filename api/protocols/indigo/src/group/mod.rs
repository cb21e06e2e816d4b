//! Group endpoints, one path per file.

mod attributes;
mod change;
mod find;
mod labels;
mod managers;
mod search;

use raft_store_core::{Read, Stored};
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::group::Groups;
use woad_identity::step::Stop;

use crate::fields::no_group;
use crate::operation::{MemberCall, Operations};

pub(crate) fn operations(all: Operations) -> Operations {
    [change::operations, attributes::operations, labels::operations, managers::operations]
        .into_iter()
        .chain([search::operations, find::operations])
        .fold(all, |all, more| more(all))
}

/// Loads a group, if the caller has this permission.
fn existing(call: &MemberCall, read: &impl Read, right: Right, id: GroupId) -> Result<Stored<Groups>, Stop<IamError>> {
    Ok(call.see(read, right)?.group(id)?.ok_or_else(|| no_group(&id.to_string()))?)
}
