//! `POST /start-registration`. (`POST /register` is for OAuth client registration.)

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, TxDecision};
use woad_connectors::hooks::HookClient;
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::registration::{self, NewRegistration, SubmitRegistrationError};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::ids::{RequestId, UserId};
use woad_identity::realms::realm;

use super::submission::describe_hook_rejection;
use super::{RegistrationFormSpec, RegistrationSubmission, bot_check, providers, render, to_form_errors};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::page_request::PageRequest;
use crate::{page, saved_target};

/// Submits the registration request. The form keeps the entered values until that succeeds.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    saved_target::apply_language(&mut page_request).await?;
    let (has_valid_csrf, is_bot, form_spec) = page_request
        .view(Freshness::Local, |view| {
            Ok((
                page_request.call.has_valid_csrf(view)?,
                bot_check::is_suspected_bot(&page_request, view)?,
                RegistrationFormSpec::for_public(&page_request, view)?,
            ))
        })
        .await?;
    if !has_valid_csrf {
        let form_error = Some(page_request.lang.text("register-expired"));
        return render(&page_request, StatusCode::FORBIDDEN, form_error, FormErrors::empty()).await;
    }
    let account_elsewhere = match page_request
        .view(Freshness::Local, |view| providers::read_submitted_account(&page_request, view))
        .await?
    {
        Ok(account) => account,
        Err(error) => return render(&page_request, StatusCode::BAD_REQUEST, Some(error), FormErrors::empty()).await,
    };
    let mut new = match RegistrationSubmission::parse(&page_request, &form_spec) {
        Ok(RegistrationSubmission(new)) => NewRegistration { upstream_account: account_elsewhere, ..new },
        Err(errors) => return render(&page_request, StatusCode::BAD_REQUEST, None, errors).await,
    };
    if is_bot {
        let form_error = Some(page_request.lang.text("register-once-more"));
        return render(&page_request, StatusCode::BAD_REQUEST, form_error, FormErrors::empty()).await;
    }
    let id = RequestId::from_random(page_request.random()?);
    let user_id = UserId::from_random(page_request.random()?);
    let randomness = LinkRandomness::new(page_request.random()?, page_request.random()?);
    let caller = page_request.call.caller(None);
    let mut hooks = HookClient::new(&page_request.services, &page_request.call.context);
    let result = loop {
        let result = page_request.transact(|tx| {
            let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
                return Ok(TxDecision::NoWrite(None));
            };
            Ok(registration::submit(tx, &realm, &new, id, user_id, &randomness, &caller)?.map(Some))
        });
        let result = result.await?.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
        let Err(SubmitRegistrationError::HooksPending(query)) = &result else { break result };
        if let Err(rejection) = hooks.ask(query).await {
            let (status, text) = describe_hook_rejection(page_request.lang, rejection);
            return render(&page_request, status, Some(text), FormErrors::empty()).await;
        }
        new.hook_answers = hooks.answers().clone();
    };
    match result {
        Ok(_) => Ok(providers::discard_identity(&page_request, page::see_other("/register?done=sent"))),
        Err(error) => {
            let (form_error, errors) = to_form_errors(page_request.lang, &form_spec, &error);
            render(&page_request, StatusCode::BAD_REQUEST, form_error, errors).await
        }
    }
}
