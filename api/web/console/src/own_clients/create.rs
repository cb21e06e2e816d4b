//! `/account/applications/new`: lets a user register a client.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Tx, TxDecision};
use serde_json::Value;
use woad_http::page::PageCall;
use woad_http::{RegistrationOutcome, Services};
use woad_identity::ClientId;
use woad_identity::clients::client::ClientSecret;
use woad_identity::clients::client::registration::{
    self, ClientMetadata, FormClientId, NewCredentials, RegisteredClient, RegistrationError,
};
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::realms::realm;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::message_with_text;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::{csrf_token, href, no_write, to_page_error};
use crate::client_form::{ClientCredentialsPage, ClientFormInputs, FORM, NAME, parse_client_fields, to_form_errors};
use crate::clients::client_id::to_slug;

pub(super) const PATH: &str = "/account/applications/new";
/// The form field that prevents a repeated submission from creating a duplicate of the user's client.
const IDEMPOTENCY_KEY: &str = "once";
/// The beginning of the client ID if the name has no Latin letters or digits.
const DEFAULT_ID_PREFIX: &str = "app";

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
    Created(ClientId, Box<RegisteredClient>),
    /// The same form was submitted before.
    AlreadyCreated(ClientId),
    /// The same form was submitted before, and its client was deleted or has other owners now.
    NoLongerOwned,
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
    let fields = parse_client_fields(request.form());
    if fields.get("client_name").is_none_or(|name| name == "") {
        return render(&request, FormErrors::single(NAME, request.lang().text("client-form-wrong-name"))).await;
    }
    // The form fields and `ClientMetadata` use the same names.
    let metadata: ClientMetadata = serde_json::from_value(Value::Object(fields)).unwrap_or_default();
    let secret = ClientSecret::from_random(&request.page.random()?);
    let fresh = NewCredentials { secret, token: OpaqueToken::from_random(&request.page.random()?) };
    let outcome = request.transact(|tx| register(&request, tx, &idempotency_key, &metadata, &fresh)).await?;
    let lang = request.lang();
    let metrics = &request.page.services.metrics;
    match outcome {
        RegisterOutcome::Created(id, registered) => {
            metrics.record_registration(RegistrationOutcome::Registered);
            render_credentials(&request, &id, &registered, fresh.secret).await
        }
        RegisterOutcome::AlreadyCreated(id) => {
            request
                .redirect_with_outcome(&href(&id), FlashMessage::success(lang.text("own-applications-created-before")))
                .await
        }
        RegisterOutcome::NoLongerOwned => {
            let outcome = FlashMessage::failure(lang.text("own-applications-form-used"));
            request.redirect_with_outcome(super::PATH, outcome).await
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

fn register(
    request: &AuthenticatedRequest,
    tx: &mut Tx<'_>,
    idempotency_key: &TokenHash,
    metadata: &ClientMetadata,
    fresh: &NewCredentials,
) -> Result<TxDecision<RegisterOutcome>, AbortError> {
    let Some(realm) = realm::get(tx, request.realm())? else {
        return no_write(RegisterOutcome::Rejected(RegistrationError::Closed));
    };
    let slug = to_slug(request.form().get(NAME).unwrap_or_default());
    let prefix = if slug.is_empty() { DEFAULT_ID_PREFIX } else { slug.as_str() };
    let id = match registration::derive_form_client_id(tx, request.realm(), request.user_id(), idempotency_key, prefix)?
    {
        FormClientId::Unused(id) => id,
        FormClientId::Owned(id) => return no_write(RegisterOutcome::AlreadyCreated(id)),
        FormClientId::NoLongerOwned => return no_write(RegisterOutcome::NoLongerOwned),
    };
    let registered = registration::register(tx, &realm, &id, metadata, fresh, &request.caller)?;
    Ok(registered.map(|registered| match registered {
        Ok(registered) => RegisterOutcome::Created(id, Box::new(registered)),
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
