//! `POST /federation`: adds, promotes or retires a key.

use axum::response::Response;
use woad_connectors::generate_federation_key;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::access::Permission;
use woad_identity::protocols::federation_key::{self, FederationEntity, KeyState};
use woad_identity::transaction_step::TransactionStep as _;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::menu::MenuSection;

use super::{PATH, entity, href};
use crate::identity_sources::request_context;
use crate::panel::{self, field_value};

async fn add(request: &AuthenticatedRequest, entity: &FederationEntity) -> Result<Response, PageError> {
    request.read(|view| request.authorize_read(view, Permission::Administer).map(drop)).await?;
    let generated = generate_federation_key(&request_context(request), request.realm(), entity).await;
    let key = generated.map_err(|error| request.page.unavailable(error))?;
    let is_supplied = false;
    let result = panel::transact(request, |tx| {
        federation_key::add_key(tx, request.realm(), entity, &key, is_supplied, &request.caller).into_result().map(drop)
    });
    request.redirect_with_outcome(&href(entity), panel::to_outcome(request.lang(), result.await?)).await
}

/// Promotes or retires the standby key, once the caller has confirmed that for the key's current state.
async fn change_standby(
    request: &AuthenticatedRequest,
    entity: &FederationEntity,
    is_promotion: bool,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let keys = request.read(|view| federation_key::list_keys(view, request.realm(), entity, &request.caller)).await?;
    let Some(standby) = keys.get(1) else { return entity::render(request, &entity.to_string()).await };
    let is_next = standby.state == KeyState::Next;
    let confirmation = format!("{} {is_next}", standby.id);
    if !request.has_confirmed(&confirmation) {
        let (action, text) = match (is_promotion, is_next) {
            (true, true) => ("federation-promote", "federation-promote-text"),
            (true, false) => ("federation-revert", "federation-promote-text"),
            (false, true) => ("federation-discard", "federation-retire-text"),
            (false, false) => ("federation-retire", "federation-retire-text"),
        };
        let label = lang.text(action).trim_end_matches('…').to_owned();
        let text = [lang.with(text, "key", standby.id.as_str())];
        return panel::confirm(
            request,
            MenuSection::IdentitySources,
            PATH,
            href(entity),
            [label.clone(), label],
            &text,
            &confirmation,
        )
        .await;
    }
    let step = if is_promotion { federation_key::promote_key } else { federation_key::retire_key };
    let result = panel::transact(request, |tx| {
        step(tx, request.realm(), entity, Some(&standby.id), &request.caller).into_result().map(drop)
    });
    request.redirect_with_outcome(&href(entity), panel::to_outcome(lang, result.await?)).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let name = field_value(&request, "name");
    let entity = FederationEntity::parse(name).ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    match panel::submitted_action(&request) {
        "add" => add(&request, &entity).await,
        action @ ("promote" | "retire") => change_standby(&request, &entity, action == "promote").await,
        _ => entity::render(&request, name).await,
    }
}
