//! `GET /people/{id}`.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Stored, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_identity::obstacle::{self, Obstacle};
use woad_identity::session::Amr;
use woad_identity::user::Users;
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::moment;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

use super::section::{Button, Section};
use super::{account, groups, href, may, name, open, signing_in};
use crate::people::act::Kind;

#[derive(Template)]
#[template(path = "person.html")]
struct PersonTemplate {
    shell: Shell,
    csrf: String,
    name: String,
    /// The reason the user cannot sign in, and a button that resolves it.
    notice: Option<(String, Option<Button>)>,
    facts: Vec<(String, String)>,
    /// The URL for editing the user's profile.
    edit: Option<String>,
    sections: Vec<Section>,
    more: Vec<Button>,
    history: Option<String>,
}

/// Describes the access blocker that keeps a user from signing in, if there is one.
fn notice(
    visitor: &Visitor,
    view: &View<'_>,
    person: &Stored<Users>,
) -> Result<Option<(String, Option<Button>)>, Abort> {
    let (lang, id) = (visitor.lang(), person.key.1);
    let day = |ms: u64| moment::day(lang, ms).words;
    Ok(match obstacle::after(view, person, &[Amr::Password, Amr::OneTimePassword])? {
        None | Some(Obstacle::FactorNotShown) => None,
        Some(Obstacle::FactorMissing) => Some((lang.text("person-needs-factor"), None)),
        Some(Obstacle::Suspended) if person.row.managed.as_ref().is_some_and(|managed| managed.suspended) => {
            Some((lang.with("idm-suspended-there", "day", day(person.row.status_changed_ms)), None))
        }
        Some(Obstacle::Suspended) => {
            let words = lang.with("person-suspended", "day", day(person.row.status_changed_ms));
            let back = may(visitor, view, Right::ChangePerson(id))?;
            let back = back.then(|| Button::act(lang.text("people-let-in"), id, Kind::LetIn, ""));
            Some((words, back))
        }
        Some(Obstacle::Ended) => {
            Some((lang.with("person-ended", "day", day(person.row.end_time_ms.saturating_sub(1))), None))
        }
        Some(Obstacle::Unconfirmed) => Some((lang.text("idm-unconfirmed"), None)),
        Some(Obstacle::TemporaryPassword) => Some((lang.text("person-temporary-password"), None)),
        Some(Obstacle::RulesUnsigned) => Some((lang.text("person-has-to-sign"), None)),
        Some(Obstacle::ProfileIncomplete) => Some((lang.text("person-incomplete"), None)),
    })
}

/// Returns the profile fields to show, as labels and values.
fn facts(visitor: &Visitor, person: &Stored<Users>, reads: bool) -> Vec<(String, String)> {
    let (lang, row) = (visitor.lang(), &person.row);
    let mut all = vec![("account-user-name", row.user_name.clone())];
    if reads {
        all.extend(row.emails.iter().map(|email| ("account-email", email.value.clone())));
        all.extend(row.managed.as_ref().map(|managed| ("idm-one", managed.manager.clone())));
        all.push(("field-affiliation", row.affiliation.clone()));
        all.push(("field-phone", row.phones.first().map(|phone| phone.value.clone()).unwrap_or_default()));
        all.push(("account-since", moment::day(lang, row.created_ms).words));
    }
    all.into_iter().filter(|(_, value)| !value.is_empty()).map(|(key, value)| (lang.text(key), value)).collect()
}

fn template(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<PersonTemplate, Abort> {
    let (lang, shell, id) = (visitor.lang(), visitor.shell(view, Place::People)?, person.key.1);
    let reads = visitor.has(view, Right::ReadPeople)?;
    let mut sections = vec![groups::groups(visitor, view, person)?];
    let (mut more, mut seen) = (Vec::new(), None);
    // Group managers select users by name and may see nothing else about them.
    if reads {
        let mut identities = signing_in::identities(visitor, view, person)?;
        identities.lines.extend(signing_in::sessions(visitor, view, person)?);
        sections.extend([identities, signing_in::applications(visitor, view, person)?]);
        sections.push(groups::roles(visitor, view, person)?);
        sections.extend(account::notes(visitor, view, person)?);
        let rules = account::rules(visitor, view, person)?;
        sections.push(account::account(visitor, view, person, rules)?);
        more = account::more(visitor, view, person)?;
        seen = notice(visitor, view, person)?;
    }
    Ok(PersonTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        shell,
        name: name(person),
        notice: seen,
        facts: facts(visitor, person, reads),
        edit: may(visitor, view, Right::ChangePerson(id))?.then(|| format!("{}/profile", href(id))),
        sections: sections
            .into_iter()
            .filter(|section| !section.is_empty())
            .map(|section| section.fold(lang))
            .collect(),
        more,
        history: visitor.has(view, Right::ReadHistory)?.then(|| format!("/history?person={id}")),
    })
}

/// Renders a user's page.
pub(in crate::people) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let person = open(&visitor).await?;
    let template = visitor.read(|view| template(&visitor, view, &person)).await?;
    Ok(page::show_console(StatusCode::OK, &template))
}
