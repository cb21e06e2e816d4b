//! `Idempotency-Key` support: repeating a request that creates an object does not create a second one.
//!
//! The key's record is written in the transaction that creates the object, so neither exists without the other. The
//! record does not contain the response: a repeated request reads the object again, and secrets are not shown a second
//! time.

use aws_lc_rs::digest::{SHA256, digest};
use http::HeaderMap;
use raft_store_core::{AbortError, DAY_MS, Read, Table, TableId, Timestamp, Tx};
use woad_identity::transaction_step::HandlerError;

/// How long a key is retained: longer than any client retries.
const RETENTION_MS: u64 = DAY_MS;
/// Maximum key length. A UUID has 36 characters.
const MAX_KEY_LEN: usize = 255;
const HEADER: &str = "idempotency-key";

/// The object that was created under a key, and the request that created it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct IdempotencyRecord {
    /// The SHA-256 hash of the request's path and body.
    #[prost(bytes = "vec", tag = "1")]
    pub request_hash: Vec<u8>,
    /// The ID of the created object.
    #[prost(string, tag = "2")]
    pub created_id: String,
    /// The record's expiry, as cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub expires_ms: u64,
}

/// Idempotency records, keyed by realm (empty for objects outside any realm) and the hash of caller and key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IdempotencyRecords;

impl Table for IdempotencyRecords {
    type Key = (String, [u8; 32]);
    type Row = IdempotencyRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(1000);
    const NAME: &'static str = "idempotency keys";
    fn expires(row: &IdempotencyRecord) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// The request's `Idempotency-Key` is malformed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("Idempotency-Key must be one value of 1 to {MAX_KEY_LEN} visible ASCII characters")]
pub struct InvalidKeyError;

/// The key was already used for a different request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this Idempotency-Key was used for another request")]
pub struct KeyReusedError;

/// An idempotency key, with the hash of its request.
#[derive(Clone, Debug)]
pub struct IdempotencyKey {
    record_key: (String, [u8; 32]),
    request_hash: [u8; 32],
}

fn hash(parts: &[&[u8]]) -> [u8; 32] {
    // Each part is prefixed with its length, so that different lists of parts never produce the same input.
    let mut buffer = Vec::new();
    for part in parts {
        buffer.extend_from_slice(&(part.len() as u64).to_be_bytes());
        buffer.extend_from_slice(part);
    }
    let mut out = [0; 32];
    out.copy_from_slice(digest(&SHA256, &buffer).as_ref());
    out
}

impl IdempotencyKey {
    /// Extracts the key from a request, if it has one. `caller` keeps different callers' keys apart; `path` and `body`
    /// identify the request.
    ///
    /// # Errors
    /// [`InvalidKeyError`].
    pub fn from_request(
        headers: &HeaderMap,
        realm: &str,
        caller: &str,
        path: &str,
        body: &[u8],
    ) -> Result<Option<Self>, InvalidKeyError> {
        let mut values = headers.get_all(HEADER).iter();
        let Some(value) = values.next() else { return Ok(None) };
        let value = value.as_bytes();
        let is_visible_ascii = value.iter().all(u8::is_ascii_graphic);
        if values.next().is_some() || !is_visible_ascii || !(1..=MAX_KEY_LEN).contains(&value.len()) {
            return Err(InvalidKeyError);
        }
        let record_key = (realm.to_owned(), hash(&[caller.as_bytes(), value]));
        Ok(Some(Self { record_key, request_hash: hash(&[path.as_bytes(), body]) }))
    }

    ///
    /// # Errors
    /// Inner error: the key was used with other content. Outer error: when storage fails.
    pub fn find_created(&self, read: &dyn Read) -> Result<Result<Option<String>, KeyReusedError>, AbortError> {
        Ok(match read.get::<IdempotencyRecords>(&self.record_key)? {
            None => Ok(None),
            Some(record) if record.row.request_hash == self.request_hash => Ok(Some(record.row.created_id)),
            Some(_) => Err(KeyReusedError),
        })
    }

    fn save(&self, tx: &mut Tx<'_>, created: &str) -> Result<(), AbortError> {
        let expires_ms = tx.now().plus_ms(RETENTION_MS).0;
        let row =
            IdempotencyRecord { request_hash: self.request_hash.to_vec(), created_id: created.to_owned(), expires_ms };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<IdempotencyRecords>(self.record_key.clone(), row)?;
        Ok(())
    }
}

/// The outcome of a request that creates an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CreateOutcome<T> {
    /// This request created the object.
    Created(T),
    /// An identical earlier request created the object with this ID.
    Replayed(String),
}

/// Runs `create`, unless an identical earlier request has already created the object. `id` returns the new object's ID.
///
/// # Errors
/// As `create`; [`KeyReusedError`].
pub fn create_once<T, E: From<KeyReusedError>>(
    tx: &mut Tx<'_>,
    key: Option<&IdempotencyKey>,
    id: impl FnOnce(&T) -> String,
    create: impl FnOnce(&mut Tx<'_>) -> Result<T, HandlerError<E>>,
) -> Result<CreateOutcome<T>, HandlerError<E>> {
    let Some(key) = key else { return create(tx).map(CreateOutcome::Created) };
    match key.find_created(tx)? {
        Ok(Some(id)) => Ok(CreateOutcome::Replayed(id)),
        Ok(None) => {
            let created = create(tx)?;
            key.save(tx, &id(&created))?;
            Ok(CreateOutcome::Created(created))
        }
        Err(reused) => Err(HandlerError::Response(reused.into())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{TableDescriptor, TxDecision};

    fn key(value: &str, caller: &str, body: &[u8]) -> Result<Option<IdempotencyKey>, InvalidKeyError> {
        let mut headers = HeaderMap::new();
        headers.insert(HEADER, HeaderValue::from_str(value).unwrap());
        IdempotencyKey::from_request(&headers, "a", caller, "/v1/realms/a/clients", body)
    }

    #[test]
    fn request_is_matched_by_key_caller_and_content_for_a_day() {
        let store = MemoryStore::new(Timestamp(1), [TableDescriptor::for_table::<IdempotencyRecords>()]);
        let saved_key = key("k", "me", b"{}").unwrap().unwrap();
        store.run(|tx| saved_key.save(tx, "c").map(TxDecision::Commit)).unwrap();
        let created_id = |key: &IdempotencyKey| store.with_view(|view| key.find_created(view)).unwrap();
        assert_eq!(created_id(&saved_key), Ok(Some("c".to_owned())));
        assert_eq!(created_id(&key("k", "me", b"{ }").unwrap().unwrap()), Err(KeyReusedError));
        assert_eq!(created_id(&key("k", "you", b"{}").unwrap().unwrap()), Ok(None));
        store.set_now(Timestamp(1 + RETENTION_MS));
        assert_eq!(created_id(&saved_key), Ok(None));
    }

    #[test]
    fn keys_are_visible_ascii() {
        for bad in ["", "a b", &"k".repeat(MAX_KEY_LEN + 1)] {
            assert_eq!(key(bad, "me", b"").err(), Some(InvalidKeyError), "{bad:?}");
        }
        assert!(IdempotencyKey::from_request(&HeaderMap::new(), "", "me", "/", b"").unwrap().is_none());
    }
}
