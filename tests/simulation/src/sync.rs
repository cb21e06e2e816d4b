//! A shared mutable cell for the single-threaded simulation, for types that must be `Sync`.

use std::sync::Mutex;

/// A value behind a mutex that is never contended.
#[derive(Debug, Default)]
pub(crate) struct SyncCell<T>(Mutex<T>);

impl<T> SyncCell<T> {
    pub(crate) const fn new(value: T) -> Self {
        Self(Mutex::new(value))
    }

    pub(crate) fn with<R>(&self, f: impl FnOnce(&mut T) -> R) -> R {
        f(&mut self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner))
    }

    pub(crate) fn set(&self, value: T) {
        self.with(|current| *current = value);
    }
}

impl<T: Copy> SyncCell<T> {
    pub(crate) fn get(&self) -> T {
        self.with(|current| *current)
    }
}
