//! `POST /webhooks`: performs an action on the subscription in the field `name`.

use axum::response::Response;
use woad_events::EnableSubscriptionRequest;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::html::plain;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::save::{SaveAction, save};
use super::{PATH, REVISION, href, load, show};
use crate::panel::{self, field_value, optional_value};

/// Asks for confirmation, and then submits the same action again.
async fn confirm(request: &AuthenticatedRequest, id: &str, [submit, text]: [&str; 2]) -> Result<Response, PageError> {
    let lang = request.lang();
    let (_, revision) = load(request, id).await?;
    let mut fields: Vec<_> =
        [ACTION_FIELD, "name", "position"].map(|name| (name.to_owned(), field_value(request, name).to_owned())).into();
    // Reloading the page with a new secret must not replace the secret again.
    fields.push((REVISION.to_owned(), revision.0.to_string()));
    let prompt = ConfirmationPrompt {
        title: format!("{} · {id}", lang.text(submit)),
        text: vec![plain(&lang.text(text))],
        submit: lang.text(submit),
        action: PATH.to_owned(),
        fields,
        confirmation_value: id.to_owned(),
        back_url: href(id),
        is_destructive: field_value(request, ACTION_FIELD) == "delete",
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::Webhooks, prompt).await
}

/// Changes the delivery to a subscription, and returns to its page.
async fn control_delivery(request: &AuthenticatedRequest, id: &str, action: &str) -> Result<Response, PageError> {
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let success = |key| FlashMessage::success(lang.text(key));
    let (result, outcome) = match action {
        "test" => (
            panel::transact(request, |tx| woad_events::request_test(tx, realm, id, caller)).await?,
            success("subscriptions-test-queued"),
        ),
        "off" => (
            panel::transact(request, |tx| woad_events::disable(tx, realm, id, caller)).await?,
            success("subscriptions-paused").with_undo(PATH, &[(ACTION_FIELD, "on"), ("name", id)]),
        ),
        "replay" => {
            let position =
                field_value(request, "position").parse().map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
            let replayed = panel::transact(request, |tx| woad_events::replay(tx, realm, id, position, caller)).await?;
            (replayed, success("subscriptions-resumed"))
        }
        _ => {
            let Ok(after) = optional_value(request, "after").map(|text| text.parse()).transpose() else {
                let errors = FormErrors::single("after", lang.text("subscriptions-after-hint"));
                return show::render(request, id, None, errors).await;
            };
            let options = EnableSubscriptionRequest { after, reconcile: request.form().has("reconcile") };
            let enabled = panel::transact(request, |tx| woad_events::enable(tx, realm, id, options, caller)).await?;
            (enabled, success("subscriptions-resumed"))
        }
    };
    match result.map_err(|error| panel::error_message(lang, &error)) {
        Ok(()) => request.redirect_with_outcome(&href(id), outcome).await,
        Err(message) if request.form().has("after") => {
            show::render(request, id, None, FormErrors::single("after", message)).await
        }
        Err(message) => request.redirect_with_outcome(&href(id), FlashMessage::failure(message)).await,
    }
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    request.read(|view| request.authorize_read(view, Permission::Administer).map(drop)).await?;
    let id = &field_value(&request, "name").to_lowercase();
    let is_confirmed = request.has_confirmed(id);
    let action = match field_value(&request, ACTION_FIELD) {
        "new" => SaveAction::Create,
        "set" => SaveAction::Replace,
        "edit" => SaveAction::Edit,
        "events" => SaveAction::SelectEvents,
        _ if id.is_empty() => return Ok(page::see_other(PATH)),
        _ if request.is_redisplay() => return show::render(&request, id, None, FormErrors::empty()).await,
        "rotate" if is_confirmed => SaveAction::RotateSecret,
        "rotate" => return confirm(&request, id, ["subscriptions-rotate", "subscriptions-new-key"]).await,
        "delete" if is_confirmed => {
            let result =
                panel::transact(&request, |tx| woad_events::delete(tx, request.realm(), id, &request.caller)).await?;
            return request.redirect_with_outcome(PATH, panel::to_outcome(request.lang(), result)).await;
        }
        "delete" => return confirm(&request, id, ["panel-delete", "subscriptions-delete-text"]).await,
        "replay" if !is_confirmed => {
            return confirm(&request, id, ["subscriptions-replay", "subscriptions-replay-text"]).await;
        }
        action @ ("on" | "off" | "test" | "replay") => return control_delivery(&request, id, action).await,
        _ => return Ok(page::see_other(&href(id))),
    };
    save(&request, id, action).await
}
