//! The names of form fields that several pages use. Templates contain the same names as literals.

/// The field that selects which of a form's actions to perform.
pub const ACTION_FIELD: &str = "act";
/// The field that records what the user confirmed.
pub const CONFIRMATION_FIELD: &str = "sure";
/// The field for the user's current password.
pub const CURRENT_PASSWORD_FIELD: &str = "current";
/// The field in which the user repeats a new password.
pub const CONFIRM_PASSWORD_FIELD: &str = "again";
/// The field that causes a form to be shown again with the submitted values.
pub const PRESERVED_FIELD: &str = "kept";
/// The field that identifies the user who filled in the form. A different user gets an empty form.
pub const SUBMITTER_FIELD: &str = "by";
