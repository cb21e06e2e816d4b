//! The list of clients, sorted by name, with its search and filters.

use aws_lc_rs::digest::{SHA256, digest};
use memchr::memmem::Finder;
use raft_store_core::{DAY_MS, StoredRecord, Timestamp};

use super::ResourceId;
use super::collation::fold_accents;
use super::fields::{ListField, RowEncoder, RowFields, encode_timestamp};
use super::list::{ResourceList, RowFilter};
use super::slots::RowSelection;
use super::sort_index::KeyInclusion;
use super::users::MAX_COUNTED;
use crate::clients::client::Clients;
use crate::ids::ClientId;

/// The number of days after which a client counts as unused.
pub const UNUSED_DAYS: u64 = 90;

/// A filter on the client list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[repr(u8)]
pub enum ClientFilter {
    /// All clients.
    #[default]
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

/// A query for one page of clients.
#[derive(Clone, Copy, Debug, Default)]
pub struct ClientListQuery<'a> {
    /// Text that the name, the ID or one of the URLs must contain.
    pub text: &'a str,
    /// The filter that the clients must match.
    pub filter: ClientFilter,
    /// The [`ClientListPage::next`] of the previous page.
    pub after: Option<&'a str>,
    /// The maximum number of rows.
    pub page_size: usize,
}

/// One page of clients.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientListPage {
    /// The IDs of the clients on this page.
    pub ids: Vec<ClientId>,
    /// The cursor of the next page: the last client's ID, a space and its name. `None` on the last page.
    pub next: Option<String>,
    /// The number of matches on all pages; `None` if a search or filter has more than [`MAX_COUNTED`].
    pub total: Option<usize>,
}

/// Returns the ID of a client's row.
pub(super) fn resource_id(id: &str) -> ResourceId {
    digest(&SHA256, id.as_bytes()).as_ref().first_chunk().copied().unwrap_or_default()
}

/// Returns the text by which a client is sorted and searched. The exact ID at its end makes it unique.
fn sort_text(folded_name: &str, id: &str) -> String {
    format!("{folded_name}\0{}\0{id}", fold_accents(id))
}

pub(super) fn encode_row(StoredRecord { key: (_, id), row, .. }: &StoredRecord<Clients>) -> Vec<u8> {
    let name = if row.client_name.is_empty() { id.as_str() } else { &row.client_name };
    let mut out = RowEncoder::default();
    out.push_bytes(ListField::DisplayName, sort_text(&fold_accents(name), id.as_str()).as_bytes());
    out.push_bytes(ListField::Created, &encode_timestamp(row.created_ms));
    out.push_bytes(ListField::ClientId, id.as_str().as_bytes());
    for url in row.redirect_uris.iter().chain(&row.forward_auth_origins) {
        out.push_bytes(ListField::Url, fold_accents(url).as_bytes());
    }
    for (is_set, flag) in [
        (!row.active, ClientFilter::Suspended),
        (row.dynamically_registered, ClientFilter::Registered),
        (row.approved_for_everybody, ClientFilter::Preapproved),
    ] {
        if is_set {
            out.push_bytes(ListField::ClientFlag, &[flag as u8]);
        }
    }
    out.push_bytes(ListField::IdleSince, &encode_timestamp(row.last_used_ms.max(row.created_ms)));
    let secret_created_ms =
        if row.needs_security_check() { Some(0) } else { row.secrets.iter().map(|secret| secret.created_ms).min() };
    if let Some(ms) = secret_created_ms.filter(|_| row.active) {
        out.push_bytes(ListField::SecretCreated, &encode_timestamp(ms));
    }
    out.push_bytes(ListField::ClientName, row.client_name.to_lowercase().as_bytes());
    out.push_bytes(ListField::Description, row.client_description.to_lowercase().as_bytes());
    out.push_bytes(ListField::LastUsed, &encode_timestamp(row.last_used_ms));
    for contact in &row.contacts {
        out.push_bytes(ListField::Contact, contact.to_lowercase().as_bytes());
    }
    for url in row.redirect_uris.iter().chain(&row.forward_auth_origins) {
        out.push_bytes(ListField::RedirectUri, url.to_lowercase().as_bytes());
    }
    out.push_bytes(ListField::Scopes, row.scope.as_bytes());
    for grant in &row.grant_types {
        out.push_bytes(ListField::GrantType, &grant.to_be_bytes());
    }
    out.0
}

/// Returns the ID of the client that a row describes.
#[must_use]
pub fn client_id(row: RowFields<'_>) -> Option<ClientId> {
    ClientId::parse(std::str::from_utf8(row.first(ListField::ClientId)?).ok()?).ok()
}

fn text_field<'a>(clients: &'a ResourceList, id: &ResourceId, field: ListField) -> Option<&'a str> {
    std::str::from_utf8(clients.get(id)?.first(field)?).ok()
}

fn encode_cursor(clients: &ResourceList, id: &ResourceId) -> Option<String> {
    let name = text_field(clients, id, ListField::DisplayName)?.rsplitn(3, '\0').last()?;
    Some(format!("{} {name}", text_field(clients, id, ListField::ClientId)?))
}

impl ClientListQuery<'_> {
    /// Returns the page that follows the query's cursor.
    #[must_use]
    pub fn fetch_page(&self, clients: &ResourceList, now: Timestamp) -> ClientListPage {
        let Some(order) = clients.sorted_by(ListField::DisplayName) else {
            return ClientListPage { total: Some(0), ..ClientListPage::default() };
        };
        let text = fold_accents(self.text);
        let finder = Finder::new(text.as_bytes());
        let is_unused_filter = self.filter == ClientFilter::Unused;
        let idle_before_ms = if is_unused_filter { now.0.saturating_sub(UNUSED_DAYS * DAY_MS) } else { 0 };
        let predicate = |row: RowFields<'_>| {
            let mut texts = row.values(ListField::DisplayName).chain(row.values(ListField::Url));
            self.matches_filter(row, idle_before_ms) && texts.any(|value| finder.find(value).is_some())
        };
        let mut filter = RowFilter::new(&predicate).with_text(text.as_bytes());
        if !matches!(self.filter, ClientFilter::All | ClientFilter::Unused) {
            filter = filter.with_exact_value(ListField::ClientFlag, &[self.filter as u8]);
        }
        let is_unfiltered = text.is_empty() && self.filter == ClientFilter::All;
        let idle_count = clients.count_earlier(ListField::IdleSince, idle_before_ms);
        // With few matches, the page is taken from their selection, which avoids scanning the whole sort index.
        let few = if is_unfiltered {
            None
        } else if is_unused_filter && idle_count <= MAX_COUNTED {
            let idle = clients.sorted_by(ListField::IdleSince).map(|by_use| by_use.ids(0..idle_count));
            Some(clients.select_ids(idle.iter().flatten().filter(|id| clients.get(id).is_some_and(predicate))))
        } else {
            let name = format!("{:?} {idle_before_ms} {text}", self.filter);
            clients.select_at_most(name.as_bytes(), &filter, MAX_COUNTED)
        };
        let order = match &few {
            Some(selection) => order.restrict_to(selection),
            None => order,
        };
        let start = self.after.map_or(0, |cursor| {
            // Client IDs contain no spaces.
            let (id, name) = cursor.split_once(' ').unwrap_or((cursor, ""));
            order.count_before(Some(sort_text(name, id).as_bytes()), [0xff; 16], KeyInclusion::Inclusive)
        });
        let mut ids = clients.find_first(&filter, &order, start..order.len(), self.page_size.saturating_add(1), false);
        let has_more = ids.len() > self.page_size;
        ids.truncate(self.page_size);
        ClientListPage {
            next: ids.last().filter(|_| has_more).and_then(|last| encode_cursor(clients, last)),
            ids: ids.iter().filter_map(|id| client_id(clients.get(id)?)).collect(),
            total: if is_unfiltered { Some(clients.len()) } else { few.as_ref().map(RowSelection::len) },
        }
    }

    fn matches_filter(&self, row: RowFields<'_>, idle_before_ms: u64) -> bool {
        match self.filter {
            ClientFilter::All => true,
            ClientFilter::Unused => {
                row.first(ListField::IdleSince).is_some_and(|since| *since < encode_timestamp(idle_before_ms)[..])
            }
            flag => row.values(ListField::ClientFlag).any(|set| set == [flag as u8]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clients::client::Client;
    use crate::testing::{id, vo};

    #[test]
    fn pages_list_every_match_once_and_in_order() {
        let row = |number: u64| {
            let client = Client {
                client_name: format!("Portal {:04}", number / 3),
                redirect_uris: vec![format!("https://host{number}.example/cb")],
                active: !number.is_multiple_of(500),
                created_ms: number,
                ..Client::default()
            };
            let stored = StoredRecord::<Clients>::uncommitted((vo(), id(&format!("C{number:04}"))), client);
            (resource_id(stored.key.1.as_str()), Some(encode_row(&stored)))
        };
        let mut clients = ResourceList::default();
        clients.apply_changes(&(0..1500).map(row).collect(), &[&[ListField::DisplayName], &[ListField::IdleSince]]);
        for (text, filter, idle_before_ms, count, total) in [
            ("", ClientFilter::All, 0, 1500, Some(1500)),
            ("PORTAL", ClientFilter::All, 0, 1500, None),
            ("c01", ClientFilter::All, 0, 100, Some(100)),
            ("HOST7.example", ClientFilter::All, 0, 1, Some(1)),
            ("", ClientFilter::Suspended, 0, 3, Some(3)),
            ("", ClientFilter::Registered, 0, 0, Some(0)),
            ("", ClientFilter::Unused, 70, 70, Some(70)),
            ("", ClientFilter::Unused, 1200, 1200, None),
        ] {
            let mut ids = Vec::new();
            let mut after: Option<String> = None;
            loop {
                let query = ClientListQuery { text, filter, after: after.as_deref(), page_size: 50 };
                let page = query.fetch_page(&clients, Timestamp(UNUSED_DAYS * DAY_MS + idle_before_ms));
                assert_eq!(page.total, total, "{query:?}");
                ids.extend(page.ids);
                after = page.next;
                if after.is_none() {
                    break;
                }
            }
            assert_eq!(ids.len(), count, "{text} {filter:?}");
            assert!(ids.is_sorted_by(|left, right| left < right), "{text} {filter:?}");
        }
    }
}
