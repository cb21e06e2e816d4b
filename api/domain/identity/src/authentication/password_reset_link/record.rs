//! The stored record of a one-time link.

use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Table, TableId, Timestamp};

use super::create::MAX_LIFETIME;
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::tables;

/// The purpose of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkKind {
    /// The first administrator of a realm sets their password.
    FirstAdministrator,
    /// A user sets a new password.
    SetPassword,
    /// The owner of a new account sets their first password. The link was emailed to them.
    NewAccount,
    /// A user who has forgotten their password had this link emailed to their own address.
    ForgottenPassword,
}

impl LinkKind {
    /// Returns the name used in the audit log and in APIs.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::FirstAdministrator => "first-administrator",
            Self::SetPassword => "set-password",
            Self::NewAccount => "new-account",
            Self::ForgottenPassword => "forgotten-password",
        }
    }

    /// Returns the maximum lifetime of a link of this kind. A link that changes a password is equivalent to that
    /// password, and sits in a mailbox. A new account has nothing of value to others yet, and its owner may be on
    /// holiday.
    #[must_use]
    pub const fn max_lifetime(self) -> Duration {
        match self {
            Self::FirstAdministrator | Self::SetPassword | Self::ForgottenPassword => MAX_LIFETIME,
            Self::NewAccount => Duration::from_secs(7 * DAY_SECS),
        }
    }

    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::FirstAdministrator => 1,
            Self::SetPassword => 2,
            Self::NewAccount => 3,
            Self::ForgottenPassword => 4,
        }
    }

    fn from_stored(value: i32) -> Result<Self, AbortError> {
        [Self::FirstAdministrator, Self::SetPassword, Self::NewAccount, Self::ForgottenPassword]
            .into_iter()
            .find(|kind| kind.stored() == value)
            .ok_or_else(|| AbortError::corrupt("link kind"))
    }
}

/// The record of a one-time link. It is deleted when the link is used.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct OneTimeLink {
    /// The ID of the user whose password the link sets.
    #[prost(bytes = "vec", tag = "1")]
    pub user: Vec<u8>,
    /// A [`LinkKind`].
    #[prost(int32, tag = "2")]
    pub kind: i32,
    /// When the link was created, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub created_ms: u64,
    /// When the link expires, cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub expires_ms: u64,
    /// The revision of the state at which the link was created. A later "not before" marker invalidates the link.
    #[prost(uint64, tag = "5")]
    pub created_revision: u64,
    /// The digest of the mailbox to which the link was sent; empty if it was not emailed. The link verifies that
    /// address, and is valid only while the account has it.
    #[prost(bytes = "vec", tag = "6")]
    pub mailbox_digest: Vec<u8>,
}

impl OneTimeLink {
    /// Returns the user whose password the link sets.
    ///
    /// # Errors
    /// When the record holds no valid ID.
    pub fn user(&self) -> Result<UserId, AbortError> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| AbortError::corrupt("link user"))
    }

    /// Returns the link's purpose.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn kind(&self) -> Result<LinkKind, AbortError> {
        LinkKind::from_stored(self.kind)
    }
}

/// Links by realm and token hash. An expired link reads as absent, whether or not it has been swept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OneTimeLinks;

impl Table for OneTimeLinks {
    type Key = (RealmId, TokenHash);
    type Row = OneTimeLink;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ONE_TIME_LINKS;
    const NAME: &'static str = "one-time links";
    fn expires(row: &OneTimeLink) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}
