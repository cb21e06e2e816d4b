//! A client's Cedar policies, and the groups and roles that they refer to. They are evaluated in `woad-authorization`.

mod bindings;
mod literals;
mod record;

pub use bindings::{BINDINGS_SINCE, find_exact_group, guard_against_group_changes, load_bindings};
pub(crate) use bindings::{GroupNameMarker, current_versions};
pub use literals::{EntityLiteral, POLICY_EXTENSION, entity_literals};
pub(crate) use record::delete_policy_set;
pub use record::{
    FileBindings, KEPT_VERSIONS, PolicyFile, PolicyFiles, PolicySet, PolicySets, PolicySetsOfRealm, PolicyVersion,
    PolicyVersions,
};
