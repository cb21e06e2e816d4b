//! The content of outbox messages.

use std::fmt;

use prost::Message as _;
use raft_store_core::{Abort, Read, Sealed, Tx};
use url::Url;

use super::put::{MAX_CONTENT_BYTES, OutboxError};
use super::record::{Contents, Kind, MessageKey, SealedContent};
use crate::text;
use crate::user::fields::is_email;

/// Maximum length of a subject. Email clients truncate longer ones.
const MAX_SUBJECT: usize = 200;
/// Maximum length of a webhook's URL.
const MAX_URL: usize = 2_048;

/// An email to one recipient.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Mail {
    /// The recipient's email address.
    #[prost(string, tag = "1")]
    pub to: String,
    /// The subject.
    #[prost(string, tag = "2")]
    pub subject: String,
    /// The plain-text body.
    #[prost(string, tag = "3")]
    pub text: String,
    /// The HTML body; empty if there is none.
    #[prost(string, tag = "4")]
    pub html: String,
}

/// A POST request with JSON, as the Standard Webhooks specification describes it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Webhook {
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

/// A POST request that notifies a client of [the end of a session](crate::backchannel). Its token is regenerated for
/// each attempt.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Logout {
    /// The client's back-channel logout URL.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The client id.
    #[prost(string, tag = "2")]
    pub client: String,
    /// The user id.
    #[prost(string, tag = "3")]
    pub user: String,
    /// The session id.
    #[prost(string, tag = "4")]
    pub sid: String,
    /// The `NameID` by which a SAML service provider knows the user.
    #[prost(message, optional, tag = "5")]
    pub name_id: Option<woad_saml::NameId>,
}

/// The content of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// An email.
    Mail(Mail),
    /// A webhook request.
    Webhook(Webhook),
    /// A back-channel logout, which is sent and listed as a webhook.
    Logout(Logout),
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
hidden!(Mail Webhook Logout);

/// The form in which contents are sealed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
struct Encoded {
    #[prost(message, optional, tag = "1")]
    mail: Option<Mail>,
    #[prost(message, optional, tag = "2")]
    webhook: Option<Webhook>,
    #[prost(message, optional, tag = "3")]
    logout: Option<Logout>,
}

impl Content {
    /// Returns the kind of message that carries this content.
    #[must_use]
    pub const fn kind(&self) -> Kind {
        match self {
            Self::Mail(_) => Kind::Mail,
            Self::Webhook(_) | Self::Logout(_) => Kind::Webhook,
        }
    }

    /// Validates the content and returns its recipient.
    pub(super) fn receiver(&self) -> Result<String, OutboxError> {
        let (length, receiver) = match self {
            Self::Mail(mail) => {
                if !is_email(&mail.to) {
                    return Err(OutboxError::Address);
                }
                if text::check(&mail.subject, 1, MAX_SUBJECT).is_err() {
                    return Err(OutboxError::Subject);
                }
                (mail.text.len() + mail.html.len(), mail.to.clone())
            }
            Self::Webhook(webhook) => (webhook.body.len() + webhook.key.len(), server(&webhook.url)?),
            Self::Logout(logout) => (0, server(&logout.url)?),
        };
        if length > MAX_CONTENT_BYTES { Err(OutboxError::TooLarge) } else { Ok(receiver) }
    }

    pub(super) fn write(&self, tx: &mut Tx<'_>, at: &MessageKey) -> Result<(), Abort> {
        let encoded = match self.clone() {
            Self::Mail(mail) => Encoded { mail: Some(mail), ..Encoded::default() },
            Self::Webhook(webhook) => Encoded { webhook: Some(webhook), ..Encoded::default() },
            Self::Logout(logout) => Encoded { logout: Some(logout), ..Encoded::default() },
        };
        let Sealed(sealed) = tx.seal::<Contents>(at, &encoded.encode_to_vec())?;
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Contents>(at.clone(), SealedContent { sealed, kept_until_ms: 0 })?;
        Ok(())
    }
}

/// Loads a message's content. Returns `None` if it has been deleted.
pub(super) fn read(read: &impl Read, at: &MessageKey) -> Result<Option<Content>, Abort> {
    let Some(stored) = read.get::<Contents>(at)? else { return Ok(None) };
    let plain = read.open::<Contents>(at, &Sealed(stored.row.sealed))?;
    let encoded = Encoded::decode(plain.as_slice()).map_err(|_| Abort::corrupt("content of a message"))?;
    Ok(encoded
        .mail
        .map(Content::Mail)
        .or(encoded.webhook.map(Content::Webhook))
        .or(encoded.logout.map(Content::Logout)))
}

/// Validates an https URL without credentials, and returns its scheme, host and port.
fn server(url: &str) -> Result<String, OutboxError> {
    let parsed = Url::parse(url).map_err(|_| OutboxError::Url)?;
    let is_bare = parsed.username().is_empty() && parsed.password().is_none() && parsed.fragment().is_none();
    if url.len() > MAX_URL || parsed.scheme() != "https" || parsed.host().is_none() || !is_bare {
        return Err(OutboxError::Url);
    }
    Ok(parsed.origin().ascii_serialization())
}
