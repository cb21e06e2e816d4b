//! Identity sources: their settings, and the mapping of their user data to accounts, groups and attributes.
//!
//! This crate contains pure functions over a transaction or a view, like [`woad_identity`], which defines the records.
//! Data flows one way, from the source to Woad. The network requests are made by `woad-connectors`.
//!
//! A source returns a user's attributes as [`SourceAttributes`]. Its [`UserMapping`] converts them to a [`MappedUser`], [`groups::place`]
//! finds or creates the groups, and [`upsert()`] writes the differences.

mod warnings;
mod source_change;
mod validate;
mod claims;
pub mod endpoint;
pub mod federation;
pub mod groups;
pub mod scim_keys;
pub mod lint;
mod mapping;
mod move_user;
mod user_names;
pub mod presence;
mod preview;
mod profile;
pub mod provider;
pub mod provision;
mod account_matching;
mod admission_rule;
pub mod sync_runs;
pub mod saml_sp;
mod source;
mod source_view;
mod upsert;

#[cfg(test)]
mod source_change_test;
#[cfg(test)]
mod upsert_test;
#[cfg(test)]
mod testing;

pub use warnings::{SourceWarning, list_warnings};
pub use source_change::{SourceChange, SourceChangeError, delete, build_draft, save};
pub use validate::InvalidSettingError;
pub use claims::Claims;
pub use mapping::{UserMapping, MappingError, MappedUser, SourceAttributes};
pub use move_user::{MoveUserError, move_user};
pub use preview::{MappingPreview, AccountSnapshot, preview_mapping};
pub use account_matching::NoAccountReason;
pub use source::{LOCAL, SourceConfig};
pub use source_view::{ScimKeyView, SourceView, find_source_view, list_source_views};
pub use upsert::{AccountChange, UpsertOutcome, UpsertRequest, suspend_user, upsert_user, record_sign_in};
pub use woad_settings::identity_source as setting;
pub use woad_settings::identity_source::SourceKind;
