//! `POST /identity-managers/{id}/idps`: blocks or unblocks an identity provider, or saves its rules.

use axum::response::Response;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::{DomainError, SourceId};
use woad_identity_sources::saml_sp::idp_changes::{self, IdpChange};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::idp_urls::{idp_href, idp_search_href, list_href};
use super::idps::{RULES_FIELD, render_idp};
use super::load_source;
use crate::panel::{self, field_lines, field_value};
use crate::path::IdPath;

async fn update(
    request: &AuthenticatedRequest,
    id: &SourceId,
    entity_id: &str,
    change: IdpChange<'_>,
) -> Result<Result<(), DomainError>, PageError> {
    panel::transact(request, |tx| idp_changes::update(tx, (request.realm(), id), entity_id, change, &request.caller))
        .await
}

async fn block(
    request: &AuthenticatedRequest,
    id: &SourceId,
    entity_id: &str,
) -> Result<Result<(), DomainError>, PageError> {
    if let Err(error) = update(request, id, entity_id, IdpChange { blocked: Some(true), rules: None }).await? {
        return Ok(Err(error));
    }
    let mut after: Option<String> = None;
    loop {
        let step = panel::transact(request, |tx| {
            idp_changes::revoke_access(tx, (request.realm(), id), entity_id, after.as_deref(), &request.caller)
        });
        match step.await? {
            Ok(progress) if progress.next.is_some() => after = progress.next,
            result => return Ok(result.map(drop)),
        }
    }
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let (id, _) = load_source(&request, &path).await?;
    let entity_id = field_value(&request, "name");
    let mut next_url = idp_href(id.as_str(), entity_id);
    let result = match panel::submitted_action(&request) {
        _ if entity_id.is_empty() => {
            return Ok(page::see_other(&idp_search_href(id.as_str(), field_value(&request, "search"))));
        }
        "block" if !request.has_confirmed(entity_id) => {
            let label = lang.text("idps-block").trim_end_matches('…').to_owned();
            let texts = [entity_id.to_owned(), lang.text("idps-block-text")];
            let action = list_href(id.as_str());
            return panel::confirm(
                &request,
                MenuSection::IdentitySources,
                &action,
                next_url,
                [label.clone(), label],
                &texts,
                entity_id,
            )
            .await;
        }
        "block" => block(&request, &id, entity_id).await?,
        "unblock" => {
            // An identity provider that has left the federation has no page once it is unblocked.
            next_url = idp_search_href(id.as_str(), entity_id);
            update(&request, &id, entity_id, IdpChange { blocked: Some(false), rules: None }).await?
        }
        "rules" => {
            let rules = field_lines(&request, RULES_FIELD);
            if let Err(error) =
                update(&request, &id, entity_id, IdpChange { blocked: None, rules: Some(&rules) }).await?
            {
                return render_idp(
                    &request,
                    &id,
                    entity_id,
                    FormErrors::single(RULES_FIELD, panel::error_message(lang, &error)),
                )
                .await;
            }
            Ok(())
        }
        _ => return render_idp(&request, &id, entity_id, FormErrors::empty()).await,
    };
    request.redirect_with_outcome(&next_url, panel::to_outcome(lang, result)).await
}
