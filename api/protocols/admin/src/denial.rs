//! Problems that tell a signed-in user why a request was denied. Operators are never denied.

use http::StatusCode;
use raft_store_core::PermissionDenial;
use woad_http::Problem;
use woad_identity::access::{CLI_SCOPE, RECENT_SIGN_IN};
use woad_identity::transaction_step::HandlerError;

fn forbidden(kind: &'static str, detail: &str) -> Problem {
    Problem::new(StatusCode::FORBIDDEN, detail).with_kind(kind)
}

pub(crate) fn operator_only() -> Problem {
    forbidden("operator-only", "Only an operator of the cluster may do this")
}

fn to_problem(denial: PermissionDenial) -> Problem {
    match denial {
        PermissionDenial::CredentialInvalid => Problem::new(StatusCode::UNAUTHORIZED, "Invalid access token"),
        PermissionDenial::StepUpRequired => forbidden(
            "step-up-required",
            "This realm requires a second factor: sign in with one in your browser, then run woadctl login",
        ),
        PermissionDenial::MissingPermission(RECENT_SIGN_IN) => forbidden(
            "step-up-required",
            "This change requires a recent sign-in: sign out in your browser, then run woadctl login",
        ),
        PermissionDenial::MissingPermission(CLI_SCOPE) => forbidden(
            "insufficient-scope",
            "The token lacks the scope iam:admin.cli, which requires a user with a realm-wide administrative role, \
             and a scope policy that permits it",
        ),
        PermissionDenial::MissingPermission("operator") => operator_only(),
        PermissionDenial::MissingPermission(_) => {
            forbidden("not-allowed", "Your roles do not allow this; woadctl whoami lists them")
        }
        PermissionDenial::Outranked => forbidden(
            "outranked",
            "The target has more permissions than you, or the change would extend your own role: ask an administrator",
        ),
    }
}

fn find_denial(error: &HandlerError<Problem>) -> Option<PermissionDenial> {
    match error {
        HandlerError::Abort(abort) => abort.denial(),
        HandlerError::Response(_) => None,
    }
}

/// Replaces a denial with a problem that states its reason. Other errors are unchanged.
pub(crate) fn explain(error: HandlerError<Problem>) -> HandlerError<Problem> {
    find_denial(&error).map_or(error, |denial| to_problem(denial).into())
}

/// Like [`explain`], for reading the result of a committed change, such as the caller's own suspension.
pub(crate) fn explain_after_change(error: HandlerError<Problem>) -> HandlerError<Problem> {
    let detail = "The change was made, but you no longer have the permission to see its result";
    if find_denial(&error).is_some() { forbidden("access-ended", detail).into() } else { error }
}
