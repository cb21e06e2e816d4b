//! `GET /iam/config/…`: the configuration that pages need before a user has signed in.

use axum::Json;
use raft_store_core::Freshness;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{IamError, PublicCall, Services};
use woad_identity::realms::realm::EditableField;
use woad_identity_sources::{SourceConfig, source_setting};

use crate::operation::{Operation, OperationTable};

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    let get = Operation::get;
    table
        .with_public(
            &get("/iam/config/oidc/providers", "List the OpenID Connect providers available for sign-in"),
            list_oidc_providers,
        )
        .with_public(
            &get("/iam/config/saml/shortcuts", "List the SAML identity provider shortcuts for sign-in"),
            list_saml_shortcuts,
        )
        .with_public(
            &get("/iam/config/saml/wayf-login-button", "Get the sign-in button for all other SAML identity providers"),
            show_wayf_button,
        )
        .with_public(&get("/iam/config/privacy-policy", "Get the link to the privacy policy"), show_privacy_policy)
        .with_public(&get("/iam/config/profile", "List the profile fields that users may edit"), show_profile_config)
        .with_public(
            &get("/iam/config/lifecycle/account/read-only-end-time", "Check whether account end times are read-only"),
            show_read_only_end_time,
        )
}

/// A button on the sign-in page.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Button")]
struct LoginButton {
    text: String,
    style: &'static str,
    visible: bool,
}

/// A link to a page.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Link")]
struct LinkView {
    /// The URL, or an empty string if there is none.
    url: String,
    text: &'static str,
}

/// The profile fields that users may edit.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Profile")]
struct ProfileConfigView {
    editable_fields: Vec<&'static str>,
}

/// A provider that users can sign in with.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Provider")]
struct OidcProviderView {
    name: String,
    issuer: String,
    login_button: LoginButton,
}

async fn list_oidc_providers(services: Services, call: PublicCall) -> Result<Json<Vec<OidcProviderView>>, IamError> {
    let request = call.context.store_request();
    let providers = services
        .store
        .view(&request, Freshness::Local, |view| SourceConfig::list_providers(view, &call.realm.key))
        .await?;
    let to_view = |source: SourceConfig| OidcProviderView {
        name: source.id.to_string(),
        issuer: source.text(source_setting::ISSUER).to_owned(),
        login_button: LoginButton {
            text: source.display_name().to_owned(),
            style: "btn-login",
            visible: source.is_on(source_setting::BUTTON),
        },
    };
    Ok(Json(providers.value.into_iter().filter(|source| source.kind.is_oauth()).map(to_view).collect()))
}

/// Returns an empty list: each identity source has its own button instead.
async fn list_saml_shortcuts(_: Services, _: PublicCall) -> Result<Json<Vec<LoginButton>>, IamError> {
    Ok(Json(Vec::new()))
}

async fn show_wayf_button(services: Services, call: PublicCall) -> Result<Json<LoginButton>, IamError> {
    let request = call.context.store_request();
    let providers = services
        .store
        .view(&request, Freshness::Local, |view| SourceConfig::list_providers(view, &call.realm.key))
        .await?;
    let federation = providers
        .value
        .iter()
        .find(|source| source.is_on(source_setting::FEDERATION) && source.is_on(source_setting::BUTTON));
    let text = federation.map_or("Sign in with SAML", SourceConfig::display_name).to_owned();
    Ok(Json(LoginButton { text, style: "btn-login", visible: federation.is_some() }))
}

async fn show_privacy_policy(_: Services, call: PublicCall) -> Result<Json<LinkView>, IamError> {
    Ok(Json(LinkView { url: call.realm.row.privacy_url, text: "Privacy policy" }))
}

/// Returns those of the user-editable fields that INDIGO IAM's dashboard asks about.
async fn show_profile_config(_: Services, call: PublicCall) -> Result<Json<ProfileConfigView>, IamError> {
    let editable = call.realm.row.editable_fields();
    let fields = [("NAME", EditableField::Name), ("PICTURE", EditableField::Picture), ("SURNAME", EditableField::Name)];
    let editable_fields =
        fields.into_iter().filter(|(_, field)| editable.contains(field)).map(|(name, _)| name).collect();
    Ok(Json(ProfileConfigView { editable_fields }))
}

async fn show_read_only_end_time(_: Services, _: PublicCall) -> Result<Json<bool>, IamError> {
    Ok(Json(false))
}
