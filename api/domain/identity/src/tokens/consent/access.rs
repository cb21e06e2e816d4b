//! Lists the clients that have access to a user's data through remembered consent, active refresh families or exchanged
//! tokens. Each can exist without the others: one-time consent leaves only a family, and consent remains after the
//! family has expired.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{Abort, Read, Stored};

use super::{counts, list};
use crate::client::{self, Clients};
use crate::grant;
use crate::ids::{ClientId, RealmId, UserId};
use crate::obstacle::Way;
use crate::refresh::FamiliesOfUser;
use crate::scope::{MAX_SCOPES, ScopeList};

/// Maximum number of clients listed at a time, so that the page stays readable. Further clients appear as listed ones
/// lose their access.
pub const MAX_ACCESSES: usize = 200;

/// A client's access to a user's data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access {
    /// The client.
    pub client: Stored<Clients>,
    /// The scopes that the client may have, most recently granted first; at most [`MAX_SCOPES`].
    pub scopes: ScopeList,
    /// The audiences that the user consented to.
    pub audiences: Vec<String>,
    /// When the user last granted access, in ms of cluster time.
    pub since_ms: u64,
    /// Expiry time, in ms of cluster time; `None` if the access lasts until the user revokes it.
    pub until_ms: Option<u64>,
    /// Whether consent is remembered, so that the user is not prompted again.
    pub remembered: bool,
}

/// The clients that have access, most recently granted first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Accesses {
    /// At most [`MAX_ACCESSES`] clients.
    pub clients: Vec<Access>,
    /// Whether more clients have access than are listed.
    pub more: bool,
}

/// The access that one stored record grants.
struct Part {
    scopes: ScopeList,
    since_ms: u64,
    until_ms: Option<u64>,
}

/// All records that grant access to one client.
struct Parts {
    client: Stored<Clients>,
    approvals: Vec<Part>,
    families: Vec<Part>,
    audiences: BTreeSet<String>,
}

impl Parts {
    const fn of(client: Stored<Clients>) -> Self {
        Self { client, approvals: Vec::new(), families: Vec::new(), audiences: BTreeSet::new() }
    }

    /// Merges the records. Returns `None` if there are none.
    fn joined(self) -> Option<Access> {
        let remembered = !self.approvals.is_empty();
        let mut parts = self.approvals;
        parts.extend(self.families);
        parts.sort_by_key(|part| std::cmp::Reverse(part.since_ms));
        let scopes: ScopeList = parts.iter().flat_map(|part| part.scopes.iter().cloned()).collect();
        let latest = parts.iter().map(|part| part.until_ms).collect::<Option<Vec<_>>>();
        Some(Access {
            client: self.client,
            audiences: self.audiences.into_iter().collect(),
            since_ms: parts.first()?.since_ms,
            until_ms: latest.and_then(|all| all.into_iter().max()),
            scopes: scopes.iter().take(MAX_SCOPES).cloned().collect(),
            remembered,
        })
    }
}

/// Lists the clients that have access to a user's data.
///
/// # Errors
/// When storage fails.
pub(crate) fn accesses(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Accesses, Abort> {
    let mut found: BTreeMap<ClientId, Parts> = BTreeMap::new();
    for consent in list(read, realm, user)? {
        let Some(client) = client::get(read, realm, &consent.key.2)? else { continue };
        let mut parts = Parts::of(client);
        for approval in consent.row.approvals.iter().filter(|one| counts(one, &parts.client, read.now())) {
            let until_ms = Some(approval.expires_ms).filter(|at| *at != 0);
            parts.approvals.push(Part { scopes: approval.scopes()?, since_ms: approval.given_ms, until_ms });
            parts.audiences.extend(approval.audiences.iter().cloned());
        }
        if let Some(exchange) = consent.row.exchange.filter(|exchange| read.now().0 < exchange.until_ms)
            && grant::live(read, realm, &exchange.grant(user, &consent.key.2), Way::RefreshToken)?.is_ok()
        {
            let (since_ms, until_ms) = (exchange.since_ms, Some(exchange.until_ms));
            parts.families.push(Part { scopes: exchange.scopes()?, since_ms, until_ms });
        }
        found.insert(consent.key.2, parts);
    }
    for family in read.all::<FamiliesOfUser>(&(realm.clone(), user))? {
        let (grant, row) = (family.row.grant()?, &family.row);
        let Ok(live) = grant::live(read, realm, grant, Way::RefreshToken)? else { continue };
        let part = Part { scopes: grant.scopes()?, since_ms: row.created_ms, until_ms: Some(row.expires_ms) };
        let parts = found.entry(grant.client()?).or_insert_with(|| Parts::of(live.client));
        parts.families.push(part);
        parts.audiences.extend(grant.audience.iter().cloned());
    }
    let mut clients: Vec<Access> = found.into_values().filter_map(Parts::joined).collect();
    clients.sort_by_key(|access| std::cmp::Reverse(access.since_ms));
    let more = clients.len() > MAX_ACCESSES;
    clients.truncate(MAX_ACCESSES);
    Ok(Accesses { clients, more })
}

/// Counts a client's active refresh families for a user.
pub(super) fn families(read: &impl Read, realm: &RealmId, user: UserId, client: &ClientId) -> Result<usize, Abort> {
    let mut living = 0;
    for family in read.all::<FamiliesOfUser>(&(realm.clone(), user))? {
        let grant = family.row.grant()?;
        if grant.client_id == client.as_str() && grant::live(read, realm, grant, Way::RefreshToken)?.is_ok() {
            living += 1;
        }
    }
    Ok(living)
}
