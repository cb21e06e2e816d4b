//! Creating an account from an invitation.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, TxDecision};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::invitation::{
    self, InviteeRegistrationError, InviteeRegistrationOutcome, RegistrationIds, ResolvedInvitation,
};
use woad_enrolment::registration::CreateAccountError;
use woad_http::page::PageErrorKind;
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm;
use woad_identity::{RequestId, UserId};

use super::render;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::page;
use crate::page_request::PageRequest;
use crate::register::{RegistrationFormSpec, RegistrationSubmission, is_suspected_bot, to_form_errors};

pub(super) async fn register(
    page_request: &PageRequest,
    token: &TokenHash,
    invite: &ResolvedInvitation,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let form_spec = RegistrationFormSpec::for_invitation(page_request);
    let registration = match RegistrationSubmission::parse(page_request, &form_spec) {
        Ok(RegistrationSubmission(registration)) => registration,
        Err(errors) => return render(page_request, invite, StatusCode::BAD_REQUEST, None, errors).await,
    };
    if page_request.view(Freshness::Local, |view| is_suspected_bot(page_request, view)).await? {
        let form_error = Some(lang.text("register-once-more"));
        return render(page_request, invite, StatusCode::BAD_REQUEST, form_error, FormErrors::empty()).await;
    }
    let ids = RegistrationIds {
        request: RequestId::from_random(page_request.random()?),
        user: UserId::from_random(page_request.random()?),
    };
    let randomness = LinkRandomness::new(page_request.random()?, page_request.random()?);
    let caller = page_request.call.caller(None);
    let result = page_request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(invitation::register(tx, &realm, token, &registration, ids, &randomness, &caller)?.map(Some))
    });
    match result.await?.ok_or_else(|| page_request.fail(PageErrorKind::Stale))? {
        Ok(InviteeRegistrationOutcome::Admitted) => {
            Ok(page::see_other(&format!("/link/{}", randomness.token.reveal())))
        }
        Ok(InviteeRegistrationOutcome::AwaitingApproval) => Ok(page::see_other("/register?done=sent")),
        Err(InviteeRegistrationError::InvitationNotFound(_)) => Err(page_request.fail(PageErrorKind::InvalidLink)),
        // The visitor has proved that the email address is theirs, so they may learn whether it has an account.
        Err(InviteeRegistrationError::Account(CreateAccountError::EmailTaken)) => {
            let form_error = Some(lang.text("invitation-known"));
            render(page_request, invite, StatusCode::CONFLICT, form_error, FormErrors::empty()).await
        }
        Err(error) => {
            let (form_error, errors) = to_form_errors(lang, &form_spec, &error);
            render(page_request, invite, StatusCode::BAD_REQUEST, form_error, errors).await
        }
    }
}
