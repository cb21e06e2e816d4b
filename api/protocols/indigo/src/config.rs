//! `GET /iam/config/…`: what pages need to know before anybody has signed in.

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
    all.public(&get("/iam/config/oidc/providers", "OpenID Connect providers to sign in with"), providers)
        .public(&get("/iam/config/saml/shortcuts", "SAML identity providers to sign in with"), nothing)
        .public(&get("/iam/config/saml/wayf-login-button", "The button for all other SAML providers"), button)
        .public(&get("/iam/config/privacy-policy", "The privacy policy"), privacy_policy)
        .public(&get("/iam/config/profile", "What people may change of themselves"), profile)
        .public(
            &get("/iam/config/lifecycle/account/read-only-end-time", "Whether end times are fixed"),
            read_only_end_time,
        )
}

/// A button of the sign-in page.
#[derive(Debug, Serialize, JsonSchema)]
struct Button {
    text: String,
    style: &'static str,
    visible: bool,
}

/// A page.
#[derive(Debug, Serialize, JsonSchema)]
struct Link {
    /// Empty: there is none.
    url: String,
    text: &'static str,
}

/// What people may change of themselves.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct Profile {
    editable_fields: Vec<&'static str>,
}

/// A provider at which people can sign in.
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

/// Each identity manager has a button of its own instead.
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

/// Of what people may change, the fields that INDIGO IAM's dashboard asks for.
async fn profile(_: Services, call: PublicCall) -> Result<Json<Profile>, IamError> {
    let editable = call.realm.row.editable_fields();
    let fields = [("NAME", EditableField::Name), ("PICTURE", EditableField::Picture), ("SURNAME", EditableField::Name)];
    let editable_fields = fields.into_iter().filter(|(_, field)| editable.has(field)).map(|(name, _)| name).collect();
    Ok(Json(Profile { editable_fields }))
}

async fn read_only_end_time(_: Services, _: PublicCall) -> Result<Json<bool>, IamError> {
    Ok(Json(false))
}
