//! The Settings tab of a client. A form updates only the fields that were changed in it.

use askama::Template;
use axum::response::Response;
use raft_store_core::{AbortError, ClusterLevel, PermissionDenial, Read, StoredRecord, TxDecision};
use serde_json::Value;
use woad_http::page::{PageCall, UploadCall};
use woad_http::{Services, WithPath};
use woad_identity::ClientId;
use woad_identity::access::{Permission, can_manage_client};
use woad_identity::clients::client::{
    self, ClientOperationError, ClientPatch, Clients, InvalidClientError, is_redirect_uri, to_object,
};
use woad_identity::clients::workload;
use woad_identity::realms::realm;
use woad_identity::references::ReferenceTarget;
use woad_identity::tokens::token::JwtProfile;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::picker::PickerKind;
use woad_ui::{long_text, urls};

use super::owner_list::OwnerList;
use super::setting::{ClientJson, ClientSetting, SettingTarget};
use super::settings_catalogue::{SettingsSection, saml_settings};
use super::tabs::{ClientHeader, ClientTab, TabPage};
use super::{find_client, href, not_found_error, path_client_id, token_profile};
use crate::client_form::FORM;
use crate::path::IdPath;
use crate::references::DeletionNotice;

/// The form field that selects the settings section.
const SECTION: &str = "part";
/// The form field that is present if the form is on the Claims tab.
const FROM_CLAIMS: &str = "from-claims";

#[derive(Template)]
#[template(path = "client_edit.html")]
struct EditClientPage {
    layout: PageLayout,
    header: ClientHeader,
    section: SettingsSection,
    primary_inputs: Vec<FormInput>,
    scope_inputs: Vec<FormInput>,
    collapsed_inputs: Vec<FormInput>,
    /// The URL and title of each section, and whether it is shown.
    sections: Vec<(String, String, bool)>,
    owners: OwnerList,
    /// The sentence about the references that are removed with the client.
    used_by: Option<String>,
    errors: FormErrors,
}

impl TabPage for EditClientPage {
    fn pickers(&mut self) -> Vec<&mut FormInput> {
        self.owners.picker.iter_mut().chain(&mut self.primary_inputs).collect()
    }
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
    fields: ClientJson,
    profile: JwtProfile,
    primary_settings: Vec<ClientSetting>,
    collapsed_settings: Vec<ClientSetting>,
}

impl EditableClient {
    fn load(
        request: &AuthenticatedRequest,
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        section: SettingsSection,
    ) -> Result<Self, AbortError> {
        let Ok(Value::Object(fields)) = serde_json::to_value(to_object(&client.key.1, &client.row)?) else {
            return Err(AbortError::corrupt("client"));
        };
        let profile = token_profile(request, &client.row)?;
        let can_preapprove =
            read.level() >= ClusterLevel::RELEASE_0_3 && request.has_permission(read, Permission::Administer)?;
        let (mut primary_settings, mut advanced_settings) = if client.row.saml.is_some() {
            saml_settings(profile, can_preapprove)
        } else {
            section.settings(profile, can_preapprove)
        };
        primary_settings.retain(|setting| (setting.applies_to)(&client.row));
        advanced_settings.retain(|setting| (setting.applies_to)(&client.row));
        Ok(Self { fields, profile, primary_settings, collapsed_settings: advanced_settings })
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
            ("saml_metadata" | "saml_metadata_url" | "saml_entity_id" | "saml_acs_url", _) => {
                lang.with("client-form-wrong", "what", invalid.reason.to_string())
            }
            _ => lang.with("client-form-wrong", "what", invalid.to_string()),
        };
        ClientFormError {
            errors: FormErrors::single(field.unwrap_or_else(|| FORM.to_owned()), message),
            ..ClientFormError::default()
        }
    }
}

/// `GET /applications/{id}/change`: the same page, only for callers who may edit the client.
pub(super) async fn show_form(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_client_id(&request, &path)?;
    let check = request.read(|view| {
        let is_missing = find_client(&request, view, &id)?.is_none();
        let is_allowed = is_missing || can_manage_client(view, request.realm(), &request.caller, &id)?;
        if is_allowed { Ok(()) } else { Err(AbortError::denied(PermissionDenial::Outranked)) }
    });
    check.await?;
    render(&request, &id, SettingsSection::from_name(request.query_param(SECTION)), &ClientFormError::default()).await
}

/// Renders the general section after its form for owners or for the logo was submitted.
pub(super) async fn render_general(
    request: &AuthenticatedRequest,
    id: &ClientId,
    errors: FormErrors,
) -> Result<Response, PageError> {
    render(request, id, SettingsSection::General, &ClientFormError { errors, ..ClientFormError::default() }).await
}

/// `GET /applications/{id}/settings`.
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
    let (lang, form) = (request.lang(), request.form());
    let notice =
        DeletionNotice::read(request, Permission::ReadClients, &[ReferenceTarget::Client(id.to_string())]).await?;
    ClientTab::Settings
        .render(request, id, &form_error.errors, |view, client, layout, header| {
            let editable = EditableClient::load(request, view, client, section)?;
            let issuers = workload::list(view, request.realm(), &request.caller)?;
            let build_input = |setting: &ClientSetting| {
                let mut input = setting.input(lang, &setting.value(&editable.fields, editable.profile));
                if setting.matches_field("workload_issuer") {
                    let none = InputChoice::new("", lang.text("client-tab-none"));
                    let names = issuers.iter().map(|(name, _)| InputChoice::new(name, name));
                    input.kind = InputKind::Select(std::iter::once(none).chain(names).collect());
                }
                if setting.matches_field("role_audiences") {
                    input = input.into_picker(PickerKind::Application);
                }
                // The submitted form may be another one, without this field.
                if FieldChange::from_form(form, &input.id, &input.value) != FieldChange::Unchanged {
                    input = input.with_submitted(form);
                }
                // A user who saves again has seen the conflicting value and may overwrite it.
                if let Some((_, concurrent_value)) = form_error.conflicts.iter().find(|(field, _)| *field == input.id) {
                    input.original_value = Some(concurrent_value.clone());
                }
                input
            };
            let (scopes, primary): (Vec<&ClientSetting>, Vec<_>) =
                editable.primary_settings.iter().partition(|setting| matches!(setting.target, SettingTarget::Scope(_)));
            let path = href(id, if header.can_manage { "/change" } else { "/settings" });
            let links = SettingsSection::ALL.map(|(other, name, title)| {
                (urls::build(&path, &[(SECTION, name)]), lang.text(title), other == section)
            });
            let mut primary_inputs: Vec<_> = primary.into_iter().map(build_input).collect();
            let mut collapsed_inputs: Vec<_> = editable.collapsed_settings.iter().map(build_input).collect();
            long_text::fit_texts(lang, primary_inputs.iter_mut().chain(&mut collapsed_inputs));
            Ok(EditClientPage {
                section,
                primary_inputs,
                scope_inputs: scopes.into_iter().map(build_input).collect(),
                collapsed_inputs,
                sections: if header.kind.is_saml() { Vec::new() } else { links.into() },
                owners: OwnerList::load(request, view, client, header.can_manage)?,
                used_by: notice.cascade.clone(),
                errors: form_error.errors.clone(),
                layout,
                header,
            })
        })
        .await
}

/// Fetches the SAML metadata if the form changes its URL. That cannot happen inside the transaction.
async fn fetch_changed_metadata(
    request: &AuthenticatedRequest,
    id: &ClientId,
    section: SettingsSection,
) -> Result<Result<Option<String>, FormErrors>, PageError> {
    let editable = request.read(|view| {
        let stored = find_client(request, view, id)?.filter(|stored| stored.row.saml.is_some());
        stored.map(|stored| EditableClient::load(request, view, &stored, section)).transpose()
    });
    let Some(editable) = editable.await? else { return Ok(Ok(None)) };
    let changed = editable.changed_fields(request).unwrap_or_default();
    let mut patch: ClientPatch = serde_json::from_value(Value::Object(changed)).unwrap_or_default();
    Ok(super::saml::fetch_metadata(request, &editable.primary_settings, &mut patch)
        .await?
        .map(|()| patch.saml_metadata))
}

/// `POST /applications/{id}/change`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<UploadCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call.page).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    let section = SettingsSection::from_name(request.form().get(SECTION).unwrap_or_default());
    if request.is_redisplay() {
        return render(&request, &id, section, &ClientFormError::default()).await;
    }
    let fetched_metadata = match fetch_changed_metadata(&request, &id, section).await? {
        Ok(metadata) => metadata,
        Err(errors) => {
            return render(&request, &id, section, &ClientFormError { errors, ..ClientFormError::default() }).await;
        }
    };
    let reject = |form_error: ClientFormError| Ok(TxDecision::NoWrite(Err(form_error)));
    let not_found = || ClientFormError { not_found: true, ..ClientFormError::default() };
    let result = request.transact(|tx| {
        let Some(realm) = realm::get(tx, request.realm())? else { return reject(not_found()) };
        let Some(stored) = find_client(&request, tx, &id)? else { return reject(not_found()) };
        let editable = EditableClient::load(&request, tx, &stored, section)?;
        let changed = match editable.changed_fields(&request) {
            Ok(changed) => changed,
            Err(form_error) => return reject(form_error),
        };
        let mut patch: ClientPatch = match serde_json::from_value(Value::Object(changed.clone())) {
            Ok(patch) => patch,
            Err(error) => {
                let message = lang.with("client-form-wrong", "what", error.to_string());
                return reject(ClientFormError {
                    errors: FormErrors::single(FORM, message),
                    ..ClientFormError::default()
                });
            }
        };
        if patch.saml_metadata_to_fetch().is_some() {
            patch.saml_metadata.clone_from(&fetched_metadata);
        }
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
            let tab = if request.form().has(FROM_CLAIMS) { ClientTab::Claims } else { ClientTab::Settings };
            let url = urls::build(&tab.href(&id), &[(SECTION, section.name())]);
            request.redirect_with_outcome(&url, FlashMessage::success(lang.text("clients-saved"))).await
        }
        Err(form_error) if form_error.not_found => Err(not_found_error(&request)),
        Err(form_error) => render(&request, &id, section, &form_error).await,
    }
}
