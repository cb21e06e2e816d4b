//! Handlers for registration requests.

use std::collections::BTreeMap;

use axum::Json;
use raft_store_core::{AbortError, Freshness, StoredRecord, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::registration::{
    ApproveRegistrationRequest, OfferAccountRequest, RejectRegistrationRequest, ResendRegistrationRequest,
};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::registration::{
    self, RegistrationDecision, RegistrationNotFoundError, decide, find_duplicates, offer_merge,
};
use woad_http::Problem;
use woad_identity::access::{self, Permission};
use woad_identity::events::outbox::{MessageState, OutboxMessage};
use woad_identity::lifecycle::registration::{RegistrationRequests, RequestStatus, get};
use woad_identity::realms::realm::Realms;
use woad_identity::text::fold;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::{DomainError, RecordKey as _, RequestId};

use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::path::RegistrationPath;
use crate::users::{UserRef, to_record_parts};

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "RegistrationView")]
pub(crate) struct RegistrationRequestView {
    id: String,
    /// `new` (the email address is not verified yet), `confirmed` (awaiting a decision), `approved` or `refused`.
    status: &'static str,
    user_name: String,
    given_name: String,
    family_name: String,
    email: String,
    /// Whether the email address was verified through the emailed link.
    email_verified: bool,
    /// The applicant's reason for joining.
    #[serde(skip_serializing_if = "String::is_empty")]
    notes: String,
    /// The additional fields that the realm requests, by field name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    values: BTreeMap<String, String>,
    /// The subject of the certificate that the applicant presented.
    #[serde(skip_serializing_if = "Option::is_none")]
    certificate: Option<String>,
    /// The subject and issuer of the provider account that the applicant signed in with.
    #[serde(skip_serializing_if = "Option::is_none")]
    linked_account: Option<String>,
    /// The full names of the groups that the applicant wants to join.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    groups: Vec<String>,
    /// The ID that the account has, or will have.
    user: String,
    created_ms: u64,
    /// The time of the last status change.
    changed_ms: u64,
    /// The delivery state of the last email to the applicant: `waiting`, `under-way`, `in-doubt`, `sent`, `failed`,
    /// `dropped` or `replaced`.
    #[serde(rename = "mail", skip_serializing_if = "Option::is_none")]
    email_state: Option<&'static str>,
    /// The SMTP server's last response.
    #[serde(rename = "mail_answer", skip_serializing_if = "Option::is_none")]
    smtp_response: Option<String>,
    /// The reason why the request was rejected.
    #[serde(skip_serializing_if = "String::is_empty")]
    reason: String,
    /// Existing users who may be the applicant. Included only when a single request is shown.
    #[serde(rename = "similar", skip_serializing_if = "Vec::is_empty")]
    possible_duplicates: Vec<PossibleDuplicateView>,
}

/// An existing user who may be the applicant.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "SimilarView")]
struct PossibleDuplicateView {
    user: String,
    user_name: String,
    /// The matching property: `certificate`, `certificate-name` (the same name from another certificate authority),
    /// `address` or `name`.
    #[serde(rename = "by")]
    matched_property: &'static str,
}

/// A list of registration requests, oldest first.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "RegistrationList")]
pub(crate) struct ListRegistrationsResponse {
    registrations: Vec<RegistrationRequestView>,
}

fn build_view(
    view: &View<'_>,
    request: StoredRecord<RegistrationRequests>,
) -> Result<RegistrationRequestView, HandlerError<Problem>> {
    let details = registration::resolve(view, request)?;
    let id = details.request.id();
    let row = details.request.row;
    let message = details.last_email.as_ref().map(OutboxMessage::state).transpose()?;
    Ok(RegistrationRequestView {
        id: id.to_string(),
        status: row.status()?.name(),
        user: row.account()?.to_string(),
        email_verified: row.email_verified,
        values: row.values.into_iter().map(|value| (value.field, value.value)).collect(),
        certificate: row.certificate.map(|certificate| certificate.subject),
        linked_account: row.account_elsewhere.map(|account| format!("{} ({})", account.subject, account.issuer)),
        groups: details.groups,
        created_ms: row.created_ms,
        changed_ms: row.changed_ms,
        email_state: message.map(MessageState::name),
        smtp_response: details.last_email.map(|message| message.last_response).filter(|response| !response.is_empty()),
        user_name: row.user_name,
        given_name: row.given_name,
        family_name: row.family_name,
        email: row.email,
        notes: row.notes,
        reason: row.reason,
        possible_duplicates: Vec::new(),
    })
}

fn registration_not_found() -> Problem {
    DomainError::from(RegistrationNotFoundError).into()
}

/// Finds the registration request that the path specifies by ID, user name or email address. If several match, the
/// pending one is chosen.
fn find_request(
    call: &ClusterCall,
    path: &RegistrationPath,
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
) -> Result<StoredRecord<RegistrationRequests>, HandlerError<Problem>> {
    let name = path.registration.as_str();
    if let Ok(id) = RequestId::parse(name) {
        return Ok(get(view, &realm.key, id)?.ok_or_else(registration_not_found)?);
    }
    let name = fold::word(name);
    let list_matches = |statuses: &[RequestStatus]| -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
        let mut requests = registration::list(view, realm, statuses, &call.caller)?;
        requests.retain(|found| fold::user_name(&found.row.user_name) == name || fold::email(&found.row.email) == name);
        Ok(requests)
    };
    let mut candidates = list_matches(&[RequestStatus::New, RequestStatus::Confirmed])?;
    if candidates.is_empty() {
        candidates = list_matches(&[RequestStatus::Approved, RequestStatus::Rejected])?;
    }
    match <[_; 1]>::try_from(candidates) {
        Ok([candidate]) => Ok(candidate),
        Err(others) if others.is_empty() => Err(registration_not_found().into()),
        Err(_) => {
            Err(bad_request("several registrations have this user name or email address: specify one by its ID").into())
        }
    }
}

/// Lists registration requests. Without a status filter, lists the pending requests.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListRegistrationsResponse>, Problem> {
    let statuses = match call.query_param("status") {
        None => vec![RequestStatus::New, RequestStatus::Confirmed],
        Some(name) => {
            let parsed = RequestStatus::ALL.into_iter().find(|status| status.name() == name);
            vec![parsed.ok_or_else(|| bad_request("status must be new, confirmed, approved or refused"))?]
        }
    };
    let requests = call.read_at(call.freshness(), |view| {
        let requests = registration::list(view, &call.load_realm(view)?, &statuses, &call.caller)?;
        requests.into_iter().map(|request| build_view(view, request)).collect::<Result<Vec<_>, _>>()
    });
    Ok(Json(ListRegistrationsResponse { registrations: requests.await? }))
}

/// Handles `GET /v1/realms/{realm}/registrations/{registration}`.
pub(crate) async fn show(
    call: AdminCall<EmptyBody, RegistrationPath>,
) -> Result<Json<RegistrationRequestView>, Problem> {
    let details = call.read_at(call.freshness(), |view| {
        let realm = call.load_realm(view)?;
        let request = find_request(&call, &call.path, view, &realm)?;
        let access = call.authorize_read(view, &realm.key)?;
        let mut duplicates = Vec::new();
        for (member, matched_by) in find_duplicates(view, &realm.key, &request.row)? {
            let user_name = access.user(member)?.map_or_default(|user| user.row.user_name);
            duplicates.push(PossibleDuplicateView {
                user: member.to_string(),
                user_name,
                matched_property: matched_by.name(),
            });
        }
        Ok(RegistrationRequestView { possible_duplicates: duplicates, ..build_view(view, request)? })
    });
    details.await.map(Json)
}

/// Changes the registration request in the path, and returns the updated request.
async fn change_and_show(
    call: &ClusterCall,
    path: &RegistrationPath,
    mut step: impl FnMut(
        &mut Tx<'_>,
        &StoredRecord<Realms>,
        RequestId,
        &LinkRandomness,
    ) -> Result<StoredRecord<RegistrationRequests>, HandlerError<Problem>>
    + Send,
) -> Result<Json<RegistrationRequestView>, Problem> {
    let id = call.read(|view| Ok(find_request(call, path, view, &call.load_realm(view)?)?.key.1)).await?;
    let fresh = LinkRandomness::new(call.random_bytes()?, call.random_bytes()?);
    let result = call.transact(|tx| step(tx, &call.load_realm(tx)?, id, &fresh)).await?;
    let details = call.read_at(Freshness::AtLeast(result.revision), |view| build_view(view, result.value.clone()));
    details.await.map(Json)
}

/// Handles `POST /v1/realms/{realm}/registrations/{registration}/approve`.
pub(crate) async fn approve(
    call: AdminCall<ApproveRegistrationRequest, RegistrationPath>,
) -> Result<Json<RegistrationRequestView>, Problem> {
    let decision = RegistrationDecision::Approve { labels: to_record_parts(&call.body.labels) };
    change_and_show(&call, &call.path, |tx, realm, id, fresh| {
        if !call.body.labels.is_empty() {
            access::authorize(tx, &realm.key, &call.caller, Permission::Administer)?;
        }
        Ok(decide(tx, realm, id, &decision, fresh, &call.caller).into_result()?)
    })
    .await
}

/// Handles `POST /v1/realms/{realm}/registrations/{registration}/refuse`.
pub(crate) async fn reject(
    call: AdminCall<RejectRegistrationRequest, RegistrationPath>,
) -> Result<Json<RegistrationRequestView>, Problem> {
    let decision = RegistrationDecision::Reject { reason: call.body.reason.clone(), notify: !call.body.silent };
    change_and_show(&call, &call.path, |tx, realm, id, fresh| {
        Ok(decide(tx, realm, id, &decision, fresh, &call.caller).into_result()?)
    })
    .await
}

/// Handles `POST /v1/realms/{realm}/registrations/{registration}/resend`.
pub(crate) async fn resend(
    call: AdminCall<ResendRegistrationRequest, RegistrationPath>,
) -> Result<Json<RegistrationRequestView>, Problem> {
    let corrected = call.body.email.as_deref();
    change_and_show(&call, &call.path, |tx, realm, id, fresh| {
        Ok(registration::resend(tx, realm, id, corrected, fresh, &call.caller).into_result()?)
    })
    .await
}

/// Handles `POST /v1/realms/{realm}/registrations/{registration}/offer`.
pub(crate) async fn offer_account(
    call: AdminCall<OfferAccountRequest, RegistrationPath>,
) -> Result<Json<RegistrationRequestView>, Problem> {
    let member = UserRef::parse_lenient(&call.body.user);
    change_and_show(&call, &call.path, |tx, realm, id, fresh| {
        let member = member.load(call.authorize_read(tx, &realm.key)?)?.key.1;
        Ok(offer_merge(tx, realm, id, member, fresh, &call.caller).into_result()?)
    })
    .await
}
