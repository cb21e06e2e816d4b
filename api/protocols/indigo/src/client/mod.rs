//! Client endpoints, one path per file.

mod all;
mod body;
mod of_person;
mod one;
mod owners;
mod search;
mod secret;
mod status;
mod view;

#[cfg(test)]
mod owners_test;
#[cfg(test)]
mod shapes_test;

use raft_store_core::{Read, Stored};
use woad_http::IamError;
use woad_identity::ClientId;
use woad_identity::access::Right;
use woad_identity::client::Clients;
use woad_identity::step::Stop;

use crate::operation::{MemberCall, Operations};

const ONE: &str = "/iam/api/clients/{client}";

pub(crate) fn operations(all: Operations) -> Operations {
    [all::operations, one::operations, secret::operations, status::operations, owners::operations]
        .into_iter()
        .chain([search::operations, of_person::operations])
        .fold(all, |all, more| more(all))
}

/// Loads the client in the path, if the caller has this permission.
fn named(call: &MemberCall, read: &impl Read, right: Right) -> Result<Stored<Clients>, Stop<IamError>> {
    let (seen, text) = (call.see(read, right)?, call.parameter(0));
    let unknown = || IamError::not_found(format!("Client not found for clientId: {text}"));
    let id = ClientId::parse(text).map_err(|_| unknown())?;
    Ok(seen.client(&id)?.ok_or_else(unknown)?)
}
