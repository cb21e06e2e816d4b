//! Limits on OAuth grants and client registration.

use woad_identity::clients::client::registration::{
    IDLE_LIFETIME_MS, MAX_CLIENTS_PER_USER, MAX_OWNERS, REGISTRATIONS_PER_HOUR, UNUSED_LIFETIME_MS, document,
};
use woad_identity::protocols::oauth::{code, device, refresh};

use super::LimitRow;
use super::units::{format_bytes, format_millis};

pub(super) fn list_limits() -> Vec<LimitRow> {
    vec![
        (
            "Lifetime of an authorization code",
            format_millis(code::CODE_LIFETIME_MS),
            "RFC 9700: a code that is not used immediately is probably stolen",
        ),
        (
            "Time for which a used authorization code is remembered",
            format_millis(code::USED_CODE_RETENTION_MS),
            "a second use revokes the tokens issued for it",
        ),
        (
            "Minimum validity of a device code after approval",
            format_millis(device::APPROVED_LIFETIME_MS),
            "a device that polls infrequently must not miss a late approval",
        ),
        (
            "Time for which an expired device code is remembered",
            format_millis(device::EXPIRED_RETENTION_MS),
            "the device and the user can be told that the code has expired",
        ),
        (
            "Time for which a redeemed device code returns the same tokens",
            format_millis(device::RETRY_WINDOW_MS),
            "clients retry when a response is lost",
        ),
        (
            "Grace period of a rotated refresh token",
            format_millis(refresh::GRACE_MS),
            "clients retry when a response is lost",
        ),
        (
            "Refresh token families per user and client",
            refresh::MAX_FAMILIES_PER_CLIENT.to_string(),
            "a new one evicts the oldest",
        ),
        ("Refresh token families per user", refresh::MAX_FAMILIES.to_string(), "a new one evicts the oldest"),
        (
            "Clients registered per user",
            MAX_CLIENTS_PER_USER.to_string(),
            "a larger number indicates a misbehaving client",
        ),
        (
            "Clients with metadata documents per realm",
            document::MAX_CLIENTS.to_string(),
            "removing a source revokes their tokens in one transaction",
        ),
        (
            "Clients with metadata documents added per user",
            document::MAX_CLIENTS_PER_USER.to_string(),
            "one user must not fill the realm",
        ),
        ("Owners per client", MAX_OWNERS.to_string(), "all are removed with the client, in one transaction"),
        (
            "Anonymous client registrations per network and hour",
            REGISTRATIONS_PER_HOUR.to_string(),
            "a whole institution may share one IP address",
        ),
        (
            "Size of client metadata",
            format_bytes(woad_oauth::MAX_METADATA_BYTES),
            "more than ten times what clients send",
        ),
        (
            "Lifetime of an anonymously registered client that is never used",
            format_millis(UNUSED_LIFETIME_MS),
            "some clients register at every start",
        ),
        (
            "Lifetime of an anonymously registered client after its last use",
            format_millis(IDLE_LIFETIME_MS),
            "the client is kept longer while it has valid refresh tokens",
        ),
    ]
}
