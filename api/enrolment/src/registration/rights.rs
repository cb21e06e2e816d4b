//! Who may decide on an application.

use raft_store_core::{Abort, Denied, Read, Stored};
use woad_identity::access::{self, Allowed, Caller, Right};
use woad_identity::domain::{group, role, user};
use woad_identity::realm::Realms;
use woad_identity::registration::RegistrationRequest;
use woad_identity::role::Role;
use woad_identity::{GroupId, RealmId};

/// Checks that a caller may decide on an application: for each group to which it leads or, if it leads to none, for everybody.
///
/// # Errors
/// When they may not.
pub(super) fn may_decide<'a>(
    read: &impl Read,
    realm: &'a RealmId,
    request: &RegistrationRequest,
    caller: &'a Caller,
) -> Result<Allowed<'a>, Abort> {
    may_let_in(read, realm, &request.groups()?, caller)
}

/// Checks that a caller may let new people into each of these groups; into none: into the organisation alone.
///
/// # Errors
/// When they may not.
pub(crate) fn may_let_in<'a>(
    read: &impl Read,
    realm: &'a RealmId,
    groups: &[GroupId],
    caller: &'a Caller,
) -> Result<Allowed<'a>, Abort> {
    if give_roles(read, realm, groups)? {
        return access::may(read, realm, caller, Right::Administer);
    }
    for group in groups.iter().skip(1) {
        access::may(read, realm, caller, Right::DecideRegistration(Some(*group)))?;
    }
    access::may(read, realm, caller, Right::DecideRegistration(groups.first().copied()))
}

/// Whether somebody who joins these groups gets a role by them, or by those above. To give roles is the administrators' affair.
pub(crate) fn give_roles(read: &impl Read, realm: &RealmId, groups: &[GroupId]) -> Result<bool, Abort> {
    let all = with_those_above(read, realm, groups)?;
    Ok(role::are_given_to(read, realm, &all)?
        || !woad_identity::domain::app_role::of_groups(read, realm, &all)?.is_empty())
}

fn with_those_above(read: &impl Read, realm: &RealmId, groups: &[GroupId]) -> Result<Vec<GroupId>, Abort> {
    let mut all = Vec::new();
    for group in groups {
        all.extend(group::chain(read, realm, *group)?.unwrap_or_default().into_iter().map(|one| one.key.1));
    }
    Ok(all)
}

/// Whether a caller may decide on any application, and so is no stranger.
pub(super) fn is_trusted(read: &impl Read, realm: &Stored<Realms>, caller: &Caller) -> Result<bool, Abort> {
    match access::may(read, &realm.key, caller, Right::DecideRegistration(None)) {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}

/// Whether the labels count that a caller gives to a new account: those of programs that may decide on any application do. As labels
/// can give rights elsewhere, people have to be administrators for that, as everywhere.
pub(super) fn may_label(read: &impl Read, realm: &Stored<Realms>, caller: &Caller) -> Result<bool, Abort> {
    if !is_trusted(read, realm, caller)? {
        return Ok(false);
    }
    let Some(id) = caller.person() else { return Ok(true) };
    let Some(person) = user::get(read, &realm.key, id)? else { return Ok(false) };
    Ok(role::of_person(read, &realm.key, &person)?.iter().any(|held| held.role == Role::Administrator))
}

/// The same as an answer.
pub(super) fn decides(
    read: &impl Read,
    realm: &RealmId,
    request: &RegistrationRequest,
    caller: &Caller,
) -> Result<bool, Abort> {
    match may_decide(read, realm, request, caller) {
        Ok(_) => Ok(true),
        // Whose session has ended is told so, and not that nothing waits.
        Err(abort) if matches!(abort.denial(), Some(Denied::Needs(_) | Denied::Outranked)) => Ok(false),
        Err(abort) => Err(abort),
    }
}
