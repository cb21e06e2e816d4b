//! `/registration`: INDIGO IAM's endpoints for submitting registration requests and deciding on them.
//!
//! These endpoints do not reveal to anonymous callers who has an account. That information is sent only to the email
//! address.

mod approve_reject;
mod availability;
mod config;
mod confirm;
mod create;
mod list;
mod view;

#[cfg(test)]
mod tests;

use crate::operation::{Operation, OperationTable};

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    let get = Operation::get;
    let post = Operation::post;
    let approve = post("/registration/approve/{uuid}", "Approve a registration request");
    let reject = post("/registration/reject/{uuid}", "Reject a registration request");
    table
        .with(&get("/registration/list", "List registration requests").query(&["status"]), list::list_all)
        .with(&get("/registration/list/pending", "List pending registration requests"), list::list_pending)
        .with(&approve, approve_reject::approve)
        .with(&reject.query(&["motivation", "doNotSendEmail"]), approve_reject::reject)
        .with_optional_auth(&post("/registration/create", "Submit a registration request"), create::handle)
        .with_optional_auth(
            &get("/registration/verify/{token}", "Redirect to the page of a confirmation link"),
            confirm::show_link_page,
        )
        .with_optional_auth(
            &post("/registration/verify", "Confirm a registration request").query(&["token"]),
            confirm::confirm_registration,
        )
        .with_optional_auth(
            &get("/registration/submitted", "Redirect to the page shown after registration"),
            confirm::show_submitted_page,
        )
        .with_optional_auth(
            &get("/registration/username-available/{name}", "Check whether a user name is available"),
            availability::check_user_name,
        )
        .with_optional_auth(
            &get("/registration/email-available/{email}", "Check whether an email address is available"),
            availability::check_email,
        )
        .with_public(&get("/registration/config", "Get the configuration of the registration form"), config::show)
}
