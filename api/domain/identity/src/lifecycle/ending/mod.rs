//! How far the end of an account or of a client has come: announced, suspended, to be removed.
//!
//! An end date acts by itself when it comes. Where the realm grants a grace, the person [works on](works_on) until a job suspends
//! them. The stages, their mails and the job's decisions are in `woad-enrolment`.

mod due;
mod grace;
mod record;
mod whose;

#[cfg(test)]
mod tests;

pub use due::{is_due, is_late, put_off};
pub use grace::works_on;
pub use record::{Cause, Ending, Endings, Stage};
pub use whose::Whose;

pub(crate) use grace::begin_anew;

use raft_store_core::{Abort, Read, Stored, Tx, View};

use crate::ids::{RealmId, UserId};
use crate::user::Label;

/// The label by which INDIGO IAM exempts somebody. Administrators alone set labels.
pub const IGNORE: &str = "lifecycle.ignore";
/// The labels by which INDIGO IAM shows a stage: its name, since when it is there (ms since 1970), and a text.
pub const STAGE_LABELS: [&str; 3] = ["lifecycle.status", "lifecycle.timestamp", "lifecycle.message"];

/// Whether a label shows a stage.
#[must_use]
pub fn is_of_stage(label: &Label) -> bool {
    label.prefix.is_empty() && STAGE_LABELS.contains(&label.name.as_str())
}

/// Whether somebody with these labels is exempt: neither suspended nor removed because of an end or for want of use.
#[must_use]
pub fn is_exempt(labels: &[Label]) -> bool {
    labels.iter().any(|label| label.prefix.is_empty() && label.name == IGNORE)
}

/// How far an end has come; `None`: nothing was announced.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, whose: &Whose) -> Result<Option<Ending>, Abort> {
    Ok(read.get::<Endings>(&(realm.clone(), whose.clone()))?.map(|stored| stored.row))
}

/// At most `limit` ends of a realm, people's before clients', after `after`.
///
/// # Errors
/// When storage fails.
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&Whose>,
    limit: usize,
) -> Result<Vec<Stored<Endings>>, Abort> {
    view.scan::<Endings>(realm, after.map(|whose| (realm.clone(), whose.clone())).as_ref(), limit)
}

/// Removes what is known of an end; answers whether there was anything.
///
/// # Errors
/// When storage fails.
pub fn forget(tx: &mut Tx<'_>, realm: &RealmId, whose: Whose) -> Result<bool, Abort> {
    tx.delete::<Endings>(&(realm.clone(), whose))
}

/// The same for a person who is being deleted; answers how many there were.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, _: usize) -> Result<usize, Abort> {
    forget(tx, realm, Whose::Person(user)).map(usize::from)
}
