//! Handlers for the signing keys and certificates of a VO.

use axum::Json;
use raft_store_core::{Freshness, StoreResponse};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::voms::{CreateCsrRequest, ImportCertificateRequest};
use woad_admin_api::{EmptyBody, Secret};
use woad_attribute_certificates::{SignerError, X500Name};
use woad_http::services::RandomError;
use woad_http::{Problem, UnavailableError};
use woad_identity::protocols::voms::{self, NewSignerKey, SignerFiles, VoError};
use woad_identity::transaction_step::TransactionStep;
use woad_identity::{DomainError, VoName};

use super::view::VoView;
use super::{load_view, resolve_vo_name};
use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::path::VoPath;

fn to_problem(error: SignerError) -> Problem {
    DomainError::from(VoError::from(error)).into()
}

/// Parses a certificate and its key. Returns `None` if neither was given.
pub(super) fn parse_signer_files(certificate: &str, key: Option<&Secret>) -> Result<Option<SignerFiles>, Problem> {
    if certificate.is_empty() && key.is_none() {
        return Ok(None);
    }
    SignerFiles::from_pem(certificate, key.map(|key| key.0.as_str())).map(Some).map_err(to_problem)
}

/// Parses the subject of a certificate request. Returns `None` if it is empty, in which case the domain chooses one.
pub(super) fn parse_subject(text: &str) -> Result<Option<X500Name>, Problem> {
    let name = (!text.is_empty()).then(|| X500Name::parse(text));
    name.transpose().map_err(|error| bad_request(format!("subject: {error}")).with_kind("invalid-vo"))
}

/// Generates a key on a blocking thread, because that takes a few hundred milliseconds.
pub(super) async fn generate_key() -> Result<NewSignerKey, Problem> {
    let generated = tokio::task::spawn_blocking(NewSignerKey::generate).await.ok().and_then(Result::ok);
    generated.ok_or_else(|| UnavailableError::from(RandomError).into())
}

/// Creates a certificate signing request and returns it in PEM.
pub(super) async fn create_certificate_request(
    call: &ClusterCall,
    name: &VoName,
    subject: Option<&X500Name>,
    new: Option<&NewSignerKey>,
) -> Result<StoreResponse<String>, Problem> {
    call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(voms::create_csr(tx, &realm, name, subject, new, &call.caller).into_result()?)
    })
    .await
}

/// A certificate signing request.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "CertificateRequest")]
pub(crate) struct RequestCertificateResponse {
    /// The PKCS #10 request in PEM.
    certificate_request: String,
}

/// Handles `POST /v1/realms/{realm}/vos/{vo}/request-certificate`.
pub(crate) async fn request_certificate(
    call: AdminCall<CreateCsrRequest, VoPath>,
) -> Result<Json<RequestCertificateResponse>, Problem> {
    let name = resolve_vo_name(&call, &call.path).await?;
    let subject = parse_subject(&call.body.subject)?;
    let new = if call.body.new_key { Some(generate_key().await?) } else { None };
    let result = create_certificate_request(&call, &name, subject.as_ref(), new.as_ref()).await?;
    Ok(Json(RequestCertificateResponse { certificate_request: result.value }))
}

/// Handles `POST /v1/realms/{realm}/vos/{vo}/certificate`.
pub(crate) async fn import(call: AdminCall<ImportCertificateRequest, VoPath>) -> Result<Json<VoView>, Problem> {
    let name = resolve_vo_name(&call, &call.path).await?;
    let key = call.body.key.as_ref().map(|key| key.0.as_str());
    let files = SignerFiles::from_pem(&call.body.certificate, key).map_err(to_problem)?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(voms::import(tx, &realm, &name, &files, &call.caller).into_result()?)
    });
    let result = result.await?;
    let mut view = load_view(&call, &name, Freshness::AtLeast(result.revision)).await?;
    if result.value.slot == voms::SignerSlot::Next {
        let pending_warning = "the certificate has a different subject or issuer from the current one, so it is not active \
            yet: give the sites its new .lsc file first, then switch";
        view.warnings.push(pending_warning.to_owned());
    }
    view.add_warnings(&result.value.warnings);
    Ok(Json(view))
}

/// Handles `POST /v1/realms/{realm}/vos/{vo}/switch`.
pub(crate) async fn switch(call: AdminCall<EmptyBody, VoPath>) -> Result<Json<VoView>, Problem> {
    let name = resolve_vo_name(&call, &call.path).await?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(voms::switch_signer(tx, &realm, &name, &call.caller).into_result()?)
    });
    load_view(&call, &name, Freshness::AtLeast(result.await?.revision)).await.map(Json)
}
