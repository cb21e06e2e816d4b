//! VOMS: tells grid sites about a realm's users through attribute certificates instead of tokens.
//!
//! A virtual organisation (VO) exposes the top-level group that has the VO's name, and its descendants.
//! [`resolve_attributes`] decides which attributes a certificate's holder may get; [`Fqan`] is the only place where
//! groups become FQANs (*fully qualified attribute names*). Each VO has its own signer: a sealed RSA key and its
//! certificate.

mod attributes;
mod create;
mod csr;
mod error;
mod explain;
mod fqan;
mod import_signer;
mod members;
mod problem;
mod proxy_fqans;
mod record;
mod restore;
mod select_fqans;
mod settings;
mod signer;
mod signer_info;
mod switch_signer;
mod update_delete;

#[cfg(test)]
mod consistency_test;
#[cfg(test)]
mod signer_test;
#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read, StoredRecord, Table};

pub use attributes::{VomsAttributes, VomsDenial, find_pending_hooks, resolve_attributes};
pub use create::{CreateVoError, MAX_VOS, create};
pub use csr::{NewSignerKey, create_csr};
pub use error::VoError;
pub use explain::GroupExplanation;
pub(crate) use explain::explain;
pub use fqan::{Fqan, FqanKind, InvalidFqanError, NoFqanReason};
pub use import_signer::{SignerFiles, SignerImport, import};
pub(crate) use members::list_members;
pub use members::{MemberListError, VoMemberEntry, VoMemberListing, list_published_members};
pub use problem::{VoProblem, list_problems};
pub(crate) use proxy_fqans::groups_in_proxy;
pub use proxy_fqans::proxy_fqans;
pub use record::{AllVos, SignerSlot, Vo, VoByName, VoByPort, VoSigner, VoSigners, Vos};
pub(crate) use restore::copy_latest_signers;
pub use select_fqans::FqanRequest;
pub use settings::{VoSettings, VoSettingsError, limits};
pub use signer::{SignerCache, get_signer};
pub use signer_info::SignerInfo;
pub use switch_signer::switch_signer;
pub use update_delete::{delete, update};

use crate::ids::{RealmId, VoName};

/// Returns the VO with this name in a realm.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, realm: &RealmId, name: &VoName) -> Result<Option<StoredRecord<Vos>>, AbortError> {
    read.get::<Vos>(&(realm.clone(), name.clone()))
}

/// Finds a realm's VO by a name in any letter case. No two VOs differ only in case.
///
/// # Errors
/// When storage fails.
pub fn find_ignoring_case(
    read: &dyn Read,
    realm: &RealmId,
    name: &str,
) -> Result<Option<StoredRecord<Vos>>, AbortError> {
    Ok(list(read)?.into_iter().find(|vo| vo.key.0 == *realm && vo.key.1.as_str().eq_ignore_ascii_case(name)))
}

/// Finds the VO with this name in any realm. VO names are unique across realms.
///
/// # Errors
/// When storage fails.
pub fn find_by_name(read: &dyn Read, name: &VoName) -> Result<Option<StoredRecord<Vos>>, AbortError> {
    read.find::<VoByName>(name)
}

/// Lists all VOs of the cluster, sorted by name. There are at most [`MAX_VOS`].
///
/// # Errors
/// When storage fails.
pub fn list(read: &dyn Read) -> Result<Vec<StoredRecord<Vos>>, AbortError> {
    // The record set `AllVos` cannot be read below the cluster level `Vos::SINCE`, where no VO can exist.
    if read.level() < Vos::SINCE { Ok(Vec::new()) } else { read.all::<AllVos>(&()) }
}
