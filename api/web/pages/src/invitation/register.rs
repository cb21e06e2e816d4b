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
    visit: &PageRequest,
    token: &TokenHash,
    invite: &ResolvedInvitation,
) -> Result<Response, PageError> {
    let lang = visit.lang;
    let form_spec = RegistrationFormSpec::for_invitation(visit);
    let registration = match RegistrationSubmission::parse(visit, &form_spec) {
        Ok(RegistrationSubmission(registration)) => registration,
        Err(errors) => return render(visit, invite, StatusCode::BAD_REQUEST, None, errors).await,
    };
    if visit.view(Freshness::Local, |view| is_suspected_bot(visit, view)).await? {
        let form_error = Some(lang.text("register-once-more"));
        return render(visit, invite, StatusCode::BAD_REQUEST, form_error, FormErrors::empty()).await;
    }
    let ids = RegistrationIds {
        request: RequestId::from_random(visit.random()?),
        user: UserId::from_random(visit.random()?),
    };
    let randomness = LinkRandomness::new(visit.random()?, visit.random()?);
    let caller = visit.call.caller(None);
    let result = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(invitation::register(tx, &realm, token, &registration, ids, &randomness, &caller)?.map(Some))
    });
    match result.await?.ok_or_else(|| visit.fail(PageErrorKind::Stale))? {
        Ok(InviteeRegistrationOutcome::Admitted) => {
            Ok(page::see_other(&format!("/link/{}", randomness.token.reveal())))
        }
        Ok(InviteeRegistrationOutcome::AwaitingApproval) => Ok(page::see_other("/register?done=sent")),
        Err(InviteeRegistrationError::InvitationNotFound(_)) => Err(visit.fail(PageErrorKind::InvalidLink)),
        // The visitor has proved that the email address is theirs, so they may learn whether it has an account.
        Err(InviteeRegistrationError::Account(CreateAccountError::EmailTaken)) => {
            let form_error = Some(lang.text("invitation-known"));
            render(visit, invite, StatusCode::CONFLICT, form_error, FormErrors::empty()).await
        }
        Err(error) => {
            let (form_error, errors) = to_form_errors(lang, &form_spec, &error);
            render(visit, invite, StatusCode::BAD_REQUEST, form_error, errors).await
        }
    }
}
