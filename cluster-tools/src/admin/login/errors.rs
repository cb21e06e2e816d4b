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

/// Signing in again with the same client would fail too. The realm does not disclose whether a client exists.
pub(super) fn client_rejected_error(client_id: &str) -> CliError {
    let detail = format!(
        "the client {client_id} of your login was deleted, suspended or changed; ask an administrator to restore it, \
         or sign in with another: woadctl login --client ID"
    );
    rejection(401, "login-required", detail)
}

pub(super) fn to_unreachable(error: TransportError) -> CliError {
    CliError::Unreachable { endpoint: error.target, reason: error.reason }
}
