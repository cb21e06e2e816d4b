//! Emails to users: their templates, the choice of language, and a realm's custom templates.
//!
//! [`send()`] writes an email to the [outbox](woad_identity::events::outbox) in the transaction that causes it. Each kind of
//! email is an [`EmailKind`]: a line in `kind.rs`, and a text for each language in `email-templates/`. A realm can
//! [replace](overrides) each text.

pub mod delivery_check;
mod html;
mod kind;
mod link_randomness;
mod localise;
pub mod overrides;
mod phrases;
mod priority;
mod send;
mod template;

#[cfg(test)]
mod tests;

pub use kind::EmailKind;
pub use link_randomness::LinkRandomness;
pub use send::{EmailRecipient, EmailRequest, MAX_RECIPIENTS, absolute_url, full_name, is_email_enabled, send};

pub(crate) use send::send_with_priority;
pub use template::{MAX_SOURCE_BYTES, RenderedEmail, TemplateError};
pub use woad_identity::lifecycle::email_rate_limit::try_acquire as try_acquire_email_quota;
