//! Limits on sign-in rules and hooks.

use woad_identity::authentication::hook::{MAX_CLAIM_BYTES, MAX_HOOK_CLIENTS, MAX_HOOKS, MAX_RESPONSE_BYTES};
use woad_identity::authentication::sign_in_rule::{MAX_CLIENTS_WITH_RULES, MAX_MESSAGE_CHARS, MAX_RULES};
use woad_outgoing::{ConnectionPool, RequestPurpose};

use super::LimitRow;
use super::units::{format_bytes, format_duration};

pub(super) fn list_limits() -> Vec<LimitRow> {
    vec![
        ("Sign-in rules of a realm or client", MAX_RULES.to_string(), "they are evaluated for every token"),
        ("Clients with their own rules", MAX_CLIENTS_WITH_RULES.to_string(), "deleting a group checks all rules"),
        ("Characters in a denial's message", MAX_MESSAGE_CHARS.to_string(), "it is shown on a page and in errors"),
        ("Hooks per realm", MAX_HOOKS.to_string(), "each has its own connections"),
        ("Clients of a token hook", MAX_HOOK_CLIENTS.to_string(), "they are changed in one transaction"),
        ("Timeout of a hook", format_duration(RequestPurpose::Hooks.timeout()), "a user or client is waiting"),
        ("Size of a hook's response", format_bytes(MAX_RESPONSE_BYTES), "it is held in memory"),
        ("Size of a hook's claims", format_bytes(MAX_CLAIM_BYTES), "they must fit in a token"),
        ("Connections to a hook, per node", ConnectionPool::MAX_CONNECTIONS.to_string(), "it may never respond"),
        (
            "Requests that wait for a hook, per node",
            ConnectionPool::MAX_REQUESTS.to_string(),
            "other clients need the node's remaining capacity",
        ),
    ]
}
