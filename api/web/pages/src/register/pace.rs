//! A quiet check for programs that fill in forms: a field that people don't see, and how soon after the page the form comes. Nobody
//! is turned away by it. Whoever seems to be a program gets the form again, and sends it once more; programs don't.

use std::time::Duration;

use raft_store_core::{Abort, Read};
use woad_identity::continuation::{self, Kind};

use crate::visit::Visit;

/// The field that people don't see.
pub(crate) const TRAP: &str = "fax";
/// The field with the sealed time.
pub(crate) const BEGUN: &str = "begun";
/// Nobody fills in a whole form so fast, not even with a browser that knows their name.
const LEAST_MS: u64 = 3_000;
/// As long as the proof of a form counts.
const LONGEST: Duration = woad_identity::csrf::MAX_FORM_AGE;

/// When the form was first shown to this person, sealed.
pub(crate) fn begun(visit: &Visit, read: &impl Read) -> Result<String, Abort> {
    let realm = &visit.call.realm.key;
    match visit.call.form.get(BEGUN) {
        Some(text) if continuation::open(read, realm, Kind::Form, text, LONGEST)?.is_some() => Ok(text.to_owned()),
        _ => continuation::write(read, realm, Kind::Form, &[]),
    }
}

/// Whether the posted form seems to be filled in by a program.
pub(crate) fn seems_automatic(visit: &Visit, read: &impl Read) -> Result<bool, Abort> {
    let text = visit.call.form.get(BEGUN).unwrap_or_default();
    let opened = continuation::open(read, &visit.call.realm.key, Kind::Form, text, LONGEST)?;
    let slow = opened.is_some_and(|opened| read.now().0.saturating_sub(opened.issued_ms) >= LEAST_MS);
    Ok(!slow || visit.call.form.has(TRAP))
}
