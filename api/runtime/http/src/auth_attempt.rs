//! Tracks the credential that a request presented and its outcome, for counting failed authentications
//! (`auth_throttle.rs`).

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use http::StatusCode;
use woad_admission::{CredentialHash, PrincipalHash, SourceAddress, Throttle};

/// The credential that a request presented, if any.
#[derive(Clone, Default)]
pub(crate) struct AuthAttempt(Arc<OnceLock<AttemptState>>);

struct AttemptState {
    throttle: Arc<Throttle>,
    source: SourceAddress,
    subject: PrincipalHash,
    credential: CredentialHash,
    /// The user or client that the credential is for exists.
    subject_exists: AtomicBool,
    /// The credential was issued here, so it is not a guess, even if it is no longer valid.
    issued_here: AtomicBool,
    /// The credential was rejected, regardless of the response status.
    rejected: AtomicBool,
}

impl std::fmt::Debug for AuthAttempt {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("AuthAttempt").field("any", &self.0.get().is_some()).finish()
    }
}

impl AuthAttempt {
    /// Records the presented credential. Only the first credential of a request is tracked.
    pub(crate) fn begin(
        &self,
        throttle: &Arc<Throttle>,
        source: SourceAddress,
        subject: PrincipalHash,
        credential: CredentialHash,
    ) {
        let _ = self.0.set(AttemptState {
            throttle: Arc::clone(throttle),
            source,
            subject,
            credential,
            subject_exists: AtomicBool::new(false),
            issued_here: AtomicBool::new(false),
            rejected: AtomicBool::new(false),
        });
    }

    /// Records that the credential was issued here. If it is rejected, like an expired token, that does not count as a
    /// guess.
    pub(crate) fn mark_issued_here(&self) {
        if let Some(attempt) = self.0.get() {
            attempt.issued_here.store(true, Ordering::Relaxed);
        }
    }

    /// Records that the user or client that the credential is for exists.
    pub(crate) fn mark_subject_known(&self) {
        if let Some(attempt) = self.0.get() {
            attempt.subject_exists.store(true, Ordering::Relaxed);
        }
    }

    /// Records that the credential was rejected, for requests that report this with a status other than 401.
    pub(crate) fn mark_rejected(&self) {
        if let Some(attempt) = self.0.get() {
            attempt.rejected.store(true, Ordering::Relaxed);
        }
    }

    /// Reports the request's outcome to the throttle. Only a success shows that the credential is valid, because an
    /// error may have occurred before it was checked.
    pub(crate) fn finish(&self, status: StatusCode) {
        let Some(attempt) = self.0.get() else { return };
        let subject = attempt.subject_exists.load(Ordering::Relaxed).then_some(attempt.subject);
        if attempt.rejected.load(Ordering::Relaxed) {
            attempt.throttle.record_failure(attempt.source, subject);
            return;
        }
        // 410 is the response to a one-time link that never existed or is no longer valid.
        if status == StatusCode::UNAUTHORIZED || status == StatusCode::GONE {
            if attempt.issued_here.load(Ordering::Relaxed) {
                return;
            }
            attempt.throttle.record_failure(attempt.source, subject);
        } else if status.is_success() {
            attempt.throttle.record_success(attempt.source, attempt.credential);
        }
    }
}
