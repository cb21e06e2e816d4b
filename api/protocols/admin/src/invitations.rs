//! Handlers for invitations to a realm.

use axum::Json;
use raft_store_core::{Abort, Freshness};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::invitation::Invite;
use woad_enrolment::invitation::{self, NewInvitation, Open};
use woad_enrolment::letter::Fresh;
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::step::{Step, Stop};
use woad_identity::{InvitationId, outbox};

use crate::answer::Created;
use crate::call::{Call, ClusterCall, not_found};
use crate::groups::GroupRef;

/// An invitation that has not been accepted yet.
#[derive(Serialize, JsonSchema)]
pub(crate) struct InvitationView {
    id: String,
    email: String,
    name: String,
    /// The full names of the groups that the invitee will join.
    groups: Vec<String>,
    /// The user name of the inviter; absent if the inviter was an operator or no longer exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    inviter: Option<String>,
    created_ms: u64,
    /// The expiry time of the link.
    ends_ms: u64,
    /// The delivery state of the email: `waiting`, `under-way`, `in-doubt`, `sent`, `failed`, `dropped` or `replaced`.
    /// Absent if the state is no longer stored.
    #[serde(skip_serializing_if = "Option::is_none")]
    mail: Option<&'static str>,
    /// The mail server's last response.
    #[serde(skip_serializing_if = "Option::is_none")]
    mail_answer: Option<String>,
    /// The user name of a member with a different email address who wants to use the invitation. This needs approval.
    #[serde(skip_serializing_if = "Option::is_none")]
    claimant: Option<String>,
}

impl InvitationView {
    fn of(open: Open) -> Result<Self, Abort> {
        let Open { invitation, groups, inviter, claimant, mail, .. } = open;
        let state = mail.as_ref().map(outbox::Message::state).transpose()?;
        Ok(Self {
            id: invitation.key.1.to_string(),
            groups,
            inviter: inviter.map(|person| person.user_name),
            created_ms: invitation.row.created_ms,
            ends_ms: invitation.row.link_ends_ms,
            mail: state.map(outbox::State::name),
            mail_answer: mail.map(|mail| mail.answer).filter(|answer| !answer.is_empty()),
            claimant: claimant.map(|person| person.user_name),
            email: invitation.row.email,
            name: invitation.row.name,
        })
    }
}

/// The open invitations: first those that await a decision, then the newest.
#[derive(Serialize, JsonSchema)]
pub(crate) struct InvitationList {
    invitations: Vec<InvitationView>,
}

fn none() -> Problem {
    not_found("invitation", "no-such-invitation")
}

fn id(call: &ClusterCall) -> Result<InvitationId, Problem> {
    InvitationId::parse(call.parameter(1)).map_err(|_| none())
}

async fn listed(call: &ClusterCall, fresh: Freshness) -> Result<Vec<InvitationView>, Problem> {
    let found = call.view(fresh, |view| {
        let realm = call.realm(view)?;
        let all = invitation::list(view, &realm, &call.caller)?;
        Ok(all.into_iter().map(InvitationView::of).collect::<Result<Vec<_>, _>>()?)
    });
    found.await
}

async fn shown(call: &ClusterCall, id: &str, fresh: Freshness) -> Result<InvitationView, Problem> {
    listed(call, fresh).await?.into_iter().find(|one| one.id == id).ok_or_else(none)
}

pub(crate) async fn list(call: Call) -> Result<Json<InvitationList>, Problem> {
    Ok(Json(InvitationList { invitations: listed(&call, call.freshness()).await? }))
}

pub(crate) async fn invite(call: Call<Invite>) -> Result<Created<InvitationView>, Problem> {
    let Invite { email, name, language, groups } = &call.body;
    let (id, fresh) = (InvitationId::from_random(call.random()?), Fresh::new(call.random()?, call.random()?));
    let key = call.idempotency_key(call.realm_id()?.as_str())?;
    let done = call.transact(|tx| {
        idempotent(tx, key.as_ref(), InvitationId::to_string, |tx| {
            let realm = call.realm(tx)?;
            let seen = call.see(tx, &realm.key)?;
            let groups = groups.iter().map(|group| Ok(GroupRef::lenient(group).find(seen)?.key.1));
            let groups = groups.collect::<Result<Vec<_>, Stop<Problem>>>()?;
            let new = NewInvitation { email: email.clone(), name: name.clone(), language: language.clone(), groups };
            invitation::create(tx, &realm, &new, id, &fresh, &call.caller).step()?;
            Ok(id)
        })
    });
    let done = done.await?;
    let (id, replayed) = match done.answer {
        Creation::Made(id) => (id.to_string(), false),
        Creation::Replayed(id) => (id, true),
    };
    let body = shown(&call, &id, Freshness::AtLeast(done.revision)).await?;
    Ok(Created { location: None, replayed, body })
}

pub(crate) async fn resend(call: Call) -> Result<Json<InvitationView>, Problem> {
    let (id, fresh) = (id(&call)?, Fresh::new(call.random()?, call.random()?));
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?;
        Ok(invitation::send_again(tx, &realm, id, &fresh, &call.caller).step()?)
    });
    let revision = done.await?.revision;
    shown(&call, &id.to_string(), Freshness::AtLeast(revision)).await.map(Json)
}

pub(crate) async fn approve(call: Call) -> Result<(), Problem> {
    let (id, random) = (id(&call)?, call.random()?);
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?;
        Ok(invitation::allow(tx, &realm, id, random, &call.caller).step()?)
    });
    done.await.map(drop)
}

pub(crate) async fn refuse(call: Call) -> Result<(), Problem> {
    let id = id(&call)?;
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(invitation::turn_down(tx, &realm, id, &call.caller).step()?)
    });
    done.await.map(drop)
}

pub(crate) async fn withdraw(call: Call) -> Result<(), Problem> {
    let id = id(&call)?;
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(invitation::withdraw(tx, &realm, id, &call.caller).step()?)
    });
    done.await.map(drop)
}
