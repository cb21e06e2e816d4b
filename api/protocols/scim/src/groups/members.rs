//! Changes to a group's members. A group may have more members than a request can hold, so they are changed one by one,
//! and all of them are read only for an operation that concerns all.

use std::collections::BTreeSet;

use http::StatusCode;
use raft_store_core::{Abort, Evaluated, Read, Tx, TxDecision};
use serde_json::{Map, Value};
use woad_http::ScimType;
use woad_identity::access::Allowed;
use woad_identity::group::{self, MemberError};
use woad_identity::step::{Step, Stop};
use woad_identity::user::Provenance;
use woad_identity::{GroupId, UserId};
use woad_scim_resources::filter::{Filter, Lookup, lookups};
use woad_scim_resources::limits::MAX_MEMBER_CHANGES;
use woad_scim_resources::path::Place;
use woad_scim_resources::render::{location, member_name};
use woad_scim_resources::schema::{GROUPS, USERS};

use crate::call::Call;
use crate::fault::Fault;
use crate::input;
use crate::patch::{Change, Operation, PatchError, Target};

/// One change to a group's members.
#[derive(Clone, Debug)]
pub(super) enum MemberChange {
    /// Adds these users.
    Join(Vec<UserId>),
    /// Removes these users, if they are members.
    Leave(Vec<UserId>),
    /// Removes the members that match the filter; there must be at least one.
    LeaveWhere(Filter),
    /// Makes these users the only members. Those who are already members do not count towards the limit on changes.
    Become(BTreeSet<UserId>),
}

/// Creates the error for a value that is not a valid user or group ID.
pub(super) fn no_id(attribute: &str) -> Fault {
    Fault::bad(ScimType::InvalidValue, format!("{attribute} has a value that is not a valid id"))
}

fn too_many() -> Fault {
    let detail = format!("One request can add or remove at most {MAX_MEMBER_CHANGES} members");
    Fault::status(StatusCode::PAYLOAD_TOO_LARGE, detail)
}

/// Parses the user IDs in the values of `members`.
pub(super) fn ids(values: &[Value]) -> Result<BTreeSet<UserId>, Fault> {
    let mut out = BTreeSet::new();
    for value in values {
        if value.get("type").and_then(Value::as_str).is_some_and(|kind| !kind.eq_ignore_ascii_case(USERS.name)) {
            return Err(Fault::bad(ScimType::InvalidValue, "members must be users; to create a subgroup, set its parentGroup"));
        }
        let id = value.get("value").and_then(Value::as_str).unwrap_or_default();
        out.insert(UserId::parse(id).map_err(|_| no_id("members"))?);
    }
    Ok(out)
}

/// Parses the user IDs and enforces the limit on changes, for operations in which each user may be a change.
pub(super) fn few_ids(values: &[Value]) -> Result<Vec<UserId>, Fault> {
    let ids = ids(values)?;
    if ids.len() > MAX_MEMBER_CHANGES { Err(too_many()) } else { Ok(ids.into_iter().collect()) }
}

impl MemberChange {
    /// Converts a PATCH operation on `members`.
    pub(super) fn of(operation: Operation) -> Result<Self, Fault> {
        let Operation { change, target: Target { place, filter, sub }, value } = operation;
        if sub.is_some() {
            // The sub-attributes of a membership are immutable.
            return Err(PatchError::Mutability(place.attribute.name).into());
        }
        let named = |value: Value| input::values(place.attribute, value).map_err(PatchError::from);
        match (change, filter) {
            (Change::Add, None) => Ok(Self::Join(few_ids(&named(value)?)?)),
            (Change::Replace, None) => Ok(Self::Become(ids(&named(value)?)?)),
            (Change::Remove, None) if value.is_null() => Ok(Self::Become(BTreeSet::new())),
            // Some clients list the members to remove in `value`, not in a filter.
            (Change::Remove, None) => Ok(Self::Leave(few_ids(&named(value)?)?)),
            (Change::Remove, Some(filter)) => Ok(Self::LeaveWhere(filter)),
            (Change::Add | Change::Replace, Some(_)) => Err(PatchError::Mutability(place.attribute.name).into()),
        }
    }
}

/// Applies membership changes within a transaction.
pub(super) struct Members<'c> {
    call: &'c Call,
    allowed: Allowed<'c>,
    group: GroupId,
    changed: usize,
}

impl<'c> Members<'c> {
    pub(super) const fn new(call: &'c Call, allowed: Allowed<'c>, group: GroupId) -> Self {
        Self { call, allowed, group, changed: 0 }
    }

    /// Applies one change.
    pub(super) fn apply(&mut self, tx: &mut Tx<'_>, change: &MemberChange) -> Result<(), Stop<Fault>> {
        match change {
            MemberChange::Join(users) => self.join(tx, users),
            MemberChange::Leave(users) => self.leave(tx, users),
            MemberChange::LeaveWhere(filter) => {
                let users = self.chosen(tx, filter)?;
                if users.is_empty() {
                    return Err(Fault::from(PatchError::NoTarget("members")).into());
                }
                self.leave(tx, &users)
            }
            MemberChange::Become(users) => {
                let old: BTreeSet<UserId> = self.allowed.see(tx).member_ids(self.group)?.into_iter().collect();
                let gone: Vec<UserId> = old.difference(users).copied().collect();
                let new: Vec<UserId> = users.difference(&old).copied().collect();
                if gone.len() + new.len() > MAX_MEMBER_CHANGES {
                    return Err(too_many().into());
                }
                self.leave(tx, &gone)?;
                self.join(tx, &new)
            }
        }
    }

    /// Finds the members that match a filter. If the filter selects them by ID, only those are read.
    fn chosen(&self, tx: &Tx<'_>, filter: &Filter) -> Result<Vec<UserId>, Abort> {
        let seen = self.allowed.see(tx);
        let mut out = Vec::new();
        let (named, by_name) = (by_id(filter), filter.looks_at("display"));
        let candidates = match &named {
            Some(ids) => ids.iter().filter_map(|id| UserId::parse(id).ok()).collect(),
            None => seen.member_ids(self.group)?,
        };
        for user in candidates {
            let is_member = || Ok::<_, Abort>(named.is_none() || seen.membership(user, self.group)?.is_some());
            // Names are first read without guards: a transaction cannot guard the names of all members of a large
            // group.
            let may_match = filter.matches(&self.shown(Evaluated::of(tx).before(), user, by_name)?);
            if may_match && (!by_name || filter.matches(&self.shown(tx, user, true)?)) && is_member()? {
                out.push(user);
            }
        }
        Ok(out)
    }

    /// Builds the representation of a member against which a filter is evaluated.
    fn shown(&self, read: &impl Read, user: UserId, with_name: bool) -> Result<Map<String, Value>, Abort> {
        let id = user.to_string();
        let at = location(&self.call.base, &USERS, &id);
        let parts = [("value", id), ("$ref", at), ("type", USERS.name.to_owned())];
        let mut fields: Map<String, Value> =
            parts.into_iter().map(|(name, value)| (name.to_owned(), value.into())).collect();
        if with_name && let Some(user) = self.allowed.see(read).user(user)? {
            fields.insert("display".to_owned(), member_name(&user.row).into());
        }
        Ok(fields)
    }

    fn count(&mut self) -> Result<(), Fault> {
        self.changed += 1;
        if self.changed > MAX_MEMBER_CHANGES { Err(too_many()) } else { Ok(()) }
    }

    fn join(&mut self, tx: &mut Tx<'_>, users: &[UserId]) -> Result<(), Stop<Fault>> {
        let (realm, by, caller) = (&self.call.realm, Provenance::Provisioning, &self.call.caller);
        let supplier = self.call.supplier(tx)?;
        for user in users {
            let joined = match &supplier {
                Some(supplier) => supplier.set_member(tx, self.group, *user, true)?,
                None => {
                    group::add_member(tx, realm, *user, self.group, None, by, caller)?.map(|joined| joined.map(drop))
                }
            };
            if matches!(joined, TxDecision::Commit(Ok(()))) {
                self.count()?;
            }
            Ok(joined).step()?;
        }
        Ok(())
    }

    fn leave(&mut self, tx: &mut Tx<'_>, users: &[UserId]) -> Result<(), Stop<Fault>> {
        let supplier = self.call.supplier(tx)?;
        for user in users {
            let left = match &supplier {
                Some(supplier) => supplier.set_member(tx, self.group, *user, false)?,
                None => group::remove_member(tx, &self.call.realm, *user, self.group, &self.call.caller)?,
            };
            match left {
                TxDecision::Commit(Ok(())) => self.count()?,
                // The user is being deleted, and their memberships with them.
                TxDecision::NoWrite(Err(MemberError::NoSuchUser)) => {}
                left => Ok(left).step()?,
            }
        }
        Ok(())
    }
}

/// Returns the IDs in the filter, if only members with one of these IDs can match it.
fn by_id(filter: &Filter) -> Option<Vec<String>> {
    let members = GROUPS.attribute("members")?;
    let place = Place { extension: None, attribute: members };
    let found = lookups(&Filter::Within(place, Box::new(filter.clone())))?;
    let id = |lookup| match lookup {
        Lookup::WithMember(id) => Some(id),
        _ => None,
    };
    found.into_iter().map(id).collect()
}
