//! `/iam/cert_link_requests`: users request to link a certificate, and administrators decide.

use axum::Json;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_enrolment::certificate_request::{
    self, CertificateDecision, CertificateRequestError, CertificateRequestView, NewCertificateRequest,
};
use woad_enrolment::group_request::display_name;
use woad_http::IamError;
use woad_identity::RequestId;
use woad_identity::access::{self, Permission};
use woad_identity::users::user::{CertificateIdentity, DistinguishedName};

use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, ListResponse, Operation, OperationTable, PageRange};
use crate::path::IdPath;

const PATH: &str = "/iam/cert_link_requests";
const ITEM_PATH: &str = "/iam/cert_link_requests/{id}";
const PENDING: &str = "PENDING";
const DEFAULT_PAGE_SIZE: i64 = 100;

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    let query = &["username", "subjectDn", "status", "count", "startIndex"];
    let reject = Operation::post("/iam/cert_link_requests/{id}/reject", "Reject a certificate link request");
    table
        .with(&Operation::get(PATH, "List the certificate link requests that you may see").query(query), handle_list)
        .with(&Operation::post(PATH, "Request to link a certificate to your account"), handle_create)
        .with(&Operation::get(ITEM_PATH, "Get a certificate link request"), handle_show)
        .with(&Operation::delete(ITEM_PATH, "Delete a certificate link request"), handle_delete)
        .with(
            &Operation::post("/iam/cert_link_requests/{id}/approve", "Approve a certificate link request"),
            handle_approve,
        )
        .with(&reject.query(&["motivation"]), handle_reject)
}

/// A request to link a certificate.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct CertificateRequestResponse {
    uuid: String,
    user_uuid: String,
    user_full_name: String,
    username: String,
    label: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pem_encoded_certificate: String,
    subject_dn: String,
    issuer_dn: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    notes: String,
    /// PENDING, or in the response to a decision APPROVED or REJECTED.
    status: &'static str,
    /// The reason for the rejection.
    #[serde(skip_serializing_if = "String::is_empty")]
    motivation: String,
    /// The creation time, in ms since 1970.
    creation_time: u64,
    /// The time of the last update, in ms since 1970.
    last_update_time: u64,
}

/// A new request, with either the certificate or both of its names.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
struct LinkCertificateRequest {
    label: Option<String>,
    pem_encoded_certificate: Option<String>,
    subject_dn: Option<String>,
    issuer_dn: Option<String>,
    notes: Option<String>,
}

impl From<CertificateRequestView> for CertificateRequestResponse {
    fn from(CertificateRequestView { id, row, user }: CertificateRequestView) -> Self {
        Self {
            uuid: id.to_string(),
            user_uuid: user.key.1.to_string(),
            user_full_name: display_name(&user.row),
            username: user.row.user_name,
            label: row.label,
            pem_encoded_certificate: row.pem,
            subject_dn: row.subject,
            issuer_dn: row.issuer,
            notes: row.notes,
            status: PENDING,
            motivation: String::new(),
            creation_time: row.created_ms,
            last_update_time: row.created_ms,
        }
    }
}

/// Converts an error. As in INDIGO IAM, an unknown request also has the status 400.
#[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
fn to_error(error: CertificateRequestError) -> IamError {
    IamError::bad_request(error.to_string())
}

/// Parses the ID in the path. A malformed ID becomes one that cannot exist.
fn parse_id(path: &IdPath) -> RequestId {
    RequestId::parse(&path.id).unwrap_or(RequestId([0; 16]))
}

async fn handle_list(call: IamCall) -> Result<Json<ListResponse<CertificateRequestResponse>>, IamError> {
    let page = PageRange::parse_lenient(&call, DEFAULT_PAGE_SIZE)?;
    let parameter = |name| call.param(name).map(str::trim).filter(|text| !text.is_empty());
    let subject = parameter("subjectDn").map(DistinguishedName::parse_lenient).transpose();
    let subject = subject
        .map_err(|_| IamError::bad_request("subjectDn is not a distinguished name"))?
        .map(|name| name.normalised());
    let status = parameter("status").map(str::to_ascii_uppercase);
    if status.as_deref().is_some_and(|status| ![PENDING, "APPROVED", "REJECTED"].contains(&status)) {
        return Err(IamError::bad_request("status must be PENDING, APPROVED or REJECTED"));
    }
    let is_selected = |request: &CertificateRequestView| {
        parameter("username").is_none_or(|name| request.user.row.user_name.eq_ignore_ascii_case(name))
            && subject.as_ref().is_none_or(|subject| subject.as_str() == request.row.subject)
            && status.as_deref().is_none_or(|status| status == PENDING)
    };
    call.read(|view| {
        let (realm, caller) = (call.realm_id(), &call.caller);
        let sees_all = access::check_permissions(view, realm, caller, &[Permission::ReadUsers])? == [true];
        let requests = match caller.user_id().filter(|_| !sees_all) {
            Some(user) => certificate_request::list_for_user(view, realm, user, caller)?,
            None => certificate_request::list_all(view, realm, caller)?,
        };
        let (total, entries) = page.slice(requests.into_iter().filter(is_selected).collect::<Vec<_>>());
        Ok(Json(page.to_response(total, entries.into_iter().map(Into::into).collect()).with_page_numbers()))
    })
    .await
}

async fn handle_show(call: IamCall<(), IdPath>) -> Result<Json<CertificateRequestResponse>, IamError> {
    let request = call
        .read(|view| Ok(certificate_request::find(view, call.realm_id(), parse_id(&call.path), &call.caller)?))
        .await?;
    Ok(Json(request.ok_or(CertificateRequestError::NotFound).map_err(to_error)?.into()))
}

async fn handle_create(call: IamCall<LinkCertificateRequest>) -> Result<Json<CertificateRequestResponse>, IamError> {
    let user = call.require_user()?;
    call.read(|view| Ok(call.authorize(view, Permission::ManageLinks(user)).map(drop)?)).await?;
    let body = call.body(Permission::ManageLinks(user)).await?;
    let [label, pem, subject, issuer, notes] =
        [body.label, body.pem_encoded_certificate, body.subject_dn, body.issuer_dn, body.notes]
            .map(Option::unwrap_or_default);
    let identity = if pem.is_empty() {
        CertificateIdentity::from_names(&subject, &issuer)
    } else {
        CertificateIdentity::from_pem(&pem)
    };
    let identity = identity.map_err(|error| IamError::bad_request(error.to_string()))?;
    let new = NewCertificateRequest {
        id: RequestId::from_random(call.services.random()?),
        identity: &identity,
        label: &label,
        notes: &notes,
    };
    let random = call.services.random()?;
    let created = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(certificate_request::create(tx, &realm, user, new, random, &call.caller)?.into_inner().map_err(to_error)?)
    });
    let request = created.await?.value;
    call.services.metrics.extensions.record_certificate_request(call.realm_id().as_str());
    Ok(Json(request.into()))
}

async fn handle_delete(call: IamCall<(), IdPath>) -> Result<EmptyResponse<204>, IamError> {
    let id = parse_id(&call.path);
    let cancelled = call.transact(|tx| {
        Ok(certificate_request::cancel(tx, call.realm_id(), id, &call.caller)?.into_inner().map_err(to_error)?)
    });
    cancelled.await.map(|_| EmptyResponse)
}

async fn handle_approve(call: IamCall<(), IdPath>) -> Result<Json<CertificateRequestResponse>, IamError> {
    decide(&call, &call.path, CertificateDecision::Approve).await
}

async fn handle_reject(call: IamCall<(), IdPath>) -> Result<Json<CertificateRequestResponse>, IamError> {
    decide(&call, &call.path, CertificateDecision::Reject(call.param("motivation").unwrap_or_default())).await
}

async fn decide(
    call: &AuthenticatedCall,
    path: &IdPath,
    decision: CertificateDecision<'_>,
) -> Result<Json<CertificateRequestResponse>, IamError> {
    let random = call.services.random()?;
    let decided = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        let request = certificate_request::decide(tx, &realm, parse_id(path), decision, random, &call.caller)?
            .into_inner()
            .map_err(to_error)?;
        Ok((request, raft_store_core::Read::now(tx).0))
    });
    let (request, last_update_time) = decided.await?.value;
    let (status, motivation) = match decision {
        CertificateDecision::Approve => ("APPROVED", String::new()),
        CertificateDecision::Reject(reason) => ("REJECTED", reason.trim().to_owned()),
    };
    Ok(Json(CertificateRequestResponse { status, motivation, last_update_time, ..request.into() }))
}
