//! Selects a group's members in the list of users. The result is cached, so that paging through a large group reads its
//! memberships once.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;
use raft_store_core::{AbortError, Revision, Timestamp, View};

use super::RealmLists;
use super::slots::RowSelection;
use crate::access::ReadAccess;
use crate::ids::GroupId;
use crate::users::group::MembersOfGroup;

/// The maximum number of cached groups per realm. Each takes 125 KB for 10⁶ users.
const MAX_ENTRIES: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct CacheKey {
    group: GroupId,
    /// The revision at which the group's memberships last changed.
    epoch: Option<Revision>,
    slot_version: u64,
}

#[derive(Debug)]
struct CacheEntry {
    key: CacheKey,
    /// When the first membership expires, in ms. That changes the epoch only when the record is swept.
    valid_until_ms: u64,
    members: Arc<RowSelection>,
}

/// The members of the most recently loaded groups. All versions of a list share the cache.
#[derive(Debug, Default)]
pub(super) struct MemberCache(Mutex<VecDeque<CacheEntry>>);

impl MemberCache {
    fn get(&self, key: CacheKey, now: Timestamp) -> Option<Arc<RowSelection>> {
        let entries = self.0.lock();
        let entry = entries.iter().find(|entry| entry.key == key && now.0 < entry.valid_until_ms)?;
        Some(Arc::clone(&entry.members))
    }

    fn put(&self, new: CacheEntry) {
        let mut entries = self.0.lock();
        entries.retain(|entry| entry.key.group != new.key.group);
        if entries.len() == MAX_ENTRIES {
            entries.pop_front();
        }
        entries.push_back(new);
    }
}

impl RealmLists {
    /// Selects the members of an existing group, including those whose membership has not started. `access` must read
    /// the view that the lists were synced with.
    ///
    /// # Errors
    /// When storage fails.
    pub fn select_members(
        &self,
        access: ReadAccess<'_, View<'_>>,
        group: GroupId,
    ) -> Result<Arc<RowSelection>, AbortError> {
        let Some(view) = access.unfiltered() else {
            let visible = access.members(group, None, usize::MAX)?;
            return Ok(Arc::new(self.users.select_ids(visible.iter().map(|member| &member.key.1.0))));
        };
        let prefix = (access.realm().clone(), group);
        let epoch = view.epoch::<MembersOfGroup>(&prefix)?;
        let key = CacheKey { group, epoch, slot_version: self.users.slot_version() };
        if let Some(members) = self.users.member_cache.get(key, view.now()) {
            return Ok(members);
        }
        let memberships = view.all::<MembersOfGroup>(&prefix)?;
        let expiries = memberships.iter().map(|member| member.row.expires_ms).filter(|expires_ms| *expires_ms != 0);
        let valid_until_ms = expiries.min().unwrap_or(u64::MAX);
        // The list has no row for a user who is being deleted.
        let members = Arc::new(self.users.select_ids(memberships.iter().map(|member| &member.key.1.0)));
        self.users.member_cache.put(CacheEntry { key, valid_until_ms, members: Arc::clone(&members) });
        Ok(members)
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::TxDecision;
    use raft_store_core::memory::MemoryStore;

    use super::*;
    use crate::ids::UserId;
    use crate::listing::ListCache;
    use crate::testing::{START, vo};
    use crate::users::group::{Membership, Memberships};
    use crate::users::user::{User, UserStatus, Users};

    const GROUP: GroupId = GroupId([9; 16]);

    fn put_user(store: &MemoryStore, number: u8, status: UserStatus) {
        let row = User { user_name: format!("u{number}"), status: status.to_stored(), ..User::default() };
        let key = (vo(), UserId([number; 16]));
        store.run(|tx| tx.put::<Users>(key.clone(), row.clone()).map(TxDecision::Commit)).unwrap().unwrap();
    }

    fn join(store: &MemoryStore, number: u8, expires_ms: u64) {
        let row = Membership { expires_ms, ..Membership::default() };
        let key = (vo(), UserId([number; 16]), GROUP);
        store.run(|tx| tx.put::<Memberships>(key.clone(), row.clone()).map(TxDecision::Commit)).unwrap().unwrap();
    }

    #[test]
    fn memberships_are_read_again_only_when_the_members_may_have_changed() {
        let store = MemoryStore::new(START, crate::tables());
        for number in 1..=5 {
            put_user(&store, number, UserStatus::Active);
        }
        for (number, expires_ms) in [(1, 0), (2, START.0 + 1000), (3, 0)] {
            join(&store, number, expires_ms);
        }
        let mut cache = ListCache::default();
        // Returns the members, and whether anything but the epoch was read.
        let mut list_members = || {
            while !store.with_view(|view| cache.sync(view, 100)).unwrap() {}
            let realm = vo();
            let listed = store.with_view(|view| {
                let access = ReadAccess::new(view, &realm);
                let lists = cache.for_realm(access);
                let before = store.pairs_read();
                let members = lists.select_members(access, GROUP)?;
                let page = lists.search_selected_users(&members, "", 0..10);
                Ok((page.ids.iter().map(|id| id[0]).collect::<Vec<u8>>(), store.pairs_read() - before > 1))
            });
            listed.unwrap()
        };
        assert_eq!(list_members(), (vec![1, 2, 3], true));
        assert_eq!(list_members(), (vec![1, 2, 3], false));
        store.set_now(START.plus_ms(1000));
        assert_eq!(list_members().0, [1, 3], "a membership has expired");
        join(&store, 4, 0);
        assert_eq!(list_members().0, [1, 3, 4]);
        put_user(&store, 1, UserStatus::Deleting);
        assert_eq!(list_members().0, [3, 4]);
        put_user(&store, 6, UserStatus::Active);
        assert_eq!(list_members().0, [3, 4], "the new user has the slot of the deleted member");
    }
}
