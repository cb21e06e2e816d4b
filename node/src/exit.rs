//! Exit codes, which tell a supervisor whether to restart the process (docs/operate/runbook.md). The numbers are those
//! of sysexits(3).

use std::process::ExitCode;

use raft_store::{FatalError, StartError};

use crate::data_dir::UnwritableDirError;

/// A log entry is not understood. A restart would reach the same entry, but a newer version may understand it.
pub const SOFTWARE: u8 = 70;
/// The data must not be served. The node must rejoin as a new node.
pub const REJOIN: u8 = 65;
/// The disk is failing, full, read-only or hung. A restart may help.
pub const DISK: u8 = 74;

/// The data directory belongs to another user or is read-only.
pub const CONFIG: u8 = 78;

/// Returns the exit code for an error.
pub fn code_for(error: &anyhow::Error) -> ExitCode {
    let code = error.chain().find_map(|cause| {
        let fatal_code = cause.downcast_ref().and_then(code_for_fatal_error);
        let data_dir_code = || cause.downcast_ref::<UnwritableDirError>().map(|_| CONFIG);
        fatal_code.or_else(|| cause.downcast_ref().and_then(code_for_start_error)).or_else(data_dir_code)
    });
    code.map_or(ExitCode::FAILURE, ExitCode::from)
}

/// Formats an error and its causes on one line. Many errors already include their cause, which is then not repeated.
#[must_use]
pub fn format_error(error: &anyhow::Error) -> String {
    error.chain().map(ToString::to_string).fold(String::new(), |message, cause| {
        if message.is_empty() {
            cause
        } else if message.ends_with(&cause) {
            message
        } else {
            format!("{message}: {cause}")
        }
    })
}

const fn code_for_fatal_error(error: &FatalError) -> Option<u8> {
    match error {
        FatalError::Damaged(_) | FatalError::DataLost(_) => Some(REJOIN),
        FatalError::Disk(_) => Some(DISK),
        FatalError::Apply(_) => Some(SOFTWARE),
        FatalError::Raft(_) => None,
    }
}

const fn code_for_start_error(error: &StartError) -> Option<u8> {
    match error {
        StartError::Damaged { .. } | StartError::MismatchedFiles(_) => Some(REJOIN),
        StartError::Disk(_) => Some(DISK),
        StartError::Apply(_) | StartError::UnsupportedLevel { .. } => Some(SOFTWARE),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::RunError;
    use crate::store::StoreOpenError;

    #[test]
    fn cause_is_not_repeated() {
        let io_error = || std::io::Error::other("is not text");
        let load_error = crate::config::ConfigLoadError::Read { path: "a.toml".into(), source: io_error() };
        assert_eq!(format_error(&anyhow::Error::new(load_error)), "a.toml: is not text");
        assert_eq!(format_error(&anyhow::Error::new(io_error()).context("a.toml")), "a.toml: is not text");
    }

    #[test]
    fn exit_code_is_found_at_any_depth_of_the_error_chain() {
        let sample_reason = || "why".to_owned();
        let start = |error: StartError| anyhow::Error::new(RunError::Open(StoreOpenError::Start(Box::new(error))));
        for (error, expected) in [
            (start(StartError::Damaged { reason: sample_reason() }), REJOIN),
            (start(StartError::MismatchedFiles(sample_reason())), REJOIN),
            (start(StartError::Disk(sample_reason())), DISK),
            (start(StartError::Apply(sample_reason())), SOFTWARE),
            (start(StartError::UnsupportedLevel { found: 2, supported: 1 }), SOFTWARE),
            (start(StartError::Locked("/".into())), 1),
            (anyhow::Error::new(RunError::StoreFailed(FatalError::Damaged(sample_reason()))), REJOIN),
            (anyhow::Error::new(RunError::StoreFailed(FatalError::Disk(sample_reason()))), DISK),
            (anyhow::Error::new(RunError::StoreFailed(FatalError::Apply(sample_reason()))), SOFTWARE),
            (anyhow::Error::new(RunError::StoreFailed(FatalError::Raft(sample_reason()))), 1),
            (anyhow::Error::new(RunError::StoreStopTimeout), 1),
        ] {
            assert_eq!(code_for(&error), ExitCode::from(expected), "{error:#}");
        }
    }
}
