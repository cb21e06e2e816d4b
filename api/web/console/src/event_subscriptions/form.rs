//! `GET /webhooks/new` and `/webhooks/{id}/edit`: the form for a subscription's settings.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Revision;
use woad_events::{SubscriptionKind, SubscriptionView};
use woad_http::page::PageCall;
use woad_http::{Form, Services, WithPath};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::picker::PickerKind;

use super::event_selection::EventSelection;
use super::{KindLabels, PATH, REVISION, base_revision, href, load, scim_options};
use crate::panel::{optional_input, required_input};
use crate::path::IdPath;
use crate::picker;

#[derive(Template)]
#[template(path = "subscription_form.html")]
struct SubscriptionFormPage {
    layout: PageLayout,
    csrf: String,
    title: String,
    kind: KindLabels,
    /// The links to the forms for each kind; empty for an existing subscription.
    tabs: Vec<(String, String, bool)>,
    back_url: String,
    hidden_fields: Vec<(&'static str, String)>,
    inputs: Vec<FormInput>,
    scim_inputs: Vec<FormInput>,
    events: Option<EventSelection>,
    errors: FormErrors,
}

/// Returns the key of the message that describes a valid URL.
pub(super) fn url_hint_key(kind: SubscriptionKind) -> &'static str {
    if kind == SubscriptionKind::Scim { "subscriptions-scim-url-hint" } else { "subscriptions-url-hint" }
}

fn build_inputs(lang: Lang, form: &Form, kind: SubscriptionKind, stored: Option<&SubscriptionView>) -> Vec<FormInput> {
    let mut inputs = Vec::new();
    if stored.is_none() {
        inputs.push(required_input(lang, "name", ["column-name", "subscriptions-name-hint"], ""));
    }
    let url = stored.map_or("", |stored| stored.url.as_str());
    let url = required_input(lang, "url", ["subscriptions-url", url_hint_key(kind)], url);
    inputs.push(FormInput { kind: InputKind::SingleLine("url"), ..url });
    let client_id = stored.and_then(|stored| stored.client_id.as_deref()).unwrap_or_default();
    let client = optional_input(lang, "application", ["policy-explain-application", ""], client_id)
        .into_picker(PickerKind::Application);
    match kind {
        SubscriptionKind::Webhook => {}
        SubscriptionKind::Ssf => inputs.push(FormInput { required: true, ..client }),
        SubscriptionKind::Scim => {
            let groups = stored.map_or_default(|stored| stored.groups.join("\n"));
            let groups = optional_input(lang, "lines-groups", ["menu-groups", "subscriptions-groups-hint"], groups);
            inputs.push(groups.into_picker(PickerKind::Group));
            inputs.push(FormInput { hint: lang.text("subscriptions-application-hint"), ..client });
        }
    }
    let is_webhook = kind == SubscriptionKind::Webhook;
    let label = if is_webhook { "subscriptions-secret" } else { "subscriptions-token" };
    let hint = match stored {
        _ if form.has("secret") => "subscriptions-secret-again",
        Some(_) => "subscriptions-secret-hint",
        None if is_webhook => "subscriptions-secret-new-hint",
        None => "",
    };
    let secret = FormInput {
        autocomplete: "new-password",
        max_length: 4_096,
        ..optional_input(lang, "secret", [label, hint], "")
    };
    inputs.into_iter().map(|input| input.with_submitted(form)).chain([secret]).collect()
}

fn build_tabs(lang: Lang, current: SubscriptionKind) -> Vec<(String, String, bool)> {
    let build_tab = |kind: SubscriptionKind| {
        (format!("{PATH}/new?kind={}", kind.name()), lang.text(KindLabels::from(kind).name), kind == current)
    };
    [SubscriptionKind::Webhook, SubscriptionKind::Ssf, SubscriptionKind::Scim].map(build_tab).into()
}

/// Renders the form for a new subscription of this kind, or for an existing one.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    kind: SubscriptionKind,
    existing: Option<&(SubscriptionView, Revision)>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let layout = request.read(|view| {
        request.authorize_read(view, Permission::Administer)?;
        request.layout(view, MenuSection::Webhooks)
    });
    let layout = layout.await?;
    let lang = request.lang();
    let form = request.form();
    let stored = existing.map(|(stored, _)| stored);
    let mut inputs = build_inputs(lang, form, kind, stored);
    picker::populate(request, &mut inputs).await?;
    let mut hidden_fields = vec![("by", request.user_id().to_string()), ("kind", kind.name().to_owned())];
    let (title, tabs, back_url) = if let Some((stored, revision)) = existing {
        let id = stored.id.as_str();
        hidden_fields.extend([
            (ACTION_FIELD, "edit".to_owned()),
            ("name", id.to_owned()),
            (REVISION, base_revision(form, *revision)),
        ]);
        (lang.with("subscriptions-edit-title", "name", id), Vec::new(), href(id))
    } else {
        hidden_fields.push((ACTION_FIELD, "new".to_owned()));
        (lang.text(KindLabels::from(kind).add), build_tabs(lang, kind), PATH.to_owned())
    };
    let mut scim_inputs = Vec::new();
    if kind == SubscriptionKind::Scim {
        hidden_fields.push((scim_options::MARKER_FIELD, "true".to_owned()));
        let options = scim_options::build_inputs(lang, stored.and_then(|stored| stored.scim));
        scim_inputs.extend(options.map(|input| input.with_submitted(form)));
    }
    let failed = !errors.is_empty();
    let template = SubscriptionFormPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout: PageLayout { failed, ..layout },
        title,
        kind: kind.into(),
        tabs,
        back_url,
        hidden_fields,
        inputs,
        scim_inputs,
        events: (kind == SubscriptionKind::Webhook && stored.is_none()).then(|| EventSelection::new(lang, form, None)),
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

pub(super) async fn show_new(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let kind = SubscriptionKind::from_name(request.query_param("kind")).unwrap_or_default();
    render(&request, kind, None, FormErrors::empty()).await
}

pub(super) async fn show_existing(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let existing = load(&request, &path.id).await?;
    render(&request, existing.0.kind, Some(&existing), FormErrors::empty()).await
}
