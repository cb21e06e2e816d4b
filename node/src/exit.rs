//! Exit codes, which tell a supervisor whether to restart the process (docs/runbook.md). The numbers are those of
//! sysexits(3).

use std::process::ExitCode;

use raft_store::{Fault, StartError};

use crate::folder::Unwritable;

/// A log entry is not understood. A restart would reach the same entry, but a newer version may understand it.
pub const SOFTWARE: u8 = 70;
/// The data must not be served. The node must rejoin as a new node.
pub const REJOIN: u8 = 65;
/// The disk is failing, full, read-only or hung. A restart may help.
pub const DISK: u8 = 74;

/// The data directory belongs to another user or is read-only.
pub const CONFIG: u8 = 78;

/// Returns the exit code for an error.
#[must_use]
pub fn code(error: &anyhow::Error) -> ExitCode {
    let known = error.chain().find_map(|cause| {
        let fault = cause.downcast_ref().and_then(of_fault);
        let folder = || cause.downcast_ref::<Unwritable>().map(|_| CONFIG);
        fault.or_else(|| cause.downcast_ref().and_then(of_start)).or_else(folder)
    });
    known.map_or(ExitCode::FAILURE, ExitCode::from)
}

/// Formats an error and its causes on one line. Many errors already include their cause, which is then not repeated.
#[must_use]
pub fn told(error: &anyhow::Error) -> String {
    error.chain().map(ToString::to_string).fold(String::new(), |told, cause| {
        if told.is_empty() {
            cause
        } else if told.ends_with(&cause) {
            told
        } else {
            format!("{told}: {cause}")
        }
    })
}

const fn of_fault(fault: &Fault) -> Option<u8> {
    match fault {
        Fault::Damaged(_) | Fault::Behind(_) => Some(REJOIN),
        Fault::Disk(_) => Some(DISK),
        Fault::Apply(_) => Some(SOFTWARE),
        Fault::Raft(_) => None,
    }
}

const fn of_start(error: &StartError) -> Option<u8> {
    match error {
        StartError::Damaged { .. } | StartError::Mixed(_) => Some(REJOIN),
        StartError::Disk(_) => Some(DISK),
        StartError::Apply(_) | StartError::Level { .. } => Some(SOFTWARE),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::RunError;
    use crate::store::OpenError;

    #[test]
    fn a_cause_is_told_once() {
        let file = || std::io::Error::other("is not text");
        let said = crate::config::LoadError::Read { path: "a.toml".into(), source: file() };
        assert_eq!(told(&anyhow::Error::new(said)), "a.toml: is not text");
        assert_eq!(told(&anyhow::Error::new(file()).context("a.toml")), "a.toml: is not text");
    }

    #[test]
    fn the_reason_is_found_however_deep_it_lies() {
        let text = || "why".to_owned();
        let start = |error: StartError| anyhow::Error::new(RunError::Open(OpenError::Start(Box::new(error))));
        for (error, expected) in [
            (start(StartError::Damaged { why: text() }), REJOIN),
            (start(StartError::Mixed(text())), REJOIN),
            (start(StartError::Disk(text())), DISK),
            (start(StartError::Apply(text())), SOFTWARE),
            (start(StartError::Level { found: 2, known: 1 }), SOFTWARE),
            (start(StartError::Locked("/".into())), 1),
            (anyhow::Error::new(RunError::Failed(Fault::Damaged(text()))), REJOIN),
            (anyhow::Error::new(RunError::Failed(Fault::Disk(text()))), DISK),
            (anyhow::Error::new(RunError::Failed(Fault::Apply(text()))), SOFTWARE),
            (anyhow::Error::new(RunError::Failed(Fault::Raft(text()))), 1),
            (anyhow::Error::new(RunError::StoreHangs), 1),
        ] {
            assert_eq!(code(&error), ExitCode::from(expected), "{error:#}");
        }
    }
}
