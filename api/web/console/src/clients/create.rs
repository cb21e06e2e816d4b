//! `/applications/new`: creates a client, and shows its credentials with settings to paste.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, ClusterLevel, Read, View};
use serde_json::Value;
use woad_admin_api::client::ClientTemplate;
use woad_http::page::PageCall;
use woad_http::{Form, Services};
use woad_identity::ClientId;
use woad_identity::access::{self, Permission};
use woad_identity::clients::client::{ClientPatch, ClientSecret, CreatedClient};
use woad_identity::tokens::discovery::{DISCOVERY_PATH, endpoint_url};
use woad_identity::tokens::token::JwtProfile;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::message_with_text;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{page, time_format};

use super::client_id::{self, CreationError};
use super::href;
use super::integration::build_snippets;
use super::setting::{ClientJson, ClientSetting};
use super::settings_catalogue::{advanced_settings, claim_settings, other_scopes_setting};
use crate::client_form::{self, ClientCredentialsPage, ClientFormInputs, FORM, SCOPE};

const APPROVED: &str = "approved_for_everybody";
/// The collapsed settings that are also offered at creation, by their INDIGO IAM names.
const INITIAL_SETTINGS: [&str; 3] = [APPROVED, "scope-offline_access", "lines-post_logout_redirect_uris"];

#[derive(Template)]
#[template(path = "client_create.html")]
struct CreateClientPage {
    layout: PageLayout,
    signed_in_user_id: String,
    id_seed: String,
    primary_inputs: Vec<FormInput>,
    scope_inputs: Vec<FormInput>,
    collapsed_inputs: Vec<FormInput>,
    /// A summary of the collapsed settings' defaults.
    collapsed_summary: String,
    errors: FormErrors,
}

/// The credentials page, extended by the settings to paste.
#[derive(Template)]
#[template(path = "client_created.html")]
struct CreatedClientPage {
    credentials: ClientCredentialsPage,
    discovery_url: String,
    snippets: Vec<(String, String)>,
}

// The parent template reads the fields of the credentials page.
impl std::ops::Deref for CreatedClientPage {
    type Target = ClientCredentialsPage;

    fn deref(&self) -> &ClientCredentialsPage {
        &self.credentials
    }
}

/// `GET /applications/new`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, FormErrors::empty()).await
}

/// Returns the checkboxes and text fields that this page has in addition to the [`ClientFormInputs`].
fn extra_settings(profile: JwtProfile, can_preapprove: bool) -> (Vec<ClientSetting>, Vec<ClientSetting>) {
    let initial = advanced_settings(can_preapprove)
        .into_iter()
        .filter(|setting| INITIAL_SETTINGS.contains(&setting.id().as_str()));
    (claim_settings(profile).collect(), initial.chain([other_scopes_setting()]).collect())
}

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let id_seed = client_id::read_seed(request)?;
    let status = if errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let template = request.read(|view| build_page(request, view, &id_seed, errors.clone())).await?;
    Ok(page::render_console(status, &template))
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id_seed: &str,
    errors: FormErrors,
) -> Result<CreateClientPage, AbortError> {
    access::authorize(view, request.realm(), &request.caller, Permission::ManageClients)?;
    let lang = request.lang();
    let form = request.form();
    let realm = &request.page.call.realm.row;
    let profile = realm.default_profile()?;
    let can_preapprove =
        view.level() >= ClusterLevel::RELEASE_0_3 && request.has_permission(view, Permission::Administer)?;
    let (disclosure_settings, advanced_settings) = extra_settings(profile, can_preapprove);
    let defaults = ClientTemplate::Web.default_fields();
    let build_input = |setting: ClientSetting| {
        let input = setting.input(lang, &setting.value(&defaults, profile));
        FormInput { original_value: None, ..input }.with_submitted(form)
    };
    let mut client_form_inputs = ClientFormInputs::new(lang, form);
    client_id::insert_inputs(request, &errors, &mut client_form_inputs.primary_inputs);
    let mut advanced_inputs: Vec<FormInput> = advanced_settings.into_iter().map(build_input).collect();
    advanced_inputs.extend(client_form_inputs.collapsed_inputs.into_iter().filter(|input| input.id != SCOPE));
    if form.parameters().is_empty() {
        let own_email = request.session.user().row.primary_email().map_or_default(|email| email.value.clone());
        let contacts = advanced_inputs.iter_mut().find(|input| input.id == client_form::CONTACTS);
        if let Some(input) = contacts {
            input.value = own_email;
        }
    }
    let layout = PageLayout { failed: !errors.is_empty(), ..request.layout(view, MenuSection::Applications)? };
    let lifetime = time_format::format_duration(lang, u64::from(realm.refresh_token_seconds));
    Ok(CreateClientPage {
        layout,
        signed_in_user_id: request.user_id().to_string(),
        id_seed: id_seed.to_owned(),
        primary_inputs: client_form_inputs.primary_inputs,
        scope_inputs: disclosure_settings.into_iter().map(build_input).collect(),
        collapsed_inputs: advanced_inputs,
        collapsed_summary: lang.with("clients-defaults", "duration", lifetime),
        errors,
    })
}

/// Parses the new client's fields from the form.
fn parse_fields(form: &Form, profile: JwtProfile) -> ClientJson {
    let mut fields = client_form::parse_client_fields(form);
    let can_preapprove = true;
    let (disclosure_settings, advanced_settings) = extra_settings(profile, can_preapprove);
    let has_users = fields.contains_key("scope");
    for setting in disclosure_settings.into_iter().chain(advanced_settings) {
        let entered_text = form.get(&setting.id()).unwrap_or_default();
        // A service has no users whose information it could receive.
        if has_users || setting.matches_field("scope") && !entered_text.is_empty() {
            // Checkboxes and lists always parse, whatever they contain.
            let _ = setting.write(entered_text, &mut fields, &ClientJson::new(), profile);
        }
    }
    let redirect_uris = fields.get("redirect_uris").and_then(Value::as_array).cloned().unwrap_or_default();
    // A client that runs only on users' own computers can be impersonated, so it must keep asking for consent.
    if !redirect_uris.iter().filter_map(Value::as_str).any(|uri| uri.starts_with("https://")) {
        fields.remove(APPROVED);
    }
    // A cluster whose upgrade is not finalised rejects this field.
    if fields.get(APPROVED) == Some(&Value::Bool(false)) {
        fields.remove(APPROVED);
    }
    fields
}

/// `POST /applications/new`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let form = request.form();
    if request.is_redisplay() {
        return render(&request, FormErrors::empty()).await;
    }
    let profile = request.read(|_| request.page.call.realm.row.default_profile()).await?;
    let fields: ClientPatch = match serde_json::from_value(Value::Object(parse_fields(form, profile))) {
        Ok(fields) => fields,
        Err(error) => {
            let message = lang.with("client-form-wrong", "what", error.to_string());
            return render(&request, FormErrors::single(FORM, message)).await;
        }
    };
    let secret = ClientSecret::from_random(&request.page.random()?);
    match client_id::create_client(&request, &fields, &secret).await? {
        Ok((id, created)) => render_credentials(&request, &id, &created, secret).await,
        Err(CreationError::Resubmitted(id)) => client_id::redirect_to_existing(&request, &id).await,
        Err(CreationError::UnusableId(errors)) => render(&request, errors).await,
        Err(CreationError::InvalidField(invalid)) => {
            let errors = match invalid.field {
                "scope" => FormErrors::single(other_scopes_setting().id(), lang.text("client-form-wrong-scope")),
                _ => client_form::to_form_errors(lang, form, &invalid),
            };
            render(&request, errors).await
        }
    }
}

/// Renders the page with the new client's ID and secret.
async fn render_credentials(
    request: &AuthenticatedRequest,
    id: &ClientId,
    created: &CreatedClient,
    secret: ClientSecret,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let realm = &request.page.call.realm.row;
    let name = &created.client.client_name;
    let random = request.page.random()?;
    let parts = request.read(|view| {
        let snippets = build_snippets(request, id, &created.client, Some(&secret), random)?;
        Ok((snippets, request.layout(view, MenuSection::Applications)?))
    });
    let (snippets, layout) = parts.await?;
    let credentials = ClientCredentialsPage {
        layout: PageLayout { languages: Vec::new(), ..layout },
        title: lang.text("clients-created-title"),
        heading: message_with_text(lang, "clients-created", "name", name),
        id: id.to_string(),
        secret: created.uses_secret.then_some(secret),
        issuer: realm.issuer.clone(),
        next: href(id, ""),
    };
    let discovery_url = endpoint_url(&realm.issuer, DISCOVERY_PATH);
    Ok(page::render_console(StatusCode::OK, &CreatedClientPage { credentials, discovery_url, snippets }))
}
