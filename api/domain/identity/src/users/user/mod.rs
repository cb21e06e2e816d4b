//! Users: their records, their status, and the identities that distinguish them.
//!
//! Functions that write return the record as it is after the change. `Revision::UNCOMMITTED` means that this
//! transaction wrote it, so its revision will be that of the commit.

pub(crate) mod administrators;
mod authority;
mod certificate;
mod certificate_identity;
mod certificate_kind;
mod create;
mod delete;
mod distinguished_name;
mod end_time;
pub(crate) mod equivalent_identity;
mod labels_and_attributes;
mod linked_identity;
pub(crate) mod lookup;
pub(crate) mod managed_fields;
mod move_issuer;
mod name;
mod own_certificate;
mod own_linked_identity;
mod parts;
mod patch;
mod record;
mod revoke_access;
pub(crate) mod similar_names;
mod source_link;
mod ssh_key;
mod ssh_public_key;
mod status;
pub mod stored_proxy;
mod update;
pub(crate) mod validation;
pub(crate) mod verify_email;

#[cfg(test)]
pub(crate) mod erasure_test;
#[cfg(test)]
pub(crate) mod golden_test;
#[cfg(test)]
mod linked_identity_test;
#[cfg(test)]
mod status_test;
#[cfg(test)]
mod tests;

pub(crate) use administrators::active_administrators;
pub use authority::{Authority, grant_authority, revoke_authority};
pub use certificate::{NewCertificate, add_certificate, remove_certificate};
pub use certificate_identity::{CertificateError, CertificateIdentity};
pub use certificate_kind::CertificateKind;
pub use create::{CreateUserError, NewUser, create};
pub use delete::{DeleteUserError, PurgeProgress, delete, list_being_deleted, purge_step};
pub(crate) use delete::{purge, write_tombstone};
pub use distinguished_name::{DistinguishedName, InvalidDnError};
pub use end_time::set_end_time;
pub use equivalent_identity::UsersByCanonicalIdentity;
pub use labels_and_attributes::{remove_attribute, remove_label, set_attribute, set_label};
pub use linked_identity::{IdentityKind, LinkIdentityError, UnlinkIdentityError, link_identity, unlink_identity};
pub(crate) use lookup::expiry_time;
pub use lookup::is_active;
pub(crate) use lookup::{
    find_by_certificate, find_by_email, find_by_external_id, find_by_identity, find_by_name, find_by_subject, get,
    has_expired, list,
};
pub use managed_fields::ManagedBySourceError;
pub use move_issuer::{count_certificates_by_issuer, move_issuer};
pub use name::UserName;
pub(crate) use own_certificate::record_renewal;
pub use own_certificate::{link_issued_certificate, link_own_certificate, unlink_own_certificate};
pub use own_linked_identity::{UnlinkOwnIdentityError, unlink_own_identity};
pub use parts::{
    Attribute, Certificate, Email, EnterpriseAttributes, ExternalRole, IdentityKey, Label, LinkedIdentity, NameParts,
    Phone, Photo, PostalAddress, Provenance, SshKey,
};
pub use patch::{UserPatch, changed_fields};
pub(crate) use record::email_key;
pub use record::{
    Administrators, User, UserByEmail, UserByExternalId, UserByLinkedIdentity, UserByName, UserNotBefore, UserStatus,
    Users, UsersBeingDeleted, UsersWithEmail,
};
pub use revoke_access::is_revoked_since;
pub(crate) use revoke_access::revoke_access;
pub use similar_names::UsersByFullName;
pub use source_link::SourceLink;
pub use ssh_key::{NewSshKey, add_ssh_key, remove_ssh_key};
pub use ssh_public_key::{SshKeyError, SshPublicKey};
pub use status::{UserStatusError, resume, set_status, suspend};
pub use update::{UpdateUserError, replaces_rule_attribute, update};
pub use validation::{InvalidUserError, is_email, is_web_url, limits};
pub(crate) use validation::{is_assigned, validate_attributes, validate_labels};
pub(crate) use verify_email::mark_email_verified;
