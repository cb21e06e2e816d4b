//! Users: their records, their status, and the identities that distinguish them.
//!
//! Functions that write return the record as it is after the change. `Revision::UNCOMMITTED` means that this
//! transaction wrote it, so its revision will be that of the commit.

pub(crate) mod administrators;
mod certificate;
mod create;
mod delete;
mod distinguished_name;
mod end_access;
pub(crate) mod fields;
pub(crate) mod full_name;
mod linked;
pub(crate) mod lookup;
pub(crate) mod managed;
mod move_issuer;
mod name;
mod origin;
mod own_certificate;
mod own_login;
mod parts;
mod patch;
pub(crate) mod prove_address;
mod record;
mod ssh_key;
mod status;
mod update;

#[cfg(test)]
pub(crate) mod erasure_test;
#[cfg(test)]
pub(crate) mod golden_test;
#[cfg(test)]
mod linked_test;
#[cfg(test)]
mod status_test;
#[cfg(test)]
mod tests;

pub(crate) use administrators::active as active_administrators;
pub use certificate::{CertificateFault, CertificateIdentity};
pub use create::{CreateUserError, NewUser, create};
pub use delete::{DeleteUserError, Purge, being_deleted, delete, purge_step};
pub(crate) use delete::{bury, purge};
pub use distinguished_name::{DistinguishedName, InvalidName};
pub(crate) use end_access::end_access;
pub use fields::{InvalidUser, is_email, is_web_address, limits};
pub(crate) use fields::{attributes as check_attributes, is_assigned, labels as check_labels};
pub use full_name::UsersByFullName;
pub use linked::{
    IdentityKind, LinkError, NewCertificate, NewSshKey, UnlinkError, add_certificate, add_ssh_key, link_identity,
    remove_certificate, remove_ssh_key, unlink_identity,
};
pub use lookup::is_active;
pub(crate) use lookup::{
    by_certificate, by_email, by_external_id, by_identity, by_name, by_subject, get, has_ended, list,
};
pub use managed::Owned;
pub use move_issuer::{certificates_by, move_issuer};
pub use name::UserName;
pub use origin::Managed;
pub(crate) use own_certificate::renewed;
pub use own_certificate::{UnlinkOwnError, link_own_certificate, unlink_own_certificate};
pub use own_login::unlink_own_login;
pub use parts::{
    Address, Attribute, Certificate, Email, Enterprise, Label, LinkedIdentity, Name, Phone, Photo, Provenance, Role,
    SshKey,
};
pub use patch::{UserPatch, changed_fields};
pub(crate) use prove_address::prove_address;
pub(crate) use record::email_key;
pub use record::{
    Administrators, Status, User, UserByEmail, UserByExternalId, UserByLinkedIdentity, UserByName, UserNotBefore,
    Users, UsersBeingDeleted, UsersWithEmail,
};
pub use ssh_key::{PublicKey, SshKeyFault};
pub use status::{Authority, StatusError, set_authority, set_end_time, set_status};
pub use update::{UpdateUserError, remove_attribute, remove_label, set_attribute, set_label, update};
