//! The groups and roles that sign-in rules depend on.

use raft_store_core::{AbortError, Read};

use super::definition::RuleAction;
use super::record::{self, StoredRule};
use crate::ids::{ClientId, GroupId, RealmId};
use crate::references::ReferenceTarget;
use crate::tokens::custom_claim::{has_only_tests, list_tested_groups, list_tested_roles, reads_attribute};
use crate::users::app_role::effective;

/// A group or role that a rule tests for, with the rule's client and name.
type RuleReference = (Option<ClientId>, String, ReferenceTarget);

/// Lists the groups and roles that rules test for.
pub(crate) fn list_targets(read: &dyn Read, realm: &RealmId) -> Result<Vec<RuleReference>, AbortError> {
    let mut targets = Vec::new();
    for list in record::load_all(read, realm)? {
        let client = record::find_client(&list);
        for rule in &list.row.rules {
            let groups = list_tested_groups(&rule.condition).into_iter().map(ReferenceTarget::Group);
            let roles = list_tested_roles(client.as_ref(), &rule.condition).into_iter().map(ReferenceTarget::Role);
            targets.extend(groups.chain(roles).map(|target| (client.clone(), rule.name.clone(), target)));
        }
    }
    Ok(targets)
}

/// Lists the names of the rules that are deleted with a client.
pub(crate) fn list_names(read: &dyn Read, realm: &RealmId, client: &str) -> Result<Vec<String>, AbortError> {
    let Ok(id) = ClientId::parse(client) else { return Ok(Vec::new()) };
    Ok(record::load(read, realm, Some(&id))?.into_iter().map(|rule| rule.name).collect())
}

/// Whether losing a group or role that a rule tests for plainly cannot admit a user.
fn only_rewards_membership(rule: &StoredRule) -> bool {
    (rule.action == RuleAction::Allow as u32 && has_only_tests(&rule.condition, &["in"]))
        || (rule.action == RuleAction::Deny as u32 && has_only_tests(&rule.condition, &["not", "in"]))
}

/// Whether a member might escape a rule by leaving this group. If a rule tests for a role, that holds for every group
/// with a role, because roles can include each other.
pub(crate) fn is_restricting_group(read: &dyn Read, realm: &RealmId, group: GroupId) -> Result<bool, AbortError> {
    let mut tests_roles = false;
    for list in record::load_all(read, realm)? {
        for rule in list.row.rules.iter().filter(|rule| !only_rewards_membership(rule)) {
            if list_tested_groups(&rule.condition).contains(&group) {
                return Ok(true);
            }
            tests_roles |= !list_tested_roles(record::find_client(&list).as_ref(), &rule.condition).is_empty();
        }
    }
    Ok(tests_roles && !effective::assigned_to_groups(read, realm, &[group])?.is_empty())
}

/// Whether a rule may read one of these attributes.
pub(crate) fn is_any_attribute_read(read: &dyn Read, realm: &RealmId, names: &[&str]) -> Result<bool, AbortError> {
    let lists = record::load_all(read, realm)?;
    let mut rules = lists.iter().flat_map(|list| &list.row.rules);
    Ok(rules.any(|rule| names.iter().any(|name| reads_attribute(&rule.condition, name))))
}
