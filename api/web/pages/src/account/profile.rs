//! `/account/profile`: users edit the fields of their own profile that the realm allows.
//!
//! The form updates only the fields that were edited in it. If someone else has changed the same field in the meantime,
//! the user sees both values.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, TxDecision, View};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::realms::realm::{self, EditableField, FieldRequirement, ProfileField, ProfileFields, Realm};
use woad_identity::users::user::{self, Attribute, NameParts, Provenance, UpdateUserError, User, UserPatch};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::field_change::FieldChange;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::message_with_text;
use crate::i18n::Lang;
use crate::input::FormInput;
use crate::profile_page::{ProfilePageContent, render_for_account};
use crate::{layout, page, profile_inputs};

const GIVEN_NAME: &str = "given_name";
const FAMILY_NAME: &str = "family_name";

/// A field of the profile form.
#[derive(Clone, Debug)]
enum ProfileFormField {
    GivenName,
    FamilyName,
    Configured(ProfileField, FieldRequirement),
}

impl ProfileFormField {
    /// Lists the fields that users of this realm may edit.
    fn list_editable(realm: &Realm) -> Vec<Self> {
        let editable = realm.editable_fields();
        let configured = realm.profile_fields();
        let requirement_for = |field: &ProfileField| {
            configured.iter().find(|(entry, _)| *entry == field).map_or(FieldRequirement::Optional, |entry| entry.1)
        };
        let names =
            if editable.contains(&EditableField::Name) { vec![Self::GivenName, Self::FamilyName] } else { Vec::new() };
        let configured = editable.profile_fields().map(|field| Self::Configured(field.clone(), requirement_for(field)));
        names.into_iter().chain(configured).collect()
    }

    fn name(&self) -> &str {
        match self {
            Self::GivenName => GIVEN_NAME,
            Self::FamilyName => FAMILY_NAME,
            Self::Configured(field, _) => field.name(),
        }
    }

    fn value<'a>(&self, user: &'a User) -> &'a str {
        let name = user.name.as_ref();
        match self {
            Self::GivenName => name.map_or("", |name| &name.given),
            Self::FamilyName => name.map_or("", |name| &name.family),
            Self::Configured(field, _) => field.value(user),
        }
    }

    fn input(&self, lang: Lang, value: String) -> FormInput {
        let text_input = |id, key, complete| FormInput {
            value: value.clone(),
            ..FormInput::single_line(id, lang.text(key), complete)
        };
        match self {
            Self::GivenName => text_input(GIVEN_NAME, "register-given-name", "given-name"),
            Self::FamilyName => text_input(FAMILY_NAME, "register-family-name", "family-name"),
            Self::Configured(field, need) => profile_inputs::build_input(lang, field, *need, value),
        }
    }

    const fn is_required(&self) -> bool {
        !matches!(self, Self::Configured(_, FieldRequirement::Optional | FieldRequirement::Hidden))
    }
}

/// Returns whether users of this realm may edit any profile field.
pub(super) fn is_editable(realm: &Realm) -> bool {
    !ProfileFormField::list_editable(realm).is_empty()
}

/// Returns the user's name with a new given or family name.
fn with_name_part(user: &User, patch: &UserPatch, field: &ProfileFormField, value: &str) -> NameParts {
    let mut name = patch.name.clone().or_else(|| user.name.clone()).unwrap_or_default();
    match field {
        ProfileFormField::FamilyName => value.clone_into(&mut name.family),
        _ => value.clone_into(&mut name.given),
    }
    // The formatted name was built from the old parts.
    name.formatted.clear();
    name
}

/// Builds the patch for the changes made in the form.
fn build_patch(lang: Lang, form: &Form, realm: &Realm, user: &User) -> Result<UserPatch, FormErrors> {
    let mut patch = UserPatch::default();
    let mut errors = FormErrors::empty();
    for field in ProfileFormField::list_editable(realm) {
        let name = field.name();
        let new = match FieldChange::from_form(form, name, field.value(user)) {
            FieldChange::Unchanged => continue,
            FieldChange::Conflict(other_value) => {
                errors.push(name.to_owned(), lang.with("profile-changed", "value", other_value));
                continue;
            }
            FieldChange::Updated(new) => new,
        };
        if new.is_empty() && field.is_required() {
            errors.push(name.to_owned(), lang.text("register-needed"));
        } else if let ProfileFormField::Configured(field, _) = &field {
            if field.attribute().is_some() {
                patch.attributes.get_or_insert_with(|| user.attributes.clone());
            }
            if ProfileFields::set(field, &new, &mut patch).is_err() {
                errors.push(name.to_owned(), lang.text("register-wrong"));
            }
        } else {
            patch.name = Some(with_name_part(user, &patch, &field, &new));
        }
    }
    // If the display name was the full name, it follows the new full name.
    let full_name = |name: &NameParts| format!("{} {}", name.given, name.family).trim().to_owned();
    if let (Some(new), Some(old)) = (&patch.name, &user.name)
        && user.display_name == full_name(old)
    {
        patch.display_name = Some(full_name(new));
    }
    if errors.is_empty() { Ok(patch) } else { Err(errors) }
}

/// Returns an error for each changed attribute that a sign-in rule protects from this user.
fn find_locked_attributes(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    patch: &UserPatch,
) -> Result<FormErrors, AbortError> {
    let (user, mut errors) = (request.session.user(), FormErrors::empty());
    let Some(new) = &patch.attributes else { return Ok(errors) };
    for field in ProfileFormField::list_editable(&request.page.call.realm.row) {
        let ProfileFormField::Configured(configured, _) = &field else { continue };
        let is_changed = |old: &Attribute| {
            configured.attribute() == Some(&old.name)
                && !new.iter().any(|new| (&new.name, &new.value) == (&old.name, &old.value))
        };
        let others: Vec<_> = user.row.attributes.iter().filter(|old| !is_changed(old)).cloned().collect();
        if user::replaces_rule_attribute(view, user, &others)?
            && !request.has_permission(view, Permission::Administer)?
        {
            errors.push(field.name().to_owned(), request.lang().text("profile-attribute-locked"));
        }
    }
    Ok(errors)
}

/// Builds a field's input with the stored value or, if the user edited it, with their entry. After a conflict, the user
/// has been shown the other value and decides knowing it.
fn build_input(request: &AuthenticatedRequest, field: &ProfileFormField) -> FormInput {
    let lang = request.lang();
    let form = request.form();
    let current = field.value(&request.session.user().row);
    let stored = FormInput { original_value: Some(current.to_owned()), ..field.input(lang, current.to_owned()) };
    if request.is_redisplay() || form.parameters().is_empty() {
        return stored.with_submitted(form);
    }
    match FieldChange::from_form(form, field.name(), current) {
        FieldChange::Unchanged => stored,
        FieldChange::Updated(value) => FormInput { value, ..stored },
        FieldChange::Conflict(_) => {
            FormInput { value: form.get(field.name()).unwrap_or_default().to_owned(), ..stored }
        }
    }
}

async fn render(
    request: &AuthenticatedRequest,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let realm = &request.page.call.realm;
    let fields = ProfileFormField::list_editable(&realm.row);
    if fields.is_empty() {
        return Err(request.page.fail(PageErrorKind::Forbidden));
    }
    let page = ProfilePageContent {
        restart_url: None,
        title: "profile-title",
        submit: "profile-save",
        text: message_with_text(lang, "profile-text", "organisation", &layout::organisation_name(realm)),
        inputs: fields.iter().map(|field| build_input(request, field)).collect(),
    };
    render_for_account(request, page, status, error, errors).await
}

/// Handles `GET /account/profile`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, StatusCode::OK, None, FormErrors::empty()).await
}

/// Handles `POST /account/profile`.
pub(crate) async fn change_profile(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render(&request, StatusCode::OK, None, FormErrors::empty()).await;
    }
    let lang = request.lang();
    let user = request.session.user();
    let patch = match build_patch(lang, request.form(), &request.page.call.realm.row, &user.row) {
        Ok(patch) => patch,
        Err(errors) => return render(&request, StatusCode::BAD_REQUEST, None, errors).await,
    };
    let locked = request.read(|view| find_locked_attributes(&request, view, &patch)).await?;
    if !locked.is_empty() {
        return render(&request, StatusCode::FORBIDDEN, None, locked).await;
    }
    let result = request.transact(|tx| {
        let Some(realm) = realm::get(tx, request.realm())? else {
            return Ok::<_, AbortError>(TxDecision::NoWrite(Err(UpdateUserError::NotFound)));
        };
        let id = user.id();
        let provenance = Provenance::SelfService;
        let revision = Some(user.revision);
        Ok(user::update(tx, &realm, id, &patch, revision, provenance, &request.caller)?.map(|result| result.map(drop)))
    });
    let message_key = match result.await? {
        Ok(()) => return Ok(page::see_other("/account?done=profile")),
        Err(UpdateUserError::RevisionMismatch) => "profile-again",
        Err(UpdateUserError::ManagedBySource(_)) => "provider-owned",
        Err(_) => "register-wrong",
    };
    render(&request, StatusCode::CONFLICT, Some(lang.text(message_key)), FormErrors::empty()).await
}
