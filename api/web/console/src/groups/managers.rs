//! `/groups/{id}/managers`: adds and removes group managers.

use axum::response::Response;
use raft_store_core::{Abort, Read, TxDecision};
use woad_enrolment::group_request::called;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::access::Right;
use woad_identity::role::{self, Holder, Role, RoleError};
use woad_identity::text::trimmed;
use woad_identity::{GroupId, UserId};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::plain;
use woad_ui::input::Input;
use woad_ui::moment::{self, Moment};
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::whom::{self, Whom};
use super::{About, undone_by};

/// The form field for a name or an email address.
const WHO: &str = "who";
/// The form field that selects one user among several candidates.
const PERSON: &str = "who-id";
/// The form field with the role holder, in the format of [`written`].
const HOLDER: &str = "holder";
/// The form field with the role's expiry, as cluster time in ms.
const ENDS: &str = "ends-ms";

/// A group manager, as shown on the group's page.
pub(super) struct Manager {
    pub(super) name: String,
    /// The last day of the role, if it expires.
    pub(super) until: Option<Moment>,
    /// The holder's value for the form that revokes the role.
    pub(super) holder: String,
}

/// Formats a user or group as a form value.
fn written(holder: Holder) -> String {
    match holder {
        Holder::Person(_) => format!("person:{holder}"),
        Holder::Group(_) => format!("group:{holder}"),
    }
}

fn read(text: &str) -> Option<Holder> {
    match text.split_once(':')? {
        ("person", id) => UserId::parse(id).ok().map(Holder::Person),
        ("group", id) => GroupId::parse(id).ok().map(Holder::Group),
        _ => None,
    }
}

/// Returns a holder's display name; for a group, a phrase for all of its members. Returns `None` if the holder was
/// deleted.
fn name(visitor: &Visitor, view: &impl Read, holder: Holder) -> Result<Option<String>, Abort> {
    let seen = visitor.see(view, Right::ReadGroups)?;
    Ok(match holder {
        Holder::Person(id) => seen.user(id)?.map(|user| called(&user.row)),
        Holder::Group(id) => {
            seen.full_name(id)?.map(|group| visitor.lang().with("group-page-everybody-in", "group", group))
        }
    })
}

/// Lists a group's managers, sorted by name.
pub(super) fn managers(visitor: &Visitor, view: &impl Read, group: GroupId) -> Result<Vec<Manager>, Abort> {
    let seen = visitor.see(view, Right::ReadGroup(group))?;
    let mut all: Vec<(Holder, u64)> =
        seen.managers(group)?.into_iter().map(|one| (Holder::Person(one.key.2), 0)).collect();
    all.extend(seen.given_managers(group)?.into_iter().map(|one| (one.key.1, one.row.ends_ms)));
    let mut managers = Vec::with_capacity(all.len());
    for (holder, ends_ms) in all {
        let until = (ends_ms != 0).then(|| moment::day(visitor.lang(), ends_ms - 1));
        managers.extend(name(visitor, view, holder)?.map(|name| Manager { name, until, holder: written(holder) }));
    }
    managers.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(managers)
}

async fn draw(visitor: &Visitor, about: &About, choice: Option<Input>, faults: Faults) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let who = Input {
        hint: lang.text("group-page-manager-hint"),
        ..Input::line(WHO, lang.text("group-page-manager-who"), "off")
    };
    let question = Question {
        title: lang.with("group-page-manager-title", "group", about.row.name.as_str()),
        words: vec![plain(&lang.text("group-page-manager-words"))],
        inputs: [who.typed_in(visitor.form())].into_iter().chain(choice).collect(),
        faults,
        submit: lang.text("group-page-manager-submit"),
        action: format!("{}/managers", about.href()),
        back: about.href(),
        ..Question::default()
    };
    visitor.ask(about.here, question).await
}

/// `GET /groups/{id}/managers`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let about = About::open(&visitor, |_| Right::Administer).await?;
    draw(&visitor, &about, None, Faults::none()).await
}

/// Resolves the submitted manager. The inner `Err` is the form page, shown again if the name is unknown or ambiguous.
async fn chosen(visitor: &Visitor, about: &About) -> Result<Result<Holder, Response>, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    if let Some(holder) = form.get(HOLDER).and_then(read) {
        return Ok(Ok(holder));
    }
    if let Some(person) = form.get(PERSON).and_then(|id| UserId::parse(id).ok()) {
        return Ok(Ok(Holder::Person(person)));
    }
    let text = trimmed(form.get(WHO).unwrap_or_default());
    let whom = visitor.lists(Right::FindPeople, |seen, lists| whom::look(seen, lists, text)).await?;
    let (choice, faults) = match whom {
        Whom::One(person) => return Ok(Ok(Holder::Person(person))),
        Whom::Several(people) => {
            let question = whom::question(lang, PERSON, text, &people);
            let faults = Faults::one(PERSON, question.label.clone());
            (Some(question), faults)
        }
        Whom::Nobody => (None, Faults::one(WHO, lang.with("group-page-add-unknown", "names", text))),
    };
    draw(visitor, about, choice, faults).await.map(Err)
}

fn refusal(lang: Lang, error: RoleError, name: &str) -> String {
    match error {
        RoleError::TooManyOfHolder
        | RoleError::TooManyOfGroups
        | RoleError::TooManyOverGroup
        | RoleError::Manager(_) => lang.text("group-page-manager-many"),
        RoleError::OwnRole => lang.text("refused-own-role"),
        RoleError::TooEarly => lang.text("groups-too-early"),
        RoleError::ForEver => lang.with("group-page-manager-is", "name", name),
        RoleError::NotHeld | RoleError::ByGroup(_) => lang.with("group-page-manager-is-not", "name", name),
        RoleError::Ended | RoleError::NoSuchUser | RoleError::NoSuchGroup | RoleError::Status(_) => {
            lang.with("group-page-manager-gone", "name", name)
        }
    }
}

/// `POST /groups/{id}/managers`: adds a manager, or removes one with `act=remove`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let about = About::open(&visitor, |_| Right::Administer).await?;
    if visitor.only_shows() {
        return draw(&visitor, &about, None, Faults::none()).await;
    }
    let holder = match chosen(&visitor, &about).await? {
        Ok(holder) => holder,
        Err(page) => return Ok(page),
    };
    let (lang, form) = (visitor.lang(), visitor.form());
    let name = visitor.read(|view| name(&visitor, view, holder)).await?;
    let name = name.ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
    let (realm, caller, role) = (visitor.realm(), &visitor.caller, Role::Manager(about.id));
    let is_end = form.get("act") == Some("remove");
    let ends_ms = form.get(ENDS).and_then(|ends| ends.parse().ok());
    let done = visitor.transact(|tx| {
        // Read the current expiry, which undo needs.
        let given = visitor.see(tx, Right::Administer)?.given_managers(about.id)?;
        let ended_ms = given.iter().find(|one| one.key.1 == holder).map_or(0, |one| one.row.ends_ms);
        let decided = if is_end {
            role::withdraw(tx, realm, role, holder, caller)?
        } else {
            role::grant(tx, realm, role, holder, ends_ms, caller)?
        };
        let is_new = matches!(decided, TxDecision::Commit(_));
        Ok(decided.map(|done| done.map(|()| (ended_ms, is_new))))
    });
    let (ended_ms, is_new) = match done.await? {
        Ok(done) => done,
        Err(error) => return visitor.tell(&about.href(), Outcome::bad(refusal(lang, error, &name))).await,
    };
    let (holder, ended) = (written(holder), if ended_ms == 0 { String::new() } else { ended_ms.to_string() });
    let action = format!("{}/managers", about.href());
    let outcome = if is_end {
        let words = lang.with("group-page-manager-removed", "name", name);
        undone_by(Outcome::good(words), &action, &[(HOLDER, &holder), (ENDS, &ended)])
    } else if is_new {
        let words = lang.with("group-page-manager-added", "name", name);
        undone_by(Outcome::good(words), &action, &[(HOLDER, &holder), ("act", "remove")])
    } else {
        Outcome::good(lang.with("group-page-manager-is", "name", name))
    };
    visitor.tell(&about.href(), outcome).await
}
