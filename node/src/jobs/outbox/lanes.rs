//! How many messages may be on their way to one receiver, and how long one is left alone that does not answer.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use woad_identity::outbox::{Kind, MessageKey};
use woad_outgoing::Purpose;

/// Mails that are being sent at once.
pub const MAILS_AT_ONCE: usize = 4;
/// How long a receiver is left alone after it could not be reached once. The time doubles.
const REST: Duration = Duration::from_millis(500);
/// The longest such time: when the receiver is back, nobody should have to wait long.
const MOST_REST: Duration = Duration::from_secs(30);

/// The way to one receiver.
#[derive(Default)]
struct Lane {
    busy: usize,
    /// How often in a row it could not be reached.
    failures: u32,
    rests_until: Option<Instant>,
}

/// The ways to all receivers, and what is on them.
#[derive(Default)]
pub(super) struct Lanes {
    lanes: BTreeMap<(Kind, String), Lane>,
    under_way: BTreeSet<MessageKey>,
}

const fn places(kind: Kind) -> usize {
    match kind {
        Kind::Mail => MAILS_AT_ONCE,
        Kind::Webhook => Purpose::Webhooks.places_of_server(),
    }
}

const fn places_of_all(kind: Kind) -> usize {
    match kind {
        Kind::Mail => MAILS_AT_ONCE,
        Kind::Webhook => Purpose::Webhooks.places(),
    }
}

impl Lanes {
    /// Takes a place for a message; `false`: there is none now.
    pub(super) fn enter(&mut self, kind: Kind, host: &str, at: &MessageKey) -> bool {
        let of_kind = || self.lanes.iter().filter(|((of, _), _)| *of == kind).map(|(_, lane)| lane);
        let all: usize = of_kind().map(|lane| lane.busy).sum();
        let failing: usize = of_kind().filter(|lane| lane.failures > 0).map(|lane| lane.busy).sum();
        let lane = self.lanes.entry((kind, host.to_owned())).or_default();
        // Half of the connections are reserved for servers whose last attempt did not fail.
        if kind == Kind::Webhook && lane.failures > 0 && failing >= places_of_all(kind) / 2 {
            return false;
        }
        let rests = lane.rests_until.is_some_and(|until| Instant::now() < until);
        if rests || lane.busy >= places(kind) || all >= places_of_all(kind) || self.under_way.contains(at) {
            return false;
        }
        lane.busy += 1;
        self.under_way.insert(at.clone())
    }

    /// Gives the place back. Says whether the receiver could be reached before, and can't be now. `reached` is `None` if
    /// nothing was sent, which leaves the backoff as it is.
    pub(super) fn leave(&mut self, kind: Kind, host: &str, at: &MessageKey, reached: Option<bool>) -> bool {
        self.under_way.remove(at);
        let key = (kind, host.to_owned());
        let Some(lane) = self.lanes.get_mut(&key) else { return false };
        lane.busy = lane.busy.saturating_sub(1);
        if reached.is_none() && lane.failures > 0 {
            return false;
        }
        if reached.unwrap_or(true) {
            (lane.failures, lane.rests_until) = (0, None);
            if lane.busy == 0 {
                self.lanes.remove(&key);
            }
            false
        } else {
            let rest = REST.saturating_mul(2_u32.saturating_pow(lane.failures)).min(MOST_REST);
            lane.failures = lane.failures.saturating_add(1);
            lane.rests_until = Some(Instant::now() + rest);
            lane.failures == 1
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.under_way.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use woad_identity::ids::MessageId;

    use super::*;

    fn at(number: u8) -> MessageKey {
        (String::new(), MessageId([number; 16]))
    }

    #[test]
    fn an_attempt_that_sent_nothing_does_not_end_the_backoff() {
        let key = (Kind::Webhook, "a".to_owned());
        let mut lanes =
            Lanes { lanes: [(key.clone(), Lane { failures: 3, ..Lane::default() })].into(), ..Lanes::default() };
        assert!(lanes.enter(Kind::Webhook, "a", &at(1)) && !lanes.leave(Kind::Webhook, "a", &at(1), None));
        assert_eq!(lanes.lanes.get(&key).map(|lane| (lane.failures, lane.busy)), Some((3, 0)));
    }

    #[test]
    fn unreachable_servers_leave_half_of_the_connections_to_the_others() {
        let failed = |number: u8| ((Kind::Webhook, number.to_string()), Lane { failures: 1, ..Lane::default() });
        let mut lanes = Lanes { lanes: (0..20).map(failed).collect(), ..Lanes::default() };
        let mut enter = |number: &u8| lanes.enter(Kind::Webhook, &number.to_string(), &at(*number));
        assert_eq!([(0..20).filter(&mut enter).count(), (20..40).filter(&mut enter).count()], [8, 8]);
    }

    #[test]
    fn a_receiver_that_is_slow_or_down_holds_up_no_other() {
        let mut lanes = Lanes::default();
        let mut enter = |host: &str, number| lanes.enter(Kind::Webhook, host, &at(number));
        assert!(enter("a", 1) && !enter("a", 1) && enter("a", 2) && !enter("a", 3), "two at once");
        assert!(enter("b", 4));
        assert!(lanes.enter(Kind::Mail, "", &at(5)));
        assert!(lanes.leave(Kind::Webhook, "a", &at(1), Some(false)), "that is news");
        assert!(!lanes.enter(Kind::Webhook, "a", &at(3)), "it is left alone");
        assert!(lanes.enter(Kind::Webhook, "b", &at(6)));
        assert!(!lanes.leave(Kind::Webhook, "a", &at(2), Some(true)));
        assert!(lanes.enter(Kind::Webhook, "a", &at(3)), "it is there");
    }
}
