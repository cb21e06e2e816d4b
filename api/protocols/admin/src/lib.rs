//! The admin API, which `woadctl` calls on the operations listener. It accepts JSON and responds with JSON or RFC 9457
//! problem details.
//!
//! Callers are cluster operators: they can open the operations socket or hold the operator token. Requests that create
//! an object accept an `Idempotency-Key`: if the same request is repeated within a day, the response contains the
//! object that the first request created. A client's secret and an administrator's link are omitted from such a
//! response, because they are shown only once.

mod answer;
mod audit;
mod audit_search;
mod authorisation;
mod backups;
#[cfg(test)]
mod batch_test;
mod call;
mod clients;
mod cluster;
mod configuration;
mod endings;
mod errors;
mod exchange_policies;
mod explain;
mod group_requests;
#[cfg(test)]
mod group_requests_test;
mod groups;
#[cfg(test)]
mod groups_test;
#[cfg(test)]
mod identities_test;
mod identity_managers;
mod import;
mod invitations;
#[cfg(test)]
mod invitations_test;
mod keys;
mod letters;
mod lifecycle;
mod log_level;
mod operations;
#[cfg(test)]
mod operations_test;
mod operator;
mod outbox;
#[cfg(test)]
mod outbox_test;
#[cfg(test)]
mod people_test;
mod policies;
mod question;
mod realms;
#[cfg(test)]
mod references_test;
mod registrations;
#[cfg(test)]
mod registrations_test;
#[cfg(test)]
mod restore_test;
mod roles;
#[cfg(test)]
mod roles_test;
mod rules;
#[cfg(test)]
mod rules_test;
mod scopes;
mod settings;
#[cfg(test)]
mod settings_test;
mod stale;
#[cfg(test)]
mod stale_test;
#[cfg(test)]
mod testing;
mod users;
mod voms;

use std::sync::Arc;

use axum::Router;
use woad_admin_api::{
    backup, client, cluster as of_cluster, erasure as of_erasure, exchange, group, group_request, idm, invitation,
    letter, lifecycle as of_lifecycle, outbox as of_outbox, policy, realm, registration, role, rules as of_rules,
    scope, settings as of_settings, user, voms as of_voms,
};
use woad_http::{Metrics, Routes, Shape, edge};

use operations::Operations;

pub use backups::{BackupError, BackupStream, Backups};
pub use cluster::support::{Machine, NodeReport};
pub use configuration::realm_routes;
pub use lifecycle::{InitError, Lifecycle, Running};
pub use operator::{OperatorToken, TokenTooShort};
pub use question::Question;
pub use woad_admin_api::ShellVariable;
pub use woad_admin_api::backup::BackupStatus;

/// The state that all handlers share. Cheap to clone.
#[derive(Clone)]
pub struct Admin {
    /// Reports whether this node is a running member of a cluster, and initialises a new cluster.
    pub lifecycle: Arc<dyn Lifecycle>,
    /// The token for requests that do not arrive on the operations socket. If `None`, all such requests are rejected.
    pub token: Option<OperatorToken>,
}

/// Returns all admin API routes. Every route requires an operator.
#[must_use]
pub fn routes() -> Routes<Admin> {
    let operations = [
        with_cluster,
        with_settings,
        with_backups,
        with_realms,
        with_people,
        with_groups,
        with_managers,
        with_vos,
        authorisation::operations,
        configuration::operations,
    ];
    operations.into_iter().fold(Operations::new(), |operations, more| more(operations)).into_routes()
}

fn with_cluster(operations: Operations) -> Operations {
    operations
        .of_node(&of_cluster::INIT, cluster::init)
        .of_node_with(&of_cluster::JOIN, cluster::join)
        .with(of_cluster::STATUS, cluster::status::show)
        .with(of_cluster::CONFIRM_CUSTODY, cluster::confirm_custody)
        .with(of_cluster::REVERTED, cluster::reverted::list)
        .with(of_cluster::ACKNOWLEDGE_REVERTED, cluster::reverted::acknowledge)
        .with(of_cluster::CREATE_JOIN_TOKEN, cluster::create_join_token)
        .with(of_cluster::REMOVE, cluster::remove)
        .with(of_cluster::PROMOTE, cluster::roles::promote)
        .with(of_cluster::DEMOTE, cluster::roles::demote)
        .with(of_cluster::ROTATE_KEY, cluster::rotate_key)
        .with(of_cluster::ROTATE_CA, cluster::rotate_ca)
        .with(of_cluster::FINISH_ROTATION, cluster::finish_rotation)
        .with(of_cluster::TRANSFER, cluster::transfer)
        .with(of_cluster::PLAN_UPGRADE, cluster::plan_upgrade)
        .with(of_cluster::FINALISE_UPGRADE, cluster::finalise_upgrade)
        .with(of_cluster::AGREEMENT, cluster::agreement::show)
        .with(of_cluster::VERIFY, cluster::agreement::verify)
        .with(of_cluster::FIGURES, cluster::figures::show)
        .with(of_cluster::PROGRAMS, cluster::programs::show)
        .with(of_cluster::RESTART, cluster::programs::restart)
        .with(of_cluster::SUPPORT, cluster::support::show)
        .with(of_cluster::LOG_LEVELS, log_level::show)
        .with(of_cluster::SET_LOG_LEVEL, log_level::set)
        .with(of_cluster::EXPLAIN_ERROR, errors::explain)
        .with(of_cluster::EVENTS, audit::events)
        .with(of_cluster::SEARCH_EVENTS, audit_search::cluster)
        .with(of_cluster::RETAIN_EVENTS, audit::retain_events)
        .with(of_cluster::ERASE_EVENT, audit::erase_event)
        .with(of_cluster::REALM_EVENTS, audit::realm_events)
        .with(of_cluster::SEARCH_REALM_EVENTS, audit_search::realm)
        .with(of_cluster::RETAIN_REALM_EVENTS, audit::retain_realm_events)
        .with(of_cluster::ERASE_REALM_EVENT, audit::erase_realm_event)
        .with(of_outbox::TEST, outbox::test)
        .with(of_outbox::LIST, outbox::list)
        .with(of_outbox::SHOW, outbox::show)
        .with(of_outbox::RETRY, outbox::retry)
        .with(of_outbox::DROP, outbox::discard)
}

fn with_backups(operations: Operations) -> Operations {
    operations.with(backup::CREATE, backups::create).with(backup::KEYS, backups::keys)
}

fn with_settings(operations: Operations) -> Operations {
    operations
        .with(of_settings::SHOW, settings::show)
        .with(of_settings::UPDATE, settings::update)
        .with(of_settings::HISTORY, settings::history)
        .with(of_settings::ROLL_BACK, settings::roll_back)
}

fn with_realms(operations: Operations) -> Operations {
    operations
        .reading(realm::CREATE, realms::create)
        .with(realm::LIST, realms::list)
        .with(realm::SHOW, realms::show)
        .reading(realm::UPDATE, realms::update)
        .with(realm::KEYS, keys::keys)
        .with(realm::ROTATE_KEY, keys::rotate_key)
        .with(realm::IMPORT_KEYS, keys::import_keys)
        .with(realm::ALLOW_EDDSA, keys::allow_eddsa)
        .with(realm::WITHDRAW_KEY, keys::withdraw_key)
        .with(realm::EXPLAIN_TOKEN, explain::token)
        .reading(client::CREATE, clients::create)
        .with(client::LIST, clients::list)
        .with(client::SHOW, clients::show)
        .reading(client::UPDATE, clients::update)
        .with(client::DELETE, clients::delete)
        .with(client::ENABLE, clients::enable)
        .with(client::DISABLE, clients::disable)
        .with(client::ROTATE_SECRET, clients::rotate_secret)
        .with(policy::CREATE, policies::create)
        .with(policy::LIST, policies::list)
        .with(policy::SHOW, policies::show)
        .with(policy::REPLACE, policies::replace)
        .with(policy::DELETE, policies::delete)
        .with(scope::CREATE, scopes::create)
        .with(scope::LIST, scopes::list)
        .with(scope::REPLACE, scopes::replace)
        .with(scope::DELETE, scopes::delete)
        .with(exchange::CREATE, exchange_policies::create)
        .with(exchange::LIST, exchange_policies::list)
        .with(exchange::DELETE, exchange_policies::delete)
        .with(letter::LIST, letters::list)
        .with(letter::SHOW, letters::show)
        .with(letter::SET, letters::set)
        .with(letter::RESET, letters::reset)
        .with(letter::PREVIEW, letters::preview)
        .with(letter::TRY, letters::preview_of)
}

fn with_people(operations: Operations) -> Operations {
    operations
        .with(user::CREATE_ADMINISTRATOR, users::create::create_administrator)
        .with(user::CREATE, users::create::create)
        .with(user::CREATE_BATCH, users::batch::create)
        .with(woad_admin_api::import::IMPORT, import::records)
        .with(user::LIST, users::list)
        .with(user::SHOW, users::show)
        .with(user::UPDATE, users::update)
        .with(user::DELETE, users::delete)
        .with(user::DATA, users::erasure::data)
        .with(of_erasure::LIST, users::erasure::list)
        .with(of_erasure::SHOW, users::erasure::show)
        .with(of_erasure::READMIT, users::erasure::readmit)
        .with(user::SUSPEND, users::suspend)
        .with(user::RESTORE, users::restore)
        .with(user::SET_END_TIME, users::set_end_time)
        .with(user::CLEAR_END_TIME, users::clear_end_time)
        .with(user::HELD_END_DATES, users::held_end_dates::list)
        .with(user::APPLY_HELD_END_DATES, users::held_end_dates::apply)
        .with(user::DROP_HELD_END_DATES, users::held_end_dates::drop_held)
        .with(user::GRANT, users::grant)
        .with(user::WITHDRAW, users::withdraw)
        .with(role::GRANT, roles::grant)
        .with(role::LIST, roles::list)
        .with(role::WITHDRAW, roles::withdraw)
        .with(of_lifecycle::LIST, endings::list)
        .with(of_lifecycle::GO_ON, endings::go_on)
        .with(of_lifecycle::SPARE, endings::spare)
        .with(registration::LIST, registrations::list)
        .with(registration::SHOW, registrations::show)
        .with(registration::APPROVE, registrations::approve)
        .with(registration::REFUSE, registrations::refuse)
        .with(registration::RESEND, registrations::resend)
        .with(registration::OFFER, registrations::offer_account)
        .with(invitation::INVITE, invitations::invite)
        .with(invitation::LIST, invitations::list)
        .with(invitation::RESEND, invitations::resend)
        .with(invitation::APPROVE, invitations::approve)
        .with(invitation::REFUSE, invitations::refuse)
        .with(invitation::WITHDRAW, invitations::withdraw)
        .with(of_rules::SHOW, rules::show)
        .with(of_rules::SET, rules::set)
        .with(of_rules::EFFECT, rules::effect)
        .with(of_rules::REMOVE, rules::remove)
        .with(of_rules::SIGNATURES, users::rules_signature::list)
        .with(of_rules::SIGN, users::rules_signature::sign)
        .with(of_rules::ASK, users::rules_signature::ask)
        .with(user::SET_ATTRIBUTE, users::set_attribute)
        .with(user::REMOVE_ATTRIBUTE, users::remove_attribute)
        .with(user::SET_LABEL, users::set_label)
        .with(user::REMOVE_LABEL, users::remove_label)
        .with(user::ADD_CERTIFICATE, users::identity::add_certificate)
        .with(user::REMOVE_CERTIFICATE, users::identity::remove_certificate)
        .with(user::ADD_SSH_KEY, users::identity::add_ssh_key)
        .with(user::REMOVE_SSH_KEY, users::identity::remove_ssh_key)
        .with(user::LINK_ACCOUNT, users::identity::link)
        .with(user::UNLINK_ACCOUNT, users::identity::unlink)
        .with(user::SET_PASSWORD, users::password::set)
        .with(user::CREATE_LINK, users::password::create_link)
        .with(user::FACTORS, users::factors::list)
        .with(user::RESET_FACTORS, users::factors::reset)
        .with(user::SESSIONS, users::sessions::list)
        .with(user::END_SESSIONS, users::sessions::end_all)
        .with(user::END_SESSION, users::sessions::end)
}

fn with_groups(operations: Operations) -> Operations {
    operations
        .with(group::CREATE, groups::create)
        .with(group::LIST, groups::list)
        .with(group::TREE, groups::tree)
        .with(group::SHOW, groups::show)
        .with(group::UPDATE, groups::update)
        .with(group::DELETE, groups::delete)
        .with(group::MOVE, groups::set_parent)
        .with(group::MOVE_TO_TOP, groups::move_to_top)
        .with(group_request::LIST, group_requests::list)
        .with(group_request::APPROVE, group_requests::approve)
        .with(group_request::REFUSE, group_requests::refuse)
        .with(group::MEMBERS, groups::people::members)
        .with(group::ADD_MEMBER, groups::people::add_member)
        .with(group::REMOVE_MEMBER, groups::people::remove_member)
        .with(group::MANAGERS, groups::people::managers)
        .with(group::ADD_MANAGER, groups::people::add_manager)
        .with(group::REMOVE_MANAGER, groups::people::remove_manager)
}

fn with_managers(operations: Operations) -> Operations {
    operations
        .with(idm::CREATE, identity_managers::create)
        .with(idm::LIST, identity_managers::list)
        .with(idm::SHOW, identity_managers::show)
        .with(idm::UPDATE, identity_managers::update)
        .with(idm::DELETE, identity_managers::delete)
        .with(idm::TEST, identity_managers::test)
        .with(idm::PREVIEW, identity_managers::preview)
        .with(idm::SYNC, identity_managers::synchronise)
        .with(idm::PEOPLE, identity_managers::people)
        .with(idm::CREATE_KEY, identity_managers::create_key)
        .with(idm::DELETE_KEY, identity_managers::delete_key)
        .with(idm::MOVE, identity_managers::move_person)
        .with(idm::LINT, identity_managers::lint)
}

fn with_vos(operations: Operations) -> Operations {
    operations
        .with(of_voms::CREATE, voms::create)
        .with(of_voms::LIST, voms::list)
        .with(of_voms::SHOW, voms::show)
        .with(of_voms::UPDATE, voms::update)
        .with(of_voms::DELETE, voms::delete)
        .with(of_voms::REQUEST, voms::signer::request)
        .with(of_voms::IMPORT, voms::signer::import)
        .with(of_voms::SWITCH, voms::signer::switch)
        .with(of_voms::MEMBERS, voms::people::members)
        .with(of_voms::EXPLAIN, voms::people::explain)
        .with(of_voms::MOVE_ISSUER, voms::people::move_issuer)
}

/// Builds the admin API router, wrapped in limits, logging and metrics. Unknown paths get a 404 problem.
pub fn router(admin: Admin, metrics: Metrics) -> Router {
    edge::wrap(routes().into_router(admin), Shape::Problem, metrics)
}
