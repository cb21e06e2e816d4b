//! The stored record of a one-time link.

use std::time::Duration;

use raft_store_core::{Abort, Table, TableId, Timestamp};

use super::create::MAX_LIFETIME;
use crate::ids::{RealmId, UserId};
use crate::opaque::TokenHash;
use crate::tables;

/// The purpose of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkKind {
    /// The first administrator of a realm sets their password.
    FirstAdministrator,
    /// Somebody sets a new password.
    SetPassword,
    /// The owner of a new account, who has none yet, sets the first password. The link was mailed to them.
    NewAccount,
    /// Somebody has forgotten their password, and had this link mailed to their own address.
    ForgottenPassword,
}

impl LinkKind {
    /// Its name in the audit and in APIs.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::FirstAdministrator => "first-administrator",
            Self::SetPassword => "set-password",
            Self::NewAccount => "new-account",
            Self::ForgottenPassword => "forgotten-password",
        }
    }

    /// How long such a link may live. One that changes a password is as good as it, and lies in somebody's mailbox. A new account
    /// has nothing yet that others could want, and its owner may be on holiday.
    #[must_use]
    pub const fn longest(self) -> Duration {
        match self {
            Self::FirstAdministrator | Self::SetPassword | Self::ForgottenPassword => MAX_LIFETIME,
            Self::NewAccount => Duration::from_secs(7 * 86_400),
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

    fn from_stored(value: i32) -> Result<Self, Abort> {
        [Self::FirstAdministrator, Self::SetPassword, Self::NewAccount, Self::ForgottenPassword]
            .into_iter()
            .find(|kind| kind.stored() == value)
            .ok_or_else(|| Abort::corrupt("link kind"))
    }
}

/// A link's record. It goes when the link is used.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct OneTimeLink {
    /// The person whose password it sets.
    #[prost(bytes = "vec", tag = "1")]
    pub user: Vec<u8>,
    /// A [`LinkKind`].
    #[prost(int32, tag = "2")]
    pub kind: i32,
    /// When it was made, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub created_ms: u64,
    /// When it ends, cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub expires_ms: u64,
    /// The revision of the state it was made from: a "not before" marker above it kills it.
    #[prost(uint64, tag = "5")]
    pub born_revision: u64,
    /// The digest of the mailbox to which it was sent; empty: it was not emailed. The link verifies that address, and is valid
    /// only while the account has it.
    #[prost(bytes = "vec", tag = "6")]
    pub proves: Vec<u8>,
}

impl OneTimeLink {
    /// The person whose password it sets.
    ///
    /// # Errors
    /// When the record holds no id.
    pub fn user(&self) -> Result<UserId, Abort> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| Abort::corrupt("link user"))
    }

    /// Its purpose.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn kind(&self) -> Result<LinkKind, Abort> {
        LinkKind::from_stored(self.kind)
    }
}

/// Links by realm and the hash of their token. One that ended reads as absent, swept or not.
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
