//! Changes to a group's members. A group may have more members than a request can hold, so they are changed one by one,
//! and all of them are read only for an operation that concerns all.

use std::collections::BTreeSet;

use http::StatusCode;
use raft_store_core::{AbortError, EvaluatedTx, Read, Tx, TxDecision};
use serde_json::{Map, Value};
use woad_http::ScimType;
use woad_identity::access::WriteAccess;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::group::{self, MembershipError};
use woad_identity::users::user::Provenance;
use woad_identity::{GroupId, UserId};
use woad_scim_resources::filter::{Filter, IndexLookup, index_lookups};
use woad_scim_resources::limits::MAX_MEMBER_CHANGES;
use woad_scim_resources::path::AttributeSlot;
use woad_scim_resources::render::{location, member_name};
use woad_scim_resources::schema::{GROUPS, USERS};

use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::input;
use crate::patch::{PatchError, PatchOpKind, PatchOperation, PatchTarget};

/// One change to a group's members.
#[derive(Clone, Debug)]
pub(super) enum MemberChange {
    /// Adds these users.
    Add(Vec<UserId>),
    /// Removes these users, if they are members.
    Remove(Vec<UserId>),
    /// Removes the members that match the filter; there must be at least one.
    RemoveMatching(Filter),
    /// Makes these users the only members. Those who are already members do not count towards the limit on changes.
    Replace(BTreeSet<UserId>),
}

/// Creates the error for a value that is not a valid user or group ID.
pub(super) fn invalid_id_error(attribute: &str) -> ScimApiError {
    ScimApiError::bad_request(ScimType::InvalidValue, format!("{attribute} has a value that is not a valid id"))
}

fn too_many_changes_error() -> ScimApiError {
    let detail = format!("One request can add or remove at most {MAX_MEMBER_CHANGES} members");
    ScimApiError::from_status(StatusCode::PAYLOAD_TOO_LARGE, detail)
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

/// Parses the user IDs and enforces the limit on changes, for operations in which each user may be a change.
pub(super) fn parse_limited_ids(values: &[Value]) -> Result<Vec<UserId>, ScimApiError> {
    let ids = parse_ids(values)?;
    if ids.len() > MAX_MEMBER_CHANGES { Err(too_many_changes_error()) } else { Ok(ids.into_iter().collect()) }
}

impl MemberChange {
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
            (PatchOpKind::Add, None) => Ok(Self::Add(parse_limited_ids(&parse_members(value)?)?)),
            (PatchOpKind::Replace, None) => Ok(Self::Replace(parse_ids(&parse_members(value)?)?)),
            (PatchOpKind::Remove, None) if value.is_null() => Ok(Self::Replace(BTreeSet::new())),
            // Some clients list the members to remove in `value`, not in a filter.
            (PatchOpKind::Remove, None) => Ok(Self::Remove(parse_limited_ids(&parse_members(value)?)?)),
            (PatchOpKind::Remove, Some(filter)) => Ok(Self::RemoveMatching(filter)),
            (PatchOpKind::Add | PatchOpKind::Replace, Some(_)) => {
                Err(PatchError::Mutability(target_slot.attribute.name).into())
            }
        }
    }
}

/// Applies membership changes within a transaction.
pub(super) struct MembershipWriter<'c> {
    call: &'c ScimCall,
    write_access: WriteAccess<'c>,
    group: GroupId,
    change_count: usize,
}

impl<'c> MembershipWriter<'c> {
    pub(super) const fn new(call: &'c ScimCall, write_access: WriteAccess<'c>, group: GroupId) -> Self {
        Self { call, write_access, group, change_count: 0 }
    }

    /// Applies one change.
    pub(super) fn apply(&mut self, tx: &mut Tx<'_>, change: &MemberChange) -> Result<(), HandlerError<ScimApiError>> {
        match change {
            MemberChange::Add(users) => self.add_members(tx, users),
            MemberChange::Remove(users) => self.remove_members(tx, users),
            MemberChange::RemoveMatching(filter) => {
                let users = self.find_matching(tx, filter)?;
                if users.is_empty() {
                    return Err(ScimApiError::from(PatchError::NoTarget("members")).into());
                }
                self.remove_members(tx, &users)
            }
            MemberChange::Replace(users) => {
                let old: BTreeSet<UserId> =
                    self.write_access.read_access(tx).member_ids(self.group)?.into_iter().collect();
                let removed: Vec<UserId> = old.difference(users).copied().collect();
                let added: Vec<UserId> = users.difference(&old).copied().collect();
                if removed.len() + added.len() > MAX_MEMBER_CHANGES {
                    return Err(too_many_changes_error().into());
                }
                self.remove_members(tx, &removed)?;
                self.add_members(tx, &added)
            }
        }
    }

    /// Finds the members that match a filter. If the filter selects them by ID, only those are read.
    fn find_matching(&self, tx: &Tx<'_>, filter: &Filter) -> Result<Vec<UserId>, AbortError> {
        let access = self.write_access.read_access(tx);
        let mut out = Vec::new();
        let filter_ids = ids_in_filter(filter);
        let uses_display_name = filter.uses_sub_attribute("display");
        let candidates = match &filter_ids {
            Some(ids) => ids.iter().filter_map(|id| UserId::parse(id).ok()).collect(),
            None => access.member_ids(self.group)?,
        };
        for user in candidates {
            let is_member =
                || Ok::<_, AbortError>(filter_ids.is_none() || access.membership(user, self.group)?.is_some());
            // Names are first read without guards: a transaction cannot guard the names of all members of a large
            // group.
            let may_match =
                filter.matches(&self.member_resource(EvaluatedTx::new(tx).before(), user, uses_display_name)?);
            if may_match
                && (!uses_display_name || filter.matches(&self.member_resource(tx, user, uses_display_name)?))
                && is_member()?
            {
                out.push(user);
            }
        }
        Ok(out)
    }

    /// Builds the representation of a member against which a filter is evaluated.
    fn member_resource(
        &self,
        read: &impl Read,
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

    fn count_change(&mut self) -> Result<(), ScimApiError> {
        self.change_count += 1;
        if self.change_count > MAX_MEMBER_CHANGES { Err(too_many_changes_error()) } else { Ok(()) }
    }

    fn add_members(&mut self, tx: &mut Tx<'_>, users: &[UserId]) -> Result<(), HandlerError<ScimApiError>> {
        let realm = &self.call.realm;
        let provenance = Provenance::Provisioning;
        let caller = &self.call.caller;
        let source = self.call.scim_source(tx)?;
        for user in users {
            let result = match &source {
                Some(source) => source.add_member(tx, self.group, *user)?,
                None => group::add_member(tx, realm, *user, self.group, None, provenance, caller)?
                    .map(|result| result.map(drop)),
            };
            if matches!(result, TxDecision::Commit(Ok(()))) {
                self.count_change()?;
            }
            Ok(result).into_result()?;
        }
        Ok(())
    }

    fn remove_members(&mut self, tx: &mut Tx<'_>, users: &[UserId]) -> Result<(), HandlerError<ScimApiError>> {
        let source = self.call.scim_source(tx)?;
        for user in users {
            let result = match &source {
                Some(source) => source.remove_member(tx, self.group, *user)?,
                None => group::remove_member(tx, &self.call.realm, *user, self.group, &self.call.caller)?,
            };
            match result {
                TxDecision::Commit(Ok(())) => self.count_change()?,
                // The user is being deleted, and their memberships with them.
                TxDecision::NoWrite(Err(MembershipError::UserNotFound)) => {}
                result => Ok(result).into_result()?,
            }
        }
        Ok(())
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
