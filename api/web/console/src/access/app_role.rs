//! `/access/role?name=…`: a client role's holders and definition.

use axum::response::Response;
use serde_json::Value;
use woad_authorization::holder;
use woad_authorization::role::{self, Granted};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::page::PageFault;
use woad_identity::access::Right;
use woad_identity::group::Span;
use woad_identity::references::Target;
use woad_ui::address;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::visitor::Visitor;

use super::app_roles::{LIST, fields, href, inputs};
use crate::panel::{self, Button, Cell, Form, Panel, Part, cell_of, given, input, sent};
use crate::referrers::DeletionNotice;

const AT: &str = "/access/role";
const DAY_MS: u64 = 86_400_000;

async fn draw(visitor: &Visitor, name: &str, faults: Faults) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let found = panel::look(visitor, |view| {
        let named = role::named(name)?;
        Ok(role::list(view, visitor.realm(), Some(named.application()), &visitor.caller)?
            .into_iter()
            .find(|one| one.role == named.to_string()))
    });
    // Check the permission first, so that a caller who may not see roles learns nothing about them.
    visitor.read(|view| visitor.see(view, Right::ReadRealm).map(drop)).await?;
    let one = found.await?.ok().flatten().ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
    let holders = panel::report(visitor, "assignments", &[("role", name)].into_iter().collect()).await?;
    let (holders, manages) = (
        holders.map_err(|_| visitor.visit.fail(PageFault::NotFound))?,
        visitor.read(|view| visitor.has(view, Right::Administer)).await?,
    );
    let mut parts = vec![Part::Heading(lang.text("app-roles-given"))];
    {
        let withdraw = |row: &[Value]| {
            let [kind, id, whom] = ["holder", "id", "name"].map(|column| cell_of(&holders, row, column));
            let field = if kind == "user" { "user" } else { "group" };
            Cell::buttons(vec![
                Button::new(lang.text("app-roles-withdraw"), "withdraw", name).about(&whom, &[(field, &id)]),
            ])
        };
        parts.extend(panel::shown(lang, &holders, &["role"], manages.then_some(&withdraw)));
    }
    parts.push(Part::Links(vec![(address::of("/reports/access", &[("role", name)]), lang.text("app-roles-who"))]));
    if manages {
        let whom = vec![
            input(lang, "user", ["panel-user", "app-roles-whom-hint"], ""),
            input(lang, "group", ["panel-group", ""], ""),
            input(lang, "starts", ["app-roles-first-day", "panel-day-hint"], ""),
            input(lang, "ends", ["panel-last-day", ""], ""),
        ];
        parts.extend([
            Part::Heading(lang.text("app-roles-give")),
            Part::Form(Form::post(visitor, "grant", whom, "app-roles-give").hiding("name", name)),
            Part::Heading(lang.text("panel-settings")),
            Part::Form(Form::post(visitor, "define", inputs(lang, &one.fields), "panel-save").hiding("name", name)),
            Part::Buttons(vec![Button::new(lang.text("panel-delete"), "delete", name)]),
        ]);
    }
    let (back, notes) = (
        Some((LIST, lang.text("app-roles-title"))),
        [one.fields.description].into_iter().filter(|text| !text.is_empty()).collect(),
    );
    Panel { title: one.role, back, notes, action: AT.to_owned(), parts, faults, ..Panel::default() }
        .draw(visitor, Place::Access)
        .await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, visitor.asked("name"), Faults::none()).await
}

async fn grant(visitor: &Visitor, name: &str) -> Result<Result<Outcome, Faults>, PageError> {
    let (lang, realm, caller) = (visitor.lang(), visitor.realm(), &visitor.caller);
    let span = match (panel::day(visitor, "starts"), panel::day(visitor, "ends")) {
        (Ok(first), Ok(ends_ms)) => Span { starts_ms: first.saturating_sub(DAY_MS), ends_ms },
        (Err(faults), _) | (_, Err(faults)) => return Ok(Err(faults)),
    };
    let (user, group) = (given(visitor, "user"), given(visitor, "group"));
    let done = panel::change(visitor, |tx| {
        let whom = holder(tx, realm, (user.as_deref(), group.as_deref()), caller)?;
        role::grant(tx, realm, (&role::named(name)?, whom), span, caller)
    });
    Ok(match done.await? {
        Ok(Granted::Given) => Ok(Outcome::good(lang.text("app-roles-is-given"))),
        Ok(Granted::Proposed) => Ok(Outcome::good(lang.text("app-roles-is-proposed"))),
        Err(refused) => Err(Faults::one(
            if user.is_none() && group.is_some() { "group" } else { "user" },
            panel::words(lang, &refused),
        )),
    })
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, realm, caller, name) = (visitor.lang(), visitor.realm(), &visitor.caller, sent(&visitor, "name"));
    let done = match panel::act(&visitor) {
        "grant" => grant(&visitor, name).await?,
        "define" => {
            match panel::change(&visitor, |tx| role::define(tx, realm, &role::named(name)?, &fields(&visitor), caller))
                .await?
            {
                Ok(()) => Ok(Outcome::good(lang.text("panel-saved"))),
                Err(refused) => Err(Faults::one("lines-includes", panel::words(lang, &refused))),
            }
        }
        "withdraw" => {
            let done = panel::change(&visitor, |tx| {
                let whom = holder(tx, realm, (visitor.form().get("user"), visitor.form().get("group")), caller)?;
                role::withdraw(tx, realm, (&role::named(name)?, whom), caller)
            });
            Ok(panel::outcome(lang, done.await?))
        }
        "delete" if visitor.is_sure(name) => {
            let done = panel::change(&visitor, |tx| role::delete(tx, realm, &role::named(name)?, caller)).await?;
            return visitor.tell(LIST, panel::outcome(lang, done)).await;
        }
        "delete" => {
            let targets = Vec::from_iter(role::named(name).ok().map(Target::Role));
            let notice = DeletionNotice::read(&visitor, Right::ReadRealm, &targets).await?;
            if let Some(refusal) = notice.refusal {
                return visitor.tell(&href(name), Outcome::bad(refusal)).await;
            }
            let effects: Vec<String> =
                [lang.text("app-roles-delete-words")].into_iter().chain(notice.cascade).collect();
            let words = [lang.with("panel-delete-title", "name", name), lang.text("panel-delete")];
            return panel::confirm(&visitor, (Place::Access, AT, href(name)), words, &effects, name).await;
        }
        _ => Err(Faults::none()),
    };
    match done {
        Ok(outcome) => visitor.tell(&href(name), outcome).await,
        Err(faults) => draw(&visitor, name, faults).await,
    }
}
