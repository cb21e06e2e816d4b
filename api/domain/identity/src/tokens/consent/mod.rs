//! Remembered consent: the scopes that a client may obtain without prompting the user again.

mod access;
mod exchange;
mod record;
mod remove;
mod users;

#[cfg(test)]
mod access_test;
#[cfg(test)]
mod everybody_test;
#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Level, Read, Stored, Timestamp, Tx};

pub(crate) use access::accesses;
pub use access::{Access, Accesses, MAX_ACCESSES};
pub use record::{Approval, Consent, Consents, ConsentsByClient, ConsentsOfUser, Exchange};
pub use remove::{NoAccess, remove};

pub(crate) use exchange::note as note_exchange;
pub(crate) use remove::purge;
pub(crate) use users::count as count_users;
pub use users::{MOST_COUNTED, Users};

use crate::client::{self, AuthMethod, Client, Clients};
use crate::ids::{ClientId, RealmId, UserId};
use crate::scope::{MAX_SCOPES, Scope, ScopeList, single_claim};

/// How long short-term consent lasts, in ms. One hour, as in INDIGO IAM.
pub const ONE_HOUR_MS: u64 = 3_600_000;
/// Maximum number of redirect URIs for which one record holds consent: as many as a client may register.
const MAX_APPROVALS: usize = 100;
/// Maximum size in bytes of the earlier scopes that a consent entry keeps. Without this limit, a client that requests
/// another path each time would grow its record until it could no longer be read, or written in one transaction.
const MAX_KEPT: usize = 8 * 1024;
/// Maximum size in bytes of the audiences that a consent entry keeps, also to bound the record's size.
const MAX_AUDIENCE_BYTES: usize = 2 * 1024;

/// How long a user wants their consent remembered. The form values are those of INDIGO IAM.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remember {
    /// The consent is not remembered.
    No,
    /// For [`ONE_HOUR_MS`].
    OneHour,
    /// Until the user revokes it.
    UntilRevoked,
}

impl Remember {
    /// Parses the form value.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        match name {
            "none" => Some(Self::No),
            "one-hour" => Some(Self::OneHour),
            "until-revoked" => Some(Self::UntilRevoked),
            _ => None,
        }
    }

    /// Returns the form value.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::No => "none",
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
pub fn may_be_remembered(client: &Client, redirect_uri: &str) -> Result<bool, Abort> {
    Ok(client.auth_method()? != AuthMethod::None || redirect_uri.starts_with("https://"))
}

/// Lists a user's stored consent records, ordered by client. Some may no longer be valid; [`accesses`] omits those.
///
/// # Errors
/// When storage fails.
pub(crate) fn list(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Vec<Stored<Consents>>, Abort> {
    read.all::<ConsentsOfUser>(&(realm.clone(), user))
}

/// The user, client, redirect URI and audiences that a consent applies to.
pub(crate) struct Place<'a> {
    /// The user who consents.
    pub(crate) user: UserId,
    /// The client that receives the consent.
    pub(crate) client: &'a ClientId,
    /// The redirect URI, as registered.
    pub(crate) redirect_uri: &'a str,
    /// The audiences of the authorization request.
    pub(crate) audiences: &'a [String],
}

impl Place<'_> {
    /// Returns the audiences to compare and store at this cluster level. There are none before 0.4: nodes of 0.3 would
    /// drop them, and users would be prompted every time.
    fn audiences_at(&self, level: Level) -> &[String] {
        if level < Level::RELEASE_0_4 { &[] } else { self.audiences }
    }
}

/// Returns whether remembered consent covers these scopes. Consent given to an earlier client with the same ID covers
/// nothing.
pub(crate) fn covers(read: &impl Read, realm: &RealmId, at: &Place<'_>, scopes: &ScopeList) -> Result<bool, Abort> {
    let Some(consent) = read.get::<Consents>(&(realm.clone(), at.user, at.client.clone()))? else { return Ok(false) };
    let Some(client) = client::get(read, realm, at.client)? else { return Ok(false) };
    let here = |approval: &&Approval| approval.redirect_uri == at.redirect_uri && counts(approval, &client, read.now());
    for approval in consent.row.approvals.iter().filter(here) {
        let approved = approval.scopes()?;
        let has_audiences = at.audiences_at(read.level()).iter().all(|audience| approval.audiences.contains(audience));
        if has_audiences && scopes.iter().all(|scope| covered(&approved, scope)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns whether the user consented to this scope or, for a single-claim scope, to the scope that includes the claim.
fn covered(approved: &ScopeList, scope: &Scope) -> bool {
    approved.has(scope.as_str()) || single_claim(scope.as_str()).is_some_and(|(_, whole)| approved.has(whole))
}

/// Returns whether a consent entry is still valid and was given to this client, not to an earlier one with the same ID.
fn counts(approval: &Approval, client: &Stored<Clients>, now: Timestamp) -> bool {
    let by_whom = !approval.for_everybody || client.row.approved_for_everybody;
    by_whom && approval.holds(now) && approval.given_ms >= client.row.created_ms
}

/// Returns the newly consented scopes, followed by as many earlier ones as fit.
fn joined(now: &ScopeList, before: &ScopeList) -> ScopeList {
    let all: ScopeList = now.iter().chain(before).cloned().collect();
    let mut kept = 0;
    let mut fits = |(place, scope): &(usize, &Scope)| {
        if *place >= now.len() {
            kept += scope.as_str().len() + 1;
        }
        kept <= MAX_KEPT
    };
    all.iter().take(MAX_SCOPES).enumerate().take_while(&mut fits).map(|(_, scope)| scope.clone()).collect()
}

/// Returns the newly consented audiences and the earlier ones, as far as they fit. The user is prompted again for the
/// rest.
fn joined_audiences(now: &[String], before: &[String]) -> Vec<String> {
    let mut bytes = 0;
    let all = now.iter().chain(before.iter().filter(|audience| !now.contains(audience)));
    all.take_while(|audience| {
        bytes += audience.len();
        bytes <= MAX_AUDIENCE_BYTES
    })
    .cloned()
    .collect()
}

/// Remembers a user's consent. If both it and the previous consent last until revoked, their scopes are merged;
/// otherwise it replaces the previous one.
pub(crate) fn remember(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    at: &Place<'_>,
    scopes: &ScopeList,
    how: Remember,
) -> Result<(), Abort> {
    match how {
        Remember::No => Ok(()),
        Remember::OneHour => note(tx, realm, at, scopes, tx.now().plus_ms(ONE_HOUR_MS).0, false),
        Remember::UntilRevoked => note(tx, realm, at, scopes, 0, false),
    }
}

/// Records that a client approved for all users received a user's data without a prompt, so that the user sees it among
/// the clients with access.
pub(crate) fn note_unasked(tx: &mut Tx<'_>, realm: &RealmId, at: &Place<'_>, scopes: &ScopeList) -> Result<(), Abort> {
    if covers(tx, realm, at, scopes)? { Ok(()) } else { note(tx, realm, at, scopes, 0, true) }
}

/// Stores a consent entry. If `expires_ms` is zero, it lasts until revoked.
pub(crate) fn note(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    at: &Place<'_>,
    scopes: &ScopeList,
    expires_ms: u64,
    for_everybody: bool,
) -> Result<(), Abort> {
    let now = tx.now();
    let key = (realm.clone(), at.user, at.client.clone());
    let mut row = tx.get::<Consents>(&key)?.map_or_else(Consent::default, |consent| consent.row);
    row.approvals.retain(|approval| approval.holds(now));
    let is_alike =
        |approval: &Approval| approval.redirect_uri == at.redirect_uri && approval.for_everybody == for_everybody;
    let before = row.approvals.iter().position(is_alike);
    let before = before.map(|place| row.approvals.remove(place));
    let before = before.filter(|before| before.expires_ms == 0 && expires_ms == 0);
    let audiences =
        joined_audiences(at.audiences_at(tx.level()), before.as_ref().map_or(&[], |before| &before.audiences));
    let scopes = match before {
        Some(before) => joined(scopes, &before.scopes()?),
        None => scopes.clone(),
    };
    row.approvals.push(Approval {
        redirect_uri: at.redirect_uri.to_owned(),
        scope: scopes.to_string(),
        expires_ms,
        given_ms: now.0,
        for_everybody,
        audiences,
    });
    let surplus = row.approvals.len().saturating_sub(MAX_APPROVALS);
    row.approvals.drain(..surplus);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Consents>(key, row)?;
    Ok(())
}
