//! The clients that a user can open: those that they use and those of the organisation.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::access::{AccessSubject, ReadAccess, check_client_access};
use woad_identity::clients::client::Clients;
use woad_identity::{ClientId, RecordKey as _, UserId};
use woad_ui::client_summary;

/// The number of the organisation's clients shown per page.
const PAGE_SIZE: usize = 50;
/// The maximum number of characters shown of a client's description.
const MAX_DESCRIPTION_CHARS: usize = 120;

/// A link to a client's home page.
pub(super) struct ClientLink {
    pub(super) href: String,
    pub(super) name: String,
    /// The client's description; may be empty.
    pub(super) text: String,
}

/// The links of one page.
pub(super) struct ClientLinks {
    pub(super) links: Vec<ClientLink>,
    /// The last client on this page, if more follow.
    pub(super) next: Option<ClientId>,
}

/// Builds the link to a client. Returns `None` if it has no home page that can be opened.
fn to_link(client: &StoredRecord<Clients>) -> Option<ClientLink> {
    let href = client.row.client_uri.as_str();
    let is_web = ["https://", "http://"].iter().any(|scheme| href.starts_with(scheme));
    let line = client.row.client_description.lines().next().unwrap_or_default();
    let mut description: String = line.chars().take(MAX_DESCRIPTION_CHARS).collect();
    if description.len() < line.len() {
        description.push('…');
    }
    let name = client_summary::display_name(client).to_owned();
    (is_web && client.row.active).then(|| ClientLink { href: href.to_owned(), name, text: description })
}

/// Lists the clients that a user uses, most recent first, and then the organisation's clients by name, starting after
/// `after`. Clients that do not admit the user are omitted.
pub(super) fn list_links(
    view: &View<'_>,
    reader: ReadAccess<'_, View<'_>>,
    user: UserId,
    after: Option<&ClientId>,
) -> Result<ClientLinks, AbortError> {
    let used = reader.client_access(user)?.clients;
    let used_ids: BTreeSet<&ClientId> = used.iter().map(|access| access.client.client_id()).collect();
    let clients = reader.clients_with_home_page(after, PAGE_SIZE + 1)?;
    let next = clients
        .get(PAGE_SIZE.saturating_sub(1))
        .filter(|_| clients.len() > PAGE_SIZE)
        .map(|last| last.client_id().clone());
    let first = used.iter().filter(|_| after.is_none()).map(|access| &access.client);
    let others = clients.iter().take(PAGE_SIZE).filter(|client| !used_ids.contains(client.client_id()));
    let mut links = Vec::new();
    for client in first.chain(others) {
        if check_client_access(view, client, &[], AccessSubject::User(user))?.is_ok() {
            links.extend(to_link(client));
        }
    }
    Ok(ClientLinks { links, next })
}
