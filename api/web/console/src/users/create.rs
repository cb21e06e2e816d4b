//! `/people/new`: creates a user, and the link with which they set their password.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_enrolment::email::{LinkRandomness, is_email_enabled};
use woad_enrolment::password_link;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::UserId;
use woad_identity::access::{self, Permission};
use woad_identity::realms::realm;
use woad_identity::text::trim;
use woad_identity::users::user::{
    self, CreateUserError, Email, NameParts, NewUser, Provenance, UserName, UserPatch, is_email,
};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::detail::{href, show_link};

const GIVEN: &str = "given";
const FAMILY: &str = "family";
const EMAIL: &str = "email";
const USER_NAME: &str = "user-name";
/// The form field that selects how the link is delivered.
const LINK: &str = "link";
const BY_EMAIL: &str = "mail";
const SHOW_LINK: &str = "show";
/// The form field with the new user's ID, so that submitting the form twice creates only one account.
const ID: &str = "id";
/// The number of usernames tried if the one derived from the email address is taken: `mira`, `mira2`, `mira3`…
const MAX_USERNAME_ATTEMPTS: u32 = 100;

#[derive(Template)]
#[template(path = "user_create.html")]
struct CreateUserPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    id: String,
    inputs: Vec<FormInput>,
    errors: FormErrors,
}

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let layout = request.read(|view| {
        access::authorize(view, request.realm(), &request.caller, Permission::Provision)?;
        request.layout(view, MenuSection::Users)
    });
    let layout = layout.await?;
    let text_input = |id: &str, key: &str| FormInput::single_line(id, lang.text(key), "off");
    let can_email = is_email_enabled(&request.page.call.realm.row);
    let show_choice = InputChoice {
        hint: lang.text("user-new-show-hint"),
        ..InputChoice::new(SHOW_LINK, lang.text("user-new-show"))
    };
    let delivery_choices = vec![InputChoice::new(BY_EMAIL, lang.text("user-new-email")), show_choice];
    let mut delivery = FormInput { kind: InputKind::Radio(delivery_choices), ..text_input(LINK, "user-new-link") }
        .with_submitted(form);
    if delivery.value.is_empty() {
        BY_EMAIL.clone_into(&mut delivery.value);
    }
    let hint = lang.text("user-new-user-name-hint");
    let failed = !errors.is_empty();
    let template = CreateUserPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        id: match form.get(ID) {
            Some(id) => id.to_owned(),
            None => UserId::from_random(request.page.random()?).to_string(),
        },
        inputs: [
            FormInput { required: false, ..text_input(GIVEN, "register-given-name") }.with_submitted(form),
            FormInput { required: false, ..text_input(FAMILY, "register-family-name") }.with_submitted(form),
            FormInput { kind: InputKind::SingleLine("email"), max_length: 320, ..text_input(EMAIL, "account-email") }.with_submitted(form),
            FormInput { required: false, hint, max_length: 128, ..text_input(USER_NAME, "account-user-name") }.with_submitted(form),
        ]
        .into_iter()
        // Without email there is only one delivery method, so there is nothing to choose.
        .chain(can_email.then_some(delivery))
        .collect(),
        layout: PageLayout { failed, ..layout },
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// Returns the errors for missing or invalid fields.
fn validate(lang: Lang, fields: &[(&'static str, &str)]) -> FormErrors {
    let mut errors = FormErrors::empty();
    // Some users have only one name.
    if fields.iter().all(|(id, value)| ![GIVEN, FAMILY].contains(id) || value.is_empty()) {
        errors.push(GIVEN, lang.text("register-needed"));
    }
    for (id, value) in fields {
        match *id {
            EMAIL if value.is_empty() => errors.push(*id, lang.text("register-needed")),
            EMAIL if !is_email(value) => errors.push(*id, lang.text("register-invalid-email")),
            USER_NAME if !value.is_empty() && UserName::parse(value).is_err() => {
                errors.push(*id, lang.text("register-wrong"));
            }
            _ => {}
        }
    }
    errors
}

/// Creates the account with the first free username. The inner error says why that failed.
async fn create_user(
    request: &AuthenticatedRequest,
    id: UserId,
    name: &str,
    fields: &UserPatch,
) -> Result<Result<(), CreateUserError>, PageError> {
    // An explicitly chosen username is not altered.
    let attempts = if name.is_empty() { MAX_USERNAME_ATTEMPTS } else { 1 };
    let email = fields.emails.iter().flatten().next().map_or_default(|email| email.value.as_str());
    let base_name = if name.is_empty() { email.split('@').next().unwrap_or_default() } else { name };
    let created = request.transact(|tx| {
        let name_taken = || Ok(TxDecision::NoWrite(Err(CreateUserError::NameTaken)));
        let Some(realm) = realm::get(tx, request.realm())? else { return name_taken() };
        for number in 1..=attempts {
            let user_name = if number == 1 { base_name.to_owned() } else { format!("{base_name}{number}") };
            let fields = UserPatch { user_name: Some(user_name), ..fields.clone() };
            let new = NewUser { id, fields, provenance: Provenance::Administrator };
            let result = user::create(tx, &realm, &new, None, &request.caller)?;
            if !matches!(result, TxDecision::NoWrite(Err(CreateUserError::NameTaken))) {
                return Ok(result.map(|result| result.map(drop)));
            }
        }
        name_taken()
    });
    created.await
}

fn to_form_errors(lang: Lang, error: CreateUserError) -> FormErrors {
    let (field, key) = match error {
        CreateUserError::NameTaken => (USER_NAME, "user-name-taken"),
        CreateUserError::EmailTaken => (EMAIL, "user-email-taken"),
        CreateUserError::Erased => (EMAIL, "user-not-erased"),
        CreateUserError::Invalid(invalid) if invalid.field == "userName" => (USER_NAME, "user-new-need-user-name"),
        CreateUserError::Invalid(_) => (GIVEN, "register-wrong"),
        CreateUserError::IdInUse | CreateUserError::BeingRemoved => (USER_NAME, "user-not-possible"),
    };
    FormErrors::single(field, lang.text(key))
}

/// `GET /people/new`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    render(&AuthenticatedRequest::for_page(services, call).await?, FormErrors::empty()).await
}

/// `POST /people/new`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let form = request.form();
    if request.is_redisplay() {
        return render(&request, FormErrors::empty()).await;
    }
    let field_value = |name| trim(form.get(name).unwrap_or_default());
    let errors = validate(lang, &[GIVEN, FAMILY, EMAIL, USER_NAME].map(|name| (name, field_value(name))));
    let Some(id) = form.get(ID).and_then(|id| UserId::parse(id).ok()).filter(|_| errors.is_empty()) else {
        return render(&request, errors).await;
    };
    let full_name = trim(&format!("{} {}", field_value(GIVEN), field_value(FAMILY))).to_owned();
    let email = Email { value: field_value(EMAIL).to_owned(), primary: true, verified: true, ..Email::default() };
    let fields = UserPatch {
        name: Some(NameParts {
            given: field_value(GIVEN).to_owned(),
            family: field_value(FAMILY).to_owned(),
            ..NameParts::default()
        }),
        display_name: Some(full_name.clone()),
        emails: Some(vec![email]),
        ..UserPatch::default()
    };
    match create_user(&request, id, field_value(USER_NAME), &fields).await? {
        Ok(()) => {}
        // The form was submitted twice.
        Err(CreateUserError::IdInUse) => {
            return request
                .redirect_with_outcome(&href(id), FlashMessage::success(lang.text("user-new-created")))
                .await;
        }
        Err(error) => return render(&request, to_form_errors(lang, error)).await,
    }
    let can_email = is_email_enabled(&request.page.call.realm.row);
    if !can_email || form.get(LINK) == Some(SHOW_LINK) {
        if let Ok(response) = show_link(&request, id, &full_name).await? {
            return Ok(response);
        }
        return request.redirect_with_outcome(&href(id), FlashMessage::success(lang.text("user-new-created"))).await;
    }
    let fresh = LinkRandomness::new(request.page.random()?, request.page.random()?);
    let sent = request.transact(|tx| {
        let Some(realm) = realm::get(tx, request.realm())? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(password_link::send_link(tx, &realm, id, &fresh, &request.caller)?.map(Result::ok))
    });
    let outcome = match sent.await? {
        Some(email_address) => FlashMessage::success(lang.with("user-new-emailed", "address", email_address)),
        None => FlashMessage::failure(lang.text("user-new-not-emailed")),
    };
    request.redirect_with_outcome(&href(id), outcome).await
}
