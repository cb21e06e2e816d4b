//! The wrapper commands that a server runs under.

use std::ffi::OsString;
use std::time::Duration;

use super::flush_delay;

/// The CPU pinning and flush delay to apply to a server.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ProcessWrapper {
    /// The CPU to pin the server to.
    pub(crate) cpu: Option<usize>,
    /// A delay added to each of its flushes.
    pub(crate) flush_delay: Option<Duration>,
}

impl ProcessWrapper {
    /// Returns the arguments to put before the program.
    pub(crate) fn args(self) -> Vec<OsString> {
        let pinned = self.cpu.map(|cpu| ["taskset".to_owned(), "-c".to_owned(), cpu.to_string()]);
        let slow = self.flush_delay.into_iter().flat_map(flush_delay::wrapper_args);
        pinned.into_iter().flatten().chain(slow).map(OsString::from).collect()
    }
}
