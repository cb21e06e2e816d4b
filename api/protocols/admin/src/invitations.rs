//! Handlers for invitations to a realm.

use axum::Json;
use raft_store_core::{AbortError, Freshness};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::invitation::CreateInvitationRequest;
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::invitation::{self, NewInvitation, ResolvedInvitation};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::InvitationId;
use woad_identity::RecordKey as _;
use woad_identity::events::outbox;
use woad_identity::transaction_step::{HandlerError, TransactionStep};

use crate::call::{AdminCall, ClusterCall, not_found};
use crate::groups::GroupRef;
use crate::path::InvitationPath;
use crate::responses::CreatedResponse;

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
    #[serde(rename = "ends_ms")]
    expires_ms: u64,
    /// The delivery state of the email: `waiting`, `under-way`, `in-doubt`, `sent`, `failed`, `dropped` or `replaced`.
    /// Absent if the state is no longer stored.
    #[serde(rename = "mail", skip_serializing_if = "Option::is_none")]
    email_state: Option<&'static str>,
    /// The SMTP server's last response.
    #[serde(rename = "mail_answer", skip_serializing_if = "Option::is_none")]
    smtp_response: Option<String>,
    /// The user name of a member with a different email address who wants to use the invitation. This needs approval.
    #[serde(skip_serializing_if = "Option::is_none")]
    claimant: Option<String>,
}

impl InvitationView {
    fn from_resolved(open: ResolvedInvitation) -> Result<Self, AbortError> {
        let ResolvedInvitation { invitation, groups, inviter, claimant, email_message: message, .. } = open;
        let state = message.as_ref().map(outbox::OutboxMessage::state).transpose()?;
        Ok(Self {
            id: invitation.id().to_string(),
            groups,
            inviter: inviter.map(|user| user.user_name),
            created_ms: invitation.row.created_ms,
            expires_ms: invitation.row.link_expires_ms,
            email_state: state.map(outbox::MessageState::name),
            smtp_response: message.map(|message| message.last_response).filter(|response| !response.is_empty()),
            claimant: claimant.map(|user| user.user_name),
            email: invitation.row.email,
            name: invitation.row.name,
        })
    }
}

/// The open invitations: first those that await a decision, then the newest.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "InvitationList")]
pub(crate) struct ListInvitationsResponse {
    invitations: Vec<InvitationView>,
}

pub(crate) fn invitation_not_found() -> Problem {
    not_found("invitation", "no-such-invitation")
}

pub(crate) fn parse_id(path: &InvitationPath) -> Result<InvitationId, Problem> {
    InvitationId::parse(&path.invitation).map_err(|_| invitation_not_found())
}

async fn load_views(call: &ClusterCall, fresh: Freshness) -> Result<Vec<InvitationView>, Problem> {
    let views = call.read_at(fresh, |view| {
        let realm = call.load_realm(view)?;
        let invitations = invitation::list(view, &realm, &call.caller)?;
        Ok(invitations.into_iter().map(InvitationView::from_resolved).collect::<Result<Vec<_>, _>>()?)
    });
    views.await
}

async fn load_view(call: &ClusterCall, id: &str, fresh: Freshness) -> Result<InvitationView, Problem> {
    let id = InvitationId::parse(id).map_err(|_| invitation_not_found())?;
    let found = call.read_at(fresh, |view| {
        let realm = call.load_realm(view)?;
        let open = invitation::find_open(view, &realm.key, id, &call.caller)?.ok_or_else(invitation_not_found)?;
        Ok(InvitationView::from_resolved(open)?)
    });
    found.await
}

/// Handles `GET /v1/realms/{realm}/invitations`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListInvitationsResponse>, Problem> {
    Ok(Json(ListInvitationsResponse { invitations: load_views(&call, call.freshness()).await? }))
}

/// Handles `POST /v1/realms/{realm}/invitations`.
pub(crate) async fn invite(
    call: AdminCall<CreateInvitationRequest>,
) -> Result<CreatedResponse<InvitationView>, Problem> {
    let CreateInvitationRequest { email, name, language, groups } = &call.body;
    let id = InvitationId::from_random(call.random_bytes()?);
    let fresh = LinkRandomness::new(call.random_bytes()?, call.random_bytes()?);
    let key = call.idempotency_key(call.realm_id()?.as_str())?;
    let result = call.transact(|tx| {
        create_once(tx, key.as_ref(), InvitationId::to_string, |tx| {
            let realm = call.load_realm(tx)?;
            let access = call.authorize_read(tx, &realm.key)?;
            let groups = groups.iter().map(|group| Ok(GroupRef::parse_lenient(group).load(access)?.key.1));
            let groups = groups.collect::<Result<Vec<_>, HandlerError<Problem>>>()?;
            let new = NewInvitation { email: email.clone(), name: name.clone(), language: language.clone(), groups };
            invitation::create(tx, &realm, &new, id, &fresh, &call.caller).into_result()?;
            Ok(id)
        })
    });
    let result = result.await?;
    let (id, replayed) = match result.value {
        CreateOutcome::Created(id) => (id.to_string(), false),
        CreateOutcome::Replayed(id) => (id, true),
    };
    let body = load_view(&call, &id, Freshness::AtLeast(result.revision)).await?;
    Ok(CreatedResponse { location: None, replayed, body })
}

/// Handles `POST /v1/realms/{realm}/invitations/{invitation}/resend`.
pub(crate) async fn resend(call: AdminCall<EmptyBody, InvitationPath>) -> Result<Json<InvitationView>, Problem> {
    let id = parse_id(&call.path)?;
    let fresh = LinkRandomness::new(call.random_bytes()?, call.random_bytes()?);
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(invitation::resend(tx, &realm, id, &fresh, &call.caller).into_result()?)
    });
    let revision = result.await?.revision;
    load_view(&call, &id.to_string(), Freshness::AtLeast(revision)).await.map(Json)
}

/// Handles `POST /v1/realms/{realm}/invitations/{invitation}/approve`.
pub(crate) async fn approve(call: AdminCall<EmptyBody, InvitationPath>) -> Result<(), Problem> {
    let id = parse_id(&call.path)?;
    let random = call.random_bytes()?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(invitation::approve_claim(tx, &realm, id, random, &call.caller).into_result()?)
    });
    result.await.map(drop)
}

/// Handles `POST /v1/realms/{realm}/invitations/{invitation}/refuse`.
pub(crate) async fn reject(call: AdminCall<EmptyBody, InvitationPath>) -> Result<(), Problem> {
    let id = parse_id(&call.path)?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(invitation::reject_claim(tx, &realm, id, &call.caller).into_result()?)
    });
    result.await.map(drop)
}

/// Handles `DELETE /v1/realms/{realm}/invitations/{invitation}`.
pub(crate) async fn revoke(call: AdminCall<EmptyBody, InvitationPath>) -> Result<(), Problem> {
    let id = parse_id(&call.path)?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(invitation::revoke(tx, &realm, id, &call.caller).into_result()?)
    });
    result.await.map(drop)
}
