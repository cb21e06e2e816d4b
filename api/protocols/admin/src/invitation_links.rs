//! Handlers for invitation links.

use axum::Json;
use raft_store_core::Freshness;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::invitation::CreateInvitationLinkRequest;
use woad_enrolment::invitation::link::{self, NewLink, ResolvedLink};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::{InvitationId, RecordKey as _};

use crate::call::{AdminCall, ClusterCall};
use crate::groups::GroupRef;
use crate::invitations::{invitation_not_found, parse_id};
use crate::path::InvitationPath;
use crate::responses::CreatedResponse;

/// An invitation link that has not expired.
#[derive(Serialize, JsonSchema)]
pub(crate) struct InvitationLinkView {
    id: String,
    name: String,
    /// The URL to share. Only the response that created the link has it; a replayed response does not.
    #[serde(skip_serializing_if = "Option::is_none")]
    url: Option<String>,
    /// The full names of the groups that its users join.
    groups: Vec<String>,
    /// The user name of its creator; absent if the creator was an operator or no longer exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    inviter: Option<String>,
    /// `active`, or why the link cannot be used: `used-up`, `group-deleted`, `ended-by-restore`, or `unauthorized` if its
    /// creator has lost the permission to invite.
    status: &'static str,
    /// The number of users who have joined.
    uses: u32,
    max_uses: u32,
    created_ms: u64,
    expires_ms: u64,
}

impl From<ResolvedLink> for InvitationLinkView {
    fn from(ResolvedLink { link, groups, inviter, status, .. }: ResolvedLink) -> Self {
        Self {
            id: link.id().to_string(),
            name: link.row.name,
            url: None,
            groups,
            inviter: inviter.map(|user| user.user_name),
            status: status.name(),
            uses: link.row.uses,
            max_uses: link.row.max_uses,
            created_ms: link.row.created_ms,
            expires_ms: link.row.expires_ms,
        }
    }
}

/// The invitation links, newest first.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListInvitationLinksResponse {
    links: Vec<InvitationLinkView>,
}

async fn load_views(call: &ClusterCall, fresh: Freshness) -> Result<Vec<InvitationLinkView>, Problem> {
    let views = call.read_at(fresh, |view| {
        let realm = call.load_realm(view)?.key;
        Ok(link::list(view, &realm, &call.caller)?.into_iter().map(InvitationLinkView::from).collect::<Vec<_>>())
    });
    views.await
}

/// Handles `GET /v1/realms/{realm}/invitation-links`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListInvitationLinksResponse>, Problem> {
    Ok(Json(ListInvitationLinksResponse { links: load_views(&call, call.freshness()).await? }))
}

/// Handles `POST /v1/realms/{realm}/invitation-links`.
pub(crate) async fn create(
    call: AdminCall<CreateInvitationLinkRequest>,
) -> Result<CreatedResponse<InvitationLinkView>, Problem> {
    let CreateInvitationLinkRequest { name, max_uses, expires_ms, groups } = &call.body;
    let id = InvitationId::from_random(call.random_bytes()?);
    let token = OpaqueToken::from_random(&call.random_bytes()?);
    let key = call.idempotency_key(call.realm_id()?.as_str())?;
    let result = call.transact(|tx| {
        let created_id = |_: &String| id.to_string();
        create_once(tx, key.as_ref(), created_id, |tx| {
            let realm = call.load_realm(tx)?;
            let access = call.authorize_read(tx, &realm.key)?;
            let groups = groups.iter().map(|group| Ok(GroupRef::parse_lenient(group).load(access)?.key.1));
            let groups = groups.collect::<Result<Vec<_>, HandlerError<Problem>>>()?;
            let new = NewLink { name: name.clone(), groups, max_uses: *max_uses, expires_ms: *expires_ms };
            link::create(tx, &realm.key, &new, id, &token.hash(), &call.caller).into_result()?;
            Ok(link::build_url(&realm.row, &token))
        })
    });
    let result = result.await?;
    let (id, url) = match result.value {
        CreateOutcome::Created(url) => (id.to_string(), Some(url)),
        CreateOutcome::Replayed(id) => (id, None),
    };
    let views = load_views(&call, Freshness::AtLeast(result.revision)).await?;
    let view = views.into_iter().find(|view| view.id == id).ok_or_else(invitation_not_found)?;
    Ok(CreatedResponse { location: None, replayed: url.is_none(), body: InvitationLinkView { url, ..view } })
}

/// Handles `DELETE /v1/realms/{realm}/invitation-links/{invitation}`.
pub(crate) async fn revoke(call: AdminCall<EmptyBody, InvitationPath>) -> Result<(), Problem> {
    let id = parse_id(&call.path)?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(link::revoke(tx, &realm, id, &call.caller).into_result()?)
    });
    result.await.map(drop)
}
