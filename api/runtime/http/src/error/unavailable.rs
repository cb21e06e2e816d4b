//! Store failures and other temporary errors, as reported to callers.

use std::time::Duration;

use http::StatusCode;
use raft_store_core::{PermissionDenial, StoreError};

/// The error for a request that the store did not serve. Its message says whether a change may have been applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnavailableError {
    pub(super) status: StatusCode,
    pub(super) kind: &'static str,
    pub(super) text: &'static str,
    pub(super) retry_after: Option<u64>,
}

impl UnavailableError {
    const fn new(kind: &'static str, text: &'static str) -> Self {
        Self { status: StatusCode::SERVICE_UNAVAILABLE, kind, text, retry_after: Some(1) }
    }

    /// This node has reached its limit of concurrent requests of this kind.
    pub const BUSY: Self = Self::new("busy", "Too many concurrent requests of this kind; nothing was changed");
    /// This node is still building its user and group listings, which takes about ten seconds for 10⁶ users.
    pub const STARTING: Self = Self {
        retry_after: Some(5),
        ..Self::new("starting", "This node is still building its user and group listings; retry in a few seconds")
    };
    /// An identity source must be queried, but does not respond.
    pub const IDENTITY_SOURCE: Self = Self {
        retry_after: Some(10),
        ..Self::new("identity-manager", "The identity source is not responding; nothing was changed")
    };
    /// A hook must be asked, but does not answer properly.
    pub const HOOK: Self = Self {
        retry_after: Some(5),
        ..Self::new("hook-failed", "A service that must approve this request is not responding; nothing was changed")
    };
    /// A basic resource, such as randomness or a thread, is unexpectedly unavailable.
    pub const TEMPORARY: Self = Self::new("unavailable", "Temporarily unavailable; nothing was changed");
}

impl UnavailableError {
    /// Returns the HTTP status.
    #[must_use]
    pub const fn status(&self) -> StatusCode {
        self.status
    }

    /// Returns the message for the caller.
    #[must_use]
    pub const fn text(&self) -> &'static str {
        self.text
    }

    /// Returns the seconds to wait before retrying, if retrying may help.
    #[must_use]
    pub const fn retry_after(&self) -> Option<u64> {
        self.retry_after
    }
}

/// Maximum `Retry-After`: a client that had to wait longer would give up.
const MAX_RETRY_SECONDS: u64 = 60;

/// Returns the value of `Retry-After`: whole seconds, rounded up. It is never zero, since all clients would then retry
/// at the same time.
fn to_retry_seconds(retry: Duration) -> u64 {
    let round_up = u64::from(retry.subsec_nanos() > 0);
    retry.as_secs().saturating_add(round_up).clamp(1, MAX_RETRY_SECONDS)
}

impl From<StoreError> for UnavailableError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Unavailable { retry_after: retry } => Self {
                retry_after: Some(to_retry_seconds(retry)),
                ..Self::new("unavailable", "No quorum is reachable; nothing was changed")
            },
            StoreError::Contended => Self::new("contended", "Too much contention; nothing was changed"),
            StoreError::Sealed => Self::new("sealed", "This node is sealed; nothing was changed"),
            StoreError::Stopped => Self::new("stopped", "This node is stopping"),
            StoreError::OutcomeUnknown { .. } => {
                Self::new("outcome-unknown", "The change was not confirmed in time and may still take effect")
            }
            StoreError::Full => Self {
                status: StatusCode::INSUFFICIENT_STORAGE,
                retry_after: None,
                ..Self::new("full", "Storage is full; nothing was changed")
            },
            StoreError::Denied(PermissionDenial::StepUpRequired) => Self {
                status: StatusCode::FORBIDDEN,
                retry_after: None,
                ..Self::new("not-allowed", "Sign in with a second factor first; nothing was changed")
            },
            StoreError::Denied(reason) => Self {
                status: if reason == PermissionDenial::CredentialInvalid {
                    StatusCode::UNAUTHORIZED
                } else {
                    StatusCode::FORBIDDEN
                },
                retry_after: None,
                ..Self::new("not-allowed", "Permission denied; nothing was changed")
            },
            StoreError::LevelTooLow(_) => Self {
                status: StatusCode::CONFLICT,
                retry_after: None,
                ..Self::new(
                    "level",
                    "Not available at the current cluster level; nothing was changed: run `woadctl upgrade finalise`",
                )
            },
            StoreError::TooLarge => Self {
                status: StatusCode::PAYLOAD_TOO_LARGE,
                retry_after: None,
                ..Self::new("too-large", "The change is too large for one transaction; nothing was changed")
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_store_core::AttemptId;

    #[test]
    fn every_store_error_has_its_status() {
        let not_done = StoreError::Unavailable { retry_after: Duration::from_millis(1200) };
        let table = [
            (not_done, 503, Some(2)),
            (StoreError::Unavailable { retry_after: Duration::ZERO }, 503, Some(1)),
            (StoreError::Contended, 503, Some(1)),
            (StoreError::OutcomeUnknown { attempt: AttemptId([0; 16]) }, 503, Some(1)),
            (StoreError::Sealed, 503, Some(1)),
            (StoreError::Stopped, 503, Some(1)),
            (StoreError::Full, 507, None),
            (StoreError::TooLarge, 413, None),
            (StoreError::LevelTooLow("a table"), 409, None),
            (StoreError::Denied(PermissionDenial::CredentialInvalid), 401, None),
            (StoreError::Denied(PermissionDenial::MissingPermission("scim:write")), 403, None),
        ];
        for (error, status, retry) in table {
            let unavailable = UnavailableError::from(error.clone());
            assert_eq!((unavailable.status.as_u16(), unavailable.retry_after), (status, retry), "{error}");
        }
    }
}
