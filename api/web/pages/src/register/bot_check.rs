//! An unobtrusive check for bots that fill in forms: a honeypot field that users do not see, and the time between
//! showing the form and receiving it. No one is turned away by it. A suspected bot is shown the form again; a user
//! submits it once more, whereas bots do not.

use std::time::Duration;

use raft_store_core::{AbortError, Read};
use woad_identity::authentication::continuation::{self, ContinuationKind};

use crate::page_request::PageRequest;

/// The honeypot field, which users do not see.
pub(crate) const HONEYPOT_FIELD: &str = "fax";
/// The field with the signed time at which the form was first shown.
pub(crate) const START_TIME_FIELD: &str = "begun";
/// The minimum time for filling in the form. No user is faster, even with browser autofill.
const MIN_FILL_TIME_MS: u64 = 3_000;
/// The maximum age of the signed time, which equals the lifetime of a form's CSRF token.
const MAX_AGE: Duration = woad_identity::authentication::csrf::MAX_FORM_AGE;

/// Returns the signed time at which the form was first shown to this user.
pub(crate) fn signed_start_time(page_request: &PageRequest, read: &dyn Read) -> Result<String, AbortError> {
    let realm = &page_request.call.realm.key;
    match page_request.call.form.get(START_TIME_FIELD) {
        Some(text) if continuation::verify(read, realm, ContinuationKind::PublicForm, text, MAX_AGE)?.is_some() => {
            Ok(text.to_owned())
        }
        _ => continuation::sign(read, realm, ContinuationKind::PublicForm, &[]),
    }
}

/// Returns whether the posted form appears to have been filled in by a bot.
pub(crate) fn is_suspected_bot(page_request: &PageRequest, read: &dyn Read) -> Result<bool, AbortError> {
    let text = page_request.call.form.get(START_TIME_FIELD).unwrap_or_default();
    let verified =
        continuation::verify(read, &page_request.call.realm.key, ContinuationKind::PublicForm, text, MAX_AGE)?;
    let is_slow_enough =
        verified.is_some_and(|verified| read.now().0.saturating_sub(verified.issued_ms) >= MIN_FILL_TIME_MS);
    Ok(!is_slow_enough || page_request.call.form.has(HONEYPOT_FIELD))
}
