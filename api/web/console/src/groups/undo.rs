//! Records memberships as they were before an action, so that it can be undone. The data travels in the fields of the
//! "Undo" button.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, Tx};
use woad_identity::access::{self, Permission};
use woad_identity::transaction_step::{self, TransactionStep};
use woad_identity::users::group::{MembershipPeriod, add_member, remove_member};
use woad_identity::users::user::Provenance;
use woad_identity::{Caller, DomainError, GroupId, RealmId, RecordKey as _, TxResult, UserId};

use super::MAX_OUTCOME_BYTES;

/// The start and end of a membership, as in [`MembershipPeriod`]; `None` if there was no membership.
type PreviousPeriod = Option<(u64, u64)>;

/// The start and end of each of a user's memberships, by group.
pub(crate) type MembershipPeriods = BTreeMap<GroupId, (u64, u64)>;

/// The previous state of the memberships that an action changed.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct MembershipUndo(BTreeMap<(GroupId, PreviousPeriod), Vec<UserId>>);

/// Loads a user's current memberships. The caller of an action may read them even if that action has just ended the
/// caller's permission on the group.
pub(crate) fn load_memberships(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    caller: &Caller,
) -> Result<MembershipPeriods, AbortError> {
    let memberships =
        access::authorize_read(read, realm, caller, Permission::ReadUserGroups(user))?.user_memberships(user)?;
    Ok(memberships
        .into_iter()
        .map(|membership| (membership.group_id(), (membership.row.starts_ms, membership.row.expires_ms)))
        .collect())
}

impl MembershipUndo {
    /// Records the changes that an action made for one user.
    pub(crate) fn record(&mut self, user: UserId, before: &MembershipPeriods, after: &MembershipPeriods) {
        let altered = before.iter().filter(|(group, previous)| after.get(*group) != Some(*previous));
        let new = after.keys().filter(|group| !before.contains_key(*group));
        let changed = altered.map(|(group, previous)| (*group, Some(*previous))).chain(new.map(|group| (*group, None)));
        for key in changed {
            self.0.entry(key).or_default().push(user);
        }
    }

    /// Returns the number of groups affected.
    pub(super) fn group_count(&self) -> usize {
        let mut groups: Vec<GroupId> = self.0.keys().map(|(group, _)| *group).collect();
        groups.dedup();
        groups.len()
    }

    /// Encodes the data for [`parse`](Self::parse). Returns `None` if it is too long for a URL.
    pub(crate) fn encode(&self) -> Option<String> {
        let to_hex = |id: [u8; 16]| format!("{:032x}", u128::from_be_bytes(id));
        let format_entry = |((group, previous), users): (&(GroupId, PreviousPeriod), &Vec<UserId>)| {
            let previous = previous.map_or_default(|(starts, ends)| format!(".{starts}.{ends}"));
            format!("{}{previous}:{}", to_hex(group.0), users.iter().map(|user| to_hex(user.0)).collect::<String>())
        };
        let text = self.0.iter().map(format_entry).collect::<Vec<_>>().join(",");
        (text.len() <= MAX_OUTCOME_BYTES).then_some(text)
    }

    /// Parses the output of [`encode`](Self::encode). Returns `None` if it is malformed.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let parse_id = |hex: &str| Some(u128::from_str_radix(hex, 16).ok()?.to_be_bytes());
        let mut entries = BTreeMap::new();
        for entry in text.split(',') {
            let (head, users) = entry.split_once(':')?;
            let (group, previous) = match head.split('.').collect::<Vec<_>>().as_slice() {
                [group] => (parse_id(group)?, None),
                [group, starts, ends] => (parse_id(group)?, Some((starts.parse().ok()?, ends.parse().ok()?))),
                _ => return None,
            };
            let mut ids = Vec::new();
            for user in users.as_bytes().chunks(32) {
                ids.push(UserId(parse_id(std::str::from_utf8(user).ok()?)?));
            }
            entries.insert((GroupId(group), previous), ids);
        }
        Some(Self(entries))
    }

    /// Returns each affected user with their previous memberships.
    pub(crate) fn by_user(&self) -> BTreeMap<UserId, Vec<(GroupId, PreviousPeriod)>> {
        let mut by_user: BTreeMap<UserId, Vec<(GroupId, PreviousPeriod)>> = BTreeMap::new();
        for (previous, users) in &self.0 {
            for user in users {
                by_user.entry(*user).or_default().push(*previous);
            }
        }
        by_user
    }
}

/// Restores a user's memberships to their previous state.
pub(crate) fn restore_memberships(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    previous_periods: &[(GroupId, PreviousPeriod)],
    caller: &Caller,
) -> TxResult<(), DomainError> {
    // Parents first: a membership cannot outlast the one in the parent group, and leaving a group also removes the user
    // from its subgroups.
    let mut changes = Vec::with_capacity(previous_periods.len());
    for (group, previous) in previous_periods {
        let reader = access::authorize_read(tx, realm, caller, Permission::ReadGroups)?;
        let name = reader.full_name(*group)?.unwrap_or_default();
        let parent = reader.group(*group)?.and_then(|group| group.row.parent());
        let parent_end = previous_periods
            .iter()
            .find(|(id, _)| Some(*id) == parent)
            .and_then(|(_, previous)| *previous)
            .map(|(_, end)| end);
        // An inherited expiry is inherited again. An explicit one would replace a date that was put on hold after a
        // restore.
        let previous = previous
            .map(|(starts_ms, expires_ms)| (starts_ms, if parent_end == Some(expires_ms) { 0 } else { expires_ms }));
        changes.push((name.matches('/').count(), *group, previous));
    }
    changes.sort_unstable();
    transaction_step::run_all(tx, |tx| {
        for (_, group, previous) in changes {
            match previous {
                None => remove_member(tx, realm, user, group, caller).into_result()?,
                Some((starts_ms, expires_ms)) => {
                    let period = Some(MembershipPeriod { starts_ms, expires_ms });
                    add_member(tx, realm, user, group, period, Provenance::Administrator, caller).into_result()?;
                }
            }
        }
        Ok(())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoded_undo_data_round_trips() {
        let group = GroupId([1; 16]);
        let subgroup = GroupId([0xff; 16]);
        let previous = MembershipPeriods::from([(group, (0, 5)), (subgroup, (0, 0))]);
        let mut before = MembershipUndo::default();
        before.record(UserId([2; 16]), &previous, &MembershipPeriods::from([(subgroup, (0, 0))]));
        before.record(UserId([3; 16]), &MembershipPeriods::new(), &previous);
        assert_eq!(before.group_count(), 2);
        assert_eq!(MembershipUndo::parse(&before.encode().unwrap()), Some(before));
        for bad in ["", "x", "1:zz", "1.2:3", ":", "1.2.x:3"] {
            assert_eq!(MembershipUndo::parse(bad), None, "{bad}");
        }
    }
}
