//! Creates certificate signing requests for a VO's signer.

use raft_store_core::{Abort, Read, Tx, TxDecision};
use serde_json::Value;
use woad_attribute_certificates::{KeyFault, Name, SigningKey};
use zeroize::Zeroizing;

use super::error::VoError;
use super::record::{Place, VoSigner};
use super::signer::{key, put, signer};
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, VoName};
use crate::{Decided, refuse};

/// A newly generated key that belongs to no VO yet.
#[derive(Clone)]
pub struct NewKey(Zeroizing<Vec<u8>>);

impl std::fmt::Debug for NewKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("NewKey")
    }
}

impl NewKey {
    /// Generates a key. This takes a few hundred ms, so do not call it on a thread that serves requests.
    ///
    /// # Errors
    /// When key generation fails.
    pub fn generate() -> Result<Self, KeyFault> {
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
pub fn request(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &VoName,
    subject: Option<&Name>,
    new: Option<&NewKey>,
    caller: &Caller,
) -> Decided<String, VoError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    let Some(vo) = super::get(tx, realm, name)? else { return refuse(VoError::NotFound) };
    let broken = || Abort::corrupt("key of a VO");
    let current = signer(tx, &vo, Place::Current)?;
    let of = match (new, signer(tx, &vo, Place::Requested)?.as_ref().or(current.as_ref())) {
        (Some(NewKey(new)), _) => SigningKey::from_pkcs8(new).map_err(|_| broken())?,
        (None, Some(stored)) => key(tx, stored)?,
        (None, None) => return refuse(VoError::NoKey),
    };
    let subject = match (subject, &current) {
        (Some(subject), _) => subject.clone(),
        (None, Some(current)) => current.row.names()?.ok_or_else(broken)?.subject,
        (None, None) => Name::parse(&format!("/CN={}", vo.row.host)).map_err(|_| broken())?,
    };
    let text = of.request(&subject, &vo.row.host).map_err(|_| broken())?;
    if new.is_none() {
        return Ok(TxDecision::NoWrite(Ok(text)));
    }
    let row = VoSigner { created_ms: tx.now().0, ..VoSigner::default() };
    put(tx, &vo, Place::Requested, &of, row)?;
    allowed.record(tx, "vo.request_certificate", name.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(text)))
}
