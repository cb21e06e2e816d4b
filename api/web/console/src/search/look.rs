//! Searches everything that the caller may see.

use raft_store_core::Abort;
use woad_enrolment::group_request::called;
use woad_identity::access::Right;
use woad_identity::listing::Field;
use woad_identity::listing::people::Query;
use woad_identity::{GroupId, UserId};
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;
use woad_ui::{address, client_words};

use crate::applications::find::{Only, find};
use crate::applications::href;
use crate::groups::reach::Reach;
use crate::people::filter::counted;

/// The maximum number of results shown per kind.
const SHOWN: usize = 10;

/// A link to a search result.
pub(super) struct Link {
    pub(super) href: String,
    pub(super) name: String,
    /// Text that distinguishes results with the same name; may be empty.
    pub(super) words: String,
}

/// The message keys for one kind of result.
pub(super) struct Words {
    pub(super) heading: &'static str,
    pub(super) all: &'static str,
}

/// The results of one kind.
pub(super) struct Found {
    pub(super) words: Words,
    /// The formatted count, such as "12 people".
    pub(super) count: String,
    /// Whether there are more results than are shown.
    pub(super) has_more: bool,
    /// The first results.
    pub(super) links: Vec<Link>,
    /// The URL of the full list.
    pub(super) all: String,
}

/// Searches each kind of object that the caller may see, in display order.
pub(super) async fn look(visitor: &Visitor, search: &str) -> Result<Vec<Found>, PageError> {
    let rights = [Right::FindPeople, Right::ReadClients];
    let may = visitor.read(|view| {
        let [people, clients] = rights;
        Ok((visitor.has(view, people)?, visitor.has(view, clients)?))
    });
    let (sees_people, sees_clients) = may.await?;
    let mut all = Vec::new();
    if sees_people {
        all.push(people(visitor, search).await?);
    }
    let reach = Reach::seen(visitor).await?;
    if reach != Reach::Below(Vec::new()) {
        all.push(groups(visitor, &reach, search).await?);
    }
    if sees_clients {
        all.extend(applications(visitor, search).await?);
    }
    Ok(all)
}

async fn people(visitor: &Visitor, search: &str) -> Result<Found, PageError> {
    let certificates = visitor.read(|view| visitor.has(view, Right::ReadPeople)).await?;
    let words = Query::words(search);
    let query = Query { words, certificates, by: Field::FamilyName, count: SHOWN, ..Query::default() };
    let found = visitor.lists(Right::FindPeople, |seen, lists| {
        let query = Query { summary_only: seen.is_summary_only(), ..query.clone() };
        let (page, mut links) = (query.page(&lists.users), Vec::new());
        for id in page.ids {
            let Some(person) = seen.user(UserId(id))? else { continue };
            let email = person.row.primary_email().map(|email| email.value.clone());
            links.push(Link {
                href: format!("/people/{}", person.key.1),
                name: called(&person.row),
                words: email.unwrap_or_else(|| person.row.user_name.clone()),
            });
        }
        Ok::<_, Abort>((page.total, links))
    });
    let (total, links) = found.await?;
    let words = Words { heading: "menu-people", all: "search-all-people" };
    let (count, has_more) = (counted(visitor.lang(), total), total.is_none_or(|total| total > SHOWN));
    Ok(Found { words, count, has_more, links, all: address::of("/people", &[("search", search)]) })
}

async fn groups(visitor: &Visitor, reach: &Reach, search: &str) -> Result<Found, PageError> {
    let found = visitor.lists(reach.right(), |_, lists| {
        let found = reach.search(lists, search, 0..SHOWN);
        let link = |id: &[u8; 16]| {
            let name = lists.group_name(id)?;
            Some(Link { href: format!("/groups/{}", GroupId(*id)), name, words: String::new() })
        };
        Ok::<_, Abort>((found.total, found.ids.iter().filter_map(link).collect()))
    });
    let (total, links) = found.await?;
    let words = Words { heading: "menu-groups", all: "search-all-groups" };
    let count = visitor.lang().counted("search-groups", total);
    Ok(Found { words, count, has_more: total > SHOWN, links, all: address::of("/groups", &[("search", search)]) })
}

/// Searches clients. Returns `None` if there are too many to scan, which the client list page reports.
async fn applications(visitor: &Visitor, search: &str) -> Result<Option<Found>, PageError> {
    let found = find(visitor, search, Only::All, |client| Ok(client_words::name(client).to_owned())).await?;
    let words = Words { heading: "menu-applications", all: "search-all-applications" };
    Ok(found.map(|found| Found {
        words,
        count: visitor.lang().counted("search-applications", found.len()),
        has_more: found.len() > SHOWN,
        links: found
            .into_iter()
            .take(SHOWN)
            .map(|one| Link { href: href(&one.place.1, ""), name: one.shown, words: one.place.1.to_string() })
            .collect(),
        all: address::of("/applications", &[("search", search)]),
    }))
}
