//! `GET /overview`.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Read as _, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::{self, Right};
use woad_identity::figures::{Fortnight, fortnight};
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::moment::{self, Moment};
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::figures::{self, Figure};
use super::health;
use super::needs::{self, Need};
use crate::history::latest;

/// The number of recent changes shown.
const CHANGES: usize = 6;
/// Events up to this age, in ms, are shown with a relative time; older ones with their date.
const AGO_MS: u64 = 36 * 3_600_000;

#[derive(Template)]
#[template(path = "overview.html")]
struct OverviewTemplate {
    shell: Shell,
    title: String,
    needs: Vec<Need>,
    figures: Vec<Figure>,
    changes: Vec<Change>,
    /// The cluster health summary.
    health: Option<String>,
}

/// A recent change.
struct Change {
    what: Safe<String>,
    by: Safe<String>,
    when: Moment,
}

/// The dashboard's data, read from one view.
struct Known {
    shell: Shell,
    now: u64,
    needs: Vec<Need>,
    fortnight: Fortnight,
    changes: Vec<Change>,
    health: Option<String>,
    /// Whether the caller may read other users, and whether they may manage their accounts.
    people: (bool, bool),
}

fn known(view: &View<'_>, visitor: &Visitor) -> Result<Known, Abort> {
    let (lang, now, realm) = (visitor.lang(), view.now().0, &visitor.visit.call.realm);
    if !access::which(view, &realm.key, &visitor.caller, Place::Overview.rights())?.contains(&true) {
        visitor.see(view, Right::ReadRegistrations)?;
    }
    let mut needs = needs::decisions(view, visitor)?;
    needs.extend(needs::affairs(view, visitor)?);
    let changes = latest(view, visitor, CHANGES)?.into_iter().map(|line| Change {
        what: line.what,
        by: line.by,
        when: Moment { words: ago(lang, now, line.at_ms), ..line.when },
    });
    Ok(Known {
        shell: visitor.shell(view, Place::Overview)?,
        now,
        needs,
        fortnight: fortnight(view, &realm.key, &visitor.caller)?,
        changes: changes.collect(),
        health: health::line(lang, &realm.row, &visitor.visit.services, now),
        people: (visitor.has(view, Right::ReadPeople)?, visitor.has(view, Right::Provision)?),
    })
}

/// Formats a time as "10 minutes ago", or as a date if it is older.
fn ago(lang: Lang, now: u64, at: u64) -> String {
    let past = now.saturating_sub(at);
    if past > AGO_MS {
        moment::day(lang, at).words
    } else {
        lang.with("overview-ago", "span", moment::span(lang, past / 1000))
    }
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let known = visitor.read(|view| known(view, &visitor)).await?;
    let (lang, (sees_people, looks_after)) = (visitor.lang(), known.people);
    let (people, ending) = if sees_people {
        let look = visitor.lists(Right::ReadPeople, |seen, lists| {
            let ending = if looks_after { needs::ending(lang, known.now, seen, lists)? } else { None };
            Ok((Some(lists.users.len()), ending))
        });
        look.await?
    } else {
        (None, None)
    };
    let needs: Vec<Need> = known.needs.into_iter().chain(ending).collect();
    let template = OverviewTemplate {
        shell: known.shell,
        title: lang.with("overview-title", "count", needs.len()),
        needs,
        figures: figures::of(lang, &known.fortnight, people),
        changes: known.changes,
        health: known.health,
    };
    Ok(page::show_console(StatusCode::OK, &template))
}
