//! `/iam/api/clients/{client}/owners`: the users who own a client.

use axum::Json;
use raft_store_core::{Abort, Read};
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::client::registration;
use woad_identity::step::Step;
use woad_identity::{ClientId, UserId};

use super::named;
use crate::fields::no_account;
use crate::objects::{PersonObject, Shown};
use crate::operation::{Call, Empty, ListOf, MemberCall, Operation, Operations, Page, USUAL, each};

const PATH: &str = "/iam/api/clients/{client}/owners";
const ONE: &str = "/iam/api/clients/{client}/owners/{account}";

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(PATH, "List a client's owners").query(&["count", "startIndex"]), list)
        .with(&Operation::post(ONE, "Add an owner to a client"), add)
        .with(&Operation::delete(ONE, "Remove an owner from a client"), remove)
}

/// Returns whether the caller may read users. Client administrators may not, and could otherwise read any user by
/// making them an owner.
fn sees_people(call: &MemberCall, read: &impl Read) -> Result<bool, Abort> {
    match call.may(read, Right::ReadPeople) {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}

async fn list(call: Call) -> Result<Json<ListOf<PersonObject>>, IamError> {
    let page = Page::lenient(&call, USUAL)?;
    // A client that does not exist has an empty list of owners, as in INDIGO IAM.
    let client = ClientId::parse(call.parameter(0)).ok();
    let owners = call.read(|view| {
        let seen = call.see(view, Right::ReadClients)?;
        let owners = client.as_ref().map(|client| seen.owners(client)).transpose()?.unwrap_or_default();
        let shown = Shown::new(seen, &call.realm.row);
        let (total, owners) = page.of_all(owners);
        let whole = sees_people(&call, view)?;
        let one = |id| -> Result<Option<PersonObject>, Abort> {
            let Some(person) = seen.user(id)? else { return Ok(None) };
            Ok(Some(if whole { shown.person(&person)? } else { shown.named_person(&person)? }))
        };
        Ok(page.list(total, each(owners, one)?))
    });
    owners.await.map(Json)
}

async fn change(call: &Call, given: bool) -> Result<(), IamError> {
    let done = call.transact(|tx| {
        let (id, text) = (named(call, tx, Right::ManageClients)?.key.1, call.parameter(1));
        let person = UserId::parse(text).map_err(|_| no_account(text))?;
        if call.see(tx, Right::ManageClients)?.user(person)?.is_none() {
            return Err(no_account(text).into());
        }
        let realm = call.realm_id();
        if given {
            registration::add_owner(tx, realm, &id, person, &call.caller).step()?;
        } else {
            registration::remove_owner(tx, realm, &id, person, &call.caller).step()?;
        }
        Ok(())
    });
    done.await.map(drop)
}

async fn add(call: Call) -> Result<Empty<201>, IamError> {
    change(&call, true).await.map(|()| Empty)
}

async fn remove(call: Call) -> Result<(), IamError> {
    change(&call, false).await
}
