//! `/applications/{id}/change`: edits a client's settings. A form updates only the fields that were changed in it.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, ClusterLevel, PermissionDenial, Read, StoredRecord, TxDecision, View};
use serde_json::Value;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::ClientId;
use woad_identity::access::{Permission, can_manage_client};
use woad_identity::clients::client::{
    self, ClientOperationError, ClientPatch, Clients, InvalidClientError, is_redirect_uri, to_object,
};
use woad_identity::realms::realm;
use woad_identity::tokens::token::JwtProfile;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{client_summary, page};

use super::setting::{ClientJson, ClientSetting, SettingTarget};
use super::settings_catalogue::{SettingsSection, saml_settings};
use super::{find_client, href, not_found_error, path_client_id};
use crate::client_form::FORM;
use crate::path::IdPath;

/// The form field that selects the settings section.
const SECTION: &str = "part";

#[derive(Template)]
#[template(path = "client_edit.html")]
struct EditClientPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    title: String,
    name: String,
    /// The URL of the client's page.
    back_url: String,
    section: &'static str,
    primary_inputs: Vec<FormInput>,
    scope_inputs: Vec<FormInput>,
    collapsed_inputs: Vec<FormInput>,
    /// Links to the other settings sections.
    other_sections: Vec<(String, String)>,
    errors: FormErrors,
}

/// The reasons a submitted form was not saved.
#[derive(Clone, Default)]
struct ClientFormError {
    errors: FormErrors,
    /// The fields that another user has changed in the meantime, with their stored values.
    conflicts: Vec<(String, String)>,
    /// Whether the client does not exist.
    not_found: bool,
}

/// A client, with those settings of one section that have an effect on it.
struct EditableClient {
    client: StoredRecord<Clients>,
    fields: ClientJson,
    profile: JwtProfile,
    primary_settings: Vec<ClientSetting>,
    collapsed_settings: Vec<ClientSetting>,
}

impl EditableClient {
    fn load(
        request: &AuthenticatedRequest,
        read: &impl Read,
        id: &ClientId,
        section: SettingsSection,
    ) -> Result<Option<Self>, AbortError> {
        let Some(client) = find_client(request, read, id)? else { return Ok(None) };
        let Ok(Value::Object(fields)) = serde_json::to_value(to_object(id, &client.row)?) else { return Ok(None) };
        let profile = JwtProfile::choose(&client.row.scopes()?, request.page.call.realm.row.default_profile()?);
        let can_preapprove =
            read.level() >= ClusterLevel::RELEASE_0_3 && request.has_permission(read, Permission::Administer)?;
        let (mut primary_settings, mut advanced_settings) = if client.row.saml.is_some() {
            saml_settings(profile, can_preapprove)
        } else {
            section.settings(profile, can_preapprove)
        };
        primary_settings.retain(|setting| (setting.applies_to)(&client.row));
        advanced_settings.retain(|setting| (setting.applies_to)(&client.row));
        Ok(Some(Self { client, fields, profile, primary_settings, collapsed_settings: advanced_settings }))
    }

    fn settings(&self) -> impl Iterator<Item = &ClientSetting> {
        self.primary_settings.iter().chain(&self.collapsed_settings)
    }

    /// Returns the fields that the submitted form changes.
    fn changed_fields(&self, request: &AuthenticatedRequest) -> Result<ClientJson, ClientFormError> {
        let lang = request.lang();
        let form = request.form();
        let mut changed = ClientJson::new();
        let mut form_error = ClientFormError::default();
        for setting in self.settings() {
            let id = setting.id();
            match FieldChange::from_form(form, &id, &setting.value(&self.fields, self.profile)) {
                FieldChange::Unchanged => {}
                FieldChange::Updated(typed) => {
                    if setting.write(&typed, &mut changed, &self.fields, self.profile).is_none() {
                        form_error.errors.push(id, lang.text(setting.parse_error_key()));
                    }
                }
                FieldChange::Conflict(concurrent_value) => {
                    form_error.errors.push(id.clone(), lang.with("field-clash", "theirs", concurrent_value.as_str()));
                    form_error.conflicts.push((id, concurrent_value));
                }
            }
        }
        if form_error.errors.is_empty() { Ok(changed) } else { Err(form_error) }
    }

    /// Converts a domain error to a form error on the field that caused it.
    fn to_form_error(&self, lang: Lang, changed: &ClientJson, invalid: &InvalidClientError) -> ClientFormError {
        let field = self.settings().find(|setting| setting.matches_field(invalid.field)).map(ClientSetting::id);
        let entered_uris = changed.get(invalid.field).and_then(Value::as_array).into_iter().flatten();
        let invalid_uri = entered_uris.filter_map(Value::as_str).find(|uri| !is_redirect_uri(uri));
        let message = match (invalid.field, invalid_uri) {
            ("redirect_uris" | "post_logout_redirect_uris", Some(invalid_uri)) => {
                lang.with("client-form-wrong-address", "address", invalid_uri)
            }
            ("redirect_uris", None) => lang.text("client-form-no-address"),
            ("client_name", _) => lang.text("client-form-wrong-name"),
            ("client_uri" | "policy_uri" | "tos_uri", _) => lang.text("client-form-wrong-home"),
            ("contacts", _) => lang.text("client-form-wrong-contacts"),
            _ => lang.with("client-form-wrong", "what", invalid.to_string()),
        };
        ClientFormError {
            errors: FormErrors::single(field.unwrap_or_else(|| FORM.to_owned()), message),
            ..ClientFormError::default()
        }
    }
}

/// `GET /applications/{id}/change`.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let section = SettingsSection::from_name(request.query_param(SECTION));
    render(&request, &path_client_id(&request, &path)?, section, &ClientFormError::default()).await
}

async fn render(
    request: &AuthenticatedRequest,
    id: &ClientId,
    section: SettingsSection,
    form_error: &ClientFormError,
) -> Result<Response, PageError> {
    let status = if form_error.errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let template = request.read(|view| build_page(request, view, id, section, form_error)).await?;
    Ok(page::render_console(status, &template.ok_or_else(|| not_found_error(request))?))
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id: &ClientId,
    section: SettingsSection,
    form_error: &ClientFormError,
) -> Result<Option<EditClientPage>, AbortError> {
    let Some(editable) = EditableClient::load(request, view, id, section)? else { return Ok(None) };
    if !can_manage_client(view, request.realm(), &request.caller, id)? {
        return Err(AbortError::denied(PermissionDenial::Outranked));
    }
    let lang = request.lang();
    let build_input = |setting: &ClientSetting| {
        let mut input =
            setting.input(lang, &setting.value(&editable.fields, editable.profile)).with_submitted(request.form());
        // A user who saves again has seen the conflicting value and may overwrite it.
        if let Some((_, concurrent_value)) = form_error.conflicts.iter().find(|(field, _)| *field == input.id) {
            input.original_value = Some(concurrent_value.clone());
        }
        input
    };
    let is_scope = |setting: &&ClientSetting| matches!(setting.target, SettingTarget::Scope(_));
    let layout =
        PageLayout { failed: !form_error.errors.is_empty(), ..request.layout(view, MenuSection::Applications)? };
    let others = SettingsSection::OTHERS
        .into_iter()
        .filter(|_| section == SettingsSection::General && editable.client.row.saml.is_none());
    let section_link = |(_, name, message_key): (SettingsSection, &str, &str)| {
        (href(id, &format!("/change?{SECTION}={name}")), lang.text(message_key))
    };
    Ok(Some(EditClientPage {
        csrf: layout.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        layout,
        signed_in_user_id: request.user_id().to_string(),
        title: lang.text(section.title()),
        name: client_summary::display_name(&editable.client).to_owned(),
        back_url: href(id, ""),
        section: section.name(),
        primary_inputs: editable
            .primary_settings
            .iter()
            .filter(|setting| !is_scope(setting))
            .map(build_input)
            .collect(),
        scope_inputs: editable.primary_settings.iter().filter(is_scope).map(build_input).collect(),
        collapsed_inputs: editable.collapsed_settings.iter().map(build_input).collect(),
        other_sections: others.map(section_link).collect(),
        errors: form_error.errors.clone(),
    }))
}

/// `POST /applications/{id}/change`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    let section = SettingsSection::from_name(request.form().get(SECTION).unwrap_or_default());
    if request.is_redisplay() {
        return render(&request, &id, section, &ClientFormError::default()).await;
    }
    let reject = |form_error: ClientFormError| Ok(TxDecision::NoWrite(Err(form_error)));
    let not_found = || ClientFormError { not_found: true, ..ClientFormError::default() };
    let result = request.transact(|tx| {
        let Some(realm) = realm::get(tx, request.realm())? else { return reject(not_found()) };
        let Some(editable) = EditableClient::load(&request, tx, &id, section)? else { return reject(not_found()) };
        let changed = match editable.changed_fields(&request) {
            Ok(changed) => changed,
            Err(form_error) => return reject(form_error),
        };
        let patch: ClientPatch = match serde_json::from_value(Value::Object(changed.clone())) {
            Ok(patch) => patch,
            Err(error) => {
                let message = lang.with("client-form-wrong", "what", error.to_string());
                return reject(ClientFormError {
                    errors: FormErrors::single(FORM, message),
                    ..ClientFormError::default()
                });
            }
        };
        let result = client::update(tx, &realm, &id, &patch, &request.caller)?;
        Ok(result.map(|result| {
            result.map(drop).map_err(|form_error| match form_error {
                ClientOperationError::NotFound => not_found(),
                ClientOperationError::Other(invalid) => editable.to_form_error(lang, &changed, &invalid),
            })
        }))
    });
    match result.await? {
        Ok(()) => {
            request.redirect_with_outcome(&href(&id, ""), FlashMessage::success(lang.text("clients-saved"))).await
        }
        Err(form_error) if form_error.not_found => Err(not_found_error(&request)),
        Err(form_error) => render(&request, &id, section, &form_error).await,
    }
}
