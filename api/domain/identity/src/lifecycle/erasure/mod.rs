//! Right to erasure: deletes everything that a realm holds about a user, and keeps their user name from being reused.
//!
//! [`erase`] makes the user absent immediately, as a deletion does. A job then uses an [`Erasing`] to remove each
//! trace: records, queued messages, mentions in the audit log, and the keys of the user's sets. The audit log still
//! shows what others did to the user, and the user to others, under a pseudonym that leads nowhere.
//!
//! Only an [`ErasedPerson`] remains: a summary of what was removed, and hashes under a secret of the realm by which the
//! user can be recognised. As a result, no import brings them back, and a restore from an older backup erases them
//! again ([`erased_since`]). An administrator can let them return with [`readmit`].

mod again;
mod begin;
mod events;
mod known;
mod lookup;
mod manager;
mod mark;
mod names;
mod notice;
mod readmit;
mod record;
mod search;
mod sets;
mod step;
mod take;
mod under_way;

#[cfg(test)]
mod again_test;
#[cfg(test)]
mod known_test;
#[cfg(test)]
mod tests;

pub use again::{ErasedAgain, erase_again, erased_since};
pub use begin::erase;
pub(crate) use known::{Known, is_erased, is_identity_of_erased, is_name_of_erased, known};
pub use lookup::{get, list};
pub use notice::{ErasureNotices, former_id};
pub use readmit::{ReadmitError, readmit};
pub use record::{
    ErasedByMark, ErasedOfRealm, ErasedPeople, ErasedPerson, ErasedWithMark, ErasuresUnderWay, Removed, Traces,
};
pub(crate) use search::Search;
pub use step::{Erasing, Look, Step};
pub use take::{Taken, take};
pub(crate) use under_way::people;
pub use under_way::under_way;
