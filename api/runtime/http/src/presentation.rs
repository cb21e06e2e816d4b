//! Tracks the credential that a request presented and its outcome, for counting failed authentications
//! (`auth_throttle.rs`).

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use http::StatusCode;
use woad_admission::{Credential, Named, Source, Throttle};

/// The credential that a request presented, if any.
#[derive(Clone, Default)]
pub(crate) struct Presentation(Arc<OnceLock<Presented>>);

struct Presented {
    throttle: Arc<Throttle>,
    source: Source,
    named: Named,
    credential: Credential,
    /// The user or client that the credential is for exists.
    known: AtomicBool,
    /// The credential was issued here, so it is not a guess, even if it is no longer valid.
    genuine: AtomicBool,
    /// The credential was rejected, regardless of the response status.
    wrong: AtomicBool,
}

impl std::fmt::Debug for Presentation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Presentation").field("any", &self.0.get().is_some()).finish()
    }
}

impl Presentation {
    /// Records the presented credential. Only the first credential of a request is tracked.
    pub(crate) fn begin(&self, throttle: &Arc<Throttle>, source: Source, named: Named, credential: Credential) {
        let _ = self.0.set(Presented {
            throttle: Arc::clone(throttle),
            source,
            named,
            credential,
            known: AtomicBool::new(false),
            genuine: AtomicBool::new(false),
            wrong: AtomicBool::new(false),
        });
    }

    /// Records that the credential was issued here. If it is rejected, like an expired token, that does not count as a
    /// guess.
    pub(crate) fn is_genuine(&self) {
        if let Some(presented) = self.0.get() {
            presented.genuine.store(true, Ordering::Relaxed);
        }
    }

    /// Records that the user or client that the credential is for exists.
    pub(crate) fn is_known(&self) {
        if let Some(presented) = self.0.get() {
            presented.known.store(true, Ordering::Relaxed);
        }
    }

    /// Records that the credential was rejected, for requests that report this with a status other than 401.
    pub(crate) fn is_wrong(&self) {
        if let Some(presented) = self.0.get() {
            presented.wrong.store(true, Ordering::Relaxed);
        }
    }

    /// Reports the request's outcome to the throttle. Only a success shows that the credential is valid, because an
    /// error may have occurred before it was checked.
    pub(crate) fn ended(&self, status: StatusCode) {
        let Some(presented) = self.0.get() else { return };
        let named = Some(presented.named).filter(|_| presented.known.load(Ordering::Relaxed));
        if presented.wrong.load(Ordering::Relaxed) {
            presented.throttle.failed(presented.source, named);
            return;
        }
        // 410 is the response to a one-time link that never existed or is no longer valid.
        if status == StatusCode::UNAUTHORIZED || status == StatusCode::GONE {
            if presented.genuine.load(Ordering::Relaxed) {
                return;
            }
            presented.throttle.failed(presented.source, named);
        } else if status.is_success() {
            presented.throttle.proved(presented.source, presented.credential);
        }
    }
}
