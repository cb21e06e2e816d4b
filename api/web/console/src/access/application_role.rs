//! `/access/role?name=…`: an application role's holders and definition.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::View;
use woad_authorization::role::{self, ApplicationRoleView};
use woad_authorization::{AuthorizationResult, resolve_holder};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_identity::references::ReferenceTarget;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::Pagination;
use woad_ui::{page, urls};

use super::role_assignment;
use super::role_definition::{self, ORIGINAL};
use super::role_holders::{HolderRow, list_holders};
use super::role_list::{label_within, list_href, role_href};
use crate::panel::{self, PanelForm, field_value};
use crate::picker;
use crate::references::DeletionNotice;

const PATH: &str = "/access/role";
/// The report steps for one page of holders. More than one is needed only until an upgrade has indexed them.
const MAX_STEPS: usize = 400;

#[derive(Template)]
#[template(path = "role.html")]
struct RolePage {
    layout: PageLayout,
    signed_in_user_id: String,
    role: ApplicationRoleView,
    label: String,
    /// The labels of the included roles.
    includes: Vec<String>,
    list_url: String,
    report_url: String,
    holders: Vec<HolderRow>,
    paging: Pagination,
    can_manage: bool,
    grant_fields: Vec<FormInput>,
    definition_fields: Vec<FormInput>,
    fingerprint: String,
    errors: FormErrors,
}

/// Returns the URL of the list that contains a role.
fn parent_href(name: &str) -> String {
    list_href(role::parse_name(name).ok().and_then(|role| ClientId::parse(role.application()).ok()).as_ref())
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    name: &str,
    errors: &FormErrors,
) -> AuthorizationResult<Option<RolePage>> {
    let lang = request.lang();
    // Check the permission first, so that a caller who may not see roles learns nothing about them.
    request.authorize_read(view, Permission::ReadRealm)?;
    let parsed = role::parse_name(name)?;
    let name = parsed.to_string();
    let roles = role::list(view, request.realm(), Some(parsed.application()), &request.caller)?;
    let Some(role) = roles.into_iter().find(|other| other.role == name) else { return Ok(None) };
    let (holders, next) = list_holders(request, view, &name, request.query_param("after"), MAX_STEPS)?;
    let mut grantee = role_assignment::build_holder_inputs(lang);
    grantee.extend(role_assignment::build_period_inputs(lang));
    // A form that is shown again keeps its fingerprint, unless it reports the conflict.
    let shown = request.form().get(ORIGINAL).filter(|_| !errors.has(ORIGINAL));
    let definition = role_definition::build_inputs(lang, parsed.application(), &role.fields);
    let includes = role.fields.includes.iter().map(|other| label_within(request, view, other, parsed.application()));
    let section = if parsed.application().is_empty() { MenuSection::Access } else { MenuSection::Applications };
    Ok(Some(RolePage {
        layout: PageLayout { failed: !errors.is_empty(), ..request.layout(view, section)? },
        signed_in_user_id: request.user_id().to_string(),
        label: picker::role_label(request, view, &parsed)?,
        includes: includes.collect::<Result<_, _>>()?,
        list_url: parent_href(&name),
        report_url: urls::build("/reports/access", &[("role", &name)]),
        holders,
        paging: Pagination {
            // After a submission, the role's name is not in the request's URL.
            next: next.map(|after| urls::build(PATH, &[("name", &name), ("after", &after)])),
            ..Pagination::from_cursor(&request.page.call, None)
        },
        can_manage: request.has_permission(view, Permission::Administer)?,
        grant_fields: PanelForm::post(request, "grant", grantee, "app-roles-give").inputs,
        definition_fields: PanelForm::post(request, "define", definition, "clients-save").inputs,
        fingerprint: shown.map_or_else(|| role_definition::fingerprint(&role.fields), str::to_owned),
        role,
        errors: errors.clone(),
    }))
}

async fn render(request: &AuthenticatedRequest, name: &str, errors: FormErrors) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, name, &errors)).await
}

async fn render_once(request: &AuthenticatedRequest, name: &str, errors: &FormErrors) -> Result<Response, PageError> {
    let found = panel::query(request, |view| build_page(request, view, name, errors)).await?;
    let mut template = found.ok().flatten().ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    picker::populate(request, &mut template.grant_fields).await?;
    picker::populate(request, &mut template.definition_fields).await?;
    Ok(page::render_console(if errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST }, &template))
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, request.query_param("name"), FormErrors::empty()).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let name = field_value(&request, "name");
    let result = match panel::submitted_action(&request) {
        "grant" => role_assignment::grant(&request, name).await?,
        "define" => role_definition::update(&request, name).await?,
        "withdraw" => {
            let result = panel::transact(&request, |tx| {
                let grantee =
                    resolve_holder(tx, realm, request.form().get("user"), request.form().get("group"), caller)?;
                role::revoke(tx, realm, &role::parse_name(name)?, grantee, caller)
            });
            Ok(panel::to_outcome(lang, result.await?))
        }
        "delete" if request.has_confirmed(name) => {
            let result =
                panel::transact(&request, |tx| role::delete(tx, realm, &role::parse_name(name)?, caller)).await?;
            return request.redirect_with_outcome(&parent_href(name), panel::to_outcome(lang, result)).await;
        }
        "delete" => {
            let targets = Vec::from_iter(role::parse_name(name).ok().map(ReferenceTarget::Role));
            let notice = DeletionNotice::read(&request, Permission::ReadRealm, &targets).await?;
            if let Some(rejection) = notice.error {
                return request.redirect_with_outcome(&role_href(name), FlashMessage::failure(rejection)).await;
            }
            let effects: Vec<String> = [lang.text("app-roles-delete-text")].into_iter().chain(notice.cascade).collect();
            let label = panel::query(&request, |view| label_within(&request, view, name, "")).await?;
            let message =
                [lang.with("panel-delete-title", "name", label.as_deref().unwrap_or(name)), lang.text("panel-delete")];
            return panel::confirm(&request, MenuSection::Access, PATH, role_href(name), message, &effects, name).await;
        }
        _ => Err(FormErrors::empty()),
    };
    match result {
        Ok(outcome) => request.redirect_with_outcome(&role_href(name), outcome).await,
        Err(errors) => render(&request, name, errors).await,
    }
}
