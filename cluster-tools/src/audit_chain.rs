//! Verifies an audit chain independently of the node that stores it, and reports the first record that was tampered
//! with.
//!
//! For event n with timestamp t (ms) and body b, all numbers big-endian in 8 bytes: digest = SHA-256(t ‖ SHA-256(b)),
//! head(n) = SHA-256(head(n − 1) ‖ index ‖ digest), head(0) = 32 zero bytes.

use std::collections::BTreeMap;

use aws_lc_rs::digest::{Context, SHA256, digest};
use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, DecodingKey, Validation, decode, decode_header};
use serde::{Deserialize, Serialize};

/// The base, checkpoints and public keys of a chain. The first line of an export.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct ChainAnchors {
    pub(crate) chain: String,
    pub(crate) base_count: u64,
    pub(crate) base_head: String,
    pub(crate) base_checkpoint: Option<String>,
    pub(crate) checkpoint: Option<String>,
    pub(crate) keys: Vec<Jwk>,
}

/// The final count and head of a chain. The last line of an export.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct ChainEnd {
    pub(crate) count: u64,
    pub(crate) head: String,
}

/// One event of a chain, and one line of an export.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct ChainRecord {
    pub(crate) number: u64,
    pub(crate) index: u64,
    pub(crate) at_ms: u64,
    pub(crate) body_digest: String,
    pub(crate) head: String,
    /// The event body, or null if it was erased.
    pub(crate) body: Option<String>,
}

/// The claims of a checkpoint.
#[derive(Debug, Deserialize)]
struct CheckpointClaims {
    purpose: String,
    chain: String,
    count: u64,
    head: String,
}

/// The reason that a chain failed verification.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ChainError {
    /// A record is invalid.
    #[error("record {number} at index {index}: {reason}")]
    InvalidRecord {
        /// The record's number in the chain.
        number: u64,
        /// The index of the Raft log entry that carried the record.
        index: u64,
        /// The check that failed.
        reason: &'static str,
    },
    /// Events are missing at the end.
    #[error("the chain ends after record {actual}, but should have {expected} records")]
    Truncated {
        /// The number of the last record that is present.
        actual: u64,
        /// The expected number of records.
        expected: u64,
    },
    /// The base, a checkpoint or the final head is invalid.
    #[error("{0}")]
    InvalidAnchor(String),
}

fn parse_digest(text: &str) -> Option<[u8; 32]> {
    HEXLOWER_PERMISSIVE.decode(text.as_bytes()).ok()?.try_into().ok()
}

/// Verifies a checkpoint and returns the count and head that it signs.
fn verify_checkpoint(jws: &str, anchors: &ChainAnchors) -> Result<(u64, String), ChainError> {
    let invalid = |reason: &str| ChainError::InvalidAnchor(format!("a checkpoint {reason}"));
    let header = decode_header(jws).map_err(|_| invalid("is malformed"))?;
    let key = anchors
        .keys
        .iter()
        .find(|key| key.common.key_id == header.kid)
        .ok_or_else(|| invalid("is signed with an unknown key"))?;
    let key = DecodingKey::from_jwk(key).map_err(|_| invalid("is signed with an unusable key"))?;
    let mut validation = Validation::new(Algorithm::ES256);
    validation.validate_exp = false;
    validation.validate_aud = false;
    validation.required_spec_claims.clear();
    let claims =
        decode::<CheckpointClaims>(jws, &key, &validation).map_err(|_| invalid("has an invalid signature"))?.claims;
    if claims.purpose != "audit-checkpoint" || claims.chain != anchors.chain {
        return Err(invalid("belongs to another chain"));
    }
    Ok((claims.count, claims.head))
}

/// Verifies the records of a chain in order.
pub(crate) struct ChainVerifier {
    count: u64,
    head: [u8; 32],
    /// The heads signed by checkpoints that have not been reached yet, by count.
    checkpoint_heads: BTreeMap<u64, String>,
    /// The number of verified records.
    pub(crate) verified: u64,
    /// The number of verified records whose body was erased.
    pub(crate) erased: u64,
    /// The highest count covered by a signed checkpoint.
    pub(crate) signed_through: u64,
}

impl ChainVerifier {
    /// Starts at the base of the chain, which must match its checkpoint.
    pub(crate) fn start(anchors: &ChainAnchors) -> Result<Self, ChainError> {
        let malformed = || ChainError::InvalidAnchor("the base is malformed".to_owned());
        let head = parse_digest(&anchors.base_head).ok_or_else(malformed)?;
        let mut verifier = Self {
            count: anchors.base_count,
            head,
            checkpoint_heads: BTreeMap::new(),
            verified: 0,
            erased: 0,
            signed_through: 0,
        };
        match &anchors.base_checkpoint {
            Some(jws) => {
                if verify_checkpoint(jws, anchors)? != (anchors.base_count, anchors.base_head.clone()) {
                    return Err(ChainError::InvalidAnchor("the base does not match its checkpoint".to_owned()));
                }
                verifier.signed_through = anchors.base_count;
            }
            None if anchors.base_count == 0 && head == [0; 32] => {}
            None => return Err(ChainError::InvalidAnchor("the base has no checkpoint".to_owned())),
        }
        if let Some(jws) = &anchors.checkpoint {
            verifier.add_checkpoint(jws, anchors)?;
        }
        Ok(verifier)
    }

    /// Registers a checkpoint to compare with later. A checkpoint before the current position is ignored.
    fn add_checkpoint(&mut self, jws: &str, anchors: &ChainAnchors) -> Result<(), ChainError> {
        let (count, head) = verify_checkpoint(jws, anchors)?;
        if count == self.count && head != HEXLOWER.encode(&self.head) {
            return Err(ChainError::InvalidAnchor(format!("the checkpoint after record {count} has a different head")));
        }
        if count > self.count {
            self.checkpoint_heads.insert(count, head);
        }
        Ok(())
    }

    /// Verifies the next record.
    pub(crate) fn verify_record(&mut self, record: &ChainRecord) -> Result<(), ChainError> {
        let invalid_record = |reason| ChainError::InvalidRecord { number: record.number, index: record.index, reason };
        if record.number != self.count + 1 {
            return Err(invalid_record("the record is out of sequence: records are missing, duplicated or reordered"));
        }
        let body_digest = parse_digest(&record.body_digest).ok_or_else(|| invalid_record("the digest is malformed"))?;
        match &record.body {
            Some(body) if digest(&SHA256, body.as_bytes()).as_ref() != body_digest => {
                return Err(invalid_record("the body was altered"));
            }
            Some(_) => {}
            None => self.erased += 1,
        }
        let mut event = Context::new(&SHA256);
        event.update(&record.at_ms.to_be_bytes());
        event.update(&body_digest);
        let mut head = Context::new(&SHA256);
        head.update(&self.head);
        head.update(&record.index.to_be_bytes());
        head.update(event.finish().as_ref());
        let head = head.finish();
        if HEXLOWER.encode(head.as_ref()) != record.head {
            return Err(invalid_record("the head does not match: the record was altered or replaced"));
        }
        if self.checkpoint_heads.get(&record.number).is_some_and(|expected| *expected != record.head) {
            return Err(invalid_record(
                "a checkpoint has a different head here: the chain was rewritten up to this record",
            ));
        }
        if self.checkpoint_heads.remove(&record.number).is_some() {
            self.signed_through = record.number;
        }
        self.head.copy_from_slice(head.as_ref());
        self.count = record.number;
        self.verified += 1;
        Ok(())
    }

    /// Returns the number of the last verified record.
    pub(crate) const fn count(&self) -> u64 {
        self.count
    }

    /// Verifies that the chain ends with the expected count and head.
    pub(crate) fn verify_end(&self, end: &ChainEnd) -> Result<(), ChainError> {
        if let Some(count) = self.checkpoint_heads.keys().next().filter(|_| self.count == end.count) {
            return Err(ChainError::Truncated { actual: self.count, expected: *count });
        }
        if self.count != end.count {
            return Err(ChainError::Truncated { actual: self.count, expected: end.count });
        }
        if HEXLOWER.encode(&self.head) != end.head {
            return Err(ChainError::InvalidAnchor(
                "the chain's head does not match the one computed from its records".to_owned(),
            ));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use aws_lc_rs::rand::SystemRandom;
    use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
    use base64::Engine as _;
    use base64::prelude::BASE64_URL_SAFE_NO_PAD;
    use serde_json::json;

    use super::*;

    struct TestChain {
        key: EcdsaKeyPair,
        records: Vec<ChainRecord>,
        anchors: ChainAnchors,
    }

    impl TestChain {
        fn with_records(count: u64) -> Self {
            let key = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).unwrap();
            let point = key.public_key().as_ref()[1..].to_vec();
            let encode_base64 = |bytes: &[u8]| BASE64_URL_SAFE_NO_PAD.encode(bytes);
            let jwk = json!({
                "kty": "EC", "crv": "P-256", "kid": "k", "alg": "ES256", "x": encode_base64(&point[..32]), "y": encode_base64(&point[32..]),
            });
            let anchors = ChainAnchors {
                chain: "vo".to_owned(),
                base_count: 0,
                base_head: "00".repeat(32),
                base_checkpoint: None,
                checkpoint: None,
                keys: vec![serde_json::from_value(jwk).unwrap()],
            };
            let mut test_chain = Self { key, records: Vec::new(), anchors };
            for number in 1..=count {
                test_chain.append(number);
            }
            test_chain
        }

        fn head(&self) -> String {
            self.records.last().map_or_else(|| "00".repeat(32), |record| record.head.clone())
        }

        fn append(&mut self, number: u64) {
            let body = format!(r#"{{"what":"test","n":{number}}}"#);
            let body_digest = digest(&SHA256, body.as_bytes());
            let event = digest(&SHA256, &[&number.to_be_bytes()[..], body_digest.as_ref()].concat());
            let before = parse_digest(&self.head()).unwrap();
            let index = 10 * number;
            let head = digest(&SHA256, &[&before[..], &index.to_be_bytes(), event.as_ref()].concat());
            self.records.push(ChainRecord {
                number,
                index,
                at_ms: number,
                body_digest: HEXLOWER.encode(body_digest.as_ref()),
                head: HEXLOWER.encode(head.as_ref()),
                body: Some(body),
            });
        }

        fn checkpoint(&self, count: u64, head: &str) -> String {
            let encode_json = |value: serde_json::Value| BASE64_URL_SAFE_NO_PAD.encode(value.to_string());
            let claims =
                json!({"purpose": "audit-checkpoint", "chain": "vo", "count": count, "head": head, "at_ms": 1});
            let text = format!("{}.{}", encode_json(json!({"alg": "ES256", "kid": "k"})), encode_json(claims));
            let signature = self.key.sign(&SystemRandom::new(), text.as_bytes()).unwrap();
            format!("{text}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature))
        }

        fn verify(&self) -> Result<ChainVerifier, ChainError> {
            let mut verifier = ChainVerifier::start(&self.anchors)?;
            for record in &self.records {
                verifier.verify_record(record)?;
            }
            verifier.verify_end(&ChainEnd { count: 5, head: self.head() })?;
            Ok(verifier)
        }

        fn broken_index(&self) -> u64 {
            match self.verify().err().unwrap() {
                ChainError::InvalidRecord { index, .. } => index,
                other => panic!("{other}"),
            }
        }
    }

    #[test]
    fn first_deleted_altered_or_moved_record_is_reported_by_index() {
        type Change = fn(&mut Vec<ChainRecord>);
        assert_eq!(TestChain::with_records(5).verify().unwrap().verified, 5);
        let changes: [(&str, Change, u64); 6] = [
            ("deleted", |records| drop(records.remove(1)), 30),
            ("body", |records| records[1].body = Some("{}".to_owned()), 20),
            ("time", |records| records[1].at_ms = 9, 20),
            ("index", |records| records[1].index = 21, 21),
            ("moved", |records| records.swap(1, 2), 30),
            ("doubled", |records| records.insert(2, records[1].clone()), 20),
        ];
        for (description, change, index) in changes {
            let mut chain = TestChain::with_records(5);
            change(&mut chain.records);
            assert_eq!(chain.broken_index(), index, "{description}");
        }
    }

    #[test]
    fn erased_body_keeps_the_chain_valid_and_is_counted() {
        let mut chain = TestChain::with_records(5);
        chain.records[2].body = None;
        assert_eq!(chain.verify().unwrap().erased, 1);
    }

    #[test]
    fn checkpoint_detects_a_fully_rewritten_chain() {
        let mut chain = TestChain::with_records(5);
        chain.anchors.checkpoint = Some(chain.checkpoint(4, &chain.records[3].head));
        assert_eq!(chain.verify().unwrap().signed_through, 4);
        let mut rewritten = TestChain::with_records(0);
        for number in [1, 2, 7, 4, 5] {
            rewritten.append(number);
        }
        for (number, record) in (1..).zip(&mut rewritten.records) {
            record.number = number;
        }
        rewritten.anchors.clone_from(&chain.anchors);
        assert_eq!(rewritten.broken_index(), 40);
        // A chain that was truncated before the checkpoint.
        chain.records.truncate(3);
        let mut verifier = ChainVerifier::start(&chain.anchors).unwrap();
        chain.records.iter().for_each(|record| verifier.verify_record(record).unwrap());
        assert_eq!(
            verifier.verify_end(&ChainEnd { count: 3, head: chain.head() }),
            Err(ChainError::Truncated { actual: 3, expected: 4 })
        );
    }

    #[test]
    fn pruned_chain_needs_a_checkpoint_for_its_base() {
        let mut chain = TestChain::with_records(5);
        let base = chain.records[1].head.clone();
        chain.records.drain(..2);
        chain.anchors.base_count = 2;
        chain.anchors.base_head = base.clone();
        assert!(matches!(chain.verify(), Err(ChainError::InvalidAnchor(_))), "the base has no checkpoint");
        chain.anchors.base_checkpoint = Some(chain.checkpoint(2, &base));
        assert_eq!(chain.verify().unwrap().verified, 3);
        chain.anchors.base_checkpoint = Some(chain.checkpoint(1, &base));
        assert!(matches!(chain.verify(), Err(ChainError::InvalidAnchor(_))), "the checkpoint has the wrong count");
        let forged = TestChain::with_records(0).checkpoint(2, &base);
        chain.anchors.base_checkpoint = Some(forged);
        assert!(matches!(chain.verify(), Err(ChainError::InvalidAnchor(_))), "the checkpoint has the wrong signer");
    }
}
