//! Fake wall clocks for nodes, using libfaketime. Monotonic clocks are not affected.

use std::fs;
use std::path::PathBuf;

use crate::node_spec::NodeSpec;

/// The library's path below Debian's multiarch directories.
const LIBRARY: &str = "faketime/libfaketimeMT.so.1";

fn find_library() -> Option<PathBuf> {
    let dirs = fs::read_dir("/usr/lib").ok()?.filter_map(Result::ok).map(|entry| entry.path());
    dirs.map(|dir| dir.join(LIBRARY)).find(|path| path.exists())
}

/// The source of a node's fake wall clock time.
#[derive(Clone, Debug)]
pub enum FakeClock {
    /// A fixed offset from the machine's clock, in seconds.
    OffsetSeconds(i64),
    /// An offset that is read from a file on every call: `+90` is 90 seconds ahead.
    FromFile(PathBuf),
}

impl NodeSpec {
    /// Makes the node use this wall clock from its next start. Returns `false` and changes nothing if libfaketime is
    /// not installed.
    #[must_use]
    pub fn use_fake_clock(&mut self, clock: &FakeClock) -> bool {
        let Some(library) = find_library() else { return false };
        self.use_real_clock();
        let time_variable = match clock {
            FakeClock::OffsetSeconds(seconds) => ("FAKETIME", format!("{seconds:+}")),
            FakeClock::FromFile(file) => ("FAKETIME_TIMESTAMP_FILE", file.to_string_lossy().into_owned()),
        };
        let variables = [
            time_variable,
            ("LD_PRELOAD", library.to_string_lossy().into_owned()),
            ("FAKETIME_NO_CACHE", "1".to_owned()),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1".to_owned()),
        ];
        self.environment.extend(variables.map(|(name, value)| (name.to_owned(), value)));
        true
    }

    /// Makes the node use the machine's clock from its next start.
    pub fn use_real_clock(&mut self) {
        self.environment.retain(|(name, _)| name != "LD_PRELOAD" && !name.starts_with("FAKETIME"));
    }
}
