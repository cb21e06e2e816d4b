//! Memberships as they were before a step, so that it can be taken back. They travel in the fields of "Undo".

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Tx};
use woad_identity::access::{self, Right};
use woad_identity::group::{Span, add_member, remove_member};
use woad_identity::step::{self, Step};
use woad_identity::user::Provenance;
use woad_identity::{Caller, Decided, DomainError, GroupId, RealmId, UserId};

use super::ROOM;

/// Beginning and end of a membership, as [`Span`] has them; `None`: there was none.
type Was = Option<(u64, u64)>;

/// Somebody's memberships, by group.
pub(crate) type Memberships = BTreeMap<GroupId, (u64, u64)>;

/// See the module's documentation.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Before(BTreeMap<(GroupId, Was), Vec<UserId>>);

/// What somebody is in now. Whoever takes a step may see that, also when the step has just ended their power over the group.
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
    /// Notes what a step changed for somebody.
    pub(crate) fn note(&mut self, person: UserId, before: &Memberships, after: &Memberships) {
        let gone = before.iter().filter(|(group, was)| after.get(*group) != Some(*was));
        let new = after.keys().filter(|group| !before.contains_key(*group));
        let changed = gone.map(|(group, was)| (*group, Some(*was))).chain(new.map(|group| (*group, None)));
        for key in changed {
            self.0.entry(key).or_default().push(person);
        }
    }

    /// How many groups it is about.
    pub(super) fn groups(&self) -> usize {
        let mut groups: Vec<GroupId> = self.0.keys().map(|(group, _)| *group).collect();
        groups.dedup();
        groups.len()
    }

    /// As [`parse`](Self::parse) reads it; `None`: it is too long for an address.
    pub(crate) fn text(&self) -> Option<String> {
        let hex = |id: [u8; 16]| format!("{:032x}", u128::from_be_bytes(id));
        let entry = |((group, was), people): (&(GroupId, Was), &Vec<UserId>)| {
            let was = was.map(|(starts, ends)| format!(".{starts}.{ends}")).unwrap_or_default();
            format!("{}{was}:{}", hex(group.0), people.iter().map(|person| hex(person.0)).collect::<String>())
        };
        let text = self.0.iter().map(entry).collect::<Vec<_>>().join(",");
        (text.len() <= ROOM).then_some(text)
    }

    /// Reads what [`text`](Self::text) wrote; `None`: this is none.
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

    /// Everybody whom it is about, with what they were in.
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

/// Makes somebody's memberships what they were.
pub(crate) fn bring_back(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (person, were): (UserId, &[(GroupId, Was)]),
    caller: &Caller,
) -> Decided<(), DomainError> {
    // The highest first: nobody is in a group for longer than in the one above, and whoever leaves that leaves all below.
    let mut all = Vec::with_capacity(were.len());
    for (group, was) in were {
        let seen = access::see(tx, realm, caller, Right::ReadGroups)?;
        let name = seen.full_name(*group)?.unwrap_or_default();
        let parent = seen.group(*group)?.and_then(|group| group.row.parent());
        let parent_end = were.iter().find(|(id, _)| Some(*id) == parent).and_then(|(_, was)| *was).map(|(_, end)| end);
        // An inherited end is inherited again. An end of its own would replace a date that a restore has held.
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
