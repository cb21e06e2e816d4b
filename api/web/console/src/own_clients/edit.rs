//! `/account/applications/own/{id}`: shows and edits a client that the user owns.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::StoredRecord;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::RecordKey as _;
use woad_identity::clients::client::registration::{self, ManagementRequest, NewCredentials, RegistrationError};
use woad_identity::clients::client::{ClientSecret, Clients};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm;
use woad_identity::tokens::scope::ScopeList;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{client_logo, client_summary, page, urls};

use super::metadata::MetadataChanges;
use super::{csrf_token, find_own_client, href, no_write, path_client_id, to_page_error};
use crate::client_form::{ClientFormInputs, FORM, NAME, to_form_errors};
use crate::path::IdPath;

#[derive(Template)]
#[template(path = "own_client.html")]
struct OwnClientPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    href: String,
    name: String,
    logo_url: Option<String>,
    id: String,
    issuer: String,
    expiry_notice: Option<String>,
    /// Whether the client authenticates with a secret.
    has_secret: bool,
    /// The URL of the page that previews the claims that the client receives.
    token_preview_url: String,
    inputs: ClientFormInputs,
    errors: FormErrors,
}

/// The outcome of a submitted form.
#[expect(clippy::large_enum_variant, reason = "only one value exists per request")]
enum SaveOutcome {
    /// The client was updated. Also holds the scopes that it was not granted.
    Updated(MetadataChanges, ScopeList),
    Unchanged,
    Conflict(Vec<(&'static str, String)>),
    Rejected(RegistrationError),
}

/// Renders the page. Conflicting values from other users are shown beside the submitted ones; saving again overwrites
/// them.
async fn render(
    request: &AuthenticatedRequest,
    client: &StoredRecord<Clients>,
    conflicts: Vec<(&'static str, String)>,
    mut errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let id = client.client_id();
    let layout = request.read(|view| request.layout(view, MenuSection::OwnApplications)).await?;
    let mut inputs = ClientFormInputs::for_client(lang, &client.row, request.form());
    let status = match (conflicts.is_empty(), errors.is_empty()) {
        (false, _) => StatusCode::CONFLICT,
        (true, false) => StatusCode::BAD_REQUEST,
        (true, true) => StatusCode::OK,
    };
    for (field, concurrent_value) in conflicts {
        errors.push(field, lang.with("field-clash", "theirs", concurrent_value.as_str()));
        for input in
            inputs.primary_inputs.iter_mut().chain(&mut inputs.collapsed_inputs).filter(|input| input.id == field)
        {
            input.original_value = Some(concurrent_value.clone());
        }
    }
    let template = OwnClientPage {
        csrf: csrf_token(&layout),
        signed_in_user_id: request.user_id().to_string(),
        href: href(id),
        name: client_summary::display_name(client).to_owned(),
        logo_url: client_logo::url(client),
        id: id.to_string(),
        issuer: request.page.call.realm.row.issuer.clone(),
        expiry_notice: request.read(|view| super::describe_expiry(request, view, id)).await?,
        has_secret: !client.row.secrets.is_empty(),
        token_preview_url: urls::build("/try", &[("client", id.as_str())]),
        inputs,
        layout: PageLayout { failed: !errors.is_empty(), ..layout },
        errors,
    };
    Ok(page::render_console(status, &template))
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_client_id(&request, &path)?;
    let client = request.read(|view| find_own_client(&request, view, &id)).await?;
    render(&request, &client.map_err(|error| to_page_error(&request, &error))?, Vec::new(), FormErrors::empty()).await
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    let client = request.read(|view| find_own_client(&request, view, &id)).await?;
    let client = client.map_err(|error| to_page_error(&request, &error))?;
    if request.is_redisplay() {
        return render(&request, &client, Vec::new(), FormErrors::empty()).await;
    }
    if request.form().get(&format!("was-{NAME}")).is_some() && !request.form().has(NAME) {
        return render(&request, &client, Vec::new(), FormErrors::single(NAME, lang.text("client-form-wrong-name")))
            .await;
    }
    // Neither credential is issued to a client that already has what it needs.
    let secret = ClientSecret::from_random(&request.page.random()?);
    let fresh = NewCredentials { secret, token: OpaqueToken::from_random(&request.page.random()?) };
    let saved = request.transact(|tx| {
        let client = match find_own_client(&request, tx, &id)? {
            Ok(client) => client,
            Err(error) => return no_write(SaveOutcome::Rejected(error)),
        };
        let Some(realm) = realm::get(tx, request.realm())? else {
            return no_write(SaveOutcome::Rejected(RegistrationError::NotOwner));
        };
        let changes = MetadataChanges::from_form(request.form(), &id, &client.row, &realm.row)?;
        if !changes.conflicts.is_empty() {
            return no_write(SaveOutcome::Conflict(changes.conflicts));
        }
        if changes.undo.is_empty() {
            return no_write(SaveOutcome::Unchanged);
        }
        let managed = ManagementRequest { id: &id, token: None };
        let result = registration::replace(tx, &realm, managed, &changes.metadata, &fresh, &request.caller)?;
        Ok(result.map(|result| match result {
            Ok(result) => SaveOutcome::Updated(changes, result.rejected_scopes),
            Err(error) => SaveOutcome::Rejected(error),
        }))
    });
    match saved.await? {
        SaveOutcome::Unchanged => {
            request.redirect_with_outcome(&href(&id), FlashMessage::success(lang.text("own-applications-saved"))).await
        }
        SaveOutcome::Updated(changes, dropped_scopes) => {
            let mut outcome = FlashMessage::success(lang.text("own-applications-saved"));
            if !dropped_scopes.is_empty() {
                outcome.success = false;
                outcome.text.push(lang.with("own-applications-left-out", "scopes", dropped_scopes.to_string()));
            }
            if let Some(fields) = changes.undo_fields() {
                outcome = outcome.with_undo(href(&id), &fields);
            }
            request.redirect_with_outcome(&href(&id), outcome).await
        }
        SaveOutcome::Conflict(conflicts) => render(&request, &client, conflicts, FormErrors::empty()).await,
        SaveOutcome::Rejected(RegistrationError::Invalid(invalid)) => {
            render(&request, &client, Vec::new(), to_form_errors(lang, request.form(), &invalid)).await
        }
        SaveOutcome::Rejected(RegistrationError::GrantNotAllowed(grant)) => {
            let errors = FormErrors::single(FORM, lang.with("client-form-wrong", "what", grant));
            render(&request, &client, Vec::new(), errors).await
        }
        SaveOutcome::Rejected(error) => Err(to_page_error(&request, &error)),
    }
}
