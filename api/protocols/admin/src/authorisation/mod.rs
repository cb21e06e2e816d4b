//! Handlers for application roles and policies, event subscriptions, reports, access reviews and organisations.

mod organisations;
mod policies;
mod receivers;
mod reports;
mod reviews;
mod roles;

use woad_admin_api::authorisation as api;

use crate::operations::Operations;

pub(crate) fn operations(operations: Operations) -> Operations {
    operations
        .with(api::ROLES, roles::list)
        .reading(api::DEFINE_ROLE, roles::define)
        .with(api::DELETE_ROLE, roles::delete)
        .with(api::GRANT, roles::grant)
        .with(api::WITHDRAW, roles::withdraw)
        .with(api::PROPOSALS, roles::proposals)
        .with(api::APPROVE, roles::approve)
        .with(api::TURN_DOWN, roles::turn_down)
        .with(api::POLICIES, policies::show)
        .reading(api::SAVE_POLICIES, policies::save)
        .with(api::POLICY_VERSIONS, policies::versions)
        .reading(api::TRY_POLICIES, policies::dry_run)
        .with(api::TRY_SCOPE_POLICY, reports::scope_dry_run)
        .with(api::RECEIVERS, receivers::list)
        .reading(api::SET_RECEIVER, receivers::set)
        .with(api::DELETE_RECEIVER, receivers::delete)
        .reading(api::SWITCH_ON, receivers::switch_on)
        .with(api::SWITCH_OFF, receivers::switch_off)
        .with(api::REPORT, reports::show)
        .with(api::REVIEWS, reviews::list)
        .reading(api::CREATE_REVIEW, reviews::create)
        .with(api::ANSWER, reviews::answer)
        .with(api::EXTEND_REVIEW, reviews::extend)
        .with(api::CANCEL_REVIEW, reviews::cancel)
        .with(api::APPROVE_REVIEW, reviews::approve)
        .with(api::ORGANISATIONS, organisations::list)
        .reading(api::SET_ORGANISATION, organisations::set)
        .with(api::DELETE_ORGANISATION, organisations::delete)
}
