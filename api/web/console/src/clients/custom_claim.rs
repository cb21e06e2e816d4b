//! `/applications/{id}/claim`: adds, edits or deletes one of a client's custom claims.

use askama::Template;
use axum::response::Response;
use raft_store_core::{AbortError, Read, Tx};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::tokens::custom_claim::{self, ClaimDefinition, ClaimOwner, CustomClaimError};
use woad_identity::{ClientId, TxResult, fail};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;

use super::tabs::{ClientHeader, ClientTab, TabPage};
use super::{href, not_found_error, path_client_id};
use crate::panel::{self, field_value, prefilled_checkbox_input, required_input};
use crate::path::IdPath;

const NAME: &str = "name";
const EXPRESSION: &str = "lines-expression";
const TYPE: &str = "type";
/// The field with the definition that the form showed. It is absent for a new claim.
const ORIGINAL: &str = "original";
const TYPES: [&str; 5] = ["string", "number", "boolean", "list", "object"];
/// The destinations, each with the message key of its label.
pub(super) const DESTINATIONS: [(&str, &str); 4] = [
    ("id_token", "token-preview-id-token"),
    ("userinfo", "token-preview-userinfo"),
    ("access_token", "token-preview-access-token"),
    ("introspection", "client-claims-introspection"),
];

#[derive(Template)]
#[template(path = "client_claim.html")]
struct CustomClaimPage {
    layout: PageLayout,
    header: ClientHeader,
    /// The name and fingerprint of the claim, unless it is new.
    existing: Option<(String, String)>,
    fields: Vec<FormInput>,
    destinations: Vec<FormInput>,
    errors: FormErrors,
}

impl TabPage for CustomClaimPage {}

fn load(
    request: &AuthenticatedRequest,
    read: &dyn Read,
    id: &ClientId,
    name: &str,
) -> Result<Option<ClaimDefinition>, AbortError> {
    Ok(custom_claim::list(read, request.realm(), &ClaimOwner::Client(id.clone()), &request.caller)?.remove(name))
}

/// Returns one line that changes whenever the definition does.
fn fingerprint(definition: &ClaimDefinition) -> String {
    format!(
        "{} {} {}",
        definition.value_type,
        definition.destinations.join(","),
        definition.expression.escape_default()
    )
}

/// Renders the form for the claim `name`, or for a new claim if there is no such claim.
async fn render(
    request: &AuthenticatedRequest,
    id: &ClientId,
    name: &str,
    errors: &FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    ClientTab::Claims
        .render(request, id, errors, |view, _, layout, header| {
            request.authorize_read(view, Permission::Administer)?;
            let stored = load(request, view, id, name)?;
            // A form that is shown again keeps its fingerprint, unless it reports the conflict.
            let shown = request.form().get(ORIGINAL).filter(|_| !errors.has(ORIGINAL));
            let existing = (stored.as_ref())
                .map(|stored| (name.to_owned(), shown.map_or_else(|| fingerprint(stored), str::to_owned)));
            let definition = stored.unwrap_or_else(|| ClaimDefinition {
                expression: String::new(),
                value_type: "string".to_owned(),
                destinations: vec!["id_token".to_owned(), "userinfo".to_owned()],
            });
            let name = FormInput {
                kind: InputKind::SingleLine("url"),
                ..required_input(lang, NAME, ["client-claims-name", ""], "")
            };
            let texts = ["client-claims-expression", "client-claims-expression-hint"];
            let value_type = FormInput {
                kind: InputKind::Select(TYPES.map(|name| InputChoice::new(name, name)).into()),
                ..required_input(lang, TYPE, ["client-claims-type", ""], definition.value_type)
            };
            let fields = [name, required_input(lang, EXPRESSION, texts, definition.expression), value_type];
            let fields = fields.into_iter().filter(|input| existing.is_none() || input.id != NAME);
            let fields = fields.map(|input| input.with_submitted(request.form())).collect();
            let destinations = DESTINATIONS.map(|(name, label)| {
                let is_checked = definition.destinations.iter().any(|destination| destination == name);
                prefilled_checkbox_input(lang, name, [label, ""], is_checked).with_submitted(request.form())
            });
            Ok(CustomClaimPage {
                layout,
                header,
                existing,
                fields,
                destinations: destinations.into(),
                errors: errors.clone(),
            })
        })
        .await
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_client_id(&request, &path)?;
    render(&request, &id, request.query_param(NAME), &FormErrors::empty()).await
}

fn save(request: &AuthenticatedRequest, tx: &mut Tx<'_>, id: &ClientId) -> TxResult<ClaimDefinition, FormErrors> {
    let lang = request.lang();
    let name = field_value(request, NAME);
    let destinations = DESTINATIONS.iter().filter(|(name, _)| request.form().has(name));
    let definition = ClaimDefinition {
        expression: field_value(request, EXPRESSION).replace("\r\n", "\n"),
        value_type: field_value(request, TYPE).to_owned(),
        destinations: destinations.map(|(name, _)| (*name).to_owned()).collect(),
    };
    let original = request.form().get(ORIGINAL);
    if load(request, tx, id, name)?.as_ref().map(fingerprint).as_deref() != original {
        let (field, key) = if original.is_some() { (ORIGINAL, "client-gate-conflict") } else { (NAME, "panel-exists") };
        return fail(FormErrors::single(field, lang.text(key)));
    }
    if definition.destinations.is_empty() {
        return fail(FormErrors::single("id_token", lang.text("client-claims-no-destination")));
    }
    let to_errors = |error: CustomClaimError| {
        let field = match error {
            CustomClaimError::InvalidName
            | CustomClaimError::ReservedName(_)
            | CustomClaimError::NameConflict { .. } => NAME,
            CustomClaimError::ProtectedName(_) => "access_token",
            CustomClaimError::UnknownType(_) => TYPE,
            _ => EXPRESSION,
        };
        FormErrors::single(field, lang.with("client-form-wrong", "what", error.to_string()))
    };
    let owner = ClaimOwner::Client(id.clone());
    let decision = custom_claim::set(tx, request.realm(), &owner, name, &definition, &request.caller)?;
    Ok(decision.map(|result| result.map_err(to_errors)))
}

async fn delete(request: &AuthenticatedRequest, id: &ClientId, name: &str) -> Result<Response, PageError> {
    let lang = request.lang();
    let back_url = ClientTab::Claims.href(id);
    if !request.has_confirmed(name) {
        let labels = [lang.with("clients-delete-title", "name", name), lang.text("client-claims-delete")];
        let (action, effects) = (href(id, "/claim"), [lang.text("client-claims-delete-text")]);
        return panel::confirm(request, MenuSection::Applications, &action, back_url, labels, &effects, name).await;
    }
    let owner = ClaimOwner::Client(id.clone());
    let result = request.transact(|tx| custom_claim::delete(tx, request.realm(), &owner, name, &request.caller));
    result.await?.map_err(|_| not_found_error(request))?;
    request.redirect_with_outcome(&back_url, FlashMessage::success(lang.with("clients-deleted", "name", name))).await
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = path_client_id(&request, &path)?;
    let lang = request.lang();
    let name = field_value(&request, NAME);
    let result = match panel::submitted_action(&request) {
        "delete" => return delete(&request, &id, name).await,
        "save" => request.transact(|tx| save(&request, tx, &id)).await?,
        _ => Err(FormErrors::empty()),
    };
    match result {
        Ok(saved) => {
            let outcome = saved.find_warning().map_or_else(
                || FlashMessage::success(lang.text("clients-saved")),
                |warning| FlashMessage::failure(lang.with("client-claims-warning", "warning", warning)),
            );
            request.redirect_with_outcome(&ClientTab::Claims.href(&id), outcome).await
        }
        Err(errors) => render(&request, &id, if request.form().has(ORIGINAL) { name } else { "" }, &errors).await,
    }
}
