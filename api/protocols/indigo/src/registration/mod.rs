//! `/registration`: INDIGO IAM's endpoints for submitting registration requests and deciding on them.
//!
//! These endpoints do not reveal to anonymous callers who has an account. That information is sent only to the email
//! address.

mod apply;
mod available;
mod config;
mod confirm;
mod decide;
mod list;
mod view;

#[cfg(test)]
mod tests;

use crate::operation::{Operation, Operations};

pub(crate) fn operations(all: Operations) -> Operations {
    let (get, post) = (Operation::get, Operation::post);
    let approve = post("/registration/approve/{uuid}", "Approve a registration request");
    let reject = post("/registration/reject/{uuid}", "Reject a registration request");
    all.with(&get("/registration/list", "Registrations").query(&["status"]), list::every)
        .with(&get("/registration/list/pending", "List pending registration requests"), list::pending)
        .with(&approve, decide::approve)
        .with(&reject.query(&["motivation", "doNotSendEmail"]), decide::reject)
        .anybody(&post("/registration/create", "Submit a registration request"), apply::create)
        .anybody(&get("/registration/verify/{token}", "Redirect to the page of a confirmation link"), confirm::show)
        .anybody(&post("/registration/verify", "Confirm a registration request").query(&["token"]), confirm::confirm)
        .anybody(&get("/registration/submitted", "Redirect to the page shown after registration"), confirm::submitted)
        .anybody(&get("/registration/username-available/{name}", "Check whether a user name is available"), available::name)
        .anybody(&get("/registration/email-available/{email}", "Check whether an email address is available"), available::email)
        .public(&get("/registration/config", "Get the configuration of the registration form"), config::show)
}
