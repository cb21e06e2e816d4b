//! Counts what an access review would revoke at its end: the unanswered items, and the users who would lose access.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, StoredRecord, View};
use woad_enrolment::account_expiry::ExpiryTally;
use woad_identity::users::access_review::ReviewItems;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::{GroupId, RealmId, RecordKey, UserId, unchecked};

/// A count in progress. It processes all items in key order, and then reads the members of the groups among them.
#[derive(Clone, Debug, Default)]
pub(super) struct UnansweredCount {
    pub(super) items: ExpiryTally,
    /// The users who have items of their own, and how many of them have an unanswered one.
    holders: ExpiryTally,
    last_holder: Option<UserId>,
    /// The groups with an unanswered item whose members are still to be read.
    groups: BTreeSet<GroupId>,
    /// The last member that was read from the first of these groups.
    last_member: Option<UserId>,
    group_member_count: usize,
    users: BTreeSet<UserId>,
}

impl UnansweredCount {
    pub(super) fn add(&mut self, item: &StoredRecord<ReviewItems>) {
        let is_unanswered = item.row.decision.is_empty();
        self.items.merge(ExpiryTally { total: 1, affected: usize::from(is_unanswered) });
        match item.key.2 {
            RoleHolder::User(user) => self.holders.merge(ExpiryTally {
                total: usize::from(self.last_holder.replace(user) != Some(user)),
                affected: usize::from(is_unanswered && self.users.insert(user)),
            }),
            RoleHolder::Group(group) => self.groups.extend(is_unanswered.then_some(group)),
        }
    }

    /// Reads up to `limit` more members of one group. Returns whether the count is complete.
    pub(super) fn read_members(&mut self, view: &View<'_>, realm: &RealmId, limit: usize) -> Result<bool, AbortError> {
        let Some(group) = self.groups.first() else { return Ok(true) };
        let page = unchecked::group::list_members(view, realm, *group, self.last_member, limit)?;
        self.group_member_count += page.len();
        self.users.extend(page.iter().map(RecordKey::user_id));
        self.last_member = page.last().filter(|_| page.len() == limit).map(RecordKey::user_id);
        if self.last_member.is_none() {
            self.groups.pop_first();
        }
        Ok(self.groups.is_empty())
    }

    /// Returns the number of users who would lose a role or a membership.
    pub(super) fn affected_users(&self) -> usize {
        self.users.len()
    }

    /// Returns whether the revocations need an administrator's approval.
    pub(super) const fn is_too_many(&self) -> bool {
        let members = ExpiryTally { total: self.group_member_count, affected: self.group_member_count };
        self.items.needs_approval() || self.holders.needs_approval() || members.needs_approval()
    }
}

#[cfg(test)]
mod tests {
    use woad_identity::users::access_review::ReviewItem;

    use super::*;
    use crate::testing::vo;

    #[test]
    fn few_unanswered_items_are_too_many_if_they_affect_many_users() {
        for (users, is_too_many) in [(10, false), (11, true)] {
            let mut count = UnansweredCount::default();
            for (user, role) in (0..users).flat_map(|user| (0..30).map(move |role| (user, role))) {
                let key = (vo(), 1, RoleHolder::User(UserId([user; 16])), role.to_string());
                let decision = if role == 0 { "" } else { "confirmed" }.to_owned();
                count.add(&StoredRecord::<ReviewItems>::uncommitted(
                    key,
                    ReviewItem { decision, ..ReviewItem::default() },
                ));
            }
            assert!(!count.items.needs_approval());
            assert_eq!((count.affected_users(), count.is_too_many()), (usize::from(users), is_too_many));
        }
    }
}
