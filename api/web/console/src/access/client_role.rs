//! `/access/role?name=…`: a client role's holders and definition.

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

use super::client_roles::{LIST_PATH, build_inputs, href, parse_fields};
use crate::panel::{
    self, ActionButton, Panel, PanelForm, PanelPart, TableCell, cell_text, field_value, optional_input, optional_value,
};
use crate::references::DeletionNotice;

const PATH: &str = "/access/role";

async fn render(visitor: &AuthenticatedRequest, name: &str, errors: FormErrors) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let query_result = panel::query(visitor, |view| {
        let role_name = role::parse_name(name)?;
        Ok(role::list(view, visitor.realm(), Some(role_name.application()), &visitor.caller)?
            .into_iter()
            .find(|role_view| role_view.role == role_name.to_string()))
    });
    // Check the permission first, so that a caller who may not see roles learns nothing about them.
    visitor.read(|view| visitor.authorize_read(view, Permission::ReadRealm).map(drop)).await?;
    let role_view = query_result.await?.ok().flatten().ok_or_else(|| visitor.page.fail(PageErrorKind::NotFound))?;
    let holders = panel::run_report(visitor, "assignments", &[("role", name)].into_iter().collect()).await?;
    let holders = holders.map_err(|_| visitor.page.fail(PageErrorKind::NotFound))?;
    let can_manage = visitor.read(|view| visitor.has_permission(view, Permission::Administer)).await?;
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
            PanelPart::Form(PanelForm::post(visitor, "grant", grantee, "app-roles-give").with_hidden("name", name)),
            PanelPart::Heading(lang.text("panel-settings")),
            PanelPart::Form(
                PanelForm::post(visitor, "define", build_inputs(lang, &role_view.fields), "panel-save")
                    .with_hidden("name", name),
            ),
            PanelPart::Buttons(vec![ActionButton::new(lang.text("panel-delete"), "delete", name)]),
        ]);
    }
    let back = Some((LIST_PATH, lang.text("app-roles-title")));
    let notes = [role_view.fields.description].into_iter().filter(|text| !text.is_empty()).collect();
    Panel { title: role_view.role, back, notes, action: PATH.to_owned(), parts, errors, ..Panel::default() }
        .render(visitor, MenuSection::Access)
        .await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = AuthenticatedRequest::for_page(services, call).await?;
    render(&visitor, visitor.query_param("name"), FormErrors::empty()).await
}

async fn grant(visitor: &AuthenticatedRequest, name: &str) -> Result<Result<FlashMessage, FormErrors>, PageError> {
    let lang = visitor.lang();
    let realm = visitor.realm();
    let caller = &visitor.caller;
    let period = match (panel::parse_day_end(visitor, "starts"), panel::parse_day_end(visitor, "ends")) {
        (Ok(first), Ok(ends_ms)) => MembershipPeriod { starts_ms: first.saturating_sub(DAY_MS), ends_ms },
        (Err(errors), _) | (_, Err(errors)) => return Ok(Err(errors)),
    };
    let user = optional_value(visitor, "user");
    let group = optional_value(visitor, "group");
    let result = panel::transact(visitor, |tx| {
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
    let visitor = AuthenticatedRequest::for_form(services, call).await?;
    let lang = visitor.lang();
    let realm = visitor.realm();
    let caller = &visitor.caller;
    let name = field_value(&visitor, "name");
    let result = match panel::submitted_action(&visitor) {
        "grant" => grant(&visitor, name).await?,
        "define" => {
            match panel::transact(&visitor, |tx| {
                role::define(tx, realm, &role::parse_name(name)?, &parse_fields(&visitor), caller)
            })
            .await?
            {
                Ok(()) => Ok(FlashMessage::success(lang.text("panel-saved"))),
                Err(error) => Err(FormErrors::single("lines-includes", panel::error_message(lang, &error))),
            }
        }
        "withdraw" => {
            let result = panel::transact(&visitor, |tx| {
                let grantee =
                    resolve_holder(tx, realm, visitor.form().get("user"), visitor.form().get("group"), caller)?;
                role::revoke(tx, realm, &role::parse_name(name)?, grantee, caller)
            });
            Ok(panel::to_outcome(lang, result.await?))
        }
        "delete" if visitor.has_confirmed(name) => {
            let result =
                panel::transact(&visitor, |tx| role::delete(tx, realm, &role::parse_name(name)?, caller)).await?;
            return visitor.redirect_with_outcome(LIST_PATH, panel::to_outcome(lang, result)).await;
        }
        "delete" => {
            let targets = Vec::from_iter(role::parse_name(name).ok().map(ReferenceTarget::Role));
            let notice = DeletionNotice::read(&visitor, Permission::ReadRealm, &targets).await?;
            if let Some(rejection) = notice.error {
                return visitor.redirect_with_outcome(&href(name), FlashMessage::failure(rejection)).await;
            }
            let effects: Vec<String> = [lang.text("app-roles-delete-text")].into_iter().chain(notice.cascade).collect();
            let message = [lang.with("panel-delete-title", "name", name), lang.text("panel-delete")];
            return panel::confirm(&visitor, MenuSection::Access, PATH, href(name), message, &effects, name).await;
        }
        _ => Err(FormErrors::empty()),
    };
    match result {
        Ok(outcome) => visitor.redirect_with_outcome(&href(name), outcome).await,
        Err(errors) => render(&visitor, name, errors).await,
    }
}
