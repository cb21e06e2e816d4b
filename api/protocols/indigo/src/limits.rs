//! The limits of this API that INDIGO IAM does not have, with their rationale.

/// Maximum number of clients in the legacy list, which has no pages.
pub(crate) const MAX_SCANNED_RECORDS: usize = 50_000;
/// Maximum number of users that one bulk request creates or updates. Each is a transaction, and may include a password.
pub(crate) const MAX_BULK_OPERATIONS: usize = 500;

/// The limits above as rows of the limits reference: name, value and rationale.
pub const TABLE: &[(&str, &str, &str)] = &[
    ("Clients in the list at `/api/clients`", "50000", "it has no pages; `/iam/api/clients` has no limit"),
    ("Operations per SCIM bulk request at `/scim`", "500", "each is a transaction"),
];
