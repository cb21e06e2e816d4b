//! Services that exchanged a token about a person for a refresh token of their own (RFC 8693). There may be hundreds of such
//! refresh tokens, and no list of the person's has them: instead each service is noted once.

use raft_store_core::{Abort, Read, Tx};

use super::joined;
use super::record::{Consent, Consents, Exchange};
use crate::client::Client;
use crate::grant::{self, Grant};
use crate::ids::{ClientId, RealmId, UserId};
use crate::obstacle::Way;
use crate::scope::Held;

/// How much longer than its latest refresh token a service is noted: it may get one every second, and is noted anew once a day.
const NOTED_LONGER_MS: u64 = 24 * 3600 * 1000;

impl Exchange {
    /// A grant that ends by whatever ends the service's own.
    pub(super) fn grant(&self, user: UserId, client: &ClientId) -> Grant {
        Grant {
            client_id: client.to_string(),
            user: user.0.to_vec(),
            born_revision: self.born_revision,
            ..Grant::default()
        }
    }
}

/// Notes that a service got a refresh token about a person that lasts until `expires_ms`. `realm_paths` names the realm's own
/// scopes that a path follows.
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
    // Each file has a path of its own. What the client may have at most stays the same.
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
