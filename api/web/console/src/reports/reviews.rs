//! `/reviews`: lists the access review campaigns that the caller may see. With the `name` parameter, shows one campaign
//! and its items.

use axum::response::Response;
use fluent_bundle::FluentArgs;
use serde_json::Value;
use woad_authorization::review::{self, NewReview, ReviewView};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::page::PageFault;
use woad_identity::access::Right;
use woad_identity::role::Holder;
use woad_identity::{GroupId, UserId};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{address, moment};

use super::file;
use crate::panel::{self, Button, Cell, Form, Panel, Part, cell_of, given, input, required, sent, table, tick};

const AT: &str = "/reviews";

fn href(id: &str) -> String {
    address::of(AT, &[("name", id)])
}

fn state(lang: Lang, one: &ReviewView) -> String {
    match one.state {
        "collecting" => lang.text("reviews-collecting"),
        "open" => lang.with("reviews-open", "time", moment::minute(lang, one.ends_ms).words),
        "held" => lang.with("reviews-held", "time", moment::minute(lang, one.ends_ms).words),
        "closing" => lang.text("reviews-closing"),
        "cancelled" => lang.text("reviews-cancelled"),
        _ => lang.text("reviews-closed"),
    }
}

/// Returns the group or client under review.
fn subject(lang: Lang, one: &ReviewView) -> String {
    one.group.as_ref().or(one.application.as_ref()).cloned().unwrap_or_else(|| lang.text("app-roles-title"))
}

fn of_all(visitor: &Visitor, all: &[ReviewView], manages: bool) -> Panel {
    let lang = visitor.lang();
    let row = |one: &ReviewView| {
        vec![
            Cell::link(format!("{} ({})", one.name, one.id), href(&one.id.to_string())),
            subject(lang, one).into(),
            state(lang, one).into(),
        ]
    };
    let mut parts = table(lang, &["column-name", "column-access", "panel-state"], all.iter().map(row));
    if manages {
        let inputs = vec![
            required(lang, "called", ["column-name", ""], ""),
            input(lang, "application", ["panel-application", "reviews-about-hint"], ""),
            input(lang, "group", ["panel-group", ""], ""),
            required(lang, "ends", ["panel-last-day", "panel-day-hint"], ""),
            tick(lang, "withdraw", ["reviews-withdraws", ""], false),
        ];
        parts.extend([
            Part::Heading(lang.text("reviews-new")),
            Part::Form(Form::post(visitor, "new", inputs, "reviews-begin")),
        ]);
    }
    Panel { title: lang.text("reviews-title"), notes: vec![lang.text("reviews-intro")], parts, ..Panel::default() }
}

/// Returns the message arguments for a held campaign.
pub(crate) fn held_counts(review: &ReviewView) -> FluentArgs<'static> {
    FluentArgs::from_iter([("count", review.held), ("users", review.held_users)])
}

/// Builds the warnings about why a campaign is or will be held, and the forms with which an administrator approves,
/// extends or cancels it.
fn controls(visitor: &Visitor, one: &ReviewView) -> Vec<Part> {
    let (lang, id, mut parts) = (visitor.lang(), one.id.to_string(), Vec::new());
    if one.held != 0 {
        parts.push(Part::Warning(lang.format("reviews-held-count", &held_counts(one))));
    }
    if one.restored && matches!(one.state, "open" | "held") {
        parts.push(Part::Warning(lang.text("reviews-restored")));
    }
    if one.can_control {
        let ends = vec![required(lang, "ends", ["panel-last-day", "panel-day-hint"], "")];
        parts.push(Part::Form(Form::post(visitor, "extend", ends, "reviews-extend").hiding("name", &id)));
        let approve = (one.held != 0).then(|| Button::new(lang.text("reviews-approve"), "approve", &id));
        let cancel = Button::new(lang.text("reviews-cancel"), "cancel", &id);
        parts.push(Part::Buttons(approve.into_iter().chain([cancel]).collect()));
    }
    parts
}

async fn draw(visitor: &Visitor, id: &str, faults: Faults) -> Result<Response, PageError> {
    let (lang, gone) = (visitor.lang(), || visitor.visit.fail(PageFault::NotFound));
    let all =
        panel::look(visitor, |view| review::list(view, visitor.realm(), &visitor.caller)).await?.unwrap_or_default();
    let panel = if id.is_empty() {
        of_all(visitor, &all, visitor.read(|view| visitor.has(view, Right::Administer)).await?)
    } else {
        let one = all.iter().find(|one| one.id.to_string() == id).ok_or_else(gone)?;
        let mut items =
            panel::report(visitor, "review", &[("review", id)].into_iter().collect()).await?.map_err(|_| gone())?;
        if let Some(download) = file::download(visitor.asked("as"), &format!("review-{id}"), &items) {
            return Ok(download);
        }
        // Unanswered items come first, because a page shows only some of the rows.
        let mut rows = std::mem::take(&mut items.rows);
        rows.sort_by_cached_key(|row| (cell_of(&items, row, "answer"), cell_of(&items, row, "name")));
        items.rows = rows;
        let buttons = |row: &[Value]| {
            let [kind, holder, whom, role, answer] =
                ["holder", "id", "name", "role", "answer"].map(|column| cell_of(&items, row, column));
            let fields = [(if kind == "user" { "user" } else { "group" }, holder.as_str()), ("role", role.as_str())];
            let is_own = visitor.caller.person().is_some_and(|visitor| visitor.to_string() == holder);
            let offered = [
                ("reviews-keep", "keep", answer.is_empty() && !is_own),
                ("app-roles-withdraw", "withdraw", answer != "withdrawn"),
            ];
            let offered = offered.into_iter().filter(|(.., is_offered)| *is_offered);
            Cell::buttons(
                offered
                    .map(|(key, act, _)| Button::new(lang.text(key), act, id).about(&format!("{whom} {role}"), &fields))
                    .collect(),
            )
        };
        let same: &[&str] = if one.group.is_some() { &["role", "holder", "answered"] } else { &["answered"] };
        let mut parts = panel::shown(lang, &items, same, one.answers.then_some(&buttons));
        parts.push(file::links(lang, AT, &[("name", id)]));
        parts.splice(0..0, controls(visitor, one));
        let will_revoke = one.withdraw_unanswered && matches!(one.state, "collecting" | "open");
        let notes = [subject(lang, one), state(lang, one)]
            .into_iter()
            .chain(will_revoke.then(|| lang.text("reviews-withdraws")))
            .collect();
        Panel {
            title: one.name.clone(),
            back: Some((AT, lang.text("reviews-title"))),
            notes,
            parts,
            ..Panel::default()
        }
    };
    Panel { action: AT.to_owned(), faults, ..panel }.draw(visitor, Place::Reports).await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, visitor.asked("name"), Faults::none()).await
}

async fn begin(visitor: &Visitor) -> Result<Response, PageError> {
    let ends_ms = match panel::day(visitor, "ends") {
        Ok(ends_ms) => ends_ms,
        Err(faults) => return draw(visitor, "", faults).await,
    };
    let (name, application, group) =
        (sent(visitor, "called").to_owned(), given(visitor, "application"), given(visitor, "group"));
    let new = NewReview { name, application, group, ends_ms, withdraw_unanswered: visitor.form().has("withdraw") };
    match panel::change(visitor, |tx| review::create(tx, visitor.realm(), &new, &visitor.caller)).await? {
        Ok(id) => visitor.tell(&href(&id.to_string()), Outcome::good(visitor.lang().text("panel-saved"))).await,
        Err(refused) => {
            let field = match refused.code {
                "no-such-group" => "group",
                "no-such-client" => "application",
                _ => "ends",
            };
            draw(visitor, "", Faults::one(field, panel::words(visitor.lang(), &refused))).await
        }
    }
}

async fn extend(visitor: &Visitor, number: u64) -> Result<Response, PageError> {
    let (id, lang) = (number.to_string(), visitor.lang());
    let ends_ms = match panel::day(visitor, "ends") {
        Ok(ends_ms) => ends_ms,
        Err(faults) => return draw(visitor, &id, faults).await,
    };
    match panel::change(visitor, |tx| review::extend(tx, visitor.realm(), number, ends_ms, &visitor.caller)).await? {
        Err(refused) if refused.code == "invalid-request" => {
            draw(visitor, &id, Faults::one("ends", lang.text("reviews-extend-fault"))).await
        }
        done => visitor.tell(&href(&id), panel::outcome(lang, done)).await,
    }
}

/// Cancels or approves a campaign after a confirmation: neither can be undone.
async fn conclude(visitor: &Visitor, number: u64, approves: bool) -> Result<Response, PageError> {
    let (id, lang) = (number.to_string(), visitor.lang());
    if !visitor.is_sure(&id) {
        let all = panel::look(visitor, |view| review::list(view, visitor.realm(), &visitor.caller)).await?;
        let one = all.unwrap_or_default().into_iter().find(|one| one.id == number);
        let one = one.ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
        let (title, effect) = if approves {
            (lang.text("reviews-approve"), lang.format("reviews-approve-words", &held_counts(&one)))
        } else {
            (lang.text("reviews-cancel"), lang.text("reviews-cancel-words"))
        };
        let words = [format!("{} ({})", one.name, subject(lang, &one)), effect];
        return panel::confirm(visitor, (Place::Reports, AT, href(&id)), [title.clone(), title], &words, &id).await;
    }
    let act = if approves { review::approve } else { review::cancel };
    let done = panel::change(visitor, |tx| act(tx, visitor.realm(), number, &visitor.caller)).await?;
    visitor.tell(&href(&id), panel::outcome(lang, done)).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (id, act) = (sent(&visitor, "name"), panel::act(&visitor));
    let holder = UserId::parse(sent(&visitor, "user"))
        .map(Holder::Person)
        .or_else(|_| GroupId::parse(sent(&visitor, "group")).map(Holder::Group));
    match (act, id.parse(), holder) {
        ("new", ..) => begin(&visitor).await,
        ("extend", Ok(number), _) => extend(&visitor, number).await,
        ("cancel" | "approve", Ok(number), _) => conclude(&visitor, number, act == "approve").await,
        ("keep" | "withdraw", Ok(number), Ok(holder)) => {
            let item = (number, holder, sent(&visitor, "role"));
            let done =
                panel::change(&visitor, |tx| review::answer(tx, visitor.realm(), item, act == "keep", &visitor.caller))
                    .await?;
            visitor.tell(&href(&number.to_string()), panel::outcome(visitor.lang(), done)).await
        }
        _ => draw(&visitor, id, Faults::none()).await,
    }
}
