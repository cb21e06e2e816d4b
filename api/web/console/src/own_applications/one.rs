//! `/account/applications/own/{id}`: shows and edits a client that the user owns.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Stored;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::client::registration::{self, Fresh, Managed, RegistrationError};
use woad_identity::client::{ClientSecret, Clients};
use woad_identity::opaque::OpaqueToken;
use woad_identity::realm;
use woad_identity::scope::ScopeList;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;
use woad_ui::{address, client_words, page};

use super::metadata::Changes;
use super::{csrf, href, look, named, refused, unchanged};
use crate::client_form::{FORM, NAME, Questions, faults};

#[derive(Template)]
#[template(path = "own_application.html")]
struct ApplicationTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    href: String,
    name: String,
    id: String,
    issuer: String,
    /// Whether the client authenticates with a secret.
    has_secret: bool,
    /// The URL of the page that previews the claims that the client receives.
    try_it: String,
    questions: Questions,
    faults: Faults,
}

/// The outcome of a submitted form.
#[expect(clippy::large_enum_variant, reason = "only one value exists per request")]
enum Saved {
    /// The client was updated. Also holds the scopes that it was not granted.
    Now(Changes, ScopeList),
    Same,
    Clash(Vec<(&'static str, String)>),
    Refused(RegistrationError),
}

/// Renders the page. Conflicting values from other users are shown beside the submitted ones; saving again overwrites
/// them.
async fn draw(
    visitor: &Visitor,
    client: &Stored<Clients>,
    clashes: Vec<(&'static str, String)>,
    mut faults: Faults,
) -> Result<Response, PageError> {
    let (lang, id) = (visitor.lang(), &client.key.1);
    let shell = visitor.read(|view| visitor.shell(view, Place::OwnApplications)).await?;
    let mut questions = Questions::of(lang, &client.row, visitor.form());
    let status = match (clashes.is_empty(), faults.is_empty()) {
        (false, _) => StatusCode::CONFLICT,
        (true, false) => StatusCode::BAD_REQUEST,
        (true, true) => StatusCode::OK,
    };
    for (field, theirs) in clashes {
        faults.add(field, lang.with("field-clash", "theirs", theirs.as_str()));
        for input in questions.first.iter_mut().chain(&mut questions.more).filter(|input| input.id == field) {
            input.was = Some(theirs.clone());
        }
    }
    let template = ApplicationTemplate {
        csrf: csrf(&shell),
        by: visitor.id().to_string(),
        href: href(id),
        name: client_words::name(client).to_owned(),
        id: id.to_string(),
        issuer: visitor.visit.call.realm.row.issuer.clone(),
        has_secret: !client.row.secrets.is_empty(),
        try_it: address::of("/try", &[("client", id.as_str())]),
        questions,
        shell: Shell { failed: !faults.is_empty(), ..shell },
        faults,
    };
    Ok(page::show_console(status, &template))
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let id = named(&visitor)?;
    let client = visitor.read(|view| look(&visitor, view, &id)).await?;
    draw(&visitor, &client.map_err(|error| refused(&visitor, &error))?, Vec::new(), Faults::none()).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id) = (visitor.lang(), named(&visitor)?);
    let client = visitor.read(|view| look(&visitor, view, &id)).await?;
    let client = client.map_err(|error| refused(&visitor, &error))?;
    if visitor.only_shows() {
        return draw(&visitor, &client, Vec::new(), Faults::none()).await;
    }
    if visitor.form().get(&format!("was-{NAME}")).is_some() && !visitor.form().has(NAME) {
        return draw(&visitor, &client, Vec::new(), Faults::one(NAME, lang.text("client-form-wrong-name"))).await;
    }
    // Neither credential is issued to a client that already has what it needs.
    let secret = ClientSecret::from_random(&visitor.visit.random()?);
    let fresh = Fresh { secret, token: OpaqueToken::from_random(&visitor.visit.random()?) };
    let saved = visitor.transact(|tx| {
        let client = match look(&visitor, tx, &id)? {
            Ok(client) => client,
            Err(error) => return unchanged(Saved::Refused(error)),
        };
        let Some(realm) = realm::get(tx, visitor.realm())? else {
            return unchanged(Saved::Refused(RegistrationError::NotOwner));
        };
        let changes = Changes::of(visitor.form(), &id, &client.row, &realm.row)?;
        if !changes.clashes.is_empty() {
            return unchanged(Saved::Clash(changes.clashes));
        }
        if changes.undo.is_empty() {
            return unchanged(Saved::Same);
        }
        let managed = Managed { id: &id, token: None };
        let done = registration::replace(tx, &realm, managed, &changes.metadata, &fresh, &visitor.caller)?;
        Ok(done.map(|done| match done {
            Ok(done) => Saved::Now(changes, done.refused_scopes),
            Err(error) => Saved::Refused(error),
        }))
    });
    match saved.await? {
        Saved::Same => visitor.tell(&href(&id), Outcome::good(lang.text("own-applications-saved"))).await,
        Saved::Now(changes, left_out) => {
            let mut outcome = Outcome::good(lang.text("own-applications-saved"));
            if !left_out.is_empty() {
                outcome.good = false;
                outcome.words.push(lang.with("own-applications-left-out", "scopes", left_out.to_string()));
            }
            if let Some(fields) = changes.way_back() {
                outcome = outcome.with_undo(href(&id), &fields);
            }
            visitor.tell(&href(&id), outcome).await
        }
        Saved::Clash(clashes) => draw(&visitor, &client, clashes, Faults::none()).await,
        Saved::Refused(RegistrationError::Invalid(invalid)) => {
            draw(&visitor, &client, Vec::new(), faults(lang, visitor.form(), &invalid)).await
        }
        Saved::Refused(RegistrationError::Grant(grant)) => {
            let faults = Faults::one(FORM, lang.with("client-form-wrong", "what", grant));
            draw(&visitor, &client, Vec::new(), faults).await
        }
        Saved::Refused(error) => Err(refused(&visitor, &error)),
    }
}
