//! Client authentication.

use std::convert::Infallible;
use std::sync::Arc;

use raft_store_core::{AbortError, Read, SealedValue, StoredRecord, Table as _, Tx, View};

use super::assertion::{Assertion, AssertionError};
use super::certificate::ClientCertificate;
use super::field_enums::AuthMethod;
use super::key_set::{FetchedKeys, KeySet};
use super::record::{Client, Clients};
use super::secret::{MAX_SECRET_BYTES, SecretKey};
use super::secret_use::SecretId;
use super::used_assertion::{self, UsedAssertions};
use crate::authentication::hook::HookAnswers;
use crate::clients::workload::{WorkloadToken, WorkloadTokenError};
use crate::ids::{ClientId, RealmId};
use crate::query_cache::{CachedResult, QueryCache, size};
use crate::realms::realm::Realms;
use crate::tokens::sender_constraint::{Confirmation, ProofOfPossession};
use crate::{RecordKey as _, restore};

/// The client's credentials in a request.
#[derive(Clone, Copy)]
pub struct PresentedCredentials<'a> {
    /// The client ID as sent, which may be malformed.
    pub client_id: &'a str,
    /// The credential that was sent with the ID.
    pub proof: ClientProof<'a>,
}

/// The credential with which a client authenticates.
#[derive(Clone, Copy)]
pub enum ClientProof<'a> {
    /// No credential, as for a public client.
    None,
    /// The secret as sent, in the header or in the form.
    Secret(&'a str, AuthMethod),
    /// An assertion, and the keys at the client's `jwks_uri` if it has one.
    Assertion(&'a Assertion, Option<&'a FetchedKeys>),
    /// A workload's token, and the keys that its issuer publishes. It can be used any number of times.
    Workload(&'a WorkloadToken, Option<&'a FetchedKeys>),
    /// The TLS client certificate of the connection, and the keys at the client's `jwks_uri`.
    Certificate(&'a ClientCertificate, Option<&'a FetchedKeys>),
}

impl std::fmt::Debug for PresentedCredentials<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PresentedCredentials").finish_non_exhaustive()
    }
}

/// A client authentication failure. Protocol callers are told only of [`ClientAuthError::Suspended`] and of errors in
/// the assertion itself ([`AssertionError`]); the other variants are for logs.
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
    Assertion(#[from] AssertionError),
    /// A workload's token does not authenticate the client.
    #[error(transparent)]
    Workload(#[from] WorkloadTokenError),
    /// An assertion was presented where its use cannot be recorded.
    #[error("client assertions are not accepted here")]
    AssertionNotAccepted,
    /// Nodes of the previous release do not support assertions.
    #[error("client assertions are not accepted until the cluster's upgrade is finalised")]
    UpgradeNotFinalised,
    /// The client authenticated successfully but is suspended.
    #[error("client suspended")]
    Suspended,
}

/// An authenticated, active client. Obtained only from [`authenticate`] and its variants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthenticatedClient {
    stored: Arc<StoredRecord<Clients>>,
    method: AuthMethod,
    possession: ProofOfPossession,
    /// The answers that hooks have given to this request.
    hook_answers: HookAnswers,
    /// The secret with which the client authenticated.
    pub(super) secret: Option<SecretId>,
}

impl AuthenticatedClient {
    /// Attaches the proof of possession that the request has presented.
    #[must_use]
    pub fn with_possession(self, possession: ProofOfPossession) -> Self {
        Self { possession, ..self }
    }

    /// Adds the answers that hooks have given to this request.
    #[must_use]
    pub fn with_hook_answers(self, hook_answers: HookAnswers) -> Self {
        Self { hook_answers, ..self }
    }

    pub(crate) const fn hook_answers(&self) -> &HookAnswers {
        &self.hook_answers
    }

    pub(crate) const fn possession(&self) -> &ProofOfPossession {
        &self.possession
    }

    /// Returns the thumbprint to which a refresh token issued now is bound, or an empty string if it is unbound. Only
    /// public clients' tokens are bound: other clients authenticate at each refresh, and may change their keys.
    pub(crate) fn refresh_binding(&self) -> String {
        let bound =
            self.possession.binding_for(self.record()).ok().flatten().filter(|_| self.method == AuthMethod::None);
        bound.map_or_default(Confirmation::into_thumbprint)
    }

    /// The client's realm.
    #[must_use]
    pub fn realm(&self) -> &RealmId {
        self.stored.realm_id()
    }

    /// The client's ID.
    #[must_use]
    pub fn id(&self) -> &ClientId {
        self.stored.client_id()
    }

    /// The client's record, with its key and revision.
    #[must_use]
    pub fn stored(&self) -> &StoredRecord<Clients> {
        &self.stored
    }

    /// The client's record.
    #[must_use]
    pub fn record(&self) -> &Client {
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
    /// Inner error: the client was deleted or suspended. Outer error: when storage fails.
    pub fn reload(&self, read: &dyn Read) -> Result<Result<Self, ClientAuthError>, AbortError> {
        let current = super::get(read, self.realm(), self.id())?;
        Ok(match current.filter(|client| client.row.created_ms == self.stored.row.created_ms) {
            Some(stored) => require_active(read, Arc::new(stored), self.method, self.secret)?
                .map(|reloaded| reloaded.with_possession(self.possession.clone())),
            None => Err(ClientAuthError::UnknownClient),
        })
    }
}

fn find(read: &dyn Read, realm: &RealmId, id: &str) -> Result<Option<StoredRecord<Clients>>, AbortError> {
    match ClientId::parse(id) {
        Ok(id) => super::get(read, realm, &id),
        Err(_) => Ok(None),
    }
}

/// Authenticates by secret, certificate or workload token, or identifies a public client.
///
/// A secret may be sent in the header or in the
/// form, regardless of which is registered, because clients use whatever their library does. Assertions are rejected:
/// they are single-use, which [`authenticate_once`] enforces.
///
/// # Errors
/// Inner error: see [`ClientAuthError`]. Outer error: when storage fails, or this node is sealed.
pub fn authenticate(
    read: &dyn Read,
    realm: &RealmId,
    presented: &PresentedCredentials<'_>,
) -> Result<Result<AuthenticatedClient, ClientAuthError>, AbortError> {
    let stored = find(read, realm, presented.client_id)?.map(Arc::new);
    verify_proof(read, stored, presented, &|| SecretKey::load(read, realm).map(Arc::new))
}

/// The record of the client with a presented ID, in the query cache.
struct CachedClient(Arc<StoredRecord<Clients>>);

impl CachedResult for CachedClient {
    fn estimated_bytes(&self) -> usize {
        size::of_record(&self.0)
    }
}

impl CachedResult for SecretKey {
    fn estimated_bytes(&self) -> usize {
        0
    }
}

/// Authenticates like [`authenticate`], with the client's record and the realm's key from a cache. The credentials are
/// verified every time.
///
/// # Errors
/// As [`authenticate`].
pub fn authenticate_cached(
    view: &View<'_>,
    cache: &QueryCache,
    realm: &RealmId,
    presented: &PresentedCredentials<'_>,
) -> Result<Result<AuthenticatedClient, ClientAuthError>, AbortError> {
    let id = presented.client_id;
    let load = |view: &View<'_>| Ok(find(view, realm, id)?.map(Arc::new).map(CachedClient).ok_or(()));
    let stored = cache.get_or_run(view, (realm, id), load)?.ok().map(|client| Arc::clone(&client.0));
    verify_proof(view, stored, presented, &|| {
        let Ok(key) = cache.get_or_run(view, realm, |view| SecretKey::load(view, realm).map(Ok::<_, Infallible>))?;
        Ok(key)
    })
}

type SecretKeyLoader<'a> = dyn Fn() -> Result<Arc<SecretKey>, AbortError> + 'a;

/// Verifies credentials against the record of the client that they name, if there is one.
fn verify_proof(
    read: &dyn Read,
    stored: Option<Arc<StoredRecord<Clients>>>,
    presented: &PresentedCredentials<'_>,
    load_key: &SecretKeyLoader<'_>,
) -> Result<Result<AuthenticatedClient, ClientAuthError>, AbortError> {
    use AuthMethod::{ClientSecretBasic, ClientSecretPost, SelfSignedTlsClientAuth, TlsClientAuth};
    if matches!(presented.proof, ClientProof::Assertion(..)) {
        return Ok(Err(ClientAuthError::AssertionNotAccepted));
    }
    let Some(stored) = stored else { return Ok(Err(ClientAuthError::UnknownClient)) };
    let registered = stored.row.auth_method()?;
    let mut used_secret = None;
    let (method, error) = match presented.proof {
        ClientProof::Assertion(..) | ClientProof::None => (AuthMethod::None, None),
        ClientProof::Secret(secret, method) => {
            used_secret = find_secret(read, &stored, secret, load_key)?;
            (method, used_secret.is_none().then_some(ClientAuthError::WrongSecret))
        }
        ClientProof::Workload(token, fetched) => {
            (AuthMethod::WorkloadIdentity, token.verify(read, &stored, fetched)?.err().map(Into::into))
        }
        ClientProof::Certificate(ClientCertificate::SelfSigned(self_signed), fetched) => {
            let is_valid = resolve_keys(&stored.row, fetched).is_some_and(|keys| keys.contains(self_signed.key()));
            (SelfSignedTlsClientAuth, (!is_valid).then_some(ClientAuthError::WrongKey))
        }
        ClientProof::Certificate(ClientCertificate::CaIssued(names), _) => {
            let is_valid = names.matches_client(&stored.row)?;
            (TlsClientAuth, (!is_valid).then_some(ClientAuthError::WrongCertificate))
        }
    };
    let method_matches = match registered {
        ClientSecretBasic | ClientSecretPost => matches!(method, ClientSecretBasic | ClientSecretPost),
        registered => registered == method,
    };
    Ok(match error {
        Some(error) => Err(error),
        None if !method_matches => Err(ClientAuthError::WrongMethod),
        None => require_active(read, stored, method, used_secret)?,
    })
}

/// Authenticates by any method. An assertion is recorded as used in this transaction. If the transaction does not
/// commit, the assertion remains usable, and the caller must record it in another transaction.
///
/// # Errors
/// As [`authenticate`].
pub fn authenticate_once(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    presented: &PresentedCredentials<'_>,
) -> Result<Result<AuthenticatedClient, ClientAuthError>, AbortError> {
    let ClientProof::Assertion(assertion, fetched) = presented.proof else {
        return authenticate(tx, &realm.key, presented);
    };
    if tx.level() < UsedAssertions::SINCE {
        return Ok(Err(ClientAuthError::UpgradeNotFinalised));
    }
    let issuer = assertion.select_issuer(&realm.row, tx.now());
    if let Err(error) = assertion.validate(issuer, tx.now()) {
        return Ok(Err(error.into()));
    }
    let Some(stored) = find(tx, &realm.key, presented.client_id)? else {
        return Ok(Err(ClientAuthError::UnknownClient));
    };
    let method = assertion.alg().method();
    let row = &stored.row;
    if row.auth_method()? != method || row.assertion_alg()?.is_some_and(|alg| alg != assertion.alg()) {
        return Ok(Err(ClientAuthError::WrongMethod));
    }
    let mut used_secret = None;
    if method == AuthMethod::ClientSecretJwt {
        used_secret = find_signing_secret(tx, &stored, assertion)?;
        if used_secret.is_none() {
            return Ok(Err(ClientAuthError::WrongSecret));
        }
    } else if !resolve_keys(row, fetched).is_some_and(|keys| assertion.is_signed_by(&keys)) {
        return Ok(Err(ClientAuthError::WrongKey));
    }
    if let Err(error) = assertion.validate_profile(row, issuer) {
        return Ok(Err(error.into()));
    }
    // Assertions from before a restore are rejected, because the record of their use may have been lost.
    if restore::restored_at(tx, &realm.key)?.is_some_and(|restored_at| assertion.earliest_use() < restored_at) {
        return Ok(Err(AssertionError::BeforeRestore.into()));
    }
    if !used_assertion::mark_used(tx, &realm.key, stored.client_id().as_str(), assertion.jti(), assertion.expires_at())?
    {
        return Ok(Err(AssertionError::Replayed.into()));
    }
    require_active(tx, Arc::new(stored), method, used_secret)
}

fn require_active(
    read: &dyn Read,
    stored: Arc<StoredRecord<Clients>>,
    method: AuthMethod,
    secret: Option<SecretId>,
) -> Result<Result<AuthenticatedClient, ClientAuthError>, AbortError> {
    Ok(if stored.row.is_usable(read, stored.realm_id())? {
        Ok(AuthenticatedClient {
            stored,
            method,
            possession: ProofOfPossession::default(),
            hook_answers: HookAnswers::default(),
            secret,
        })
    } else {
        Err(ClientAuthError::Suspended)
    })
}

/// Finds the valid secret that equals the presented one.
fn find_secret(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    presented: &str,
    load_key: &SecretKeyLoader<'_>,
) -> Result<Option<SecretId>, AbortError> {
    if presented.len() > MAX_SECRET_BYTES {
        return Ok(None);
    }
    let key = load_key()?;
    let mut secrets = client.row.valid_secrets(read.now());
    Ok(secrets
        .find(|(secret, _)| key.verify(client.client_id().as_str(), presented, secret))
        .map(|(secret, _)| secret.id()))
}

/// Finds the valid secret that signed an assertion.
fn find_signing_secret(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    assertion: &Assertion,
) -> Result<Option<SecretId>, AbortError> {
    for (secret, sealed) in client.row.valid_secrets(read.now()).filter(|(_, sealed)| !sealed.is_empty()) {
        if assertion.is_signed_with(&read.unseal::<Clients>(&client.key, &SealedValue(sealed.to_vec()))?) {
            return Ok(Some(secret.id()));
        }
    }
    Ok(None)
}

/// Returns the client's registered keys, or the fetched keys if they came from its current `jwks_uri`.
pub(super) fn resolve_keys(client: &Client, fetched: Option<&FetchedKeys>) -> Option<std::sync::Arc<KeySet>> {
    if client.jwks_uri.is_empty() {
        return KeySet::parse(&client.jwk).ok().map(Into::into);
    }
    fetched.filter(|fetched| fetched.uri == client.jwks_uri).map(|fetched| std::sync::Arc::clone(&fetched.keys))
}

/// A client's registered authentication method, and the location of its keys if they must be fetched.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RegisteredAuthMethod {
    /// The registered authentication method.
    pub method: AuthMethod,
    /// The client's `jwks_uri`, if it has one.
    pub jwks_uri: Option<String>,
}

/// Loads what the caller needs before it can verify a client's credential, such as where to fetch the client's keys.
///
/// # Errors
/// When storage fails.
pub fn load_auth_method(
    read: &dyn Read,
    realm: &RealmId,
    id: &str,
) -> Result<Option<RegisteredAuthMethod>, AbortError> {
    let Some(stored) = find(read, realm, id)? else { return Ok(None) };
    let jwks_uri = Some(stored.row.jwks_uri.clone()).filter(|uri| !uri.is_empty());
    Ok(Some(RegisteredAuthMethod { method: stored.row.auth_method()?, jwks_uri }))
}
