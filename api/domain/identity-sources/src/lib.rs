//! Identity sources: their settings, and the mapping of their user data to accounts, groups and attributes.
//!
//! This crate contains pure functions over a transaction or a view, like [`woad_identity`], which defines the records.
//! Data flows one way, from the source to Woad. The network requests are made by `woad-connectors`.
//!
//! A source returns a user's attributes as [`Said`]. Its [`Mapping`] converts them to a [`Person`], [`groups::place`]
//! finds or creates the groups, and [`take()`] writes the differences.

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
