//! Fake wall clocks for nodes, using libfaketime. Monotonic clocks are not affected.

use std::fs;
use std::path::PathBuf;

use crate::site::Site;

/// The library's path below Debian's multiarch directories.
const LIBRARY: &str = "faketime/libfaketimeMT.so.1";

fn library() -> Option<PathBuf> {
    let folders = fs::read_dir("/usr/lib").ok()?.filter_map(Result::ok).map(|entry| entry.path());
    folders.map(|folder| folder.join(LIBRARY)).find(|path| path.exists())
}

/// The source of a node's fake wall clock time.
#[derive(Clone, Debug)]
pub enum FalseClock {
    /// A fixed offset from the machine's clock, in seconds.
    By(i64),
    /// An offset that is read from a file on every call: `+90` is 90 seconds ahead.
    OfFile(PathBuf),
}

impl Site {
    /// Makes the node use this wall clock from its next start. Returns `false` and changes nothing if libfaketime is
    /// not installed.
    #[must_use]
    pub fn behind_false_clock(&mut self, clock: &FalseClock) -> bool {
        let Some(library) = library() else { return false };
        self.behind_true_clock();
        let shown = match clock {
            FalseClock::By(seconds) => ("FAKETIME", format!("{seconds:+}")),
            FalseClock::OfFile(file) => ("FAKETIME_TIMESTAMP_FILE", file.to_string_lossy().into_owned()),
        };
        let variables = [
            shown,
            ("LD_PRELOAD", library.to_string_lossy().into_owned()),
            ("FAKETIME_NO_CACHE", "1".to_owned()),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1".to_owned()),
        ];
        self.environment.extend(variables.map(|(name, value)| (name.to_owned(), value)));
        true
    }

    /// Makes the node use the machine's clock from its next start.
    pub fn behind_true_clock(&mut self) {
        self.environment.retain(|(name, _)| name != "LD_PRELOAD" && !name.starts_with("FAKETIME"));
    }
}
