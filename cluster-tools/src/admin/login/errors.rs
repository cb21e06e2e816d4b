//! Errors about the login. Each has a kind that scripts can test.

use crate::admin::{RequestSubject, TransportError};
use crate::error::CliError;

fn rejection(status: u16, kind: &str, detail: String) -> CliError {
    CliError::Rejected { status, kind: Some(kind.to_owned()), detail, subject: RequestSubject::default() }
}

pub(crate) fn operator_only_error() -> CliError {
    let detail = "this command is only for operators, and you are signed in to a realm; to act as an operator, pass \
        --socket, or --url with the operator token";
    rejection(403, "operator-only", detail.to_owned())
}

pub(crate) fn not_signed_in_error() -> CliError {
    rejection(401, "login-required", "you are not signed in; run woadctl login --url https://HOST".to_owned())
}

pub(super) fn login_ended_error(reason: &str) -> CliError {
    rejection(401, "login-required", format!("your login has expired or was revoked ({reason}); run woadctl login"))
}

pub(super) fn to_unreachable(error: TransportError) -> CliError {
    CliError::Unreachable { endpoint: error.target, reason: error.reason }
}
