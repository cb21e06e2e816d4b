//! Remembered consent: the scopes that a client may obtain without prompting the user again.

mod access;
mod exchange;
mod record;
mod remember;
mod revoke;
mod user_count;

#[cfg(test)]
mod access_test;
#[cfg(test)]
mod preapproved_test;
#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Timestamp};

pub(crate) use access::list_client_access;
pub use access::{ClientAccess, ClientAccessList, MAX_LISTED_CLIENTS};
pub use record::{Consent, ConsentEntry, Consents, ConsentsByClient, ConsentsOfUser, ExchangeRecord};
pub use revoke::{AccessNotFoundError, revoke};

pub(crate) use exchange::record as record_exchange;
pub(crate) use remember::{ConsentOrigin, record_preapproved, remember, store_entry};
pub(crate) use revoke::purge;
pub(crate) use user_count::count as count_users;
pub use user_count::{ClientUserCount, MAX_COUNTED_USERS};

use crate::clients::client::{self, AuthMethod, Client, Clients};
use crate::ids::{ClientId, RealmId, UserId};
use crate::tokens::scope::{Scope, ScopeList, parse_single_claim};

/// How long short-term consent lasts, in ms. One hour, as in INDIGO IAM.
pub const ONE_HOUR_MS: u64 = 3_600_000;
/// Maximum number of redirect URIs for which one record holds consent: as many as a client may register.
const MAX_ENTRIES: usize = 100;
/// Maximum size in bytes of the earlier scopes that a consent entry keeps. Without this limit, a client that requests
/// another path each time would grow its record until it could no longer be read, or written in one transaction.
const MAX_EARLIER_SCOPE_BYTES: usize = 8 * 1024;
/// Maximum size in bytes of the audiences that a consent entry keeps, also to bound the record's size.
const MAX_AUDIENCE_BYTES: usize = 2 * 1024;

/// How long a user wants their consent remembered. The form values are those of INDIGO IAM.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConsentDuration {
    /// The consent is not remembered.
    Once,
    /// For [`ONE_HOUR_MS`].
    OneHour,
    /// Until the user revokes it.
    UntilRevoked,
}

impl ConsentDuration {
    /// Parses the form value.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        match name {
            "none" => Some(Self::Once),
            "one-hour" => Some(Self::OneHour),
            "until-revoked" => Some(Self::UntilRevoked),
            _ => None,
        }
    }

    /// Returns the form value.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Once => "none",
            Self::OneHour => "one-hour",
            Self::UntilRevoked => "until-revoked",
        }
    }
}

/// Returns whether consent for this client and redirect URI may be remembered. The client's identity must be assured:
/// either it authenticates when it redeems the code, or the code goes to an HTTPS host. A loopback port or a custom
/// scheme proves nothing, because any program can listen there (RFC 8252 §8.6).
///
/// # Errors
/// When the record holds a value this version does not know.
pub fn can_be_remembered(client: &Client, redirect_uri: &str) -> Result<bool, AbortError> {
    Ok(client.auth_method()? != AuthMethod::None || redirect_uri.starts_with("https://"))
}

/// Lists a user's stored consent records, ordered by client. Some may no longer be valid; [`list_client_access`] omits
/// those.
///
/// # Errors
/// When storage fails.
pub(crate) fn list(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Vec<StoredRecord<Consents>>, AbortError> {
    read.all::<ConsentsOfUser>(&(realm.clone(), user))
}

/// The user, client, redirect URI and audiences that a consent applies to.
pub(crate) struct ConsentTarget<'a> {
    /// The user who consents.
    pub(crate) user: UserId,
    /// The client that receives the consent.
    pub(crate) client: &'a ClientId,
    /// The redirect URI, as registered.
    pub(crate) redirect_uri: &'a str,
    /// The audiences of the authorization request.
    pub(crate) audiences: &'a [String],
}

impl ConsentTarget<'_> {
    /// Returns the audiences to compare and store at this cluster level. There are none before 0.4: nodes of 0.3 would
    /// drop them, and users would be prompted every time.
    fn audiences_at(&self, level: ClusterLevel) -> &[String] {
        if level < ClusterLevel::RELEASE_0_4 { &[] } else { self.audiences }
    }
}

/// Returns whether remembered consent covers these scopes. Consent given to an earlier client with the same ID covers
/// nothing.
pub(crate) fn covers(
    read: &dyn Read,
    realm: &RealmId,
    target: &ConsentTarget<'_>,
    scopes: &ScopeList,
) -> Result<bool, AbortError> {
    let Some(consent) = read.get::<Consents>(&(realm.clone(), target.user, target.client.clone()))? else {
        return Ok(false);
    };
    let Some(client) = client::get(read, realm, target.client)? else { return Ok(false) };
    let applies =
        |entry: &&ConsentEntry| entry.redirect_uri == target.redirect_uri && is_entry_valid(entry, &client, read.now());
    for entry in consent.row.approvals.iter().filter(applies) {
        let consented = entry.scopes()?;
        let has_audiences = target.audiences_at(read.level()).iter().all(|audience| entry.audiences.contains(audience));
        if has_audiences && scopes.iter().all(|scope| is_scope_covered(&consented, scope)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns whether the user consented to this scope or, for a single-claim scope, to the scope that includes the claim.
fn is_scope_covered(consented: &ScopeList, scope: &Scope) -> bool {
    consented.has(scope.as_str()) || parse_single_claim(scope.as_str()).is_some_and(|(_, whole)| consented.has(whole))
}

/// Returns whether a consent entry is still valid and was given to this client, not to an earlier one with the same ID.
fn is_entry_valid(entry: &ConsentEntry, client: &StoredRecord<Clients>, now: Timestamp) -> bool {
    let is_authorized = !entry.for_all_users || client.row.approved_for_everybody;
    is_authorized && entry.is_unexpired(now) && entry.given_ms >= client.row.created_ms
}
