//! `/people/{id}/profile`: edits a user's names, email address and other profile fields.
//!
//! The form updates only the fields that were changed in it. If another user has changed the same field in the
//! meantime, both values are shown.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{StoredRecord, TxDecision};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services, WithPath};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::realms::realm::{self, ProfileField, ProfileFields};
use woad_identity::users::user::{self, Email, Provenance, UpdateUserError, User, UserPatch, Users};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{login_redirect, page};

use super::detail::{href, load_user, user_label};
use crate::path::IdPath;

/// A field of the profile form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ProfileInput {
    GivenName,
    FamilyName,
    DisplayName,
    Email,
    UserName,
    Extra(ExtraField),
    Language,
    ExternalId,
    /// Whether the account is a service account.
    ServiceAccount,
}

/// The form's fields that map to a [`ProfileField`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ExtraField {
    Affiliation,
    Title,
    Phone,
    Address,
    Website,
}

impl ExtraField {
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

/// The fields that are always shown, each with its form name and the message key for its label.
const PRIMARY_FIELDS: [(ProfileInput, &str, &str); 6] = [
    (ProfileInput::GivenName, "given", "register-given-name"),
    (ProfileInput::FamilyName, "family", "register-family-name"),
    (ProfileInput::DisplayName, "shown", "user-shown-name"),
    (ProfileInput::Email, "email", "account-email"),
    (ProfileInput::UserName, "user-name", "account-user-name"),
    (ProfileInput::Extra(ExtraField::Affiliation), "affiliation", "field-affiliation"),
];
/// The fields that are collapsed, each with its form name and the message key for its label.
const COLLAPSED_FIELDS: [(ProfileInput, &str, &str); 7] = [
    (ProfileInput::Extra(ExtraField::Title), "title", "field-title"),
    (ProfileInput::Extra(ExtraField::Phone), "phone", "field-phone"),
    (ProfileInput::Extra(ExtraField::Address), "address", "field-address"),
    (ProfileInput::Extra(ExtraField::Website), "website", "field-website"),
    (ProfileInput::Language, "language", "user-language"),
    (ProfileInput::ExternalId, "external-id", "user-external-id"),
    (ProfileInput::ServiceAccount, "program", "user-program"),
];

impl ProfileInput {
    fn value(self, user: &User) -> String {
        let parts = user.name.clone().unwrap_or_default();
        match self {
            Self::GivenName => parts.given,
            Self::FamilyName => parts.family,
            Self::DisplayName => user.display_name.clone(),
            Self::Email => user.primary_email().map_or_default(|email| email.value.clone()),
            Self::UserName => user.user_name.clone(),
            Self::Extra(extra) => extra.field().value(user).to_owned(),
            Self::Language => user.preferred_language.clone(),
            Self::ExternalId => user.external_id.clone(),
            Self::ServiceAccount => {
                if user.service_account {
                    "true".to_owned()
                } else {
                    String::new()
                }
            }
        }
    }

    /// Writes a new value into a patch. Returns `false` if the value is invalid.
    fn set(self, value: &str, user: &User, patch: &mut UserPatch) -> bool {
        let new_value = || Some(value.to_owned());
        match self {
            Self::GivenName | Self::FamilyName => {
                let mut parts = patch.name.clone().or_else(|| user.name.clone()).unwrap_or_default();
                // The formatted name was built from the previous parts.
                parts.formatted.clear();
                value.clone_into(if self == Self::GivenName { &mut parts.given } else { &mut parts.family });
                patch.name = Some(parts);
            }
            Self::DisplayName => patch.display_name = new_value(),
            Self::Email => patch.emails = Some(with_primary_email(user, value)),
            Self::UserName => patch.user_name = new_value(),
            Self::Extra(extra) => return ProfileFields::set(&extra.field(), value, patch).is_ok(),
            Self::Language => patch.preferred_language = new_value(),
            Self::ExternalId => patch.external_id = new_value(),
            Self::ServiceAccount => patch.service_account = Some(!value.is_empty()),
        }
        true
    }

    /// Returns the SCIM attribute name, which domain errors use to identify the field.
    const fn scim_name(self) -> &'static str {
        match self {
            Self::GivenName | Self::FamilyName => "name",
            Self::DisplayName => "displayName",
            Self::Email => "emails",
            Self::UserName => "userName",
            Self::Extra(_) | Self::ServiceAccount => "",
            Self::Language => "preferredLanguage",
            Self::ExternalId => "externalId",
        }
    }
}

/// Returns the user's email addresses with the primary one replaced. The new address counts as verified, because the
/// administrator is trusted to have checked it.
fn with_primary_email(user: &User, value: &str) -> Vec<Email> {
    let first = user.primary_email().map(|email| email.value.clone());
    let mut emails: Vec<Email> = user.emails.clone();
    emails.retain(|email| Some(&email.value) != first.as_ref() && email.value != value);
    if !value.is_empty() {
        emails.insert(0, Email { value: value.to_owned(), primary: true, verified: true, ..Email::default() });
    }
    emails
}

#[derive(Template)]
#[template(path = "user_profile.html")]
struct EditProfilePage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    name: String,
    href: String,
    primary: Vec<FormInput>,
    collapsed_inputs: Vec<FormInput>,
    /// Whether the collapsed fields are expanded because they need attention.
    is_expanded: bool,
    errors: FormErrors,
}

fn build_input(
    lang: Lang,
    field: ProfileInput,
    id: &str,
    key: &str,
    user: &User,
    form: &Form,
    errors: &FormErrors,
) -> FormInput {
    let current = field.value(user);
    let stored = FormInput { max_length: 1024, ..FormInput::from_stored(id, lang.text(key), &current) };
    let input_kind = match field {
        ProfileInput::Extra(ExtraField::Address) => InputKind::TextArea,
        ProfileInput::ServiceAccount => InputKind::Checkbox,
        ProfileInput::Email => InputKind::SingleLine("email"),
        ProfileInput::Extra(ExtraField::Phone) => InputKind::SingleLine("tel"),
        ProfileInput::Extra(ExtraField::Website) => InputKind::SingleLine("url"),
        _ => InputKind::SingleLine("text"),
    };
    let mut input =
        FormInput { kind: input_kind, required: field == ProfileInput::UserName, ..stored }.with_submitted(form);
    if errors.has(id) {
        // A user who has seen the conflicting value may overwrite it.
        input.original_value = Some(current);
    }
    input
}

async fn render(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let layout = request.read(|view| request.layout(view, MenuSection::Users)).await?;
    let build_inputs = |fields: &[(ProfileInput, &str, &str)]| {
        fields
            .iter()
            .map(|&(field, id, key)| build_input(lang, field, id, key, &user.row, form, &errors))
            .collect::<Vec<FormInput>>()
    };
    let failed = !errors.is_empty();
    let template = EditProfilePage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        name: user_label(user),
        href: href(user.id()),
        primary: build_inputs(&PRIMARY_FIELDS),
        collapsed_inputs: build_inputs(&COLLAPSED_FIELDS),
        is_expanded: request.is_redisplay() || COLLAPSED_FIELDS.iter().any(|(_, id, _)| errors.has(id)),
        layout: PageLayout { failed, ..layout },
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// Builds the patch from the fields that the form changes.
fn build_patch(lang: Lang, form: &Form, user: &User) -> Result<UserPatch, FormErrors> {
    let mut patch = UserPatch::default();
    let mut errors = FormErrors::empty();
    for (field, id, _) in PRIMARY_FIELDS.into_iter().chain(COLLAPSED_FIELDS) {
        match FieldChange::from_form(form, id, &field.value(user)) {
            FieldChange::Unchanged => {}
            FieldChange::Conflict(concurrent_value) => {
                errors.push(id, lang.with("field-clash", "theirs", concurrent_value));
            }
            FieldChange::Updated(value) if field.set(&value, user, &mut patch) => {}
            FieldChange::Updated(_) => errors.push(id, lang.text("register-wrong")),
        }
    }
    // If the display name was the full name, keep it in step.
    let full_name = |name: &user::NameParts| format!("{} {}", name.given, name.family).trim().to_owned();
    if let (Some(new), Some(old), None) = (&patch.name, &user.name, &patch.display_name)
        && user.display_name == full_name(old)
    {
        patch.display_name = Some(full_name(new));
    }
    if errors.is_empty() { Ok(patch) } else { Err(errors) }
}

/// Converts a domain error to a form error on the field that caused it.
fn to_form_errors(lang: Lang, error: UpdateUserError) -> FormErrors {
    let (field, key) = match error {
        UpdateUserError::NameTaken => ("user-name", "user-name-taken"),
        UpdateUserError::ManagedBySource(owned) => {
            let matching_field =
                PRIMARY_FIELDS.into_iter().chain(COLLAPSED_FIELDS).find(|(field, ..)| field.scim_name() == owned.0);
            (matching_field.map_or("user-name", |(_, id, _)| id), "source-owned")
        }
        UpdateUserError::Erased => ("user-name", "user-not-erased"),
        UpdateUserError::EmailTaken => ("email", "user-email-taken"),
        UpdateUserError::Invalid(invalid) => {
            let matching_field = PRIMARY_FIELDS
                .into_iter()
                .chain(COLLAPSED_FIELDS)
                .find(|(field, ..)| field.scim_name() == invalid.field);
            (matching_field.map_or("user-name", |(_, id, _)| id), "register-wrong")
        }
        UpdateUserError::NotFound | UpdateUserError::RevisionMismatch | UpdateUserError::LastAdministrator => {
            ("user-name", "user-not-possible")
        }
    };
    FormErrors::single(field, lang.text(key))
}

/// `GET /people/{id}/profile`.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let user = load_user(&request, &path).await?;
    request.read(|view| request.authorize_read(view, Permission::UpdateUser(user.id())).map(|_| ())).await?;
    if user.id() == request.user_id() {
        login_redirect::ask_for_skipped_factor(&request.page, &request.session).await?;
    }
    render(&request, &user, FormErrors::empty()).await
}

/// `POST /people/{id}/profile`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let user = load_user(&request, &path).await?;
    if request.is_redisplay() {
        return render(&request, &user, FormErrors::empty()).await;
    }
    let lang = request.lang();
    let id = user.id();
    let result = request.transact(|tx| {
        let reject = |errors| Ok(TxDecision::NoWrite(Err(errors)));
        let current = request.authorize_read(tx, Permission::ReadUser(id))?.user(id)?;
        let (Some(realm), Some(current)) = (realm::get(tx, request.realm())?, current) else {
            return reject(to_form_errors(lang, UpdateUserError::NotFound));
        };
        let patch = match build_patch(lang, request.form(), &current.row) {
            Ok(patch) => patch,
            Err(errors) => return reject(errors),
        };
        let result = user::update(tx, &realm, id, &patch, None, Provenance::Administrator, &request.caller)?;
        Ok(result.map(|result| result.map(drop).map_err(|error| to_form_errors(lang, error))))
    });
    match result.await? {
        Ok(()) => request.redirect_with_outcome(&href(id), FlashMessage::success(lang.text("user-done-profile"))).await,
        Err(errors) => {
            // Reload the user, whom another administrator may have changed.
            let current = request.read(|view| request.authorize_read(view, Permission::ReadUser(id))?.user(id)).await?;
            let current = current.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
            render(&request, &current, errors).await
        }
    }
}
