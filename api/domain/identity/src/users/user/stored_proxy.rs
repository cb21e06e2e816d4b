//! The proxy certificates that users store with their private keys, so that clients can obtain shorter ones (ADR 0080).

use raft_store_core::{
    AbortError, ClusterLevel, Read, Revision, SealedValue, StoredRecord, Table, TableId, Timestamp, Tx, TxDecision,
};
use serde_json::{Value, json};
use zeroize::Zeroizing;

use super::certificate_identity::CertificateIdentity;
use super::distinguished_name::DistinguishedName;
use super::lookup;
use super::parts::Certificate;
use super::record::{User, Users};
use super::revoke_access::is_revoked_since;
use super::update::write;
use crate::access::{self, Caller, Permission};
use crate::clients::client::AuthenticatedClient;
use crate::ids::{RealmId, UserId};
use crate::realms::realm::Realms;
use crate::{TxResult, fail, restore, tables};

/// The maximum size of a stored proxy file.
pub const MAX_PROXY_BYTES: usize = 16 * 1024;

/// The proxy of one linked certificate.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct StoredProxy {
    /// The subject of the certificate, as the user's record spells it.
    #[prost(string, tag = "1")]
    pub(crate) subject: String,
    #[prost(string, tag = "2")]
    pub(crate) issuer: String,
    /// The sealed proxy file.
    #[prost(bytes = "vec", tag = "3")]
    pub(crate) sealed: Vec<u8>,
    #[prost(uint64, tag = "4")]
    pub(crate) expires_ms: u64,
    /// The revision at which the proxy was stored. A restore invalidates it, because the user may have deleted it
    /// since.
    #[prost(uint64, tag = "5")]
    pub(crate) created_revision: u64,
}

impl StoredProxy {
    /// Whether this is the proxy that a linked certificate refers to.
    fn belongs_to(&self, certificate: &Certificate) -> bool {
        (&self.subject, &self.issuer, self.expires_ms)
            == (&certificate.subject, &certificate.issuer, certificate.proxy_expires_ms)
    }
}

#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct StoredProxyList {
    #[prost(message, repeated, tag = "1")]
    pub(crate) proxies: Vec<StoredProxy>,
}

/// Stored proxies by realm and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StoredProxies;

impl Table for StoredProxies {
    type Key = (RealmId, UserId);
    type Row = StoredProxyList;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::STORED_PROXIES;
    const NAME: &'static str = "stored proxies";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn expires(row: &StoredProxyList) -> Option<Timestamp> {
        row.proxies.iter().map(|proxy| Timestamp(proxy.expires_ms)).max()
    }
}

/// The reason why a proxy is not stored or used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant's message describes it")]
pub enum StoredProxyError {
    #[error("Proxy certificates are not enabled for this organisation")]
    Disabled,
    #[error("The proxy's certificate is not linked to this account: both its subject and its issuer must match")]
    NotLinked,
    #[error("The proxy is larger than {MAX_PROXY_BYTES} bytes")]
    TooLarge,
    #[error("No valid proxy found for this account")]
    NotFound,
}

/// A user's stored proxy, for signing a shorter one.
pub struct UnsealedProxy {
    /// The proxy file, with its private key.
    pub pem: Zeroizing<String>,
    /// The subject of the user's certificate.
    pub identity: String,
    /// The issuer of the user's certificate.
    issuer: String,
    created_revision: u64,
}

fn load(read: &dyn Read, key: &(RealmId, UserId)) -> Result<Vec<StoredProxy>, AbortError> {
    if read.level() < StoredProxies::SINCE {
        return Ok(Vec::new());
    }
    Ok(read.get::<StoredProxies>(key)?.map_or_default(|list| list.row.proxies))
}

/// Writes those of the proxies that have not expired, and that one of the user's certificates refers to.
fn save(tx: &mut Tx<'_>, user: &StoredRecord<Users>, mut proxies: Vec<StoredProxy>) -> Result<(), AbortError> {
    let now = tx.now().0;
    proxies
        .retain(|proxy| now < proxy.expires_ms && user.row.certificates.iter().any(|linked| proxy.belongs_to(linked)));
    if proxies.is_empty() {
        return tx.delete::<StoredProxies>(&user.key).map(drop);
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    tx.put::<StoredProxies>(user.key.clone(), StoredProxyList { proxies }).map(drop)
}

fn write_user(tx: &mut Tx<'_>, key: (RealmId, UserId), row: User) -> Result<StoredRecord<Users>, AbortError> {
    // The names are unchanged, so they cannot conflict with another user's.
    write(tx, key, row)?.ok_or_else(|| AbortError::corrupt("user index"))
}

/// Deletes the proxies of the certificates that a user no longer has.
pub(super) fn remove_unlinked(tx: &mut Tx<'_>, user: &StoredRecord<Users>) -> Result<(), AbortError> {
    let proxies = load(tx, &user.key)?;
    if proxies.is_empty() { Ok(()) } else { save(tx, user, proxies) }
}

/// Removes the proxies of a user who is being deleted, and returns the number of records removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, _: usize) -> Result<usize, AbortError> {
    tx.delete::<StoredProxies>(&(realm.clone(), user)).map(usize::from)
}

/// Stores a proxy file in place of the previous one of the same certificate. Its chain and key must have been verified.
///
/// # Errors
/// Inner error: see [`StoredProxyError`].
pub fn store(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    (identity, pem, expires): (&CertificateIdentity, &str, Timestamp),
    caller: &Caller,
) -> TxResult<(), StoredProxyError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::ManageLinks(id))?;
    if realm.row.proxy_certificate_seconds == 0 {
        return fail(StoredProxyError::Disabled);
    }
    if pem.len() > MAX_PROXY_BYTES {
        return fail(StoredProxyError::TooLarge);
    }
    let Some(StoredRecord { key, mut row, .. }) = lookup::get(tx, &realm.key, id)? else {
        return fail(StoredProxyError::NotLinked);
    };
    let Some(linked) = row.certificates.iter_mut().find(|linked| identity.matches(linked)) else {
        return fail(StoredProxyError::NotLinked);
    };
    let mut proxies = load(tx, &key)?;
    proxies.retain(|proxy| (&proxy.subject, &proxy.issuer) != (&linked.subject, &linked.issuer));
    linked.proxy_expires_ms = expires.0;
    proxies.push(StoredProxy {
        subject: linked.subject.clone(),
        issuer: linked.issuer.clone(),
        sealed: tx.seal::<StoredProxies>(&key, pem.as_bytes())?.0,
        expires_ms: expires.0,
        created_revision: tx.revision().0,
    });
    let changes =
        json!({ "certificate": { "subject": linked.subject, "issuer": linked.issuer }, "expires_ms": expires.0 });
    let user = write_user(tx, key, row)?;
    save(tx, &user, proxies)?;
    write_access.record_event(tx, "user.store_proxy", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Deletes all of a user's stored proxies.
///
/// # Errors
/// Inner error: the user has none.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: UserId, caller: &Caller) -> TxResult<(), StoredProxyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageLinks(id))?;
    let Some(StoredRecord { key, mut row, .. }) = lookup::get(tx, realm, id)? else {
        return fail(StoredProxyError::NotFound);
    };
    if load(tx, &key)?.is_empty() && row.certificates.iter().all(|linked| linked.proxy_expires_ms == 0) {
        return fail(StoredProxyError::NotFound);
    }
    for linked in &mut row.certificates {
        linked.proxy_expires_ms = 0;
    }
    let user = write_user(tx, key, row)?;
    save(tx, &user, Vec::new())?;
    write_access.record_event(tx, "user.delete_proxy", &id.to_string(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Returns the proxies that may still be used. Whatever revokes a user's sessions also ends their proxies.
pub(crate) fn load_usable(read: &dyn Read, user: &StoredRecord<Users>) -> Result<Vec<StoredProxy>, AbortError> {
    let mut usable = Vec::new();
    for proxy in load(read, &user.key)? {
        let created = Revision(proxy.created_revision);
        if read.now().0 < proxy.expires_ms
            && user.row.certificates.iter().any(|linked| proxy.belongs_to(linked))
            && !is_revoked_since(read, &user.key, created)?
            && restore::is_session_retained(read, created)?
        {
            usable.push(proxy);
        }
    }
    Ok(usable)
}

/// Whether a user's certificate has a stored proxy that may still be used.
///
/// # Errors
/// When storage fails.
pub fn is_usable(read: &dyn Read, user: &StoredRecord<Users>, certificate: &Certificate) -> Result<bool, AbortError> {
    Ok(certificate.proxy_expires_ms != 0 && load_usable(read, user)?.iter().any(|proxy| proxy.belongs_to(certificate)))
}

/// Returns the caller's proxies whose certificate has this issuer, starting with the one that lasts longest. A proxy
/// that is signed with one of them may be sent only after [`record_issue`] has succeeded.
///
/// # Errors
/// When the caller may not obtain proxies, or storage fails.
pub fn unseal_for_client(
    read: &dyn Read,
    realm: &RealmId,
    client: &AuthenticatedClient,
    issuer: Option<&DistinguishedName>,
    caller: &Caller,
) -> Result<Vec<UnsealedProxy>, AbortError> {
    let (id, _) = access::authorize_proxy_generation(read, realm, caller, client)?;
    let Some(user) = lookup::get(read, realm, id)? else { return Ok(Vec::new()) };
    let mut proxies = load_usable(read, &user)?;
    proxies.retain(|proxy| {
        issuer.is_none_or(|wanted| {
            DistinguishedName::parse(&proxy.issuer).is_ok_and(|name| name.normalised() == wanted.normalised())
        })
    });
    proxies.sort_by_key(|proxy| std::cmp::Reverse(proxy.expires_ms));
    let unseal = |proxy: StoredProxy| {
        let pem =
            String::from_utf8_lossy(&read.unseal::<StoredProxies>(&user.key, &SealedValue(proxy.sealed))?).into_owned();
        Ok(UnsealedProxy {
            pem: Zeroizing::new(pem),
            identity: proxy.subject,
            issuer: proxy.issuer,
            created_revision: proxy.created_revision,
        })
    };
    proxies.into_iter().map(unseal).collect()
}

/// Checks again that the client may use a stored proxy, and records that it gets the new proxy with this serial number.
///
/// # Errors
/// Inner error: see [`StoredProxyError`]. Outer error: the caller may not obtain proxies, or storage fails.
pub fn record_issue(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    (used, serial): (&UnsealedProxy, &str),
    caller: &Caller,
) -> TxResult<(), StoredProxyError> {
    let (id, write_access) = access::authorize_proxy_generation(tx, &realm.key, caller, client)?;
    if realm.row.proxy_certificate_seconds == 0 {
        return fail(StoredProxyError::Disabled);
    }
    let Some(user) = lookup::get(tx, &realm.key, id)? else { return fail(StoredProxyError::NotFound) };
    if !load_usable(tx, &user)?.iter().any(|proxy| proxy.created_revision == used.created_revision) {
        return fail(StoredProxyError::NotFound);
    }
    let certificate = json!({ "subject": used.identity, "issuer": used.issuer });
    let changes = json!({ "certificate": certificate, "client": client.id().as_str(), "serial": serial });
    write_access.record_event(tx, "user.generate_proxy", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
