//! Handlers for application roles and policies, reports, access reviews and organisations. The handlers for event
//! subscriptions are also registered here, because their endpoints are declared together with these.

mod access_reviews;
mod application_roles;
mod organisations;
mod policies;
mod reports;
mod scope_policy_dry_run;

use woad_admin_api::{access_review, app_policy, app_role, organisation, report, scope_policy, subscription};
use woad_identity::access::Permission::{Administer, ReadRealm};

use crate::operations::OperationRegistry;
use crate::subscriptions;

pub(crate) fn add_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with_permission(ReadRealm, app_role::ROLES, application_roles::list)
        .with_permission_and_domain_body(Administer, app_role::DEFINE_ROLE, application_roles::define)
        .with_permission(Administer, app_role::DELETE_ROLE, application_roles::delete)
        .with_permission(Administer, app_role::GRANT, application_roles::grant)
        .with_permission(Administer, app_role::REVOKE, application_roles::revoke)
        .with_permission(ReadRealm, app_role::PROPOSALS, application_roles::list_proposals)
        .with_permission(Administer, app_role::APPROVE_PROPOSAL, application_roles::approve)
        .with_permission(Administer, app_role::REJECT_PROPOSAL, application_roles::reject)
        .with_permission(ReadRealm, app_policy::POLICIES, policies::show)
        .with_permission_and_domain_body(Administer, app_policy::SAVE_POLICIES, policies::save)
        .with_permission(ReadRealm, app_policy::POLICY_VERSIONS, policies::list_versions)
        .with_permission_and_domain_body(Administer, app_policy::SIMULATE_POLICIES, policies::dry_run)
        .with_permission(Administer, scope_policy::SIMULATE_SCOPE_POLICY, scope_policy_dry_run::dry_run_scope_policy)
        .with_permission(ReadRealm, subscription::SUBSCRIPTIONS, subscriptions::list)
        .with_permission_and_domain_body(Administer, subscription::SET_SUBSCRIPTION, subscriptions::set)
        .with_permission(Administer, subscription::DELETE_SUBSCRIPTION, subscriptions::delete)
        .with_permission_and_domain_body(Administer, subscription::ENABLE_SUBSCRIPTION, subscriptions::enable)
        .with_permission(Administer, subscription::DISABLE_SUBSCRIPTION, subscriptions::disable)
        .with_permission(Administer, subscription::TEST_SUBSCRIPTION, subscriptions::test)
        .with_permission(ReadRealm, subscription::DELIVERIES, subscriptions::list_deliveries)
        .with_permission(ReadRealm, report::REPORT, reports::show)
        .with_permission(ReadRealm, access_review::REVIEWS, access_reviews::list)
        .with_permission_and_domain_body(Administer, access_review::CREATE_REVIEW, access_reviews::create)
        .with_permission(Administer, access_review::DECIDE_REVIEW, access_reviews::submit_decision)
        .with_permission(Administer, access_review::EXTEND_REVIEW, access_reviews::extend)
        .with_permission(Administer, access_review::CANCEL_REVIEW, access_reviews::cancel)
        .with_permission(Administer, access_review::APPROVE_REVIEW, access_reviews::approve)
        .with_permission(ReadRealm, organisation::ORGANISATIONS, organisations::list)
        .with_permission_and_domain_body(Administer, organisation::SET_ORGANISATION, organisations::set)
        .with_permission(Administer, organisation::DELETE_ORGANISATION, organisations::delete)
}
