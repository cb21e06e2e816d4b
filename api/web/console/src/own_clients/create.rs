//! `/account/applications/new`: lets a user register a client.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Tx, TxDecision};
use serde_json::Value;
use woad_http::page::PageCall;
use woad_http::{RegistrationOutcome, Services};
use woad_identity::clients::client::ClientSecret;
use woad_identity::clients::client::registration::{
    self, ClientMetadata, NewCredentials, RegisteredClient, RegistrationError,
};
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::realms::realm;
use woad_identity::{ClientId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::message_with_text;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::{csrf_token, find_own_client, href, no_write, to_page_error};
use crate::client_form::{ClientCredentialsPage, ClientFormInputs, FORM, NAME, parse_client_fields, to_form_errors};

pub(super) const PATH: &str = "/account/applications/new";
/// The form field that makes a form create only one client, however often it is submitted.
const IDEMPOTENCY_KEY: &str = "once";

#[derive(Template)]
#[template(path = "own_client_create.html")]
struct RegisterClientPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    idempotency_key: String,
    inputs: ClientFormInputs,
    errors: FormErrors,
}

/// The outcome of a submitted registration form.
enum RegisterOutcome {
    Created(Box<RegisteredClient>),
    /// The same form was submitted before.
    AlreadyCreated,
    Rejected(RegistrationError),
}

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let layout = request.read(|view| request.layout(view, MenuSection::OwnApplications)).await?;
    let status = if errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let idempotency_key = match request.form().get(IDEMPOTENCY_KEY) {
        Some(idempotency_key) => idempotency_key.to_owned(),
        None => OpaqueToken::from_random(&request.page.random()?).reveal().to_owned(),
    };
    let template = RegisterClientPage {
        csrf: csrf_token(&layout),
        signed_in_user_id: request.user_id().to_string(),
        idempotency_key,
        inputs: ClientFormInputs::new(request.lang(), request.form()),
        layout: PageLayout { failed: !errors.is_empty(), ..layout },
        errors,
    };
    Ok(page::render_console(status, &template))
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    render(&AuthenticatedRequest::for_page(services, call).await?, FormErrors::empty()).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let idempotency_key = request.form().get(IDEMPOTENCY_KEY).and_then(TokenHash::from_presented);
    let Some(idempotency_key) = idempotency_key.filter(|_| !request.is_redisplay()) else {
        return render(&request, FormErrors::empty()).await;
    };
    let id = derive_client_id(&idempotency_key, request.user_id());
    let fields = parse_client_fields(request.form());
    if fields.get("client_name").is_none_or(|name| name == "") {
        return render(&request, FormErrors::single(NAME, request.lang().text("client-form-wrong-name"))).await;
    }
    // The form fields and `ClientMetadata` use the same names.
    let metadata: ClientMetadata = serde_json::from_value(Value::Object(fields)).unwrap_or_default();
    let secret = ClientSecret::from_random(&request.page.random()?);
    let fresh = NewCredentials { secret, token: OpaqueToken::from_random(&request.page.random()?) };
    let outcome = request.transact(|tx| register(&request, tx, &id, &metadata, &fresh)).await?;
    let lang = request.lang();
    let metrics = &request.page.services.metrics;
    match outcome {
        RegisterOutcome::Created(registered) => {
            metrics.record_registration(RegistrationOutcome::Registered);
            render_credentials(&request, &id, &registered, fresh.secret).await
        }
        RegisterOutcome::AlreadyCreated => {
            request
                .redirect_with_outcome(&href(&id), FlashMessage::success(lang.text("own-applications-created-before")))
                .await
        }
        RegisterOutcome::Rejected(error) => {
            metrics.record_registration(RegistrationOutcome::Rejected);
            let errors = match &error {
                RegistrationError::Invalid(invalid) => to_form_errors(lang, request.form(), invalid),
                RegistrationError::TooManyClients => FormErrors::single(FORM, lang.text("own-applications-full")),
                RegistrationError::Closed => FormErrors::single(FORM, lang.text("own-applications-closed")),
                other => return Err(to_page_error(&request, other)),
            };
            render(&request, errors).await
        }
    }
}

/// Derives the ID of the client that a form creates. The user cannot choose it, and no other user's form yields the
/// same ID.
fn derive_client_id(idempotency_key: &TokenHash, user: UserId) -> ClientId {
    let mut id = user.0;
    for (byte, random) in id.iter_mut().zip(idempotency_key.as_bytes()) {
        *byte ^= random;
    }
    ClientId::from_random(id)
}

fn register(
    request: &AuthenticatedRequest,
    tx: &mut Tx<'_>,
    id: &ClientId,
    metadata: &ClientMetadata,
    fresh: &NewCredentials,
) -> Result<TxDecision<RegisterOutcome>, AbortError> {
    if find_own_client(request, tx, id)?.is_ok() {
        return no_write(RegisterOutcome::AlreadyCreated);
    }
    let Some(realm) = realm::get(tx, request.realm())? else {
        return no_write(RegisterOutcome::Rejected(RegistrationError::Closed));
    };
    let registered = registration::register(tx, &realm, id, metadata, fresh, &request.caller)?;
    Ok(registered.map(|registered| match registered {
        Ok(registered) => RegisterOutcome::Created(Box::new(registered)),
        Err(error) => RegisterOutcome::Rejected(error),
    }))
}

/// Renders the page with the new client's credentials.
async fn render_credentials(
    request: &AuthenticatedRequest,
    id: &ClientId,
    registered: &RegisteredClient,
    secret: ClientSecret,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let name = registered.client.client_name.as_str();
    let layout = request.read(|view| request.layout(view, MenuSection::OwnApplications)).await?;
    let dropped_scopes = &registered.rejected_scopes;
    let warning = (!dropped_scopes.is_empty())
        .then(|| FlashMessage::failure(lang.with("own-applications-left-out", "scopes", dropped_scopes.to_string())));
    let template = ClientCredentialsPage {
        layout: PageLayout { outcome: warning, languages: Vec::new(), ..layout },
        title: lang.with("own-applications-created", "name", name),
        heading: message_with_text(lang, "own-applications-created", "name", name),
        id: id.to_string(),
        secret: registered.uses_secret.then_some(secret),
        issuer: request.page.call.realm.row.issuer.clone(),
        next: href(id),
    };
    Ok(page::render_console(StatusCode::OK, &template))
}
