//! Named access to the parts of a record's key, which is a tuple that starts with the realm.

use raft_store_core::{StoredRecord, Table};

use crate::ids::{ClientId, GroupId, RealmId, SourceId, UserId};

/// Reads the parts of a record's key by name instead of by position. Each method exists only if the key has that part.
pub trait RecordKey {
    /// The key of the record's table.
    type Key;

    /// Returns the whole key.
    fn whole_key(&self) -> &Self::Key;

    /// Returns the record's own ID, such as the ID of a user, a group or an invitation.
    fn id(&self) -> <Self::Key as PairKey>::Id
    where
        Self::Key: PairKey,
    {
        self.whole_key().id()
    }

    /// Returns the realm that the record belongs to.
    fn realm_id(&self) -> &RealmId
    where
        Self::Key: KeyPart<RealmId>,
    {
        self.whole_key().part()
    }

    /// Returns the user that the record is about.
    fn user_id(&self) -> UserId
    where
        Self::Key: KeyPart<UserId>,
    {
        *self.whole_key().part()
    }

    /// Returns the group that the record is about.
    fn group_id(&self) -> GroupId
    where
        Self::Key: KeyPart<GroupId>,
    {
        *self.whole_key().part()
    }

    /// Returns the client that the record is about.
    fn client_id(&self) -> &ClientId
    where
        Self::Key: KeyPart<ClientId>,
    {
        self.whole_key().part()
    }

    /// Returns the identity source that the record is about.
    fn source_id(&self) -> &SourceId
    where
        Self::Key: KeyPart<SourceId>,
    {
        self.whole_key().part()
    }
}

impl<T: Table> RecordKey for StoredRecord<T> {
    type Key = T::Key;

    fn whole_key(&self) -> &T::Key {
        &self.key
    }
}

/// A key that consists of a realm and one ID.
pub trait PairKey {
    /// The type of the ID.
    type Id;

    /// Returns the part after the realm.
    fn id(&self) -> Self::Id;
}

impl<Id: Copy> PairKey for (RealmId, Id) {
    type Id = Id;

    fn id(&self) -> Id {
        self.1
    }
}

/// A key that has exactly one part of the type `Part`.
pub trait KeyPart<Part> {
    /// Returns that part.
    fn part(&self) -> &Part;
}

impl<A> KeyPart<RealmId> for (RealmId, A) {
    fn part(&self) -> &RealmId {
        &self.0
    }
}

impl<A, B> KeyPart<RealmId> for (RealmId, A, B) {
    fn part(&self) -> &RealmId {
        &self.0
    }
}

/// Implements [`KeyPart`] for each key, with the position and type of each part.
macro_rules! key_parts {
    ($($key:ty { $($position:tt: $part:ty),+ })+) => {
        $($(impl KeyPart<$part> for $key {
            fn part(&self) -> &$part {
                &self.$position
            }
        })+)+
    };
}

key_parts! {
    (RealmId, UserId) { 1: UserId }
    (RealmId, GroupId) { 1: GroupId }
    (RealmId, ClientId) { 1: ClientId }
    (RealmId, SourceId) { 1: SourceId }
    (RealmId, UserId, GroupId) { 1: UserId, 2: GroupId }
    (RealmId, GroupId, UserId) { 1: GroupId, 2: UserId }
    (RealmId, UserId, ClientId) { 1: UserId, 2: ClientId }
    (RealmId, ClientId, UserId) { 1: ClientId, 2: UserId }
    (RealmId, ClientId, u64) { 1: ClientId }
    (RealmId, String, UserId) { 2: UserId }
    (RealmId, [u8; 32], UserId) { 2: UserId }
}
