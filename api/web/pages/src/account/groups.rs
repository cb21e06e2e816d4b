//! `/account/groups`: the groups that a user belongs to or manages, and their requests to join groups.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, View};
use woad_enrolment::group_request::{self, MAX_NOTES, own};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::group_request::GroupRequestState;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::paging::{Paging, places};
use woad_ui::visitor::Visitor;

use super::join::{GROUP, NOTES, alike, ask, withdraw};
use super::leave::leave;
use crate::error::PageError;
use crate::faults::Faults;
use crate::input::{Input, Typed};
use crate::moment::{self, Moment};
use crate::page;
use crate::shell::Shell;

/// The maximum number of requests that the page lists.
const LISTED: usize = 20;

#[derive(Template)]
#[template(path = "own_groups.html")]
struct GroupsTemplate {
    shell: Shell,
    faults: Faults,
    csrf: String,
    by: String,
    groups: Vec<GroupLine>,
    /// Whether any of the memberships expires.
    ending: bool,
    paging: Paging,
    group: Input,
    notes: Input,
    /// Suggestions of groups whose names contain the entered text, as pairs of link and full name.
    alike: Vec<(String, String)>,
    requests: Vec<RequestLine>,
}

/// A group that the user belongs to or manages.
struct GroupLine {
    id: String,
    /// The full path, such as `a/b/c`.
    full_name: String,
    /// The last day of the membership, if it expires. An expiry at midnight is shown as the day before.
    until: Option<Moment>,
    is_member: bool,
    is_manager: bool,
}

/// A request to join a group, as the page shows it.
struct RequestLine {
    id: String,
    group: String,
    since: Moment,
    /// The request's localised status.
    state: String,
    waits: bool,
}

/// Lists the user's groups, with those they manage first.
fn groups(visitor: &Visitor, view: &View<'_>) -> Result<Vec<GroupLine>, Abort> {
    let (lang, id) = (visitor.lang(), visitor.id());
    let seen = visitor.see(view, Right::ActFor(id))?;
    let managed: BTreeSet<GroupId> = seen.managed_by(id)?.into_iter().collect();
    let mut all = BTreeMap::new();
    for group in seen.groups_of(id)? {
        let until = (group.ends_ms != 0).then(|| moment::day(lang, group.ends_ms.saturating_sub(1)));
        all.insert(group.id, (group.full_name, until, true));
    }
    for group in managed.iter().filter(|group| !all.contains_key(*group)).copied().collect::<Vec<_>>() {
        if let Some(full_name) = seen.full_name(group)? {
            all.insert(group, (full_name, None, false));
        }
    }
    let line = |(id, (full_name, until, is_member)): (GroupId, (String, Option<Moment>, bool))| GroupLine {
        is_manager: managed.contains(&id),
        id: id.to_string(),
        full_name,
        until,
        is_member,
    };
    let mut lines: Vec<GroupLine> = all.into_iter().map(line).collect();
    lines.sort_by(|one, other| (!one.is_manager, &one.full_name).cmp(&(!other.is_manager, &other.full_name)));
    Ok(lines)
}

pub(super) async fn draw(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let template = visitor.read(|view| template(visitor, view, &faults)).await?;
    let status = if faults.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let shell = Shell { failed: status.is_client_error(), ..template.shell };
    Ok(page::show_console(status, &GroupsTemplate { shell, faults, ..template }))
}

fn template(visitor: &Visitor, view: &View<'_>, faults: &Faults) -> Result<GroupsTemplate, Abort> {
    let (lang, call) = (visitor.lang(), &visitor.visit.call);
    let sent = |name: &str| call.form.get(name).or_else(|| call.query.get(name)).unwrap_or_default().to_owned();
    let request = |one: group_request::Shown| RequestLine {
        id: one.id.to_string(),
        group: one.group_name,
        since: moment::day(lang, one.row.created_ms),
        state: match one.state {
            GroupRequestState::Pending => lang.text("groups-pending"),
            GroupRequestState::Approved => lang.text("groups-approved"),
            GroupRequestState::Refused => lang.with("groups-refused", "reason", one.row.reason),
        },
        waits: one.state == GroupRequestState::Pending,
    };
    let groups = groups(visitor, view)?;
    let places = places(call);
    let shell = visitor.shell(view, Place::OwnGroups)?;
    let done = match call.query.get("done") {
        Some("asked") => Some("groups-done-asked"),
        Some("withdrawn") => Some("groups-done-withdrawn"),
        _ => None,
    };
    let requests = own(view, visitor.realm(), visitor.id(), &visitor.caller)?;
    Ok(GroupsTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        shell: Shell { outcome: shell.outcome.or_else(|| done.map(|key| Outcome::good(lang.text(key)))), ..shell },
        faults: Faults::none(),
        ending: groups.iter().any(|group| group.until.is_some()),
        paging: Paging::new(lang, call, groups.len()),
        groups: groups.into_iter().skip(places.start).take(places.len()).collect(),
        alike: if faults.has(GROUP) { alike(visitor, view, &sent(GROUP))? } else { Vec::new() },
        group: Input {
            value: sent(GROUP),
            hint: lang.text("groups-group-hint"),
            max: 512,
            ..Input::line(GROUP, lang.text("groups-group"), "off")
        },
        notes: Input {
            value: sent(NOTES),
            typed: Typed::Lines,
            hint: lang.text("groups-notes-hint"),
            max: MAX_NOTES,
            ..Input::line(NOTES, lang.text("groups-notes"), "off")
        },
        requests: requests.into_iter().take(LISTED).map(request).collect(),
    })
}

/// Handles `GET /account/groups`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, Faults::none()).await
}

/// Handles `POST /account/groups`: requests to join a group, withdraws a request, or leaves a group.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw(&visitor, Faults::none()).await;
    }
    if let Some(id) = visitor.form().get("leave") {
        return leave(&visitor, id).await;
    }
    if let Some(id) = visitor.form().get("withdraw") {
        return withdraw(&visitor, id).await;
    }
    match ask(&visitor).await? {
        Ok(()) => Ok(page::see_other("/account/groups?done=asked")),
        Err(faults) => draw(&visitor, faults).await,
    }
}
