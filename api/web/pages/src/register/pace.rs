//! An unobtrusive check for bots that fill in forms: a honeypot field that users do not see, and the time between
//! showing the form and receiving it. No one is turned away by it. A suspected bot is shown the form again; a user
//! submits it once more, whereas bots do not.

use std::time::Duration;

use raft_store_core::{Abort, Read};
use woad_identity::continuation::{self, Kind};

use crate::visit::Visit;

/// The honeypot field, which users do not see.
pub(crate) const TRAP: &str = "fax";
/// The field with the sealed time at which the form was first shown.
pub(crate) const BEGUN: &str = "begun";
/// The minimum time for filling in the form. No user is faster, even with browser autofill.
const LEAST_MS: u64 = 3_000;
/// The maximum age of the sealed time, which equals the lifetime of a form's CSRF token.
const LONGEST: Duration = woad_identity::csrf::MAX_FORM_AGE;

/// Returns the sealed time at which the form was first shown to this user.
pub(crate) fn begun(visit: &Visit, read: &impl Read) -> Result<String, Abort> {
    let realm = &visit.call.realm.key;
    match visit.call.form.get(BEGUN) {
        Some(text) if continuation::open(read, realm, Kind::Form, text, LONGEST)?.is_some() => Ok(text.to_owned()),
        _ => continuation::write(read, realm, Kind::Form, &[]),
    }
}

/// Returns whether the posted form appears to have been filled in by a bot.
pub(crate) fn seems_automatic(visit: &Visit, read: &impl Read) -> Result<bool, Abort> {
    let text = visit.call.form.get(BEGUN).unwrap_or_default();
    let opened = continuation::open(read, &visit.call.realm.key, Kind::Form, text, LONGEST)?;
    let slow = opened.is_some_and(|opened| read.now().0.saturating_sub(opened.issued_ms) >= LEAST_MS);
    Ok(!slow || visit.call.form.has(TRAP))
}
