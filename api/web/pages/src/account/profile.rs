//! `/account/profile`: users edit the fields of their own profile that the realm allows.
//!
//! The form updates only the fields that were edited in it. If someone else has changed the same field in the meantime,
//! the user sees both values.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, TxDecision};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::realm::{self, EditableField, Need, ProfileField, ProfileFields, Realm};
use woad_identity::user::{self, Name, Provenance, UpdateUserError, User, UserPatch};
use woad_ui::visitor::Visitor;
use woad_ui::written::Written;

use crate::error::PageError;
use crate::faults::Faults;
use crate::html::around;
use crate::input::Input;
use crate::profile_page::{ProfilePage, draw_own};
use crate::text::Lang;
use crate::{page, profile_inputs, shell};

const GIVEN_NAME: &str = "given_name";
const FAMILY_NAME: &str = "family_name";

/// A field of the profile form.
#[derive(Clone, Debug)]
enum Field {
    Given,
    Family,
    Asked(ProfileField, Need),
}

impl Field {
    /// Lists the fields that users of this realm may edit.
    fn all(realm: &Realm) -> Vec<Self> {
        let (editable, asked) = (realm.editable_fields(), realm.profile_fields());
        let need =
            |field: &ProfileField| asked.iter().find(|(one, _)| *one == field).map_or(Need::Optional, |one| one.1);
        let names = if editable.has(&EditableField::Name) { vec![Self::Given, Self::Family] } else { Vec::new() };
        let asked = editable.asked().map(|field| Self::Asked(field.clone(), need(field)));
        names.into_iter().chain(asked).collect()
    }

    fn name(&self) -> &str {
        match self {
            Self::Given => GIVEN_NAME,
            Self::Family => FAMILY_NAME,
            Self::Asked(field, _) => field.name(),
        }
    }

    fn value<'a>(&self, person: &'a User) -> &'a str {
        let name = person.name.as_ref();
        match self {
            Self::Given => name.map_or("", |name| &name.given),
            Self::Family => name.map_or("", |name| &name.family),
            Self::Asked(field, _) => field.value(person),
        }
    }

    fn input(&self, lang: Lang, value: String) -> Input {
        let line = |id, key, complete| Input { value: value.clone(), ..Input::line(id, lang.text(key), complete) };
        match self {
            Self::Given => line(GIVEN_NAME, "register-given-name", "given-name"),
            Self::Family => line(FAMILY_NAME, "register-family-name", "family-name"),
            Self::Asked(field, need) => profile_inputs::input(lang, field, *need, value),
        }
    }

    const fn is_needed(&self) -> bool {
        !matches!(self, Self::Asked(_, Need::Optional | Need::Hidden))
    }
}

/// Returns whether users of this realm may edit any profile field.
pub(super) fn is_offered(realm: &Realm) -> bool {
    !Field::all(realm).is_empty()
}

/// Returns the user's name with a new given or family name.
fn renamed(person: &User, patch: &UserPatch, field: &Field, value: &str) -> Name {
    let mut name = patch.name.clone().or_else(|| person.name.clone()).unwrap_or_default();
    match field {
        Field::Family => value.clone_into(&mut name.family),
        _ => value.clone_into(&mut name.given),
    }
    // The formatted name was built from the old parts.
    name.formatted.clear();
    name
}

/// Builds the patch for the changes made in the form.
fn changes(lang: Lang, form: &Form, realm: &Realm, person: &User) -> Result<UserPatch, Faults> {
    let (mut patch, mut faults) = (UserPatch::default(), Faults::none());
    for field in Field::all(realm) {
        let name = field.name();
        let new = match Written::of(form, name, field.value(person)) {
            Written::Same => continue,
            Written::Clash(theirs) => {
                faults.add(name.to_owned(), lang.with("profile-changed", "value", theirs));
                continue;
            }
            Written::New(new) => new,
        };
        if new.is_empty() && field.is_needed() {
            faults.add(name.to_owned(), lang.text("register-needed"));
        } else if let Field::Asked(field, _) = &field {
            if field.attribute().is_some() {
                patch.attributes.get_or_insert_with(|| person.attributes.clone());
            }
            if ProfileFields::set(field, &new, &mut patch).is_err() {
                faults.add(name.to_owned(), lang.text("register-wrong"));
            }
        } else {
            patch.name = Some(renamed(person, &patch, &field, &new));
        }
    }
    // If the display name was the full name, it follows the new full name.
    let whole = |name: &Name| format!("{} {}", name.given, name.family).trim().to_owned();
    if let (Some(new), Some(old)) = (&patch.name, &person.name)
        && person.display_name == whole(old)
    {
        patch.display_name = Some(whole(new));
    }
    if faults.is_empty() { Ok(patch) } else { Err(faults) }
}

/// Builds a field's input with the stored value or, if the user edited it, with their entry. After a conflict, the user
/// has been shown the other value and decides knowing it.
fn input(visitor: &Visitor, field: &Field) -> Input {
    let (lang, form, now) = (visitor.lang(), visitor.form(), field.value(&visitor.session.user().row));
    let stored = Input { was: Some(now.to_owned()), ..field.input(lang, now.to_owned()) };
    if visitor.only_shows() || form.parameters().is_empty() {
        return stored.typed_in(form);
    }
    match Written::of(form, field.name(), now) {
        Written::Same => stored,
        Written::New(value) => Input { value, ..stored },
        Written::Clash(_) => Input { value: form.get(field.name()).unwrap_or_default().to_owned(), ..stored },
    }
}

async fn draw(visitor: &Visitor, said: (StatusCode, Option<String>), faults: Faults) -> Result<Response, PageError> {
    let (lang, realm) = (visitor.lang(), &visitor.visit.call.realm);
    let fields = Field::all(&realm.row);
    if fields.is_empty() {
        return Err(visitor.visit.fail(PageFault::Forbidden));
    }
    let page = ProfilePage {
        title: "profile-title",
        submit: "profile-save",
        words: around(lang, "profile-words", "organisation", &shell::organisation(realm)),
        inputs: fields.iter().map(|field| input(visitor, field)).collect(),
    };
    draw_own(visitor, page, said, faults).await
}

/// Handles `GET /account/profile`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, (StatusCode::OK, None), Faults::none()).await
}

/// Handles `POST /account/profile`.
pub(crate) async fn change(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw(&visitor, (StatusCode::OK, None), Faults::none()).await;
    }
    let (lang, person) = (visitor.lang(), visitor.session.user());
    let patch = match changes(lang, visitor.form(), &visitor.visit.call.realm.row, &person.row) {
        Ok(patch) => patch,
        Err(faults) => return draw(&visitor, (StatusCode::BAD_REQUEST, None), faults).await,
    };
    let done = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, visitor.realm())? else {
            return Ok::<_, Abort>(TxDecision::NoWrite(Err(UpdateUserError::NotFound)));
        };
        let (id, by, revision) = (person.key.1, Provenance::Themselves, Some(person.revision));
        Ok(user::update(tx, &realm, id, &patch, revision, by, &visitor.caller)?.map(|done| done.map(drop)))
    });
    let refusal = match done.await? {
        Ok(()) => return Ok(page::see_other("/account?done=profile")),
        Err(UpdateUserError::Changed) => "profile-again",
        Err(UpdateUserError::Owned(_)) => "provider-owned",
        Err(_) => "register-wrong",
    };
    draw(&visitor, (StatusCode::CONFLICT, Some(lang.text(refusal))), Faults::none()).await
}
