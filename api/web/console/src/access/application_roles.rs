//! `/access/roles`: application roles, role grants that await approval, and the form for a new role.

use axum::response::Response;
use woad_authorization::resolve_holder;
use woad_authorization::role::{self, RoleProposalView, RoleSettings};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::menu::MenuSection;
use woad_ui::{time_format, urls};

use super::tabs::{AccessTab, tabs};
use crate::panel::{
    self, ActionButton, Panel, PanelForm, PanelPart, TableCell, build_table, field_value, optional_input,
    prefilled_checkbox_input, required_input,
};

pub(super) const LIST_PATH: &str = "/access/roles";

/// Returns the URL of a role's page.
pub(super) fn href(role: &str) -> String {
    urls::build("/access/role", &[("name", role)])
}

/// Builds the inputs that define a role.
pub(super) fn build_inputs(lang: Lang, fields: &RoleSettings) -> Vec<FormInput> {
    vec![
        optional_input(lang, "description", ["app-roles-description", ""], &fields.description),
        optional_input(
            lang,
            "lines-includes",
            ["app-roles-includes", "app-roles-includes-hint"],
            fields.includes.join("\n"),
        ),
        prefilled_checkbox_input(
            lang,
            "approval",
            ["app-roles-approval", "app-roles-approval-hint"],
            fields.needs_approval,
        ),
    ]
}

/// Parses the role definition from the submitted form.
pub(super) fn parse_fields(request: &AuthenticatedRequest) -> RoleSettings {
    let description = field_value(request, "description").to_owned();
    let includes = panel::field_lines(request, "lines-includes");
    RoleSettings { description, includes, needs_approval: request.form().has("approval") }
}

fn proposal_row(lang: Lang, proposal: &RoleProposalView, can_manage: bool) -> Vec<TableCell> {
    let grantee = format!("{} {}", proposal.role, proposal.user_name);
    let proposal_expiry = proposal.expires_ms.to_string();
    let build_button = |(key, action)| {
        ActionButton::new(lang.text(key), action, &proposal.role)
            .with_target(&grantee, &[("user", &proposal.user), ("seen", &proposal_expiry)])
    };
    let buttons = [("app-roles-approve", "approve"), ("app-roles-reject", "turn-down")]
        .into_iter()
        .filter(|_| can_manage)
        .map(build_button);
    let ends =
        proposal.assignment_expires_ms.map(|ms| time_format::format_date_time(lang, ms).text).unwrap_or_default();
    vec![
        proposal.role.as_str().into(),
        proposal.user_name.as_str().into(),
        ends.into(),
        proposal.proposed_by.as_str().into(),
        TableCell::buttons(buttons.collect()),
    ]
}

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let realm = request.realm();
    let client_filter = request.query_param("application");
    let query_result = panel::query(request, |view| {
        let roles = role::list(view, realm, Some(client_filter).filter(|id| !id.is_empty()), &request.caller)?;
        Ok((roles, role::list_proposals(view, realm, &request.caller)?))
    });
    let can_manage = request.read(|view| request.has_permission(view, Permission::Administer)).await?;
    let mut parts = Vec::new();
    match query_result.await? {
        Ok((roles, proposals)) => {
            let build_row = |role: &role::ApplicationRoleView| {
                vec![
                    TableCell::link(&role.role, href(&role.role)),
                    role.fields.includes.join(", ").into(),
                    role.fields.description.as_str().into(),
                ]
            };
            parts.extend(build_table(
                lang,
                &["column-role", "app-roles-includes", "app-roles-description"],
                roles.iter().map(build_row),
            ));
            if roles.len() > 10 {
                parts.push(PanelPart::Form(PanelForm::get(
                    lang,
                    vec![optional_input(lang, "application", ["panel-application", ""], client_filter)],
                    "panel-show",
                )));
            }
            if !proposals.is_empty() {
                let headers =
                    ["column-role", "column-user-name", "column-ends", "app-roles-proposed-by", "column-step"];
                parts.push(PanelPart::Heading(lang.text("app-roles-waiting")));
                parts.extend(build_table(
                    lang,
                    &headers,
                    proposals.iter().map(|proposal| proposal_row(lang, proposal, can_manage)),
                ));
            }
        }
        Err(error) => parts.push(PanelPart::Warning(panel::error_message(lang, &error))),
    }
    if can_manage {
        let name = required_input(
            lang,
            "name",
            ["column-name", "app-roles-name-hint"],
            if client_filter.is_empty() { String::new() } else { format!("{client_filter}/") },
        );
        let form_inputs = [name].into_iter().chain(build_inputs(lang, &RoleSettings::default())).collect();
        parts.extend([
            PanelPart::Heading(lang.text("app-roles-new")),
            PanelPart::Form(PanelForm::post(request, "new", form_inputs, "panel-save")),
        ]);
    }
    let title = lang.text("app-roles-title");
    let notes = vec![lang.text("app-roles-intro")];
    Panel {
        title,
        tabs: tabs(lang, AccessTab::ApplicationRoles),
        notes,
        action: LIST_PATH.to_owned(),
        parts,
        errors,
        ..Panel::default()
    }
    .render(request, MenuSection::Access)
    .await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, FormErrors::empty()).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let name = field_value(&request, "name");
    let action = panel::submitted_action(&request);
    if action == "new" {
        let created = panel::transact(&request, |tx| {
            let role_name = role::parse_name(name)?;
            let is_new = !role::is_assigned(tx, realm, &role_name, None, caller)?;
            is_new.then(|| role::define(tx, realm, &role_name, &parse_fields(&request), caller)).transpose()
        });
        return match created.await? {
            Ok(Some(())) => {
                request.redirect_with_outcome(&href(name), FlashMessage::success(lang.text("panel-saved"))).await
            }
            Ok(None) => render(&request, FormErrors::single("name", lang.text("panel-exists"))).await,
            Err(error) => render(&request, FormErrors::single("name", panel::error_message(lang, &error))).await,
        };
    }
    if !matches!(action, "approve" | "turn-down") {
        return render(&request, FormErrors::empty()).await;
    }
    let result = panel::transact(&request, |tx| {
        let role_name = role::parse_name(name)?;
        let grantee = resolve_holder(tx, realm, Some(field_value(&request, "user")), None, caller)?;
        // Approve only the proposal that the approver was shown.
        let proposal_expiry = Some(field_value(&request, "seen").parse().unwrap_or_default());
        if action == "approve" {
            role::approve(tx, realm, &role_name, grantee, proposal_expiry, caller)
        } else {
            role::reject(tx, realm, &role_name, grantee, caller)
        }
    });
    request.redirect_with_outcome(LIST_PATH, panel::to_outcome(lang, result.await?)).await
}
