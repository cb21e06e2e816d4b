//! `/access/hook`: creates, edits, tests and deletes one hook.

use axum::response::Response;
use raft_store_core::Read as _;
use serde_json::json;
use woad_connectors::hooks::test_hook;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::authentication::hook::{self, HookError, HookPoint, HookSecret, HookSettings, HookVerdict};
use woad_identity::fail;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::menu::MenuSection;
use woad_ui::picker::PickerKind;

use super::hooks::{self, build_url, point_key};
use crate::panel::{
    self, ActionButton, Panel, PanelForm, PanelPart, field_lines, field_value, optional_input,
    prefilled_checkbox_input, required_input, submitted_action,
};
use crate::picker;

const CLIENTS: &str = "lines-clients";
const ATTRIBUTES: &str = "lines-attributes";
const USER: &str = "user";

/// A hook's page. The name is empty for a new hook.
struct HookPage<'a> {
    request: &'a AuthenticatedRequest,
    name: &'a str,
    settings: HookSettings,
}

impl<'a> HookPage<'a> {
    async fn load(request: &'a AuthenticatedRequest, name: &'a str) -> Result<Self, PageError> {
        let stored = request.read(|view| {
            request.authorize_read(view, Permission::Administer)?;
            Ok(hook::list(view, request.realm(), &request.caller)?.remove(name))
        });
        let new = || HookSettings {
            point: "sign_in".into(),
            format: "webhook".into(),
            disabled: true,
            ..HookSettings::default()
        };
        let settings = stored.await?.or_else(|| name.is_empty().then(new));
        Ok(Self { request, name, settings: settings.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))? })
    }

    fn build_inputs(&self) -> Vec<FormInput> {
        let (lang, hook, is_new) = (self.request.lang(), &self.settings, self.name.is_empty());
        let radio = |id, label, value: &str, choices: &[(&str, &str)]| {
            let choices = choices.iter().map(|(value, key)| InputChoice::new(*value, lang.text(key))).collect();
            FormInput { kind: InputKind::Radio(choices), ..required_input(lang, id, [label, ""], value) }
        };
        let formats = [("webhook", "hooks-webhook"), ("authzen", "hooks-authzen")];
        let mut inputs = Vec::new();
        if is_new {
            inputs.push(required_input(lang, "name", ["column-name", "hooks-name-hint"], ""));
            inputs.push(radio("format", "hooks-format", &hook.format, &formats));
        }
        inputs.extend([
            radio("point", "hooks-point", &hook.point, &HookPoint::ALL.map(|point| (point.name(), point_key(point)))),
            required_input(lang, "url", ["hooks-url", "hooks-url-hint"], &hook.url),
            optional_input(lang, CLIENTS, ["hooks-clients", "hooks-clients-hint"], hook.clients.join("\n"))
                .into_picker(PickerKind::Application),
        ]);
        if is_new || hook.format == "webhook" {
            inputs.extend([
                optional_input(
                    lang,
                    ATTRIBUTES,
                    ["hooks-attributes", "hooks-attributes-hint"],
                    hook.attributes.join("\n"),
                ),
                optional_input(lang, "redirect_url", ["hooks-step", "hooks-step-hint"], &hook.redirect_url),
                prefilled_checkbox_input(
                    lang,
                    "on_failure",
                    ["hooks-continue", "hooks-continue-hint"],
                    hook.on_failure == "continue",
                ),
            ]);
        }
        if is_new || hook.format == "authzen" {
            inputs.extend([
                optional_input(lang, "token_url", ["hooks-token-url", "hooks-token-url-hint"], &hook.token_url),
                optional_input(lang, "client_id", ["column-client-id", ""], &hook.client_id),
            ]);
        }
        inputs.push(FormInput {
            autocomplete: "new-password",
            max_length: 4096,
            ..optional_input(lang, "secret", ["hooks-secret", "hooks-secret-hint"], "")
        });
        inputs.push(prefilled_checkbox_input(
            lang,
            "disabled",
            ["hooks-disabled", "hooks-disabled-hint"],
            hook.disabled,
        ));
        inputs
    }

    /// Renders the page, with `result` above the settings.
    async fn render(&self, errors: FormErrors, result: Vec<PanelPart>) -> Result<Response, PageError> {
        let (request, lang) = (self.request, self.request.lang());
        let mut parts = result;
        let form = PanelForm::post(request, "save", self.build_inputs(), "panel-save");
        parts.extend([PanelPart::Heading(lang.text("hooks-settings")), PanelPart::Form(form)]);
        let mut side_parts = Vec::new();
        if !self.name.is_empty() {
            let user =
                required_input(lang, USER, ["sign-in-rules-user", "hooks-test-hint"], "").into_picker(PickerKind::User);
            side_parts.extend([
                PanelPart::Heading(lang.text("hooks-test")),
                PanelPart::Form(PanelForm::post(request, "test", vec![user], "hooks-test-send")),
            ]);
            if self.settings.format == "webhook" {
                let rotate = ActionButton::new(lang.text("hooks-rotate"), "rotate", self.name);
                side_parts.extend([
                    PanelPart::Heading(lang.text("hooks-key")),
                    PanelPart::Text(lang.text("hooks-rotate-hint")),
                    PanelPart::Buttons(vec![rotate]),
                ]);
            }
            let delete = ActionButton::new(format!("{}…", lang.text("panel-delete")), "delete", self.name);
            side_parts.push(PanelPart::DangerZone(lang.text("hooks-delete-effect"), delete));
        }
        let title = if self.name.is_empty() { lang.text("hooks-add") } else { self.name.to_owned() };
        let back_link = Some((hooks::PATH.to_owned(), lang.text("hooks-title")));
        Panel { title, back_link, action: build_url(self.name), parts, side_parts, errors, ..Panel::default() }
            .render(request, MenuSection::Access)
            .await
    }

    fn parse_settings(&self) -> HookSettings {
        let text = |field| field_value(self.request, field).to_owned();
        HookSettings {
            point: text("point"),
            format: if self.name.is_empty() { text("format") } else { self.settings.format.clone() },
            url: text("url"),
            clients: field_lines(self.request, CLIENTS),
            attributes: field_lines(self.request, ATTRIBUTES),
            redirect_url: text("redirect_url"),
            on_failure: if text("on_failure").is_empty() { "deny" } else { "continue" }.to_owned(),
            disabled: !text("disabled").is_empty(),
            token_url: text("token_url"),
            client_id: text("client_id"),
        }
    }

    async fn render_error(&self, error: &HookError) -> Result<Response, PageError> {
        let lang = self.request.lang();
        let field = match error {
            HookError::InvalidField("clients", _) | HookError::ClientNotFound(_) => CLIENTS,
            HookError::InvalidField("attributes", _) => ATTRIBUTES,
            HookError::InvalidField(field, _) if *field != "format" => field,
            HookError::UserNotFound => {
                return self.render(FormErrors::single(USER, lang.text("policy-choose-user")), Vec::new()).await;
            }
            _ => "point",
        };
        self.render(FormErrors::single(field, lang.with("denied-because", "reason", error.to_string())), Vec::new())
            .await
    }

    /// Saves the form or, with `rotates`, generates a new key for the stored settings.
    async fn save(&self, rotates: bool) -> Result<Response, PageError> {
        let (request, lang) = (self.request, self.request.lang());
        let name = if self.name.is_empty() { field_value(request, "name") } else { self.name };
        let random = request.page.random()?;
        let secret = match field_value(request, "secret") {
            _ if rotates => HookSecret::Generate(&random),
            "" => HookSecret::KeepOrGenerate(&random),
            secret => HookSecret::Set(secret),
        };
        let saved = request.transact(|tx| {
            let settings = match (hook::list(tx, request.realm(), &request.caller)?.remove(name), self.name.is_empty())
            {
                (Some(_), true) => return fail(HookError::InvalidField("name", "another hook has this name")),
                (None, false) => return fail(HookError::NotFound),
                (Some(stored), false) if rotates => stored,
                _ => self.parse_settings(),
            };
            hook::set(tx, request.realm(), name, &settings, secret, &request.caller)
        });
        let key = match saved.await? {
            Ok(saved) => saved.generated_key,
            Err(error) => return self.render_error(&error).await,
        };
        let Some(key) = key else {
            return request
                .redirect_with_outcome(&build_url(name), FlashMessage::success(lang.text("panel-saved")))
                .await;
        };
        let parts = vec![
            PanelPart::Warning(lang.text("hooks-key-once")),
            PanelPart::Values(vec![("signing-key".to_owned(), lang.text("hooks-key"), key.to_string())]),
            PanelPart::Links(vec![(build_url(name), lang.text("common-return"))]),
        ];
        let back_link = Some((hooks::PATH.to_owned(), lang.text("hooks-title")));
        Panel { title: name.to_owned(), back_link, parts, ..Panel::default() }
            .render(request, MenuSection::Access)
            .await
    }

    async fn test(&self) -> Result<Response, PageError> {
        let (request, lang) = (self.request, self.request.lang());
        let prepared = request.read(|view| {
            let user =
                picker::find_user(request.authorize_read(view, Permission::ReadRealm)?, field_value(request, USER))?;
            let Some(user) = user else { return Ok(Err(HookError::UserNotFound)) };
            Ok(hook::prepare_test(view, &request.page.call.realm, self.name, user.id(), &request.caller)?
                .map(|query| (query, view.now())))
        });
        let (query, now) = match prepared.await? {
            Ok(prepared) => prepared,
            Err(error) => return self.render_error(&error).await,
        };
        let shows_network_errors = false;
        let mut parts = vec![PanelPart::Heading(lang.text("hooks-test-result"))];
        match test_hook(&request.page.services, &query, now, shows_network_errors).await.verdict {
            Ok(HookVerdict::Allow(answer)) => {
                let attributes = answer.attributes.into_iter().map(|(name, value)| (name, json!(value)));
                let facts: Vec<_> =
                    attributes.chain(answer.claims).map(|(name, value)| (name, value.to_string())).collect();
                parts.push(PanelPart::Text(lang.text("hooks-test-allows")));
                parts.extend((!facts.is_empty()).then_some(PanelPart::Facts(facts)));
            }
            Ok(HookVerdict::Deny(message)) => {
                parts.push(PanelPart::Warning(format!("{} {message}", lang.text("hooks-test-denies"))));
            }
            Ok(HookVerdict::Redirect) => parts.push(PanelPart::Text(lang.text("hooks-test-redirects"))),
            Err(reason) => parts.push(PanelPart::Warning(lang.with("hooks-test-fails", "reason", reason))),
        }
        self.render(FormErrors::empty(), parts).await
    }

    async fn delete(&self) -> Result<Response, PageError> {
        let (request, lang) = (self.request, self.request.lang());
        if !request.has_confirmed(self.name) {
            let (url, texts) =
                (build_url(self.name), [lang.with("panel-delete-title", "name", self.name), lang.text("panel-delete")]);
            return panel::confirm(
                request,
                MenuSection::Access,
                &url,
                url.clone(),
                texts,
                &[lang.text("hooks-delete-effect")],
                self.name,
            )
            .await;
        }
        // A hook that no longer exists needs no deleting.
        let _ = request.transact(|tx| hook::delete(tx, request.realm(), self.name, &request.caller)).await?;
        request.redirect_with_outcome(hooks::PATH, FlashMessage::success(lang.text("panel-done"))).await
    }
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    HookPage::load(&request, request.query_param("name")).await?.render(FormErrors::empty(), Vec::new()).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let page = HookPage::load(&request, request.query_param("name")).await?;
    match submitted_action(&request) {
        action @ ("save" | "rotate") => page.save(action == "rotate").await,
        "test" => page.test().await,
        "delete" => page.delete().await,
        _ => page.render(FormErrors::empty(), Vec::new()).await,
    }
}
