//! Background jobs. Most of them run only on the leader, each in its own task.
//!
//! To add a job, create a file with a type that implements `RealmJob`, or `Job` if its work does not belong to one
//! realm, and list it in `JOBS`.

mod access_reviews;
mod account_lifecycle;
mod approver_digests;
mod archive_access;
mod audit_archive;
mod audit_checkpoints;
mod aup_reminders;
mod backpressure;
mod context;
mod erasures;
mod expiring_certificates;
mod expiring_memberships;
mod fence;
mod group_deletion;
mod group_reference_migration;
mod group_request_reminders;
mod key_rotation;
mod last_activity;
mod ldap_and_saml_metadata_sync;
mod listings;
mod metrics;
mod notices;
mod outbox;
mod query_cache;
mod queue_backchannel_logouts;
mod realm_batches;
mod realm_gauge;
mod realm_purge;
mod realm_restore;
mod realm_runner;
mod realm_steps;
mod restore_drill;
mod role_policy_subscription_cleanup;
mod runner;
mod saml_clients;
mod scheduled_events;
mod store_errors;
mod subscriptions;
mod unused_clients;
mod usage_stats;
mod user_deletion;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::StoreError;
use tokio_util::sync::CancellationToken;
use woad_http::Services;
use woad_identity::RealmId;

use crate::backup::BackupService;
use crate::leadership::Leadership;
use crate::phase::DRAIN_TIMEOUT;
use crate::store::ClusterMember;
use runner::{JobDefinition, declare, declare_per_realm};

use context::JobContext;
pub use metrics::JobMetrics;
pub use outbox::{MAX_CONCURRENT_EMAILS, MAX_SMTP_CONNECTIONS, MessageDispatcher, OutboxMetrics, WEBHOOKS_PER_QUEUE};
pub(crate) use store_errors::is_store_failure;

/// The jobs that run on the leader.
const JOBS: &[JobDefinition] = &[
    declare_per_realm::<user_deletion::UserDeletionJob>(),
    declare_per_realm::<erasures::ErasureJob>(),
    declare_per_realm::<group_deletion::GroupDeletionJob>(),
    declare_per_realm::<unused_clients::UnusedClientsJob>(),
    declare::<audit_checkpoints::AuditCheckpointJob>(),
    declare_per_realm::<audit_checkpoints::AuditCheckpointJob>(),
    declare::<audit_archive::AuditArchiveJob>(),
    declare_per_realm::<audit_archive::AuditArchiveJob>(),
    declare::<realm_purge::RealmPurgeJob>(),
    declare::<realm_restore::RealmRestoreJob>(),
    declare_per_realm::<expiring_certificates::ExpiringCertificatesJob>(),
    declare_per_realm::<key_rotation::KeyRotationJob>(),
    declare::<restore_drill::RestoreDrillJob>(),
    declare::<outbox::OutboxJob>(),
    declare_per_realm::<aup_reminders::AupReminderJob>(),
    declare_per_realm::<approver_digests::DigestJob>(),
    declare_per_realm::<group_request_reminders::GroupRequestReminderJob>(),
    declare_per_realm::<expiring_memberships::ExpiringMembershipsJob>(),
    declare_per_realm::<notices::NoticeJob>(),
    declare_per_realm::<account_lifecycle::LifecycleJob>(),
    declare_per_realm::<queue_backchannel_logouts::LogoutJob>(),
    declare_per_realm::<ldap_and_saml_metadata_sync::SourceSyncJob>(),
    declare_per_realm::<saml_clients::SamlClientJob>(),
    declare_per_realm::<subscriptions::SubscriptionJob>(),
    declare_per_realm::<access_reviews::AccessReviewJob>(),
    declare_per_realm::<role_policy_subscription_cleanup::CleanupJob>(),
    declare_per_realm::<group_reference_migration::ReferenceMigrationJob>(),
    declare_per_realm::<scheduled_events::ScheduledEventsJob>(),
];

/// A job that runs on the leader. It is created afresh each time the node becomes the leader, and knows only the stored
/// state of earlier terms.
///
/// A deposed leader may run its jobs for a few more seconds, and a node may exit in the middle of a round. So every
/// step is a transaction that determines for itself what remains to be done, and every request to another server needs
/// a [`SendPermit`](fence::SendPermit).
trait Job: Default + Send + 'static {
    /// The job's name in metrics, in the audit log and in its request IDs.
    const NAME: &'static str;
    /// The delay between the end of one round and the start of the next. The first round starts immediately.
    const INTERVAL: Duration;

    /// Does the work that is due. It may take any time and wait for other servers without delaying other jobs. Once
    /// [`JobContext::is_cancelled`] is true it should return soon, and it is dropped [shortly
    /// afterwards](runner::STOP_GRACE_PERIOD).
    fn run_round(&mut self, ctx: &JobContext) -> impl Future<Output = ()> + Send;
}

/// A [`Job`] that runs separately for each realm, each in its own task and with its own state. The task starts when the
/// realm is created or recovered, and is dropped when the realm is deleted.
trait RealmJob: Default + Send + 'static {
    /// See [`Job::NAME`].
    const NAME: &'static str;
    /// See [`Job::INTERVAL`].
    const INTERVAL: Duration;

    /// Does the work that is due in one realm, like [`Job::run_round`]. An error is logged and counted, and the round
    /// is retried within half a minute. Long scans must use [`JobContext::scan_step`].
    fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> impl Future<Output = Result<(), StoreError>> + Send;
}

/// Runs all jobs until `stop` is cancelled. Stopping takes at most half a second, or [`DRAIN_TIMEOUT`] while messages
/// are being sent.
pub async fn run(
    services: Services,
    member: Arc<dyn ClusterMember>,
    backups: Option<Arc<BackupService>>,
    metrics: JobMetrics,
    dispatcher: Arc<MessageDispatcher>,
    data_dir: PathBuf,
    stop: CancellationToken,
) {
    let listings_task = tokio::spawn(listings::run(services.clone(), stop.clone()));
    let activity_task = tokio::spawn(last_activity::run(services.clone(), stop.clone()));
    let discard_task = tokio::spawn(realm_purge::discard_buffered_counts(services.clone(), stop.clone()));
    let cache_task = tokio::spawn(query_cache::run(services.clone(), stop.clone()));
    let node_id = member.control().status().node.0;
    let stats_task = tokio::spawn(usage_stats::run(services.clone(), node_id, stop.clone()));
    let ctx = JobContext {
        cluster_id: member.control().status().cluster_id,
        backups,
        data_dir,
        ..JobContext::new(services, node_id, Leadership::from_member(member), metrics, dispatcher, stop)
    };
    let recovery_task = tokio::spawn(outbox::resolve_own_interrupted(ctx.for_job(outbox::OutboxJob::NAME, &ctx.stop)));
    runner::run_while_leader(JOBS, || ctx.leadership.is_held(), &ctx).await;
    ctx.dispatcher.drain(DRAIN_TIMEOUT).await;
    recovery_task.abort();
    drop((listings_task.await, activity_task.await, discard_task.await, cache_task.await, stats_task.await));
}
