//! The changes to a group's members that a request asks for, and their net effect.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read, Tx};
use serde_json::{Map, Value};
use woad_http::ScimType;
use woad_identity::access::WriteAccess;
use woad_identity::transaction_step::HandlerError;
use woad_identity::{GroupId, UserId};
use woad_scim_resources::filter::{Filter, IndexLookup, index_lookups};
use woad_scim_resources::path::AttributeSlot;
use woad_scim_resources::render::{location, member_name};
use woad_scim_resources::schema::{GROUPS, USERS};

use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::input;
use crate::limits::MAX_MEMBERS_COMPARED;
use crate::patch::{PatchError, PatchOpKind, PatchOperation, PatchTarget};

/// One change to a group's members.
#[derive(Clone, Debug)]
pub(super) enum MemberChange {
    /// Adds these users.
    Add(BTreeSet<UserId>),
    /// Removes these users, if they are members.
    Remove(BTreeSet<UserId>),
    /// Removes the members that match the filter. It is no error if none does (RFC 7644 §3.5.2.2).
    RemoveMatching(Filter),
    /// Makes these users the only members.
    Replace(BTreeSet<UserId>),
}

/// Creates the error for a value that is not a valid user or group ID.
pub(super) fn invalid_id_error(attribute: &str) -> ScimApiError {
    ScimApiError::bad_request(ScimType::InvalidValue, format!("{attribute} has a value that is not a valid id"))
}

/// Parses the user IDs in the values of `members`.
pub(super) fn parse_ids(values: &[Value]) -> Result<BTreeSet<UserId>, ScimApiError> {
    let mut out = BTreeSet::new();
    for value in values {
        if value.get("type").and_then(Value::as_str).is_some_and(|kind| !kind.eq_ignore_ascii_case(USERS.name)) {
            return Err(ScimApiError::bad_request(
                ScimType::InvalidValue,
                "members must be users; to create a subgroup, set its parentGroup",
            ));
        }
        let id = value.get("value").and_then(Value::as_str).unwrap_or_default();
        out.insert(UserId::parse(id).map_err(|_| invalid_id_error("members"))?);
    }
    Ok(out)
}

impl MemberChange {
    /// Returns whether the change has to read all of the group's members.
    pub(super) fn reads_all_members(&self) -> bool {
        match self {
            Self::Add(_) | Self::Remove(_) => false,
            Self::RemoveMatching(filter) => ids_in_filter(filter).is_none(),
            Self::Replace(_) => true,
        }
    }

    /// Converts a PATCH operation on `members`.
    pub(super) fn from_operation(operation: PatchOperation) -> Result<Self, ScimApiError> {
        let PatchOperation { op: change, target: PatchTarget { slot: target_slot, filter, sub_attribute: sub }, value } =
            operation;
        if sub.is_some() {
            // The sub-attributes of a membership are immutable.
            return Err(PatchError::Mutability(target_slot.attribute.name).into());
        }
        let parse_members = |value: Value| input::parse_values(target_slot.attribute, value).map_err(PatchError::from);
        match (change, filter) {
            (PatchOpKind::Add, None) => Ok(Self::Add(parse_ids(&parse_members(value)?)?)),
            (PatchOpKind::Replace, None) => Ok(Self::Replace(parse_ids(&parse_members(value)?)?)),
            (PatchOpKind::Remove, None) if value.is_null() => Ok(Self::Replace(BTreeSet::new())),
            // Some clients list the members to remove in `value`, not in a filter.
            (PatchOpKind::Remove, None) => Ok(Self::Remove(parse_ids(&parse_members(value)?)?)),
            (PatchOpKind::Remove, Some(filter)) => Ok(Self::RemoveMatching(filter)),
            (PatchOpKind::Add | PatchOpKind::Replace, Some(_)) => {
                Err(PatchError::Mutability(target_slot.attribute.name).into())
            }
        }
    }
}

/// The effect of a request on one user. Removals sort first, so that they never wait for additions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum MemberAction {
    Remove,
    Add,
}

/// Works out the net effect of a request's changes.
pub(super) struct MemberPlanner<'c> {
    pub(super) call: &'c ScimCall,
    pub(super) write_access: WriteAccess<'c>,
    pub(super) group: GroupId,
}

impl MemberPlanner<'_> {
    /// Returns the last action that the changes specify for each user, in the order in which to apply them.
    pub(super) fn plan(
        &self,
        tx: &Tx<'_>,
        changes: &[MemberChange],
    ) -> Result<Vec<(MemberAction, UserId)>, HandlerError<ScimApiError>> {
        let mut members = BTreeSet::new();
        if changes.iter().any(MemberChange::reads_all_members) {
            members.extend(self.write_access.read_access(tx).member_ids(self.group)?);
        }
        let mut actions: BTreeMap<UserId, MemberAction> = members.iter().map(|id| (*id, MemberAction::Add)).collect();
        let mut compared = 0;
        for change in changes {
            if change.reads_all_members() {
                if compared > MAX_MEMBERS_COMPARED {
                    return Err(
                        ScimApiError::bad_request(ScimType::TooMany, "Too many operations search all members").into()
                    );
                }
                compared += actions.len();
            }
            match change {
                MemberChange::Add(users) => actions.extend(users.iter().map(|id| (*id, MemberAction::Add))),
                MemberChange::Remove(users) => actions.extend(users.iter().map(|id| (*id, MemberAction::Remove))),
                MemberChange::RemoveMatching(filter) => {
                    let candidates: Vec<UserId> = match ids_in_filter(filter) {
                        Some(ids) => ids.iter().filter_map(|id| UserId::parse(id).ok()).collect(),
                        None => actions.keys().copied().collect(),
                    };
                    // Names are read without guards: a transaction cannot guard those of a large group.
                    let with_name = filter.uses_sub_attribute("display");
                    for user in candidates {
                        if filter.matches(&self.member_resource(tx.unguarded(), user, with_name)?) {
                            actions.insert(user, MemberAction::Remove);
                        }
                    }
                }
                MemberChange::Replace(users) => {
                    for action in actions.values_mut() {
                        *action = MemberAction::Remove;
                    }
                    actions.extend(users.iter().map(|id| (*id, MemberAction::Add)));
                }
            }
        }
        actions.retain(|user, action| *action == MemberAction::Remove || !members.contains(user));
        let mut plan: Vec<_> = actions.into_iter().map(|(user, action)| (action, user)).collect();
        plan.sort_unstable();
        Ok(plan)
    }

    /// Builds the representation of a member against which a filter is evaluated.
    fn member_resource(
        &self,
        read: &dyn Read,
        user: UserId,
        with_name: bool,
    ) -> Result<Map<String, Value>, AbortError> {
        let id = user.to_string();
        let url = location(&self.call.base_url, &USERS, &id);
        let parts = [("value", id), ("$ref", url), ("type", USERS.name.to_owned())];
        let mut fields: Map<String, Value> =
            parts.into_iter().map(|(name, value)| (name.to_owned(), value.into())).collect();
        if with_name && let Some(user) = self.write_access.read_access(read).user(user)? {
            fields.insert("display".to_owned(), member_name(&user.row).into());
        }
        Ok(fields)
    }
}

/// Returns the IDs in the filter, if only members with one of these IDs can match it.
fn ids_in_filter(filter: &Filter) -> Option<Vec<String>> {
    let members = GROUPS.attribute("members")?;
    let slot = AttributeSlot { extension: None, attribute: members };
    let lookups = index_lookups(&Filter::ValuePath(slot, Box::new(filter.clone())))?;
    let member_id = |lookup| match lookup {
        IndexLookup::WithMember(id) => Some(id),
        _ => None,
    };
    lookups.into_iter().map(member_id).collect()
}
