//! `/applications/{id}/change`: edits a client's settings. A form updates only the fields that were changed in it.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Denied, Level, Read, Stored, TxDecision, View};
use serde_json::Value;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::{Right, manages_client};
use woad_identity::client::{self, ClientPatch, Clients, InvalidClient, NoSuchClientOr, is_redirect_uri, object};
use woad_identity::token::Profile;
use woad_identity::{ClientId, realm};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::written::Written;
use woad_ui::{client_words, page};

use super::setting::{Fields, Of, Setting};
use super::settings::{Part, of_saml};
use super::{gone, href, look, named};
use crate::client_form::FORM;

/// The form field that selects the settings section.
const PART: &str = "part";

#[derive(Template)]
#[template(path = "application_change.html")]
struct ChangeTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    title: String,
    name: String,
    /// The URL of the client's page.
    back: String,
    part: &'static str,
    first: Vec<Input>,
    learns: Vec<Input>,
    more: Vec<Input>,
    /// Links to the other settings sections.
    others: Vec<(String, String)>,
    faults: Faults,
}

/// The reasons a submitted form was not saved.
#[derive(Clone, Default)]
struct Refused {
    faults: Faults,
    /// The fields that another user has changed in the meantime, with their stored values.
    clashes: Vec<(String, String)>,
    /// Whether the client does not exist.
    gone: bool,
}

/// A client, with those settings of one section that have an effect on it.
struct Known {
    client: Stored<Clients>,
    fields: Fields,
    profile: Profile,
    first: Vec<Setting>,
    more: Vec<Setting>,
}

impl Known {
    fn of(visitor: &Visitor, read: &impl Read, id: &ClientId, part: Part) -> Result<Option<Self>, Abort> {
        let Some(client) = look(visitor, read, id)? else { return Ok(None) };
        let Ok(Value::Object(fields)) = serde_json::to_value(object(id, &client.row)?) else { return Ok(None) };
        let profile = Profile::choose(&client.row.scopes()?, visitor.visit.call.realm.row.default_profile()?);
        let vouches = read.level() >= Level::PEOPLE && visitor.has(read, Right::Administer)?;
        let (mut first, mut more) =
            if client.row.saml.is_some() { of_saml(profile, vouches) } else { part.settings(profile, vouches) };
        first.retain(|setting| (setting.counts)(&client.row));
        more.retain(|setting| (setting.counts)(&client.row));
        Ok(Some(Self { client, fields, profile, first, more }))
    }

    fn settings(&self) -> impl Iterator<Item = &Setting> {
        self.first.iter().chain(&self.more)
    }

    /// Returns the fields that the submitted form changes.
    fn changed(&self, visitor: &Visitor) -> Result<Fields, Refused> {
        let (lang, form) = (visitor.lang(), visitor.form());
        let (mut changed, mut refused) = (Fields::new(), Refused::default());
        for setting in self.settings() {
            let id = setting.id();
            match Written::of(form, &id, &setting.value(&self.fields, self.profile)) {
                Written::Same => {}
                Written::New(typed) => {
                    if setting.write(&typed, &mut changed, &self.fields, self.profile).is_none() {
                        refused.faults.add(id, lang.text(setting.misread()));
                    }
                }
                Written::Clash(theirs) => {
                    refused.faults.add(id.clone(), lang.with("field-clash", "theirs", theirs.as_str()));
                    refused.clashes.push((id, theirs));
                }
            }
        }
        if refused.faults.is_empty() { Ok(changed) } else { Err(refused) }
    }

    /// Converts a domain error to a form error on the field that caused it.
    fn fault(&self, lang: Lang, changed: &Fields, invalid: &InvalidClient) -> Refused {
        let field = self.settings().find(|setting| setting.is_named(invalid.field)).map(Setting::id);
        let typed = changed.get(invalid.field).and_then(Value::as_array).into_iter().flatten();
        let bad = typed.filter_map(Value::as_str).find(|uri| !is_redirect_uri(uri));
        let words = match (invalid.field, bad) {
            ("redirect_uris" | "post_logout_redirect_uris", Some(bad)) => {
                lang.with("client-form-wrong-address", "address", bad)
            }
            ("redirect_uris", None) => lang.text("client-form-no-address"),
            ("client_name", _) => lang.text("client-form-wrong-name"),
            ("client_uri" | "policy_uri" | "tos_uri", _) => lang.text("client-form-wrong-home"),
            ("contacts", _) => lang.text("client-form-wrong-contacts"),
            _ => lang.with("client-form-wrong", "what", invalid.to_string()),
        };
        Refused { faults: Faults::one(field.unwrap_or_else(|| FORM.to_owned()), words), ..Refused::default() }
    }
}

/// `GET /applications/{id}/change`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let part = Part::by_name(visitor.asked(PART));
    draw(&visitor, &named(&visitor)?, part, &Refused::default()).await
}

async fn draw(visitor: &Visitor, id: &ClientId, part: Part, refused: &Refused) -> Result<Response, PageError> {
    let status = if refused.faults.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let template = visitor.read(|view| template(visitor, view, id, part, refused)).await?;
    Ok(page::show_console(status, &template.ok_or_else(|| gone(visitor))?))
}

fn template(
    visitor: &Visitor,
    view: &View<'_>,
    id: &ClientId,
    part: Part,
    refused: &Refused,
) -> Result<Option<ChangeTemplate>, Abort> {
    let Some(known) = Known::of(visitor, view, id, part)? else { return Ok(None) };
    if !manages_client(view, visitor.realm(), &visitor.caller, id)? {
        return Err(Abort::denied(Denied::Outranked));
    }
    let lang = visitor.lang();
    let input = |setting: &Setting| {
        let mut input = setting.input(lang, &setting.value(&known.fields, known.profile)).typed_in(visitor.form());
        // A user who saves again has seen the conflicting value and may overwrite it.
        if let Some((_, theirs)) = refused.clashes.iter().find(|(field, _)| *field == input.id) {
            input.was = Some(theirs.clone());
        }
        input
    };
    let is_learnt = |setting: &&Setting| matches!(setting.of, Of::Scope(_));
    let shell = Shell { failed: !refused.faults.is_empty(), ..visitor.shell(view, Place::Applications)? };
    let others = Part::OTHERS.into_iter().filter(|_| part == Part::Itself && known.client.row.saml.is_none());
    let other = |(_, name, words): (Part, &str, &str)| (href(id, &format!("/change?{PART}={name}")), lang.text(words));
    Ok(Some(ChangeTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        shell,
        by: visitor.id().to_string(),
        title: lang.text(part.title()),
        name: client_words::name(&known.client).to_owned(),
        back: href(id, ""),
        part: part.name(),
        first: known.first.iter().filter(|setting| !is_learnt(setting)).map(input).collect(),
        learns: known.first.iter().filter(is_learnt).map(input).collect(),
        more: known.more.iter().map(input).collect(),
        others: others.map(other).collect(),
        faults: refused.faults.clone(),
    }))
}

/// `POST /applications/{id}/change`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id) = (visitor.lang(), named(&visitor)?);
    let part = Part::by_name(visitor.form().get(PART).unwrap_or_default());
    if visitor.only_shows() {
        return draw(&visitor, &id, part, &Refused::default()).await;
    }
    let refuse = |refused: Refused| Ok(TxDecision::NoWrite(Err(refused)));
    let none = || Refused { gone: true, ..Refused::default() };
    let done = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, visitor.realm())? else { return refuse(none()) };
        let Some(known) = Known::of(&visitor, tx, &id, part)? else { return refuse(none()) };
        let changed = match known.changed(&visitor) {
            Ok(changed) => changed,
            Err(refused) => return refuse(refused),
        };
        let patch: ClientPatch = match serde_json::from_value(Value::Object(changed.clone())) {
            Ok(patch) => patch,
            Err(error) => {
                let words = lang.with("client-form-wrong", "what", error.to_string());
                return refuse(Refused { faults: Faults::one(FORM, words), ..Refused::default() });
            }
        };
        let done = client::update(tx, &realm, &id, &patch, &visitor.caller)?;
        Ok(done.map(|done| {
            done.map(drop).map_err(|refused| match refused {
                NoSuchClientOr::NoSuchClient => none(),
                NoSuchClientOr::Other(invalid) => known.fault(lang, &changed, &invalid),
            })
        }))
    });
    match done.await? {
        Ok(()) => visitor.tell(&href(&id, ""), Outcome::good(lang.text("applications-saved"))).await,
        Err(refused) if refused.gone => Err(gone(&visitor)),
        Err(refused) => draw(&visitor, &id, part, &refused).await,
    }
}
