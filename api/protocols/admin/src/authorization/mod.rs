//! Handlers for application roles and policies, reports, access reviews and organisations. The handlers for event
//! subscriptions are also registered here, because their endpoints are declared together with these.

mod access_reviews;
mod application_roles;
mod organisations;
mod policies;
mod reports;
mod scope_policy_dry_run;

use woad_admin_api::{access_review, app_policy, app_role, organisation, report, scope_policy, subscription};

use crate::operations::OperationRegistry;
use crate::subscriptions;

pub(crate) fn add_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with(app_role::ROLES, application_roles::list)
        .with_domain_body(app_role::DEFINE_ROLE, application_roles::define)
        .with(app_role::DELETE_ROLE, application_roles::delete)
        .with(app_role::GRANT, application_roles::grant)
        .with(app_role::REVOKE, application_roles::revoke)
        .with(app_role::PROPOSALS, application_roles::list_proposals)
        .with(app_role::APPROVE_PROPOSAL, application_roles::approve)
        .with(app_role::REJECT_PROPOSAL, application_roles::reject)
        .with(app_policy::POLICIES, policies::show)
        .with_domain_body(app_policy::SAVE_POLICIES, policies::save)
        .with(app_policy::POLICY_VERSIONS, policies::list_versions)
        .with_domain_body(app_policy::SIMULATE_POLICIES, policies::dry_run)
        .with(scope_policy::SIMULATE_SCOPE_POLICY, scope_policy_dry_run::dry_run_scope_policy)
        .with(subscription::SUBSCRIPTIONS, subscriptions::list)
        .with_domain_body(subscription::SET_SUBSCRIPTION, subscriptions::set)
        .with(subscription::DELETE_SUBSCRIPTION, subscriptions::delete)
        .with_domain_body(subscription::ENABLE_SUBSCRIPTION, subscriptions::enable)
        .with(subscription::DISABLE_SUBSCRIPTION, subscriptions::disable)
        .with(subscription::TEST_SUBSCRIPTION, subscriptions::test)
        .with(subscription::DELIVERIES, subscriptions::list_deliveries)
        .with(report::REPORT, reports::show)
        .with(access_review::REVIEWS, access_reviews::list)
        .with_domain_body(access_review::CREATE_REVIEW, access_reviews::create)
        .with(access_review::DECIDE_REVIEW, access_reviews::submit_decision)
        .with(access_review::EXTEND_REVIEW, access_reviews::extend)
        .with(access_review::CANCEL_REVIEW, access_reviews::cancel)
        .with(access_review::APPROVE_REVIEW, access_reviews::approve)
        .with(organisation::ORGANISATIONS, organisations::list)
        .with_domain_body(organisation::SET_ORGANISATION, organisations::set)
        .with(organisation::DELETE_ORGANISATION, organisations::delete)
}
