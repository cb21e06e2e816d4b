//! The credential that a request presented, and what became of it, for the counting of wrong ones (`guarded.rs`).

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
    /// Somebody has the name that the credential is for.
    known: AtomicBool,
    /// The credential was issued here, so it is no guess, even if it is no longer valid.
    genuine: AtomicBool,
    /// The credential was refused, whatever the answer's status says.
    wrong: AtomicBool,
}

impl std::fmt::Debug for Presentation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Presentation").field("any", &self.0.get().is_some()).finish()
    }
}

impl Presentation {
    /// Notes what was presented. Only the first credential of a request counts.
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

    /// Notes that the credential was issued here. If it is refused, as an expired token is, that does not count as a
    /// guess.
    pub(crate) fn is_genuine(&self) {
        if let Some(presented) = self.0.get() {
            presented.genuine.store(true, Ordering::Relaxed);
        }
    }

    /// Notes that somebody has the name that the credential is for.
    pub(crate) fn is_known(&self) {
        if let Some(presented) = self.0.get() {
            presented.known.store(true, Ordering::Relaxed);
        }
    }

    /// Notes that the credential was refused, for requests that answer this with another status than 401.
    pub(crate) fn is_wrong(&self) {
        if let Some(presented) = self.0.get() {
            presented.wrong.store(true, Ordering::Relaxed);
        }
    }

    /// Notes how the request ended. Only a success shows that the credential is right: an error may have occurred
    /// before the credential was checked.
    pub(crate) fn ended(&self, status: StatusCode) {
        let Some(presented) = self.0.get() else { return };
        let named = Some(presented.named).filter(|_| presented.known.load(Ordering::Relaxed));
        if presented.wrong.load(Ordering::Relaxed) {
            presented.throttle.failed(presented.source, named);
            return;
        }
        // 410 is the answer to a one-time link that never existed or is no longer valid.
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
