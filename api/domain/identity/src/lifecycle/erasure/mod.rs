//! Right of erasure: everything that a realm holds of a person goes, and nobody else gets their user name.
//!
//! [`erase`] makes the person absent at once, as a deletion does. A job then follows an [`Erasing`] from trace to trace: records,
//! messages that wait, what the audit log says of them, and the keys of sets that were theirs. The log goes on saying what others
//! did to them, or they to others, under another id that leads nowhere.
//!
//! What stays is an [`ErasedPerson`]: what went, and hashes under a secret of the realm by which the person is known again. So no
//! import brings them back, and a restore from an older backup erases them once more ([`erased_since`]). An administrator lets them
//! return by [`readmit`].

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
