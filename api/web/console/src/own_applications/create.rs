//! `/account/applications/new`: lets a user register a client.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Tx, TxDecision};
use serde_json::Value;
use woad_http::page::PageCall;
use woad_http::{RegistrationOutcome, Services};
use woad_identity::client::ClientSecret;
use woad_identity::client::registration::{self, Fresh, Metadata, Registered, RegistrationError};
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity::{ClientId, UserId, realm};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::around;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

use super::{csrf, href, look, refused, unchanged};
use crate::client_form::{Credentials, FORM, NAME, Questions, faults, fields};

pub(super) const PATH: &str = "/account/applications/new";
/// The form field that makes a form create only one client, however often it is submitted.
const ONCE: &str = "once";

#[derive(Template)]
#[template(path = "own_application_new.html")]
struct NewTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    once: String,
    questions: Questions,
    faults: Faults,
}

/// The outcome of a submitted registration form.
enum Made {
    New(Box<Registered>),
    /// The same form was submitted before.
    Before,
    Refused(RegistrationError),
}

async fn draw(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let shell = visitor.read(|view| visitor.shell(view, Place::OwnApplications)).await?;
    let status = if faults.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let once = match visitor.form().get(ONCE) {
        Some(once) => once.to_owned(),
        None => OpaqueToken::from_random(&visitor.visit.random()?).reveal().to_owned(),
    };
    let template = NewTemplate {
        csrf: csrf(&shell),
        by: visitor.id().to_string(),
        once,
        questions: Questions::new(visitor.lang(), visitor.form()),
        shell: Shell { failed: !faults.is_empty(), ..shell },
        faults,
    };
    Ok(page::show_console(status, &template))
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    draw(&Visitor::opening(services, call).await?, Faults::none()).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let once = visitor.form().get(ONCE).and_then(TokenHash::of_presented);
    let Some(once) = once.filter(|_| !visitor.only_shows()) else { return draw(&visitor, Faults::none()).await };
    let id = id_of(&once, visitor.id());
    let fields = fields(visitor.form());
    if fields.get("client_name").is_none_or(|name| name == "") {
        return draw(&visitor, Faults::one(NAME, visitor.lang().text("client-form-wrong-name"))).await;
    }
    // The form fields and `Metadata` use the same names.
    let metadata: Metadata = serde_json::from_value(Value::Object(fields)).unwrap_or_default();
    let secret = ClientSecret::from_random(&visitor.visit.random()?);
    let fresh = Fresh { secret, token: OpaqueToken::from_random(&visitor.visit.random()?) };
    let made = visitor.transact(|tx| register(&visitor, tx, &id, &metadata, &fresh)).await?;
    let (lang, metrics) = (visitor.lang(), &visitor.visit.services.metrics);
    match made {
        Made::New(registered) => {
            metrics.registration(RegistrationOutcome::Registered);
            ready(&visitor, &id, &registered, fresh.secret).await
        }
        Made::Before => visitor.tell(&href(&id), Outcome::good(lang.text("own-applications-made-before"))).await,
        Made::Refused(error) => {
            metrics.registration(RegistrationOutcome::Refused);
            let faults = match &error {
                RegistrationError::Invalid(invalid) => faults(lang, visitor.form(), invalid),
                RegistrationError::TooManyClients => Faults::one(FORM, lang.text("own-applications-full")),
                RegistrationError::Closed => Faults::one(FORM, lang.text("own-applications-closed")),
                other => return Err(refused(&visitor, other)),
            };
            draw(&visitor, faults).await
        }
    }
}

/// Derives the ID of the client that a form creates. The user cannot choose it, and no other user's form yields the
/// same ID.
fn id_of(once: &TokenHash, person: UserId) -> ClientId {
    let mut id = person.0;
    for (byte, random) in id.iter_mut().zip(once.as_bytes()) {
        *byte ^= random;
    }
    ClientId::from_random(id)
}

fn register(
    visitor: &Visitor,
    tx: &mut Tx<'_>,
    id: &ClientId,
    metadata: &Metadata,
    fresh: &Fresh,
) -> Result<TxDecision<Made>, Abort> {
    if look(visitor, tx, id)?.is_ok() {
        return unchanged(Made::Before);
    }
    let Some(realm) = realm::get(tx, visitor.realm())? else {
        return unchanged(Made::Refused(RegistrationError::Closed));
    };
    let registered = registration::register(tx, &realm, id, metadata, fresh, &visitor.caller)?;
    Ok(registered.map(|registered| match registered {
        Ok(registered) => Made::New(Box::new(registered)),
        Err(error) => Made::Refused(error),
    }))
}

/// Renders the page with the new client's credentials.
async fn ready(
    visitor: &Visitor,
    id: &ClientId,
    registered: &Registered,
    secret: ClientSecret,
) -> Result<Response, PageError> {
    let (lang, name) = (visitor.lang(), registered.client.client_name.as_str());
    let shell = visitor.read(|view| visitor.shell(view, Place::OwnApplications)).await?;
    let left_out = &registered.refused_scopes;
    let said = (!left_out.is_empty())
        .then(|| Outcome::bad(lang.with("own-applications-left-out", "scopes", left_out.to_string())));
    let template = Credentials {
        shell: Shell { outcome: said, languages: Vec::new(), ..shell },
        title: lang.with("own-applications-made", "name", name),
        heading: around(lang, "own-applications-made", "name", name),
        id: id.to_string(),
        secret: registered.with_secret.then_some(secret),
        issuer: visitor.visit.call.realm.row.issuer.clone(),
        onwards: href(id),
    };
    Ok(page::show_console(StatusCode::OK, &template))
}
