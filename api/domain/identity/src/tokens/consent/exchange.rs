//! Records the services that exchanged a user's token for a refresh token of their own (RFC 8693). There may be
//! hundreds of such refresh tokens, and they are not listed per user. Instead, each service is recorded once.

use raft_store_core::{Abort, Read, Tx};

use super::joined;
use super::record::{Consent, Consents, Exchange};
use crate::client::Client;
use crate::grant::{self, Grant};
use crate::ids::{ClientId, RealmId, UserId};
use crate::obstacle::Way;
use crate::scope::Held;

/// How long the record outlives the service's latest refresh token, in ms. A service may get a refresh token every
/// second, but its record is rewritten only once a day.
const NOTED_LONGER_MS: u64 = 24 * 3600 * 1000;

impl Exchange {
    /// Builds a grant that is invalidated by the same events as the service's own grants.
    pub(super) fn grant(&self, user: UserId, client: &ClientId) -> Grant {
        Grant {
            client_id: client.to_string(),
            user: user.0.to_vec(),
            born_revision: self.born_revision,
            ..Grant::default()
        }
    }
}

/// Records that a service got a refresh token for a user, valid until `expires_ms`. `realm_paths` lists the realm's
/// custom path scopes.
pub(crate) fn note(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    client: &Client,
    given: &Grant,
    expires_ms: u64,
    realm_paths: &[String],
) -> Result<(), Abort> {
    let (user, id) = (given.user()?, given.client()?);
    let key = (realm.clone(), user, id.clone());
    // Each file has its own path, so record the client's covering scopes, which stay the same.
    let held = client.scopes()?;
    let scopes = Held::new(&held, realm_paths).those_that_allow(&given.scopes()?);
    let row = tx.get::<Consents>(&key)?.map_or_else(Consent::default, |consent| consent.row);
    let before = match &row.exchange {
        Some(before) if grant::live(tx, realm, &before.grant(user, &id), Way::RefreshToken)?.is_ok() => Some(before),
        _ => None,
    };
    let noted = before.map(Exchange::scopes).transpose()?.unwrap_or_default();
    if before.is_some_and(|before| before.until_ms >= expires_ms) && scopes.iter().all(|one| noted.has(one.as_str())) {
        return Ok(());
    }
    let exchange = Exchange {
        scope: joined(&scopes, &noted).to_string(),
        since_ms: tx.now().0,
        until_ms: expires_ms.saturating_add(NOTED_LONGER_MS),
        born_revision: given.born_revision,
    };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Consents>(key, Consent { exchange: Some(exchange), ..row })?;
    Ok(())
}
