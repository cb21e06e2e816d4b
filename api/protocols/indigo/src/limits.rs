//! Every limit of this API that INDIGO IAM does not have, with its reason.

/// Clients, or refresh tokens, that are looked through for one list: each record is read.
pub(crate) const MAX_LISTED: usize = 50_000;
/// People that one bulk request of INDIGO IAM's clients makes or changes: each is a transaction, and may have a password.
pub(crate) const MAX_BULK: usize = 500;

/// Everything above, for the configuration reference: name, value, reason.
pub const TABLE: &[(&str, &str, &str)] = &[
    ("INDIGO IAM's API: clients, or refresh tokens, looked through for a list", "50000", "each record is read"),
    ("SCIM: operations of a bulk request at `/scim`", "500", "each is a transaction"),
];
