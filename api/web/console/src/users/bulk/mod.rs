//! Bulk actions on users: the actions, their confirmation page, and how they are applied.

mod action;
mod apply_to_all;
mod confirm;
mod submit;

pub(super) use action::BulkActionKind;
pub(super) use confirm::label_key;
pub(super) use submit::submit;
