//! `/access/receivers`: lists the event subscriptions. With the `name` parameter, shows one subscription.

mod deliveries;
mod scim_options;

use axum::response::Response;
use woad_events::{
    EnableSubscriptionRequest, ScimSettings, SetSubscriptionRequest, SubscriptionKind, SubscriptionView,
};
use woad_http::page::PageCall;
use woad_http::page::PageErrorKind;
use woad_http::{Route, Services};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::menu::MenuSection;
use woad_ui::{time_format, urls};

use crate::access::tabs::{AccessTab, tabs};
use crate::panel::{
    self, ActionButton, Panel, PanelForm, PanelPart, TableCell, build_table, checkbox_input, field_value,
    optional_input, optional_value, required_input,
};

const PATH: &str = "/access/receivers";
const KINDS: [(SubscriptionKind, &str); 3] = [
    (SubscriptionKind::Webhook, "subscriptions-webhook"),
    (SubscriptionKind::Ssf, "subscriptions-ssf"),
    (SubscriptionKind::Scim, "subscriptions-scim"),
];

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![Route::get(PATH, show), Route::post(PATH, submit)]
}

fn href(id: &str) -> String {
    urls::build(PATH, &[("name", id)])
}

fn state_label(lang: Lang, subscription: &SubscriptionView) -> String {
    lang.text(match subscription.state {
        "on" => "subscriptions-on",
        "failing" => "subscriptions-failing",
        "restored" => "subscriptions-restored",
        _ => "subscriptions-off",
    })
}

/// Builds the inputs that apply to an existing subscription's kind, or all inputs for a new subscription.
fn build_inputs(lang: Lang, subscription: Option<&SubscriptionView>) -> Vec<FormInput> {
    let is_kind =
        |kinds: &[SubscriptionKind]| subscription.is_none_or(|subscription| kinds.contains(&subscription.kind));
    let stored_value = |get: fn(&SubscriptionView) -> String| subscription.map(get).unwrap_or_default();
    let secret = FormInput {
        autocomplete: "new-password",
        max_length: 4_096,
        ..optional_input(lang, "secret", ["subscriptions-secret", "subscriptions-secret-hint"], "")
    };
    let form_inputs = [
        Some(required_input(
            lang,
            "url",
            ["subscriptions-url", ""],
            stored_value(|subscription| subscription.url.clone()),
        )),
        is_kind(&[SubscriptionKind::Webhook]).then(|| {
            optional_input(
                lang,
                "lines-events",
                ["subscriptions-events", "subscriptions-events-hint"],
                stored_value(|subscription| subscription.events.join("\n")),
            )
        }),
        is_kind(&[SubscriptionKind::Ssf, SubscriptionKind::Scim]).then(|| {
            optional_input(
                lang,
                "application",
                ["panel-application", "subscriptions-application-hint"],
                stored_value(|subscription| subscription.client_id.clone().unwrap_or_default()),
            )
        }),
        is_kind(&[SubscriptionKind::Scim]).then(|| {
            optional_input(
                lang,
                "lines-groups",
                ["menu-groups", "subscriptions-groups-hint"],
                stored_value(|subscription| subscription.groups.join("\n")),
            )
        }),
        Some(secret),
        subscription
            .filter(|subscription| subscription.kind == SubscriptionKind::Webhook)
            .map(|_| checkbox_input(lang, "new-key", ["subscriptions-new-key", ""])),
    ];
    let options = is_kind(&[SubscriptionKind::Scim])
        .then(|| scim_options::build_inputs(lang, subscription.and_then(|subscription| subscription.scim)));
    form_inputs.into_iter().flatten().chain(options.into_iter().flatten()).collect()
}

fn list_panel(request: &AuthenticatedRequest, subscriptions: &[SubscriptionView], can_manage: bool) -> Panel {
    let lang = request.lang();
    let build_row = |subscription: &SubscriptionView| {
        vec![
            TableCell::link(&subscription.id, href(&subscription.id)),
            subscription.url.as_str().into(),
            state_label(lang, subscription).into(),
            subscription.pending_events.to_string().into(),
        ]
    };
    let mut parts = build_table(
        lang,
        &["column-name", "subscriptions-url", "panel-state", "subscriptions-behind"],
        subscriptions.iter().map(build_row),
    );
    if can_manage {
        let choices = KINDS.map(|(kind, key)| InputChoice::new(kind.name(), lang.text(key))).into();
        let kind = FormInput {
            kind: InputKind::Radio(choices),
            ..required_input(lang, "kind", ["column-kind", ""], SubscriptionKind::Webhook.name())
        };
        let form_inputs = [required_input(lang, "name", ["column-name", "subscriptions-name-hint"], ""), kind]
            .into_iter()
            .chain(build_inputs(lang, None))
            .collect();
        parts.extend([
            PanelPart::Heading(lang.text("subscriptions-new")),
            PanelPart::Form(
                PanelForm::post(request, "new", form_inputs, "panel-save")
                    .with_hidden(scim_options::MARKER_FIELD, "true"),
            ),
        ]);
    }
    Panel {
        title: lang.text("subscriptions-title"),
        tabs: tabs(lang, AccessTab::Subscriptions),
        notes: vec![lang.text("subscriptions-intro")],
        parts,
        ..Panel::default()
    }
}

fn detail_panel(request: &AuthenticatedRequest, subscription: &SubscriptionView, can_manage: bool) -> Panel {
    let lang = request.lang();
    let id = subscription.id.as_str();
    let delivered = subscription
        .delivered_ms
        .map_or_else(|| lang.text("subscriptions-never"), |ms| time_format::format_date_time(lang, ms).text);
    let row = vec![
        state_label(lang, subscription).into(),
        subscription.position.to_string().into(),
        subscription.pending_events.to_string().into(),
        delivered.into(),
    ];
    let mut parts: Vec<PanelPart> = subscription
        .last_error
        .iter()
        .map(|response| PanelPart::Warning(lang.with("subscriptions-answer", "answer", response.as_str())))
        .collect();
    parts.extend(build_table(
        lang,
        &["panel-state", "subscriptions-position", "subscriptions-behind", "subscriptions-delivered"],
        [row].into_iter(),
    ));
    parts.push(PanelPart::Links(vec![(
        urls::build("/reports/refused-people", &[("receiver", id)]),
        lang.text("report-rejected-users"),
    )]));
    if can_manage && subscription.kind == SubscriptionKind::Webhook && matches!(subscription.state, "on" | "failing") {
        parts.push(PanelPart::Buttons(vec![ActionButton::new(lang.text("subscriptions-test"), "test", id)]));
    }
    if can_manage {
        let reconcile = (subscription.kind == SubscriptionKind::Scim)
            .then(|| checkbox_input(lang, "reconcile", ["subscriptions-reconcile", ""]));
        let resume = [optional_input(lang, "after", ["subscriptions-after", "subscriptions-after-hint"], "")]
            .into_iter()
            .chain(reconcile)
            .collect();
        let disable_button = matches!(subscription.state, "on" | "failing")
            .then(|| ActionButton::new(lang.text("subscriptions-disable"), "off", id));
        parts.extend([
            PanelPart::Form(PanelForm::post(request, "on", resume, "subscriptions-resume").with_hidden("name", id)),
            PanelPart::Heading(lang.text("panel-settings")),
            PanelPart::Form(
                PanelForm::post(request, "set", build_inputs(lang, Some(subscription)), "panel-save")
                    .with_hidden("name", id)
                    .with_hidden("kind", subscription.kind.name())
                    .with_hidden(scim_options::MARKER_FIELD, "true"),
            ),
            PanelPart::Buttons(
                disable_button
                    .into_iter()
                    .chain([ActionButton::new(lang.text("panel-delete"), "delete", id)])
                    .collect(),
            ),
        ]);
    }
    let notes = KINDS.iter().filter(|(kind, _)| *kind == subscription.kind).map(|(_, key)| lang.text(key)).collect();
    Panel {
        title: subscription.id.clone(),
        back_link: Some((PATH, lang.text("subscriptions-title"))),
        notes,
        parts,
        ..Panel::default()
    }
}

async fn render(
    request: &AuthenticatedRequest,
    id: &str,
    key: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let subscriptions = panel::query(request, |view| woad_events::list(view, request.realm(), &request.caller))
        .await?
        .unwrap_or_default();
    let can_manage = request.read(|view| request.has_permission(view, Permission::Administer)).await?;
    let panel = match subscriptions.iter().find(|subscription| subscription.id == id) {
        Some(subscription) => {
            let log =
                panel::query(request, |view| woad_events::list_deliveries(view, request.realm(), id, &request.caller))
                    .await?;
            let mut panel = detail_panel(request, subscription, can_manage);
            panel.parts.extend(deliveries::build_parts(request.lang(), &log.unwrap_or_default()));
            panel
        }
        None if id.is_empty() => list_panel(request, &subscriptions, can_manage),
        None => return Err(request.page.fail(PageErrorKind::NotFound)),
    };
    let one_time_secret = key.map(|key| (request.lang().text("subscriptions-key-once"), key));
    Panel { action: PATH.to_owned(), one_time_secret, errors, ..panel }.render(request, MenuSection::Access).await
}

async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, request.query_param("name"), None, FormErrors::empty()).await
}

async fn save(request: &AuthenticatedRequest, id: &str, is_new: bool) -> Result<Response, PageError> {
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let random = request.page.random()?;
    let kind = SubscriptionKind::from_name(field_value(request, "kind")).unwrap_or_default();
    let fields = SetSubscriptionRequest {
        kind,
        scim: if kind == SubscriptionKind::Scim {
            scim_options::parse(request.form(), is_new)
        } else {
            ScimSettings::default()
        },
        url: field_value(request, "url").to_owned(),
        events: panel::field_lines(request, "lines-events"),
        client_id: optional_value(request, "application"),
        groups: panel::field_lines(request, "lines-groups"),
        secret: optional_value(request, "secret"),
        new_key: request.form().has("new-key"),
    };
    let subscriptions = panel::query(request, |view| woad_events::list(view, realm, caller)).await?.unwrap_or_default();
    if is_new && subscriptions.iter().any(|subscription| subscription.id == id) {
        return render(request, "", None, FormErrors::single("name", lang.text("panel-exists"))).await;
    }
    match panel::transact(request, |tx| woad_events::set(tx, realm, id, &fields, &random, caller)).await? {
        Ok(None) => request.redirect_with_outcome(&href(id), FlashMessage::success(lang.text("panel-saved"))).await,
        Ok(Some(key)) => render(request, id, Some(key.to_string()), FormErrors::empty()).await,
        Err(error) => {
            render(
                request,
                if is_new { "" } else { id },
                None,
                FormErrors::single("url", panel::error_message(lang, &error)),
            )
            .await
        }
    }
}

async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let id = field_value(&request, "name");
    let result = match panel::submitted_action(&request) {
        action @ ("new" | "set") => return save(&request, id, action == "new").await,
        "on" => {
            let Ok(after) = optional_value(&request, "after").map(|text| text.parse()).transpose() else {
                return render(&request, id, None, FormErrors::single("after", lang.text("subscriptions-after-hint")))
                    .await;
            };
            let options = EnableSubscriptionRequest { after, reconcile: request.form().has("reconcile") };
            panel::transact(&request, |tx| woad_events::enable(tx, realm, id, options, caller)).await?
        }
        "test" => match panel::transact(&request, |tx| woad_events::request_test(tx, realm, id, caller)).await? {
            Ok(()) => {
                return request
                    .redirect_with_outcome(&href(id), FlashMessage::success(lang.text("subscriptions-test-queued")))
                    .await;
            }
            error => error,
        },
        "off" => panel::transact(&request, |tx| woad_events::disable(tx, realm, id, caller)).await?,
        "delete" if request.has_confirmed(id) => {
            let result = panel::transact(&request, |tx| woad_events::delete(tx, realm, id, caller)).await?;
            return request.redirect_with_outcome(PATH, panel::to_outcome(lang, result)).await;
        }
        "delete" => {
            let message = [lang.with("panel-delete-title", "name", id), lang.text("panel-delete")];
            return panel::confirm(
                &request,
                MenuSection::Access,
                PATH,
                href(id),
                message,
                &[lang.text("subscriptions-delete-text")],
                id,
            )
            .await;
        }
        _ => {
            return render(
                &request,
                if field_value(&request, ACTION_FIELD) == "new" { "" } else { id },
                None,
                FormErrors::empty(),
            )
            .await;
        }
    };
    request.redirect_with_outcome(&href(id), panel::to_outcome(lang, result)).await
}
