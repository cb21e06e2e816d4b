//! The order in which due messages get free connections: the queues take turns, and each sends its most urgent message.

use std::collections::BTreeMap;

use raft_store_core::StoredRecord;
use woad_identity::events::outbox::{Outbox, Queue};

/// Tracks when each queue was last served.
#[derive(Default)]
pub(super) struct QueueRotation {
    /// The sequence number of each queue's last attempt, kept while the queue has due messages.
    last_served: BTreeMap<Queue, u64>,
    attempts: u64,
}

impl QueueRotation {
    /// Offers each message to `start`, which returns whether a connection was free for it. Messages of one queue and
    /// priority keep their order.
    pub(super) fn offer(
        &mut self,
        mut due_messages: Vec<StoredRecord<Outbox>>,
        mut start: impl FnMut(StoredRecord<Outbox>) -> bool,
    ) {
        let before = std::mem::take(&mut self.last_served);
        let mut positions = BTreeMap::new();
        let mut ordered = Vec::with_capacity(due_messages.len());
        due_messages.sort_by_key(|message| message.row.priority());
        for message in due_messages {
            let Ok(queue) = Queue::from_message(&message.key, &message.row) else { continue };
            // A queue joins at the back: one that returns after each failure must not overtake those that have waited.
            let last_served = before.get(&queue).copied().unwrap_or(self.attempts);
            let position = positions.entry(queue.clone()).or_insert(0_usize);
            *position += 1;
            self.last_served.insert(queue.clone(), last_served);
            ordered.push(((*position, last_served), queue, message));
        }
        ordered.sort_by_key(|(order, ..)| *order);
        for (_, queue, message) in ordered {
            if start(message) {
                self.attempts += 1;
                self.last_served.insert(queue, self.attempts);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use woad_identity::events::outbox::OutboxMessage;
    use woad_identity::ids::MessageId;

    use super::*;

    fn email(number: u8, (realm, priority): (&str, u32)) -> StoredRecord<Outbox> {
        let row = OutboxMessage { kind: 1, state: 1, priority, ..OutboxMessage::default() };
        StoredRecord::<Outbox>::uncommitted((realm.to_owned(), MessageId([number; 16])), row)
    }

    /// Offers the messages to one free connection, and returns the number of the one that gets it.
    fn send_one(rotation: &mut QueueRotation, due_messages: Vec<StoredRecord<Outbox>>) -> u8 {
        let mut chosen = None;
        rotation.offer(due_messages, |message| *chosen.get_or_insert(message.key.1) == message.key.1);
        chosen.unwrap().0[0]
    }

    #[test]
    fn queues_that_return_after_each_failure_do_not_overtake_one_that_waits() {
        let mut rotation = QueueRotation::default();
        let sent = ["a", "b"].map(|failing| send_one(&mut rotation, vec![email(0, (failing, 2)), email(1, ("z", 2))]));
        assert_eq!(sent, [0, 1]);
    }

    #[test]
    fn with_one_free_connection_realms_take_turns_and_each_sends_its_urgent_messages_first() {
        let urgent = 2;
        let bulk = 5;
        let emails = [("a", bulk), ("a", urgent), ("a", urgent), ("a", urgent), ("b", bulk), ("b", bulk)];
        let mut waiting: Vec<_> = (0..).zip(emails).map(|(number, message)| email(number, message)).collect();
        let mut rotation = QueueRotation::default();
        let mut sent = Vec::new();
        while !waiting.is_empty() {
            let number = send_one(&mut rotation, waiting.clone());
            waiting.retain(|message| message.key.1.0[0] != number);
            sent.push(number);
        }
        assert_eq!(sent, [1, 4, 2, 5, 3, 0]);
    }
}
