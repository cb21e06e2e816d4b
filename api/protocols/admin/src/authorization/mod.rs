//! Handlers for application roles and policies, event subscriptions, reports, access reviews and organisations.

mod organisations;
mod policies;
mod reports;
mod reviews;
mod roles;
mod subscriptions;

use woad_admin_api::authorization as api;

use crate::operations::OperationRegistry;

pub(crate) fn add_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with(api::ROLES, roles::list)
        .with_domain_body(api::DEFINE_ROLE, roles::define)
        .with(api::DELETE_ROLE, roles::delete)
        .with(api::GRANT, roles::grant)
        .with(api::REVOKE, roles::revoke)
        .with(api::PROPOSALS, roles::list_proposals)
        .with(api::APPROVE_PROPOSAL, roles::approve)
        .with(api::REJECT_PROPOSAL, roles::reject)
        .with(api::POLICIES, policies::show)
        .with_domain_body(api::SAVE_POLICIES, policies::save)
        .with(api::POLICY_VERSIONS, policies::list_versions)
        .with_domain_body(api::SIMULATE_POLICIES, policies::dry_run)
        .with(api::SIMULATE_SCOPE_POLICY, reports::dry_run_scope_policy)
        .with(api::SUBSCRIPTIONS, subscriptions::list)
        .with_domain_body(api::SET_SUBSCRIPTION, subscriptions::set)
        .with(api::DELETE_SUBSCRIPTION, subscriptions::delete)
        .with_domain_body(api::ENABLE_SUBSCRIPTION, subscriptions::enable)
        .with(api::DISABLE_SUBSCRIPTION, subscriptions::disable)
        .with(api::REPORT, reports::show)
        .with(api::REVIEWS, reviews::list)
        .with_domain_body(api::CREATE_REVIEW, reviews::create)
        .with(api::DECIDE_REVIEW, reviews::submit_decision)
        .with(api::EXTEND_REVIEW, reviews::extend)
        .with(api::CANCEL_REVIEW, reviews::cancel)
        .with(api::APPROVE_REVIEW, reviews::approve)
        .with(api::ORGANISATIONS, organisations::list)
        .with_domain_body(api::SET_ORGANISATION, organisations::set)
        .with(api::DELETE_ORGANISATION, organisations::delete)
}
