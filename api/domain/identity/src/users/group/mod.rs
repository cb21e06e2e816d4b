//! Groups: the group tree, its memberships and its managers.
//!
//! A member of a group is also a member of all its ancestors. Functions that write return the new record. Its revision
//! is zero if this transaction wrote it, because the revision of the commit is not known yet.

mod create;
mod delete;
mod join_default;
pub(crate) mod lookup;
mod manager;
pub(crate) mod manages;
pub(crate) mod member;
mod name;
mod parts;
mod purge;
mod record;
mod remains;
mod set_parent;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod tree_test;
mod update;
mod words;

pub use create::{CreateGroupError, NewGroup, create};
pub use delete::{DeleteGroupError, delete};
pub(crate) use join_default::join_default;
pub use lookup::GroupOf;
pub(crate) use lookup::{
    by_external_id, by_full_name, chain, full_name, get, groups_of, list, managed_by, managers, members,
    memberships_of, subgroups,
};
pub use manager::{MAX_MANAGERS, ManagerError, add_manager, remove_manager};
pub(crate) use manages::{manages, manages_any};
pub use member::{MAX_MEMBERSHIPS, MemberError, Span, add_member, may_add_member, remove_member};
pub use name::{GroupName, InvalidGroup, MAX_DEPTH, MAX_FULL_NAME, MAX_LEAF};
pub use parts::{remove_attribute, remove_label, set_attribute, set_label};
pub(crate) use purge::{purge_managements, purge_memberships};
pub use record::{
    Group, GroupByExternalId, GroupByName, GroupManagers, Groups, GroupsManagedBy, GroupsOfUser, ManagedByUser,
    Management, ManagersOfGroup, MembersByGroup, MembersOfGroup, Membership, Memberships, ROOT, Subgroups,
};
pub use remains::{GroupRemains, Remains, being_removed, delete_with_members, remove_step};
pub use set_parent::{MAX_MOVED_MEMBERS, MAX_MOVED_MEMBERSHIPS, MoveGroupError, set_parent};
pub use update::{GroupPatch, UpdateGroupError, update};
pub(crate) use words::takes_applications;
pub use words::{GroupWords, InvalidWords};
