//! `/people/new`: creates a user, and the link with which they set their password.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_enrolment::forgotten_password;
use woad_enrolment::letter::Fresh;
use woad_enrolment::password_link;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::{self, Right};
use woad_identity::text::trimmed;
use woad_identity::user::{self, CreateUserError, Email, Name, NewUser, Provenance, UserName, UserPatch, is_email};
use woad_identity::{UserId, realm};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::person::{href, show_link};

const GIVEN: &str = "given";
const FAMILY: &str = "family";
const EMAIL: &str = "email";
const USER_NAME: &str = "user-name";
/// The form field that selects how the link is delivered.
const LINK: &str = "link";
const BY_MAIL: &str = "mail";
const SHOWN: &str = "show";
/// The form field with the new user's ID, so that submitting the form twice creates only one account.
const ID: &str = "id";
/// The number of usernames tried if the one derived from the email address is taken: `mira`, `mira2`, `mira3`…
const NAMES: u32 = 100;

#[derive(Template)]
#[template(path = "person_new.html")]
struct NewTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    id: String,
    inputs: Vec<Input>,
    faults: Faults,
}

async fn draw(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let shell = visitor.read(|view| {
        access::may(view, visitor.realm(), &visitor.caller, Right::Provision)?;
        visitor.shell(view, Place::People)
    });
    let shell = shell.await?;
    let line = |id: &str, key: &str| Input::line(id, lang.text(key), "off");
    let is_mailed = forgotten_password::is_offered(&visitor.visit.call.realm.row);
    let shown = Choice { hint: lang.text("person-new-show-hint"), ..Choice::new(SHOWN, lang.text("person-new-show")) };
    let ways = vec![Choice::new(BY_MAIL, lang.text("person-new-mail")), shown];
    let mut way = Input { typed: Typed::Radio(ways), ..line(LINK, "person-new-link") }.typed_in(form);
    if way.value.is_empty() {
        BY_MAIL.clone_into(&mut way.value);
    }
    let hint = lang.text("person-new-user-name-hint");
    let failed = !faults.is_empty();
    let template = NewTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        id: match form.get(ID) {
            Some(id) => id.to_owned(),
            None => UserId::from_random(visitor.visit.random()?).to_string(),
        },
        inputs: [
            Input { required: false, ..line(GIVEN, "register-given-name") }.typed_in(form),
            Input { required: false, ..line(FAMILY, "register-family-name") }.typed_in(form),
            Input { typed: Typed::Line("email"), max: 320, ..line(EMAIL, "account-email") }.typed_in(form),
            Input { required: false, hint, max: 128, ..line(USER_NAME, "account-user-name") }.typed_in(form),
        ]
        .into_iter()
        // Without email there is only one delivery method, so there is nothing to choose.
        .chain(is_mailed.then_some(way))
        .collect(),
        shell: Shell { failed, ..shell },
        faults,
    };
    Ok(page::show_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// Returns the errors for missing or invalid fields.
fn faults(lang: Lang, fields: &[(&'static str, &str)]) -> Faults {
    let mut faults = Faults::none();
    // Some users have only one name.
    if fields.iter().all(|(id, value)| ![GIVEN, FAMILY].contains(id) || value.is_empty()) {
        faults.add(GIVEN, lang.text("register-needed"));
    }
    for (id, value) in fields {
        match *id {
            EMAIL if value.is_empty() => faults.add(*id, lang.text("register-needed")),
            EMAIL if !is_email(value) => faults.add(*id, lang.text("register-no-email")),
            USER_NAME if !value.is_empty() && UserName::parse(value).is_err() => {
                faults.add(*id, lang.text("register-wrong"));
            }
            _ => {}
        }
    }
    faults
}

/// Creates the account with the first free username. The inner error says why that failed.
async fn make(
    visitor: &Visitor,
    id: UserId,
    name: &str,
    fields: &UserPatch,
) -> Result<Result<(), CreateUserError>, PageError> {
    // An explicitly chosen username is not altered.
    let tries = if name.is_empty() { NAMES } else { 1 };
    let email = fields.emails.iter().flatten().next().map(|email| email.value.as_str()).unwrap_or_default();
    let begin = if name.is_empty() { email.split('@').next().unwrap_or_default() } else { name };
    let made = visitor.transact(|tx| {
        let taken = || Ok(TxDecision::NoWrite(Err(CreateUserError::NameTaken)));
        let Some(realm) = realm::get(tx, visitor.realm())? else { return taken() };
        for number in 1..=tries {
            let user_name = if number == 1 { begin.to_owned() } else { format!("{begin}{number}") };
            let fields = UserPatch { user_name: Some(user_name), ..fields.clone() };
            let new = NewUser { id, fields, provenance: Provenance::Administrator };
            let done = user::create(tx, &realm, &new, None, &visitor.caller)?;
            if !matches!(done, TxDecision::NoWrite(Err(CreateUserError::NameTaken))) {
                return Ok(done.map(|done| done.map(drop)));
            }
        }
        taken()
    });
    made.await
}

fn refused(lang: Lang, error: CreateUserError) -> Faults {
    let (field, key) = match error {
        CreateUserError::NameTaken => (USER_NAME, "person-name-taken"),
        CreateUserError::EmailTaken => (EMAIL, "person-email-taken"),
        CreateUserError::Erased => (EMAIL, "person-not-erased"),
        CreateUserError::Invalid(invalid) if invalid.field == "userName" => (USER_NAME, "person-new-need-user-name"),
        CreateUserError::Invalid(_) => (GIVEN, "register-wrong"),
        CreateUserError::IdInUse | CreateUserError::BeingRemoved => (USER_NAME, "person-not-possible"),
    };
    Faults::one(field, lang.text(key))
}

/// `GET /people/new`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    draw(&Visitor::opening(services, call).await?, Faults::none()).await
}

/// `POST /people/new`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, form) = (visitor.lang(), visitor.form());
    if visitor.only_shows() {
        return draw(&visitor, Faults::none()).await;
    }
    let text = |name| trimmed(form.get(name).unwrap_or_default());
    let faults = faults(lang, &[GIVEN, FAMILY, EMAIL, USER_NAME].map(|name| (name, text(name))));
    let Some(id) = form.get(ID).and_then(|id| UserId::parse(id).ok()).filter(|_| faults.is_empty()) else {
        return draw(&visitor, faults).await;
    };
    let whole = trimmed(&format!("{} {}", text(GIVEN), text(FAMILY))).to_owned();
    let email = Email { value: text(EMAIL).to_owned(), primary: true, verified: true, ..Email::default() };
    let fields = UserPatch {
        name: Some(Name { given: text(GIVEN).to_owned(), family: text(FAMILY).to_owned(), ..Name::default() }),
        display_name: Some(whole.clone()),
        emails: Some(vec![email]),
        ..UserPatch::default()
    };
    match make(&visitor, id, text(USER_NAME), &fields).await? {
        Ok(()) => {}
        // The form was submitted twice.
        Err(CreateUserError::IdInUse) => {
            return visitor.tell(&href(id), Outcome::good(lang.text("person-new-made"))).await;
        }
        Err(error) => return draw(&visitor, refused(lang, error)).await,
    }
    let is_mailed = forgotten_password::is_offered(&visitor.visit.call.realm.row);
    if !is_mailed || form.get(LINK) == Some(SHOWN) {
        if let Ok(response) = show_link(&visitor, id, &whole).await? {
            return Ok(response);
        }
        return visitor.tell(&href(id), Outcome::good(lang.text("person-new-made"))).await;
    }
    let fresh = Fresh::new(visitor.visit.random()?, visitor.visit.random()?);
    let mailed = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, visitor.realm())? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(password_link::mail(tx, &realm, id, &fresh, &visitor.caller)?.map(Result::ok))
    });
    let outcome = match mailed.await? {
        Some(address) => Outcome::good(lang.with("person-new-mailed", "address", address)),
        None => Outcome::bad(lang.text("person-new-not-mailed")),
    };
    visitor.tell(&href(id), outcome).await
}
