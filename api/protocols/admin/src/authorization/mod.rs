//! Handlers for application roles and policies, reports, access reviews and organisations. The handlers for event
//! subscriptions are also registered here, because their endpoints are declared together with these.

mod access_reviews;
mod application_roles;
mod organisations;
mod policies;
mod reports;
mod scope_policy_dry_run;

use woad_admin_api::authorization as api;

use crate::operations::OperationRegistry;
use crate::subscriptions;

pub(crate) fn add_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with(api::ROLES, application_roles::list)
        .with_domain_body(api::DEFINE_ROLE, application_roles::define)
        .with(api::DELETE_ROLE, application_roles::delete)
        .with(api::GRANT, application_roles::grant)
        .with(api::REVOKE, application_roles::revoke)
        .with(api::PROPOSALS, application_roles::list_proposals)
        .with(api::APPROVE_PROPOSAL, application_roles::approve)
        .with(api::REJECT_PROPOSAL, application_roles::reject)
        .with(api::POLICIES, policies::show)
        .with_domain_body(api::SAVE_POLICIES, policies::save)
        .with(api::POLICY_VERSIONS, policies::list_versions)
        .with_domain_body(api::SIMULATE_POLICIES, policies::dry_run)
        .with(api::SIMULATE_SCOPE_POLICY, scope_policy_dry_run::dry_run_scope_policy)
        .with(api::SUBSCRIPTIONS, subscriptions::list)
        .with_domain_body(api::SET_SUBSCRIPTION, subscriptions::set)
        .with(api::DELETE_SUBSCRIPTION, subscriptions::delete)
        .with_domain_body(api::ENABLE_SUBSCRIPTION, subscriptions::enable)
        .with(api::DISABLE_SUBSCRIPTION, subscriptions::disable)
        .with(api::REPORT, reports::show)
        .with(api::REVIEWS, access_reviews::list)
        .with_domain_body(api::CREATE_REVIEW, access_reviews::create)
        .with(api::DECIDE_REVIEW, access_reviews::submit_decision)
        .with(api::EXTEND_REVIEW, access_reviews::extend)
        .with(api::CANCEL_REVIEW, access_reviews::cancel)
        .with(api::APPROVE_REVIEW, access_reviews::approve)
        .with(api::ORGANISATIONS, organisations::list)
        .with_domain_body(api::SET_ORGANISATION, organisations::set)
        .with(api::DELETE_ORGANISATION, organisations::delete)
}
