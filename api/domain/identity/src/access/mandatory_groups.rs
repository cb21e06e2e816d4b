//! A membership can deny as well as grant, so users cannot leave every group on their own.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read};

use super::batch_check::check_permissions;
use super::caller::Caller;
use super::permission::Permission;
use super::rank::{PrivilegeHolder, require_rank};
use crate::RecordKey;
use crate::authentication::sign_in_rule;
use crate::ids::{GroupId, RealmId};
use crate::mutant::Mutant;
use crate::realms::realm;
use crate::tokens::custom_claim;
use crate::tokens::scope_policy::{self, PolicyRule, UserSelector};

/// Returns the groups that a denying scope policy or an MFA rule refers to, or by which a custom claim may deny access.
fn restricting_groups(read: &dyn Read, realm: &RealmId) -> Result<BTreeSet<GroupId>, AbortError> {
    let mut groups = custom_claim::list_restricting_groups(read, realm)?;
    for policy in scope_policy::list(read, realm)? {
        let fields = policy.row.to_fields()?;
        if let (PolicyRule::Deny, UserSelector::Group(group)) = (fields.rule, fields.selector) {
            groups.insert(group);
        }
    }
    if let Some(settings) = realm::get(read, realm)? {
        groups.extend(settings.row.second_factor_groups().resolve(read, realm)?.0.iter().map(RecordKey::id));
    }
    Ok(groups)
}

/// Returns the first of `groups` that restricts its members and from which the caller could not remove another user
/// either. A group that is not in `free_of_cedar_denials` is assumed to restrict its members.
///
/// # Errors
/// When the caller manages such a group but lacks its roles, or storage fails.
pub fn first_mandatory_group(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    groups: &[GroupId],
    free_of_cedar_denials: &BTreeSet<GroupId>,
) -> Result<Option<GroupId>, AbortError> {
    if Mutant::BanLiftedByLeaving.is_active() {
        return Ok(None);
    }
    let restricting = restricting_groups(read, realm)?;
    for group in groups {
        let is_restricting = restricting.contains(group)
            || !free_of_cedar_denials.contains(group)
            || sign_in_rule::is_restricting_group(read, realm, *group)?;
        if !is_restricting {
            continue;
        }
        if check_permissions(read, realm, caller, &[Permission::ManageGroup(*group)])? != [true] {
            return Ok(Some(*group));
        }
        require_rank(read, realm, caller, PrivilegeHolder::Groups(&[*group]))?;
    }
    Ok(None)
}
