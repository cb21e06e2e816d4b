//! Handlers for the signing keys and certificates of a VO.

use axum::Json;
use raft_store_core::{Done, Freshness};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::Secret;
use woad_admin_api::voms::{ImportCertificate, RequestCertificate};
use woad_attribute_certificates::{Name, SignerFault};
use woad_http::services::NoRandomness;
use woad_http::{Problem, Unavailable};
use woad_identity::step::Step;
use woad_identity::voms::{self, NewKey, SignerFiles, VoError};
use woad_identity::{DomainError, VoName};

use super::view::VoView;
use super::{shown, vo_name};
use crate::call::{Call, ClusterCall, bad};

fn unusable(fault: SignerFault) -> Problem {
    DomainError::from(VoError::from(fault)).into()
}

/// Parses a certificate and its key. Returns `None` if neither was given.
pub(super) fn files(certificate: &str, key: Option<&Secret>) -> Result<Option<SignerFiles>, Problem> {
    if certificate.is_empty() && key.is_none() {
        return Ok(None);
    }
    SignerFiles::read(certificate, key.map(|key| key.0.as_str())).map(Some).map_err(unusable)
}

/// Parses the subject of a certificate request. Returns `None` if it is empty, in which case the domain chooses one.
pub(super) fn subject(text: &str) -> Result<Option<Name>, Problem> {
    let name = (!text.is_empty()).then(|| Name::parse(text));
    name.transpose().map_err(|fault| bad(format!("subject: {fault}")).of_kind("invalid-vo"))
}

/// Generates a key on a blocking thread, because that takes a few hundred milliseconds.
pub(super) async fn new_key() -> Result<NewKey, Problem> {
    let made = tokio::task::spawn_blocking(NewKey::generate).await.ok().and_then(Result::ok);
    made.ok_or_else(|| Unavailable::from(NoRandomness).into())
}

/// Creates a certificate signing request and returns it in PEM.
pub(super) async fn requested(
    call: &ClusterCall,
    name: &VoName,
    subject: Option<&Name>,
    new: Option<&NewKey>,
) -> Result<Done<String>, Problem> {
    call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(voms::request(tx, &realm, name, subject, new, &call.caller).step()?)
    })
    .await
}

/// A certificate signing request.
#[derive(Serialize, JsonSchema)]
pub(crate) struct CertificateRequest {
    /// The PKCS #10 request in PEM.
    certificate_request: String,
}

pub(crate) async fn request(call: Call<RequestCertificate>) -> Result<Json<CertificateRequest>, Problem> {
    let (name, subject) = (vo_name(&call)?, subject(&call.body.subject)?);
    let new = if call.body.new_key { Some(new_key().await?) } else { None };
    let done = requested(&call, &name, subject.as_ref(), new.as_ref()).await?;
    Ok(Json(CertificateRequest { certificate_request: done.answer }))
}

pub(crate) async fn import(call: Call<ImportCertificate>) -> Result<Json<VoView>, Problem> {
    let name = vo_name(&call)?;
    let key = call.body.key.as_ref().map(|key| key.0.as_str());
    let files = SignerFiles::read(&call.body.certificate, key).map_err(unusable)?;
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(voms::import(tx, &realm, &name, &files, &call.caller).step()?)
    });
    let done = done.await?;
    let mut view = shown(&call, &name, Freshness::AtLeast(done.revision)).await?;
    if done.answer.place == voms::Place::Next {
        let waits = "the certificate has a different subject or issuer from the current one, so it is not active \
            yet: give the sites its new .lsc file first, then switch";
        view.warnings.push(waits.to_owned());
    }
    view.warn(&done.answer.warnings);
    Ok(Json(view))
}

pub(crate) async fn switch(call: Call) -> Result<Json<VoView>, Problem> {
    let name = vo_name(&call)?;
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(voms::switch(tx, &realm, &name, &call.caller).step()?)
    });
    shown(&call, &name, Freshness::AtLeast(done.await?.revision)).await.map(Json)
}
