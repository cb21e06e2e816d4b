//! Changes of a group's members. A group may have more members than a request can hold. So they are changed one by one,
//! and all are read only for an operation that concerns all.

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

/// One change.
#[derive(Clone, Debug)]
pub(super) enum MemberChange {
    /// These join.
    Join(Vec<UserId>),
    /// These leave, if they are in.
    Leave(Vec<UserId>),
    /// Members that match the filter leave; there must be at least one.
    LeaveWhere(Filter),
    /// These become the only members. Those who are members already do not count towards the limit of changes.
    Become(BTreeSet<UserId>),
}

/// The error for a value that should be the id of a user or group, and is not.
pub(super) fn no_id(attribute: &str) -> Fault {
    Fault::bad(ScimType::InvalidValue, format!("{attribute} has a value that is no id"))
}

fn too_many() -> Fault {
    let detail = format!("One request adds or removes at most {MAX_MEMBER_CHANGES} members");
    Fault::status(StatusCode::PAYLOAD_TOO_LARGE, detail)
}

/// The ids of the users in the values of `members`.
pub(super) fn ids(values: &[Value]) -> Result<BTreeSet<UserId>, Fault> {
    let mut out = BTreeSet::new();
    for value in values {
        if value.get("type").and_then(Value::as_str).is_some_and(|kind| !kind.eq_ignore_ascii_case(USERS.name)) {
            return Err(Fault::bad(ScimType::InvalidValue, "members are users; a subgroup names its parent"));
        }
        let id = value.get("value").and_then(Value::as_str).unwrap_or_default();
        out.insert(UserId::parse(id).map_err(|_| no_id("members"))?);
    }
    Ok(out)
}

/// The same with the limit of changes, for operations in which each user may be one.
pub(super) fn few_ids(values: &[Value]) -> Result<Vec<UserId>, Fault> {
    let ids = ids(values)?;
    if ids.len() > MAX_MEMBER_CHANGES { Err(too_many()) } else { Ok(ids.into_iter().collect()) }
}

impl MemberChange {
    /// From an operation on `members`.
    pub(super) fn of(operation: Operation) -> Result<Self, Fault> {
        let Operation { change, target: Target { place, filter, sub }, value } = operation;
        if sub.is_some() {
            // The parts of a membership can't be changed.
            return Err(PatchError::Mutability(place.attribute.name).into());
        }
        let named = |value: Value| input::values(place.attribute, value).map_err(PatchError::from);
        match (change, filter) {
            (Change::Add, None) => Ok(Self::Join(few_ids(&named(value)?)?)),
            (Change::Replace, None) => Ok(Self::Become(ids(&named(value)?)?)),
            (Change::Remove, None) if value.is_null() => Ok(Self::Become(BTreeSet::new())),
            // Some clients name the members to remove in `value`, not in a filter.
            (Change::Remove, None) => Ok(Self::Leave(few_ids(&named(value)?)?)),
            (Change::Remove, Some(filter)) => Ok(Self::LeaveWhere(filter)),
            (Change::Add | Change::Replace, Some(_)) => Err(PatchError::Mutability(place.attribute.name).into()),
        }
    }
}

/// Changes members in a transaction.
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

    /// Makes one change.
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

    /// The members that match a filter. If it names them by id, only those are read.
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
            // Names are first read without guards: a transaction can't guard those of all members of a large group.
            let may_match = filter.matches(&self.shown(Evaluated::of(tx).before(), user, by_name)?);
            if may_match && (!by_name || filter.matches(&self.shown(tx, user, true)?)) && is_member()? {
                out.push(user);
            }
        }
        Ok(out)
    }

    /// A member as a filter sees it.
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

/// The ids that the filter asks for, if only members with one of these ids can match it.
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
