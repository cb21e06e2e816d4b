//! `GET /groups/{id}`: shows a group and its members.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Read as _, Stored, View};
use woad_enrolment::group_request::{called, waiting};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::GroupId;
use woad_identity::access::{Right, Seen};
use woad_identity::group::Memberships;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::moment::{self, Moment};
use woad_ui::paging::Paging;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{address, page};

use super::act::{ENDS, PERSON, same_list};
use super::labels::written;
use super::managers::{Manager, managers};
use super::members::{self, Found, SMALL, Wanted};
use super::tree::level_href;
use super::{About, Above, above, href};

/// The maximum number of subgroups listed on the page.
const BELOW: usize = 20;
/// The member list offers a search once it has this many members.
const MANY: usize = 11;

#[derive(Template)]
#[template(path = "group.html")]
struct GroupTemplate {
    shell: Shell,
    csrf: String,
    /// The ID of the signed-in user.
    by: String,
    id: GroupId,
    name: String,
    full_name: String,
    description: String,
    above: Vec<Above>,
    may: May,
    /// The URL and count of pending membership requests, if the caller can decide on any.
    waiting: Option<(String, String)>,
    count: String,
    search: Option<String>,
    /// Whether only memberships that expire soon are shown.
    soon: bool,
    filter: Vec<(String, String, bool)>,
    /// The URL to which the member form is submitted.
    action: String,
    members: Vec<Member>,
    paging: Paging,
    ends: Input,
    managers: Vec<Manager>,
    /// The URL and name of each direct subgroup.
    below: Vec<(String, String)>,
    /// The URL and count of all subgroups, if not all are listed.
    all_below: Option<(String, String)>,
    labels: Vec<String>,
    refusal: Option<String>,
    faults: Faults,
}

impl GroupTemplate {
    fn some_begin(&self) -> bool {
        self.members.iter().any(|member| member.from.is_some())
    }

    fn some_end(&self) -> bool {
        self.members.iter().any(|member| member.until.is_some())
    }
}

/// The caller's permissions on the group.
#[derive(Clone, Copy, Debug)]
struct May {
    /// May change the members and description, and create subgroups.
    manage: bool,
    /// May rename and move the group.
    place: bool,
    /// May change the managers and labels.
    administer: bool,
}

/// A row of the member list.
struct Member {
    id: String,
    name: String,
    user_name: String,
    /// The first day of membership, if it is in the future.
    from: Option<Moment>,
    /// The last day of membership.
    until: Option<Moment>,
    ticked: bool,
}

/// The errors to show on the page after a rejected form.
#[derive(Default)]
pub(super) struct Said {
    refusal: Option<String>,
    faults: Faults,
}

impl Said {
    pub(super) fn refusal(words: String) -> Self {
        Self { refusal: Some(words), ..Self::default() }
    }

    pub(super) fn fault(field: &'static str, words: String) -> Self {
        Self { faults: Faults::one(field, words), ..Self::default() }
    }
}

/// The data read from the in-memory lists.
struct Listed {
    found: Found,
    members: Vec<Member>,
    below: Vec<(String, String)>,
    /// The number of direct subgroups.
    all_below: usize,
}

fn member(
    visitor: &Visitor,
    seen: Seen<'_, View<'_>>,
    now: u64,
    one: &Stored<Memberships>,
) -> Result<Option<Member>, Abort> {
    let (lang, id) = (visitor.lang(), one.key.1);
    let Some(user) = seen.user(id)?.map(|user| user.row) else { return Ok(None) };
    Ok(Some(Member {
        name: called(&user),
        user_name: user.user_name,
        from: (one.row.starts_ms > now).then(|| moment::day(lang, one.row.starts_ms)),
        // An expiry at midnight is shown as the day before.
        until: (one.row.ends_ms != 0).then(|| moment::day(lang, one.row.ends_ms - 1)),
        ticked: visitor.form().has(&format!("{PERSON}{id}")),
        id: id.to_string(),
    }))
}

async fn listed(visitor: &Visitor, about: &About, wanted: Wanted<'_>) -> Result<Listed, PageError> {
    let listed = visitor.lists(Right::ReadGroup(about.id), |seen, lists| {
        let found = wanted.find(seen, lists, about.id)?;
        let mut members = Vec::with_capacity(found.rows.len());
        for one in &found.rows {
            members.extend(member(visitor, seen, wanted.now, one)?);
        }
        let below = lists.groups_right_below(Some(&about.id.0), 0..BELOW);
        let mut named = Vec::with_capacity(below.ids.len());
        for id in below.ids.into_iter().map(GroupId) {
            named.extend(seen.group(id)?.map(|group| (href(id), group.row.name)));
        }
        Ok(Listed { found, members, below: named, all_below: below.total })
    });
    listed.await
}

/// Formats the number of members, or of those that match the search.
fn count(lang: Lang, found: &Found, is_narrowed: bool) -> String {
    match (found.total, is_narrowed) {
        (Some(total), true) => lang.counted("group-page-found", total),
        (Some(total), false) => lang.counted("group-page-members", total),
        (None, true) if found.next.is_some() => lang.text("group-page-found-more"),
        (None, true) => lang.counted("group-page-found", found.rows.len()),
        (None, false) => lang.counted("group-page-many", SMALL),
    }
}

/// Returns the URL and count of the group's pending membership requests that the caller can decide on.
fn waits(visitor: &Visitor, view: &View<'_>, about: &About) -> Result<Option<(String, String)>, Abort> {
    let mut count = 0;
    for request in waiting(view, &visitor.visit.call.realm, &visitor.caller)? {
        count += usize::from(request.row.group()? == about.id);
    }
    let list = || address::of("/requests/groups", &[("search", &about.full_name)]);
    Ok((count > 0).then(|| (list(), visitor.lang().counted("group-page-waiting", count))))
}

/// Renders a group's page.
pub(super) async fn draw(visitor: &Visitor, about: &About, said: Said) -> Result<Response, PageError> {
    let (lang, call) = (visitor.lang(), &visitor.visit.call);
    let (text, soon) = (visitor.asked("search"), visitor.asked("only") == "soon");
    let now = visitor.read(|view| Ok(view.now().0)).await?;
    let wanted = Wanted { text, soon, after: visitor.asked("after"), now };
    let Listed { found, members, below, all_below } = listed(visitor, about, wanted).await?;
    let is_narrowed = soon || !text.is_empty();
    let frame = visitor.read(|view| {
        let may = May {
            manage: visitor.has(view, Right::ManageGroup(about.id))?,
            place: visitor.has(view, Right::Provision)?,
            administer: visitor.has(view, Right::Administer)?,
        };
        let waiting = if may.manage { waits(visitor, view, about)? } else { None };
        let managers = managers(visitor, view, about.id)?;
        Ok((visitor.shell(view, about.here)?, above(visitor, view, about.row.parent())?, may, waiting, managers))
    });
    let (shell, above, may, waiting, managers) = frame.await?;
    let failed = said.refusal.is_some() || !said.faults.is_empty();
    let filter =
        |only: &str, key: &str| (address::with(call, &[("only", only)]), lang.text(key), soon != only.is_empty());
    let paging = Paging::after(call, found.next.as_deref());
    let template = GroupTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        shell: Shell { failed, ..shell },
        by: visitor.id().to_string(),
        id: about.id,
        name: about.row.name.clone(),
        full_name: about.full_name.clone(),
        description: about.row.description.clone(),
        above,
        may,
        waiting,
        count: count(lang, &found, is_narrowed),
        search: (!text.is_empty() || found.everybody.is_none_or(|all| all >= MANY)).then(|| text.to_owned()),
        soon,
        filter: if soon || found.some_end {
            vec![filter("", "group-page-all"), filter("soon", "group-page-soon")]
        } else {
            Vec::new()
        },
        action: same_list(call),
        paging: if members.is_empty() { paging } else { paging.with_csv(call) },
        members,
        ends: Input {
            hint: lang.text("group-requests-ends-hint"),
            required: false,
            max: 20,
            ..Input::line(ENDS, lang.text("group-requests-ends"), "off")
        }
        .typed_in(visitor.form()),
        managers,
        all_below: (all_below > below.len())
            .then(|| (level_href(about.id), lang.counted("group-page-all-below", all_below))),
        below,
        labels: about.row.labels.iter().map(written).collect(),
        refusal: said.refusal,
        faults: said.faults,
    };
    Ok(page::show_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// `GET /groups/{id}`. The `search` parameter matches members' names and email addresses; `only=soon` selects
/// memberships that expire soon.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let about = About::open(&visitor, Right::ReadGroup).await?;
    if visitor.asked("as") == "csv" {
        return Ok(members::download(visitor, about));
    }
    draw(&visitor, &about, Said::default()).await
}
