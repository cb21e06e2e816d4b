//! Creates certificate signing requests for a VO's signer.

use raft_store_core::{AbortError, Read, Tx, TxDecision};
use serde_json::Value;
use woad_attribute_certificates::{SigningKey, SigningKeyError, X500Name};
use zeroize::Zeroizing;

use super::error::VoError;
use super::record::{SignerSlot, VoSigner};
use super::signer::{get_signer, put_signer, unseal_key};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, VoName};
use crate::{TxResult, fail};

/// A newly generated key that belongs to no VO yet.
#[derive(Clone)]
pub struct NewSignerKey(Zeroizing<Vec<u8>>);

impl std::fmt::Debug for NewSignerKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("NewKey")
    }
}

impl NewSignerKey {
    /// Generates a key. This takes a few hundred ms, so do not call it on a thread that serves requests.
    ///
    /// # Errors
    /// When key generation fails.
    pub fn generate() -> Result<Self, SigningKeyError> {
        SigningKey::generate()?.to_pkcs8().map(Self)
    }
}

/// Returns a certificate signing request in PEM. With `new`, the request is for that key, which then awaits its
/// certificate and replaces any key that was waiting. Otherwise it is for the waiting key, or else for the current
/// signer's key.
///
/// The subject defaults to that of the current certificate, or else to the VO's host name.
///
/// # Errors
/// Returns [`VoError`] as the inner error, in which case nothing is written.
pub fn create_csr(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &VoName,
    subject: Option<&X500Name>,
    new: Option<&NewSignerKey>,
    caller: &Caller,
) -> TxResult<String, VoError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    let Some(vo) = super::get(tx, realm, name)? else { return fail(VoError::NotFound) };
    let corrupt = || AbortError::corrupt("key of a VO");
    let current = get_signer(tx, &vo, SignerSlot::Current)?;
    let signing_key = match (new, get_signer(tx, &vo, SignerSlot::Requested)?.as_ref().or(current.as_ref())) {
        (Some(NewSignerKey(new)), _) => SigningKey::from_pkcs8(new).map_err(|_| corrupt())?,
        (None, Some(stored)) => unseal_key(tx, stored)?,
        (None, None) => return fail(VoError::NoKey),
    };
    let subject = match (subject, &current) {
        (Some(subject), _) => subject.clone(),
        (None, Some(current)) => current.row.certificate_info()?.ok_or_else(corrupt)?.subject,
        (None, None) => X500Name::parse(&format!("/CN={}", vo.row.host)).map_err(|_| corrupt())?,
    };
    let csr_pem = signing_key.create_csr(&subject, &vo.row.host).map_err(|_| corrupt())?;
    if new.is_none() {
        return Ok(TxDecision::NoWrite(Ok(csr_pem)));
    }
    let row = VoSigner { created_ms: tx.now().0, ..VoSigner::default() };
    put_signer(tx, &vo, SignerSlot::Requested, &signing_key, row)?;
    write_access.record_event(tx, "vo.request_certificate", name.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(csr_pem)))
}
