//! `/account/applications`: which applications can use somebody's account, and those that they registered themselves.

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

/// The page from which all others of this part are reached.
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

/// Where an application of one's own is.
fn href(id: &ClientId) -> String {
    address::below("/account/applications/own", id.as_str())
}

/// The proof for the forms of a page.
fn csrf(shell: &Shell) -> String {
    shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default()
}

/// The application that the address names.
fn named(visitor: &Visitor) -> Result<ClientId, PageError> {
    ClientId::parse(visitor.path(0)).map_err(|_| visitor.visit.fail(PageFault::NotFound))
}

/// An application, if it is the visitor's to manage.
fn look(
    visitor: &Visitor,
    read: &impl Read,
    id: &ClientId,
) -> Result<Result<Stored<Clients>, RegistrationError>, Abort> {
    registration::look(read, visitor.realm(), Managed { id, token: None }, &visitor.caller)
}

/// What becomes of a step that was refused for another reason than what somebody typed.
fn refused(visitor: &Visitor, error: &RegistrationError) -> PageError {
    let fault = match error {
        RegistrationError::NotOwner | RegistrationError::Unproved => PageFault::NotFound,
        RegistrationError::TooOften { .. } => PageFault::Throttled,
        _ => PageFault::Forbidden,
    };
    visitor.visit.fail(fault)
}

/// Nothing is written, and this is the answer.
#[expect(clippy::unnecessary_wraps, reason = "what a transaction answers may be an error")]
fn unchanged<T>(answer: T) -> Result<TxDecision<T>, Abort> {
    Ok(TxDecision::NoWrite(answer))
}
