//! Limits concurrent deliveries to each destination, and backs off from unreachable destinations.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;
use woad_identity::events::outbox::{MessageKey, MessageKind, Priority, Queue};

use super::pool::{ConnectionPool, TrafficClass};

/// The maximum number of emails that are sent concurrently, not counting stalled ones.
pub const MAX_CONCURRENT_EMAILS: usize = 4;
/// The maximum number of connections to the SMTP server, including those of stalled emails, but not overflow
/// connections.
pub const MAX_SMTP_CONNECTIONS: usize = 16;
/// The maximum number of webhooks that one realm sends to one server concurrently.
pub const WEBHOOKS_PER_QUEUE: usize = 2;
/// An email is considered stalled this long after the SMTP server accepted the sender, for example while the server
/// waits for the recipient's name server.
const STALLED_AFTER: Duration = Duration::from_secs(2);
/// The backoff after the first failure to reach a destination. It doubles with each further failure.
const MIN_BACKOFF: Duration = Duration::from_millis(500);
/// The maximum backoff, kept short so that delivery resumes soon after the destination is back.
const MAX_BACKOFF: Duration = Duration::from_secs(30);

/// The key of the SMTP server's lane.
const SMTP_LANE: Queue = Queue { realm: String::new(), kind: MessageKind::Mail, destination: String::new() };

/// The connection of an attempt in progress.
struct LaneConnection {
    class: TrafficClass,
    started: Instant,
    /// When the SMTP server accepted the sender.
    smtp_reached_at: Option<Instant>,
}

/// The delivery state of one destination.
#[derive(Default)]
struct DeliveryLane {
    attempts: BTreeMap<MessageKey, LaneConnection>,
    /// The number of consecutive failures to reach the destination.
    failures: u32,
    backoff_until: Option<Instant>,
}

impl DeliveryLane {
    fn has_room(&self, kind: MessageKind) -> bool {
        let limit = match kind {
            MessageKind::Mail => MAX_CONCURRENT_EMAILS,
            MessageKind::Webhook => WEBHOOKS_PER_QUEUE,
        };
        let is_active = |attempt: &&LaneConnection| {
            attempt.smtp_reached_at.is_none_or(|reached_at| reached_at.elapsed() < STALLED_AFTER)
        };
        self.attempts.values().filter(is_active).count() < limit && !self.is_backing_off(Instant::now())
    }

    fn is_backing_off(&self, time: Instant) -> bool {
        self.backoff_until.is_some_and(|until| time < until)
    }

    const fn record_success(&mut self) {
        self.failures = 0;
        self.backoff_until = None;
    }

    /// Records a failure. Attempts that were in progress together count as one failure.
    fn record_failure(&mut self, started: Instant) {
        if !self.is_backing_off(started) {
            let backoff = MIN_BACKOFF.saturating_mul(2_u32.saturating_pow(self.failures)).min(MAX_BACKOFF);
            self.failures = self.failures.saturating_add(1);
            self.backoff_until = Some(Instant::now() + backoff);
        }
    }
}

/// Whether an attempt reached its destination.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ConnectionOutcome {
    Reached,
    Unreachable,
    /// Nothing was sent, which leaves the backoff unchanged.
    NotAttempted,
}

/// The destinations that have attempts in progress or could not be reached.
pub(super) struct DeliveryLanes {
    by_queue: BTreeMap<Queue, DeliveryLane>,
    smtp_pool: ConnectionPool,
    webhook_pool: ConnectionPool,
}

/// Returns the key of a queue's lane. All realms share the SMTP server's lane. For webhooks each realm has its own,
/// because a server may hang on only one realm's paths.
fn lane_key(queue: &Queue) -> Queue {
    match queue.kind {
        MessageKind::Mail => SMTP_LANE,
        MessageKind::Webhook => queue.clone(),
    }
}

impl DeliveryLanes {
    pub(super) const fn new(webhook_connections: usize) -> Self {
        Self {
            by_queue: BTreeMap::new(),
            smtp_pool: ConnectionPool::new(MAX_SMTP_CONNECTIONS),
            webhook_pool: ConnectionPool::new(webhook_connections),
        }
    }

    const fn pool(&mut self, kind: MessageKind) -> &mut ConnectionPool {
        match kind {
            MessageKind::Mail => &mut self.smtp_pool,
            MessageKind::Webhook => &mut self.webhook_pool,
        }
    }

    /// Acquires a connection for a message. Returns `false` if none is available.
    pub(super) fn try_acquire(&mut self, queue: &Queue, priority: Priority, message: &MessageKey) -> bool {
        let key = lane_key(queue);
        let lane = self.by_queue.get(&key);
        if lane.is_some_and(|lane| !lane.has_room(queue.kind) || lane.attempts.contains_key(message)) {
            return false;
        }
        let class =
            TrafficClass { realm: queue.realm.clone(), priority, is_retry: lane.is_some_and(|lane| lane.failures > 0) };
        if !self.pool(queue.kind).acquire(&class) {
            return false;
        }
        let connection = LaneConnection { class, started: Instant::now(), smtp_reached_at: None };
        self.by_queue.entry(key).or_default().attempts.insert(message.clone(), connection);
        true
    }

    /// Records that the SMTP server works, however long it then takes to process this email.
    pub(super) fn record_smtp_reached(&mut self, message: &MessageKey) {
        let Some(lane) = self.by_queue.get_mut(&SMTP_LANE) else { return };
        lane.record_success();
        if let Some(connection) = lane.attempts.get_mut(message) {
            connection.smtp_reached_at = Some(Instant::now());
        }
    }

    /// Releases the connection. Returns whether the destination has just become unreachable.
    pub(super) fn release(&mut self, queue: &Queue, message: &MessageKey, outcome: ConnectionOutcome) -> bool {
        let Some((key, mut lane)) = self.by_queue.remove_entry(&lane_key(queue)) else { return false };
        // An SMTP server that is serving other connections is not down, but only limits their number.
        let is_serving = lane.attempts.values().any(|attempt| attempt.smtp_reached_at.is_some());
        let is_first_failure = outcome == ConnectionOutcome::Unreachable && lane.failures == 0 && !is_serving;
        if let Some(LaneConnection { class, started, .. }) = lane.attempts.remove(message) {
            self.pool(queue.kind).release(class);
            match outcome {
                ConnectionOutcome::Reached => lane.record_success(),
                ConnectionOutcome::Unreachable => lane.record_failure(started),
                ConnectionOutcome::NotAttempted => {}
            }
        }
        if lane.failures > 0 || !lane.attempts.is_empty() {
            self.by_queue.insert(key, lane);
        }
        is_first_failure
    }

    pub(super) fn is_empty(&self) -> bool {
        self.smtp_pool.is_idle() && self.webhook_pool.is_idle()
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;
    use woad_identity::ids::MessageId;

    use super::*;

    fn message(queue: &Queue, number: u8) -> MessageKey {
        (queue.realm.clone(), MessageId([number; 16]))
    }

    fn webhooks(realm: &str, server: &str) -> Queue {
        Queue { realm: realm.to_owned(), kind: MessageKind::Webhook, destination: server.to_owned() }
    }

    fn emails(realm: &str) -> Queue {
        Queue { kind: MessageKind::Mail, ..webhooks(realm, "") }
    }

    /// Offers a backlog, and returns how many more of its messages get a connection.
    fn fill(lanes: &mut DeliveryLanes, queue: &Queue) -> usize {
        (0..50).filter(|number| lanes.try_acquire(queue, Priority::Urgent, &message(queue, *number))).count()
    }

    #[tokio::test(start_paused = true)]
    async fn a_destination_that_is_down_delays_no_other_server_or_realm() {
        let mut lanes = DeliveryLanes::new(32);
        let down_queue = webhooks("cms", "a");
        assert_eq!(fill(&mut lanes, &down_queue), 2);
        assert!(lanes.release(&down_queue, &message(&down_queue, 0), ConnectionOutcome::Unreachable));
        let queues = [down_queue.clone(), webhooks("cms", "b"), webhooks("atlas", "a"), emails("cms")];
        assert_eq!(queues.map(|queue| fill(&mut lanes, &queue)), [0, 2, 2, 4]);
        assert!(!lanes.release(&down_queue, &message(&down_queue, 1), ConnectionOutcome::Reached));
        assert_eq!(fill(&mut lanes, &down_queue), 2, "a success ends the backoff");
    }

    #[tokio::test(start_paused = true)]
    async fn an_attempt_that_sent_nothing_does_not_end_the_backoff() {
        let mut lanes = DeliveryLanes::new(32);
        let down_queue = webhooks("cms", "a");
        fill(&mut lanes, &down_queue);
        assert!(
            lanes.release(&down_queue, &message(&down_queue, 0), ConnectionOutcome::Unreachable)
                && !lanes.release(&down_queue, &message(&down_queue, 1), ConnectionOutcome::NotAttempted)
        );
        assert!(fill(&mut lanes, &down_queue) == 0 && lanes.is_empty());
        advance(MIN_BACKOFF).await;
        assert_eq!(fill(&mut lanes, &down_queue), 2);
    }

    #[tokio::test(start_paused = true)]
    async fn stalled_emails_free_their_slot_and_leave_connections_for_other_realms() {
        let mut lanes = DeliveryLanes::new(32);
        let mut started = Vec::new();
        for realm in ["cms", "cms", "cms", "atlas"] {
            started.push(fill(&mut lanes, &emails(realm)));
            (0..50).for_each(|number| lanes.record_smtp_reached(&message(&emails(realm), number)));
            advance(STALLED_AFTER).await;
        }
        assert_eq!(started, [4, 4, 0, 4]);
    }

    /// Starts emails that all stall, until no more start. Returns their number.
    async fn stall_all(lanes: &mut DeliveryLanes, realm: &str, priority: Priority) -> usize {
        let queue = emails(realm);
        let mut total = 0;
        loop {
            let started =
                (0..50).filter(|number| lanes.try_acquire(&queue, priority, &message(&queue, *number))).count();
            if started == 0 {
                return total;
            }
            total += started;
            (0..50).for_each(|number| lanes.record_smtp_reached(&message(&queue, number)));
            advance(STALLED_AFTER).await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn realm_whose_emails_of_all_priorities_stall_leaves_every_other_realm_a_connection() {
        let mut lanes = DeliveryLanes::new(32);
        let mut started = Vec::new();
        for priority in [Priority::Bulk, Priority::Lifecycle, Priority::Notice, Priority::Urgent] {
            started.push(stall_all(&mut lanes, "cms", priority).await);
        }
        for realm in ["atlas", "alice"] {
            started.push(stall_all(&mut lanes, realm, Priority::Notice).await);
        }
        assert_eq!(started, [6, 3, 2, 3, 1, 1]);
    }

    #[tokio::test(start_paused = true)]
    async fn silent_smtp_server_gets_no_additional_connections_and_one_step_of_backoff() {
        let mut lanes = DeliveryLanes::new(32);
        let queue = emails("cms");
        for started in [4, 0] {
            assert_eq!(fill(&mut lanes, &queue), started);
            advance(STALLED_AFTER).await;
        }
        let first_failures =
            (0..4).filter(|number| lanes.release(&queue, &message(&queue, *number), ConnectionOutcome::Unreachable));
        assert_eq!(first_failures.count(), 1);
        advance(MIN_BACKOFF).await;
        assert_eq!(fill(&mut lanes, &queue), 4);
    }

    #[tokio::test(start_paused = true)]
    async fn smtp_server_that_limits_connections_is_not_reported_as_down() {
        let mut lanes = DeliveryLanes::new(32);
        let queue = emails("cms");
        fill(&mut lanes, &queue);
        lanes.record_smtp_reached(&message(&queue, 0));
        assert!(!lanes.release(&queue, &message(&queue, 3), ConnectionOutcome::Unreachable));
        assert_eq!(fill(&mut lanes, &queue), 0, "the backoff applies");
        lanes.record_smtp_reached(&message(&queue, 1));
        assert_eq!(fill(&mut lanes, &queue), 1);
    }
}
