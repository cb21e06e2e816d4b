//! Imports certificates for a VO's keys: a CA's response to a request, a renewal, or the certificate of a previous
//! server.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;
use woad_attribute_certificates::{Signer, SignerFault, SignerWarning, SigningKey, certificates};
use zeroize::Zeroizing;

use super::error::VoError;
use super::names::SignerNames;
use super::record::{Place, VoSigner, VoSigners, Vos};
use super::signer::{key, put, signer};
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, VoName};
use crate::{Decided, refuse};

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
    pub fn read(chain: &str, key: Option<&str>) -> Result<Self, SignerFault> {
        let key = key.map(|key| SigningKey::from_pem(key.as_bytes())).transpose()?;
        let key = key.map(|key| key.to_pkcs8()).transpose().map_err(|_| SignerFault::BadKey)?;
        Ok(Self { certificates: certificates(chain.as_bytes())?, key })
    }
}

/// The result of an import.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Imported {
    /// The signer's slot: it either signs now, or waits in [`Place::Next`].
    pub place: Place,
    /// Warnings for the operator.
    pub warnings: Vec<SignerWarning>,
}

/// Imports a certificate. It signs immediately if the VO has no signer yet, or has one with the same subject and
/// issuer. Otherwise it waits for [`switch`](super::switch), because sites reject it until they have its `.lsc` file.
///
/// # Errors
/// Returns [`VoError`] as the inner error, in which case nothing is written.
pub fn import(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &VoName,
    files: &SignerFiles,
    caller: &Caller,
) -> Decided<Imported, VoError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    let Some(vo) = super::get(tx, realm, name)? else { return refuse(VoError::NotFound) };
    let now = tx.now();
    let (new, from) = match fitting(tx, &vo, files)? {
        Ok(found) => found,
        Err(error) => return refuse(error),
    };
    let warnings = match new.check(&vo.row.host, i64::try_from(now.seconds()).unwrap_or(i64::MAX)) {
        Ok(warnings) => warnings,
        Err(fault) => return refuse(fault.into()),
    };
    let (subject, issuer) = (new.subject().slash(), new.issuer().slash());
    let current = signer(tx, &vo, Place::Current)?.map(|stored| stored.row.names()).transpose()?.flatten();
    // Sites compare these strings with their `.lsc` file.
    let is_same = |current: SignerNames| current.subject.slash() == subject && current.issuer.slash() == issuer;
    let place = if current.is_none_or(is_same) { Place::Current } else { Place::Next };
    let certificates = new.chain().to_vec();
    if signer(tx, &vo, place)?.is_some_and(|there| there.row.certificates == certificates) {
        return Ok(TxDecision::NoWrite(Ok(Imported { place, warnings })));
    }
    let created_ms = from.as_ref().map_or(now.0, |from| from.row.created_ms);
    let row = VoSigner { certificates, created_ms, certified_ms: now.0, ..VoSigner::default() };
    put(tx, &vo, place, new.key(), row)?;
    if let Some(answered) = from.filter(|from| from.key.2 == Place::Requested) {
        tx.delete::<VoSigners>(&answered.key)?;
    }
    let waits = place == Place::Next;
    let changes = json!({ "subject": subject, "issuer": issuer, "not_after": new.not_after(), "waits": waits });
    allowed.record(tx, "vo.import_signer", name.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(Imported { place, warnings })))
}

type Fitting = (Signer, Option<Stored<VoSigners>>);

/// Builds the signer from the files. Also returns the stored signer whose key matched, or `None` if the key came with
/// the files.
fn fitting(read: &impl Read, vo: &Stored<Vos>, files: &SignerFiles) -> Result<Result<Fitting, VoError>, Abort> {
    let made = |key| Signer::of(files.certificates.clone(), key);
    if let Some(own) = &files.key {
        let made = SigningKey::from_pkcs8(own).and_then(made);
        return Ok(made.map(|signer| (signer, None)).map_err(VoError::Signer));
    }
    for place in [Place::Requested, Place::Current, Place::Next] {
        let Some(stored) = signer(read, vo, place)? else { continue };
        match made(key(read, &stored)?) {
            Err(SignerFault::OtherKey(_)) => {}
            Err(fault) => return Ok(Err(fault.into())),
            Ok(signer) => return Ok(Ok((signer, Some(stored)))),
        }
    }
    Ok(Err(VoError::ForeignCertificate))
}
