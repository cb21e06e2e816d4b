//! The groups of an identity source, and its users' memberships in them.
//!
//! A source's groups are created below one group of the realm. A source never gets a group that it did not create,
//! unless an administrator has mapped one of its group names to it. Otherwise anyone who can name a group at the source
//! could obtain any role in Woad.

use std::collections::BTreeSet;

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{Abort, Read as _, Tx};
use woad_identity::domain::group as lookup;
use woad_identity::domain::references::resolve_group;
use woad_identity::group::{self, GroupByName, NewGroup, ROOT};
use woad_identity::references::parse_group_mapping;
use woad_identity::text::fold;
use woad_identity::user::Provenance;
use woad_identity::{Caller, GroupId, RealmId, UserId};
use woad_settings::idm;

use crate::source::Source;

/// The maximum number of groups that a user joins or leaves in one transaction.
const STEP: usize = 40;

/// The location of an identity source's group in the realm.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GroupPath {
    /// A path of names below the source's parent group. The group is created if it does not exist.
    Own(Vec<String>),
    /// An existing group of the realm, by ID or full name.
    Existing(String),
}

/// A group that has been found or created, with its ancestors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Placed {
    id: GroupId,
    above: Vec<GroupId>,
    /// Whether the group was just created.
    pub is_new: bool,
}

impl Placed {
    fn existing(tx: &Tx<'_>, realm: &RealmId, id: GroupId) -> Result<Option<Self>, Abort> {
        let above = lookup::chain(tx, realm, id)?.map(|chain| chain.iter().skip(1).map(|group| group.key.1).collect());
        Ok(above.map(|above| Self { id, above, is_new: false }))
    }
}

/// Returns the groups that a user keeps because a name that `group_map` assigns to them cannot be resolved. That name
/// may be the former name of any group that the source assigned before (`named`), except a group that the source owns
/// or that another line maps.
pub(crate) fn retained(
    tx: &Tx<'_>,
    source: &Source,
    paths: &[GroupPath],
    named: &[Vec<u8>],
) -> Result<Vec<Placed>, Abort> {
    let (view, realm, mut has_unresolved) = (tx.unguarded(), &source.realm, false);
    for path in paths {
        has_unresolved |= matches!(path, GroupPath::Existing(name) if resolve_group(view, realm, name)?.is_none());
    }
    let mut kept = Vec::new();
    if has_unresolved {
        let mappings = source.text(idm::GROUP_MAP).lines().filter_map(parse_group_mapping);
        let mapped: Vec<_> = mappings.map(|(_, ours)| resolve_group(view, realm, ours)).collect::<Result<_, _>>()?;
        for id in named.iter().filter_map(|id| id.as_slice().try_into().ok()).map(GroupId) {
            let is_own = lookup::get(view, realm, id)?.is_some_and(|group| group.row.manager == source.id.as_str());
            if !is_own && !mapped.contains(&Some(id)) {
                kept.extend(Placed::existing(tx, realm, id)?);
            }
        }
    }
    Ok(kept)
}

/// Finds a group, or creates it and its ancestors. `seed` is fresh randomness for their IDs.
///
/// # Errors
/// Inner: a message that explains why the group is unavailable. Outer: when storage fails.
pub fn place(
    tx: &mut Tx<'_>,
    source: &Source,
    path: &GroupPath,
    seed: &[u8; 16],
    caller: &Caller,
) -> Result<Result<Placed, String>, Abort> {
    let own = match path {
        GroupPath::Own(leaves) => leaves,
        GroupPath::Existing(name) => {
            let found = resolve_group(tx, &source.realm, name)?.map(|id| Placed::existing(tx, &source.realm, id));
            return Ok(found
                .transpose()?
                .flatten()
                .ok_or_else(|| format!("group_map refers to the group {name}, which does not exist")));
        }
    };
    let parent = source.text(idm::GROUP_PARENT);
    let bound = GroupId::parse(parent).map_or(Ok(None), |id| lookup::full_name(tx, &source.realm, id))?;
    let parents =
        bound.as_deref().unwrap_or(parent).split('/').filter(|leaf| !leaf.is_empty()).map(|leaf| (leaf, false));
    let (mut placed, mut full_name) = (Placed { id: ROOT, above: Vec::new(), is_new: false }, String::new());
    for (leaf, is_own) in parents.chain(own.iter().map(|leaf| (leaf.as_str(), true))) {
        let parent = Some(placed.id).filter(|id| *id != ROOT);
        placed.above.extend(parent);
        full_name = if full_name.is_empty() { leaf.to_owned() } else { format!("{full_name}/{leaf}") };
        let found = tx.find::<GroupByName>(&(source.realm.clone(), placed.id, fold::group_name(leaf)))?;
        (placed.id, placed.is_new) = match found {
            Some(there) if is_own && there.row.manager != source.id.as_str() => {
                return Ok(Err(format!(
                    "the group {full_name} exists and does not belong to this identity source: add it to \
                     group_map to use it"
                )));
            }
            Some(there) => (there.key.1, false),
            None => {
                let (id, manager) = (fresh_id(seed, &full_name), is_own.then(|| source.id.clone()));
                let new = NewGroup { id, name: leaf.to_owned(), parent, manager, ..NewGroup::default() };
                if let Err(refused) = group::create(tx, &source.realm, &new, &source.acting(caller))?.into_inner() {
                    return Ok(Err(format!("the group {full_name} cannot be created: {refused}")));
                }
                (id, true)
            }
        };
    }
    Ok(Ok(placed))
}

/// Finds or creates the parent of the source's groups. Returns `None` if they are top-level groups.
pub(crate) fn parent(
    tx: &mut Tx<'_>,
    source: &Source,
    seed: &[u8; 16],
    caller: &Caller,
) -> Result<Result<Option<GroupId>, String>, Abort> {
    let placed = place(tx, source, &GroupPath::Own(Vec::new()), seed, caller)?;
    Ok(placed.map(|placed| Some(placed.id).filter(|id| *id != ROOT)))
}

fn fresh_id(seed: &[u8; 16], full_name: &str) -> GroupId {
    let mut random = [0; 16];
    let hash = digest(&SHA256, &[seed, full_name.as_bytes()].concat());
    random.iter_mut().zip(hash.as_ref()).for_each(|(to, from)| *to = *from);
    GroupId::from_random(random)
}

/// Adds a new user to the source's default groups. The realm, not the source, controls these memberships afterwards.
pub(crate) fn join_defaults(tx: &mut Tx<'_>, source: &Source, user: UserId, by: &Caller) -> Result<(), Abort> {
    if let Some(organisation) = woad_identity::organisation::by_manager(tx, &source.realm, &source.id)? {
        let _ = group::add_member(tx, &source.realm, user, organisation.key.1, None, Provenance::Provisioning, by)?;
    }
    for name in source.text(idm::DEFAULT_GROUPS).lines() {
        if let Some(group) = resolve_group(tx, &source.realm, name)? {
            let _ = group::add_member(tx, &source.realm, user, group, None, Provenance::Provisioning, by)?;
        }
    }
    Ok(())
}

/// The result of [`follow`].
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Followed {
    pub(crate) changed: bool,
    pub(crate) more: bool,
}

/// Adds the memberships that the identity source lists for a user, and removes those that it granted earlier and no
/// longer lists. `named` holds the groups that it listed before. Locally created memberships are kept, except in
/// subgroups of a group that the source removes.
pub(crate) fn follow(
    tx: &mut Tx<'_>,
    (realm, user): (&RealmId, UserId),
    placed: &[Placed],
    named: &mut Vec<Vec<u8>>,
    notes: &mut Vec<String>,
    by: &Caller,
) -> Result<Followed, Abort> {
    let wanted: BTreeSet<GroupId> =
        placed.iter().flat_map(|group| group.above.iter().chain([&group.id])).copied().collect();
    let held = lookup::memberships_of(tx, realm, user)?;
    let (theirs, local): (Vec<_>, Vec<_>) =
        held.iter().partition(|one| one.row.provenance == Provenance::Upstream.stored());
    let unwanted = theirs.iter().map(|one| one.key.2).filter(|id| !wanted.contains(id));
    let (mut gone, around): (Vec<GroupId>, Vec<GroupId>) = unwanted.partition(|id| named.contains(&id.0.to_vec()));
    if !around.is_empty() {
        // The user joined these groups only because they are ancestors of another group. A local membership may still
        // need them.
        let mut needed = BTreeSet::new();
        for one in local {
            let chain: Vec<GroupId> =
                lookup::chain(tx, realm, one.key.2)?.iter().flatten().map(|it| it.key.1).collect();
            if !chain.iter().any(|id| gone.contains(id)) {
                needed.extend(chain);
            }
        }
        gone.extend(around.into_iter().filter(|id| !needed.contains(id)));
    }
    let has = |id: GroupId| held.iter().any(|one| one.key.2 == id);
    let mut steps = 0;
    for id in gone.iter().take(STEP) {
        let _ = group::remove_member(tx, realm, user, *id, by)?;
        steps += 1;
    }
    for one in placed.iter().filter(|one| !has(one.id)) {
        if steps == STEP {
            break;
        }
        match group::add_member(tx, realm, user, one.id, None, Provenance::Upstream, by)?.into_inner() {
            Ok(_) => steps += 1,
            Err(refused) => {
                notes.push(format!("the user could not be added to a group: {refused}"));
                if refused == group::MemberError::TooMany {
                    break;
                }
            }
        }
    }
    let more = steps == STEP;
    if !more {
        let ids: BTreeSet<GroupId> = placed.iter().map(|one| one.id).collect();
        *named = ids.iter().map(|id| id.0.to_vec()).collect();
    }
    Ok(Followed { changed: steps > 0, more })
}
