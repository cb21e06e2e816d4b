//! `GET /people`: lists all users, or those who match a search text and a filter, with checkboxes for bulk actions.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Read, Stored};
use woad_enrolment::group_request::called;
use woad_http::page::PageCall;
use woad_http::{Form, Services};
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_identity::listing::Field;
use woad_identity::listing::people::{self, Query};
use woad_identity::user::{self, Users};
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::moment::{self, Moment};
use woad_ui::paging::{self, Paging};
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{address, page};

use super::act::Kind;
use super::filter::{Filter, Only};
use super::{ask, file, roles};

/// The sort orders: name in the query string, field, whether it is reversed, and the message key for the label.
const ORDERS: [(&str, Field, bool, &str); 3] = [
    // The default, because every user has a username.
    ("", Field::UserName, false, "people-by-user-name"),
    ("name", Field::FamilyName, false, "people-by-name"),
    ("newest", Field::Created, true, "people-by-newest"),
];

/// The caller's permissions on users.
struct Rights {
    /// May see more than names.
    reads: bool,
    /// May create and suspend accounts.
    changes: bool,
    /// May add users to groups.
    joins: bool,
}

#[derive(Template)]
#[template(path = "people.html")]
struct ListTemplate {
    shell: Shell,
    rights: Rights,
    search: String,
    /// The hidden fields of the search form.
    kept: Vec<(String, String)>,
    filters: Vec<(String, String, bool)>,
    orders: Vec<(String, String, bool)>,
    count: String,
    rows: Vec<Row>,
    paging: Paging,
    /// The URL that enables bulk selection; `None` if it is already enabled or no action is available.
    choose: Option<String>,
    boxes: Option<Boxes>,
}

/// The form for a bulk action on the selected users.
struct Boxes {
    csrf: String,
    fields: Vec<(String, String)>,
    /// The available actions, each a button value and a label.
    acts: Vec<(&'static str, String)>,
    /// The label for selecting all matching users, if there are more than this page shows.
    all: Option<String>,
    /// The URL of the list without checkboxes.
    end: String,
}

/// A row of the user list.
struct Row {
    id: String,
    name: String,
    user_name: String,
    email: String,
    since: Moment,
    /// Notes on anything unusual, such as a suspension or an expiry.
    notes: Vec<String>,
}

impl Row {
    fn of(lang: Lang, person: &Stored<Users>, (only, now_ms): (Only, u64), roles: Vec<String>) -> Self {
        let row = &person.row;
        let is_suspended = row.status().is_ok_and(|status| status == user::Status::Suspended);
        let mut notes = roles;
        notes.extend((is_suspended && only != Only::Suspended).then(|| lang.text("people-note-suspended")));
        if row.end_time_ms != 0 {
            let has_ended = row.end_time_ms <= now_ms;
            let key = if has_ended { "people-note-ended" } else { "people-note-ends" };
            notes.push(lang.with(key, "day", moment::day(lang, row.end_time_ms.saturating_sub(1)).words));
        }
        Self {
            id: person.key.1.to_string(),
            name: called(row),
            user_name: row.user_name.clone(),
            email: row.primary_email().map(|email| email.value.clone()).unwrap_or_default(),
            since: moment::day(lang, row.created_ms),
            notes,
        }
    }
}

/// Applies the sort order and the cursor from the query string to a query.
pub(super) fn ordered(query: Query, form: &Form) -> Query {
    let sort = form.get("sort").unwrap_or_default();
    let order = ORDERS.into_iter().find(|(name, ..)| *name == sort);
    let (_, by, is_reverse, _) = order.unwrap_or(ORDERS[0]);
    // Expiring accounts are sorted by earliest expiry, unless the user chose another order.
    let by = if query.by == Field::Ends && sort.is_empty() { Field::Ends } else { by };
    let after = form.get("after").and_then(|after| people::Place::parse(by, is_reverse, after));
    Query { by, is_reverse, after, ..query }
}

fn acts(lang: Lang, rights: &Rights) -> Vec<(&'static str, String)> {
    let all = [
        (Kind::Join, rights.joins),
        (Kind::End, rights.changes),
        (Kind::Suspend, rights.changes),
        (Kind::LetIn, rights.changes),
    ];
    all.into_iter().filter(|(_, may)| *may).map(|(kind, _)| (kind.name(), lang.text(ask::name(kind)))).collect()
}

/// Renders the user list, or returns it as CSV.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let (lang, call) = (visitor.lang(), &visitor.visit.call);
    if visitor.asked("as") == "csv" {
        return file::send(visitor).await;
    }
    let begun = visitor.read(|view| {
        let rights = Rights {
            reads: visitor.has(view, Right::ReadPeople)?,
            changes: visitor.has(view, Right::Provision)?,
            joins: visitor.has(view, Right::MakeSubgroups)?,
        };
        Ok((visitor.shell(view, Place::People)?, rights, view.now().0))
    });
    let (shell, rights, now_ms) = begun.await?;
    let mut filter = Filter::of(&call.query);
    if !rights.reads {
        // A caller who sees only names must not learn through a filter who is suspended.
        filter.only = Only::All;
    }
    let acts = acts(lang, &rights);
    let chooses = call.query.has("choose") && !acts.is_empty();
    let rows = if chooses { paging::rows(call).min(paging::MOST_BOXES) } else { paging::rows(call) };
    let found = visitor.lists(Right::FindPeople, |seen, lists| {
        let query = ordered(filter.query(seen, lists, now_ms)?, &call.query);
        let query = Query { certificates: rights.reads, summary_only: seen.is_summary_only(), count: rows, ..query };
        let page = query.page(&lists.users);
        let mut shown = Vec::with_capacity(page.ids.len());
        for id in &page.ids {
            let Some(person) = seen.user(UserId(*id))? else { continue };
            let roles = if filter.only == Only::WithRole {
                roles::of_realm(lang, &seen.roles_of(&person)?)
            } else {
                Vec::new()
            };
            shown.push(Row::of(lang, &person, (filter.only, now_ms), roles));
        }
        Ok::<_, Abort>((shown, page.next, page.total))
    });
    let (shown, next, number) = found.await?;
    let paging = Paging::after(call, next.as_deref());
    let paging = if chooses { paging } else { paging.with_sizes(call, shown.len()) };
    let sort = call.query.get("sort").unwrap_or_default();
    let tab = |(name, .., key): (&str, Field, bool, &str)| {
        (address::with(call, &[("sort", name)]), lang.text(key), name == sort)
    };
    let kept = ["only", "sort", "rows", "choose"].into_iter();
    let boxes = chooses.then(|| Boxes {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        fields: filter.fields().map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        all: (rights.reads && number.is_none_or(|number| number > shown.len()))
            .then(|| lang.with("people-all", "people", filter.count(lang, number))),
        acts: acts.clone(),
        end: address::with(call, &[("choose", "")]),
    });
    let template = ListTemplate {
        search: filter.search.clone(),
        kept: kept.filter_map(|name| Some((name.to_owned(), call.query.get(name)?.to_owned()))).collect(),
        filters: Only::ALL
            .into_iter()
            .filter(|_| rights.reads)
            .map(|(only, name, key)| (address::with(call, &[("only", name)]), lang.text(key), only == filter.only))
            .collect(),
        orders: ORDERS.into_iter().filter(|_| shown.len() > 1).map(tab).collect(),
        count: filter.count(lang, number),
        choose: (!chooses && !acts.is_empty() && !shown.is_empty()).then(|| address::with(call, &[("choose", "true")])),
        paging: if rights.reads && !shown.is_empty() { paging.with_csv(call) } else { paging },
        rows: shown,
        boxes,
        rights,
        shell,
    };
    Ok(page::show_console(StatusCode::OK, &template))
}
