//! `/access/organisations`: lists the organisations. With the `name` parameter, shows the organisation of that group.

use axum::response::Response;
use woad_authorization::organisation::{self, OrganisationFields, OrganisationView};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::page::PageFault;
use woad_identity::access::Right;
use woad_ui::address;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::list::{Tab, tabs};
use crate::panel::{self, Button, Cell, Form, Panel, Part, cell_of, given, input, required, sent, table};

const AT: &str = "/access/organisations";
/// The maximum number of users listed on the deletion confirmation page.
const MOST_NAMED: usize = 50;

fn href(id: &str) -> String {
    address::of(AT, &[("name", id)])
}

fn inputs(lang: Lang, one: Option<&OrganisationView>) -> Vec<Input> {
    let text = |of: fn(&OrganisationView) -> String| one.map(of).unwrap_or_default();
    vec![
        required(lang, "called", ["column-name", "organisations-name-hint"], text(|one| one.name.clone())),
        input(
            lang,
            "lines-domains",
            ["organisations-domains", "organisations-domains-hint"],
            text(|one| one.domains.join("\n")),
        ),
        input(
            lang,
            "manager",
            ["organisations-manager", "organisations-manager-hint"],
            text(|one| one.identity_manager.clone().unwrap_or_default()),
        ),
    ]
}

async fn draw(visitor: &Visitor, id: &str, faults: Faults) -> Result<Response, PageError> {
    let all = panel::look(visitor, |view| organisation::list(view, visitor.realm(), &visitor.caller))
        .await?
        .unwrap_or_default();
    let (lang, manages) = (visitor.lang(), visitor.read(|view| visitor.has(view, Right::Administer)).await?);
    let title = lang.text("organisations-title");
    let panel = if id.is_empty() {
        let row = |one: &OrganisationView| {
            vec![Cell::link(&one.group, href(&one.id)), one.name.as_str().into(), one.domains.join(", ").into()]
        };
        let mut parts = table(lang, &["word-group", "column-name", "organisations-domains"], all.iter().map(row));
        if manages {
            let all = [required(lang, "name", ["panel-group", ""], "")].into_iter().chain(inputs(lang, None)).collect();
            parts.extend([
                Part::Heading(lang.text("organisations-new")),
                Part::Form(Form::post(visitor, "new", all, "panel-save")),
            ]);
        }
        Panel {
            title,
            tabs: tabs(lang, Tab::Organisations),
            notes: vec![lang.text("organisations-intro")],
            parts,
            ..Panel::default()
        }
    } else {
        let one = all.iter().find(|one| one.id == id).ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
        let mut parts = vec![Part::Links(vec![(
            format!("/groups/{id}"),
            lang.with("organisations-members", "group", one.group.as_str()),
        )])];
        if manages {
            parts
                .push(Part::Form(Form::post(visitor, "set", inputs(lang, Some(one)), "panel-save").hiding("name", id)));
            parts.push(Part::Buttons(vec![Button::new(lang.text("panel-delete"), "delete", id)]));
        }
        Panel { title: one.name.clone(), back: Some((AT, title)), parts, ..Panel::default() }
    };
    Panel { action: AT.to_owned(), faults, ..panel }.draw(visitor, Place::Access).await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, visitor.asked("name"), Faults::none()).await
}

/// Lists the users who would be left unable to sign in, and deletes the organisation once the caller has confirmed that
/// number.
async fn delete(visitor: &Visitor, id: &str) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let stranded = match panel::report(visitor, "stranded", &[("group", id)].into_iter().collect()).await? {
        Ok(stranded) => stranded,
        Err(refused) => return visitor.tell(AT, panel::outcome(lang, Err(refused))).await,
    };
    let count = stranded.rows.len();
    if visitor.is_sure(&count.to_string()) {
        let done =
            panel::change(visitor, |tx| organisation::delete(tx, visitor.realm(), id, false, &visitor.caller)).await?;
        return visitor.tell(AT, panel::outcome(lang, done)).await;
    }
    let mut names: Vec<String> =
        stranded.rows.iter().take(MOST_NAMED).map(|row| cell_of(&stranded, row, "user_name")).collect();
    names.extend((count > MOST_NAMED).then(|| "…".to_owned()));
    let key = if stranded.complete { "organisations-stranded" } else { "report-partial" };
    let words =
        [lang.text("organisations-delete-words"), lang.with(key, "total", lang.number(count)), names.join(", ")];
    let words: Vec<String> = words.into_iter().filter(|words| !words.is_empty()).collect();
    panel::confirm(
        visitor,
        (Place::Access, AT, href(id)),
        [lang.text("organisations-delete-title"), lang.text("panel-delete")],
        &words,
        &count.to_string(),
    )
    .await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, group) = (visitor.lang(), sent(&visitor, "name"));
    let shown = if sent(&visitor, panel::ACT) == "new" { "" } else { group };
    match panel::act(&visitor) {
        "new" | "set" => {
            let (name, domains) = (sent(&visitor, "called").to_owned(), panel::lines(&visitor, "lines-domains"));
            let fields = OrganisationFields { name, domains, identity_manager: given(&visitor, "manager"), logo: None };
            match panel::change(&visitor, |tx| organisation::set(tx, visitor.realm(), group, &fields, &visitor.caller))
                .await?
            {
                Ok(()) => visitor.tell(AT, Outcome::good(lang.text("panel-saved"))).await,
                Err(refused) => {
                    let field = match refused.code {
                        "no-such-group" if shown.is_empty() => "name",
                        "no-such-identity-manager" => "manager",
                        _ => "lines-domains",
                    };
                    draw(&visitor, shown, Faults::one(field, panel::words(lang, &refused))).await
                }
            }
        }
        "delete" => delete(&visitor, group).await,
        _ => draw(&visitor, shown, Faults::none()).await,
    }
}
