//! `/applications/new/saml`: creates a client from its SAML metadata, or from an entity ID and a URL.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use serde_json::Value;
use woad_admin_api::client::ClientTemplate;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind, UploadCall};
use woad_identity::access::{self, Permission};
use woad_identity::clients::client::{ClientPatch, ClientSecret};
use woad_identity::protocols::saml_idp::METADATA_PATH;
use woad_identity::tokens::discovery::endpoint_url;
use woad_identity::tokens::token::JwtProfile;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::client_id::{self, CreationError};
use super::setting::{ClientJson, ClientSetting, SettingTarget};
use super::settings_catalogue::saml_settings;
use super::tabs::ClientTab;
use crate::client_form::FORM;

#[derive(Template)]
#[template(path = "client_create_saml.html")]
struct CreateSamlClientPage {
    layout: PageLayout,
    signed_in_user_id: String,
    id_seed: String,
    /// The URL of the realm's own SAML metadata.
    idp_metadata_url: String,
    primary_inputs: Vec<FormInput>,
    scope_inputs: Vec<FormInput>,
    collapsed_inputs: Vec<FormInput>,
    errors: FormErrors,
}

fn load_settings(
    request: &AuthenticatedRequest,
    view: &View<'_>,
) -> Result<(JwtProfile, Vec<ClientSetting>, Vec<ClientSetting>), AbortError> {
    access::authorize(view, request.realm(), &request.caller, Permission::ManageClients)?;
    let profile = request.page.call.realm.row.default_profile()?;
    let (first, advanced_settings) = saml_settings(profile, request.has_permission(view, Permission::Administer)?);
    Ok((profile, first, advanced_settings))
}

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let id_seed = client_id::read_seed(request)?;
    let defaults = ClientTemplate::Web.default_fields();
    let template = request.read(|view| {
        let (profile, first, advanced_settings) = load_settings(request, view)?;
        let (disclosure_settings, first) =
            first.into_iter().partition(|setting| matches!(setting.target, SettingTarget::Scope(_)));
        let build_input = |setting: ClientSetting| {
            let mut input = setting.input(request.lang(), &setting.value(&defaults, profile));
            if setting.matches_field("saml_metadata") {
                input.hint = request.lang().text("clients-saml-metadata-new-hint");
            }
            FormInput { original_value: None, ..input }.with_submitted(request.form())
        };
        let [mut primary_inputs, disclosure_inputs, advanced_inputs]: [Vec<_>; 3] =
            [first, disclosure_settings, advanced_settings]
                .map(|settings: Vec<_>| settings.into_iter().map(build_input).collect());
        client_id::insert_inputs(request, &errors, &mut primary_inputs);
        let layout = PageLayout { failed: !errors.is_empty(), ..request.layout(view, MenuSection::Applications)? };
        let user_id = request.user_id().to_string();
        let metadata_url = endpoint_url(&request.page.call.realm.row.issuer, METADATA_PATH);
        Ok(CreateSamlClientPage {
            layout,
            signed_in_user_id: user_id,
            id_seed: id_seed.clone(),
            idp_metadata_url: metadata_url,
            primary_inputs,
            scope_inputs: disclosure_inputs,
            collapsed_inputs: advanced_inputs,
            errors: errors.clone(),
        })
    });
    Ok(page::render_console(if errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST }, &template.await?))
}

/// `GET /applications/new/saml`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    render(&AuthenticatedRequest::for_page(services, call).await?, FormErrors::empty()).await
}

/// `POST /applications/new/saml`.
pub(super) async fn submit(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call.page).await?;
    if request.is_redisplay() {
        return render(&request, FormErrors::empty()).await;
    }
    let (profile, first, advanced_settings) = request.read(|view| load_settings(&request, view)).await?;
    let lang = request.lang();
    let settings = [first, advanced_settings].concat();
    let mut fields = ClientJson::from_iter([("scope".to_owned(), "openid".into())]);
    for setting in &settings {
        if setting
            .write(request.form().get(&setting.id()).unwrap_or_default(), &mut fields, &ClientJson::new(), profile)
            .is_none()
        {
            return render(&request, FormErrors::single(setting.id(), lang.text(setting.parse_error_key()))).await;
        }
    }
    let is_described = ["saml_metadata_url", "saml_entity_id", "saml_acs_url"]
        .iter()
        .any(|name| fields.get(*name).is_some_and(|value| value != ""));
    // Without any description, the empty metadata is rejected.
    fields
        .retain(|name, value| value != "" || !name.starts_with("saml_") || (name == "saml_metadata" && !is_described));
    let mut fields: ClientPatch =
        serde_json::from_value(Value::Object(fields)).map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
    if let Err(errors) = super::saml::fetch_metadata(&request, &settings, &mut fields).await? {
        return render(&request, errors).await;
    }
    let unused = ClientSecret::from_random(&request.page.random()?);
    match client_id::create_client(&request, &fields, &unused).await? {
        Ok((id, _)) => {
            let outcome = FlashMessage::success(lang.text("clients-saml-created"));
            request.redirect_with_outcome(&ClientTab::Integration.href(&id), outcome).await
        }
        Err(CreationError::Resubmitted(id)) => client_id::redirect_to_existing(&request, &id).await,
        Err(CreationError::UnusableId(errors)) => render(&request, errors).await,
        Err(CreationError::InvalidField(invalid)) => {
            let setting = settings.iter().find(|setting| setting.matches_field(invalid.field));
            let field = setting.map_or_else(|| FORM.to_owned(), ClientSetting::id);
            let reason = if setting.is_some() { invalid.reason.to_string() } else { invalid.to_string() };
            render(&request, FormErrors::single(field, lang.with("client-form-wrong", "what", reason))).await
        }
    }
}
