//! `/applications/new`: creates a client from a form with five fields.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Level, Read, TxDecision, View};
use serde_json::Value;
use woad_admin_api::client::Template as Kinds;
use woad_http::page::PageCall;
use woad_http::{Form, Services};
use woad_identity::access::{self, Right};
use woad_identity::client::{self, ClientPatch, ClientSecret, CreateClientError, Created, NewClient};
use woad_identity::discovery::DISCOVERY_PATH;
use woad_identity::token::Profile;
use woad_identity::{ClientId, realm};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::around;
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;
use woad_ui::{moment, page};

use super::href;
use super::kind::Kind;
use super::setting::{Fields, Setting};
use super::settings::{folded, knowledge, other_scopes};
use crate::client_form::{self, Credentials, FORM, Questions, SCOPE};

/// The form field with the new client's ID, so that submitting the form twice creates only one client.
const ID: &str = "id";
const APPROVED: &str = "approved_for_everybody";
/// The collapsed settings that are also offered at creation, by their INDIGO IAM names.
const AT_FIRST: [&str; 3] = [APPROVED, "scope-offline_access", "lines-post_logout_redirect_uris"];

#[derive(Template)]
#[template(path = "application_new.html")]
struct NewTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    id: String,
    first: Vec<Input>,
    learns: Vec<Input>,
    more: Vec<Input>,
    /// A summary of the collapsed settings' defaults.
    defaults: String,
    faults: Faults,
}

/// `GET /applications/new`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, Faults::none()).await
}

/// Returns the checkboxes and text fields that this page has in addition to the [`Questions`].
fn settings(profile: Profile, vouches: bool) -> (Vec<Setting>, Vec<Setting>) {
    let at_first = folded(vouches).into_iter().filter(|setting| AT_FIRST.contains(&setting.id().as_str()));
    (knowledge(profile).collect(), at_first.chain([other_scopes()]).collect())
}

async fn draw(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let id = match visitor.form().get(ID).map(ClientId::parse) {
        Some(Ok(id)) => id,
        _ => ClientId::from_random(visitor.visit.random()?),
    };
    let status = if faults.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let template = visitor.read(|view| template(visitor, view, &id, faults.clone())).await?;
    Ok(page::show_console(status, &template))
}

fn template(visitor: &Visitor, view: &View<'_>, id: &ClientId, faults: Faults) -> Result<NewTemplate, Abort> {
    access::may(view, visitor.realm(), &visitor.caller, Right::ManageClients)?;
    let (lang, form, realm) = (visitor.lang(), visitor.form(), &visitor.visit.call.realm.row);
    let profile = realm.default_profile()?;
    let vouches = view.level() >= Level::PEOPLE && visitor.has(view, Right::Administer)?;
    let (learns, more) = settings(profile, vouches);
    let usual = Kinds::Web.fields();
    let input = |setting: Setting| {
        let input = setting.input(lang, &setting.value(&usual, profile));
        Input { was: None, ..input }.typed_in(form)
    };
    let questions = Questions::new(lang, form);
    let mut more: Vec<Input> = more.into_iter().map(input).collect();
    more.extend(questions.more.into_iter().filter(|input| input.id != SCOPE));
    if form.parameters().is_empty() {
        let own = visitor.session.user().row.primary_email().map(|email| email.value.clone()).unwrap_or_default();
        let contacts = more.iter_mut().find(|input| input.id == client_form::CONTACTS);
        if let Some(input) = contacts {
            input.value = own;
        }
    }
    let shell = Shell { failed: !faults.is_empty(), ..visitor.shell(view, Place::Applications)? };
    let span = moment::span(lang, u64::from(realm.refresh_token_seconds));
    Ok(NewTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        shell,
        by: visitor.id().to_string(),
        id: id.to_string(),
        first: questions.first,
        learns: learns.into_iter().map(input).collect(),
        more,
        defaults: lang.with("applications-defaults", "span", span),
        faults,
    })
}

/// Parses the new client's fields from the form.
fn described(form: &Form, profile: Profile) -> Fields {
    let mut fields = client_form::fields(form);
    let (learns, more) = settings(profile, true);
    let of_people = fields.contains_key("scope");
    for setting in learns.into_iter().chain(more) {
        let typed = form.get(&setting.id()).unwrap_or_default();
        // A service has no users whose information it could receive.
        if of_people || setting.is_named("scope") && !typed.is_empty() {
            // Checkboxes and lists always parse, whatever they contain.
            let _ = setting.write(typed, &mut fields, &Fields::new(), profile);
        }
    }
    let places = fields.get("redirect_uris").and_then(Value::as_array).cloned().unwrap_or_default();
    // A client that runs only on users' own computers can be impersonated, so it must keep asking for consent.
    if !places.iter().filter_map(Value::as_str).any(|place| place.starts_with("https://")) {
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
    let visitor = Visitor::sending(services, call).await?;
    let (lang, form) = (visitor.lang(), visitor.form());
    if visitor.only_shows() {
        return draw(&visitor, Faults::none()).await;
    }
    let profile = visitor.read(|_| visitor.visit.call.realm.row.default_profile()).await?;
    let id = match form.get(ID).map(ClientId::parse) {
        Some(Ok(id)) => id,
        _ => ClientId::from_random(visitor.visit.random()?),
    };
    let fields: ClientPatch = match serde_json::from_value(Value::Object(described(form, profile))) {
        Ok(fields) => fields,
        Err(error) => {
            let words = lang.with("client-form-wrong", "what", error.to_string());
            return draw(&visitor, Faults::one(FORM, words)).await;
        }
    };
    let new = NewClient { id: id.clone(), fields, dynamically_registered: false };
    let secret = ClientSecret::from_random(&visitor.visit.random()?);
    let made = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, visitor.realm())? else {
            return Ok(TxDecision::NoWrite(Err(CreateClientError::Exists)));
        };
        client::create(tx, &realm, &new, &secret, &visitor.caller)
    });
    match made.await? {
        Ok(created) => show_made(&visitor, &id, &created, secret).await,
        Err(CreateClientError::Exists | CreateClientError::IdOfUser) => {
            visitor.tell(&href(&id, ""), Outcome::good(lang.text("applications-made-before"))).await
        }
        Err(CreateClientError::Invalid(invalid)) => {
            let faults = match invalid.field {
                "scope" => Faults::one(other_scopes().id(), lang.text("client-form-wrong-scope")),
                _ => client_form::faults(lang, form, &invalid),
            };
            draw(&visitor, faults).await
        }
    }
}

/// Renders the page with the new client's ID and secret.
async fn show_made(
    visitor: &Visitor,
    id: &ClientId,
    created: &Created,
    secret: ClientSecret,
) -> Result<Response, PageError> {
    let (lang, realm, name) = (visitor.lang(), &visitor.visit.call.realm.row, &created.client.client_name);
    let next = visitor.read(|view| {
        let next = Kind::of(&created.client)?
            .next_step(lang, &format!("{}{DISCOVERY_PATH}", realm.issuer.trim_end_matches('/')));
        Ok((next, visitor.shell(view, Place::Applications)?))
    });
    let (next, shell) = next.await?;
    let credentials = Credentials {
        shell: Shell { outcome: Some(Outcome::good(next)), languages: Vec::new(), ..shell },
        title: lang.text("applications-made-title"),
        heading: around(lang, "applications-made", "name", name),
        id: id.to_string(),
        secret: created.with_secret.then_some(secret),
        issuer: realm.issuer.clone(),
        onwards: href(id, ""),
    };
    Ok(page::show_console(StatusCode::OK, &credentials))
}
