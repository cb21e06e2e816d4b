//! Groups and roles whose holders lose access, so that joining such a group or receiving such a role is a restriction.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, StoredRecord, View};

use crate::RecordKey;
use crate::clients::cedar_policies::{self, POLICY_EXTENSION, PolicyFiles};
use crate::ids::GroupId;
use crate::realms::realm::Realms;
use crate::tokens::scope_policy::{PolicyRule, RealmPolicies};

/// A Cedar file without any of these tokens can only permit more when a user joins a group or receives a role.
const NEGATIONS: [&str; 5] = ["forbid", "unless", "!", "false", "else"];

/// The denials of one realm at the restore point.
pub(super) struct Denials {
    /// Groups that a denying scope policy or the MFA requirement refers to.
    groups: BTreeSet<GroupId>,
    /// The Cedar policies in force that contain a negation. This crate does not parse Cedar, so it may report too much.
    cedar_policies: Vec<String>,
}

impl Denials {
    pub(super) fn load(view: &View<'_>, realm: &StoredRecord<Realms>) -> Result<Self, AbortError> {
        let with_mfa = realm.row.second_factor_groups().resolve(view, &realm.key)?.0;
        let mut groups: BTreeSet<GroupId> = with_mfa.iter().map(RecordKey::id).collect();
        let denying = view
            .all::<RealmPolicies>(&realm.key)?
            .into_iter()
            .filter(|policy| policy.row.rule == PolicyRule::Deny.stored());
        groups.extend(denying.filter_map(|policy| policy.row.group.try_into().ok()).map(GroupId));
        let mut cedar = Vec::new();
        for version in cedar_policies::current_versions(view, &realm.key)? {
            let bindings = cedar_policies::load_bindings(view, &version)?;
            let (realm, client, _) = &version.key;
            for (name, written) in version.row.files.iter().filter(|(name, _)| name.ends_with(POLICY_EXTENSION)) {
                let file = view.get::<PolicyFiles>(&(realm.clone(), client.clone(), name.clone(), *written))?;
                // The stored text has the names that the groups had when it was saved.
                if let Some((file, bindings)) = file.zip(bindings.get(name)) {
                    cedar.push(bindings.render(view, realm, name, file.row.text)?);
                }
            }
        }
        cedar.retain(|text| NEGATIONS.iter().any(|word| text.contains(word)));
        Ok(Self { groups, cedar_policies: cedar })
    }

    /// Adds the denials of the last state. Saving them again restores a ban only if its memberships and roles are
    /// listed too.
    pub(super) fn with_later_policies(
        mut self,
        last: &View<'_>,
        realm: &StoredRecord<Realms>,
    ) -> Result<Self, AbortError> {
        if let Some(realm) = last.get::<Realms>(&realm.key)? {
            let later = Self::load(last, &realm)?;
            self.groups.extend(later.groups);
            self.cedar_policies.extend(later.cedar_policies);
        }
        Ok(self)
    }

    pub(super) fn has_group(&self, id: GroupId) -> bool {
        self.groups.contains(&id)
    }

    /// Returns whether a Cedar policy that can deny mentions this group or role name.
    pub(super) fn mentions(&self, name: &str) -> bool {
        self.cedar_policies.iter().any(|text| text.contains(&format!("\"{name}\"")))
    }
}
