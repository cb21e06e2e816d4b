//! The hosts and URLs from which a realm accepts metadata documents.

use url::Url;

use super::error::DocumentError;
use crate::clients::client::InvalidClientError;
use crate::ids::{ClientId, MAX_CLIENT_ID};
use crate::realms::realm::Realm;

const HTTPS: &str = "https://";
pub(super) const INVALID_URL: InvalidClientError = InvalidClientError {
    field: "client_id",
    reason: "must be a normalised https URL with a path, and without credentials, dot segments or a fragment",
};

/// Parses the URL of a document. It must be in normal form, so that the text that is checked is the URL that is fetched.
pub(super) fn parse_url(text: &str) -> Option<Url> {
    Url::parse(text).ok().filter(|url| {
        url.as_str() == text
            && url.scheme() == "https"
            && url.path() != "/"
            && url.fragment().is_none()
            && !url.authority().contains('@')
    })
}

/// Whether an entry of the realm's list is a document's URL, or a host with an optional port.
pub(crate) fn is_source(entry: &str) -> bool {
    let is_url = parse_url(entry).is_some() && ClientId::parse(entry).is_ok();
    let is_host = parse_url(&format!("{HTTPS}{entry}/client")).is_some_and(|url| url.authority() == entry);
    (is_url || is_host) && !entry.contains(['*', ','])
}

/// Whether a client ID could refer to a document in this realm. The check is cheap enough for every request.
#[must_use]
pub fn is_candidate(realm: &Realm, client_id: &str) -> bool {
    !realm.client_document_sources.is_empty() && client_id.starts_with(HTTPS)
}

/// Converts a document's URL to a client ID.
///
/// # Errors
/// When the URL is too long, or has characters that are not allowed in a client ID.
pub fn parse_client_id(url: &str) -> Result<ClientId, DocumentError> {
    if url.len() > MAX_CLIENT_ID {
        return Err(InvalidClientError { field: "client_id", reason: "must be a URL of at most 256 characters" }.into());
    }
    ClientId::parse(url).map_err(|_| INVALID_URL.into())
}

/// Returns the entry of the realm's list that allows a client ID. A host does not allow URLs with a query, through
/// which a third party might influence the document.
///
/// # Errors
/// When the client ID is not a valid URL for a document, or no entry allows it.
pub fn find_source<'a>(realm: &'a Realm, client_id: &str) -> Result<&'a str, DocumentError> {
    let url = parse_url(client_id).ok_or(INVALID_URL)?;
    let find = |wanted: &str| realm.client_document_sources.split_whitespace().find(|entry| *entry == wanted);
    let source = find(client_id).or_else(|| find(url.authority()).filter(|_| url.query().is_none()));
    // The ID tokens of a client with the issuer as its ID would have the realm as their audience.
    source.filter(|_| realm.reserved_issuers().all(|issuer| issuer != client_id)).ok_or(DocumentError::NotAllowed)
}
