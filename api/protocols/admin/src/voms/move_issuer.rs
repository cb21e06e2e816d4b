//! The handler that moves users' linked certificates to a new issuer.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::voms::MoveIssuerRequest;
use woad_http::Problem;
use woad_identity::RecordKey as _;
use woad_identity::transaction_step::{OperationError, TransactionStep};
use woad_identity::users::user::{self, DistinguishedName};

use super::members::parse_cursor;
use crate::call::{AdminCall, bad_request};

/// Maximum number of users to scan for one page of an issuer move.
const MAX_MOVED: usize = 500;

/// A user whose linked certificates were not moved.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "KeptLink")]
struct UnmovedCertificateView {
    user: String,
    user_name: String,
    #[serde(rename = "why")]
    reason: String,
}

/// The result of moving linked certificates to a new issuer, for one page of users.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "LinkPage")]
pub(crate) struct MoveIssuerResponse {
    /// The number of certificates that were moved to the new issuer.
    moved: usize,
    /// The users whose certificates could not be moved, with the reasons.
    kept: Vec<UnmovedCertificateView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Handles `POST /v1/realms/{realm}/certificates/move-issuer`.
pub(crate) async fn move_issuer(call: AdminCall<MoveIssuerRequest>) -> Result<Json<MoveIssuerResponse>, Problem> {
    let after = parse_cursor(&call)?;
    let count = call.page_size(MAX_MOVED)?;
    let parse_name = |field: &str, text: &str| {
        DistinguishedName::parse_lenient(text)
            .map_err(|error| bad_request(format!("{field}: {error}")).with_kind("invalid-name"))
    };
    let from = parse_name("from", &call.body.from)?;
    let to = parse_name("to", &call.body.to)?;
    let users = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let users = call.authorize_read(view, &realm)?.users(after, count)?;
        let next = users.last().filter(|_| users.len() == count).map(|last| last.id().to_string());
        let counted = users.into_iter().map(|user| (user::count_certificates_by_issuer(&from, &user.row), user));
        Ok((counted.filter(|(certificates, _)| *certificates > 0).collect::<Vec<_>>(), next))
    });
    let (users, next) = users.await?;
    let mut out = MoveIssuerResponse { moved: 0, kept: Vec::new(), next };
    for (certificates, user) in users {
        let (realm, id) = &user.key;
        let result =
            call.transact(|tx| match user::move_issuer(tx, realm, *id, &from, &to, &call.caller).into_result() {
                Ok(_) => Ok(None),
                Err(OperationError::Rejected(reason)) => Ok(Some(reason.to_string())),
                Err(OperationError::Abort(abort)) => Err(abort.into()),
            });
        match result.await?.value {
            None => out.moved += certificates,
            Some(reason) => {
                out.kept.push(UnmovedCertificateView { user: id.to_string(), user_name: user.row.user_name, reason });
            }
        }
    }
    Ok(Json(out))
}
