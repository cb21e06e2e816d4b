//! Approvals that a user wants remembered: which client may have which scopes without asking again.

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

/// How long a short approval holds, in ms. INDIGO's hour.
pub const ONE_HOUR_MS: u64 = 3_600_000;
/// Redirect URIs that one record holds approvals for: as many as a client may register.
const MAX_APPROVALS: usize = 100;
/// Bytes of earlier scopes that an approval keeps. Without this limit, a client that asks for another path each time
/// would let its record grow until it can't be read again, or written in one transaction.
const MAX_KEPT: usize = 8 * 1024;
/// Bytes of audiences that an approval keeps, for the same reason.
const MAX_AUDIENCE_BYTES: usize = 2 * 1024;

/// How long a user wants an approval remembered. The names are those of INDIGO's form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remember {
    /// Not at all.
    No,
    /// For [`ONE_HOUR_MS`].
    OneHour,
    /// Until the user takes it back.
    UntilRevoked,
}

impl Remember {
    /// By its name in the form.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        match name {
            "none" => Some(Self::No),
            "one-hour" => Some(Self::OneHour),
            "until-revoked" => Some(Self::UntilRevoked),
            _ => None,
        }
    }

    /// Its name in the form.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::No => "none",
            Self::OneHour => "one-hour",
            Self::UntilRevoked => "until-revoked",
        }
    }
}

/// Whether an approval for this client and redirect URI may be remembered. The client's identity must be certain:
/// either it authenticates when it redeems the code, or the code goes to an https host. A loopback port or a custom
/// scheme proves nothing: any program can listen there (RFC 8252 §8.6).
///
/// # Errors
/// When the record holds a value this version does not know.
pub fn may_be_remembered(client: &Client, redirect_uri: &str) -> Result<bool, Abort> {
    Ok(client.auth_method()? != AuthMethod::None || redirect_uri.starts_with("https://"))
}

/// A user's approvals as recorded, by client. Some may no longer be valid: [`accesses`] leaves those out.
///
/// # Errors
/// When storage fails.
pub(crate) fn list(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Vec<Stored<Consents>>, Abort> {
    read.all::<ConsentsOfUser>(&(realm.clone(), user))
}

/// What an approval is given for.
pub(crate) struct Place<'a> {
    /// The user who gives it.
    pub(crate) user: UserId,
    /// Which client it is for.
    pub(crate) client: &'a ClientId,
    /// The redirect URI, as it is registered.
    pub(crate) redirect_uri: &'a str,
    /// The audiences of the authorization request.
    pub(crate) audiences: &'a [String],
}

impl Place<'_> {
    /// The audiences that are compared and stored. Nodes of 0.3 would drop them, and users would be asked each time.
    fn audiences_at(&self, level: Level) -> &[String] {
        if level < Level::RELEASE_0_4 { &[] } else { self.audiences }
    }
}

/// Whether an approval covers these scopes. One that was given to an earlier client of the same id covers nothing.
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

/// Whether this scope was approved, or the one that tells the same claim among others.
fn covered(approved: &ScopeList, scope: &Scope) -> bool {
    approved.has(scope.as_str()) || single_claim(scope.as_str()).is_some_and(|(_, whole)| approved.has(whole))
}

/// Whether an approval is still valid, and was given to this client and not to an earlier one of the same id.
fn counts(approval: &Approval, client: &Stored<Clients>, now: Timestamp) -> bool {
    let by_whom = !approval.for_everybody || client.row.approved_for_everybody;
    by_whom && approval.holds(now) && approval.given_ms >= client.row.created_ms
}

/// The scopes that were approved now, and as many of those approved before as there is room for.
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

/// The audiences that were approved now and before, as far as there is room. The user is asked again about the others.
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

/// Remembers an approval. If it and the one before both last until revoked, their scopes are joined; otherwise it
/// replaces the one before.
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

/// Notes that a client that is approved for everybody learns of somebody who was not asked: they see it among those that do.
pub(crate) fn note_unasked(tx: &mut Tx<'_>, realm: &RealmId, at: &Place<'_>, scopes: &ScopeList) -> Result<(), Abort> {
    if covers(tx, realm, at, scopes)? { Ok(()) } else { note(tx, realm, at, scopes, 0, true) }
}

/// Writes an approval; `expires_ms` zero: it lasts until it is taken back.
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
