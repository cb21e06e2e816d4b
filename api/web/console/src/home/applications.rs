//! The clients that a user can open: those that they use and those of the organisation.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Stored, View};
use woad_identity::access::Seen;
use woad_identity::client::Clients;
use woad_identity::{ClientId, UserId};
use woad_ui::client_words;

/// The number of the organisation's clients shown per page.
const SHOWN: usize = 50;
/// The maximum number of characters shown of a client's description.
const WORDS: usize = 120;

/// A link to a client's home page.
pub(super) struct Link {
    pub(super) href: String,
    pub(super) name: String,
    /// The client's description; may be empty.
    pub(super) words: String,
}

/// The links of one page.
pub(super) struct Links {
    pub(super) all: Vec<Link>,
    /// The last client on this page, if more follow.
    pub(super) next: Option<ClientId>,
}

/// Builds the link to a client. Returns `None` if it has no home page that can be opened.
fn link(client: &Stored<Clients>) -> Option<Link> {
    let href = client.row.client_uri.as_str();
    let web = ["https://", "http://"].iter().any(|scheme| href.starts_with(scheme));
    let line = client.row.client_description.lines().next().unwrap_or_default();
    let mut words: String = line.chars().take(WORDS).collect();
    if words.len() < line.len() {
        words.push('…');
    }
    let name = client_words::name(client).to_owned();
    (web && client.row.active).then(|| Link { href: href.to_owned(), name, words })
}

/// Lists the clients that a user uses, most recent first, and then the organisation's clients by name, starting after
/// `after`.
pub(super) fn of(seen: Seen<'_, View<'_>>, person: UserId, after: Option<&ClientId>) -> Result<Links, Abort> {
    let used = seen.accesses(person)?.clients;
    let known: BTreeSet<&ClientId> = used.iter().map(|access| &access.client.key.1).collect();
    let found = seen.clients_with_home_page(after, SHOWN + 1)?;
    let next = found.get(SHOWN.saturating_sub(1)).filter(|_| found.len() > SHOWN).map(|last| last.key.1.clone());
    let first = used.iter().filter(|_| after.is_none()).filter_map(|access| link(&access.client));
    let others = found.iter().take(SHOWN).filter(|client| !known.contains(&client.key.1)).filter_map(link);
    Ok(Links { all: first.chain(others).collect(), next })
}
