//! Background jobs. Most of them run only on the leader, each in its own task.
//!
//! To add a job, create a file with a type that implements `Job`, and list it in `JOBS`.

mod checkpoints;
mod deletions;
mod digests;
mod directories;
mod ending_certificates;
mod ending_memberships;
mod erasures;
mod fence;
mod figures;
mod group_remains;
mod group_requests;
mod held;
mod lead;
mod lifecycles;
mod listings;
mod logouts;
mod metrics;
mod notices;
mod outbox;
mod realm_steps;
mod receivers;
mod references;
mod restore_drill;
mod reviews;
mod role_remains;
mod scheduled_events;
mod signing_keys;
mod unused_clients;
mod usage_rules;
mod uses;
mod work;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use tokio_util::sync::CancellationToken;
use woad_http::Services;

use crate::backup::Backups;
use crate::leadership::Leadership;
use crate::phase::DRAIN;
use crate::store::Member;
use lead::{Declared, declare};

pub use metrics::JobMetrics;
pub use outbox::{MAIL_CONNECTIONS, MAILS_AT_ONCE, OutboxMetrics, Post, WEBHOOKS_PER_QUEUE};
use work::Work;

/// The jobs that run on the leader.
const JOBS: &[Declared] = &[
    declare::<deletions::Deletions>(),
    declare::<erasures::Erasures>(),
    declare::<group_remains::GroupRemains>(),
    declare::<unused_clients::UnusedClients>(),
    declare::<checkpoints::Checkpoints>(),
    declare::<ending_certificates::EndingCertificates>(),
    declare::<signing_keys::SigningKeys>(),
    declare::<restore_drill::RestoreDrill>(),
    declare::<outbox::Outbox>(),
    declare::<usage_rules::UsageRules>(),
    declare::<digests::Digests>(),
    declare::<group_requests::GroupRequests>(),
    declare::<ending_memberships::EndingMemberships>(),
    declare::<notices::Notices>(),
    declare::<lifecycles::Lifecycles>(),
    declare::<logouts::Logouts>(),
    declare::<directories::Directories>(),
    declare::<receivers::Receivers>(),
    declare::<reviews::Reviews>(),
    declare::<role_remains::RoleRemains>(),
    declare::<references::ReferenceMigration>(),
    declare::<scheduled_events::ScheduledEvents>(),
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
    const EVERY: Duration;

    /// Does the work that is due. It may take any time and wait for other servers without delaying other jobs. Once
    /// [`Work::is_over`] is true it should return soon, and it is dropped [shortly afterwards](lead::GRACE).
    fn round(&mut self, work: &Work) -> impl Future<Output = ()> + Send;
}

/// Runs all jobs until `stop` is cancelled. Stopping takes at most half a second, or [`DRAIN`] while messages are being
/// sent.
pub async fn run(
    services: Services,
    member: Arc<dyn Member>,
    backups: Option<Arc<Backups>>,
    metrics: JobMetrics,
    (post, folder): (Arc<Post>, PathBuf),
    stop: CancellationToken,
) {
    let lists = tokio::spawn(listings::run(services.clone(), stop.clone()));
    let active = tokio::spawn(uses::run(services.clone(), stop.clone()));
    let own = member.control().status().node.0;
    let counting = tokio::spawn(figures::run(services.clone(), own, stop.clone()));
    let work = Work { backups, folder, ..Work::new(services, own, Leadership::of(member), metrics, post, stop) };
    let settling = tokio::spawn(outbox::settle_own(work.of(outbox::Outbox::NAME, &work.stop)));
    lead::follow(JOBS, || work.leadership.is_held(), &work).await;
    work.post.finish(DRAIN).await;
    settling.abort();
    drop((lists.await, active.await, counting.await));
}
