//! The context in which records of the two states are compared.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, View};

use super::denials::Denials;
use super::{AccessReduction, Restriction};
use crate::clients::client;
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::lifecycle::erasure;
use crate::restore::deleted_realms::list_intact;
use crate::restore::revocation::{RevocationTarget, Revocations};
use crate::restore::revocation_kind::RevocationKind;
use crate::text;
use crate::users::{group, user};

/// Maximum length of the description of a change, in characters.
const MAX_CHANGE_CHARS: usize = 500;

/// The state at the restore point, the last state, and the revocations that are reported elsewhere.
pub(crate) struct StateComparison<'a> {
    pub(in crate::restore) restore_point: &'a View<'a>,
    pub(in crate::restore) last_state: &'a View<'a>,
    /// Whether an author's changes are excluded, so that the last state may hold grants that the operator distrusts.
    pub(in crate::restore) has_excluded_author: bool,
    /// Revocations that are reapplied, or listed as excluded.
    revoked: BTreeSet<(RevocationKind, &'a str, &'a RevocationTarget)>,
    /// The removed memberships among those revocations.
    removed_memberships: BTreeSet<(&'a str, UserId, GroupId)>,
    /// The denials of each realm whose data is complete in both states.
    denials: BTreeMap<RealmId, Denials>,
}

impl<'a> StateComparison<'a> {
    pub(in crate::restore) fn new(
        restore_point_view: &'a View<'a>,
        last: &'a View<'a>,
        revocations: &'a Revocations,
    ) -> Result<Self, AbortError> {
        let mut revoked = BTreeSet::new();
        let mut removed_memberships = BTreeSet::new();
        for revocation in revocations.iter().chain(revocations.excluded()) {
            revoked.insert((revocation.kind, &*revocation.realm, &revocation.target));
            if let RevocationTarget::Member(removal) = &revocation.target {
                removed_memberships.extend(removal.1.iter().map(|group| (&*revocation.realm, removal.0, *group)));
            }
        }
        let denials = list_intact(restore_point_view, last)?.into_iter().map(|realm| {
            Ok((realm.key.clone(), Denials::load(restore_point_view, &realm)?.with_later_policies(last, &realm)?))
        });
        let has_excluded_author = !revocations.excluded_authors.is_empty();
        Ok(Self {
            restore_point: restore_point_view,
            last_state: last,
            has_excluded_author,
            revoked,
            removed_memberships,
            denials: denials.collect::<Result<_, AbortError>>()?,
        })
    }

    /// Returns whether a realm exists at the restore point, and no purge has reached it in either state.
    pub(in crate::restore) fn is_intact(&self, realm: &RealmId) -> bool {
        self.denials.contains_key(realm)
    }

    /// Returns whether this revocation is reapplied, or listed as excluded.
    pub(super) fn is_revoked(&self, kind: RevocationKind, realm: &RealmId, object: &RevocationTarget) -> bool {
        self.revoked.contains(&(kind, realm.as_str(), object))
    }

    /// Returns whether the removal of a user from a group is reapplied, or listed as excluded.
    pub(super) fn has_left(&self, realm: &RealmId, user: UserId, group: GroupId) -> bool {
        self.removed_memberships.contains(&(realm.as_str(), user, group))
    }

    pub(super) fn denials(&self, realm: &RealmId) -> Option<&Denials> {
        self.denials.get(realm)
    }

    /// Returns whether a user exists in both states. The changes of a deleted user are reported from audit events
    /// instead.
    pub(super) fn has_user(&self, realm: &RealmId, id: UserId) -> Result<bool, AbortError> {
        Ok(user::get(self.restore_point, realm, id)?.is_some() && user::get(self.last_state, realm, id)?.is_some())
    }

    /// Returns whether a client exists in both states.
    pub(super) fn has_client(&self, realm: &RealmId, id: &ClientId) -> Result<bool, AbortError> {
        Ok(client::get(self.restore_point, realm, id)?.is_some() && client::get(self.last_state, realm, id)?.is_some())
    }

    /// Returns the full name of a group at the restore point, or else in the last state, or else its ID.
    pub(in crate::restore) fn group_name(&self, realm: &RealmId, id: GroupId) -> Result<String, AbortError> {
        Ok(group::full_name(self.restore_point, realm, id)?
            .or(group::full_name(self.last_state, realm, id)?)
            .unwrap_or_else(|| id.to_string()))
    }

    /// Builds the restriction for a reduction of access. Returns `None` if its realm does not exist at the restore
    /// point, or if its user is erased again.
    pub(in crate::restore) fn build_restriction(
        &self,
        realm: Option<&RealmId>,
        table: &'static str,
        AccessReduction { user, extract_scope, change }: AccessReduction,
    ) -> Result<Option<Restriction>, AbortError> {
        let user = match (realm, user) {
            (Some(realm), _) if !self.is_intact(realm) => return Ok(None),
            (Some(realm), Some(id)) => match user::get(self.restore_point, realm, id)? {
                Some(user) if !erasure::is_erased(self.last_state, realm, id)? => Some((id, user.row.user_name)),
                _ => return Ok(None),
            },
            _ => None,
        };
        let realm = realm.map_or_default(ToString::to_string);
        Ok(Some(Restriction {
            realm,
            table,
            user,
            extract_scope,
            change: text::to_single_line(&change, MAX_CHANGE_CHARS),
        }))
    }
}
