//! `/account/applications`: the clients that have access to a user's account, and the clients that the user registered.

mod create;
mod end;
mod metadata;
mod one;
mod renew;
mod show;
mod withdraw;

#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Read, Stored, TxDecision};
use woad_http::page::PageFault;
use woad_http::{Route, Services};
use woad_identity::ClientId;
use woad_identity::client::Clients;
use woad_identity::client::registration::{self, Managed, RegistrationError};
use woad_ui::address;
use woad_ui::error::PageError;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

/// The page from which all other pages of this section are reached.
const PATH: &str = "/account/applications";

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get(PATH, show::show),
        Route::post("/account/applications/withdraw", withdraw::submit),
        Route::get(create::PATH, create::show),
        Route::post(create::PATH, create::submit),
        Route::get("/account/applications/own/{id}", one::show),
        Route::post("/account/applications/own/{id}", one::submit),
        Route::post("/account/applications/own/{id}/secret", renew::submit),
        Route::post("/account/applications/own/{id}/delete", end::submit),
    ]
}

/// Returns the URL of the page for one of the user's own clients.
fn href(id: &ClientId) -> String {
    address::below("/account/applications/own", id.as_str())
}

/// Returns the CSRF token for a page's forms.
fn csrf(shell: &Shell) -> String {
    shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default()
}

/// Parses the client ID from the path.
fn named(visitor: &Visitor) -> Result<ClientId, PageError> {
    ClientId::parse(visitor.path(0)).map_err(|_| visitor.visit.fail(PageFault::NotFound))
}

/// Loads a client, provided that the caller may manage it.
fn look(
    visitor: &Visitor,
    read: &impl Read,
    id: &ClientId,
) -> Result<Result<Stored<Clients>, RegistrationError>, Abort> {
    registration::look(read, visitor.realm(), Managed { id, token: None }, &visitor.caller)
}

/// Converts an error that was not caused by form input to an error page.
fn refused(visitor: &Visitor, error: &RegistrationError) -> PageError {
    let fault = match error {
        RegistrationError::NotOwner | RegistrationError::Unproved => PageFault::NotFound,
        RegistrationError::TooOften { .. } => PageFault::Throttled,
        _ => PageFault::Forbidden,
    };
    visitor.visit.fail(fault)
}

/// Ends a transaction with `answer`, without writing.
#[expect(clippy::unnecessary_wraps, reason = "returns the result type that a transaction closure needs")]
fn unchanged<T>(answer: T) -> Result<TxDecision<T>, Abort> {
    Ok(TxDecision::NoWrite(answer))
}
