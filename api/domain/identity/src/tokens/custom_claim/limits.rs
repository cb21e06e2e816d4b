//! Limits on custom claims.

/// Maximum number of claims of one client or scope.
pub const MAX_CLAIMS_PER_OWNER: usize = 32;

/// Maximum number of a realm's clients that have claims. Deleting a group reads all their claims.
pub const MAX_CLIENTS_WITH_CLAIMS: usize = 1000;

pub(super) const MAX_NAME_BYTES: usize = 128;

/// Maximum total size of the custom claims of one request, in bytes.
pub const MAX_VALUE_BYTES: usize = 32 * 1024;

/// Maximum length of an expression in bytes.
pub const MAX_EXPRESSION_BYTES: usize = 2048;

/// The work that one evaluation may take, in `MiniJinja`'s units. It is enough to filter and rewrite 1,000 group names.
pub const EXPRESSION_FUEL: u64 = 10_000;
