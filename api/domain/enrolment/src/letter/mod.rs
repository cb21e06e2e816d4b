//! Emails to users: their templates, the choice of language, and a realm's custom templates.
//!
//! [`send`] writes an email to the [outbox](woad_identity::outbox) in the transaction that causes it. Each kind of
//! email is a
//! [`Letter`]: a line in `kind.rs`, and a text for each language in `letters/`. A realm can [replace](own) each text.

mod fresh;
mod kind;
pub mod own;
mod priority;
mod send;
mod template;
mod text;

#[cfg(test)]
mod tests;

pub use fresh::Fresh;
pub use kind::Letter;
pub use send::{Mailing, To, address, name, send};

pub(crate) use send::send_with_priority;
pub use template::{MAX_SOURCE, TemplateFault, Written};
pub use woad_identity::mail_count::may_cause as may_cause_mail;
