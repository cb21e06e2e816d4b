//! `/access/receivers`: lists the event subscriptions. With the `name` parameter, shows one subscription.

use axum::response::Response;
use woad_events::{Kind, ReceiverFields, ReceiverView, Resume};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::page::PageFault;
use woad_identity::access::Right;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{address, moment};

use super::list::{Tab, tabs};
use crate::panel::{self, Button, Cell, Form, Panel, Part, given, input, required, sent, table, tick};

const AT: &str = "/access/receivers";
const KINDS: [(Kind, &str); 3] =
    [(Kind::Webhook, "receivers-webhook"), (Kind::Ssf, "receivers-ssf"), (Kind::Scim, "receivers-scim")];

fn href(id: &str) -> String {
    address::of(AT, &[("name", id)])
}

fn state(lang: Lang, one: &ReceiverView) -> String {
    lang.text(match one.state {
        "on" => "receivers-on",
        "failing" => "receivers-failing",
        "restored" => "receivers-restored",
        _ => "receivers-off",
    })
}

/// Builds the inputs that apply to an existing subscription's kind, or all inputs for a new subscription.
fn inputs(lang: Lang, one: Option<&ReceiverView>) -> Vec<Input> {
    let is = |kinds: &[Kind]| one.is_none_or(|one| kinds.contains(&one.kind));
    let text = |of: fn(&ReceiverView) -> String| one.map(of).unwrap_or_default();
    let secret = Input {
        complete: "new-password",
        max: 4_096,
        ..input(lang, "secret", ["receivers-secret", "receivers-secret-hint"], "")
    };
    let all = [
        Some(required(lang, "url", ["receivers-url", ""], text(|one| one.url.clone()))),
        is(&[Kind::Webhook]).then(|| {
            input(
                lang,
                "lines-events",
                ["receivers-events", "receivers-events-hint"],
                text(|one| one.events.join("\n")),
            )
        }),
        is(&[Kind::Ssf, Kind::Scim]).then(|| {
            input(
                lang,
                "application",
                ["panel-application", "receivers-application-hint"],
                text(|one| one.application.clone().unwrap_or_default()),
            )
        }),
        is(&[Kind::Scim]).then(|| {
            input(lang, "lines-groups", ["menu-groups", "receivers-groups-hint"], text(|one| one.groups.join("\n")))
        }),
        Some(secret),
        one.filter(|one| one.kind == Kind::Webhook).map(|_| tick(lang, "new-key", ["receivers-new-key", ""], false)),
    ];
    all.into_iter().flatten().collect()
}

fn of_all(visitor: &Visitor, all: &[ReceiverView], manages: bool) -> Panel {
    let lang = visitor.lang();
    let row = |one: &ReceiverView| {
        vec![
            Cell::link(&one.id, href(&one.id)),
            one.url.as_str().into(),
            state(lang, one).into(),
            one.behind.to_string().into(),
        ]
    };
    let mut parts =
        table(lang, &["column-name", "receivers-url", "panel-state", "receivers-behind"], all.iter().map(row));
    if manages {
        let choices = KINDS.map(|(kind, key)| Choice::new(kind.name(), lang.text(key))).into();
        let kind =
            Input { typed: Typed::Radio(choices), ..required(lang, "kind", ["column-kind", ""], Kind::Webhook.name()) };
        let all = [required(lang, "name", ["column-name", "receivers-name-hint"], ""), kind]
            .into_iter()
            .chain(inputs(lang, None))
            .collect();
        parts.extend([
            Part::Heading(lang.text("receivers-new")),
            Part::Form(Form::post(visitor, "new", all, "panel-save")),
        ]);
    }
    Panel {
        title: lang.text("receivers-title"),
        tabs: tabs(lang, Tab::Receivers),
        notes: vec![lang.text("receivers-intro")],
        parts,
        ..Panel::default()
    }
}

fn of_one(visitor: &Visitor, one: &ReceiverView, manages: bool) -> Panel {
    let (lang, id) = (visitor.lang(), one.id.as_str());
    let delivered = one.delivered_ms.map_or_else(|| lang.text("receivers-never"), |ms| moment::minute(lang, ms).words);
    let row =
        vec![state(lang, one).into(), one.position.to_string().into(), one.behind.to_string().into(), delivered.into()];
    let mut parts: Vec<Part> = one
        .answer
        .iter()
        .map(|answer| Part::Warning(lang.with("receivers-answer", "answer", answer.as_str())))
        .collect();
    parts.extend(table(
        lang,
        &["panel-state", "receivers-position", "receivers-behind", "receivers-delivered"],
        [row].into_iter(),
    ));
    if one.kind == Kind::Scim {
        parts.push(Part::Links(vec![(
            address::of("/reports/refused-people", &[("receiver", id)]),
            lang.text("report-refused-people"),
        )]));
    }
    if manages {
        let reconcile = (one.kind == Kind::Scim).then(|| tick(lang, "reconcile", ["receivers-reconcile", ""], false));
        let resume = [input(lang, "after", ["receivers-after", "receivers-after-hint"], "")]
            .into_iter()
            .chain(reconcile)
            .collect();
        let off =
            matches!(one.state, "on" | "failing").then(|| Button::new(lang.text("receivers-switch-off"), "off", id));
        parts.extend([
            Part::Form(Form::post(visitor, "on", resume, "receivers-go-on").hiding("name", id)),
            Part::Heading(lang.text("panel-settings")),
            Part::Form(
                Form::post(visitor, "set", inputs(lang, Some(one)), "panel-save")
                    .hiding("name", id)
                    .hiding("kind", one.kind.name()),
            ),
            Part::Buttons(off.into_iter().chain([Button::new(lang.text("panel-delete"), "delete", id)]).collect()),
        ]);
    }
    let notes = KINDS.iter().filter(|(kind, _)| *kind == one.kind).map(|(_, key)| lang.text(key)).collect();
    Panel { title: one.id.clone(), back: Some((AT, lang.text("receivers-title"))), notes, parts, ..Panel::default() }
}

async fn draw(visitor: &Visitor, id: &str, key: Option<String>, faults: Faults) -> Result<Response, PageError> {
    let all = panel::look(visitor, |view| woad_events::list(view, visitor.realm(), &visitor.caller))
        .await?
        .unwrap_or_default();
    let manages = visitor.read(|view| visitor.has(view, Right::Administer)).await?;
    let panel = match all.iter().find(|one| one.id == id) {
        Some(one) => of_one(visitor, one, manages),
        None if id.is_empty() => of_all(visitor, &all, manages),
        None => return Err(visitor.visit.fail(PageFault::NotFound)),
    };
    let once = key.map(|key| (visitor.lang().text("receivers-key-once"), key));
    Panel { action: AT.to_owned(), once, faults, ..panel }.draw(visitor, Place::Access).await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, visitor.asked("name"), None, Faults::none()).await
}

async fn set(visitor: &Visitor, id: &str, is_new: bool) -> Result<Response, PageError> {
    let (lang, realm, caller, random) = (visitor.lang(), visitor.realm(), &visitor.caller, visitor.visit.random()?);
    let fields = ReceiverFields {
        kind: Kind::by_name(sent(visitor, "kind")).unwrap_or_default(),
        url: sent(visitor, "url").to_owned(),
        events: panel::lines(visitor, "lines-events"),
        application: given(visitor, "application"),
        groups: panel::lines(visitor, "lines-groups"),
        secret: given(visitor, "secret"),
        new_key: visitor.form().has("new-key"),
    };
    let all = panel::look(visitor, |view| woad_events::list(view, realm, caller)).await?.unwrap_or_default();
    if is_new && all.iter().any(|one| one.id == id) {
        return draw(visitor, "", None, Faults::one("name", lang.text("panel-exists"))).await;
    }
    match panel::change(visitor, |tx| woad_events::set(tx, realm, (id, &fields), &random, caller)).await? {
        Ok(None) => visitor.tell(&href(id), Outcome::good(lang.text("panel-saved"))).await,
        Ok(Some(key)) => draw(visitor, id, Some(key.to_string()), Faults::none()).await,
        Err(refused) => {
            draw(visitor, if is_new { "" } else { id }, None, Faults::one("url", panel::words(lang, &refused))).await
        }
    }
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, realm, caller, id) = (visitor.lang(), visitor.realm(), &visitor.caller, sent(&visitor, "name"));
    let done = match panel::act(&visitor) {
        act @ ("new" | "set") => return set(&visitor, id, act == "new").await,
        "on" => {
            let Ok(after) = given(&visitor, "after").map(|text| text.parse()).transpose() else {
                return draw(&visitor, id, None, Faults::one("after", lang.text("receivers-after-hint"))).await;
            };
            let how = Resume { after, reconcile: visitor.form().has("reconcile") };
            panel::change(&visitor, |tx| woad_events::switch_on(tx, realm, id, how, caller)).await?
        }
        "off" => panel::change(&visitor, |tx| woad_events::switch_off(tx, realm, id, caller)).await?,
        "delete" if visitor.is_sure(id) => {
            let done = panel::change(&visitor, |tx| woad_events::delete(tx, realm, id, caller)).await?;
            return visitor.tell(AT, panel::outcome(lang, done)).await;
        }
        "delete" => {
            let words = [lang.with("panel-delete-title", "name", id), lang.text("panel-delete")];
            return panel::confirm(
                &visitor,
                (Place::Access, AT, href(id)),
                words,
                &[lang.text("receivers-delete-words")],
                id,
            )
            .await;
        }
        _ => {
            return draw(&visitor, if sent(&visitor, panel::ACT) == "new" { "" } else { id }, None, Faults::none())
                .await;
        }
    };
    visitor.tell(&href(id), panel::outcome(lang, done)).await
}
