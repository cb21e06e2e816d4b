//! Stored references to users, groups, clients, roles, scopes and identity sources (ADR 0062).
//!
//! A reference holds its target's ID, so that a rename changes no decision. Its [declaration](on_delete) defines the
//! effect of deleting the target, so that a new object with an old name inherits nothing.

pub(crate) mod cascade;
mod declarations;
pub(crate) mod find;
mod migrate;
mod reference;
mod rename;
pub(crate) mod settings;

pub use declarations::{OnDelete, TargetKind, on_delete};
pub use migrate::migrate_step;
pub use reference::{Reference, ReferenceTarget, ReferrerKind, Referrers};
pub use rename::GroupNameError;
pub(crate) use rename::{is_other_groups_id, is_reserved, prepare_rename};
pub use settings::{parse_group_mapping, with_group_names};
