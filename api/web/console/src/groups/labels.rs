//! `/groups/{id}/labels`: edits a group's machine-readable labels. One label makes tokens include the group only on
//! request.

use axum::response::Response;
use raft_store_core::TxDecision;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_identity::group::{GroupPatch, update};
use woad_identity::text::trimmed;
use woad_identity::user::Label;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::plain;
use woad_ui::input::{Input, Typed};
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;
use woad_ui::written::Written;

use super::{About, undone_by};

const LABELS: &str = "lines-labels";
const WAS: &str = "was-lines-labels";

/// Formats a label as `[PREFIX/]NAME[=VALUE]`.
pub(super) fn written(label: &Label) -> String {
    let prefix = if label.prefix.is_empty() { String::new() } else { format!("{}/", label.prefix) };
    let value = if label.value.is_empty() { String::new() } else { format!("={}", label.value) };
    format!("{prefix}{}{value}", label.name)
}

fn read(text: &str) -> Vec<Label> {
    let label = |line: &str| {
        let (key, value) = line.split_once('=').unwrap_or((line, ""));
        let (prefix, name) = key.rsplit_once('/').unwrap_or(("", key));
        Label { prefix: trimmed(prefix).to_owned(), name: trimmed(name).to_owned(), value: trimmed(value).to_owned() }
    };
    text.lines().map(trimmed).filter(|line| !line.is_empty()).map(label).collect()
}

fn text(labels: &[Label]) -> String {
    labels.iter().map(written).collect::<Vec<_>>().join("\n")
}

/// The reason the labels were not updated.
enum Refused {
    /// Another user has saved these labels in the meantime.
    Clash(String),
    /// A label is invalid or appears twice.
    Invalid,
}

async fn draw(visitor: &Visitor, about: &About, refused: Option<Refused>) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let mut labels = Input {
        typed: Typed::Lines,
        hint: lang.text("group-page-labels-hint"),
        max: 10_000,
        ..Input::stored(LABELS, lang.text("group-page-labels"), &text(&about.row.labels))
    }
    .typed_in(visitor.form());
    let faults = match refused {
        None => Faults::none(),
        Some(Refused::Clash(theirs)) => {
            labels.was = Some(theirs.clone());
            Faults::one(LABELS, lang.with("field-clash", "theirs", theirs.replace('\n', ", ")))
        }
        Some(Refused::Invalid) => Faults::one(LABELS, lang.text("group-page-no-label")),
    };
    let question = Question {
        title: lang.with("group-page-labels-title", "group", about.row.name.as_str()),
        words: vec![plain(&lang.text("group-page-labels-words"))],
        inputs: vec![labels],
        faults,
        submit: lang.text("group-page-save"),
        action: format!("{}/labels", about.href()),
        back: about.href(),
        ..Question::default()
    };
    visitor.ask(about.here, question).await
}

/// `GET /groups/{id}/labels`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let about = About::open(&visitor, |_| Right::Administer).await?;
    draw(&visitor, &about, None).await
}

/// `POST /groups/{id}/labels`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let about = About::open(&visitor, |_| Right::Administer).await?;
    if visitor.only_shows() {
        return draw(&visitor, &about, None).await;
    }
    let done = visitor.transact(|tx| {
        let refuse = |why| Ok(TxDecision::NoWrite(Err(why)));
        let Some(group) = visitor.see(tx, Right::Administer)?.group(about.id)? else {
            return refuse(Refused::Invalid);
        };
        let old = text(&group.row.labels);
        let new = match Written::of(visitor.form(), LABELS, &old) {
            Written::Same => return Ok(TxDecision::NoWrite(Ok(None))),
            Written::Clash(theirs) => return refuse(Refused::Clash(theirs)),
            Written::New(new) => new,
        };
        let patch = GroupPatch { labels: Some(read(&new)), ..GroupPatch::default() };
        let done = update(tx, visitor.realm(), about.id, &patch, None, &visitor.caller)?;
        Ok(done.map(|done| match done {
            Ok(group) => Ok(Some((old, text(&group.row.labels)))),
            Err(_) => Err(Refused::Invalid),
        }))
    });
    let outcome = Outcome::good(visitor.lang().text("group-page-saved"));
    match done.await? {
        Ok(None) => visitor.tell(&about.href(), outcome).await,
        Ok(Some((old, new))) => {
            let action = format!("{}/labels", about.href());
            visitor.tell(&about.href(), undone_by(outcome, &action, &[(LABELS, &old), (WAS, &new)])).await
        }
        Err(refused) => draw(&visitor, &about, Some(refused)).await,
    }
}
