//! The content of outbox messages.

use std::fmt;

use prost::Message as _;
use raft_store_core::{AbortError, Read, SealedValue, Tx};
use url::Url;

use super::enqueue::{MAX_CONTENT_BYTES, OutboxError};
use super::record::{MessageContents, MessageKey, MessageKind, SealedContent};
use crate::text;
use crate::users::user::validation::is_email;

/// Maximum length of a subject. Email clients truncate longer ones.
const MAX_SUBJECT_CHARS: usize = 200;
/// Maximum length of a webhook's URL.
const MAX_URL_BYTES: usize = 2_048;

/// An email to one recipient.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct EmailContent {
    /// The recipient's email address.
    #[prost(string, tag = "1")]
    pub to: String,
    /// The subject line.
    #[prost(string, tag = "2")]
    pub subject: String,
    /// The plain-text body.
    #[prost(string, tag = "3")]
    pub text: String,
    /// The HTML body; empty if there is none.
    #[prost(string, tag = "4")]
    pub html: String,
}

impl EmailContent {
    /// The `Content-ID` by which an HTML body refers to its realm's logo. The logo is attached at delivery, so that it
    /// is not stored with every email.
    pub const LOGO_CONTENT_ID: &str = "logo@woad.invalid";
}

/// A POST request with JSON, as the Standard Webhooks specification describes it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct WebhookContent {
    /// The https URL to post to.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The JSON body.
    #[prost(string, tag = "2")]
    pub body: String,
    /// The signing key; empty if the request is not signed.
    #[prost(bytes = "vec", tag = "3")]
    pub key: Vec<u8>,
}

/// A POST request that notifies a client of [the end of a session](crate::authentication::backchannel_logout). Its token is regenerated for
/// each attempt.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct LogoutContent {
    /// The client's back-channel logout URL.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The client ID.
    #[prost(string, tag = "2")]
    pub client: String,
    /// The user ID.
    #[prost(string, tag = "3")]
    pub user: String,
    /// The session ID.
    #[prost(string, tag = "4")]
    pub sid: String,
    /// The `NameID` by which a SAML service provider knows the user.
    #[prost(message, optional, tag = "5")]
    pub name_id: Option<woad_saml::NameId>,
}

/// The content of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MessageContent {
    /// An email to one recipient.
    Email(EmailContent),
    /// A webhook request.
    Webhook(WebhookContent),
    /// A back-channel logout, which is sent and listed as a webhook.
    Logout(LogoutContent),
}

macro_rules! hidden {
    ($($name:ident)*) => {$(
        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(concat!(stringify!($name), "(hidden)"))
            }
        }
    )*};
}
hidden!(EmailContent WebhookContent LogoutContent);

/// The form in which contents are sealed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
struct EncodedContent {
    #[prost(message, optional, tag = "1")]
    email: Option<EmailContent>,
    #[prost(message, optional, tag = "2")]
    webhook: Option<WebhookContent>,
    #[prost(message, optional, tag = "3")]
    logout: Option<LogoutContent>,
}

impl MessageContent {
    /// Returns the kind of message that carries this content.
    #[must_use]
    pub const fn kind(&self) -> MessageKind {
        match self {
            Self::Email(_) => MessageKind::Mail,
            Self::Webhook(_) | Self::Logout(_) => MessageKind::Webhook,
        }
    }

    /// Validates the content and returns its recipient.
    pub(super) fn validated_recipient(&self) -> Result<String, OutboxError> {
        let (length, recipient) = match self {
            Self::Email(email) => {
                if !is_email(&email.to) {
                    return Err(OutboxError::InvalidEmailAddress);
                }
                if text::validate(&email.subject, 1, MAX_SUBJECT_CHARS).is_err() {
                    return Err(OutboxError::InvalidSubject);
                }
                (email.text.len() + email.html.len(), email.to.clone())
            }
            Self::Webhook(webhook) => (webhook.body.len() + webhook.key.len(), webhook_origin(&webhook.url)?),
            Self::Logout(logout) => (0, webhook_origin(&logout.url)?),
        };
        if length > MAX_CONTENT_BYTES { Err(OutboxError::TooLarge) } else { Ok(recipient) }
    }

    pub(super) fn write(&self, tx: &mut Tx<'_>, key: &MessageKey) -> Result<(), AbortError> {
        let encoded = match self.clone() {
            Self::Email(email) => EncodedContent { email: Some(email), ..EncodedContent::default() },
            Self::Webhook(webhook) => EncodedContent { webhook: Some(webhook), ..EncodedContent::default() },
            Self::Logout(logout) => EncodedContent { logout: Some(logout), ..EncodedContent::default() },
        };
        let SealedValue(sealed) = tx.seal::<MessageContents>(key, &encoded.encode_to_vec())?;
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<MessageContents>(key.clone(), SealedContent { sealed, retain_until_ms: 0 })?;
        Ok(())
    }
}

/// Loads a message's content. Returns `None` if it has been deleted.
pub(super) fn load(read: &dyn Read, key: &MessageKey) -> Result<Option<MessageContent>, AbortError> {
    let Some(stored) = read.get::<MessageContents>(key)? else { return Ok(None) };
    let plaintext = read.unseal::<MessageContents>(key, &SealedValue(stored.row.sealed))?;
    let encoded =
        EncodedContent::decode(plaintext.as_slice()).map_err(|_| AbortError::corrupt("content of a message"))?;
    Ok(encoded
        .email
        .map(MessageContent::Email)
        .or(encoded.webhook.map(MessageContent::Webhook))
        .or(encoded.logout.map(MessageContent::Logout)))
}

/// Validates an https URL without credentials, and returns its scheme, host and port.
fn webhook_origin(url: &str) -> Result<String, OutboxError> {
    let parsed = Url::parse(url).map_err(|_| OutboxError::InvalidUrl)?;
    let is_bare = parsed.username().is_empty() && parsed.password().is_none() && parsed.fragment().is_none();
    if url.len() > MAX_URL_BYTES || parsed.scheme() != "https" || parsed.host().is_none() || !is_bare {
        return Err(OutboxError::InvalidUrl);
    }
    Ok(parsed.origin().ascii_serialization())
}
