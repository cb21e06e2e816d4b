//! The stored record of a pending sign-in.

use raft_store_core::{Abort, Level, Read, Table, TableId, Timestamp, Tx};

use super::STEP_MS;
use crate::ids::{RealmId, UserId};
use crate::opaque::TokenHash;
use crate::session::{Amr, Evidence, InstituteSession};
use crate::tables;

/// A pending sign-in's record. It is never changed: each step replaces it by one under another token, so that its revision
/// tells when that step was done.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PendingSignIn {
    /// The person.
    #[prost(bytes = "vec", tag = "1")]
    pub user: Vec<u8>,
    /// When it ends, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub ends_ms: u64,
    /// What the person has proved, in their order; never nothing.
    #[prost(message, repeated, tag = "3")]
    pub evidence: Vec<Evidence>,
    /// Where they were going: a [continuation](crate::continuation); empty: to their account.
    #[prost(string, tag = "4")]
    pub going: String,
    /// A [`Purpose`].
    #[prost(int32, tag = "5")]
    pub purpose: i32,
    /// The hash of the session that it [began with](super::step_up), and ends with; empty: none.
    #[prost(bytes = "vec", tag = "6")]
    pub session: Vec<u8>,
    /// Whether the person has [opened the link in a mail](super::open_mail).
    #[prost(bool, tag = "7")]
    pub mail_opened: bool,
    /// The session at the institute where the person signed in, if they did.
    #[prost(message, optional, boxed, tag = "8")]
    pub institute: Option<Box<InstituteSession>>,
}

/// What a sign-in is to end with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Any session that the person may have.
    Session,
    /// A session that rests on two factors.
    SecondFactor,
    /// The same, and a factor that the person did not have.
    NewFactor,
}

impl Purpose {
    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::Session => 0,
            Self::SecondFactor => 1,
            Self::NewFactor => 2,
        }
    }
}

impl PendingSignIn {
    /// What it is to end with.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn purpose(&self) -> Result<Purpose, Abort> {
        let all = [Purpose::Session, Purpose::SecondFactor, Purpose::NewFactor];
        all.into_iter().find(|one| one.stored() == self.purpose).ok_or_else(|| Abort::corrupt("pending sign-in"))
    }

    /// How the person has proved who they are so far.
    pub(super) fn methods(&self) -> Result<Vec<Amr>, Abort> {
        self.evidence.iter().map(Evidence::amr).collect()
    }

    /// The person.
    ///
    /// # Errors
    /// When the record holds no id.
    pub fn user(&self) -> Result<UserId, Abort> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| Abort::corrupt("pending sign-in"))
    }
}

/// Pending sign-ins by realm and the hash of their token. One that ended reads as absent, swept or not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PendingSignIns;

impl Table for PendingSignIns {
    type Key = (RealmId, TokenHash);
    type Row = PendingSignIn;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::PENDING_SIGN_INS;
    const NAME: &'static str = "pending sign-ins";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &PendingSignIn) -> Option<Timestamp> {
        Some(Timestamp(row.ends_ms))
    }
}

/// Keeps one under the hash of a fresh token, with the full time for its next step.
pub(crate) fn begin(tx: &mut Tx<'_>, realm: &RealmId, token: TokenHash, row: PendingSignIn) -> Result<(), Abort> {
    let row = PendingSignIn { ends_ms: tx.now().plus_ms(STEP_MS).0, ..row };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<PendingSignIns>((realm.clone(), token), row)?;
    Ok(())
}

/// Replaces a sign-in by one under the next token, in which these were proved as well.
pub(super) fn advance(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (token, next): (&TokenHash, TokenHash),
    mut row: PendingSignIn,
    proved: &[Amr],
) -> Result<(), Abort> {
    row.evidence.extend(proved.iter().map(|amr| Evidence::new(*amr, tx.now())));
    tx.delete::<PendingSignIns>(&(realm.clone(), *token))?;
    begin(tx, realm, next, row)
}
