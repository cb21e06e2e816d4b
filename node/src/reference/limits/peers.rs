//! Limits on the peer port.

use raft_store::limits::{
    ANONYMOUS_CONNECTIONS, FAILED_JOINS, HANDSHAKE_TIMEOUT, MAX_ANONYMOUS_BYTES, MAX_CONCURRENT_JOINS,
    MEMBER_CONNECTIONS,
};

use super::LimitRow;
use super::units::{format_bytes, format_duration};

pub(super) fn list_limits() -> Vec<LimitRow> {
    let join_limit = format!("{}, plus {} per minute", FAILED_JOINS.burst, FAILED_JOINS.per_minute);
    vec![
        ("Connections on the peer port", MEMBER_CONNECTIONS.total.to_string(), "each member holds only a few"),
        (
            "Concurrent handshakes on the peer port",
            MEMBER_CONNECTIONS.fresh_per_source.to_string(),
            "a new one evicts the oldest",
        ),
        (
            "Handshake timeout on the peer port",
            format_duration(HANDSHAKE_TIMEOUT),
            "a silent peer holds a connection until then",
        ),
        (
            "Connections without a certificate on the peer port",
            ANONYMOUS_CONNECTIONS.total.to_string(),
            "such connections can only send join requests",
        ),
        (
            "Connections without a certificate on the peer port, per IP address",
            ANONYMOUS_CONNECTIONS.per_source.to_string(),
            "a new one evicts the oldest",
        ),
        (
            "Size of a join request",
            format_bytes(MAX_ANONYMOUS_BYTES),
            "a join request contains only a certificate request and a token",
        ),
        ("Concurrent join requests", MAX_CONCURRENT_JOINS.to_string(), "further nodes try another member"),
        ("Failed join requests per IP address", join_limit, "a token cannot be guessed, but checking one has a cost"),
    ]
}
