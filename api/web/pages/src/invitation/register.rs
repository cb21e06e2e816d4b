//! Creating an account from an invitation.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, TxDecision, View};
use woad_connectors::hooks::HookClient;
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::invitation::{
    self, InviteeRegistrationError, InviteeRegistrationOutcome, RegistrationIds, ResolvedInvitation,
};
use woad_enrolment::registration::{CreateAccountError, NewRegistration, SubmitRegistrationError};
use woad_http::page::PageErrorKind;
use woad_identity::authentication::password_reset_link;
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm;
use woad_identity::{RequestId, UserId};

use super::render;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::plain;
use crate::login::provider::start::sign_in_url_for;
use crate::message::{self, PageMessage};
use crate::page;
use crate::page_request::PageRequest;
use crate::register::{
    RegistrationFormSpec, RegistrationSubmission, describe_hook_rejection, is_suspected_bot, providers, to_form_errors,
};

/// Leads a new member to their first password or, if their account needs none, to their provider.
async fn continue_as_member(
    page_request: &PageRequest,
    registration: &NewRegistration,
    randomness: &LinkRandomness,
) -> Result<Response, PageError> {
    let to_password = page::see_other(&format!("/link/{}", randomness.token.reveal()));
    let Some(account) = &registration.upstream_account else { return Ok(to_password) };
    let load = |view: &View<'_>| {
        let link = password_reset_link::validate(view, &page_request.call.realm.key, &randomness.token.hash())?;
        Ok((link.is_ok(), sign_in_url_for(page_request, view, Some(account))?))
    };
    let (needs_password, sign_in_url) = page_request.view(Freshness::Linearizable, load).await?;
    if needs_password {
        return Ok(to_password);
    }
    // This is a page, because browsers do not let our forms redirect to other sites.
    let lang = page_request.lang;
    let message = PageMessage {
        title: lang.text("confirm-approved-title"),
        text: vec![plain(&lang.text("invitation-linked"))],
        next: Some((sign_in_url, lang.text("login-title"))),
    };
    message::render(page_request, StatusCode::OK, message).await
}

pub(super) async fn register(
    page_request: &PageRequest,
    token: &TokenHash,
    invite: &ResolvedInvitation,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let form_spec = RegistrationFormSpec::for_invitation(page_request);
    let upstream_account = match page_request
        .view(Freshness::Local, |view| providers::read_submitted_account(page_request, view))
        .await?
    {
        Ok(account) => account,
        Err(error) => {
            return render(page_request, invite, StatusCode::BAD_REQUEST, Some(error), FormErrors::empty()).await;
        }
    };
    let mut registration = match RegistrationSubmission::parse(page_request, &form_spec) {
        Ok(RegistrationSubmission(registration)) => NewRegistration { upstream_account, ..registration },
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
    let mut hooks = HookClient::new(&page_request.services, &page_request.call.context);
    let result = loop {
        let result = page_request.transact(|tx| {
            let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
                return Ok(TxDecision::NoWrite(None));
            };
            Ok(invitation::register(tx, &realm, token, &registration, ids, &randomness, &caller)?.map(Some))
        });
        let result = result.await?.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
        let Err(InviteeRegistrationError::InvalidForm(SubmitRegistrationError::HooksPending(query))) = &result else {
            break result;
        };
        if let Err(rejection) = hooks.ask(query).await {
            let (status, text) = describe_hook_rejection(lang, rejection);
            return render(page_request, invite, status, Some(text), FormErrors::empty()).await;
        }
        registration.hook_answers = hooks.answers().clone();
    };
    match result {
        Ok(InviteeRegistrationOutcome::Admitted) => {
            let response = continue_as_member(page_request, &registration, &randomness).await?;
            Ok(providers::discard_identity(page_request, response))
        }
        Ok(InviteeRegistrationOutcome::AwaitingApproval) => {
            Ok(providers::discard_identity(page_request, page::see_other("/register?done=sent")))
        }
        Err(InviteeRegistrationError::InvitationNotFound(_)) => Err(page_request.fail(PageErrorKind::InvalidLink)),
        Err(InviteeRegistrationError::OtherAddress) => {
            let text = lang.with("invitation-link-other-address", "address", invite.invitation.row.email.as_str());
            render(page_request, invite, StatusCode::BAD_REQUEST, None, FormErrors::single("email", text)).await
        }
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
