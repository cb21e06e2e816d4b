//! Records the services that exchanged a user's token for a refresh token of their own (RFC 8693). There may be
//! hundreds of such refresh tokens, and they are not listed per user. Instead, each service is recorded once.

use raft_store_core::{AbortError, DAY_MS, Read, Tx};

use super::record::{Consent, Consents, ExchangeRecord};
use super::remember::merge_scopes;
use crate::clients::client::Client;
use crate::ids::{ClientId, RealmId, UserId};
use crate::tokens::grant::{self, Grant};
use crate::tokens::scope::HeldScopes;
use crate::users::access_blocker::AccessMethod;

/// How long the record outlives the service's latest refresh token, in ms. A service may get a refresh token every
/// second, but its record is rewritten only once a day.
const EXPIRY_MARGIN_MS: u64 = DAY_MS;

impl ExchangeRecord {
    /// Builds a grant that is invalidated by the same events as the service's own grants.
    pub(crate) fn to_grant(&self, user: UserId, client: &ClientId) -> Grant {
        Grant {
            client_id: client.to_string(),
            user: user.0.to_vec(),
            created_revision: self.created_revision,
            ..Grant::default()
        }
    }
}

/// Records that a service got a refresh token for a user, valid until `expires_ms`. `path_scopes` lists the realm's
/// custom path scopes.
pub(crate) fn record(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    client: &Client,
    new_grant: &Grant,
    expires_ms: u64,
    path_scopes: &[String],
) -> Result<(), AbortError> {
    let user = new_grant.user()?;
    let id = new_grant.client()?;
    let key = (realm.clone(), user, id.clone());
    // Each file has its own path, so record the client's covering scopes, which stay the same.
    let client_scopes = client.scopes()?;
    let scopes = HeldScopes::new(&client_scopes, path_scopes).filter_covering(&new_grant.scopes()?);
    let row = tx.get::<Consents>(&key)?.map_or_else(Consent::default, |consent| consent.row);
    let previous = match &row.exchange {
        Some(previous)
            if grant::validate_user_grant(tx, realm, &previous.to_grant(user, &id), AccessMethod::RefreshToken)?
                .is_ok() =>
        {
            Some(previous)
        }
        _ => None,
    };
    let recorded = previous.map(ExchangeRecord::scopes).transpose()?.unwrap_or_default();
    if previous.is_some_and(|previous| previous.until_ms >= expires_ms)
        && scopes.iter().all(|scope| recorded.has(scope.as_str()))
    {
        return Ok(());
    }
    let exchange = ExchangeRecord {
        scope: merge_scopes(&scopes, &recorded).to_string(),
        since_ms: tx.now().0,
        until_ms: expires_ms.saturating_add(EXPIRY_MARGIN_MS),
        created_revision: new_grant.created_revision,
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Consents>(key, Consent { exchange: Some(exchange), ..row })?;
    Ok(())
}
