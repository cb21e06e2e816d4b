//! Asking an authority for a certificate.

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

/// A key that no VO has yet.
#[derive(Clone)]
pub struct NewKey(Zeroizing<Vec<u8>>);

impl std::fmt::Debug for NewKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("NewKey")
    }
}

impl NewKey {
    /// Makes one. Takes a few hundred ms: not for a thread that serves requests.
    ///
    /// # Errors
    /// When the generator fails.
    pub fn generate() -> Result<Self, KeyFault> {
        SigningKey::generate()?.to_pkcs8().map(Self)
    }
}

/// A certificate request in PEM. It is for the new key, which waits for its certificate from then on, in place of one that
/// waited before. Without one it is for the key that waits, or else for the one that signs now.
///
/// Without a subject the request has that of the present certificate, or the VO's host name.
///
/// # Errors
/// Inner: see [`VoError`]; nothing is written then.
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
