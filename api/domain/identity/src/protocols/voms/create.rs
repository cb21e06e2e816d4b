//! Creates VOs.

use raft_store_core::{Index, Read, Stored, Tx, TxDecision};
use serde_json::{Value, json};

use super::record::{Vo, VoByPort, Vos};
use super::settings::{VoSettings, VoSettingsFault};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, VoName};
use crate::{Decided, realm, refuse};

/// The maximum number of VOs in a cluster. Each node has a listener for every VO.
pub const MAX_VOS: usize = 64;

/// An error from creating a VO.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateVoError {
    /// The realm does not exist.
    #[error("no such realm")]
    NoSuchRealm,
    /// A VO with this name already exists, possibly in another realm.
    #[error("a VO with this name exists in this cluster")]
    Exists,
    /// Another VO has this port.
    #[error("another VO has this port: each needs its own")]
    PortTaken,
    /// The cluster already has [`MAX_VOS`] VOs.
    #[error("the cluster has {MAX_VOS} VOs, which is the limit")]
    TooMany,
    /// A setting has an invalid value.
    #[error(transparent)]
    Settings(#[from] VoSettingsFault),
}

impl Refusal for CreateVoError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchRealm => (Class::NotFound, "no-such-realm"),
            Self::Exists => (Class::Taken, "exists"),
            Self::PortTaken => (Class::Taken, "port-taken"),
            Self::TooMany => (Class::Unfit, "too-many-vos"),
            Self::Settings(_) => (Class::Invalid, "invalid-vo"),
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
) -> Decided<Stored<Vos>, CreateVoError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    if realm::get(tx, realm)?.is_none() {
        return refuse(CreateVoError::NoSuchRealm);
    }
    if super::list(tx)?.len() >= MAX_VOS {
        return refuse(CreateVoError::TooMany);
    }
    let settings = match settings.checked() {
        Ok(settings) => settings,
        Err(fault) => return refuse(fault.into()),
    };
    let now = tx.now().0;
    let mut row = Vo { created_ms: now, modified_ms: now, ..Vo::default() };
    settings.write_to(&mut row);
    let key = (realm.clone(), name.clone());
    if let Err(taken) = tx.insert::<Vos>(key.clone(), row.clone())? {
        let port = taken.index == VoByPort::NAME;
        return refuse(if port { CreateVoError::PortTaken } else { CreateVoError::Exists });
    }
    allowed.record(tx, "vo.create", name.as_str(), described(&settings))?;
    Ok(TxDecision::Commit(Ok(Stored::uncommitted(key, row))))
}

/// Returns the settings as audit events record them.
pub(super) fn described(settings: &VoSettings) -> Value {
    json!({
        "host": settings.host,
        "port": settings.port,
        "longest_seconds": settings.longest_seconds,
        "short_fqans": settings.short_fqans,
        "role_label": settings.role_label,
        "optional_label": settings.optional_label,
        "member_list": settings.member_list,
        "extendable_proxies": settings.extendable_proxies,
    })
}
