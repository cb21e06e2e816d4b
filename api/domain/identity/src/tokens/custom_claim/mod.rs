//! Custom claims, which administrators define for a client or a scope as `MiniJinja` expressions (ADR 0068).

mod binding;
mod condition;
mod context;
mod definition;
mod error;
mod expression;
mod kinds;
mod limits;
mod literals;
mod manage;
mod mistakes;
mod names;
mod record;
mod restricting_groups;
mod value;

#[cfg(test)]
mod expression_test;

pub(crate) use binding::{bind, list_tested_groups, list_tested_roles, unbind};
pub(crate) use condition::{has_only_tests, reads_attribute, validate_condition};
pub(crate) use context::{ExpressionContext, UserVariables};
pub use definition::ClaimDefinition;
pub use error::{ClaimEvaluationError, CustomClaimError, EvaluationFailure};
pub(crate) use expression::{CompiledExpression, Variable};
pub(crate) use kinds::{ClaimDestination, ClaimType};
pub use limits::{
    EXPRESSION_FUEL, MAX_CLAIMS_PER_OWNER, MAX_CLIENTS_WITH_CLAIMS, MAX_EXPRESSION_BYTES, MAX_VALUE_BYTES,
};
pub use manage::{delete, list, list_owners, set};
pub(crate) use manage::{delete_all, list_names, list_targets, needs_keycloak_claims};
pub(crate) use names::{ROLE_FILTERS, validate_hook_claim};
pub use record::ClaimOwner;
#[cfg(test)]
pub(crate) use record::CustomClaim;
pub(crate) use record::{ClaimSets, load_applicable};
pub(crate) use restricting_groups::list_restricting_groups;
pub(crate) use value::SizeBudget;
