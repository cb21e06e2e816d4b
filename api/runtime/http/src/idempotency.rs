//! `Idempotency-Key` support: repeating a request that creates an object does not create a second one.
//!
//! The key's record is written in the transaction that creates the object, so neither exists without the other. The
//! record does not contain the response: a repeated request reads the object again, and secrets are not shown a second
//! time.

use aws_lc_rs::digest::{SHA256, digest};
use http::HeaderMap;
use raft_store_core::{Abort, Read, Table, TableId, Timestamp, Tx};
use woad_identity::step::Stop;

/// How long a key is retained: longer than any client retries.
const REMEMBERED_MS: u64 = 24 * 3600 * 1000;
/// Maximum key length. A UUID has 36 characters.
const MAX_KEY: usize = 255;
const HEADER: &str = "idempotency-key";

/// The object that was created under a key, and the request that created it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Record {
    /// The SHA-256 hash of the request's path and body.
    #[prost(bytes = "vec", tag = "1")]
    pub request: Vec<u8>,
    /// The ID of the created object.
    #[prost(string, tag = "2")]
    pub made: String,
    /// The record's expiry, as cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub expires_ms: u64,
}

/// Idempotency records, keyed by realm (empty for objects outside any realm) and the hash of caller and key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Records;

impl Table for Records {
    type Key = (String, [u8; 32]);
    type Row = Record;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(1000);
    const NAME: &'static str = "idempotency keys";
    fn expires(row: &Record) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// The request's `Idempotency-Key` is malformed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("Idempotency-Key must be one value of 1 to {MAX_KEY} visible ASCII characters")]
pub struct InvalidKey;

/// The key was already used for a different request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this Idempotency-Key was used for another request")]
pub struct Reused;

/// An idempotency key, with the hash of its request.
#[derive(Clone, Debug)]
pub struct Key {
    at: (String, [u8; 32]),
    request: [u8; 32],
}

fn hash(parts: &[&[u8]]) -> [u8; 32] {
    // Each part is prefixed with its length, so that different lists of parts never produce the same input.
    let mut all = Vec::new();
    for part in parts {
        all.extend_from_slice(&(part.len() as u64).to_be_bytes());
        all.extend_from_slice(part);
    }
    let mut out = [0; 32];
    out.copy_from_slice(digest(&SHA256, &all).as_ref());
    out
}

impl Key {
    /// Extracts the key from a request, if it has one. `who` keeps different callers' keys apart; `path` and `body`
    /// identify the request.
    ///
    /// # Errors
    /// [`InvalidKey`].
    pub fn of(
        headers: &HeaderMap,
        realm: &str,
        who: &str,
        path: &str,
        body: &[u8],
    ) -> Result<Option<Self>, InvalidKey> {
        let mut all = headers.get_all(HEADER).iter();
        let Some(value) = all.next() else { return Ok(None) };
        let value = value.as_bytes();
        let plain = value.iter().all(u8::is_ascii_graphic);
        if all.next().is_some() || !plain || !(1..=MAX_KEY).contains(&value.len()) {
            return Err(InvalidKey);
        }
        let at = (realm.to_owned(), hash(&[who.as_bytes(), value]));
        Ok(Some(Self { at, request: hash(&[path.as_bytes(), body]) }))
    }

    fn made(&self, read: &impl Read) -> Result<Result<Option<String>, Reused>, Abort> {
        Ok(match read.get::<Records>(&self.at)? {
            None => Ok(None),
            Some(record) if record.row.request == self.request => Ok(Some(record.row.made)),
            Some(_) => Err(Reused),
        })
    }

    fn remember(&self, tx: &mut Tx<'_>, made: &str) -> Result<(), Abort> {
        let expires_ms = tx.now().plus_ms(REMEMBERED_MS).0;
        let row = Record { request: self.request.to_vec(), made: made.to_owned(), expires_ms };
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Records>(self.at.clone(), row)?;
        Ok(())
    }
}

/// The outcome of a request that creates an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Creation<T> {
    /// This request created the object.
    Made(T),
    /// An identical earlier request created the object with this ID.
    Replayed(String),
}

/// Runs `make`, unless an identical earlier request has already created the object. `id` returns the new object's ID.
///
/// # Errors
/// As `make`; [`Reused`].
pub fn idempotent<T, E: From<Reused>>(
    tx: &mut Tx<'_>,
    key: Option<&Key>,
    id: impl FnOnce(&T) -> String,
    make: impl FnOnce(&mut Tx<'_>) -> Result<T, Stop<E>>,
) -> Result<Creation<T>, Stop<E>> {
    let Some(key) = key else { return make(tx).map(Creation::Made) };
    match key.made(tx)? {
        Ok(Some(id)) => Ok(Creation::Replayed(id)),
        Ok(None) => {
            let made = make(tx)?;
            key.remember(tx, &id(&made))?;
            Ok(Creation::Made(made))
        }
        Err(reused) => Err(Stop::Answer(reused.into())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Declared, TxDecision};

    fn key(value: &str, who: &str, body: &[u8]) -> Result<Option<Key>, InvalidKey> {
        let mut headers = HeaderMap::new();
        headers.insert(HEADER, HeaderValue::from_str(value).unwrap());
        Key::of(&headers, "a", who, "/v1/realms/a/clients", body)
    }

    #[test]
    fn a_request_is_known_by_key_caller_and_content_for_a_day() {
        let store = MemoryStore::new(Timestamp(1), [Declared::of::<Records>()]);
        let known = key("k", "me", b"{}").unwrap().unwrap();
        store.run(|tx| known.remember(tx, "c").map(TxDecision::Commit)).unwrap();
        let made = |key: &Key| store.look(|view| key.made(view)).unwrap();
        assert_eq!(made(&known), Ok(Some("c".to_owned())));
        assert_eq!(made(&key("k", "me", b"{ }").unwrap().unwrap()), Err(Reused));
        assert_eq!(made(&key("k", "you", b"{}").unwrap().unwrap()), Ok(None));
        store.set_now(Timestamp(1 + REMEMBERED_MS));
        assert_eq!(made(&known), Ok(None));
    }

    #[test]
    fn keys_are_visible_ascii() {
        for bad in ["", "a b", &"k".repeat(MAX_KEY + 1)] {
            assert_eq!(key(bad, "me", b"").err(), Some(InvalidKey), "{bad:?}");
        }
        assert!(Key::of(&HeaderMap::new(), "", "me", "/", b"").unwrap().is_none());
    }
}
