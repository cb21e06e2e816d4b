//! Creates VOs.

use raft_store_core::{Index, Read, StoredRecord, Tx, TxDecision};
use serde_json::{Value, json};

use super::record::{Vo, VoByPort, Vos};
use super::settings::{VoSettings, VoSettingsError};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, VoName};
use crate::realms::realm;
use crate::{TxResult, fail};

/// The maximum number of VOs in a cluster. Each node has a listener for every VO.
pub const MAX_VOS: usize = 64;

/// An error from creating a VO.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateVoError {
    /// The realm does not exist.
    #[error("no such realm")]
    RealmNotFound,
    /// A VO with this name already exists, possibly in another realm or another letter case.
    #[error("a VO with this name exists in this cluster")]
    AlreadyExists,
    /// Another VO has this port.
    #[error("another VO has this port: each needs its own")]
    PortTaken,
    /// The cluster already has [`MAX_VOS`] VOs.
    #[error("the cluster has {MAX_VOS} VOs, which is the limit")]
    TooMany,
    /// Nodes of the previous release cannot read a VO with this name.
    #[error(
        "a name with a capital, an underscore, or a label that begins with a digit is not available until the \
         cluster's upgrade is finalised"
    )]
    UpgradeNotFinalised,
    /// A setting has an invalid value.
    #[error(transparent)]
    InvalidSettings(#[from] VoSettingsError),
}

impl ClassifiedError for CreateVoError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::RealmNotFound => (ErrorClass::NotFound, "no-such-realm"),
            Self::AlreadyExists => (ErrorClass::AlreadyExists, "exists"),
            Self::PortTaken => (ErrorClass::AlreadyExists, "port-taken"),
            Self::TooMany => (ErrorClass::Unprocessable, "too-many-vos"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "not-yet"),
            Self::InvalidSettings(_) => (ErrorClass::Invalid, "invalid-vo"),
        }
    }
}

/// Creates a VO. It issues nothing until it has a signer.
///
/// # Errors
/// Returns [`CreateVoError`] as the inner error, in which case nothing is written.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &VoName,
    settings: &VoSettings,
    caller: &Caller,
) -> TxResult<StoredRecord<Vos>, CreateVoError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    if realm::get(tx, realm)?.is_none() {
        return fail(CreateVoError::RealmNotFound);
    }
    let is_new_label = |label: &str| {
        label.contains(|c: char| c == '_' || c.is_ascii_uppercase())
            || label.starts_with(|first: char| first.is_ascii_digit())
    };
    if tx.level() < raft_store_core::ClusterLevel::RELEASE_0_4 && name.as_str().split('.').any(is_new_label) {
        return fail(CreateVoError::UpgradeNotFinalised);
    }
    let existing = super::list(tx)?;
    if existing.iter().any(|vo| vo.key.1.as_str().eq_ignore_ascii_case(name.as_str())) {
        return fail(CreateVoError::AlreadyExists);
    }
    if existing.len() >= MAX_VOS {
        return fail(CreateVoError::TooMany);
    }
    let settings = match settings.validate() {
        Ok(settings) => settings,
        Err(error) => return fail(error.into()),
    };
    let now = tx.now().0;
    let mut row = Vo { created_ms: now, modified_ms: now, ..Vo::default() };
    settings.write_to(&mut row);
    let key = (realm.clone(), name.clone());
    if let Err(duplicate_error) = tx.insert::<Vos>(key.clone(), row.clone())? {
        let port = duplicate_error.index == VoByPort::NAME;
        return fail(if port { CreateVoError::PortTaken } else { CreateVoError::AlreadyExists });
    }
    write_access.record_event(tx, "vo.create", name.as_str(), settings_for_audit(&settings))?;
    Ok(TxDecision::Commit(Ok(StoredRecord::uncommitted(key, row))))
}

/// Returns the settings as audit events record them.
pub(super) fn settings_for_audit(settings: &VoSettings) -> Value {
    json!({
        "host": settings.host,
        "port": settings.port,
        "longest_seconds": settings.max_lifetime_seconds,
        "short_fqans": settings.short_fqans,
        "role_label": settings.role_label,
        "optional_label": settings.optional_label,
        "member_list": settings.public_member_list,
        "extendable_proxies": settings.extendable_proxies,
    })
}
