//! `GET /groups`: shows the group tree one level at a time, or search results as a flat list.

use std::ops::Range;

use askama::Template;
use axum::body::Body;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, View};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::GroupId;
use woad_identity::access::{Right, Seen};
use woad_identity::listing::{Found, Id, OfRealm};
use woad_identity::text::one_line;
use woad_ui::error::PageError;
use woad_ui::paging::{self, Paging};
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{address, csv, page};

use super::reach::Reach;
use super::{Above, above, here, href};

/// The number of groups per page, unless the user chooses another.
const LISTED: &str = "100";
/// The maximum number of characters of a description shown in the list.
const NOTES: usize = 80;
/// The list offers a search once it has this many groups.
const MANY: usize = 11;

#[derive(Template)]
#[template(path = "group_tree.html")]
struct TreeTemplate {
    shell: Shell,
    title: String,
    above: Vec<Above>,
    /// The URL for creating a group; `None` if the caller may not create one here.
    add: Option<String>,
    search: Option<String>,
    count: String,
    lines: Vec<Line>,
    paging: Paging,
}

/// A row of the group list.
struct Line {
    href: String,
    /// The group's name, or its full name in a flat list.
    name: String,
    /// The URL and count of its subgroups.
    below: Option<(String, String)>,
    notes: String,
}

impl TreeTemplate {
    fn has_below(&self) -> bool {
        self.lines.iter().any(|line| line.below.is_some())
    }

    fn has_notes(&self) -> bool {
        self.lines.iter().any(|line| !line.notes.is_empty())
    }
}

/// The part of the tree, or the search, to show.
struct Wanted<'a> {
    reach: Reach,
    /// The group whose children are shown; `None` for the top level.
    level: Option<GroupId>,
    text: &'a str,
}

impl Wanted<'_> {
    fn right(&self) -> Right {
        self.level.map_or_else(|| self.reach.right(), Right::ReadGroup)
    }

    fn find(&self, lists: &OfRealm, places: Range<usize>) -> Found {
        match self.level {
            _ if !self.text.is_empty() => self.reach.search(lists, self.text, places),
            Some(level) => lists.groups_right_below(Some(&level.0), places),
            None => self.reach.tops(lists, places),
        }
    }

    /// Returns whether rows show full names.
    fn is_flat(&self) -> bool {
        !self.text.is_empty() || (self.level.is_none() && self.reach != Reach::All)
    }
}

/// Returns the URL of the list of a group's children.
pub(super) fn level_href(id: GroupId) -> String {
    address::of("/groups", &[("below", &id.to_string())])
}

fn line(lang: Lang, seen: Seen<'_, View<'_>>, lists: &OfRealm, id: Id, is_flat: bool) -> Result<Option<Line>, Abort> {
    let Some(group) = seen.group(GroupId(id))? else { return Ok(None) };
    let full_name = if is_flat { lists.group_name(&id) } else { None };
    let below = lists.groups_below(&id, 0..0).total;
    Ok(Some(Line {
        href: href(GroupId(id)),
        name: full_name.unwrap_or(group.row.name),
        below: (below > 0).then(|| (level_href(GroupId(id)), lang.counted("tree-below", below))),
        notes: one_line(&group.row.description, NOTES),
    }))
}

/// `GET /groups`. The `below` parameter selects the group whose children are shown.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visitor = Visitor::opening(services, call).await?;
    if !visitor.visit.call.query.has("rows") {
        let mut query = visitor.visit.call.query.parameters().to_vec();
        query.push(("rows".to_owned(), LISTED.to_owned()));
        visitor.visit.call.query = Form::of(query);
    }
    let level = match visitor.asked("below") {
        "" => None,
        id => Some(GroupId::parse(id).map_err(|_| visitor.visit.fail(PageFault::NotFound))?),
    };
    let wanted = Wanted { reach: Reach::seen(&visitor).await?, level, text: visitor.asked("search") };
    if visitor.asked("as") == "csv" {
        return download(&visitor, &wanted).await;
    }
    let (lang, call) = (visitor.lang(), &visitor.visit.call);
    let found = visitor.lists(wanted.right(), |seen, lists| {
        let found = wanted.find(lists, paging::places(call));
        let mut lines = Vec::with_capacity(found.ids.len());
        for id in found.ids {
            lines.extend(line(lang, seen, lists, id, wanted.is_flat())?);
        }
        let title = wanted.level.and_then(|level| lists.group_name(&level.0));
        Ok((found.total, lines, title))
    });
    let (total, lines, title) = found.await?;
    let frame = visitor.read(|view| {
        let may_add = visitor.has(view, wanted.level.map_or(Right::MakeSubgroups, Right::ManageGroup))?;
        Ok((visitor.shell(view, here(&visitor, view)?)?, above(&visitor, view, wanted.level)?, may_add))
    });
    let (shell, above, may_add) = frame.await?;
    let is_search = !wanted.text.is_empty();
    let can_search = is_search || total >= MANY || lines.iter().any(|line| line.below.is_some());
    let paging = Paging::new(lang, call, total).with_sizes(call, lines.len());
    let template = TreeTemplate {
        shell,
        title: match title {
            Some(name) if !is_search => lang.with("tree-below-title", "group", name),
            _ => lang.text("tree-title"),
        },
        above,
        add: may_add.then(|| address::of("/groups/new", &[("below", visitor.asked("below"))])),
        search: can_search.then(|| wanted.text.to_owned()),
        count: lang.counted(if is_search { "tree-found" } else { "tree-count" }, total),
        lines,
        paging: if total == 0 { paging } else { paging.with_csv(call) },
    };
    Ok(page::show_console(StatusCode::OK, &template))
}

/// Returns the whole list as CSV.
async fn download(visitor: &Visitor, wanted: &Wanted<'_>) -> Result<Response, PageError> {
    let rows = visitor.lists(wanted.right(), |_, lists| {
        let found = wanted.find(lists, 0..usize::MAX).ids;
        Ok(found.iter().filter_map(|id| Some(csv::row([lists.group_name(id)?, GroupId(*id).to_string()]))).collect())
    });
    let rows: String = rows.await?;
    Ok(csv::download("groups", Body::from(csv::heads(["full_name", "id"]) + &rows)))
}
