//! Scopes that a realm has of its own, beside those that every installation knows. One may also say something else of a scope
//! that is known everywhere: that clients have it by default, for example.

mod change;
mod record;

#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Read, Stored, Table};

pub use change::{
    MAX_REALM_SCOPES, NewRealmScope, NoSuchRealmScope, RealmScopeError, RealmScopeFault, create, delete, describe,
    replace,
};
pub use record::{RealmScope, RealmScopeId, RealmScopes, ScopesOfRealm};

use crate::ids::RealmId;
use crate::scope::system::SYSTEM_SCOPES;

/// A scope that clients of a realm may be given without further ado.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownScope {
    /// The scope; of one with paths that for all of them.
    pub value: String,
    /// What it lets an application do; empty where the pages have words of their own.
    pub description: String,
    /// Only an operator can give it to a client.
    pub restricted: bool,
    /// Clients have it that are made without naming scopes.
    pub default: bool,
}

/// The realm's own scopes, by number.
///
/// # Errors
/// When storage fails.
pub fn list(read: &impl Read, realm: &RealmId) -> Result<Vec<Stored<RealmScopes>>, Abort> {
    if read.level() < RealmScopes::SINCE { Ok(Vec::new()) } else { read.all::<ScopesOfRealm>(realm) }
}

/// Every scope that a realm knows: those of each installation, then its own.
///
/// # Errors
/// When storage fails.
pub fn known(read: &impl Read, realm: &RealmId) -> Result<Vec<KnownScope>, Abort> {
    let system = SYSTEM_SCOPES.iter().map(|scope| KnownScope {
        value: scope.value.to_owned(),
        description: String::new(),
        restricted: scope.restricted,
        default: scope.default,
    });
    let mut all: Vec<KnownScope> = system.collect();
    for RealmScope { value, description, restricted, default, path, .. } in
        list(read, realm)?.into_iter().map(|stored| stored.row)
    {
        let value = if path { format!("{value}:/") } else { value };
        let own = KnownScope { value, description, restricted, default };
        match all.iter_mut().find(|known| known.value == own.value) {
            Some(known) => *known = own,
            None => all.push(own),
        }
    }
    Ok(all)
}
