//! Users: their records, their status, and the identities that distinguish them.
//!
//! Functions that write return the record as it is after the change. `Revision::UNCOMMITTED` means that this
//! transaction wrote it, so its revision will be that of the commit.

pub(crate) mod administrators;
mod certificate;
mod create;
mod delete;
mod distinguished_name;
mod revoke_access;
pub(crate) mod validation;
pub(crate) mod similar_names;
mod linked_identity;
pub(crate) mod lookup;
pub(crate) mod managed;
mod move_issuer;
mod name;
mod source_link;
mod own_certificate;
mod own_login;
mod parts;
mod patch;
pub(crate) mod verify_email;
mod record;
mod ssh_key;
mod status;
mod update;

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

pub(crate) use administrators::list_active as active_administrators;
pub use certificate::{CertificateError, CertificateIdentity};
pub use create::{CreateUserError, NewUser, create};
pub use delete::{DeleteUserError, PurgeProgress, list_being_deleted, delete, purge_step};
pub(crate) use delete::{write_tombstone, purge};
pub use distinguished_name::{DistinguishedName, InvalidDnError};
pub(crate) use revoke_access::revoke_access;
pub use validation::{InvalidUserError, is_email, is_web_url, limits};
pub(crate) use validation::{validate_attributes as check_attributes, is_assigned, validate_labels as check_labels};
pub use similar_names::UsersByFullName;
pub use linked_identity::{
    IdentityKind, LinkIdentityError, NewCertificate, NewSshKey, UnlinkIdentityError, add_certificate, add_ssh_key, link_identity,
    remove_certificate, remove_ssh_key, unlink_identity,
};
pub use lookup::is_active;
pub(crate) use lookup::{
    find_by_certificate, find_by_email, find_by_external_id, find_by_identity, find_by_name, find_by_subject, get, has_expired, list,
};
pub use managed::ManagedBySourceError;
pub use move_issuer::{count_certificates_by_issuer, move_issuer};
pub use name::UserName;
pub use source_link::SourceLink;
pub(crate) use own_certificate::record_renewal;
pub use own_certificate::{UnlinkOwnIdentityError, link_own_certificate, unlink_own_certificate};
pub use own_login::unlink_own_login;
pub use parts::{
    PostalAddress, Attribute, Certificate, Email, EnterpriseAttributes, Label, LinkedIdentity, NameParts, Phone, Photo, Provenance, ExternalRole,
    SshKey,
};
pub use patch::{UserPatch, changed_fields};
pub(crate) use verify_email::mark_email_verified;
pub(crate) use record::email_key;
pub use record::{
    Administrators, UserStatus, User, UserByEmail, UserByExternalId, UserByLinkedIdentity, UserByName, UserNotBefore,
    Users, UsersBeingDeleted, UsersWithEmail,
};
pub use ssh_key::{SshPublicKey, SshKeyError};
pub use status::{Authority, UserStatusError, set_authority, set_end_time, set_status};
pub use update::{UpdateUserError, remove_attribute, remove_label, set_attribute, set_label, update};
