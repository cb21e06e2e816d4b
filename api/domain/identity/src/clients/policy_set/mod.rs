//! A client's Cedar policies, and the groups and roles that they refer to. They are evaluated in `woad-authorization`.

mod bindings;
mod literals;
mod record;

pub use bindings::{BINDINGS_SINCE, bindings, exact_group, guard_against_group_changes};
pub(crate) use bindings::{GroupNamesChanged, current_versions};
pub use literals::{EntityLiteral, POLICIES, entity_literals};
pub(crate) use record::forget;
pub use record::{
    FileBindings, KEPT_VERSIONS, PolicyFile, PolicyFiles, PolicySet, PolicySets, PolicyVersion, PolicyVersions,
};
