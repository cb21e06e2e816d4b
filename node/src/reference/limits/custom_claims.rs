//! Limits on custom claims.

use woad_identity::tokens::custom_claim::{
    EXPRESSION_FUEL, MAX_CLAIMS_PER_OWNER, MAX_CLIENTS_WITH_CLAIMS, MAX_EXPRESSION_BYTES, MAX_VALUE_BYTES,
};

use super::LimitRow;
use super::units::format_bytes;

pub(super) fn list_limits() -> Vec<LimitRow> {
    vec![
        ("Claims of a client or scope", MAX_CLAIMS_PER_OWNER.to_string(), "each is evaluated for every token"),
        ("Clients with their own claims", MAX_CLIENTS_WITH_CLAIMS.to_string(), "deleting a group checks all claims"),
        ("Length of an expression", format_bytes(MAX_EXPRESSION_BYTES), "it is read for every token"),
        ("Steps of an evaluation", EXPRESSION_FUEL.to_string(), "enough to filter and rewrite 1,000 group names"),
        ("Size of a token's custom claims", format_bytes(MAX_VALUE_BYTES), "they must fit in an ID token"),
    ]
}
