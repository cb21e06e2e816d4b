//! `POST /requests/invitations`: creates, resends or revokes an invitation, or approves or rejects a claim to one.

use axum::response::Response;
use raft_store_core::{Tx, TxDecision};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::invitation::{self, InvitationNotFoundError, InviteError};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services};
use woad_identity::realms::realm;
use woad_identity::{InvitationId, TxResult};
use woad_text_file::address_list::{self, ListEntry};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::page;

use super::batch::{InvitationBatch, InviteOutcome, MAX_ENTRIES};
use super::form::{EMAILS, LANGUAGE};
use super::group_field::parse_groups;
use super::list::{InvitationsPageState, render};

/// An action on an existing invitation.
#[derive(Clone, Copy)]
enum InvitationAction {
    Resend,
    Revoke,
    ApproveClaim,
    RejectClaim,
}

impl InvitationAction {
    /// Returns the submitted action, and the `done` parameter that reports it.
    fn from_form(form: &Form) -> Option<(Self, &'static str)> {
        match form.get(ACTION_FIELD)? {
            "again" => Some((Self::Resend, "again")),
            "withdraw" => Some((Self::Revoke, "withdrawn")),
            "allow" => Some((Self::ApproveClaim, "allowed")),
            "turn-down" => Some((Self::RejectClaim, "turned-down")),
            _ => None,
        }
    }

    fn run(
        self,
        tx: &mut Tx<'_>,
        request: &AuthenticatedRequest,
        id: InvitationId,
        randomness: &LinkRandomness,
    ) -> TxResult<(), InviteError> {
        let caller = &request.caller;
        let Some(realm) = realm::get(tx, request.realm())? else {
            return Ok(TxDecision::NoWrite(Err(InvitationNotFoundError.into())));
        };
        let decision = match self {
            Self::Resend => {
                return Ok(invitation::resend(tx, &realm, id, randomness, caller)?.map(|sent| sent.map(drop)));
            }
            Self::Revoke => invitation::revoke(tx, &realm.key, id, caller)?,
            Self::ApproveClaim => invitation::approve_claim(tx, &realm, id, randomness.message_id_bytes, caller)?,
            Self::RejectClaim => invitation::reject_claim(tx, &realm.key, id, caller)?,
        };
        Ok(decision.map(|result| result.map_err(InviteError::from)))
    }
}

fn redirect(done: &str) -> Response {
    page::see_other(&format!("/requests/invitations?done={done}"))
}

/// Invites the submitted addresses. The inner error rejects the whole form.
async fn invite(
    request: &AuthenticatedRequest,
) -> Result<Result<Vec<(ListEntry, InviteOutcome)>, FormErrors>, PageError> {
    let form = request.form();
    let groups = match parse_groups(request).await? {
        Ok(groups) => groups,
        Err(errors) => return Ok(Err(errors)),
    };
    let batch = InvitationBatch { request, groups: &groups, language: form.get(LANGUAGE).unwrap_or_default() };
    // The form of Woad 0.3 submits one address and its name.
    if let Some(address) = form.get("email") {
        let entry = ListEntry { address: address.to_owned(), name: form.get("name").unwrap_or_default().to_owned() };
        let outcome = batch.send(&entry).await?;
        return Ok(Ok(vec![(entry, outcome)]));
    }
    let entries = address_list::parse(form.get(EMAILS).unwrap_or_default());
    if !(1..=MAX_ENTRIES).contains(&entries.len()) {
        return Ok(Err(FormErrors::single(EMAILS, request.lang().with("invite-list-size", "count", MAX_ENTRIES))));
    }
    batch.send_all(entries).await.map(Ok)
}

/// Handles `POST /requests/invitations`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let form = request.form();
    let mut state = InvitationsPageState::default();
    if request.is_redisplay() {
        return render(&request, state).await;
    }
    if form.get(ACTION_FIELD) == Some("invite") {
        match invite(&request).await? {
            Ok(results) if matches!(results.as_slice(), [(_, InviteOutcome::Invited)]) => {
                return Ok(redirect("invited"));
            }
            // The results do not fit into a URL. Reloading this response sends no invitation twice.
            Ok(results) => state.results = results,
            Err(errors) => state.errors = errors,
        }
        return render(&request, state).await;
    }
    let id = form.get("invitation").and_then(|id| InvitationId::parse(id).ok());
    let ((action, done), id) =
        InvitationAction::from_form(form).zip(id).ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let randomness = LinkRandomness::new(request.page.random()?, request.page.random()?);
    let key = match request.transact(|tx| action.run(tx, &request, id, &randomness)).await? {
        Ok(()) => return Ok(redirect(done)),
        Err(InviteError::Outbox(_)) => "invite-email-unavailable",
        Err(_) => "invite-gone",
    };
    state.error = Some(request.lang().text(key));
    render(&request, state).await
}
