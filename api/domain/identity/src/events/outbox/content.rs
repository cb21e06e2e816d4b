//! What messages say.

use std::fmt;

use prost::Message as _;
use raft_store_core::{Abort, Read, Sealed, Tx};
use url::Url;

use super::put::{MAX_CONTENT_BYTES, OutboxError};
use super::record::{Contents, Kind, MessageKey, SealedContent};
use crate::text;
use crate::user::fields::is_email;

/// Characters of a subject: more is cut by the programs that show it.
const MAX_SUBJECT: usize = 200;
/// Bytes of a webhook's address.
const MAX_URL: usize = 2_048;

/// A mail to one person.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Mail {
    /// The address.
    #[prost(string, tag = "1")]
    pub to: String,
    /// The subject.
    #[prost(string, tag = "2")]
    pub subject: String,
    /// The text.
    #[prost(string, tag = "3")]
    pub text: String,
    /// The same as HTML; empty: there is none.
    #[prost(string, tag = "4")]
    pub html: String,
}

/// A POST request with JSON, as the Standard Webhooks specification describes it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Webhook {
    /// An https address.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The body: JSON.
    #[prost(string, tag = "2")]
    pub body: String,
    /// The key that it is signed with; empty: it is not signed.
    #[prost(bytes = "vec", tag = "3")]
    pub key: Vec<u8>,
}

/// A POST request that tells a client of [the end of a session](crate::backchannel). Its token is made anew for each attempt.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct Logout {
    /// The client's address for it.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The client.
    #[prost(string, tag = "2")]
    pub client: String,
    /// The person's id.
    #[prost(string, tag = "3")]
    pub user: String,
    /// The session.
    #[prost(string, tag = "4")]
    pub sid: String,
    /// What a SAML application calls the person.
    #[prost(message, optional, tag = "5")]
    pub name_id: Option<woad_saml::NameId>,
}

/// What a message says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// See [`Mail`].
    Mail(Mail),
    /// See [`Webhook`].
    Webhook(Webhook),
    /// See [`Logout`]. It is sent and listed as a webhook.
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
    /// What kind of message it makes.
    #[must_use]
    pub const fn kind(&self) -> Kind {
        match self {
            Self::Mail(_) => Kind::Mail,
            Self::Webhook(_) | Self::Logout(_) => Kind::Webhook,
        }
    }

    /// Checks it, and answers for whom it is.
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

/// What a message says; `None`: it is deleted.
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

/// Scheme, host and port of an https address without credentials.
fn server(url: &str) -> Result<String, OutboxError> {
    let parsed = Url::parse(url).map_err(|_| OutboxError::Url)?;
    let is_bare = parsed.username().is_empty() && parsed.password().is_none() && parsed.fragment().is_none();
    if url.len() > MAX_URL || parsed.scheme() != "https" || parsed.host().is_none() || !is_bare {
        return Err(OutboxError::Url);
    }
    Ok(parsed.origin().ascii_serialization())
}
