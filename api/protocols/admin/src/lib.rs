//! The admin API, which `woadctl` calls on the operations listener. It accepts JSON and responds with JSON or RFC 9457
//! problem details.
//!
//! Callers are cluster operators: they can open the operations socket or hold the operator token. Requests that create
//! an object accept an `Idempotency-Key`: if the same request is repeated within a day, the response contains the
//! object that the first request created. A client's secret and an administrator's link are omitted from such a
//! response, because they are shown only once.
//!
//! Operations that declare a permission are also served at each realm's own URL: see [`realm_routes`].

mod admin_roles;
#[cfg(test)]
mod admin_roles_test;
mod archived_parts;
mod audit;
mod audit_archive;
mod audit_search;
mod aup;
#[cfg(test)]
mod aup_test;
mod authorization;
mod backup_service;
mod backups;
#[cfg(test)]
mod batch_test;
mod call;
mod certificate_requests;
mod claims;
#[cfg(test)]
mod client_documents_test;
mod client_logo;
mod client_secrets;
mod clients;
mod cluster;
mod cluster_settings;
#[cfg(test)]
mod cluster_settings_test;
pub mod configuration;
mod deletion_requests;
#[cfg(test)]
mod deletion_requests_test;
mod denial;
mod email_templates;
mod exchange_policies;
#[cfg(test)]
mod exchange_policies_test;
mod expiry;
mod explain_token;
mod failed_requests;
mod federation;
mod group_requests;
#[cfg(test)]
mod group_requests_test;
mod groups;
#[cfg(test)]
mod groups_test;
mod hooks;
#[cfg(test)]
mod identities_test;
mod identity_sources;
mod import;
mod invitation_links;
mod invitations;
#[cfg(test)]
mod invitations_test;
mod keys;
mod log_level;
mod login;
mod node_lifecycle;
mod node_query;
mod operations;
#[cfg(test)]
mod operations_test;
mod operator_auth;
mod outbox;
#[cfg(test)]
mod outbox_test;
mod path;
mod realm_deletion;
mod realm_issuer;
mod realm_restore;
mod realms;
#[cfg(test)]
mod references_test;
mod registrations;
#[cfg(test)]
mod registrations_test;
mod responses;
#[cfg(test)]
mod restore_test;
mod scope_policies;
mod scopes;
mod sign_in_rules;
mod stale_reads;
#[cfg(test)]
mod stale_reads_test;
mod state;
mod subscriptions;
#[cfg(test)]
mod testing;
mod users;
#[cfg(test)]
mod users_test;
mod voms;
mod workload_issuers;

use axum::Router;
use woad_admin_api::{
    audit as audit_api, aup as aup_api, backup, certificate_request, claim, client, cluster as cluster_api,
    deletion_request, email_template, erasure as erasure_api, exchange, explain, group, group_request, hook,
    identity_source, invitation, lifecycle as lifecycle_api, outbox as outbox_api, realm, registration, role, scope,
    scope_policy, settings as settings_api, sign_in_rule, signing_key, user, voms as voms_api, workload_issuer,
};
use woad_http::{ErrorFormat, Metrics, Route, Routes, Services, middleware};
use woad_identity::access::Permission::{
    Administer, DecideRegistration, ManageClients, Provision, ReadAudit, ReadClients, ReadRealm, ReadRegistrations,
    ReadUsers, ReadVos,
};

use operations::OperationRegistry;

pub use backup_service::{BackupError, BackupService, BackupStream};
pub use cluster::support_bundle::{HostInfo, NodeSupportReport};
pub use node_lifecycle::{ClusterInitError, NodeLifecycle, RunningNode};
pub use node_query::NodeQuery;
pub use operator_auth::{InvalidOperatorTokenError, OperatorToken};
pub use state::AdminState;
pub use woad_admin_api::ShellVariable;
pub use woad_admin_api::backup::BackupStatus;

/// The operations that `woad restore --realm` calls on a running node.
pub mod restore_api {
    pub use woad_admin_api::audit::SEARCH_EVENTS;
    pub use woad_admin_api::backup::{CREATE as CREATE_BACKUP, CreateBackupRequest};
    pub use woad_admin_api::cluster::STATUS as CLUSTER_STATUS;
    pub use woad_admin_api::realm::SHOW as SHOW_REALM;
    pub use woad_admin_api::realm_restore::{
        BEGIN, BeginRestoreRequest, CANCEL, COMMIT, CommitRestoreRequest, RENEW, RealmRestoreStatus,
        RenewRestoreRequest, SHOW, UPLOAD, UploadBatchRequest,
    };
    pub use woad_admin_api::{BodyRequirement, EmptyBody, Endpoint};
}

/// Returns all admin API routes. Every route requires an operator.
#[must_use]
pub fn routes() -> Routes<AdminState> {
    register_operations().into_routes()
}

/// Returns the routes for a node's HTTPS listener. Every route requires an access token of the realm.
#[must_use]
pub fn realm_routes() -> Routes<Services> {
    configuration::add_realm_routes(register_operations().into_login_routes())
        .with(Route::get(woad_admin_api::login::WHOAMI_PATH, login::whoami))
}

fn register_operations() -> OperationRegistry {
    let operations = [
        add_cluster_operations,
        add_settings_operations,
        add_backup_operations,
        add_realm_operations,
        add_user_operations,
        add_group_operations,
        add_identity_source_operations,
        federation::add_operations,
        add_vo_operations,
        authorization::add_operations,
        configuration::add_operations,
    ];
    operations.into_iter().fold(OperationRegistry::new(), |operations, add_operations| add_operations(operations))
}

fn add_cluster_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with_node(&cluster_api::INIT, cluster::init::init)
        .with_node_body(&cluster_api::JOIN, cluster::join::join)
        .with(cluster_api::STATUS, cluster::status::show)
        .with(cluster_api::CONFIRM_CUSTODY, cluster::init::confirm_custody)
        .with(cluster_api::REVERTED_RESTRICTIONS, cluster::reverted_restrictions::list)
        .with(cluster_api::ACKNOWLEDGE_REVERTED, cluster::reverted_restrictions::acknowledge)
        .with(cluster_api::CREATE_JOIN_TOKEN, cluster::join::create_join_token)
        .with(cluster_api::REMOVE, cluster::remove_member::remove)
        .with(cluster_api::PROMOTE, cluster::promote_demote::promote)
        .with(cluster_api::DEMOTE, cluster::promote_demote::demote)
        .with(cluster_api::ROTATE_KEY, cluster::key_rotation::rotate_key)
        .with(cluster_api::ROTATE_CA, cluster::key_rotation::rotate_ca)
        .with(cluster_api::FINISH_ROTATION, cluster::key_rotation::finish_rotation)
        .with(cluster_api::TRANSFER, cluster::transfer_leadership::transfer_leadership)
        .with(cluster_api::PLAN_UPGRADE, cluster::upgrade::plan_upgrade)
        .with(cluster_api::FINALISE_UPGRADE, cluster::upgrade::finalise_upgrade)
        .with(cluster_api::CONSISTENCY, cluster::consistency::show)
        .with(cluster_api::VERIFY, cluster::consistency::verify)
        .with(cluster_api::PREPARE_COMPACTION, cluster::compaction::prepare)
        .with(cluster_api::COMPACT_MEMBER, cluster::compaction::compact_member)
        .with(cluster_api::STATS, cluster::stats::show)
        .with(cluster_api::PROGRAMS, cluster::binaries::show)
        .with(cluster_api::RESTART, cluster::restart::restart)
        .with(cluster_api::SUPPORT, cluster::support_bundle::show)
        .with(cluster_api::LOG_LEVELS, log_level::show)
        .with(cluster_api::SET_LOG_LEVEL, log_level::set)
        .with(explain::EXPLAIN_ERROR, failed_requests::explain)
        .with(audit_api::EVENTS, audit::list_cluster_events)
        .with(audit_api::SEARCH_EVENTS, audit_search::search_cluster)
        .with(audit_api::SET_EVENT_RETENTION, audit::set_cluster_retention)
        .with(audit_api::CHAINS, audit_archive::list_chains)
        .with(audit_api::SET_EVENT_ARCHIVING, audit_archive::set_cluster_archiving)
        .with(audit_api::ERASE_EVENT, audit::erase_cluster_event)
        .with_permission(ReadAudit, audit_api::REALM_EVENTS, audit::list_realm_events)
        .with_permission(ReadAudit, audit_api::SEARCH_REALM_EVENTS, audit_search::search_realm)
        .with(audit_api::SET_REALM_EVENT_RETENTION, audit::set_realm_retention)
        .with(audit_api::SET_REALM_EVENT_ARCHIVING, audit_archive::set_realm_archiving)
        .with(audit_api::ERASE_REALM_EVENT, audit::erase_realm_event)
        .with(outbox_api::TEST, outbox::send_test)
        .with(outbox_api::LIST, outbox::list)
        .with(outbox_api::SHOW, outbox::show)
        .with(outbox_api::RETRY, outbox::retry)
        .with(outbox_api::DROP, outbox::discard)
}

fn add_backup_operations(operations: OperationRegistry) -> OperationRegistry {
    operations.with(backup::CREATE, backups::create).with(backup::KEYS, backups::show_keys)
}

fn add_settings_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with(settings_api::SHOW, cluster_settings::show)
        .with(settings_api::UPDATE, cluster_settings::update)
        .with(settings_api::HISTORY, cluster_settings::show_history)
        .with(settings_api::ROLL_BACK, cluster_settings::roll_back)
}

fn add_realm_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with_domain_body(realm::CREATE, realms::create)
        .with(realm::LIST, realms::list)
        .with_permission(ReadRealm, realm::SHOW, realms::show)
        .with_permission_and_domain_body(Administer, realm::UPDATE, realms::update)
        .with(realm::DELETE, realm_deletion::delete)
        .with(realm::RECOVER, realm_deletion::recover)
        .with(realm::PURGE, realm_deletion::purge)
        .with(woad_admin_api::realm_restore::BEGIN, realm_restore::begin)
        .with(woad_admin_api::realm_restore::SHOW, realm_restore::show)
        .with(woad_admin_api::realm_restore::CANCEL, realm_restore::cancel)
        .with(woad_admin_api::realm_restore::RENEW, realm_restore::renew)
        .with(woad_admin_api::realm_restore::UPLOAD, realm_restore::upload)
        .with(woad_admin_api::realm_restore::COMMIT, realm_restore::commit)
        .with(realm::PREVIEW_ISSUER, realm_issuer::preview)
        .with(realm::SET_ISSUER, realm_issuer::set)
        .with(realm::RETIRE_ISSUER, realm_issuer::retire)
        .with(signing_key::KEYS, keys::list)
        .with(signing_key::ROTATE_KEY, keys::rotate_key)
        .with(signing_key::IMPORT_KEYS, keys::import_keys)
        .with(signing_key::ALLOW_EDDSA, keys::allow_eddsa)
        .with(signing_key::REVOKE_KEY, keys::revoke_key)
        .with_permission(ReadRealm, explain::EXPLAIN_TOKEN, explain_token::explain_token)
        .with_permission_and_domain_body(ManageClients, client::CREATE, clients::create)
        .with_permission(ReadClients, client::LIST, clients::list)
        .with_permission(ReadClients, client::SHOW, clients::show)
        .with_permission_and_domain_body(ManageClients, client::UPDATE, clients::update)
        .with_permission(ManageClients, client::DELETE, clients::delete)
        .with_permission(ManageClients, client::ENABLE, clients::enable)
        .with_permission(ManageClients, client::DISABLE, clients::disable)
        .with_permission(ManageClients, client::ROTATE_SECRET, client_secrets::rotate)
        .with_permission(ManageClients, client::REVOKE_OLD_SECRET, client_secrets::revoke_old)
        .with_permission(ManageClients, client::SET_LOGO, client_logo::set)
        .with_permission(ManageClients, client::REMOVE_LOGO, client_logo::remove)
        .with_permission(ReadClients, claim::LIST, claims::list)
        .with_permission(Administer, claim::SET_FOR_CLIENT, claims::set_for_client)
        .with_permission(Administer, claim::DELETE_FOR_CLIENT, claims::delete_for_client)
        .with_permission(Administer, claim::SET_FOR_SCOPE, claims::set_for_scope)
        .with_permission(Administer, claim::DELETE_FOR_SCOPE, claims::delete_for_scope)
        .with_permission(ReadClients, workload_issuer::LIST, workload_issuers::list)
        .with_permission(Administer, workload_issuer::SET, workload_issuers::set)
        .with_permission(Administer, workload_issuer::DELETE, workload_issuers::delete)
        .with_permission(ReadRealm, sign_in_rule::LIST, sign_in_rules::list)
        .with_permission(ReadRealm, sign_in_rule::LIST_FOR_CLIENT, sign_in_rules::list_for_client)
        .with_permission(ReadRealm, sign_in_rule::TRY, sign_in_rules::try_rules)
        .with_permission(Administer, sign_in_rule::SET, sign_in_rules::set)
        .with_permission(Administer, sign_in_rule::SET_FOR_CLIENT, sign_in_rules::set_for_client)
        .with_permission(ReadRealm, hook::LIST, hooks::list)
        .with_permission(Administer, hook::SET, hooks::set)
        .with_permission(Administer, hook::DELETE, hooks::delete)
        .with_permission(Administer, hook::DISABLE, hooks::disable)
        .with_permission(Administer, hook::ENABLE, hooks::enable)
        .with_permission(Administer, hook::TEST, hooks::test)
        .with_permission(Administer, scope_policy::CREATE, scope_policies::create)
        .with_permission(ReadRealm, scope_policy::LIST, scope_policies::list)
        .with_permission(ReadRealm, scope_policy::SHOW, scope_policies::show)
        .with_permission(Administer, scope_policy::REPLACE, scope_policies::replace)
        .with_permission(Administer, scope_policy::DELETE, scope_policies::delete)
        .with_permission(Administer, scope::CREATE, scopes::create)
        .with_permission(ReadRealm, scope::LIST, scopes::list)
        .with_permission(Administer, scope::REPLACE, scopes::replace)
        .with_permission(Administer, scope::DELETE, scopes::delete)
        .with_permission(Administer, exchange::CREATE, exchange_policies::create)
        .with_permission(ReadRealm, exchange::LIST, exchange_policies::list)
        .with_permission(Administer, exchange::REPLACE, exchange_policies::replace)
        .with_permission(Administer, exchange::DELETE, exchange_policies::delete)
        .with_permission(ReadRealm, email_template::LIST, email_templates::list)
        .with_permission(ReadRealm, email_template::SHOW, email_templates::show)
        .with_permission(Administer, email_template::SET, email_templates::set)
        .with_permission(Administer, email_template::RESET, email_templates::reset)
        .with_permission(ReadRealm, email_template::PREVIEW, email_templates::preview)
        .with_permission(Administer, email_template::PREVIEW_DRAFT, email_templates::preview_draft)
}

fn add_user_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with(user::CREATE_ADMINISTRATOR, users::create::create_administrator)
        .with_permission(Provision, user::CREATE, users::create::create)
        .with(user::CREATE_BATCH, users::batch::create)
        .with(woad_admin_api::import::IMPORT, import::import_records)
        .with_permission(ReadUsers, user::LIST, users::list)
        .with_permission(ReadUsers, user::SHOW, users::show)
        .with_permission(Provision, user::UPDATE, users::update)
        .with_permission(Provision, user::DELETE, users::delete)
        .with_permission(Administer, user::EXPORT_DATA, users::data_export::export_data)
        .with_permission(Administer, erasure_api::LIST, users::erasure::list)
        .with_permission(Administer, erasure_api::SHOW, users::erasure::show)
        .with_permission(Administer, erasure_api::READMIT, users::erasure::readmit)
        .with_permission(Provision, user::SUSPEND, users::suspend_resume::suspend)
        .with_permission(Provision, user::RESTORE, users::suspend_resume::resume)
        .with_permission(Provision, user::SET_END_TIME, users::end_time::set_end_time)
        .with_permission(Provision, user::CLEAR_END_TIME, users::end_time::clear_end_time)
        .with_permission(ReadRealm, user::HELD_END_TIMES, users::held_end_times::list)
        .with(user::APPLY_HELD_END_TIMES, users::held_end_times::apply)
        .with(user::DROP_HELD_END_TIMES, users::held_end_times::drop_held)
        .with_permission(Administer, user::GRANT, users::authorities::grant_authority)
        .with_permission(Administer, user::REVOKE, users::authorities::revoke_authority)
        .with_permission(Administer, role::GRANT, admin_roles::grant)
        .with_permission(ReadRealm, role::LIST, admin_roles::list)
        .with_permission(Administer, role::REVOKE, admin_roles::revoke)
        .with_permission(ReadRealm, lifecycle_api::LIST, expiry::list)
        .with_permission(Administer, lifecycle_api::APPROVE, expiry::approve)
        .with_permission(Administer, lifecycle_api::EXEMPT, expiry::exempt)
        .with_permission(ReadRegistrations, registration::LIST, registrations::list)
        .with_permission(ReadRegistrations, registration::SHOW, registrations::show)
        .with_permission(DecideRegistration(None), registration::APPROVE, registrations::approve)
        .with_permission(DecideRegistration(None), registration::REJECT, registrations::reject)
        .with_permission(DecideRegistration(None), registration::RESEND, registrations::resend)
        .with_permission(DecideRegistration(None), registration::OFFER, registrations::offer_account)
        .with_permission(DecideRegistration(None), invitation::INVITE, invitations::invite)
        .with_permission(DecideRegistration(None), invitation::LIST, invitations::list)
        .with_permission(DecideRegistration(None), invitation::RESEND, invitations::resend)
        .with_permission(DecideRegistration(None), invitation::APPROVE, invitations::approve)
        .with_permission(DecideRegistration(None), invitation::REJECT, invitations::reject)
        .with_permission(DecideRegistration(None), invitation::REVOKE, invitations::revoke)
        .with_permission(DecideRegistration(None), invitation::CREATE_LINK, invitation_links::create)
        .with_permission(DecideRegistration(None), invitation::LIST_LINKS, invitation_links::list)
        .with_permission(DecideRegistration(None), invitation::REVOKE_LINK, invitation_links::revoke)
        .with_permission(ReadRealm, aup_api::SHOW, aup::show)
        .with_permission(Administer, aup_api::SET, aup::set)
        .with_permission(Administer, aup_api::PREVIEW_EFFECT, aup::preview_effect)
        .with_permission(Administer, aup_api::REMOVE, aup::remove)
        .with_permission(ReadRealm, aup_api::SIGNATURES, users::aup_signatures::list)
        .with_permission(Administer, aup_api::SIGN, users::aup_signatures::sign)
        .with_permission(Administer, aup_api::REQUEST_SIGNATURE, users::aup_signatures::request_signature)
        .with_permission(Administer, user::SET_ATTRIBUTE, users::labels_and_attributes::set_attribute)
        .with_permission(Administer, user::REMOVE_ATTRIBUTE, users::labels_and_attributes::remove_attribute)
        .with_permission(Administer, user::SET_LABEL, users::labels_and_attributes::set_label)
        .with_permission(Administer, user::REMOVE_LABEL, users::labels_and_attributes::remove_label)
        .with_permission(Provision, user::ADD_CERTIFICATE, users::certificates::add_certificate)
        .with_permission(Provision, user::REMOVE_CERTIFICATE, users::certificates::remove_certificate)
        .with_permission(Provision, user::ADD_SSH_KEY, users::ssh_keys::add_ssh_key)
        .with_permission(Provision, user::REMOVE_SSH_KEY, users::ssh_keys::remove_ssh_key)
        .with_permission(Provision, user::LINK_ACCOUNT, users::linked_identities::link)
        .with_permission(Provision, user::UNLINK_ACCOUNT, users::linked_identities::unlink)
        .with_permission(Provision, user::SET_PASSWORD, users::password::set)
        .with_permission(Provision, user::CREATE_LINK, users::password::create_link)
        .with_permission(ReadUsers, user::FACTORS, users::factors::list)
        .with_permission(Provision, user::RESET_FACTORS, users::factors::reset)
        .with_permission(ReadAudit, user::TRUSTED_DEVICES, users::trusted_devices::list)
        .with_permission(Administer, user::REMOVE_TRUSTED_DEVICE, users::trusted_devices::remove)
        .with_permission(ReadUsers, user::SIGN_INS, users::sign_ins::list)
        .with_permission(ReadAudit, user::SESSIONS, users::sessions::list)
        .with_permission(Administer, user::TERMINATE_SESSIONS, users::sessions::terminate_all)
        .with_permission(Administer, user::TERMINATE_SESSION, users::sessions::terminate)
}

fn add_group_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with_permission(Provision, group::CREATE, groups::create)
        .with_permission(ReadUsers, group::LIST, groups::list)
        .with_permission(ReadUsers, group::TREE, groups::show_tree)
        .with_permission(ReadUsers, group::SHOW, groups::show)
        .with_permission(Provision, group::UPDATE, groups::update)
        .with_permission(Provision, group::DELETE, groups::delete)
        .with_permission(Provision, group::MOVE, groups::set_parent)
        .with_permission(Provision, group::MOVE_TO_TOP, groups::move_to_top)
        .with_permission(ReadRegistrations, group_request::LIST, group_requests::list)
        .with_permission(Provision, group_request::APPROVE, group_requests::approve)
        .with_permission(Provision, group_request::REJECT, group_requests::reject)
        .with_permission(ReadUsers, deletion_request::LIST, deletion_requests::list)
        .with_permission(Provision, deletion_request::APPROVE, deletion_requests::approve)
        .with_permission(Provision, deletion_request::REJECT, deletion_requests::reject)
        .with_permission(ReadUsers, certificate_request::LIST, certificate_requests::list)
        .with_permission(Provision, certificate_request::APPROVE, certificate_requests::approve)
        .with_permission(Provision, certificate_request::REJECT, certificate_requests::reject)
        .with_permission(ReadUsers, group::MEMBERS, groups::members::list_members)
        .with_permission(Provision, group::ADD_MEMBER, groups::members::add_member)
        .with_permission(Provision, group::REMOVE_MEMBER, groups::members::remove_member)
        .with_permission(ReadUsers, group::MANAGERS, groups::managers::list_managers)
        .with_permission(Administer, group::ADD_MANAGER, groups::managers::add_manager)
        .with_permission(Administer, group::REMOVE_MANAGER, groups::managers::remove_manager)
}

fn add_identity_source_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with_permission(Administer, identity_source::CREATE, identity_sources::create)
        .with_permission(ReadRealm, identity_source::LIST, identity_sources::list)
        .with_permission(ReadRealm, identity_source::SHOW, identity_sources::show)
        .with_permission(Administer, identity_source::UPDATE, identity_sources::update)
        .with_permission(Administer, identity_source::DELETE, identity_sources::delete)
        .with_permission(Administer, identity_source::TEST, identity_sources::test)
        .with_permission(Administer, identity_source::PREVIEW, identity_sources::preview)
        .with_permission(Administer, identity_source::SYNC, identity_sources::synchronise)
        .with_permission(ReadRealm, identity_source::USERS, identity_sources::list_users)
        .with_permission(Administer, identity_source::CREATE_KEY, identity_sources::create_key)
        .with_permission(Administer, identity_source::DELETE_KEY, identity_sources::delete_key)
        .with_permission(Administer, identity_source::MOVE, identity_sources::move_user)
        .with_permission(ReadRealm, identity_source::LINT, identity_sources::lint)
}

fn add_vo_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with(voms_api::CREATE, voms::create)
        .with_permission(ReadRealm, voms_api::LIST, voms::list)
        .with_permission(ReadRealm, voms_api::SHOW, voms::show)
        .with_permission(Administer, voms_api::UPDATE, voms::update)
        .with(voms_api::DELETE, voms::delete)
        .with(voms_api::CREATE_CSR, voms::signer::request_certificate)
        .with(voms_api::IMPORT, voms::signer::import)
        .with(voms_api::SWITCH, voms::signer::switch)
        .with_permission(ReadVos, voms_api::MEMBERS, voms::members::list_members)
        .with_permission(ReadVos, voms_api::EXPLAIN, voms::members::explain)
        .with(voms_api::MOVE_ISSUER, voms::move_issuer::move_issuer)
}

/// Builds the admin API router, wrapped in limits, logging and metrics. Unknown paths get a 404 problem.
pub fn router(admin: AdminState, metrics: Metrics) -> Router {
    middleware::wrap(routes().into_router(admin), ErrorFormat::Problem, metrics)
}
