//! `/registration`: people apply for an account, and others decide, in INDIGO IAM's words.
//!
//! Strangers don't learn here who is a member: what tells it goes to the e-mail address alone.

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
    let approve = post("/registration/approve/{uuid}", "Gives an applicant an account");
    let reject = post("/registration/reject/{uuid}", "Gives an applicant no account");
    all.with(&get("/registration/list", "Registrations").query(&["status"]), list::every)
        .with(&get("/registration/list/pending", "Registrations that wait for a decision"), list::pending)
        .with(&approve, decide::approve)
        .with(&reject.query(&["motivation", "doNotSendEmail"]), decide::reject)
        .anybody(&post("/registration/create", "Applies for an account"), apply::create)
        .anybody(&get("/registration/verify/{token}", "The page of the mailed link"), confirm::show)
        .anybody(&post("/registration/verify", "Confirms a registration").query(&["token"]), confirm::confirm)
        .anybody(&get("/registration/submitted", "What comes after a registration"), confirm::submitted)
        .anybody(&get("/registration/username-available/{name}", "Whether a user name is free"), available::name)
        .anybody(&get("/registration/email-available/{email}", "Whether an e-mail address is free"), available::email)
        .public(&get("/registration/config", "What the registration form asks for"), config::show)
}
