//! Certificates, keys and secrets of the cluster (docs/internals/store.md, rules 21 and 22).
//!
//! One certificate authority (CA), created with the cluster, issues a certificate to every node: [`ca`], [`identity`].
//! Peers authenticate each other only by these certificates: [`peer_tls`]. A new node presents a single-use token
//! instead: [`join_token`], [`join_token_table`]. Secrets in the replicated state are sealed with data keys
//! ([`sealer`]). These are stored in a replicated [`keyring`], wrapped by the [`cluster_key`], which never appears in
//! the log.
//!
//! Nothing here reads a clock or waits. The time is passed in as an argument, and so are the random bytes of tokens,
//! keys and nonces; only key pairs and signatures take their randomness from the crypto provider.

use raft_store_core::TableDescriptor;

pub mod address;
pub mod ca;
pub mod clock;
pub mod cluster_id;
pub mod cluster_key;
pub mod cluster_record;
pub(crate) mod csr;
pub mod earlier_keys;
pub mod events;
pub mod identity;
pub mod join_tls;
pub mod join_token;
pub mod join_token_table;
pub mod keyring;
mod p256;
pub mod peer_identity;
pub mod peer_tls;
#[cfg(test)]
mod peer_tls_test;
mod pem;
mod private_file;
pub mod recovery_bundle;
pub mod rotation;
pub mod sealer;
#[cfg(test)]
mod testing;
pub mod verify;
mod x509;

pub use address::PeerAddress;
pub use ca::{CaError, CaPin, ClusterCa};
pub use clock::is_clock_plausible;
pub use cluster_id::ClusterId;
pub use cluster_key::{ClusterKey, ClusterKeyId};
pub use identity::{NodeIdentity, NodeKey};
pub use join_token::{JoinToken, TokenId, TokenSecret};
pub use peer_identity::PeerIdentity;
pub use peer_tls::{PeerTls, WallClock};
pub use private_file::KeyFileError;
pub use recovery_bundle::RecoveryBundle;
pub use sealer::KeyringSealer;
pub(crate) use x509::split as split_certificates;

/// The tables of this module. Table IDs 10 to 19 are reserved for it.
pub const TABLES: [TableDescriptor; 6] = [
    TableDescriptor::for_table::<join_token_table::JoinTokens>(),
    TableDescriptor::for_table::<keyring::DataKeys>(),
    TableDescriptor::for_table::<cluster_record::ClusterRecord>(),
    TableDescriptor::for_table::<rotation::Rotations>(),
    TableDescriptor::for_table::<rotation::Confirmations>(),
    TableDescriptor::for_table::<earlier_keys::EarlierKeys>(),
];

/// A function that fills a slice with cryptographically secure random bytes.
pub type FillRandom<'a> = &'a dyn Fn(&mut [u8]);

/// Returns `N` random bytes.
pub(crate) fn random_bytes<const N: usize>(fill_random: FillRandom<'_>) -> [u8; N] {
    let mut bytes = [0; N];
    fill_random(&mut bytes);
    bytes
}
