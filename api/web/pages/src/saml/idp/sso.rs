//! SAML single sign-on: an application's authentication request, and the page that posts our response to it.

use axum::response::Response;
use raft_store_core::{Freshness, Read as _, TxDecision, View};
use woad_connectors::hooks::{HookClient, HookRejection};
use woad_http::page::{PageCall, PageErrorKind, PageRenderer as _, UploadCall};
use woad_http::{Services, WithPath};
use woad_identity::ClientId;
use woad_identity::authentication::hook;
use woad_identity::protocols::oauth::authorize::FormPostResponse;
use woad_identity::protocols::saml_idp::{
    self, AssertionContent, FailureStatus, PendingSamlRequest, ReceivedMessage, SamlError,
};
use woad_identity::realms::realm;

use super::metadata::{load_identity_provider, reject};
use crate::error::{DefaultPageRenderer, PageError};
use crate::login::render_hook_rejection;
use crate::page;
use crate::page_request::PageRequest;
use crate::path::ClientPath;
use crate::saml::page::generate_message_id;

const RELAY_STATE: &str = "RelayState";

async fn handle_authn_request(
    page_request: &PageRequest,
    received: Result<ReceivedMessage, SamlError>,
) -> Result<Response, PageError> {
    let result = match received {
        Ok(received) => {
            page_request
                .view(Freshness::Linearizable, |view| saml_idp::begin_login(view, &page_request.call.realm, &received))
                .await?
        }
        Err(error) => Err(error.into()),
    };
    match result {
        Ok(url) => Ok(page::see_other(&url)),
        Err(reason) => reject(page_request, &reason).await,
    }
}

/// Handles `GET /saml/idp/sso`.
pub(super) async fn sso_get(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    handle_authn_request(
        &page_request,
        ReceivedMessage::from_redirect(page_request.call.parts.uri.query().unwrap_or_default()),
    )
    .await
}

/// Handles `POST /saml/idp/sso`.
pub(super) async fn sso_post(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call.page);
    let field_value = |name| page_request.call.form.get(name).unwrap_or_default();
    handle_authn_request(
        &page_request,
        ReceivedMessage::from_post(field_value("SAMLRequest"), field_value(RELAY_STATE)),
    )
    .await
}

/// Handles `GET /saml/idp/start/{client}`: IdP-initiated sign-in.
pub(super) async fn start_idp_initiated(
    services: Services,
    WithPath(call, path): WithPath<PageCall, ClientPath>,
) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let call = &page_request.call;
    let not_found = || page_request.fail(PageErrorKind::NotFound);
    let id = ClientId::parse(&path.client).map_err(|_| not_found())?;
    let relay_state = call.query.get(RELAY_STATE).unwrap_or_default();
    let result = page_request.view(Freshness::Linearizable, |view| {
        saml_idp::begin_idp_initiated_login(view, &call.realm.key, &id, relay_state)
    });
    Ok(page::see_other(&result.await?.ok_or_else(not_found)?))
}

/// Asks the token hooks that the code in the authorization response still needs.
async fn ask_hooks(page_request: &PageRequest) -> Result<Result<HookClient, HookRejection>, PageError> {
    let call = &page_request.call;
    let mut hooks = HookClient::new(&page_request.services, &call.context);
    let Some(code) = call.query.get("code").filter(|_| call.realm.row.extension_use().token_hooks) else {
        return Ok(Ok(hooks));
    };
    let find_hooks = |view: &View<'_>| match realm::get(view, &call.realm.key)? {
        Some(realm) => hook::find_for_code(view, &realm, code, saml_idp::HOOK_GRANT_TYPE, hooks.answers()),
        None => Ok(None),
    };
    Ok(match page_request.view(Freshness::Linearizable, find_hooks).await? {
        Some(query) => hooks.ask(&query).await.map(|()| hooks),
        None => Ok(hooks),
    })
}

/// Converts the authorization response to the result for the application; `None` if its code does not belong to this
/// browser or has been used.
async fn resolve_outcome(
    page_request: &PageRequest,
    pending: &PendingSamlRequest,
    hooks: &HookClient,
) -> Result<Option<Result<AssertionContent, FailureStatus>>, PageError> {
    let query = &page_request.call.query;
    let Some(code) = query.get("code") else {
        let needs_interaction =
            pending.request.passive && query.get("error").is_some_and(|error| error.ends_with("_required"));
        return Ok(Some(Err(if needs_interaction { FailureStatus::NoPassive } else { FailureStatus::RequestDenied })));
    };
    let realm = &page_request.call.realm.key;
    let redeemed = page_request.transact(|tx| match (realm::get(tx, realm)?, page_request.session(tx)?) {
        (Some(realm), Some(session)) => {
            saml_idp::redeem_code_for_assertion(tx, &realm, pending, code, &session, hooks.answers())
        }
        _ => Ok(TxDecision::NoWrite(None)),
    });
    redeemed.await
}

/// Handles `GET /saml/idp/answer`.
pub(super) async fn send_response(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let state = page_request.call.query.get("state").unwrap_or_default();
    let stale_error = || page_request.fail(PageErrorKind::Stale);
    let lookup = page_request.view(Freshness::Local, |view| {
        Ok((PendingSamlRequest::from_state(view, &page_request.call.realm.key, state)?, view.now()))
    });
    let (Some(pending), now) = lookup.await? else { return Err(stale_error()) };
    let identity_provider = load_identity_provider(&page_request).await?;
    let outcome = match ask_hooks(&page_request).await? {
        Ok(hooks) => resolve_outcome(&page_request, &pending, &hooks).await?.ok_or_else(stale_error)?,
        // A passive request must not show a page.
        Err(HookRejection::Denied(_)) if pending.request.passive => Err(FailureStatus::RequestDenied),
        Err(_) if pending.request.passive => Err(FailureStatus::NoPassive),
        Err(rejection) => return render_hook_rejection(&page_request, rejection, "/login".to_owned()).await,
    };
    if let Err(status) = outcome {
        tracing::info!(client_id = pending.client, reason = ?status, "sending a SAML response without an assertion");
    }
    match identity_provider.build_response(
        &pending.request,
        outcome.as_ref().map_err(|status| *status),
        &generate_message_id(&page_request)?,
        now.seconds(),
    ) {
        Ok(response) => {
            let fields = [("SAMLResponse".to_owned(), response), (RELAY_STATE.to_owned(), pending.relay_state)];
            let fields = fields.into_iter().filter(|(_, value)| !value.is_empty()).collect();
            Ok(DefaultPageRenderer
                .render_form_post(&page_request.call, &FormPostResponse { action: pending.request.acs_url, fields }))
        }
        Err(error) => reject(&page_request, &error.into()).await,
    }
}
