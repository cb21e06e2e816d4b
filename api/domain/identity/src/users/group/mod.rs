//! Groups: the group tree, its memberships and its managers.
//!
//! A member of a group is also a member of all its ancestors. Functions that write return the new record. Its revision
//! is zero if this transaction wrote it, because the revision of the commit is not known yet.

mod create;
mod delete;
mod delete_with_members;
pub(crate) mod is_manager;
mod join_default;
mod labels_and_attributes;
mod list_setting;
pub(crate) mod lookup;
mod manager;
pub(crate) mod member;
mod name;
mod purge_user;
mod record;
mod set_parent;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod tree_test;
mod update;

pub use create::{CreateGroupError, NewGroup, create};
pub use delete::{DeleteGroupError, delete};
pub use delete_with_members::{
    DeletedGroup, DeletedGroups, GroupPurgeCursor, delete_with_members, list_being_removed, purge_step,
};
pub(crate) use is_manager::{is_manager, is_manager_of_any};
pub(crate) use join_default::join_default_groups;
pub use labels_and_attributes::{remove_attribute, remove_label, set_attribute, set_label};
pub(crate) use list_setting::is_registration_group;
pub use list_setting::{GroupList, InvalidGroupListError};
pub use lookup::EffectiveGroup;
pub(crate) use lookup::{
    effective_groups, find_by_external_id, find_by_full_name, full_name, get, list, list_managed_by, list_managers,
    list_members, list_memberships, list_subgroups, load_ancestry,
};
pub use manager::{GroupManagerError, MAX_MANAGERS, add_manager, remove_manager};
pub use member::{MAX_MEMBERSHIPS, MembershipError, MembershipPeriod, add_member, authorize_add_member, remove_member};
pub use name::{GroupName, InvalidGroupError, MAX_DEPTH, MAX_FULL_NAME, MAX_LEAF_NAME};
pub(crate) use purge_user::{purge_manager_roles, purge_memberships};
pub use record::{
    Group, GroupByExternalId, GroupByName, GroupManager, GroupManagers, Groups, GroupsManagedBy, GroupsOfUser,
    ManagedByUser, ManagersOfGroup, MembersByGroup, MembersOfGroup, Membership, Memberships, ROOT, Subgroups,
};
pub use set_parent::{MAX_MOVED_MEMBERS, MAX_MOVED_MEMBERSHIPS, MoveGroupError, set_parent};
pub use update::{GroupPatch, UpdateGroupError, update};
