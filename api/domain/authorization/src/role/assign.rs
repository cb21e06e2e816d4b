//! Grants, approves and revokes role assignments.

use std::collections::BTreeSet;

use raft_store_core::{Read, Tx};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;
use woad_identity::access::{self, Allowed, Right};
use woad_identity::app_role::{Assignment, AssignmentKey, Assignments, Catalogues, Proposal, Proposals, RoleName};
use woad_identity::group::Span;
use woad_identity::role::{AnyRole, Holder};
use woad_identity::{Caller, RealmId, UserId, domain};

use crate::find;
use crate::refused::{Done, Refused};

/// Maximum number of roles assigned to one user.
const MAX_OF_PERSON: usize = 1_000;
/// Maximum number of roles assigned to one group. They are deleted with the group, in one transaction.
const MAX_OF_GROUP: usize = 100;
/// Maximum number of applications in which one user has roles. A change to the user reads the roles of each.
const MAX_APPLICATIONS: usize = 200;
/// How long a proposal stays open.
const PROPOSAL_MS: u64 = 7 * 86_400_000;

/// The outcome of granting a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Granted {
    /// The holder has the role, or will have it from its start time.
    Given,
    /// The grant awaits approval by a second administrator.
    Proposed,
}

fn is_there(tx: &Tx<'_>, realm: &RealmId, holder: Holder) -> Done<()> {
    match (find::name_of(tx, realm, holder)?, holder) {
        (Some(_), _) => Ok(()),
        (None, Holder::Person(id)) => Refused::NoUser(id.to_string()).stop(),
        (None, Holder::Group(id)) => Refused::NoGroup(id.to_string()).stop(),
    }
}

fn check(tx: &Tx<'_>, (realm, holder, role): &AssignmentKey, span: Span) -> Done<()> {
    is_there(tx, realm, *holder)?;
    if span.ends_ms != 0 && span.ends_ms <= span.starts_ms.max(tx.now().0) {
        return Refused::field("ends_ms", "the role would end before it begins, or has already ended").stop();
    }
    let mut others = domain::app_role::given_to(tx, realm, *holder)?;
    others.retain(|other| other.key.2 != *role);
    let applications: BTreeSet<&str> =
        others.iter().map(|other| other.key.2.application()).chain([role.application()]).collect();
    match holder {
        Holder::Person(_) if others.len() >= MAX_OF_PERSON => {
            Refused::Limit(MAX_OF_PERSON, "roles per user").stop()
        }
        Holder::Group(_) if others.len() >= MAX_OF_GROUP => Refused::Limit(MAX_OF_GROUP, "roles per group").stop(),
        _ if applications.len() > MAX_APPLICATIONS => {
            Refused::Limit(MAX_APPLICATIONS, "applications in the roles of one user").stop()
        }
        _ => Ok(()),
    }
}

fn assign(
    tx: &mut Tx<'_>,
    at: AssignmentKey,
    (born, span): (u64, Span),
    proposer: Option<UserId>,
    allowed: &Allowed<'_>,
) -> Done<()> {
    let Span { starts_ms, ends_ms } = span;
    let mut changes = json!({ "role": at.2.to_string(), "starts_ms": starts_ms, "ends_ms": ends_ms });
    if let (Some(all), Some(proposer)) = (changes.as_object_mut(), proposer) {
        all.insert("proposed_by".to_owned(), proposer.to_string().into());
    }
    let what = match at.1 {
        Holder::Person(_) => "user.grant_app_role",
        Holder::Group(_) => "group.grant_app_role",
    };
    domain::record(tx, allowed, what, &at.1.to_string(), changes)?;
    tx.delete::<Proposals>(&at)?;
    let since_ms = tx.now().0;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Assignments>(at, Assignment { born, since_ms, starts_ms, ends_ms })?;
    Ok(())
}

/// Grants a role to a user or to all members of a group. An existing assignment gets the new validity period. A role
/// that needs approval is only proposed, unless an operator grants it.
pub fn grant(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (role, holder): (&RoleName, Holder),
    span: Span,
    caller: &Caller,
) -> Done<Granted> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let definition =
        Catalogues::new(tx, realm).role(role)?.cloned().ok_or_else(|| Refused::NoRole(role.to_string()))?;
    let (at, born) = ((realm.clone(), holder, role.clone()), definition.born);
    check(tx, &at, span)?;
    let is_same = |old: &Assignment| (old.born, old.starts_ms, old.ends_ms) == (born, span.starts_ms, span.ends_ms);
    if tx.get::<Assignments>(&at)?.is_some_and(|old| is_same(&old.row)) {
        return Ok(Granted::Given);
    }
    if definition.needs_approval && matches!(holder, Holder::Group(_)) {
        return Refused::ApprovalByGroup.stop();
    }
    if !definition.needs_approval || access::can_skip_approval(tx, realm, caller)? {
        if access::extends_own_role(tx, realm, caller, (&AnyRole::Application(role.clone()), holder), span.ends_ms)? {
            return Refused::OwnRole.stop();
        }
        assign(tx, at, (born, span), None, &allowed)?;
        return Ok(Granted::Given);
    }
    // Only a user can propose, because a client could belong to the approver.
    let by = caller.person().ok_or(Refused::TwoPeople)?.0.to_vec();
    let expires_ms = tx.now().plus_ms(PROPOSAL_MS).0;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ =
        tx.put::<Proposals>(at, Proposal { born, starts_ms: span.starts_ms, ends_ms: span.ends_ms, by, expires_ms })?;
    let changes = json!({ "role": role.to_string(), "starts_ms": span.starts_ms, "ends_ms": span.ends_ms });
    domain::record(tx, &allowed, "app_role.propose", &holder.to_string(), changes)?;
    Ok(Granted::Proposed)
}

/// Grants a role as proposed. The caller must be an operator, or an administrator who neither proposed the role nor
/// receives it. If `seen` is set, the proposal must still be the one that expires at that time.
pub fn approve(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (role, holder): (&RoleName, Holder),
    seen: Option<u64>,
    caller: &Caller,
) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let at = (realm.clone(), holder, role.clone());
    let proposal = tx.get::<Proposals>(&at)?.map(|stored| stored.row);
    let proposal = proposal.filter(|row| seen.is_none_or(|seen| seen == row.expires_ms)).ok_or(Refused::NoProposal)?;
    if Catalogues::new(tx, realm).live(role, proposal.born)?.is_none() {
        return Refused::NoProposal.stop();
    }
    let proposer = find::id(&proposal.by).map(UserId);
    if !access::can_approve(tx, realm, caller, proposer, holder)? {
        return Refused::TwoPeople.stop();
    }
    let span = Span { starts_ms: proposal.starts_ms, ends_ms: proposal.ends_ms };
    check(tx, &at, span)?;
    assign(tx, at, (proposal.born, span), proposer, &allowed)
}

/// Rejects a proposal.
pub fn turn_down(tx: &mut Tx<'_>, realm: &RealmId, (role, holder): (&RoleName, Holder), caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    if !tx.delete::<Proposals>(&(realm.clone(), holder, role.clone()))? {
        return Refused::NoProposal.stop();
    }
    Ok(domain::record(tx, &allowed, "app_role.turn_down", &holder.to_string(), json!({ "role": role.to_string() }))?)
}

/// Revokes a role. Decisions, introspection and userinfo omit it immediately on every node. Revocation needs no
/// approval.
pub fn withdraw(tx: &mut Tx<'_>, realm: &RealmId, (role, holder): (&RoleName, Holder), caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    if !tx.delete::<Assignments>(&(realm.clone(), holder, role.clone()))? {
        return Refused::NotAssigned.stop();
    }
    let what = match holder {
        Holder::Person(_) => "user.withdraw_app_role",
        Holder::Group(_) => "group.withdraw_app_role",
    };
    Ok(domain::record(tx, &allowed, what, &holder.to_string(), json!({ "role": role.to_string() }))?)
}
