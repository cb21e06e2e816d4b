//! The errors of `woadctl` commands, and their exit codes.

use std::io;
use std::path::PathBuf;

use serde_json::{Value, json};

use crate::admin::RequestSubject;
use crate::demo::DemoStepError;

/// The end of the error message for a rejection that has no detail from the node.
const NO_REASON_SUFFIX: &str = " without giving a reason";

/// An error that ends a command.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CliError {
    /// The node rejected the request.
    #[error("{}", format_rejection(*status, kind.as_deref(), detail, subject))]
    Rejected {
        /// HTTP status.
        status: u16,
        /// The problem type, if it is one of Woad's.
        kind: Option<String>,
        /// The node's error message.
        detail: String,
        /// The object that the request was about.
        subject: RequestSubject,
    },
    /// A list showed that the command's object does not exist.
    #[error("{0}")]
    NotFound(String),
    /// The object that the command would create exists already.
    #[error("{0}")]
    AlreadyExists(String),
    /// The operator declined the confirmation.
    #[error("not confirmed; nothing was done")]
    NotConfirmed,
    /// This version cannot parse the node's response. The response is never quoted, because it may hold a secret.
    #[error("the node's response cannot be parsed; does the node run the same version as this woadctl ({})?", env!("CARGO_PKG_VERSION"))]
    InvalidResponse,
    /// A file operation failed.
    #[error("{}: {}", path.display(), describe_io_error(source))]
    File {
        /// The path of the file.
        path: PathBuf,
        /// The I/O error.
        source: io::Error,
    },
    /// A local system call failed.
    #[error("system error: {}", describe_io_error(.0))]
    Io(#[source] io::Error),
    /// The command line is invalid.
    #[error("{0}")]
    Usage(String),
    /// The server could not be reached, so nothing was changed.
    #[error("{endpoint}: {reason}; nothing was done")]
    Unreachable {
        /// Socket or URL.
        endpoint: String,
        /// The reason why it could not be reached.
        reason: String,
    },
    /// The node responded but cannot process the request now. Nothing was changed.
    #[error("temporarily unavailable: {0}")]
    Unavailable(String),
    /// The request was sent, but no response arrived.
    #[error("the outcome of the request is unknown: {0}")]
    OutcomeUnknown(String),
    /// The cluster cannot accept writes.
    #[error("the cluster has no quorum")]
    NoQuorum,
    /// A multi-step operation stopped partway. The message says how to continue.
    #[error("{0}")]
    Aborted(String),
    /// A check, such as `woadctl cluster doctor`, found this many issues.
    #[error("issues to resolve: {0}")]
    Findings(usize),
    /// A verification of the replicas, an audit chain, a restore drill, a hook or two servers' responses did not succeed.
    #[error("{0}")]
    VerificationFailed(String),
    /// This many records of an import were not created.
    #[error("{} not imported", format_line_count(*.0))]
    ImportIncomplete(usize),
    /// The backup does not exist or is unusable.
    #[error("{0}")]
    Backup(String),
    /// The demo failed.
    #[error(transparent)]
    Demo(#[from] Box<DemoStepError>),
}

impl CliError {
    /// Attaches to a rejection the object that the request was about.
    pub(crate) fn with_subject(self, subject: RequestSubject) -> Self {
        match self {
            Self::Rejected { status, kind, detail, .. } => Self::Rejected { status, kind, detail, subject },
            other => other,
        }
    }

    /// Replaces the message of a rejection with a more specific one than the node can give.
    pub(crate) fn with_message(self, message: String) -> Self {
        match self {
            Self::Rejected { status, kind, .. } => {
                Self::Rejected { status, kind, detail: message, subject: RequestSubject::default() }
            }
            other => other,
        }
    }

    /// Replaces the API field `field` at the start of a rejection with the command-line option that sets it.
    pub(crate) fn with_option_name(self, field: &str, option: &str) -> Self {
        match self.reason().strip_prefix(field) {
            Some(rest) => self.with_message(format!("{option}{rest}")),
            None => self,
        }
    }

    /// Returns the reason without the subject prefix, for contexts in which the subject is clear. A missing object is
    /// still identified.
    pub(crate) fn reason(&self) -> String {
        match self {
            Self::Rejected { kind, detail, subject: request_subject, .. } => {
                request_subject.not_found_message(kind.as_deref().unwrap_or_default()).unwrap_or_else(|| detail.clone())
            }
            other => other.to_string(),
        }
    }

    /// Returns the process exit code. The codes are listed in [`crate::cli`].
    pub(crate) fn exit_code(&self) -> u8 {
        match self {
            Self::Rejected { .. }
            | Self::NotFound(_)
            | Self::AlreadyExists(_)
            | Self::NotConfirmed
            | Self::InvalidResponse
            | Self::NoQuorum
            | Self::Aborted(_)
            | Self::Findings(_)
            | Self::VerificationFailed(_)
            | Self::ImportIncomplete(_)
            | Self::Backup(_)
            | Self::File { .. }
            | Self::Io(_) => 1,
            Self::Demo(error) => error.exit_code(),
            Self::Usage(_) => 2,
            Self::Unreachable { .. } | Self::Unavailable(_) => 3,
            Self::OutcomeUnknown(_) => 4,
        }
    }

    /// Returns whether this is a rejection with the given problem type.
    pub(crate) fn is_kind(&self, expected: &str) -> bool {
        matches!(self, Self::Rejected { kind: Some(kind), .. } if kind == expected)
    }

    /// Returns whether this is a rejection without a reason, which suggests that the server is not an operations
    /// listener.
    pub(crate) fn is_unexplained(&self) -> bool {
        matches!(self, Self::Rejected { kind: None, detail, .. } if detail.ends_with(NO_REASON_SUFFIX))
    }

    /// Converts the error to JSON. For a rejection, `status` and `kind` come from the node.
    pub(crate) fn to_json(&self) -> Value {
        let (status, kind) = match self {
            Self::Rejected { status, kind, .. } => (Some(*status), kind.as_deref()),
            _ => (None, None),
        };
        json!({ "error": self.to_string(), "exit_code": self.exit_code(), "status": status, "kind": kind })
    }

    /// Converts an error response (RFC 9457). A body that is not problem details is never shown.
    pub(crate) fn from_response(status: u16, body: &[u8]) -> Self {
        let problem: ProblemDetails = serde_json::from_slice(body).unwrap_or_default();
        let kind = problem.kind.strip_prefix("urn:woad:problem:").map(str::to_owned);
        let fallback_detail = || format!("the node rejected the request with status {status}{NO_REASON_SUFFIX}");
        let detail = if problem.detail.is_empty() { fallback_detail() } else { problem.detail };
        match (status, kind.as_deref()) {
            (503, Some("outcome-unknown")) => Self::OutcomeUnknown(detail),
            (503, _) => Self::Unavailable(detail),
            _ => Self::Rejected { status, kind, detail, subject: RequestSubject::default() },
        }
    }
}

fn format_line_count(count: usize) -> String {
    if count == 1 { "1 line was".to_owned() } else { format!("{count} lines were") }
}

/// Formats a rejection: its subject, the problem, and the remedy if one is known.
fn format_rejection(status: u16, kind: Option<&str>, detail: &str, request_subject: &RequestSubject) -> String {
    let kind = kind.unwrap_or_default();
    if let Some(missing) = request_subject.not_found_message(kind) {
        return missing;
    }
    if kind == "has-administrator" {
        return "the realm already has an active administrator; pass --another to create one more".to_owned();
    }
    // An unauthorized caller is rejected regardless of the subject, so the subject is omitted.
    let subject = request_subject
        .innermost()
        .filter(|_| !matches!(status, 401 | 403))
        .map_or_default(|subject| format!("{subject}: "));
    format!("{subject}{}", lowercase_first(detail))
}

/// Lowercases the first letter, unless the text starts with an abbreviation.
fn lowercase_first(text: &str) -> String {
    let mut chars = text.chars();
    match (chars.next(), chars.clone().next()) {
        (Some(first), Some(second)) if !second.is_uppercase() => first.to_lowercase().chain(chars).collect(),
        _ => text.to_owned(),
    }
}

/// Describes an I/O error without its error number, and with a remedy if one is known.
pub(crate) fn describe_io_error(error: &io::Error) -> String {
    match error.kind() {
        // Only errors created by this program have an inner error.
        _ if error.get_ref().is_some() => error.to_string(),
        io::ErrorKind::AlreadyExists => "already exists and will not be overwritten; specify another file".to_owned(),
        io::ErrorKind::NotFound => "no such file or directory".to_owned(),
        io::ErrorKind::PermissionDenied => "permission denied; try sudo".to_owned(),
        io::ErrorKind::IsADirectory => "is a directory, not a file".to_owned(),
        io::ErrorKind::StorageFull => "the disk is full".to_owned(),
        _ => {
            let text = error.to_string();
            lowercase_first(text.split(" (os error").next().unwrap_or(&text))
        }
    }
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct ProblemDetails {
    #[serde(rename = "type")]
    kind: String,
    detail: String,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn exit_code_for(status: u16, body: &str) -> u8 {
        CliError::from_response(status, body.as_bytes()).exit_code()
    }

    #[test]
    fn exit_code_reflects_whether_the_outcome_is_known() {
        let problem = |kind: &str| format!(r#"{{"type":"urn:woad:problem:{kind}","detail":"why"}}"#);
        assert_eq!(exit_code_for(409, &problem("exists")), 1);
        assert_eq!(exit_code_for(401, ""), 1);
        assert_eq!(exit_code_for(507, &problem("full")), 1);
        assert_eq!(exit_code_for(503, &problem("unavailable")), 3);
        assert_eq!(exit_code_for(503, "<html>"), 3);
        assert_eq!(exit_code_for(503, &problem("outcome-unknown")), 4);
        assert_eq!(CliError::Usage(String::new()).exit_code(), 2);
    }

    #[test]
    fn json_error_has_status_and_kind_as_separate_fields() {
        let body = br#"{"type":"urn:woad:problem:exists","detail":"why"}"#;
        let expected = json!({"error": "why", "exit_code": 1, "status": 409, "kind": "exists"});
        assert_eq!(CliError::from_response(409, body).to_json(), expected);
        let expected =
            json!({"error": "not confirmed; nothing was done", "exit_code": 1, "status": null, "kind": null});
        assert_eq!(CliError::NotConfirmed.to_json(), expected);
    }

    #[test]
    fn body_that_is_not_problem_details_is_not_printed() {
        let text = CliError::from_response(500, br#"{"client_secret":"s3cret"}"#).to_string();
        assert_eq!(text, "the node rejected the request with status 500 without giving a reason");
    }

    #[test]
    fn io_errors_are_described_without_errno() {
        let describe_errno = |code| describe_io_error(&io::Error::from_raw_os_error(code));
        // ENOENT, EEXIST, EPIPE
        assert_eq!(
            [describe_errno(2), describe_errno(17), describe_errno(32)].map(|text| text.contains("os error")),
            [false; 3]
        );
        assert_eq!(describe_errno(32), "broken pipe");
        assert_eq!(describe_io_error(&io::Error::other("is larger than 1 KiB")), "is larger than 1 KiB");
    }
}
