//! `/requests/groups/{group}`: lists memberships that expire soon, and extends them.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, View};
use woad_enrolment::ending_membership::{ExtendError, endings, extend};
use woad_enrolment::group_request::called;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::text::trimmed;
use woad_identity::{GroupId, UserId};
use woad_ui::last_day::end_of;
use woad_ui::menu::Place;
use woad_ui::visitor::Visitor;

use crate::requests::tabs::tabs;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::moment::{self, Moment};
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::visit::Visit;

/// The number of members on a page. Those who expire first are listed first, so each extension makes room for the next
/// member.
const LISTED: usize = woad_ui::paging::MOST_BOXES;
/// The prefix of the checkbox names; the user's ID follows.
const PERSON: &str = "person-";
const ENDS: &str = "ends";

#[derive(Template)]
#[template(path = "group_ends.html")]
struct EndsTemplate {
    shell: Shell,
    tabs: Vec<(String, String, bool)>,
    csrf: String,
    by: String,
    group: String,
    group_name: String,
    notice: Option<String>,
    refusal: Option<String>,
    faults: Faults,
    count: String,
    lines: Vec<EndLine>,
    /// Whether there are more members than the page shows.
    more: bool,
    ends: Input,
}

/// An expiring membership, as the page shows it.
struct EndLine {
    id: String,
    name: String,
    user_name: String,
    /// The last day of the membership.
    until: Moment,
    ticked: bool,
}

#[derive(Default)]
struct Said {
    status: StatusCode,
    notice: Option<String>,
    refusal: Option<String>,
    faults: Faults,
}

fn group(visit: &Visit) -> Result<GroupId, PageError> {
    let text = visit.call.path.first().map(String::as_str).unwrap_or_default();
    GroupId::parse(text).map_err(|_| visit.fail(PageFault::NotFound))
}

async fn draw(visitor: &Visitor, group: GroupId, said: Said) -> Result<Response, PageError> {
    let template = visitor.read(|view| template(visitor, view, group)).await?;
    let template = template.ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
    let Said { status, notice, refusal, faults } = said;
    let shell = Shell { failed: status.is_client_error(), ..template.shell };
    Ok(page::show_console(status, &EndsTemplate { shell, notice, refusal, faults, ..template }))
}

fn template(visitor: &Visitor, view: &View<'_>, group: GroupId) -> Result<Option<EndsTemplate>, Abort> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let Some(found) = endings(view, visitor.realm(), group, LISTED, &visitor.caller)? else { return Ok(None) };
    let lines = found.members.into_iter().map(|(ends_ms, person)| EndLine {
        id: person.key.1.to_string(),
        name: called(&person.row),
        // An expiry at midnight is shown as the day before.
        until: moment::day(lang, ends_ms.saturating_sub(1)),
        ticked: form.has(&format!("{PERSON}{}", person.key.1)),
        user_name: person.row.user_name,
    });
    let shell = visitor.shell(view, Place::Requests)?;
    Ok(Some(EndsTemplate {
        tabs: tabs(visitor, view, None)?,
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        shell,
        group: group.to_string(),
        group_name: found.group_name,
        notice: None,
        refusal: None,
        faults: Faults::none(),
        count: lang.with("group-ends-count", "count", found.count),
        lines: lines.collect(),
        more: found.count > LISTED,
        ends: Input {
            value: form.get(ENDS).unwrap_or_default().to_owned(),
            hint: lang.text("group-requests-ends-hint"),
            required: false,
            max: 20,
            ..Input::line(ENDS, lang.text("group-ends-new"), "off")
        },
    }))
}

/// Handles `GET /requests/groups/{group}`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let notice = (!visitor.asked("done").is_empty()).then(|| visitor.lang().text("group-ends-done"));
    draw(&visitor, group(&visitor.visit)?, Said { notice, ..Said::default() }).await
}

/// Handles `POST /requests/groups/{group}`. Each membership is extended separately, so that one failure does not block
/// the others.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, form, group) = (visitor.lang(), visitor.form(), group(&visitor.visit)?);
    if visitor.only_shows() {
        return draw(&visitor, group, Said::default()).await;
    }
    let chosen = form.parameters().iter().filter_map(|(name, _)| UserId::parse(name.strip_prefix(PERSON)?).ok());
    let chosen: Vec<UserId> = chosen.take(LISTED).collect();
    let wrong = Said { status: StatusCode::BAD_REQUEST, ..Said::default() };
    if chosen.is_empty() {
        let refusal = Some(lang.text("requests-none-chosen"));
        return draw(&visitor, group, Said { refusal, ..wrong }).await;
    }
    let ends_ms = match trimmed(form.get(ENDS).unwrap_or_default()) {
        "" => Some(0),
        day => end_of(day),
    };
    let Some(ends_ms) = ends_ms else {
        let faults = Faults::one(ENDS, lang.text("group-requests-no-day"));
        return draw(&visitor, group, Said { faults, ..wrong }).await;
    };
    let (realm, caller, mut refused) = (visitor.realm(), &visitor.caller, None);
    for person in chosen {
        let done = visitor.transact(|tx| extend(tx, realm, (person, group), ends_ms, caller)).await?;
        if let Err(error) = done {
            refused = Some(error);
        }
    }
    let key = match refused {
        None => return Ok(page::see_other(&format!("/requests/groups/{group}?done=extended"))),
        Some(ExtendError::Above) => "group-ends-above",
        Some(ExtendError::NotLater | ExtendError::Member(_)) => "group-ends-not-later",
        Some(ExtendError::NoMember) => "group-ends-left",
    };
    draw(&visitor, group, Said { faults: Faults::one(ENDS, lang.text(key)), ..wrong }).await
}
