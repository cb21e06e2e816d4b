//! Identity managers: what their settings mean, and how what they say of people becomes accounts, groups and attributes.
//!
//! Pure functions over a transaction or a view, as in [`woad_identity`], which has the records. Data flows in one direction: from
//! a manager to here. `woad-connectors` asks the other servers.
//!
//! What a manager says of somebody is a [`Said`]. Its [`Mapping`] makes a [`Person`] of that, [`groups::place`] finds or makes the
//! groups, and [`take()`] writes what differs.

mod attention;
mod change;
mod check;
mod claims;
pub mod endpoint;
pub mod federation;
pub mod groups;
pub mod keys;
pub mod lint;
mod mapping;
mod moving;
mod names;
pub mod presence;
mod preview;
mod profile;
pub mod provider;
pub mod provision;
mod recognise;
mod rule;
pub mod runs;
pub mod saml;
mod source;
mod status;
mod take;

#[cfg(test)]
mod change_test;
#[cfg(test)]
mod take_test;
#[cfg(test)]
mod testing;

pub use attention::{Attention, attention};
pub use change::{Change, NotChanged, delete, draft, save};
pub use check::InvalidSetting;
pub use claims::Claims;
pub use mapping::{Mapping, NotAdmitted, Person, Said};
pub use moving::{NotMoved, move_person};
pub use preview::{Preview, Snapshot, preview};
pub use recognise::LeftOut;
pub use source::{LOCAL, Source};
pub use status::{Key, Status, status, statuses};
pub use take::{Outcome, Taken, Update, suspend, take, vouch};
pub use woad_settings::idm as setting;
pub use woad_settings::idm::Kind;
