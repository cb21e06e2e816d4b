//! `/applications/new/saml`: creates a client from its SAML metadata.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, View};
use serde_json::Value;
use woad_admin_api::client::Template as Kinds;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::ClientId;
use woad_identity::access::{self, Right};
use woad_identity::client::{self, ClientSecret, CreateClientError, NewClient};
use woad_identity::discovery::endpoint;
use woad_identity::saml::METADATA_PATH;
use woad_identity::token::Profile;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

use super::href;
use super::setting::{Fields, Of, Setting};
use super::settings::of_saml;
use crate::client_form::FORM;

#[derive(Template)]
#[template(path = "application_new_saml.html")]
struct NewTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    id: String,
    /// The URL of the realm's own SAML metadata.
    ours: String,
    first: Vec<Input>,
    learns: Vec<Input>,
    more: Vec<Input>,
    faults: Faults,
}

/// Returns the new client's ID. It is carried in the form, so that submitting the form twice creates only one client.
fn id(visitor: &Visitor) -> Result<ClientId, PageError> {
    match visitor.form().get("id").map(ClientId::parse) {
        Some(Ok(id)) => Ok(id),
        _ => Ok(ClientId::from_random(visitor.visit.random()?)),
    }
}

fn settings(visitor: &Visitor, view: &View<'_>) -> Result<(Profile, Vec<Setting>, Vec<Setting>), Abort> {
    access::may(view, visitor.realm(), &visitor.caller, Right::ManageClients)?;
    let profile = visitor.visit.call.realm.row.default_profile()?;
    let (first, more) = of_saml(profile, visitor.has(view, Right::Administer)?);
    Ok((profile, first, more))
}

async fn draw(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let (id, usual) = (id(visitor)?, Kinds::Web.fields());
    let template = visitor.read(|view| {
        let (profile, first, more) = settings(visitor, view)?;
        let (learns, first) = first.into_iter().partition(|setting| matches!(setting.of, Of::Scope(_)));
        let input = |setting: Setting| {
            let input = setting.input(visitor.lang(), &setting.value(&usual, profile));
            Input { was: None, required: input.required || setting.is_named("saml_metadata"), ..input }
                .typed_in(visitor.form())
        };
        let [first, learns, more] = [first, learns, more].map(|all: Vec<_>| all.into_iter().map(input).collect());
        let shell = Shell { failed: !faults.is_empty(), ..visitor.shell(view, Place::Applications)? };
        let csrf = shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default();
        let (by, ours) = (visitor.id().to_string(), endpoint(&visitor.visit.call.realm.row.issuer, METADATA_PATH));
        Ok(NewTemplate { shell, csrf, by, id: id.to_string(), ours, first, learns, more, faults: faults.clone() })
    });
    Ok(page::show_console(if faults.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST }, &template.await?))
}

/// `GET /applications/new/saml`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    draw(&Visitor::opening(services, call).await?, Faults::none()).await
}

/// `POST /applications/new/saml`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw(&visitor, Faults::none()).await;
    }
    let (profile, first, more) = visitor.read(|view| settings(&visitor, view)).await?;
    let (lang, all, mut fields) =
        (visitor.lang(), [first, more].concat(), Fields::from_iter([("scope".to_owned(), "openid".into())]));
    for setting in &all {
        if setting
            .write(visitor.form().get(&setting.id()).unwrap_or_default(), &mut fields, &Fields::new(), profile)
            .is_none()
        {
            return draw(&visitor, Faults::one(setting.id(), lang.text(setting.misread()))).await;
        }
    }
    let fields =
        serde_json::from_value(Value::Object(fields)).map_err(|_| visitor.visit.fail(PageFault::BadRequest))?;
    let new = NewClient { id: id(&visitor)?, fields, dynamically_registered: false };
    let unused = ClientSecret::from_random(&visitor.visit.random()?);
    let made = visitor.transact(|tx| client::create(tx, &visitor.visit.call.realm, &new, &unused, &visitor.caller));
    let words = match made.await? {
        Ok(_) => "applications-saml-made",
        Err(CreateClientError::Exists | CreateClientError::IdOfUser) => "applications-made-before",
        Err(CreateClientError::Invalid(invalid)) => {
            let field =
                all.iter().find(|setting| setting.is_named(invalid.field)).map_or_else(|| FORM.to_owned(), Setting::id);
            return draw(&visitor, Faults::one(field, lang.with("client-form-wrong", "what", invalid.to_string())))
                .await;
        }
    };
    visitor.tell(&href(&new.id, ""), Outcome::good(lang.text(words))).await
}
