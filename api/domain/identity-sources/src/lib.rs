//! Identity sources: their settings, and the mapping of their user data to accounts, groups and attributes.
//!
//! This crate contains pure functions over a transaction or a view, like [`woad_identity`], which defines the records.
//! Data flows one way, from the source to Woad. The network requests are made by `woad-connectors`.
//!
//! A source returns a user's attributes as [`SourceAttributes`]. Its [`UserMapping`] converts them to a [`MappedUser`],
//! [`resolve_group_path()`] finds or creates the groups, and [`upsert_user`] writes the differences.

mod account_matching;
mod admission_rule;
pub mod attribute_endpoint;
mod claims;
mod create_update_delete;
pub mod directory_groups;
pub mod federation;
mod group_map;
pub mod groups;
mod https_url;
pub mod inbound_scim;
pub mod lint;
mod mapping;
pub mod metadata_check;
pub mod missing_user;
mod move_user;
pub mod oidc_upstream;
mod preview;
mod profile;
mod resolve_group_path;
pub mod saml_sp;
pub mod scim_keys;
mod setting_error;
mod setting_value;
mod source;
mod source_view;
pub mod sync_runs;
mod upsert;
mod user_names;
mod validate;
mod warnings;

#[cfg(test)]
mod create_update_delete_test;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod upsert_test;

pub use account_matching::NoAccountReason;
pub use claims::Claims;
pub use create_update_delete::{SourceChange, SourceChangeError, build_draft, delete, save};
pub use mapping::{MappedUser, MappingError, SourceAttributes, UserMapping};
pub use move_user::{MoveUserError, move_user};
pub use preview::{AccountSnapshot, MappingPreview, preview_mapping};
pub use resolve_group_path::resolve_group_path;
pub use setting_error::InvalidSettingError;
pub use source::{LOCAL, SourceConfig};
pub use source_view::{ScimKeyView, SourceView, find_source_view, list_source_views};
pub use upsert::{AccountChange, UpsertOutcome, UpsertRequest, record_sign_in, suspend_user, upsert_user};
pub use warnings::{SourceWarning, list_warnings};
pub use woad_settings::source_setting;
pub use woad_settings::source_setting::SourceKind;
