//! Emails to users: their templates, the choice of language, and a realm's custom templates.
//!
//! [`send`] writes an email to the [outbox](woad_identity::outbox) in the transaction that causes it. Each kind of
//! email is a
//! [`EmailKind`]: a line in `kind.rs`, and a text for each language in `letters/`. A realm can [replace](overrides) each text.

mod link_randomness;
mod kind;
pub mod overrides;
mod priority;
mod send;
mod template;
mod localise;

#[cfg(test)]
mod tests;

pub use link_randomness::LinkRandomness;
pub use kind::EmailKind;
pub use send::{EmailRequest, EmailRecipient, absolute_url, full_name, send};

pub(crate) use send::send_with_priority;
pub use template::{MAX_SOURCE_BYTES, TemplateError, RenderedEmail};
pub use woad_identity::email_rate_limit::try_acquire as may_cause_mail;
