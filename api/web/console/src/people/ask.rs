//! The confirmation page for a bulk action: which users it affects, how many, and how.

use askama::filters::Safe;
use axum::response::Response;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::{fill, isolated, plain};
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::act::Kind;
use super::several::{Back, Found, NAMED, Whom};

/// The content of a confirmation page.
pub(super) struct Asked {
    pub(super) kind: Kind,
    pub(super) whom: Whom,
    pub(super) back: Back,
    pub(super) found: Found,
    /// The last user already processed.
    pub(super) after: Option<UserId>,
    /// The value of [`Act::about`](super::act::Act::about); `None` if the page asks for it.
    pub(super) about: Option<String>,
    pub(super) inputs: Vec<Input>,
    pub(super) faults: Faults,
    /// The outcome messages for the users already processed.
    pub(super) done: Vec<String>,
}

/// Returns whether an action needs confirmation even though it can be undone and needs no further input.
pub(super) const fn is_needed(kind: Kind, people: usize) -> bool {
    match kind {
        Kind::LetIn | Kind::Leave => people > 1,
        Kind::Suspend | Kind::Join | Kind::End => true,
    }
}

/// Formats a message about users: with the name for one user, otherwise with `$count` and `$number`.
pub(super) fn about(lang: Lang, (one, several): (&str, &str), names: &[String], count: usize) -> String {
    if let ([name], 1) = (names, count) {
        return lang.with(one, "name", name.as_str());
    }
    lang.counted(several, count)
}

const fn title(kind: Kind) -> (&'static str, &'static str) {
    match kind {
        Kind::Suspend => ("people-ask-suspend-one", "people-ask-suspend"),
        Kind::LetIn => ("people-ask-let-in-one", "people-ask-let-in"),
        Kind::Join => ("people-ask-join-one", "people-ask-join"),
        Kind::Leave => ("people-ask-leave-one", "people-ask-leave"),
        Kind::End => ("people-ask-end-one", "people-ask-end"),
    }
}

/// Returns the message key for an action's button.
pub(super) const fn name(kind: Kind) -> &'static str {
    match kind {
        Kind::Suspend => "people-suspend",
        Kind::LetIn => "people-let-in",
        Kind::Join => "people-join",
        Kind::Leave => "people-leave",
        Kind::End => "people-end",
    }
}

/// Describes the affected users, by name or by the list's filter.
fn who(lang: Lang, asked: &Asked) -> Option<Safe<String>> {
    let Found { ids, names } = &asked.found;
    match &asked.whom {
        _ if ids.len() == 1 => None,
        Whom::All(filter) => Some(plain(&lang.with("people-ask-all", "people", filter.count(lang, Some(ids.len()))))),
        Whom::These(_) if ids.len() > NAMED => None,
        Whom::These(_) => {
            let names: Vec<String> = names.iter().map(|name| isolated(name)).collect();
            Some(fill(lang, "people-ask-these", &[("names", names.join(", "))]))
        }
    }
}

/// Describes the action's effects on the users.
async fn meaning(visitor: &Visitor, asked: &Asked) -> Result<Vec<String>, PageError> {
    let lang = visitor.lang();
    let one = match asked.found.ids.as_slice() {
        [id] => Some(UserId(*id)),
        _ => None,
    };
    Ok(match (asked.kind, one) {
        (Kind::Suspend, Some(id)) => {
            let counts = visitor.read(|view| {
                // Help desk staff may lack the permission to see a user's sessions and clients.
                if !visitor.has(view, Right::ReadOwned(id))? {
                    return Ok(None);
                }
                let seen = visitor.see(view, Right::ReadOwned(id))?;
                Ok(Some((seen.sessions(id)?.len(), seen.accesses(id)?.clients.len())))
            });
            let Some((sessions, applications)) = counts.await? else {
                return Ok(vec![lang.text("people-ask-suspended")]);
            };
            let counted = [("people-ask-sessions", sessions), ("people-ask-applications", applications)];
            let mut all = vec![lang.text("people-ask-suspended-one")];
            all.extend(
                counted.into_iter().filter(|(_, count)| *count > 0).map(|(key, count)| lang.with(key, "count", count)),
            );
            all
        }
        (Kind::Suspend, None) => vec![lang.text("people-ask-suspended")],
        (Kind::LetIn, _) => vec![lang.text("people-ask-let-in-means")],
        (Kind::End, _) => vec![lang.text("people-ask-end-means")],
        (Kind::Join | Kind::Leave, _) => Vec::new(),
    })
}

/// Renders the confirmation page.
pub(super) async fn ask(visitor: &Visitor, asked: Asked) -> Result<Response, PageError> {
    let (lang, count) = (visitor.lang(), asked.found.ids.len());
    let mut words: Vec<Safe<String>> = asked.done.iter().map(|line| plain(line)).collect();
    if !asked.done.is_empty() {
        words.push(plain(&lang.text("people-ask-left")));
    } else if visitor.form().has("sure") && asked.faults.is_empty() {
        words.push(plain(&lang.text("people-ask-changed")));
    }
    words.extend(who(lang, &asked));
    words.extend(meaning(visitor, &asked).await?.iter().map(|line| plain(line)));
    let mut fields = vec![("act".to_owned(), asked.kind.name().to_owned())];
    fields.extend(asked.whom.fields());
    fields.extend(asked.back.fields());
    fields.extend(asked.after.map(|id| ("from".to_owned(), id.to_string())));
    fields.extend(asked.about.map(|about| ("about".to_owned(), about)).filter(|(_, about)| !about.is_empty()));
    let question = Question {
        title: about(lang, title(asked.kind), &asked.found.names, count),
        words,
        inputs: asked.inputs,
        faults: asked.faults,
        submit: lang.text(name(asked.kind)),
        action: "/people".to_owned(),
        fields,
        sure: asked.found.sure(asked.kind),
        back: asked.back.href(),
    };
    visitor.ask(Place::People, question).await
}
