//! Sign-in rules: ordered conditions of a realm or a client, each of which allows, denies or requires MFA (ADR 0077).

mod decision;
mod definition;
mod evaluate;
mod lock_out;
mod manage;
mod record;
mod references;

pub use decision::{RuleDecision, RuleOutcome};
pub use definition::{
    MAX_CLIENTS_WITH_RULES, MAX_MESSAGE_CHARS, MAX_RULES, RuleAction, RuleDefinition, SignInRuleError,
};
pub use evaluate::{RuleTarget, RuleTrial, explain, try_rules};
pub(crate) use evaluate::{check, check_owners, find_final_denial, requires_second_factor};
pub(crate) use manage::delete_for_client;
pub use manage::{format_audit_object, list, list_clients, set};
pub(crate) use record::RuleLists;
#[cfg(test)]
pub(crate) use record::StoredRule;
pub(crate) use references::{is_any_attribute_read, is_restricting_group, list_names, list_targets};
