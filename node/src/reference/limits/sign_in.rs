//! Limits on sign-in attempts and sessions.

use woad_identity::authentication::signin::{
    COUNTER_LIFETIME_MS, DEVICE_COOKIE_LIFETIME, FREE_ATTEMPTS_PER_ACCOUNT, FREE_ATTEMPTS_PER_DEVICE,
    FREE_ATTEMPTS_PER_NAME_AND_NETWORK, FREE_ATTEMPTS_PER_NETWORK, FREE_USER_CODE_ATTEMPTS, MAX_DELAY_MS,
};
use woad_identity::authentication::trusted_device::MAX_TRUSTED_DEVICES;
use woad_identity::authentication::{csrf, password_reset_link, session};
use woad_identity::protocols::oauth::authorize;

use super::LimitRow;
use super::units::{format_duration, format_millis};

pub(super) fn list_limits() -> Vec<LimitRow> {
    vec![
        (
            "Sign-in attempts before a delay, per user name and network",
            FREE_ATTEMPTS_PER_NAME_AND_NETWORK.to_string(),
            "allows for typing errors",
        ),
        (
            "Sign-in attempts before a delay, per known browser",
            FREE_ATTEMPTS_PER_DEVICE.to_string(),
            "allows for typing errors; a browser is known once the user has signed in with it",
        ),
        (
            "Sign-in attempts before a delay, per account from unknown browsers",
            FREE_ATTEMPTS_PER_ACCOUNT.to_string(),
            "with the delays, at most 100 attempts are possible in twelve hours",
        ),
        (
            "Sign-in attempts before a delay, per network",
            FREE_ATTEMPTS_PER_NETWORK.to_string(),
            "a whole institution may share one IP address",
        ),
        (
            "Wrong user codes (device flow) before a delay, per user",
            FREE_USER_CODE_ATTEMPTS.to_string(),
            "allows for typing errors",
        ),
        (
            "Wrong user codes (device flow) before a delay, per network",
            FREE_ATTEMPTS_PER_NETWORK.to_string(),
            "a whole institution may share one IP address",
        ),
        ("Maximum sign-in delay", format_millis(MAX_DELAY_MS), "no user is locked out permanently"),
        (
            "Time for which sign-in attempts are remembered",
            format_millis(COUNTER_LIFETIME_MS),
            "old typing errors must not delay a user",
        ),
        (
            "Lifetime of the cookie that identifies a known browser",
            format_duration(DEVICE_COOKIE_LIFETIME),
            "a browser is forgotten after half a year without a sign-in",
        ),
        ("Sessions per user", session::MAX_SESSIONS.to_string(), "a new one evicts the least recently used"),
        ("Trusted devices per user", MAX_TRUSTED_DEVICES.to_string(), "a new one replaces the oldest"),
        (
            "Lifetime of a one-time link",
            format_duration(password_reset_link::MAX_LIFETIME),
            "the link remains in the user's mailbox",
        ),
        (
            "Lifetime of a form's CSRF token",
            format_duration(csrf::MAX_FORM_AGE),
            "a page left open for the day still works",
        ),
        (
            "Time that an authorization request waits for the user",
            format_duration(authorize::REQUEST_LIFETIME),
            "by then, the client has usually discarded its sign-in state",
        ),
    ]
}
