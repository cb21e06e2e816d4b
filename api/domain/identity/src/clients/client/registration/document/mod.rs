//! Clients whose ID is the URL of their metadata (draft-ietf-oauth-client-id-metadata-document, ADR 0071).
//!
//! Until a user consents, such a client exists only as a draft that is built from the fetched document. After that it
//! is a dynamically registered client whose record follows the document.

mod administration;
mod current_scopes;
mod error;
mod lifecycle;
mod parse;
mod restore;
mod sources;

#[cfg(test)]
mod current_scopes_test;
#[cfg(test)]
mod restore_test;
#[cfg(test)]
mod tests;

pub use current_scopes::{has_outdated_scopes, recompute_scopes, update_scopes};
pub use error::DocumentError;
pub use lifecycle::{
    FetchNeed, FetchedDocument, MAX_CLIENTS, MAX_CLIENTS_PER_USER, build_draft, find_fetch_need, record_rejection,
    refresh,
};
pub use parse::MAX_DOCUMENT_BYTES;
pub use sources::{find_source, is_candidate, parse_client_id};

pub(crate) use administration::{adopt, expand_patch, lock_named_fields, revoke_unlisted};
pub(crate) use current_scopes::derive_refresh_grant;
pub(crate) use lifecycle::store_if_new;
pub(crate) use restore::{can_register_again, list_revoked_since, store_suspended};
pub(crate) use sources::is_source;
