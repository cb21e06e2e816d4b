//! Searches the in-memory list of clients, and reads only the records that a page shows.

use raft_store_core::{AbortError, Read as _, StoredRecord};
use woad_identity::access::Permission;
use woad_identity::clients::client::Clients;
use woad_identity::listing::clients::ClientListQuery;
use woad_identity::listing::users::MAX_COUNTED;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;

/// One page of clients, ordered by name.
pub(crate) struct ClientResults<T> {
    /// The data to display for each client.
    pub(crate) items: Vec<T>,
    /// The cursor of the next page; `None` on the last page.
    pub(crate) next: Option<String>,
    /// The number of matches on all pages; `None` if there are too many to count.
    total: Option<usize>,
}

impl<T> ClientResults<T> {
    /// Formats the number of matches with this message.
    pub(crate) fn format_total(&self, lang: Lang, key: &str) -> String {
        lang.format_count(self.total.map_or("clients-too-many", |_| key), self.total.unwrap_or(MAX_COUNTED))
    }
}

/// Returns the first `limit` clients whose name, ID or one of whose URLs contains `text`, each mapped by `to_item`.
pub(crate) async fn search_clients<T: Send>(
    request: &AuthenticatedRequest,
    text: &str,
    limit: usize,
    to_item: impl Fn(&StoredRecord<Clients>) -> Result<T, AbortError> + Send + Sync,
) -> Result<ClientResults<T>, PageError> {
    fetch_page(request, ClientListQuery { text, page_size: limit, ..ClientListQuery::default() }, to_item).await
}

/// Returns the page of clients that a query selects, each mapped by `to_item`.
pub(super) async fn fetch_page<T: Send>(
    request: &AuthenticatedRequest,
    query: ClientListQuery<'_>,
    to_item: impl Fn(&StoredRecord<Clients>) -> Result<T, AbortError> + Send + Sync,
) -> Result<ClientResults<T>, PageError> {
    let now = request.read(|view| Ok(view.now())).await?;
    let results = request.read_listings(Permission::ReadClients, |reader, lists| {
        let page = query.fetch_page(&lists.clients, now);
        let mut items = Vec::new();
        for id in &page.ids {
            items.extend(reader.client(id)?.as_ref().map(&to_item).transpose()?);
        }
        Ok(ClientResults { items, next: page.next, total: page.total })
    });
    results.await
}
