//! `POST /applications/{id}/owners`: adds or removes an owner of a client.

use axum::response::Response;
use raft_store_core::{Abort, Stored, Tx, TxDecision};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_identity::client::registration::{self, MAX_CLIENTS_OF_PERSON, MAX_OWNERS, OwnerError};
use woad_identity::text::trimmed;
use woad_identity::user::Users;
use woad_identity::{Decided, UserId};
use woad_ui::error::PageError;
use woad_ui::outcome::Outcome;
use woad_ui::visitor::Visitor;

use super::{gone, href, named};

/// The form field with a username or an email address.
const PERSON: &str = "person";
/// The form field with the ID of the owner to remove.
const REMOVE: &str = "remove";
/// The form field with the ID of a removed owner to restore.
const AGAIN: &str = "again-id";

/// Finds a user by username, or by an email address that only one user has.
fn somebody(visitor: &Visitor, tx: &Tx<'_>, text: &str) -> Result<Option<Stored<Users>>, Abort> {
    let seen = visitor.see(tx, Right::ManageClients)?;
    if let Some(found) = seen.user_by_name(text)? {
        return Ok(Some(found));
    }
    let mut found = seen.users_by_email(text)?;
    Ok(if found.len() == 1 { found.pop() } else { None })
}

fn called(person: &Stored<Users>) -> String {
    match person.row.display_name.as_str() {
        "" => person.row.user_name.clone(),
        name => name.to_owned(),
    }
}

/// Adds, removes or restores an owner.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id, form) = (visitor.lang(), named(&visitor)?, visitor.form());
    let (back, at) = (href(&id, ""), href(&id, "/owners"));
    let by_id = |field: &str| form.get(field).and_then(|id| UserId::parse(id).ok());
    if let Some(person) = by_id(REMOVE) {
        let done = visitor.transact(|tx| registration::remove_owner(tx, visitor.realm(), &id, person, &visitor.caller));
        done.await?.map_err(|_| gone(&visitor))?;
        let outcome = Outcome::good(lang.text("applications-owner-removed"));
        return visitor.tell(&back, outcome.with_undo(at, &[(AGAIN, &person.to_string())])).await;
    }
    let (again, text) = (by_id(AGAIN), trimmed(form.get(PERSON).unwrap_or_default()));
    let add = |tx: &mut Tx<'_>| -> Decided<(UserId, String), OwnerError> {
        let found = match again {
            Some(person) => visitor.see(tx, Right::ManageClients)?.user(person)?,
            None => somebody(&visitor, tx, text)?,
        };
        let Some(person) = found else { return Ok(TxDecision::NoWrite(Err(OwnerError::NoSuchUser))) };
        let done = registration::add_owner(tx, visitor.realm(), &id, person.key.1, &visitor.caller)?;
        Ok(done.map(|done| done.map(|()| (person.key.1, called(&person)))))
    };
    let outcome = match visitor.transact(add).await? {
        Ok((person, name)) => {
            let words = lang.with("applications-owner-added", "name", name);
            Outcome::good(words).with_undo(at, &[(REMOVE, &person.to_string())])
        }
        Err(OwnerError::NoSuchClient(_)) => return Err(gone(&visitor)),
        Err(OwnerError::NoSuchUser) => Outcome::bad(lang.with("applications-owner-unknown", "text", text)),
        Err(OwnerError::TooManyOwners) => Outcome::bad(lang.with("applications-owners-many", "count", MAX_OWNERS)),
        Err(OwnerError::TooManyClients) => {
            Outcome::bad(lang.with("applications-owner-has-many", "count", MAX_CLIENTS_OF_PERSON))
        }
        Err(OwnerError::TooEarly) => Outcome::bad(lang.text("applications-owners-early")),
    };
    visitor.tell(&back, outcome).await
}
