//! A client's logo. It has its own record, because every token request reads the client's record.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, ClusterLevel, Read, Table, TableId, Tx, TxDecision};
use serde_json::json;

use super::error::ClientOperationError;
use super::load_authorized::load_authorized;
use crate::access::Caller;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::{Logo, LogoError, validate_logo};
use crate::{TxResult, fail, tables};

/// The number of bytes of SHA-256 that identify an image.
const HASH_BYTES: usize = 12;

/// Logos by realm and client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientLogos;

impl Table for ClientLogos {
    type Key = (RealmId, ClientId);
    type Row = Logo;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::CLIENT_LOGOS;
    const NAME: &'static str = "client logos";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// An error from setting a client's logo.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SetLogoError {
    /// The file cannot be used as a logo.
    #[error("invalid logo: {0}")]
    Invalid(LogoError),
    /// Nodes of the previous release do not support client logos.
    #[error("client logos are available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl ClassifiedError for SetLogoError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::Invalid(_) => (ErrorClass::Invalid, "invalid-request"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

fn hash_image(png: &[u8]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, png).as_ref().get(..HASH_BYTES).unwrap_or_default())
}

/// Sets a client's logo, or removes it if `png` is `None`. A client's owners may not do this, because a logo could make
/// their client pass for another.
///
/// # Errors
/// Inner error: the client does not exist, or a [`SetLogoError`].
pub fn set_logo(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    png: Option<&[u8]>,
    caller: &Caller,
) -> TxResult<(), ClientOperationError<SetLogoError>> {
    let Some((mut row, write_access)) = load_authorized(tx, realm, id, caller)? else {
        return fail(ClientOperationError::NotFound);
    };
    if tx.level() < ClientLogos::SINCE {
        return fail(ClientOperationError::Other(SetLogoError::UpgradeNotFinalised));
    }
    if let Some(Err(error)) = png.map(validate_logo) {
        return fail(ClientOperationError::Other(SetLogoError::Invalid(error)));
    }
    let hash = png.map(hash_image);
    if row.logo_hash == hash {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let key = (realm.clone(), id.clone());
    if let Some(png) = png {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<ClientLogos>(key, Logo { png: png.to_vec() })?;
    } else {
        tx.delete::<ClientLogos>(&key)?;
    }
    row.logo_hash = hash;
    super::put(tx, realm, id, &row)?;
    write_access.record_event(tx, "client.update", id.as_str(), json!({ "logo": row.logo_hash }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Returns the hash of a client's logo. Like the client's name, the logo is shown to users who have not signed in.
///
/// # Errors
/// When storage fails.
pub fn load_logo_hash(read: &dyn Read, realm: &RealmId, id: &ClientId) -> Result<Option<String>, AbortError> {
    Ok(super::get(read, realm, id)?.and_then(|client| client.row.logo_hash))
}

/// Returns a client's logo as a PNG file, if it has this hash.
///
/// # Errors
/// When storage fails.
pub fn load_logo(read: &dyn Read, realm: &RealmId, id: &ClientId, hash: &str) -> Result<Option<Vec<u8>>, AbortError> {
    if load_logo_hash(read, realm, id)?.as_deref() != Some(hash) {
        return Ok(None);
    }
    Ok(read.get::<ClientLogos>(&(realm.clone(), id.clone()))?.map(|logo| logo.row.png))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clients::client::{self, ClientPatch};
    use crate::testing::{TestRealm, id, new_realm, root, vo};

    const PNG: &[u8] = b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\0\x40\0\0\0\x40\0\0\0\0IEND";

    fn fixture_with_client() -> TestRealm {
        let fixture = TestRealm::from_realm(&new_realm("vo"));
        let patch = ClientPatch {
            client_name: Some("Job".into()),
            scope: Some("openid".into()),
            grant_types: Some(vec!["client_credentials".into()]),
            ..ClientPatch::default()
        };
        fixture.create_client("job", patch).unwrap();
        fixture
    }

    fn set(fixture: &TestRealm, png: Option<&[u8]>) -> Result<(), ClientOperationError<SetLogoError>> {
        fixture.transact(|tx| set_logo(tx, &vo(), &id("job"), png, &root()))
    }

    fn is_stored(fixture: &TestRealm) -> bool {
        fixture.store.with_view(|view| view.get::<ClientLogos>(&(vo(), id("job")))).unwrap().is_some()
    }

    #[test]
    fn logo_is_audited_and_found_only_by_its_hash() {
        let fixture = fixture_with_client();
        set(&fixture, Some(PNG)).unwrap();
        assert_eq!(fixture.events().pop().unwrap()["changes"], json!({ "logo": hash_image(PNG) }));
        let load = |hash: &str| fixture.store.with_view(|view| load_logo(view, &vo(), &id("job"), hash)).unwrap();
        assert_eq!((load(&hash_image(PNG)), load("")), (Some(PNG.to_vec()), None));
        let before = fixture.revision();
        set(&fixture, Some(PNG)).unwrap();
        assert_eq!(fixture.revision(), before);
    }

    #[test]
    fn image_is_deleted_on_removal_and_with_its_client() {
        let fixture = fixture_with_client();
        for png in [Some(PNG), None, Some(PNG)] {
            set(&fixture, png).unwrap();
            assert_eq!(is_stored(&fixture), png.is_some());
            let is_kept = fixture
                .store
                .with_view(|view| client::registration::has_administrator_decision(view, &vo(), &id("job")));
            assert_eq!(is_kept.unwrap(), png.is_some(), "a client with a logo does not expire");
        }
        fixture.transact(|tx| client::delete(tx, &vo(), &id("job"), &root())).unwrap();
        assert!(!is_stored(&fixture));
        assert_eq!(set(&fixture, Some(PNG)), Err(ClientOperationError::NotFound));
    }

    #[test]
    fn logo_needs_a_png_file_and_a_finalised_upgrade() {
        let fixture = fixture_with_client();
        assert_eq!(
            set(&fixture, Some(b"")),
            Err(ClientOperationError::Other(SetLogoError::Invalid(LogoError::NotPng)))
        );
        fixture.store.set_level(ClusterLevel::RELEASE_0_3);
        assert_eq!(set(&fixture, Some(PNG)), Err(ClientOperationError::Other(SetLogoError::UpgradeNotFinalised)));
    }
}
