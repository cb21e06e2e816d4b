//! The audit archive: the older events of a chain, moved to the backup target in parts (ADR 86).
//!
//! A chain's parts are consecutive. The leader uploads a part and records it, after which its events are pruned from
//! the store in steps, so the newest part may overlap with the store. This module decides and records; the node
//! transfers the objects.

mod append;
mod content;
mod lookup;
mod record;
mod settings;
mod status;
mod tasks;
mod unused;
mod update;

#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

pub use append::{MAX_PART_EVENTS, add_part, draft_next_part};
pub use content::PartContent;
pub use lookup::{
    EventLocations, OpenedPart, PartLookup, is_archived, list_erased_events, list_parts, locate_events, open_part,
};
pub(crate) use lookup::{PartQuery, find_previous_part};
pub(super) use lookup::{find_part, find_part_before, last_archived};
pub use record::{ArchiveFailures, ArchivedPart, ArchivedParts, Archives, PartFilters, PendingErasures, UnusedObjects};
pub use settings::set_age;
pub use status::{AuditChainStatus, LARGE_CHAIN_EVENTS, has_failures, list_chains, load_failure, save_failure};
pub use tasks::{ArchiveTask, list_tasks};
pub use unused::{forget_object, is_object_in_use, list_unused_objects, review_object};
pub(super) use update::note_erasure;
pub use update::{UploadedPart, remove_expired_part, replace_part};
