//! A realm's custom scopes, in addition to the system scopes of every installation. A custom scope can also override a
//! system scope's settings, for example to make it a default scope.

mod manage;
mod record;

#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read, StoredRecord, Table};

pub use manage::{
    InvalidRealmScopeError, MAX_REALM_SCOPES, NewRealmScope, RealmScopeError, RealmScopeNotFoundError, create, delete,
    replace, upsert,
};
pub use record::{RealmScope, RealmScopeId, RealmScopes, ScopesOfRealm};

use crate::ids::RealmId;
use crate::tokens::scope::system::SYSTEM_SCOPES;

/// A system or custom scope that a realm defines for its clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownScope {
    /// The scope. For a path scope, this is the root scope that covers all paths.
    pub value: String,
    /// A description of what the scope allows a client to do; empty if the pages have built-in text for it.
    pub description: String,
    /// Whether only administrators and operators can give the scope to a client.
    pub restricted: bool,
    /// Whether clients that are created without a list of scopes get this scope.
    pub default: bool,
}

/// Lists the realm's custom scopes, ordered by ID.
///
/// # Errors
/// When storage fails.
pub fn list(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<RealmScopes>>, AbortError> {
    if read.level() < RealmScopes::SINCE { Ok(Vec::new()) } else { read.all::<ScopesOfRealm>(realm) }
}

/// Lists every scope that a realm knows: the system scopes, then its custom ones.
///
/// # Errors
/// When storage fails.
pub fn list_known(read: &dyn Read, realm: &RealmId) -> Result<Vec<KnownScope>, AbortError> {
    let system = SYSTEM_SCOPES.iter().map(|scope| KnownScope {
        value: scope.value.to_owned(),
        description: String::new(),
        restricted: scope.restricted,
        default: scope.default,
    });
    let mut scopes: Vec<KnownScope> = system.collect();
    for RealmScope { value, description, restricted, default, path, .. } in
        list(read, realm)?.into_iter().map(|stored| stored.row)
    {
        let value = if path { format!("{value}:/") } else { value };
        let custom = KnownScope { value, description, restricted, default };
        match scopes.iter_mut().find(|candidate| candidate.value == custom.value) {
            Some(existing) => *existing = custom,
            None => scopes.push(custom),
        }
    }
    Ok(scopes)
}
