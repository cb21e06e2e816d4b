//! The reasons why a metadata document is rejected.

use crate::clients::client::InvalidClientError;

pub(super) const TOO_LARGE: InvalidClientError =
    InvalidClientError { field: "metadata_document", reason: "must be at most 5 KiB" };

/// The reason why a client's metadata document cannot be used. The message is safe to show to anyone: it quotes neither
/// the document nor a network error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DocumentError {
    /// The realm does not list the URL or its host.
    #[error("the realm's client_document_sources do not allow a metadata document at this URL")]
    NotAllowed,
    /// The URL or the document is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidClientError),
    /// The server sent no response. The log has the cause.
    #[error("the server of the metadata document could not be reached")]
    Unreachable,
    /// The server responded with a status other than 200.
    #[error("the server of the metadata document responded with status {0} instead of 200")]
    Status(u16),
    /// The server responded with status 200 and a web page, as many do during maintenance.
    #[error("the server of the metadata document responded with an HTML page instead of JSON")]
    HtmlPage,
    /// A rate limit prevented the fetch.
    #[error("too many metadata documents were requested: try again in a minute")]
    RateLimited,
    /// The realm cannot store another such client.
    #[error("the realm has its maximum number of clients with metadata documents: an administrator must delete some")]
    TooManyClients,
    /// The user's consents have stored too many such clients.
    #[error(
        "you have added the maximum number of clients with metadata documents: ask an administrator to add this one"
    )]
    TooManyClientsOfUser,
    /// The kind of request needs a stored client.
    #[error("pushed, signed and device requests need a stored client: ask an administrator to store the document")]
    NotStored,
}

impl DocumentError {
    /// Whether the failure says nothing about the document. Status 403 counts, because bot protection causes it.
    #[must_use]
    pub const fn is_transient(self) -> bool {
        matches!(self, Self::Unreachable | Self::HtmlPage | Self::RateLimited | Self::Status(403 | 408 | 429 | 500..))
    }

    /// Returns the error for a document that exceeds the size limit.
    #[must_use]
    pub const fn too_large() -> Self {
        Self::Invalid(TOO_LARGE)
    }
}
