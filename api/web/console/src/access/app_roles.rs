//! `/access/roles`: client roles, role grants that await approval, and the form for a new role.

use axum::response::Response;
use woad_authorization::holder;
use woad_authorization::role::{self, ProposalView, RoleFields};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{address, moment};

use super::list::{Tab, tabs};
use crate::panel::{self, Button, Cell, Form, Panel, Part, input, required, sent, table, tick};

pub(super) const LIST: &str = "/access/roles";

/// Returns the URL of a role's page.
pub(super) fn href(role: &str) -> String {
    address::of("/access/role", &[("name", role)])
}

/// Builds the inputs that define a role.
pub(super) fn inputs(lang: Lang, fields: &RoleFields) -> Vec<Input> {
    vec![
        input(lang, "description", ["app-roles-description", ""], &fields.description),
        input(lang, "lines-includes", ["app-roles-includes", "app-roles-includes-hint"], fields.includes.join("\n")),
        tick(lang, "approval", ["app-roles-approval", "app-roles-approval-hint"], fields.needs_approval),
    ]
}

/// Parses the role definition from the submitted form.
pub(super) fn fields(visitor: &Visitor) -> RoleFields {
    let (description, includes) = (sent(visitor, "description").to_owned(), panel::lines(visitor, "lines-includes"));
    RoleFields { description, includes, needs_approval: visitor.form().has("approval") }
}

fn proposal(lang: Lang, one: &ProposalView, manages: bool) -> Vec<Cell> {
    let (whom, seen) = (format!("{} {}", one.role, one.user_name), one.expires_ms.to_string());
    let button =
        |(key, act)| Button::new(lang.text(key), act, &one.role).about(&whom, &[("user", &one.user), ("seen", &seen)]);
    let buttons = [("app-roles-approve", "approve"), ("app-roles-turn-down", "turn-down")]
        .into_iter()
        .filter(|_| manages)
        .map(button);
    let ends = one.ends_ms.map(|ms| moment::minute(lang, ms).words).unwrap_or_default();
    vec![
        one.role.as_str().into(),
        one.user_name.as_str().into(),
        ends.into(),
        one.proposed_by.as_str().into(),
        Cell::buttons(buttons.collect()),
    ]
}

async fn draw(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let (lang, realm, only) = (visitor.lang(), visitor.realm(), visitor.asked("application"));
    let found = panel::look(visitor, |view| {
        let roles = role::list(view, realm, Some(only).filter(|id| !id.is_empty()), &visitor.caller)?;
        Ok((roles, role::proposals(view, realm, &visitor.caller)?))
    });
    let (manages, mut parts) = (visitor.read(|view| visitor.has(view, Right::Administer)).await?, Vec::new());
    match found.await? {
        Ok((roles, proposals)) => {
            let row = |one: &role::RoleView| {
                vec![
                    Cell::link(&one.role, href(&one.role)),
                    one.fields.includes.join(", ").into(),
                    one.fields.description.as_str().into(),
                ]
            };
            parts.extend(table(
                lang,
                &["column-role", "app-roles-includes", "app-roles-description"],
                roles.iter().map(row),
            ));
            if roles.len() > 10 {
                parts.push(Part::Form(Form::get(
                    lang,
                    vec![input(lang, "application", ["panel-application", ""], only)],
                    "panel-show",
                )));
            }
            if !proposals.is_empty() {
                let heads = ["column-role", "column-user-name", "column-ends", "app-roles-proposed-by", "column-step"];
                parts.push(Part::Heading(lang.text("app-roles-waiting")));
                parts.extend(table(lang, &heads, proposals.iter().map(|one| proposal(lang, one, manages))));
            }
        }
        Err(refused) => parts.push(Part::Warning(panel::words(lang, &refused))),
    }
    if manages {
        let name = required(
            lang,
            "name",
            ["column-name", "app-roles-name-hint"],
            if only.is_empty() { String::new() } else { format!("{only}/") },
        );
        let all = [name].into_iter().chain(inputs(lang, &RoleFields::default())).collect();
        parts.extend([
            Part::Heading(lang.text("app-roles-new")),
            Part::Form(Form::post(visitor, "new", all, "panel-save")),
        ]);
    }
    let (title, notes) = (lang.text("app-roles-title"), vec![lang.text("app-roles-intro")]);
    Panel { title, tabs: tabs(lang, Tab::Roles), notes, action: LIST.to_owned(), parts, faults, ..Panel::default() }
        .draw(visitor, Place::Access)
        .await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, Faults::none()).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, realm, caller, name) = (visitor.lang(), visitor.realm(), &visitor.caller, sent(&visitor, "name"));
    let act = panel::act(&visitor);
    if act == "new" {
        let made = panel::change(&visitor, |tx| {
            let named = role::named(name)?;
            let is_new = !role::is_given(tx, realm, (&named, None), caller)?;
            is_new.then(|| role::define(tx, realm, &named, &fields(&visitor), caller)).transpose()
        });
        return match made.await? {
            Ok(Some(())) => visitor.tell(&href(name), Outcome::good(lang.text("panel-saved"))).await,
            Ok(None) => draw(&visitor, Faults::one("name", lang.text("panel-exists"))).await,
            Err(refused) => draw(&visitor, Faults::one("name", panel::words(lang, &refused))).await,
        };
    }
    if !matches!(act, "approve" | "turn-down") {
        return draw(&visitor, Faults::none()).await;
    }
    let done = panel::change(&visitor, |tx| {
        let (named, whom) = (role::named(name)?, holder(tx, realm, (Some(sent(&visitor, "user")), None), caller)?);
        // Approve only the proposal that the approver was shown.
        let seen = Some(sent(&visitor, "seen").parse().unwrap_or_default());
        if act == "approve" {
            role::approve(tx, realm, (&named, whom), seen, caller)
        } else {
            role::turn_down(tx, realm, (&named, whom), caller)
        }
    });
    visitor.tell(LIST, panel::outcome(lang, done.await?)).await
}
