//! Searches clients by text and filter, ordered by name. A realm has at most a few thousand.

use raft_store_core::{AbortError, DAY_MS, Read as _, StoredRecord, View};
use woad_http::{PermissionCheck, scan_table};
use woad_identity::ClientId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::clients::client::{Client, ClientSearch, Clients, MAX_PAGE, SearchField};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

/// The maximum number of clients scanned. Every record is read.
const MAX_SCANNED: usize = 50_000;
/// The number of days after which a client counts as unused.
pub(super) const UNUSED_DAYS: u64 = 90;

/// A filter on the client list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ClientFilter {
    /// All clients.
    All,
    /// Suspended clients.
    Suspended,
    /// Clients that have not been issued a token for [`UNUSED_DAYS`].
    Unused,
    /// Clients registered by users or through dynamic registration.
    Registered,
    /// Clients for which users are not asked for consent.
    Preapproved,
}

impl ClientFilter {
    pub(super) const ALL: [(Self, &'static str, &'static str); 5] = [
        (Self::All, "", "clients-all"),
        (Self::Suspended, "suspended", "clients-only-suspended"),
        (Self::Unused, "unused", "clients-only-unused"),
        (Self::Registered, "registered", "clients-only-registered"),
        (Self::Preapproved, "approved", "clients-only-approved"),
    ];

    /// Parses the filter from its name in the query string.
    pub(super) fn from_name(name: &str) -> Self {
        Self::ALL.into_iter().find(|(_, known, _)| *known == name).map_or(Self::All, |(filter, ..)| filter)
    }

    fn matches(self, client: &Client, now_ms: u64) -> bool {
        match self {
            Self::All => true,
            Self::Suspended => !client.active,
            Self::Unused => client.last_used_ms.max(client.created_ms).saturating_add(UNUSED_DAYS * DAY_MS) < now_ms,
            Self::Registered => client.dynamically_registered,
            Self::Preapproved => client.approved_for_everybody,
        }
    }
}

/// A client that matches a search.
#[derive(Clone, Debug)]
pub(crate) struct ClientMatch<T> {
    /// The lower-case name and the ID.
    pub(crate) sort_key: (String, ClientId),
    /// The data to display for the client.
    pub(crate) item: T,
}

/// Returns all clients whose name, ID or one of whose URLs contains `text`, each mapped by `to_item`. Returns `None` if
/// there are too many clients to scan.
pub(crate) async fn search_clients<T: Send>(
    request: &AuthenticatedRequest,
    text: &str,
    filter: ClientFilter,
    to_item: impl Fn(&StoredRecord<Clients>) -> Result<T, AbortError> + Send + Sync,
) -> Result<Option<Vec<ClientMatch<T>>>, PageError> {
    let search =
        ClientSearch { text: text.to_owned(), field: SearchField::NameOrRedirectUri, ..ClientSearch::default() };
    let now_ms = request.read(|view| Ok(view.now().0)).await?;
    let load_page = |reader: ReadAccess<'_, View<'_>>, after: Option<&(_, ClientId)>| {
        reader.clients(after.map(|(_, id)| id), MAX_PAGE)
    };
    let match_client =
        |_: ReadAccess<'_, View<'_>>, client: StoredRecord<Clients>| -> Result<Option<ClientMatch<T>>, AbortError> {
            if !filter.matches(&client.row, now_ms) || search.match_client(&client).is_none() {
                return Ok(None);
            }
            let item = to_item(&client)?;
            Ok(Some(ClientMatch { sort_key: (client.row.client_name.to_lowercase(), client.key.1), item }))
        };
    let services = &request.page.services;
    let store_request = request.page.call.context.store_request();
    let check =
        PermissionCheck { realm: request.realm(), caller: &request.caller, permission: Permission::ReadClients };
    let matches =
        scan_table::<Clients, _>(&services.store, &store_request, check, MAX_SCANNED, load_page, match_client).await;
    let mut matches = matches.map_err(|error| request.page.store_error(error))?;
    if let Some(matches) = &mut matches {
        matches.sort_by(|left, right| left.sort_key.cmp(&right.sort_key));
    }
    Ok(matches)
}
