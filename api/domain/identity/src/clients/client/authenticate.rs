//! Client authentication.

use raft_store_core::{Abort, Read, Sealed, Stored, Table as _, Tx};

use super::assertion::{Assertion, AssertionFault};
use super::certificate::ClientCertificate;
use super::key_set::KeySet;
use super::kinds::AuthMethod;
use super::record::{Client, Clients};
use super::secret::{MAX_SECRET, SecretKey};
use super::used_assertion::{self, UsedAssertions};
use crate::binding::{Confirmation, Possession};
use crate::ids::{ClientId, RealmId};
use crate::realm::Realms;
use crate::restore;

/// The client's credentials in a request.
#[derive(Clone, Copy)]
pub struct Presented<'a> {
    /// The client id as sent, which may be malformed.
    pub client_id: &'a str,
    /// The credential that was sent with the id.
    pub proof: Proof<'a>,
}

/// The credential with which a client authenticates.
#[derive(Clone, Copy)]
pub enum Proof<'a> {
    /// No credential, as for a public client.
    None,
    /// The secret as sent, in the header or in the form.
    Secret(&'a str, AuthMethod),
    /// An assertion, and the keys at the client's `jwks_uri` if it has one.
    Assertion(&'a Assertion, Option<&'a FetchedKeys>),
    /// The TLS client certificate of the connection, and the keys at the client's `jwks_uri`.
    Certificate(&'a ClientCertificate, Option<&'a FetchedKeys>),
}

/// Keys fetched from a client's `jwks_uri`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FetchedKeys {
    /// The URI that the keys were fetched from.
    pub uri: String,
    /// The fetched key set.
    pub keys: std::sync::Arc<KeySet>,
}

impl std::fmt::Debug for Presented<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Presented").finish_non_exhaustive()
    }
}

/// A client authentication failure. Protocol callers are told only of [`ClientAuthError::Suspended`] and of errors in
/// the assertion itself ([`AssertionFault`]); the other variants are for logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ClientAuthError {
    /// The client does not exist.
    #[error("client unknown")]
    UnknownClient,
    /// The secret is wrong, missing or expired.
    #[error("client secret wrong")]
    WrongSecret,
    /// The method is not one that the client is registered for.
    #[error("client authentication method is not the registered one")]
    WrongMethod,
    /// None of the client's keys signed the assertion or matches the certificate.
    #[error("no key of the client matches")]
    WrongKey,
    /// The certificate does not have the name registered for the client.
    #[error("client certificate does not have the registered name")]
    WrongCertificate,
    /// The assertion is invalid, regardless of the client.
    #[error(transparent)]
    Assertion(#[from] AssertionFault),
    /// An assertion was presented where its use cannot be recorded.
    #[error("client assertions are not accepted here")]
    NotOnce,
    /// Nodes of the previous release do not support assertions.
    #[error("client assertions are not accepted until the cluster's upgrade is finalised")]
    NotYet,
    /// The client authenticated successfully but is suspended.
    #[error("client suspended")]
    Suspended,
}

/// An authenticated, active client. Obtained only from [`authenticate`] and [`authenticate_once`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthenticatedClient {
    stored: Stored<Clients>,
    method: AuthMethod,
    possession: Possession,
}

impl AuthenticatedClient {
    /// Attaches the proof of possession that the request has presented.
    #[must_use]
    pub fn holding(self, possession: Possession) -> Self {
        Self { possession, ..self }
    }

    pub(crate) const fn possession(&self) -> &Possession {
        &self.possession
    }

    /// Returns the thumbprint to which a refresh token issued now is bound, or an empty string if it is unbound. Only
    /// public clients' tokens are bound: other clients authenticate at each refresh, and may change their keys.
    pub(crate) fn refresh_binding(&self) -> String {
        let bound = self.possession.binds(self.record()).ok().flatten().filter(|_| self.method == AuthMethod::None);
        bound.map(Confirmation::into_thumbprint).unwrap_or_default()
    }

    /// The client's realm.
    #[must_use]
    pub const fn realm(&self) -> &RealmId {
        &self.stored.key.0
    }

    /// The client's id.
    #[must_use]
    pub const fn id(&self) -> &ClientId {
        &self.stored.key.1
    }

    /// The client's record, with its key and revision.
    #[must_use]
    pub const fn stored(&self) -> &Stored<Clients> {
        &self.stored
    }

    /// The client's record.
    #[must_use]
    pub const fn record(&self) -> &Client {
        &self.stored.row
    }

    /// The authentication method that was used. [`AuthMethod::None`] proves nothing.
    #[must_use]
    pub const fn method(&self) -> AuthMethod {
        self.method
    }

    /// Reloads the client at a later state, for an operation that spans several transactions: its credential may work
    /// only once.
    ///
    /// # Errors
    /// Inner: the client was deleted or suspended. Outer: when storage fails.
    pub fn again(&self, read: &impl Read) -> Result<Result<Self, ClientAuthError>, Abort> {
        let found = super::get(read, self.realm(), self.id())?;
        Ok(match found.filter(|found| found.row.created_ms == self.stored.row.created_ms) {
            Some(stored) => active(read, stored, self.method).map(|again| again.holding(self.possession.clone())),
            None => Err(ClientAuthError::UnknownClient),
        })
    }
}

fn find(read: &impl Read, realm: &RealmId, id: &str) -> Result<Option<Stored<Clients>>, Abort> {
    match ClientId::parse(id) {
        Ok(id) => super::get(read, realm, &id),
        Err(_) => Ok(None),
    }
}

/// Authenticates by secret or certificate, or identifies a public client. A secret may be sent in the header or in the
/// form, regardless of which is registered, because clients use whatever their library does. Assertions are rejected:
/// they are single-use, which [`authenticate_once`] enforces.
///
/// # Errors
/// Inner: see [`ClientAuthError`]. Outer: when storage fails, or this node is sealed.
pub fn authenticate(
    read: &impl Read,
    realm: &RealmId,
    presented: &Presented<'_>,
) -> Result<Result<AuthenticatedClient, ClientAuthError>, Abort> {
    use AuthMethod::{ClientSecretBasic, ClientSecretPost, SelfSignedTlsClientAuth, TlsClientAuth};
    if matches!(presented.proof, Proof::Assertion(..)) {
        return Ok(Err(ClientAuthError::NotOnce));
    }
    let Some(stored) = find(read, realm, presented.client_id)? else { return Ok(Err(ClientAuthError::UnknownClient)) };
    let registered = stored.row.auth_method()?;
    let (method, fault) = match presented.proof {
        Proof::Assertion(..) | Proof::None => (AuthMethod::None, None),
        Proof::Secret(secret, method) => {
            let proven = secret.len() <= MAX_SECRET
                && SecretKey::load(read, realm)?.proves(presented.client_id, secret, &stored.row.secrets)
                && has_secret(read, &stored.row);
            (method, (!proven).then_some(ClientAuthError::WrongSecret))
        }
        Proof::Certificate(ClientCertificate::Own(own), fetched) => {
            let proven = keys(&stored.row, fetched).is_some_and(|keys| keys.has(own.key()));
            (SelfSignedTlsClientAuth, (!proven).then_some(ClientAuthError::WrongKey))
        }
        Proof::Certificate(ClientCertificate::Vouched(names), _) => {
            let proven = names.are_of(&stored.row)?;
            (TlsClientAuth, (!proven).then_some(ClientAuthError::WrongCertificate))
        }
    };
    let fits = match registered {
        ClientSecretBasic | ClientSecretPost => matches!(method, ClientSecretBasic | ClientSecretPost),
        registered => registered == method,
    };
    Ok(match fault {
        Some(fault) => Err(fault),
        None if !fits => Err(ClientAuthError::WrongMethod),
        None => active(read, stored, method),
    })
}

/// Authenticates by any method. An assertion is recorded as used in this transaction. If the transaction does not
/// commit, the assertion remains usable, and the caller must record it in another transaction.
///
/// # Errors
/// As [`authenticate`].
pub fn authenticate_once(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    presented: &Presented<'_>,
) -> Result<Result<AuthenticatedClient, ClientAuthError>, Abort> {
    let Proof::Assertion(assertion, fetched) = presented.proof else { return authenticate(tx, &realm.key, presented) };
    if tx.level() < UsedAssertions::SINCE {
        return Ok(Err(ClientAuthError::NotYet));
    }
    if let Err(fault) = assertion.check(&realm.row.issuer, tx.now()) {
        return Ok(Err(fault.into()));
    }
    let Some(stored) = find(tx, &realm.key, presented.client_id)? else {
        return Ok(Err(ClientAuthError::UnknownClient));
    };
    let method = assertion.alg().method();
    let row = &stored.row;
    if row.auth_method()? != method || row.assertion_alg()?.is_some_and(|alg| alg != assertion.alg()) {
        return Ok(Err(ClientAuthError::WrongMethod));
    }
    if method == AuthMethod::ClientSecretJwt {
        let proven = !row.sealed_secret.is_empty() && has_secret(tx, row) && {
            let secret = tx.open::<Clients>(&stored.key, &Sealed(row.sealed_secret.clone()))?;
            assertion.is_signed_with(&secret)
        };
        if !proven {
            return Ok(Err(ClientAuthError::WrongSecret));
        }
    } else if !keys(row, fetched).is_some_and(|keys| assertion.is_signed_by(&keys)) {
        return Ok(Err(ClientAuthError::WrongKey));
    }
    // Assertions from before a restore are rejected, because the record of their use may have been lost.
    if restore::began(tx)?.is_some_and(|began| assertion.made() < began) {
        return Ok(Err(AssertionFault::BeforeRestore.into()));
    }
    if !used_assertion::note(tx, &realm.key, stored.key.1.as_str(), assertion.jti(), assertion.ends())? {
        return Ok(Err(AssertionFault::Used.into()));
    }
    Ok(active(tx, stored, method))
}

fn active(
    read: &impl Read,
    stored: Stored<Clients>,
    method: AuthMethod,
) -> Result<AuthenticatedClient, ClientAuthError> {
    if stored.row.is_active_at(read.now()) {
        Ok(AuthenticatedClient { stored, method, possession: Possession::default() })
    } else {
        Err(ClientAuthError::Suspended)
    }
}

fn has_secret(read: &impl Read, client: &Client) -> bool {
    let expires = client.client_secret_expires_ms;
    expires == 0 || read.now().0 < expires
}

/// Returns the client's registered keys, or the fetched keys if they came from its current `jwks_uri`.
pub(super) fn keys(client: &Client, fetched: Option<&FetchedKeys>) -> Option<std::sync::Arc<KeySet>> {
    if client.jwks_uri.is_empty() {
        return KeySet::parse(&client.jwk).ok().map(Into::into);
    }
    fetched.filter(|fetched| fetched.uri == client.jwks_uri).map(|fetched| std::sync::Arc::clone(&fetched.keys))
}

/// A client's registered authentication method, and the location of its keys if they must be fetched.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Registered {
    /// The registered authentication method.
    pub method: AuthMethod,
    /// The client's `jwks_uri`, if it has one.
    pub jwks_uri: Option<String>,
}

/// Loads what the caller needs before it can verify a client's credential, such as where to fetch the client's keys.
///
/// # Errors
/// When storage fails.
pub fn registered(read: &impl Read, realm: &RealmId, id: &str) -> Result<Option<Registered>, Abort> {
    let Some(stored) = find(read, realm, id)? else { return Ok(None) };
    let jwks_uri = Some(stored.row.jwks_uri.clone()).filter(|uri| !uri.is_empty());
    Ok(Some(Registered { method: stored.row.auth_method()?, jwks_uri }))
}
