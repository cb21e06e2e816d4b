//! Bulk actions on users: the actions, their confirmation page, and how they are applied.

mod actions;
mod apply_to_all;
mod confirm;
mod handler;

pub(super) use actions::BulkActionKind;
pub(super) use confirm::label_key;
pub(super) use handler::{DAY, confirmation_token, submit};

/// The form field with the comma-separated IDs of the selected users.
pub(super) const USER_IDS_FIELD: &str = "people";
/// The form field with the ID of the user whose page the browser returns to.
pub(super) const RETURN_TO_USER_FIELD: &str = "page";
/// The form field with the action's argument.
pub(super) const ARGUMENT_FIELD: &str = "about";
