//! The cluster's side of join tokens. Each token is stored as a hash, and is consumed by the first node that presents
//! it.

use std::time::Duration;

use prost::Message;
use raft_store_core::cluster::JoinOptions;
use raft_store_core::{AbortError, DAY_SECS, NodeId, Read, Table, TableId, Timestamp, Tx};

use super::address::PeerAddress;
use super::events;
use super::join_token::{JoinToken, TokenId, TokenSecret};
use super::rotation::JoinTokensNotBefore;

/// The default lifetime of a token: long enough to start a machine.
pub const DEFAULT_LIFETIME: Duration = Duration::from_secs(3600);
/// The maximum lifetime of a token. A token lets a machine read all data, so it must not stay valid for long.
pub const MAX_LIFETIME: Duration = Duration::from_secs(7 * DAY_SECS);
/// The minimum lifetime of a token. Any shorter, and it could not be copied to another machine in time.
pub const MIN_LIFETIME: Duration = Duration::from_secs(10);

/// The table of unredeemed join tokens, by ID.
pub struct JoinTokens;

/// The stored fields of a join token.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct JoinTokenRow {
    /// The SHA-256 of the secret.
    #[prost(bytes = "vec", tag = "1")]
    pub secret_hash: Vec<u8>,
    /// The cluster time at which the token expires, in ms.
    #[prost(uint64, tag = "2")]
    pub expires_ms: u64,
    /// The cluster time at which the token was created, in ms.
    #[prost(uint64, tag = "3")]
    pub created_ms: u64,
    /// The only advertised address that may use the token; empty if any may.
    #[prost(string, tag = "4")]
    pub bound_address: String,
    /// Whether the node becomes a read replica. This and the next field are written from
    /// [`ClusterLevel::READ_REPLICAS`](raft_store_core::ClusterLevel::READ_REPLICAS) on.
    #[prost(bool, tag = "5")]
    pub read_replica: bool,
    /// The member that the node replaces; 0 if none.
    #[prost(uint64, tag = "6")]
    pub replaces: u64,
}

impl Table for JoinTokens {
    type Key = TokenId;
    type Row = JoinTokenRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(10);
    const NAME: &'static str = "join_tokens";
    fn expires(row: &JoinTokenRow) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// The requested lifetime is below [`MIN_LIFETIME`] or above [`MAX_LIFETIME`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a join token's lifetime must be between {} and {} seconds", MIN_LIFETIME.as_secs(), MAX_LIFETIME.as_secs())]
pub struct InvalidLifetimeError;

/// The reason a token does not admit a node. It is only logged: the caller learns only that the token was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum JoinTokenRejection {
    /// The token never existed, has expired, or was already used.
    #[error("join token is unknown, expired or used")]
    Unknown,
    /// The ID is valid but the secret is wrong.
    #[error("join token's secret is wrong")]
    WrongSecret,
    /// The token is bound to another node's address.
    #[error("join token is bound to another peer address")]
    WrongAddress,
}

/// Stores a new token that is valid for `lifetime` from now. Returns its expiry time.
///
/// # Errors
/// Inner error: [`InvalidLifetimeError`]; nothing is written then. Outer error: an [`AbortError`], which the caller
/// must propagate.
pub fn create(
    tx: &mut Tx<'_>,
    token: &JoinToken,
    lifetime: Duration,
    bound_address: Option<&PeerAddress>,
    join_options: JoinOptions,
) -> Result<Result<Timestamp, InvalidLifetimeError>, AbortError> {
    if !(MIN_LIFETIME..=MAX_LIFETIME).contains(&lifetime) {
        return Ok(Err(InvalidLifetimeError));
    }
    let now = tx.now();
    let expires = now.plus_ms(u64::try_from(lifetime.as_millis()).unwrap_or(u64::MAX));
    let row = JoinTokenRow {
        secret_hash: token.secret.hash(),
        expires_ms: expires.0,
        created_ms: now.0,
        bound_address: bound_address.map_or_default(ToString::to_string),
        read_replica: join_options.read_replica,
        replaces: join_options.replaces.map_or(0, |node| node.0),
    };
    if tx.insert::<JoinTokens>(token.id, row)?.is_err() {
        // Two tokens got the same 64 random bits. It is better to fail than to replace the other token.
        return Err(AbortError::corrupt("duplicate join token ID"));
    }
    let detail = format!("expires_ms={}", expires.0);
    events::record(tx, events::TOKEN_CREATED, token.id.to_string(), detail);
    Ok(Ok(expires))
}

/// Consumes a token in the transaction that admits the node, and returns the node's join options. The caller must
/// commit after `Ok`, and must not commit after a rejection. A wrong secret leaves the token unchanged.
///
/// # Errors
/// Inner error: [`JoinTokenRejection`]; nothing is written then. Outer error: an [`AbortError`], which the caller must
/// propagate.
pub fn redeem(
    tx: &mut Tx<'_>,
    id: TokenId,
    secret: &TokenSecret,
    address: &PeerAddress,
) -> Result<Result<JoinOptions, JoinTokenRejection>, AbortError> {
    let Some(token) = tx.get::<JoinTokens>(&id)? else {
        // Does the same work as for an existing token, so that timing does not distinguish the two cases.
        let _ = secret.matches(&[0; 32]);
        return Ok(Err(JoinTokenRejection::Unknown));
    };
    if tx.marker::<JoinTokensNotBefore>(&())?.is_some_and(|not_before| token.revision < not_before) {
        let _ = secret.matches(&[0; 32]);
        return Ok(Err(JoinTokenRejection::Unknown));
    }
    if !secret.matches(&token.row.secret_hash) {
        return Ok(Err(JoinTokenRejection::WrongSecret));
    }
    let bound_address = &token.row.bound_address;
    if !bound_address.is_empty() && *bound_address != address.to_string() {
        return Ok(Err(JoinTokenRejection::WrongAddress));
    }
    tx.delete::<JoinTokens>(&id)?;
    events::record(tx, events::TOKEN_REDEEMED, id.to_string(), format!("address={address}"));
    let replaces = Some(token.row.replaces).filter(|node| *node != 0).map(NodeId);
    Ok(Ok(JoinOptions { read_replica: token.row.read_replica, replaces }))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raft_store_core::TxDecision;
    use raft_store_core::memory::MemoryStore;

    use super::*;
    use crate::trust::testing::{self, NOW};

    fn address() -> PeerAddress {
        "10.0.0.4:7000".parse().unwrap()
    }

    fn store_with_token(bound_address: Option<&PeerAddress>) -> (Arc<MemoryStore>, JoinToken) {
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        let token = JoinToken::generate(testing::ca(1).pin(), vec![address()], &testing::fill).unwrap();
        let create = |tx: &mut Tx<'_>| create(tx, &token, DEFAULT_LIFETIME, bound_address, JoinOptions::default());
        let created = store.run(|tx| create(tx).map(TxDecision::Commit)).unwrap();
        assert_eq!(created, Ok(NOW.plus_ms(3_600_000)));
        (store, token)
    }

    fn try_redeem(store: &MemoryStore, token: &JoinToken, address: &PeerAddress) -> Result<(), JoinTokenRejection> {
        let run = |tx: &mut Tx<'_>| {
            let result = redeem(tx, token.id, &token.secret, address)?;
            Ok(if result.is_ok() { TxDecision::Commit(result) } else { TxDecision::NoWrite(result) })
        };
        store.run(run).unwrap().map(|_| ())
    }

    #[test]
    fn token_admits_one_node_once() {
        let (store, token) = store_with_token(None);
        assert_eq!(try_redeem(&store, &token, &address()), Ok(()));
        assert_eq!(try_redeem(&store, &token, &address()), Err(JoinTokenRejection::Unknown));
    }

    #[test]
    fn wrong_secret_is_rejected_and_does_not_consume_the_token() {
        let (store, token) = store_with_token(None);
        let wrong_token = JoinToken { secret: TokenSecret::generate(&testing::fill), ..token.clone() };
        assert_eq!(try_redeem(&store, &wrong_token, &address()), Err(JoinTokenRejection::WrongSecret));
        let unknown = JoinToken { id: TokenId([0; 8]), ..token.clone() };
        assert_eq!(try_redeem(&store, &unknown, &address()), Err(JoinTokenRejection::Unknown));
        assert_eq!(try_redeem(&store, &token, &address()), Ok(()));
    }

    #[test]
    fn expired_token_is_rejected() {
        let (store, token) = store_with_token(None);
        store.set_now(NOW.plus_ms(3_599_999));
        assert_eq!(store.with_view(|view| view.get::<JoinTokens>(&token.id)).unwrap().unwrap().key, token.id);
        store.set_now(NOW.plus_ms(3_600_000));
        assert_eq!(try_redeem(&store, &token, &address()), Err(JoinTokenRejection::Unknown));
    }

    #[test]
    fn bound_token_admits_only_its_address() {
        let (store, token) = store_with_token(Some(&address()));
        assert_eq!(
            try_redeem(&store, &token, &"10.0.0.5:7000".parse().unwrap()),
            Err(JoinTokenRejection::WrongAddress)
        );
        assert_eq!(try_redeem(&store, &token, &address()), Ok(()));
    }

    #[test]
    fn lifetime_outside_the_bounds_is_rejected() {
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        let token = JoinToken::generate(testing::ca(1).pin(), vec![address()], &testing::fill).unwrap();
        let short = MIN_LIFETIME.mul_f32(0.9);
        let long = MAX_LIFETIME.mul_f32(1.1);
        for lifetime in [Duration::ZERO, short, long, Duration::MAX] {
            let created = store
                .run(|tx| create(tx, &token, lifetime, None, JoinOptions::default()).map(TxDecision::NoWrite))
                .unwrap();
            assert_eq!(created, Err(InvalidLifetimeError), "{lifetime:?}");
        }
    }

    #[test]
    fn creation_and_redemption_are_audited_without_the_secret() {
        let (store, token) = store_with_token(None);
        try_redeem(&store, &token, &address()).unwrap();
        let events = store.with_view(|view| view.audit_events("", 1, 10)).unwrap();
        let actions: Vec<_> = events
            .iter()
            .map(|event| serde_json::from_slice::<events::TrustEvent>(&event.body).unwrap())
            .map(|event| (event.action, event.subject))
            .collect();
        let id = token.id.to_string();
        assert_eq!(actions, [(events::TOKEN_CREATED.into(), id.clone()), (events::TOKEN_REDEEMED.into(), id)]);
        for (_, key, value) in store.kv().dump() {
            for bytes in [key, value] {
                assert!(!bytes.windows(32).any(|window| window == token.secret.expose()));
            }
        }
    }
}
