//! The context in which records of the two states are compared.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{Abort, View};

use super::denials::Denials;
use super::{Narrowing, Restriction};
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::restore::kind::Kind;
use crate::restore::withdrawal::{Object, Withdrawals};
use crate::{client, erasure, group, realm, text, user};

/// Maximum length of the description of a change, in characters.
const MAX_CHANGE: usize = 500;

/// The state at the restore point, the last state, and the revocations that are reported elsewhere.
pub(crate) struct Comparison<'a> {
    pub(in crate::realms::restore) past: &'a View<'a>,
    pub(in crate::realms::restore) last: &'a View<'a>,
    /// Whether an author's changes are left out, so that the last state may hold grants that the operator distrusts.
    pub(in crate::realms::restore) has_excluded_author: bool,
    /// Revocations that are repeated, or listed as left out.
    withdrawn: BTreeSet<(Kind, &'a str, &'a Object)>,
    /// The removed memberships among those revocations.
    left_groups: BTreeSet<(&'a str, UserId, GroupId)>,
    /// The denials of each realm that exists at the restore point.
    denials: BTreeMap<RealmId, Denials>,
}

impl<'a> Comparison<'a> {
    pub(in crate::realms::restore) fn new(
        past: &'a View<'a>,
        last: &'a View<'a>,
        withdrawals: &'a Withdrawals,
    ) -> Result<Self, Abort> {
        let (mut withdrawn, mut left_groups) = (BTreeSet::new(), BTreeSet::new());
        for one in withdrawals.iter().chain(withdrawals.left_out()) {
            withdrawn.insert((one.kind, &*one.realm, &one.object));
            if let Object::Member(of) = &one.object {
                left_groups.extend(of.1.iter().map(|group| (&*one.realm, of.0, *group)));
            }
        }
        let denials = realm::list(past)?.into_iter().map(|realm| Ok((realm.key.clone(), Denials::of(past, &realm)?)));
        let has_excluded_author = !withdrawals.excluded_authors.is_empty();
        Ok(Self {
            past,
            last,
            has_excluded_author,
            withdrawn,
            left_groups,
            denials: denials.collect::<Result<_, Abort>>()?,
        })
    }

    /// Returns whether this revocation is repeated, or listed as left out.
    pub(super) fn is_withdrawn(&self, kind: Kind, realm: &RealmId, object: &Object) -> bool {
        self.withdrawn.contains(&(kind, realm.as_str(), object))
    }

    /// Returns whether the removal of a user from a group is repeated, or listed as left out.
    pub(super) fn has_left(&self, realm: &RealmId, user: UserId, group: GroupId) -> bool {
        self.left_groups.contains(&(realm.as_str(), user, group))
    }

    pub(super) fn denials(&self, realm: &RealmId) -> Option<&Denials> {
        self.denials.get(realm)
    }

    /// Returns whether a user exists in both states. The changes of a deleted user are reported from audit events
    /// instead.
    pub(super) fn has_user(&self, realm: &RealmId, id: UserId) -> Result<bool, Abort> {
        Ok(user::get(self.past, realm, id)?.is_some() && user::get(self.last, realm, id)?.is_some())
    }

    /// Returns whether a client exists in both states.
    pub(super) fn has_client(&self, realm: &RealmId, id: &ClientId) -> Result<bool, Abort> {
        Ok(client::get(self.past, realm, id)?.is_some() && client::get(self.last, realm, id)?.is_some())
    }

    /// Returns whether a group exists in both states.
    pub(super) fn has_group(&self, realm: &RealmId, id: GroupId) -> Result<bool, Abort> {
        Ok(group::get(self.past, realm, id)?.is_some() && group::get(self.last, realm, id)?.is_some())
    }

    /// Returns the full name of a group at the restore point, or else its id.
    pub(in crate::realms::restore) fn group_name(&self, realm: &RealmId, id: GroupId) -> Result<String, Abort> {
        Ok(group::full_name(self.past, realm, id)?.unwrap_or_else(|| id.to_string()))
    }

    /// Builds the restriction for a finding. Returns `None` if its realm does not exist at the restore point, or if its
    /// user is erased again.
    pub(in crate::realms::restore) fn restriction(
        &self,
        realm: Option<&RealmId>,
        table: &'static str,
        Narrowing { user, extract_scope, change }: Narrowing,
    ) -> Result<Option<Restriction>, Abort> {
        let user = match (realm, user) {
            (Some(realm), _) if !self.denials.contains_key(realm) => return Ok(None),
            (Some(realm), Some(id)) => match user::get(self.past, realm, id)? {
                Some(user) if !erasure::is_erased(self.last, realm, id)? => Some((id, user.row.user_name)),
                _ => return Ok(None),
            },
            _ => None,
        };
        let realm = realm.map(ToString::to_string).unwrap_or_default();
        Ok(Some(Restriction { realm, table, user, extract_scope, change: text::one_line(&change, MAX_CHANGE) }))
    }
}
