//! Limits on client assertions and keys.

use std::time::Duration;

use woad_http::client_keys::{MAX_KEY_SET_BYTES, REFETCH_INTERVAL, STALE_KEYS_GRACE};
use woad_identity::clients::client::{
    LEEWAY_SECONDS, MAX_ASSERTION_BYTES, MAX_KEYS, MAX_LIFETIME_SECONDS, MAX_OVERLAP_SECONDS,
};
use woad_identity::clients::workload::MAX_WORKLOAD_ISSUERS;

use super::LimitRow;
use super::units::{format_bytes, format_duration};

pub(super) fn list_limits() -> Vec<LimitRow> {
    let keys = woad_outgoing::RequestPurpose::ClientKeys;
    let limits = woad_outgoing::ConcurrencyLimits::CLIENT_KEYS;
    let format_seconds = |seconds| format_duration(Duration::from_secs(seconds));
    vec![
        ("Validity of an old client secret", format_seconds(MAX_OVERLAP_SECONDS.into()), "every rotation has an end"),
        ("Workload issuers per realm", MAX_WORKLOAD_ISSUERS.to_string(), "they are listed in one response"),
        ("Size of a client assertion", format_bytes(MAX_ASSERTION_BYTES), "the same as for an access token"),
        (
            "Remaining lifetime of a client assertion",
            format_seconds(MAX_LIFETIME_SECONDS),
            "its ID is remembered for that long",
        ),
        (
            "Allowed clock skew of a client",
            format_seconds(LEEWAY_SECONDS),
            "clients' clocks are not exactly synchronised",
        ),
        ("Keys per client", MAX_KEYS.to_string(), "a client has two during a rotation"),
        ("Size of a fetched key set", format_bytes(MAX_KEY_SET_BYTES), "key sets are cached in memory"),
        (
            "Delay before a client's keys are fetched again",
            format_duration(REFETCH_INTERVAL),
            "anyone can send an assertion that matches no key",
        ),
        (
            "Time for which a client's cached keys are used while fetching fails",
            format_duration(STALE_KEYS_GRACE),
            "the client's server may be down",
        ),
        (
            "Timeout for fetching a client's keys",
            format_duration(keys.timeout()),
            "a request is blocked until the keys arrive",
        ),
        (
            "Concurrent requests for client keys",
            limits.connections.to_string(),
            "the servers are chosen by clients and may be slow",
        ),
        (
            "Concurrent requests for client keys, per server",
            limits.per_server.to_string(),
            "the server may never respond",
        ),
    ]
}
