//! Imports certificates for a VO's keys: a CA's response to a request, a renewal, or the certificate of a previous
//! server.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_attribute_certificates::{
    AttributeCertificateSigner, SignerError, SignerWarning, SigningKey, parse_pem_certificates,
};
use zeroize::Zeroizing;

use super::error::VoError;
use super::record::{SignerSlot, VoSigner, VoSigners, Vos};
use super::signer::{get_signer, put_signer, unseal_key};
use super::signer_info::SignerInfo;
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, VoName};
use crate::{TxResult, fail};

/// A certificate with its CA chain, in any order, and its private key if that is not already one of the VO's keys.
#[derive(Clone)]
pub struct SignerFiles {
    certificates: Vec<Vec<u8>>,
    key: Option<Zeroizing<Vec<u8>>>,
}

impl std::fmt::Debug for SignerFiles {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SignerFiles").field("certificates", &self.certificates.len()).finish_non_exhaustive()
    }
}

impl SignerFiles {
    /// Parses the chain and the optional key from PEM.
    ///
    /// # Errors
    /// When the chain holds no certificate, or the key cannot be used for signing.
    pub fn from_pem(chain: &str, key: Option<&str>) -> Result<Self, SignerError> {
        let key = key.map(|key| SigningKey::from_pem(key.as_bytes())).transpose()?;
        let key = key.map(|key| key.to_pkcs8()).transpose().map_err(|_| SignerError::InvalidKey)?;
        Ok(Self { certificates: parse_pem_certificates(chain.as_bytes())?, key })
    }
}

/// The result of an import.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignerImport {
    /// The signer's slot: it either signs now, or waits in [`SignerSlot::Next`].
    pub slot: SignerSlot,
    /// Warnings for the operator.
    pub warnings: Vec<SignerWarning>,
}

/// Imports a certificate. It signs immediately if the VO has no signer yet, or has one with the same subject and
/// issuer. Otherwise it waits for [`switch_signer`](super::switch_signer), because sites reject it until they have its
/// `.lsc` file.
///
/// # Errors
/// Returns [`VoError`] as the inner error, in which case nothing is written.
pub fn import(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &VoName,
    files: &SignerFiles,
    caller: &Caller,
) -> TxResult<SignerImport, VoError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    let Some(vo) = super::get(tx, realm, name)? else { return fail(VoError::NotFound) };
    let now = tx.now();
    let (new, key_source) = match match_signer(tx, &vo, files)? {
        Ok(found) => found,
        Err(error) => return fail(error),
    };
    let warnings = match new.validate(&vo.row.host, i64::try_from(now.seconds()).unwrap_or(i64::MAX)) {
        Ok(warnings) => warnings,
        Err(failure) => return fail(failure.into()),
    };
    let subject = new.subject().to_openssl();
    let issuer = new.issuer().to_openssl();
    let current =
        get_signer(tx, &vo, SignerSlot::Current)?.map(|stored| stored.row.certificate_info()).transpose()?.flatten();
    // Sites compare these strings with their `.lsc` file.
    let is_same =
        |current: SignerInfo| current.subject.to_openssl() == subject && current.issuer.to_openssl() == issuer;
    let slot = if current.is_none_or(is_same) { SignerSlot::Current } else { SignerSlot::Next };
    let certificates = new.chain().to_vec();
    if get_signer(tx, &vo, slot)?.is_some_and(|existing| existing.row.certificates == certificates) {
        return Ok(TxDecision::NoWrite(Ok(SignerImport { slot, warnings })));
    }
    let created_ms = key_source.as_ref().map_or(now.0, |key_source| key_source.row.created_ms);
    let row = VoSigner { certificates, created_ms, certified_ms: now.0, ..VoSigner::default() };
    put_signer(tx, &vo, slot, new.key(), row)?;
    if let Some(requested) = key_source.filter(|key_source| key_source.key.2 == SignerSlot::Requested) {
        tx.delete::<VoSigners>(&requested.key)?;
    }
    let is_pending = slot == SignerSlot::Next;
    let changes = json!({ "subject": subject, "issuer": issuer, "not_after": new.not_after(), "waits": is_pending });
    write_access.record_event(tx, "vo.import_signer", name.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(SignerImport { slot, warnings })))
}

type MatchedSigner = (AttributeCertificateSigner, Option<StoredRecord<VoSigners>>);

/// Builds the signer from the files. Also returns the stored signer whose key matched, or `None` if the key came with
/// the files.
fn match_signer(
    read: &dyn Read,
    vo: &StoredRecord<Vos>,
    files: &SignerFiles,
) -> Result<Result<MatchedSigner, VoError>, AbortError> {
    let build = |key| AttributeCertificateSigner::from_der(files.certificates.clone(), key);
    if let Some(supplied_key) = &files.key {
        let build = SigningKey::from_pkcs8(supplied_key).and_then(build);
        return Ok(build.map(|signer| (signer, None)).map_err(VoError::InvalidSigner));
    }
    for slot in [SignerSlot::Requested, SignerSlot::Current, SignerSlot::Next] {
        let Some(stored) = get_signer(read, vo, slot)? else { continue };
        match build(unseal_key(read, &stored)?) {
            Err(SignerError::KeyMismatch(_)) => {}
            Err(error) => return Ok(Err(error.into())),
            Ok(signer) => return Ok(Ok((signer, Some(stored)))),
        }
    }
    Ok(Err(VoError::CertificateKeyMismatch))
}
