//! Giving a role, approving that, and taking it back.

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

/// Roles that are given to one person.
const MAX_OF_PERSON: usize = 1_000;
/// To one group: they are deleted with it, in one transaction.
const MAX_OF_GROUP: usize = 100;
/// Applications in which one person is given roles: a change of the person reads the roles of each.
const MAX_APPLICATIONS: usize = 200;
/// How long a proposal waits.
const PROPOSAL_MS: u64 = 7 * 86_400_000;

/// What became of a grant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Granted {
    /// They have the role, or will when it starts.
    Given,
    /// It waits for a second administrator.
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
        return Refused::field("ends_ms", "the role would end before it begins, or has ended already").stop();
    }
    let mut others = domain::app_role::given_to(tx, realm, *holder)?;
    others.retain(|other| other.key.2 != *role);
    let applications: BTreeSet<&str> =
        others.iter().map(|other| other.key.2.application()).chain([role.application()]).collect();
    match holder {
        Holder::Person(_) if others.len() >= MAX_OF_PERSON => {
            Refused::Limit(MAX_OF_PERSON, "roles of one person").stop()
        }
        Holder::Group(_) if others.len() >= MAX_OF_GROUP => Refused::Limit(MAX_OF_GROUP, "roles of one group").stop(),
        _ if applications.len() > MAX_APPLICATIONS => {
            Refused::Limit(MAX_APPLICATIONS, "applications in the roles of one person").stop()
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

/// Gives a role to a person or to everybody in a group; who has it gets the new span. One that needs approval is only proposed,
/// unless an operator gives it.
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
    // A client could be the approver's own.
    let by = caller.person().ok_or(Refused::TwoPeople)?.0.to_vec();
    let expires_ms = tx.now().plus_ms(PROPOSAL_MS).0;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ =
        tx.put::<Proposals>(at, Proposal { born, starts_ms: span.starts_ms, ends_ms: span.ends_ms, by, expires_ms })?;
    let changes = json!({ "role": role.to_string(), "starts_ms": span.starts_ms, "ends_ms": span.ends_ms });
    domain::record(tx, &allowed, "app_role.propose", &holder.to_string(), changes)?;
    Ok(Granted::Proposed)
}

/// Gives a role as it was proposed, as an administrator who neither proposed it nor gets it, or as an operator. With `seen`, only if
/// the proposal is still the one that lapses then.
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

/// Drops a proposal.
pub fn turn_down(tx: &mut Tx<'_>, realm: &RealmId, (role, holder): (&RoleName, Holder), caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    if !tx.delete::<Proposals>(&(realm.clone(), holder, role.clone()))? {
        return Refused::NoProposal.stop();
    }
    Ok(domain::record(tx, &allowed, "app_role.turn_down", &holder.to_string(), json!({ "role": role.to_string() }))?)
}

/// Takes a role back: decisions, introspection and userinfo are without it at once at every node. It takes no approval.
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
