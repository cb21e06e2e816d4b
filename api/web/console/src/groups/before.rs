//! Records memberships as they were before an action, so that it can be undone. The data travels in the fields of the
//! "Undo" button.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Tx};
use woad_identity::access::{self, Right};
use woad_identity::group::{Span, add_member, remove_member};
use woad_identity::step::{self, Step};
use woad_identity::user::Provenance;
use woad_identity::{Caller, Decided, DomainError, GroupId, RealmId, UserId};

use super::ROOM;

/// The start and end of a membership, as in [`Span`]; `None` if there was no membership.
type Was = Option<(u64, u64)>;

/// The start and end of each of a user's memberships, by group.
pub(crate) type Memberships = BTreeMap<GroupId, (u64, u64)>;

/// The previous state of the memberships that an action changed.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Before(BTreeMap<(GroupId, Was), Vec<UserId>>);

/// Loads a user's current memberships. The caller of an action may read them even if that action has just ended the
/// caller's permission on the group.
pub(crate) fn memberships(
    read: &impl Read,
    realm: &RealmId,
    person: UserId,
    caller: &Caller,
) -> Result<Memberships, Abort> {
    let all = access::see(read, realm, caller, Right::ReadGroupsOf(person))?.memberships_of(person)?;
    Ok(all.into_iter().map(|one| (one.key.2, (one.row.starts_ms, one.row.ends_ms))).collect())
}

impl Before {
    /// Records the changes that an action made for one user.
    pub(crate) fn note(&mut self, person: UserId, before: &Memberships, after: &Memberships) {
        let gone = before.iter().filter(|(group, was)| after.get(*group) != Some(*was));
        let new = after.keys().filter(|group| !before.contains_key(*group));
        let changed = gone.map(|(group, was)| (*group, Some(*was))).chain(new.map(|group| (*group, None)));
        for key in changed {
            self.0.entry(key).or_default().push(person);
        }
    }

    /// Returns the number of groups affected.
    pub(super) fn groups(&self) -> usize {
        let mut groups: Vec<GroupId> = self.0.keys().map(|(group, _)| *group).collect();
        groups.dedup();
        groups.len()
    }

    /// Encodes the data for [`parse`](Self::parse). Returns `None` if it is too long for a URL.
    pub(crate) fn text(&self) -> Option<String> {
        let hex = |id: [u8; 16]| format!("{:032x}", u128::from_be_bytes(id));
        let entry = |((group, was), people): (&(GroupId, Was), &Vec<UserId>)| {
            let was = was.map(|(starts, ends)| format!(".{starts}.{ends}")).unwrap_or_default();
            format!("{}{was}:{}", hex(group.0), people.iter().map(|person| hex(person.0)).collect::<String>())
        };
        let text = self.0.iter().map(entry).collect::<Vec<_>>().join(",");
        (text.len() <= ROOM).then_some(text)
    }

    /// Parses the output of [`text`](Self::text). Returns `None` if it is malformed.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let id = |hex: &str| Some(u128::from_str_radix(hex, 16).ok()?.to_be_bytes());
        let mut all = BTreeMap::new();
        for entry in text.split(',') {
            let (head, people) = entry.split_once(':')?;
            let (group, was) = match head.split('.').collect::<Vec<_>>().as_slice() {
                [group] => (id(group)?, None),
                [group, starts, ends] => (id(group)?, Some((starts.parse().ok()?, ends.parse().ok()?))),
                _ => return None,
            };
            let mut ids = Vec::new();
            for person in people.as_bytes().chunks(32) {
                ids.push(UserId(id(std::str::from_utf8(person).ok()?)?));
            }
            all.insert((GroupId(group), was), ids);
        }
        Some(Self(all))
    }

    /// Returns each affected user with their previous memberships.
    pub(crate) fn people(&self) -> BTreeMap<UserId, Vec<(GroupId, Was)>> {
        let mut all: BTreeMap<UserId, Vec<(GroupId, Was)>> = BTreeMap::new();
        for (was, people) in &self.0 {
            for person in people {
                all.entry(*person).or_default().push(*was);
            }
        }
        all
    }
}

/// Restores a user's memberships to their previous state.
pub(crate) fn bring_back(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (person, were): (UserId, &[(GroupId, Was)]),
    caller: &Caller,
) -> Decided<(), DomainError> {
    // Parents first: a membership cannot outlast the one in the parent group, and leaving a group also removes the user
    // from its subgroups.
    let mut all = Vec::with_capacity(were.len());
    for (group, was) in were {
        let seen = access::see(tx, realm, caller, Right::ReadGroups)?;
        let name = seen.full_name(*group)?.unwrap_or_default();
        let parent = seen.group(*group)?.and_then(|group| group.row.parent());
        let parent_end = were.iter().find(|(id, _)| Some(*id) == parent).and_then(|(_, was)| *was).map(|(_, end)| end);
        // An inherited expiry is inherited again. An explicit one would replace a date that was put on hold after a
        // restore.
        let was = was.map(|(starts_ms, ends_ms)| (starts_ms, if parent_end == Some(ends_ms) { 0 } else { ends_ms }));
        all.push((name.matches('/').count(), *group, was));
    }
    all.sort_unstable();
    step::all(tx, |tx| {
        for (_, group, was) in all {
            match was {
                None => remove_member(tx, realm, person, group, caller).step()?,
                Some((starts_ms, ends_ms)) => {
                    let span = Some(Span { starts_ms, ends_ms });
                    add_member(tx, realm, person, group, span, Provenance::Administrator, caller).step()?;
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
    fn what_was_noted_is_read_again() {
        let (group, below) = (GroupId([1; 16]), GroupId([0xff; 16]));
        let was = Memberships::from([(group, (0, 5)), (below, (0, 0))]);
        let mut before = Before::default();
        before.note(UserId([2; 16]), &was, &Memberships::from([(below, (0, 0))]));
        before.note(UserId([3; 16]), &Memberships::new(), &was);
        assert_eq!(before.groups(), 2);
        assert_eq!(Before::parse(&before.text().unwrap()), Some(before));
        for bad in ["", "x", "1:zz", "1.2:3", ":", "1.2.x:3"] {
            assert_eq!(Before::parse(bad), None, "{bad}");
        }
    }
}
