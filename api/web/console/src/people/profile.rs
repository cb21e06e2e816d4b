//! `/people/{id}/profile`: edits a user's names, email address and other profile fields.
//!
//! The form updates only the fields that were changed in it. If another user has changed the same field in the
//! meantime, both values are shown.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Stored, TxDecision};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::access::Right;
use woad_identity::realm::{self, ProfileField, ProfileFields};
use woad_identity::user::{self, Email, Provenance, UpdateUserError, User, UserPatch, Users};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Input, Typed};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::written::Written;

use super::person::{href, name, open};

/// A field of the profile form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Field {
    Given,
    Family,
    Shown,
    Email,
    UserName,
    Asked(Asked),
    Language,
    ExternalId,
    /// Whether the account is a service account.
    Program,
}

/// The form's fields that map to a [`ProfileField`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Asked {
    Affiliation,
    Title,
    Phone,
    Address,
    Website,
}

impl Asked {
    const fn field(self) -> ProfileField {
        match self {
            Self::Affiliation => ProfileField::Affiliation,
            Self::Title => ProfileField::Title,
            Self::Phone => ProfileField::Phone,
            Self::Address => ProfileField::Address,
            Self::Website => ProfileField::Website,
        }
    }
}

/// The fields that are always shown; `MORE` has the collapsed ones. Each comes with its form name and the message key
/// for its label.
const SEEN: [(Field, &str, &str); 6] = [
    (Field::Given, "given", "register-given-name"),
    (Field::Family, "family", "register-family-name"),
    (Field::Shown, "shown", "person-shown-name"),
    (Field::Email, "email", "account-email"),
    (Field::UserName, "user-name", "account-user-name"),
    (Field::Asked(Asked::Affiliation), "affiliation", "field-affiliation"),
];
const MORE: [(Field, &str, &str); 7] = [
    (Field::Asked(Asked::Title), "title", "field-title"),
    (Field::Asked(Asked::Phone), "phone", "field-phone"),
    (Field::Asked(Asked::Address), "address", "field-address"),
    (Field::Asked(Asked::Website), "website", "field-website"),
    (Field::Language, "language", "person-language"),
    (Field::ExternalId, "external-id", "person-external-id"),
    (Field::Program, "program", "person-program"),
];

impl Field {
    fn value(self, person: &User) -> String {
        let parts = person.name.clone().unwrap_or_default();
        match self {
            Self::Given => parts.given,
            Self::Family => parts.family,
            Self::Shown => person.display_name.clone(),
            Self::Email => person.primary_email().map(|email| email.value.clone()).unwrap_or_default(),
            Self::UserName => person.user_name.clone(),
            Self::Asked(asked) => asked.field().value(person).to_owned(),
            Self::Language => person.preferred_language.clone(),
            Self::ExternalId => person.external_id.clone(),
            Self::Program => {
                if person.service_account {
                    "true".to_owned()
                } else {
                    String::new()
                }
            }
        }
    }

    /// Writes a new value into a patch. Returns `false` if the value is invalid.
    fn set(self, value: &str, person: &User, patch: &mut UserPatch) -> bool {
        let text = || Some(value.to_owned());
        match self {
            Self::Given | Self::Family => {
                let mut parts = patch.name.clone().or_else(|| person.name.clone()).unwrap_or_default();
                // The formatted name was built from the previous parts.
                parts.formatted.clear();
                value.clone_into(if self == Self::Given { &mut parts.given } else { &mut parts.family });
                patch.name = Some(parts);
            }
            Self::Shown => patch.display_name = text(),
            Self::Email => patch.emails = Some(with_address(person, value)),
            Self::UserName => patch.user_name = text(),
            Self::Asked(asked) => return ProfileFields::set(&asked.field(), value, patch).is_ok(),
            Self::Language => patch.preferred_language = text(),
            Self::ExternalId => patch.external_id = text(),
            Self::Program => patch.service_account = Some(!value.is_empty()),
        }
        true
    }

    /// Returns the SCIM attribute name, which domain errors use to identify the field.
    const fn of_scim(self) -> &'static str {
        match self {
            Self::Given | Self::Family => "name",
            Self::Shown => "displayName",
            Self::Email => "emails",
            Self::UserName => "userName",
            Self::Asked(_) | Self::Program => "",
            Self::Language => "preferredLanguage",
            Self::ExternalId => "externalId",
        }
    }
}

/// Returns the user's email addresses with the primary one replaced. The new address counts as verified, because the
/// administrator vouches for it.
fn with_address(person: &User, value: &str) -> Vec<Email> {
    let first = person.primary_email().map(|email| email.value.clone());
    let mut all: Vec<Email> = person.emails.clone();
    all.retain(|email| Some(&email.value) != first.as_ref() && email.value != value);
    if !value.is_empty() {
        all.insert(0, Email { value: value.to_owned(), primary: true, verified: true, ..Email::default() });
    }
    all
}

#[derive(Template)]
#[template(path = "person_profile.html")]
struct ProfileTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    name: String,
    href: String,
    seen: Vec<Input>,
    more: Vec<Input>,
    /// Whether the collapsed fields are expanded because they need attention.
    opened: bool,
    faults: Faults,
}

fn input(lang: Lang, (field, id, key): (Field, &str, &str), person: &User, form: &Form, faults: &Faults) -> Input {
    let now = field.value(person);
    let stored = Input { max: 1024, ..Input::stored(id, lang.text(key), &now) };
    let typed = match field {
        Field::Asked(Asked::Address) => Typed::Lines,
        Field::Program => Typed::Tick,
        Field::Email => Typed::Line("email"),
        Field::Asked(Asked::Phone) => Typed::Line("tel"),
        Field::Asked(Asked::Website) => Typed::Line("url"),
        _ => Typed::Line("text"),
    };
    let mut input = Input { typed, required: field == Field::UserName, ..stored }.typed_in(form);
    if faults.has(id) {
        // A user who has seen the conflicting value may overwrite it.
        input.was = Some(now);
    }
    input
}

async fn draw(visitor: &Visitor, person: &Stored<Users>, faults: Faults) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let shell = visitor.read(|view| visitor.shell(view, Place::People)).await?;
    let inputs = |fields: &[(Field, &str, &str)]| {
        fields.iter().map(|field| input(lang, *field, &person.row, form, &faults)).collect::<Vec<Input>>()
    };
    let failed = !faults.is_empty();
    let template = ProfileTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        name: name(person),
        href: href(person.key.1),
        seen: inputs(&SEEN),
        more: inputs(&MORE),
        opened: visitor.only_shows() || MORE.iter().any(|(_, id, _)| faults.has(id)),
        shell: Shell { failed, ..shell },
        faults,
    };
    Ok(page::show_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// Builds the patch from the fields that the form changes.
fn changes(lang: Lang, form: &Form, person: &User) -> Result<UserPatch, Faults> {
    let (mut patch, mut faults) = (UserPatch::default(), Faults::none());
    for (field, id, _) in SEEN.into_iter().chain(MORE) {
        match Written::of(form, id, &field.value(person)) {
            Written::Same => {}
            Written::Clash(theirs) => faults.add(id, lang.with("field-clash", "theirs", theirs)),
            Written::New(value) if field.set(&value, person, &mut patch) => {}
            Written::New(_) => faults.add(id, lang.text("register-wrong")),
        }
    }
    // If the display name was the full name, keep it in step.
    let whole = |name: &user::Name| format!("{} {}", name.given, name.family).trim().to_owned();
    if let (Some(new), Some(old), None) = (&patch.name, &person.name, &patch.display_name)
        && person.display_name == whole(old)
    {
        patch.display_name = Some(whole(new));
    }
    if faults.is_empty() { Ok(patch) } else { Err(faults) }
}

/// Converts a domain error to a form error on the field that caused it.
fn refused(lang: Lang, error: UpdateUserError) -> Faults {
    let (field, key) = match error {
        UpdateUserError::NameTaken => ("user-name", "person-name-taken"),
        UpdateUserError::Owned(owned) => {
            let found = SEEN.into_iter().chain(MORE).find(|(field, ..)| field.of_scim() == owned.0);
            (found.map_or("user-name", |(_, id, _)| id), "idm-owned")
        }
        UpdateUserError::Erased => ("user-name", "person-not-erased"),
        UpdateUserError::EmailTaken => ("email", "person-email-taken"),
        UpdateUserError::Invalid(invalid) => {
            let found = SEEN.into_iter().chain(MORE).find(|(field, ..)| field.of_scim() == invalid.field);
            (found.map_or("user-name", |(_, id, _)| id), "register-wrong")
        }
        UpdateUserError::NotFound | UpdateUserError::Changed | UpdateUserError::LastAdministrator => {
            ("user-name", "person-not-possible")
        }
    };
    Faults::one(field, lang.text(key))
}

/// `GET /people/{id}/profile`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let person = open(&visitor).await?;
    visitor.read(|view| visitor.see(view, Right::ChangePerson(person.key.1)).map(|_| ())).await?;
    draw(&visitor, &person, Faults::none()).await
}

/// `POST /people/{id}/profile`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let person = open(&visitor).await?;
    if visitor.only_shows() {
        return draw(&visitor, &person, Faults::none()).await;
    }
    let (lang, id) = (visitor.lang(), person.key.1);
    let done = visitor.transact(|tx| {
        let refuse = |faults| Ok(TxDecision::NoWrite(Err(faults)));
        let now = visitor.see(tx, Right::ReadPerson(id))?.user(id)?;
        let (Some(realm), Some(now)) = (realm::get(tx, visitor.realm())?, now) else {
            return refuse(refused(lang, UpdateUserError::NotFound));
        };
        let patch = match changes(lang, visitor.form(), &now.row) {
            Ok(patch) => patch,
            Err(faults) => return refuse(faults),
        };
        let done = user::update(tx, &realm, id, &patch, None, Provenance::Administrator, &visitor.caller)?;
        Ok(done.map(|done| done.map(drop).map_err(|error| refused(lang, error))))
    });
    match done.await? {
        Ok(()) => visitor.tell(&href(id), Outcome::good(lang.text("person-done-profile"))).await,
        Err(faults) => {
            // Reload the user, whom another administrator may have changed.
            let now = visitor.read(|view| visitor.see(view, Right::ReadPerson(id))?.user(id)).await?;
            let now = now.ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
            draw(&visitor, &now, faults).await
        }
    }
}
