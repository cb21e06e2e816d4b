//! `/access/role?name=…`: an application role's holders and definition.

use axum::response::Response;
use raft_store_core::DAY_MS;
use serde_json::Value;
use woad_authorization::resolve_holder;
use woad_authorization::role::{self, GrantOutcome};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::page::PageErrorKind;
use woad_identity::access::Permission;
use woad_identity::references::ReferenceTarget;
use woad_identity::users::group::MembershipPeriod;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::menu::MenuSection;
use woad_ui::urls;

use super::application_roles::{LIST_PATH, build_inputs, href, parse_fields};
use crate::panel::{
    self, ActionButton, Panel, PanelForm, PanelPart, TableCell, cell_text, field_value, optional_input, optional_value,
};
use crate::references::DeletionNotice;

const PATH: &str = "/access/role";

async fn render(request: &AuthenticatedRequest, name: &str, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let query_result = panel::query(request, |view| {
        let role_name = role::parse_name(name)?;
        Ok(role::list(view, request.realm(), Some(role_name.application()), &request.caller)?
            .into_iter()
            .find(|role_view| role_view.role == role_name.to_string()))
    });
    // Check the permission first, so that a caller who may not see roles learns nothing about them.
    request.read(|view| request.authorize_read(view, Permission::ReadRealm).map(drop)).await?;
    let role_view = query_result.await?.ok().flatten().ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    let holders = panel::run_report(request, "assignments", &[("role", name)].into_iter().collect()).await?;
    let holders = holders.map_err(|_| request.page.fail(PageErrorKind::NotFound))?;
    let can_manage = request.read(|view| request.has_permission(view, Permission::Administer)).await?;
    let mut parts = vec![PanelPart::Heading(lang.text("app-roles-given"))];
    {
        let revoke_button = |row: &[Value]| {
            let [kind, id, grantee] = ["holder", "id", "name"].map(|column| cell_text(&holders, row, column));
            let field = if kind == "user" { "user" } else { "group" };
            TableCell::buttons(vec![
                ActionButton::new(lang.text("app-roles-revoke"), "withdraw", name)
                    .with_target(&grantee, &[(field, &id)]),
            ])
        };
        parts.extend(panel::render_table(lang, &holders, &["role"], can_manage.then_some(&revoke_button)));
    }
    parts.push(PanelPart::Links(vec![(urls::build("/reports/access", &[("role", name)]), lang.text("app-roles-who"))]));
    if can_manage {
        let grantee = vec![
            optional_input(lang, "user", ["panel-user", "app-roles-subject-hint"], ""),
            optional_input(lang, "group", ["panel-group", ""], ""),
            optional_input(lang, "starts", ["app-roles-first-day", "panel-day-hint"], ""),
            optional_input(lang, "ends", ["panel-last-day", ""], ""),
        ];
        parts.extend([
            PanelPart::Heading(lang.text("app-roles-give")),
            PanelPart::Form(PanelForm::post(request, "grant", grantee, "app-roles-give").with_hidden("name", name)),
            PanelPart::Heading(lang.text("panel-settings")),
            PanelPart::Form(
                PanelForm::post(request, "define", build_inputs(lang, &role_view.fields), "panel-save")
                    .with_hidden("name", name),
            ),
            PanelPart::Buttons(vec![ActionButton::new(lang.text("panel-delete"), "delete", name)]),
        ]);
    }
    let back_link = Some((LIST_PATH, lang.text("app-roles-title")));
    let notes = [role_view.fields.description].into_iter().filter(|text| !text.is_empty()).collect();
    Panel { title: role_view.role, back_link, notes, action: PATH.to_owned(), parts, errors, ..Panel::default() }
        .render(request, MenuSection::Access)
        .await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, request.query_param("name"), FormErrors::empty()).await
}

async fn grant(request: &AuthenticatedRequest, name: &str) -> Result<Result<FlashMessage, FormErrors>, PageError> {
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let period = match (panel::parse_day_end(request, "starts"), panel::parse_day_end(request, "ends")) {
        (Ok(first), Ok(expires_ms)) => MembershipPeriod { starts_ms: first.saturating_sub(DAY_MS), expires_ms },
        (Err(errors), _) | (_, Err(errors)) => return Ok(Err(errors)),
    };
    let user = optional_value(request, "user");
    let group = optional_value(request, "group");
    let result = panel::transact(request, |tx| {
        let grantee = resolve_holder(tx, realm, user.as_deref(), group.as_deref(), caller)?;
        role::grant(tx, realm, &role::parse_name(name)?, grantee, period, caller)
    });
    Ok(match result.await? {
        Ok(GrantOutcome::Given) => Ok(FlashMessage::success(lang.text("app-roles-is-given"))),
        Ok(GrantOutcome::Proposed) => Ok(FlashMessage::success(lang.text("app-roles-is-proposed"))),
        Err(error) => Err(FormErrors::single(
            if user.is_none() && group.is_some() { "group" } else { "user" },
            panel::error_message(lang, &error),
        )),
    })
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let name = field_value(&request, "name");
    let result = match panel::submitted_action(&request) {
        "grant" => grant(&request, name).await?,
        "define" => {
            match panel::transact(&request, |tx| {
                role::define(tx, realm, &role::parse_name(name)?, &parse_fields(&request), caller)
            })
            .await?
            {
                Ok(()) => Ok(FlashMessage::success(lang.text("panel-saved"))),
                Err(error) => Err(FormErrors::single("lines-includes", panel::error_message(lang, &error))),
            }
        }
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
            return request.redirect_with_outcome(LIST_PATH, panel::to_outcome(lang, result)).await;
        }
        "delete" => {
            let targets = Vec::from_iter(role::parse_name(name).ok().map(ReferenceTarget::Role));
            let notice = DeletionNotice::read(&request, Permission::ReadRealm, &targets).await?;
            if let Some(rejection) = notice.error {
                return request.redirect_with_outcome(&href(name), FlashMessage::failure(rejection)).await;
            }
            let effects: Vec<String> = [lang.text("app-roles-delete-text")].into_iter().chain(notice.cascade).collect();
            let message = [lang.with("panel-delete-title", "name", name), lang.text("panel-delete")];
            return panel::confirm(&request, MenuSection::Access, PATH, href(name), message, &effects, name).await;
        }
        _ => Err(FormErrors::empty()),
    };
    match result {
        Ok(outcome) => request.redirect_with_outcome(&href(name), outcome).await,
        Err(errors) => render(&request, name, errors).await,
    }
}
