//! Handlers for users' signatures of the acceptable use policy.

use axum::Json;
use raft_store_core::{Freshness, Read as _, StoredRecord, Timestamp};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::aup::RecordSignatureRequest;
use woad_http::Problem;
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::lifecycle::aup::{self, AupTerms};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::user::{self, Users};

use super::{MAX_PAGE, change_user};
use crate::aup::aup_not_found;
use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::path::UserPath;

/// Maximum number of users to scan for one page.
const MAX_SCANNED: usize = 10_000;

/// A user's signature of the acceptable use policy.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "SignatureView")]
pub(crate) struct AupSignatureView {
    user: String,
    user_name: String,
    /// The time of signing; absent if the user has not signed or was asked to sign again.
    #[serde(skip_serializing_if = "Option::is_none")]
    signed_ms: Option<u64>,
    /// Whether the user has signed the current version.
    is_present: bool,
    /// The time from which the user is blocked unless they sign; absent if no signature is needed until there is a new
    /// version.
    #[serde(skip_serializing_if = "Option::is_none")]
    stop_ms: Option<u64>,
    /// Whether the user is blocked now.
    #[serde(rename = "stopped")]
    blocked: bool,
}

impl AupSignatureView {
    fn from_user(user: &StoredRecord<Users>, terms: &AupTerms, now: Timestamp) -> Self {
        let signed_ms = aup::signed_ms(&user.row);
        let blocked = terms.is_blocked(&user.row, now);
        Self {
            user: user.id().to_string(),
            user_name: user.row.user_name.clone(),
            signed_ms,
            is_present: signed_ms.is_some_and(|signed_ms| terms.is_current_version(signed_ms)),
            stop_ms: terms.blocked_from_ms(&user.row).map(|blocked_from_ms| {
                if blocked { blocked_from_ms.max(terms.effective_at_ms) } else { blocked_from_ms }
            }),
            blocked,
        }
    }
}

/// One page of signatures.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "SignaturePage")]
pub(crate) struct AupSignaturePage {
    signatures: Vec<AupSignatureView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Lists signatures. Service accounts and inactive users are excluded.
pub(crate) async fn list(call: AdminCall) -> Result<Json<AupSignaturePage>, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after =
        call.query_param("after").map(UserId::parse).transpose().map_err(|_| bad_request("after must be a user ID"))?;
    let include_signed = match call.query_param("unsigned") {
        None | Some("false") => true,
        Some("true") => false,
        Some(_) => return Err(bad_request("unsigned must be true or false")),
    };
    let page = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        let terms = aup::get(view, &realm)?.ok_or_else(aup_not_found)?.terms;
        let mut signatures = Vec::new();
        let mut last = after;
        let mut scanned = 0;
        loop {
            let batch = access.users(last, count)?;
            let is_last = batch.len() < count;
            for user in &batch {
                last = Some(user.id());
                scanned += 1;
                if user.row.service_account || !user::is_active(&user.row, view.now()) {
                    continue;
                }
                let signature = AupSignatureView::from_user(user, &terms, view.now());
                if include_signed || signature.blocked || !signature.is_present {
                    signatures.push(signature);
                }
                if signatures.len() == count {
                    return Ok(AupSignaturePage { signatures, next: last.map(|id| id.to_string()) });
                }
            }
            if is_last {
                return Ok(AupSignaturePage { signatures, next: None });
            }
            if scanned >= MAX_SCANNED {
                return Ok(AupSignaturePage { signatures, next: last.map(|id| id.to_string()) });
            }
        }
    });
    page.await.map(Json)
}

async fn load_view(call: &ClusterCall, id: UserId, freshness: Freshness) -> Result<Json<AupSignatureView>, Problem> {
    let signature = call.read_at(freshness, |view| {
        let realm = call.load_realm(view)?.key;
        let user = call.authorize_read(view, &realm)?.user(id)?.ok_or_else(super::user_not_found)?;
        let terms = aup::get(view, &realm)?.ok_or_else(aup_not_found)?.terms;
        Ok(AupSignatureView::from_user(&user, &terms, view.now()))
    });
    signature.await.map(Json)
}

/// Handles `PUT /v1/realms/{realm}/users/{user}/rules-signature`.
pub(crate) async fn sign(call: AdminCall<RecordSignatureRequest, UserPath>) -> Result<Json<AupSignatureView>, Problem> {
    let at_ms = call.body.signed_ms;
    let result = change_user(&call, &call.path.user, |tx, realm, id| {
        Ok(aup::sign_on_behalf(tx, &realm.key, id, at_ms, &call.caller).into_result()?)
    });
    let result = result.await?;
    load_view(&call, result.value.0, Freshness::AtLeast(result.revision)).await
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}/rules-signature`.
pub(crate) async fn request_signature(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<AupSignatureView>, Problem> {
    let random = call.random_bytes()?;
    let requested = change_user(&call, &call.path.user, |tx, realm, id| {
        Ok(woad_enrolment::aup::request_signature(tx, realm, id, random, &call.caller).into_result()?)
    });
    let result = requested.await?;
    load_view(&call, result.value.0, Freshness::AtLeast(result.revision)).await
}
