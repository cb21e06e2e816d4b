//! Background jobs. Most of them run only on the leader, each in its own task.
//!
//! To add a job, create a file with a type that implements `Job`, and list it in `JOBS`.

mod access_reviews;
mod account_lifecycle;
mod approver_digests;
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
mod queue_backchannel_logouts;
mod realm_steps;
mod restore_drill;
mod role_policy_subscription_cleanup;
mod runner;
mod saml_clients;
mod scheduled_events;
mod subscriptions;
mod unused_clients;
mod usage_stats;
mod user_deletion;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use tokio_util::sync::CancellationToken;
use woad_http::Services;

use crate::backup::BackupService;
use crate::leadership::Leadership;
use crate::phase::DRAIN_TIMEOUT;
use crate::store::ClusterMember;
use runner::{JobDefinition, declare};

use context::JobContext;
pub use metrics::JobMetrics;
pub use outbox::{MAX_CONCURRENT_EMAILS, MAX_SMTP_CONNECTIONS, MessageDispatcher, OutboxMetrics, WEBHOOKS_PER_QUEUE};

/// The jobs that run on the leader.
const JOBS: &[JobDefinition] = &[
    declare::<user_deletion::UserDeletionJob>(),
    declare::<erasures::ErasureJob>(),
    declare::<group_deletion::GroupDeletionJob>(),
    declare::<unused_clients::UnusedClientsJob>(),
    declare::<audit_checkpoints::AuditCheckpointJob>(),
    declare::<expiring_certificates::ExpiringCertificatesJob>(),
    declare::<key_rotation::KeyRotationJob>(),
    declare::<restore_drill::RestoreDrillJob>(),
    declare::<outbox::OutboxJob>(),
    declare::<aup_reminders::AupReminderJob>(),
    declare::<approver_digests::DigestJob>(),
    declare::<group_request_reminders::GroupRequestReminderJob>(),
    declare::<expiring_memberships::ExpiringMembershipsJob>(),
    declare::<notices::NoticeJob>(),
    declare::<account_lifecycle::LifecycleJob>(),
    declare::<queue_backchannel_logouts::LogoutJob>(),
    declare::<ldap_and_saml_metadata_sync::SourceSyncJob>(),
    declare::<saml_clients::SamlClientJob>(),
    declare::<subscriptions::SubscriptionJob>(),
    declare::<access_reviews::AccessReviewJob>(),
    declare::<role_policy_subscription_cleanup::CleanupJob>(),
    declare::<group_reference_migration::ReferenceMigrationJob>(),
    declare::<scheduled_events::ScheduledEventsJob>(),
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
    let node_id = member.control().status().node.0;
    let stats_task = tokio::spawn(usage_stats::run(services.clone(), node_id, stop.clone()));
    let ctx = JobContext {
        backups,
        data_dir,
        ..JobContext::new(services, node_id, Leadership::from_member(member), metrics, dispatcher, stop)
    };
    let recovery_task = tokio::spawn(outbox::resolve_own_interrupted(ctx.for_job(outbox::OutboxJob::NAME, &ctx.stop)));
    runner::run_while_leader(JOBS, || ctx.leadership.is_held(), &ctx).await;
    ctx.dispatcher.drain(DRAIN_TIMEOUT).await;
    recovery_task.abort();
    drop((listings_task.await, activity_task.await, stats_task.await));
}
