//! `/people/{id}`: a user's profile, account status, credentials and memberships, and the actions on them.

mod account;
mod groups;
mod link;
mod question;
mod section;
mod show;
mod signing_in;
mod step;
mod submit;

use raft_store_core::{Abort, Read, Stored};
use woad_enrolment::group_request::called;
use woad_http::page::PageFault;
use woad_identity::UserId;
use woad_identity::access::{self, Right};
use woad_identity::user::Users;
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;

pub(super) use link::show as show_link;
pub(super) use show::show;
pub(super) use submit::submit;

/// Loads the user named in the path.
pub(super) async fn open(visitor: &Visitor) -> Result<Stored<Users>, PageError> {
    let gone = || visitor.visit.fail(PageFault::NotFound);
    let id = UserId::parse(visitor.path(0)).map_err(|_| gone())?;
    let found = visitor.read(|view| visitor.see(view, Right::FindPeople)?.user(id)).await?;
    found.ok_or_else(gone)
}

/// Returns the URL of a user's page.
pub(super) fn href(id: UserId) -> String {
    format!("/people/{id}")
}

/// Returns a user's display name.
pub(super) fn name(person: &Stored<Users>) -> String {
    called(&person.row)
}

/// Returns whether the caller has a permission, including one on a specific user, so that a page offers only allowed
/// actions.
pub(super) fn may(visitor: &Visitor, read: &impl Read, right: Right) -> Result<bool, Abort> {
    match access::may(read, visitor.realm(), &visitor.caller, right) {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}
