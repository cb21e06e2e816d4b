//! Creates a subscription, or saves its settings.

use axum::response::Response;
use raft_store_core::Revision;
use woad_events::{ScimSettings, SetSubscriptionRequest, SubscriptionKind, SubscriptionView};
use woad_identity::DomainError;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;

use super::event_selection::{self, ALL_EVENTS};
use super::{REVISION, form, href, load, scim_options, show};
use crate::panel::{self, field_lines, field_value, optional_value};

/// The settings that a form saves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SaveAction {
    Create,
    /// All settings, as in the form of release 0.3.
    Replace,
    /// All settings except a webhook's events.
    Edit,
    SelectEvents,
    RotateSecret,
}

fn parse_fields(
    request: &AuthenticatedRequest,
    action: SaveAction,
    kind: SubscriptionKind,
    stored: Option<&SubscriptionView>,
) -> Result<SetSubscriptionRequest, FormErrors> {
    let form = request.form();
    let mut events = stored.map_or_default(|stored| stored.events.clone());
    if !matches!(action, SaveAction::Edit | SaveAction::RotateSecret) {
        events = event_selection::parse(request.lang(), form, &events)?;
    }
    if let (Some(stored), SaveAction::SelectEvents | SaveAction::RotateSecret) = (stored, action) {
        // The default kind is a webhook, so the domain rejects these actions for the other kinds.
        let new_key = action == SaveAction::RotateSecret;
        return Ok(SetSubscriptionRequest {
            url: stored.url.clone(),
            events,
            new_key,
            ..SetSubscriptionRequest::default()
        });
    }
    Ok(SetSubscriptionRequest {
        kind,
        scim: if kind == SubscriptionKind::Scim {
            scim_options::parse(form, stored.is_none())
        } else {
            ScimSettings::default()
        },
        url: field_value(request, "url").to_owned(),
        events,
        client_id: optional_value(request, "application"),
        groups: field_lines(request, "lines-groups"),
        secret: optional_value(request, "secret"),
        new_key: form.has("new-key"),
    })
}

/// Places a domain error at its field, or at `default_field` if it has none.
fn to_form_errors(lang: Lang, kind: SubscriptionKind, error: &DomainError, default_field: &'static str) -> FormErrors {
    // The message about an invalid field starts with its name.
    let text = error.to_string();
    let (field, message) = match (error.code, text.split_once(": ")) {
        ("no-such-client", _) | (_, Some(("application", _))) => ("application", lang.text("policy-explain-which")),
        ("no-such-group", _) => ("lines-groups", lang.text("policy-no-group")),
        (_, Some(("id", _))) => ("name", lang.text("subscriptions-name-hint")),
        (_, Some(("url", _))) => ("url", lang.text(form::url_hint_key(kind))),
        (_, Some(("secret", reason))) => ("secret", lang.with("denied-because", "reason", reason)),
        _ => (default_field, panel::error_message(lang, error)),
    };
    FormErrors::single(field, message)
}

pub(super) async fn save(request: &AuthenticatedRequest, id: &str, action: SaveAction) -> Result<Response, PageError> {
    let lang = request.lang();
    let realm = request.realm();
    let existing = if action == SaveAction::Create { None } else { Some(load(request, id).await?) };
    let stored = existing.as_ref().map(|(stored, _)| stored);
    let kind = stored
        .map(|stored| stored.kind)
        .or_else(|| SubscriptionKind::from_name(field_value(request, "kind")))
        .unwrap_or_default();
    let expected =
        existing.as_ref().map(|(_, current)| field_value(request, REVISION).parse().map_or(*current, Revision));
    let (default_field, conflict_key) = match action {
        SaveAction::Create => ("name", "panel-exists"),
        SaveAction::Edit => ("url", "denied-changed"),
        _ => (ALL_EVENTS, "denied-changed"),
    };
    let errors = match parse_fields(request, action, kind, stored) {
        _ if request.is_redisplay() => FormErrors::empty(),
        Err(errors) => errors,
        Ok(fields) => {
            let random = request.page.random()?;
            let saved = panel::transact(request, |tx| {
                if woad_events::find_revision(tx, realm, id, &request.caller)? != expected {
                    return Ok(None);
                }
                woad_events::set(tx, realm, id, &fields, &random, &request.caller).map(Some)
            });
            match saved.await? {
                Ok(Some(Some(key))) => {
                    return show::render(request, id, Some(key.to_string()), FormErrors::empty()).await;
                }
                Ok(Some(None)) => {
                    return request
                        .redirect_with_outcome(&href(id), FlashMessage::success(lang.text("panel-saved")))
                        .await;
                }
                Ok(None) => FormErrors::single(default_field, lang.text(conflict_key)),
                Err(error) => to_form_errors(lang, kind, &error, default_field),
            }
        }
    };
    match action {
        SaveAction::Create | SaveAction::Edit => form::render(request, kind, existing.as_ref(), errors).await,
        SaveAction::Replace if !errors.has("lines-events") => {
            form::render(request, kind, existing.as_ref(), errors).await
        }
        _ => show::render(request, id, None, errors).await,
    }
}
