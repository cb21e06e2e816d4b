//! `POST /device/approve`: the user's decision on the code that the form shows. INDIGO's forms deny with
//! `user_oauth_approval=false`.

use axum::response::Response;
use woad_http::page::{CsrfCheckedCall, PageErrorKind};
use woad_http::{DeviceCodeStep, Services};
use woad_identity::protocols::oauth::device::{self, UserCode, UserCodeError};
use woad_identity::tokens::scope::ScopeList;

use super::{handle_user_code_error, transact_as_user, truncate_code};
use crate::error::PageError;
use crate::page;
use crate::page_request::PageRequest;
use crate::shown_scopes::ShownScopes;

pub(crate) async fn submit(services: Services, CsrfCheckedCall(call): CsrfCheckedCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let form = &page_request.call.form;
    let entered = truncate_code(form.get("user_code").unwrap_or_default());
    let code = UserCode::parse(&entered).ok_or_else(|| page_request.fail(PageErrorKind::BadRequest))?;
    let is_denied = form.has("abort") || form.get("user_oauth_approval") == Some("false");
    let (step, location, result) = if is_denied {
        let result = transact_as_user(&page_request, |tx, realm, session, caller| {
            device::deny(tx, realm, session, code, caller)
        });
        (DeviceCodeStep::Denied, "/device?done=denied", result.await?)
    } else {
        let shown = ShownScopes::from_form(form).ok_or_else(|| page_request.fail(PageErrorKind::BadRequest))?;
        let shown_scopes = match shown {
            ShownScopes::List(scopes) => scopes,
            ShownScopes::Fingerprint(fingerprint) => {
                let lookup = transact_as_user(&page_request, |tx, realm, session, caller| {
                    device::lookup(tx, realm, session, code, caller)
                });
                match lookup.await? {
                    Ok(prompt) => fingerprint.resolve(&prompt.scopes),
                    // The approval below recognises a repetition, such as a double click.
                    Err(UserCodeError::AlreadyDecided) => ScopeList::default(),
                    Err(error) => return handle_user_code_error(&page_request, &entered, error).await,
                }
            }
        };
        let grant = page_request.random()?;
        let result = transact_as_user(&page_request, |tx, realm, session, caller| {
            device::approve(tx, realm, session, code, &shown_scopes, &grant, caller)
        });
        (DeviceCodeStep::Approved, "/device?done=allowed", result.await?)
    };
    match result {
        Ok(()) => {
            page_request.services.metrics.record_device_code(step);
            Ok(page::see_other(location))
        }
        Err(error) => handle_user_code_error(&page_request, &entered, error).await,
    }
}
