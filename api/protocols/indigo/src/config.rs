//! `GET /iam/config/…`: the configuration that pages need before a user has signed in.

use axum::Json;
use raft_store_core::Freshness;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{IamError, PublicCall, Services};
use woad_identity::realm::EditableField;
use woad_identity_sources::{Source, setting};

use crate::operation::{Operation, Operations};

pub(crate) fn operations(all: Operations) -> Operations {
    let get = Operation::get;
    all.public(&get("/iam/config/oidc/providers", "List the OpenID Connect providers available for sign-in"), providers)
        .public(&get("/iam/config/saml/shortcuts", "List the SAML identity provider shortcuts for sign-in"), nothing)
        .public(&get("/iam/config/saml/wayf-login-button", "Get the sign-in button for all other SAML identity providers"), button)
        .public(&get("/iam/config/privacy-policy", "Get the link to the privacy policy"), privacy_policy)
        .public(&get("/iam/config/profile", "List the profile fields that users may edit"), profile)
        .public(
            &get("/iam/config/lifecycle/account/read-only-end-time", "Check whether account end times are read-only"),
            read_only_end_time,
        )
}

/// A button on the sign-in page.
#[derive(Debug, Serialize, JsonSchema)]
struct Button {
    text: String,
    style: &'static str,
    visible: bool,
}

/// A link to a page.
#[derive(Debug, Serialize, JsonSchema)]
struct Link {
    /// The URL, or an empty string if there is none.
    url: String,
    text: &'static str,
}

/// The profile fields that users may edit.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct Profile {
    editable_fields: Vec<&'static str>,
}

/// A provider that users can sign in with.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct Provider {
    name: String,
    issuer: String,
    login_button: Button,
}

async fn providers(services: Services, call: PublicCall) -> Result<Json<Vec<Provider>>, IamError> {
    let request = call.context.request();
    let all = services.store.view(&request, Freshness::Local, |view| Source::providers(view, &call.realm.key)).await?;
    let shown = |source: Source| Provider {
        name: source.id.to_string(),
        issuer: source.text(setting::ISSUER).to_owned(),
        login_button: Button {
            text: source.name().to_owned(),
            style: "btn-login",
            visible: source.is_on(setting::BUTTON),
        },
    };
    Ok(Json(all.answer.into_iter().filter(|source| source.kind.is_oauth()).map(shown).collect()))
}

/// Returns an empty list: each identity source has its own button instead.
async fn nothing(_: Services, _: PublicCall) -> Result<Json<Vec<Button>>, IamError> {
    Ok(Json(Vec::new()))
}

async fn button(services: Services, call: PublicCall) -> Result<Json<Button>, IamError> {
    let request = call.context.request();
    let all = services.store.view(&request, Freshness::Local, |view| Source::providers(view, &call.realm.key)).await?;
    let federation =
        all.answer.iter().find(|source| source.is_on(setting::FEDERATION) && source.is_on(setting::BUTTON));
    let text = federation.map_or("Sign in with SAML", Source::name).to_owned();
    Ok(Json(Button { text, style: "btn-login", visible: federation.is_some() }))
}

async fn privacy_policy(_: Services, call: PublicCall) -> Result<Json<Link>, IamError> {
    Ok(Json(Link { url: call.realm.row.privacy_url, text: "Privacy policy" }))
}

/// Returns those of the user-editable fields that INDIGO IAM's dashboard asks about.
async fn profile(_: Services, call: PublicCall) -> Result<Json<Profile>, IamError> {
    let editable = call.realm.row.editable_fields();
    let fields = [("NAME", EditableField::Name), ("PICTURE", EditableField::Picture), ("SURNAME", EditableField::Name)];
    let editable_fields = fields.into_iter().filter(|(_, field)| editable.has(field)).map(|(name, _)| name).collect();
    Ok(Json(Profile { editable_fields }))
}

async fn read_only_end_time(_: Services, _: PublicCall) -> Result<Json<bool>, IamError> {
    Ok(Json(false))
}
