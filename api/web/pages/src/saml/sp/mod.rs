//! Signing in with SAML: IdP discovery, the authentication request and response, logout, and our metadata. The paths
//! are INDIGO IAM's.

mod acs;
mod authn_request;
mod discovery;
mod logout;
mod metadata;
mod parameters;
mod rejection;
mod unsolicited;

pub(crate) use acs::{acs_get, acs_post};
pub(crate) use authn_request::{discovery_response, indigo_login};
pub(crate) use authn_request::{redirect_to_hinted, send_request};
pub(crate) use discovery::{IdpOption, find_last_used, list_idps, show_discovery};
pub(crate) use logout::{redirect_to_idp_logout, resume_after_logout, single_logout_get, single_logout_post};
pub(crate) use metadata::{default_metadata, metadata};
pub(crate) use parameters::{IDP, UNSOLICITED};

use std::sync::Arc;

use raft_store_core::{AbortError, Read};
use woad_connectors::SourceConnector;
use woad_identity::SourceId;
use woad_identity_sources::{SourceKind, saml_sp};

use crate::page_request::PageRequest;
use crate::path::SourcePath;

/// Returns the SAML identity source in the path or, on one of INDIGO IAM's paths, the oldest one.
fn find_source(
    page_request: &PageRequest,
    path: Option<&SourcePath>,
    read: &dyn Read,
) -> Result<Option<Arc<SourceConnector>>, AbortError> {
    let realm = &page_request.call.realm.key;
    let id = match path {
        Some(path) => SourceId::parse(&path.source).ok(),
        None => saml_sp::find_oldest_source(read, realm)?,
    };
    let connector = id.map(|id| SourceConnector::get(&page_request.services, read, realm, &id)).transpose()?.flatten();
    Ok(connector.filter(|connector| connector.source().kind == SourceKind::Saml))
}
