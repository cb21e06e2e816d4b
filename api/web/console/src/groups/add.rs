//! `/groups/{id}/add`: adds one user, or a list of users, to a group.

use std::collections::BTreeSet;

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_identity::text::{one_line, trimmed};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::plain;
use woad_ui::input::{Input, Typed};
use woad_ui::last_day::end_of;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::About;
use super::act::{Act, ENDS, each};
use super::whom::{self, Whom};

/// The form field with names and email addresses, one per line.
const PEOPLE: &str = "lines-people";
/// The prefix of the fields that select one user among several candidates.
const WHO: &str = "who-";
/// The maximum number of users added at once.
const MOST: usize = 100;
/// The maximum number of ambiguous names presented at once.
const QUESTIONS: usize = 10;
/// The maximum number of characters of an input line repeated in a message.
const REPEATED: usize = 60;

/// Splits a text into names: one per line, or several email addresses separated by commas, as email clients write them.
fn names(text: &str) -> Vec<&str> {
    let lines = text.lines().flat_map(|line| {
        let is_list = line.matches('@').count() > 1;
        line.split(move |c| c == ';' || (is_list && c == ','))
    });
    lines.map(trimmed).filter(|name| !name.is_empty()).collect()
}

/// The users that the form identifies, and the names that remain unresolved.
#[derive(Default)]
struct Meant {
    people: BTreeSet<UserId>,
    /// The inputs for choosing among candidates for ambiguous names.
    questions: Vec<Input>,
    unknown: Vec<String>,
}

async fn meant(visitor: &Visitor, names: &[&str]) -> Result<Meant, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let chosen = form.parameters().iter().filter(|(name, _)| name.starts_with(WHO));
    let chosen: BTreeSet<UserId> = chosen.filter_map(|(_, id)| UserId::parse(id).ok()).collect();
    let meant = visitor.lists(Right::FindPeople, |seen, lists| {
        let mut meant = Meant::default();
        for name in names {
            match whom::look(seen, lists, name)? {
                Whom::One(person) => drop(meant.people.insert(person)),
                Whom::Several(people) => {
                    let answer = people.iter().map(|person| person.key.1).find(|person| chosen.contains(person));
                    if let Some(person) = answer {
                        meant.people.insert(person);
                    } else if meant.questions.len() < QUESTIONS {
                        let id = format!("{WHO}{}", meant.questions.len() + 1);
                        meant.questions.push(whom::question(lang, &id, &one_line(name, REPEATED), &people));
                    }
                }
                Whom::Nobody => meant.unknown.push(one_line(name, REPEATED)),
            }
        }
        Ok(meant)
    });
    meant.await
}

async fn draw(visitor: &Visitor, about: &About, questions: Vec<Input>, faults: Faults) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let people = Input {
        typed: Typed::Lines,
        hint: lang.text("group-page-add-hint"),
        max: 20_000,
        ..Input::line(PEOPLE, lang.text("group-page-add-who"), "off")
    };
    let ends = Input {
        hint: lang.text("group-requests-ends-hint"),
        required: false,
        max: 20,
        ..Input::line(ENDS, lang.text("group-requests-ends"), "off")
    };
    let above = about.full_name.rsplit_once('/').map(|(above, _)| lang.with("group-page-add-above", "group", above));
    let question = Question {
        title: lang.with("group-page-add-title", "group", about.row.name.as_str()),
        words: above.iter().map(|words| plain(words)).collect(),
        inputs: [people.typed_in(form)].into_iter().chain(questions).chain([ends.typed_in(form)]).collect(),
        faults,
        submit: lang.text("group-page-add-submit"),
        action: format!("{}/add", about.href()),
        back: about.href(),
        ..Question::default()
    };
    visitor.ask(about.here, question).await
}

/// `GET /groups/{id}/add`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let about = About::open(&visitor, Right::ManageGroup).await?;
    draw(&visitor, &about, Vec::new(), Faults::none()).await
}

/// `POST /groups/{id}/add`. No user is added until every name is resolved.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let about = About::open(&visitor, Right::ManageGroup).await?;
    if visitor.only_shows() {
        return draw(&visitor, &about, Vec::new(), Faults::none()).await;
    }
    let (lang, form) = (visitor.lang(), visitor.form());
    let names = names(form.get(PEOPLE).unwrap_or_default());
    let mut faults = Faults::none();
    if names.is_empty() {
        faults.add(PEOPLE, lang.text("group-page-add-nobody"));
    }
    if names.len() > MOST {
        faults.add(PEOPLE, lang.with("group-page-add-many", "count", MOST));
    }
    let ends_ms = match trimmed(form.get(ENDS).unwrap_or_default()) {
        "" => None,
        day => {
            let ends_ms = end_of(day);
            if ends_ms.is_none() {
                faults.add(ENDS, lang.text("group-requests-no-day"));
            }
            ends_ms
        }
    };
    if !faults.is_empty() {
        return draw(&visitor, &about, Vec::new(), faults).await;
    }
    let meant = meant(&visitor, &names).await?;
    if !meant.unknown.is_empty() {
        faults.add(PEOPLE, lang.with("group-page-add-unknown", "names", meant.unknown.join(", ")));
    }
    for question in &meant.questions {
        faults.add(question.id.clone(), question.label.clone());
    }
    if !faults.is_empty() {
        return draw(&visitor, &about, meant.questions, faults).await;
    }
    let people: Vec<UserId> = meant.people.into_iter().collect();
    let done = each(&visitor, &about, &people, Act::Add(ends_ms)).await?;
    let outcome = done.outcome(lang, &about, "group-page-added", "group-page-was-in");
    visitor.tell(&about.href(), outcome).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pasted_list_is_one_a_line_or_addresses_between_commas() {
        assert_eq!(names("mira\r\n Vogt, Ben \n\n"), ["mira", "Vogt, Ben"]);
        assert_eq!(names("Mira <m@x.example>, b@x.example; ada"), ["Mira <m@x.example>", "b@x.example", "ada"]);
    }
}
