//! Tells administrators why a stored client's metadata document prevents it from getting tokens.

use super::document::find_source;
use crate::clients::client::{Client, locked_fields};
use crate::ids::ClientId;
use crate::realms::realm::Realm;

/// The reason why a stored client cannot use its metadata document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnusableDocumentError {
    /// The document's source was removed.
    #[error("the realm's client_document_sources no longer allow the client's metadata document")]
    SourceRemoved,
    /// The document was rejected, and has not been applied since.
    #[error("the client's metadata document was found invalid or gone: its publisher must repair it")]
    Rejected,
    /// All scopes that the document requests are closed to registration.
    #[error("the realm offers none of the metadata document's scopes: add one to the realm's --registration-scopes")]
    NoScopeOffered,
}

/// Checks the stored state of a client's document, without fetching it. Returns `None` for an ordinary client.
#[must_use]
pub fn find_document_error(realm: &Realm, id: &ClientId, client: &Client) -> Option<UnusableDocumentError> {
    let status = client.document.as_ref()?;
    if find_source(realm, id.as_str()).is_err() {
        return Some(UnusableDocumentError::SourceRemoved);
    }
    if status.is_rejected {
        return Some(UnusableDocumentError::Rejected);
    }
    // The scopes of a suspended client, or of the placeholder from a restore, do not follow the realm's.
    let has_derived_scopes = client.active && status.fetched_ms != 0 && client.follows_document(locked_fields::SCOPE);
    (has_derived_scopes && client.scope.is_empty()).then_some(UnusableDocumentError::NoScopeOffered)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clients::client::DocumentStatus;
    use crate::testing::id;

    #[test]
    fn rejected_or_unlisted_document_is_unusable() {
        let client_id = id("https://app.example/client.json");
        for (sources, is_rejected, expected) in [
            ("app.example", false, None),
            ("app.example", true, Some(UnusableDocumentError::Rejected)),
            ("other.example", false, Some(UnusableDocumentError::SourceRemoved)),
        ] {
            let realm = Realm { client_document_sources: sources.into(), ..Realm::default() };
            let status = DocumentStatus { is_rejected, ..DocumentStatus::default() };
            let client = Client { document: Some(Box::new(status)), ..Client::default() };
            assert_eq!(find_document_error(&realm, &client_id, &client), expected);
            assert_eq!(find_document_error(&realm, &client_id, &Client::default()), None);
        }
    }
}
