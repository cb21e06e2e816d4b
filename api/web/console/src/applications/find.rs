//! Searches clients by text and filter, ordered by name. A realm has at most a few thousand.

use raft_store_core::{Abort, Read as _, Stored, View};
use woad_http::walk;
use woad_identity::ClientId;
use woad_identity::access::{Right, Seen};
use woad_identity::client::{Client, ClientSearch, Clients, MAX_PAGE, SearchField};
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;

/// The maximum number of clients scanned. Every record is read.
const MOST: usize = 50_000;
const DAY_MS: u64 = 24 * 3600 * 1000;
/// The number of days after which a client counts as unused.
pub(super) const UNUSED_DAYS: u64 = 90;

/// A filter on the client list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Only {
    /// All clients.
    All,
    /// Suspended clients.
    Suspended,
    /// Clients that have not been issued a token for [`UNUSED_DAYS`].
    Unused,
    /// Clients registered by users or through dynamic registration.
    Registered,
    /// Clients for which users are not asked for consent.
    Approved,
}

impl Only {
    pub(super) const ALL: [(Self, &'static str, &'static str); 5] = [
        (Self::All, "", "applications-all"),
        (Self::Suspended, "suspended", "applications-only-suspended"),
        (Self::Unused, "unused", "applications-only-unused"),
        (Self::Registered, "registered", "applications-only-registered"),
        (Self::Approved, "approved", "applications-only-approved"),
    ];

    /// Parses the filter from its name in the query string.
    pub(super) fn by_name(name: &str) -> Self {
        Self::ALL.into_iter().find(|(_, known, _)| *known == name).map_or(Self::All, |(only, ..)| only)
    }

    fn holds(self, client: &Client, now_ms: u64) -> bool {
        match self {
            Self::All => true,
            Self::Suspended => !client.active,
            Self::Unused => client.last_used_ms.max(client.created_ms).saturating_add(UNUSED_DAYS * DAY_MS) < now_ms,
            Self::Registered => client.dynamically_registered,
            Self::Approved => client.approved_for_everybody,
        }
    }
}

/// A client that matches a search.
#[derive(Clone, Debug)]
pub(crate) struct Found<T> {
    /// The lower-case name and the ID.
    pub(crate) place: (String, ClientId),
    /// The data to display for the client.
    pub(crate) shown: T,
}

/// Returns all clients whose name, ID or one of whose URLs contains `text`, each mapped by `show`. Returns `None` if
/// there are too many clients to scan.
pub(crate) async fn find<T: Send>(
    visitor: &Visitor,
    text: &str,
    only: Only,
    show: impl Fn(&Stored<Clients>) -> Result<T, Abort> + Send + Sync,
) -> Result<Option<Vec<Found<T>>>, PageError> {
    let search = ClientSearch { text: text.to_owned(), field: SearchField::NameOrAddress, ..ClientSearch::default() };
    let now_ms = visitor.read(|view| Ok(view.now().0)).await?;
    let page =
        |seen: Seen<'_, View<'_>>, after: Option<&(_, ClientId)>| seen.clients(after.map(|(_, id)| id), MAX_PAGE);
    let keep = |_: Seen<'_, View<'_>>, client: Stored<Clients>| -> Result<Option<Found<T>>, Abort> {
        if !only.holds(&client.row, now_ms) || search.find(&client).is_none() {
            return Ok(None);
        }
        let shown = show(&client)?;
        Ok(Some(Found { place: (client.row.client_name.to_lowercase(), client.key.1), shown }))
    };
    let (services, request) = (&visitor.visit.services, visitor.visit.call.context.request());
    let who = (visitor.realm(), &visitor.caller, Right::ReadClients);
    let found = walk::<Clients, _>(&services.store, &request, who, MOST, page, keep).await;
    let mut found = found.map_err(|error| visitor.visit.store(error))?;
    if let Some(found) = &mut found {
        found.sort_by(|one, other| one.place.cmp(&other.place));
    }
    Ok(found)
}
