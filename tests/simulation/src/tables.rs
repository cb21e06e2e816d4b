//! Tables of the simulated workload. They have the same shapes as those of the identity domain.

use prost::Message;
use raft_store_core::{
    BlindWriteTable, Index, IndexId, Marker, MarkerId, RecordSet, SetAccessPath, SetId, Table, TableDescriptor,
    TableId, Timestamp, UniqueIndex,
};

/// A row with two numbers, whose meaning depends on the table, and an expiry time.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Row {
    #[prost(uint64, tag = "1")]
    pub(crate) a: u64,
    #[prost(uint64, tag = "2")]
    pub(crate) b: u64,
    #[prost(uint64, tag = "3")]
    pub(crate) expires_ms: u64,
}

pub(crate) fn row(a: u64, b: u64) -> Row {
    Row { a, b, expires_ms: 0 }
}

macro_rules! simple_tables {
    ($($(#[$doc:meta])* $name:ident = $id:literal;)+) => {$(
        $(#[$doc])*
        pub(crate) struct $name;
        impl Table for $name {
            type Key = u64;
            type Row = Row;
            type Indexes = ();
            type Sets = ();
            const ID: TableId = TableId($id);
            const NAME: &'static str = stringify!($name);
        }
    )+};
}

simple_tables! {
    /// Single-use codes: each is read and deleted in one transaction.
    Codes = 201;
    /// Families of secrets that are rotated like refresh tokens. `a`: the valid secret; `b`: 1 once the family is
    /// revoked.
    Families = 202;
    /// Counters. `a`: the count.
    Counters = 203;
    /// Slots: inserting a row acquires the slot and deleting it releases the slot. `a`: the operation that acquired it.
    Slots = 204;
    /// Registers, which are written without being read. `a`: the operation that wrote it.
    Registers = 205;
    /// OAuth clients. `a`: whether the client is active.
    Clients = 206;
    /// Receipts, one for each committed transaction. `a`: its result; `b`: the time at which it was evaluated.
    Receipts = 207;
}

impl BlindWriteTable for Registers {}
impl BlindWriteTable for Receipts {}

/// Leases, held until they expire. `a`: the operation that acquired it.
pub(crate) struct Leases;
impl Table for Leases {
    type Key = u64;
    type Row = Row;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(208);
    const NAME: &'static str = "Leases";
    fn expires(row: &Row) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Group members, keyed by group and member number. A group has at most [`MAX_GROUP_MEMBERS`] members.
pub(crate) struct Members;
/// The maximum number of members in a group.
pub(crate) const MAX_GROUP_MEMBERS: usize = 3;
impl Table for Members {
    type Key = (u64, u64);
    type Row = Row;
    type Indexes = ();
    type Sets = (MembersByGroup,);
    const ID: TableId = TableId(209);
    const NAME: &'static str = "Members";
}

/// The set of a group's members.
pub(crate) struct MembersByGroup;
impl RecordSet for MembersByGroup {
    type Table = Members;
    type Prefix = u64;
    const ID: SetId = SetId(209);
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((group, _): &(u64, u64), _: &Row) -> Vec<u64> {
        vec![*group]
    }
}

/// Users. `a`: the name, which is unique.
pub(crate) struct Users;
impl Table for Users {
    type Key = u64;
    type Row = Row;
    type Indexes = (UsersByName,);
    type Sets = ();
    const ID: TableId = TableId(210);
    const NAME: &'static str = "Users";
}

/// The unique index of users by name.
pub(crate) struct UsersByName;
impl Index for UsersByName {
    type Table = Users;
    type Key = u64;
    const ID: IndexId = IndexId(210);
    const NAME: &'static str = "name";
    const UNIQUE: bool = true;
    fn keys(_: &u64, row: &Row) -> Vec<u64> {
        vec![row.a]
    }
}
impl UniqueIndex for UsersByName {}

/// A per-client revocation marker: tokens issued to the client before it are revoked.
pub(crate) struct NotBefore;
impl Marker for NotBefore {
    type Key = u64;
    const ID: MarkerId = MarkerId(201);
}

/// Returns the declarations of all workload tables.
pub(crate) fn tables() -> Vec<TableDescriptor> {
    vec![
        TableDescriptor::for_table::<Codes>(),
        TableDescriptor::for_table::<Families>(),
        TableDescriptor::for_table::<Counters>(),
        TableDescriptor::for_table::<Slots>(),
        TableDescriptor::for_table::<Registers>(),
        TableDescriptor::for_table::<Clients>(),
        TableDescriptor::for_table::<Receipts>(),
        TableDescriptor::for_table::<Leases>(),
        TableDescriptor::for_table::<Members>(),
        TableDescriptor::for_table::<Users>(),
    ]
}
