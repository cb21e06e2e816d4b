//! VOMS: tells grid sites about a realm's users through attribute certificates instead of tokens.
//!
//! A virtual organisation (VO) exposes the top-level group that has the VO's name, and its descendants. [`attributes`]
//! decides which attributes a certificate's holder may get; [`Fqan`] is the only place where groups become FQANs
//! (*fully qualified attribute names*). Each VO has its own signer: a sealed RSA key and its certificate.

mod attributes;
mod create;
mod error;
mod explain;
mod fqan;
mod held;
mod import;
mod members;
mod names;
mod record;
mod request;
mod restore;
mod select;
mod settings;
mod signer;
mod switch;
mod update;

#[cfg(test)]
mod agreement_test;
#[cfg(test)]
mod signer_test;
#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Read, Stored, Table};

pub use attributes::{Attributes, Refused, attributes};
pub use create::{CreateVoError, MAX_VOS, create};
pub use error::VoError;
pub use explain::GroupExplained;
pub(crate) use explain::explain;
pub use fqan::{Fqan, InvalidFqan, Kind, NoFqan};
pub(crate) use held::groups_held;
pub use held::held;
pub use import::{Imported, SignerFiles, import};
pub(crate) use members::members;
pub use members::{Member, Members, NoMembers, member_list};
pub use names::SignerNames;
pub use record::{AllVos, Place, Vo, VoByName, VoByPort, VoSigner, VoSigners, Vos};
pub use request::{NewKey, request};
pub(crate) use restore::take_signers;
pub use select::Asked;
pub use settings::{VoSettings, VoSettingsFault, limits};
pub use signer::{SignerCache, signer};
pub use switch::switch;
pub use update::{delete, update};

use crate::ids::{RealmId, VoName};

/// Returns the VO with this name in a realm.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, name: &VoName) -> Result<Option<Stored<Vos>>, Abort> {
    read.get::<Vos>(&(realm.clone(), name.clone()))
}

/// Finds the VO with this name in any realm. VO names are unique across realms.
///
/// # Errors
/// When storage fails.
pub fn by_name(read: &impl Read, name: &VoName) -> Result<Option<Stored<Vos>>, Abort> {
    read.find::<VoByName>(name)
}

/// Lists all VOs of the cluster, sorted by name. There are at most [`MAX_VOS`].
///
/// # Errors
/// When storage fails.
pub fn list(read: &impl Read) -> Result<Vec<Stored<Vos>>, Abort> {
    // A set cannot be read until the cluster level allows records in it.
    if read.level() < Vos::SINCE { Ok(Vec::new()) } else { read.all::<AllVos>(&()) }
}
