//! Refresh tokens (RFC 6749 §6, RFC 9700 §4.14). Each grant has one family of tokens, of which one is current.
//!
//! A refresh replaces the current token with a successor that is derived from it and a stored seed. The store thus
//! holds only hashes, yet for a few seconds it can return the same successor to a confidential client that lost the
//! response. Any other use of a replaced token revokes the family. A client can be configured to keep its token
//! instead; a refresh then writes nothing.

mod create;
mod list;
mod record;
mod redeem;
mod revoke;
mod token;
mod validate;

#[cfg(test)]
mod tests;

pub use list::MAX_PAGE;
pub use record::{ExchangedByUser, ExchangedOfUser, FamiliesByUser, FamiliesOfUser, RefreshFamilies, RefreshFamily};
pub use redeem::{PresentedRefresh, RefreshGrantError, RefreshOutcome, redeem};
pub use revoke::{RefreshRevocationOutcome, RefreshTokenNotFoundError, revoke, revoke_by_id};
pub use token::{RefreshToken, is_refresh_token};
pub(crate) use validate::find_family;
pub use validate::{ActiveRefreshToken, RefreshTokenError, validate};

pub(crate) use create::create_family;
pub(crate) use list::{find_by_grant, list, list_for_user, validate_family};
pub(crate) use record::{EXCHANGED_SHARDS, purge};
pub(crate) use token::derive_imported;
pub(crate) use validate::reissue_first_token;

/// How long a confidential client's replaced token still returns the same successor, in ms. This is as long as a client
/// waits before it retries at another replica.
pub const GRACE_MS: u64 = 10_000;
/// Maximum number of families per user and client: enough for a client on every machine of a small farm. A new family
/// evicts the oldest.
pub const MAX_FAMILIES_PER_CLIENT: usize = 100;
/// Maximum number of families per user, which bounds the reads when one is created. A new family evicts the oldest.
pub const MAX_FAMILIES: usize = 1_000;
