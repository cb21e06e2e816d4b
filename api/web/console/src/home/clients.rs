//! The clients that a user can open: those that they use and those of the organisation.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Index as _, StoredRecord, View};
use url::Url;
use woad_identity::access::{AccessSubject, ReadAccess, check_client_access};
use woad_identity::clients::client::{Client, Clients, ClientsWithHomePage};
use woad_identity::text::to_single_line;
use woad_identity::{ClientId, RecordKey as _, UserId};
use woad_ui::{client_logo, client_summary};

use crate::own_clients::{UsedClient, list_used};

/// The number of the organisation's clients per page, and the maximum number of recently used ones before them.
pub(super) const PAGE_SIZE: usize = 50;
/// The maximum number of characters shown of a client's description.
const MAX_DESCRIPTION_CHARS: usize = 120;

/// A client in the launcher.
pub(super) struct ClientLink {
    /// `None` if the client has no website, such as a command-line tool.
    pub(super) href: Option<String>,
    pub(super) name: String,
    pub(super) logo_url: Option<String>,
    /// The client's description, or else the host of its website; may be empty.
    pub(super) text: String,
    /// Whether the client chose its own name. The text is then always the host, so that it cannot pass for another.
    pub(super) is_self_registered: bool,
}

/// The links of one page.
pub(super) struct ClientLinks {
    pub(super) links: Vec<ClientLink>,
    /// The last client on this page, if more follow.
    pub(super) next: Option<ClientId>,
}

/// Returns the client's home page or, if it has none, the website to which it returns users.
fn website(client: &Client) -> Option<String> {
    if ["https://", "http://"].iter().any(|scheme| client.client_uri.starts_with(scheme)) {
        return Some(client.client_uri.clone());
    }
    let mut redirect_uris = client.redirect_uris.iter().filter_map(|uri| Url::parse(uri).ok());
    redirect_uris.find(|url| url.scheme() == "https").map(|url| format!("{}/", url.origin().ascii_serialization()))
}

fn to_link(client: &StoredRecord<Clients>) -> ClientLink {
    let href = website(&client.row);
    let is_self_registered = client.row.dynamically_registered;
    let description = to_single_line(&client.row.client_description, MAX_DESCRIPTION_CHARS);
    let url = href.as_deref().and_then(|href| Url::parse(href).ok());
    let host = url.as_ref().and_then(Url::host_str).filter(|_| is_self_registered || description.is_empty());
    ClientLink {
        href,
        name: client_summary::display_name(client).to_owned(),
        logo_url: client_logo::url(client),
        text: host.map_or(description, str::to_owned),
        is_self_registered,
    }
}

/// Removes the least recently used clients until `limit` remain, starting with those that the organisation's list has.
fn truncate_used(used: &mut Vec<UsedClient>, limit: usize) {
    let is_listed = |entry: &UsedClient| !ClientsWithHomePage::keys(&entry.client.key, &entry.client.row).is_empty();
    while used.len() > limit
        && let Some(position) = used.iter().rposition(is_listed)
    {
        used.remove(position);
    }
    used.truncate(limit);
}

/// Lists the clients that a user uses, most recent first, and then the organisation's clients by name, starting after
/// `after`. Clients that do not admit the user are omitted. A later page includes used clients, because the first page
/// may have had room for only some of them.
pub(super) fn list_links(
    view: &View<'_>,
    reader: ReadAccess<'_, View<'_>>,
    user: UserId,
    after: Option<&ClientId>,
    page_size: usize,
) -> Result<ClientLinks, AbortError> {
    let mut used = if after.is_none() { list_used(reader, user)?.clients } else { Vec::new() };
    truncate_used(&mut used, page_size);
    let used_ids: BTreeSet<&ClientId> = used.iter().map(|entry| entry.client.client_id()).collect();
    let clients = reader.clients_with_home_page(after, page_size + 1)?;
    let next = clients
        .get(page_size.saturating_sub(1))
        .filter(|_| clients.len() > page_size)
        .map(|last| last.client_id().clone());
    let first = used.iter().map(|entry| &entry.client);
    let others = clients.iter().take(page_size).filter(|client| !used_ids.contains(client.client_id()));
    let mut links = Vec::new();
    for client in first.chain(others) {
        if client.row.active && check_client_access(view, client, &[], AccessSubject::User(user))?.is_ok() {
            links.push(to_link(client));
        }
    }
    Ok(ClientLinks { links, next })
}
