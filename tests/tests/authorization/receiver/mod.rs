//! A receiver for SCIM, webhooks, Shared Signals and SMTP that misbehaves on request: it limits the rate, hangs, rejects
//! single items and drops connections.

mod https;
mod scim;
mod smtp;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use woad_tests::eventually;

use crate::fixture::TIMEOUT;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// Responds with this status and error code.
    Reject(u16, &'static str),
    /// Asks for a delay of this many seconds.
    Throttle(u64),
    /// Never responds.
    Hang,
    /// Closes the connection without a response. An HTTP request is processed first.
    Drop,
}

/// A token bucket for each kind of request.
#[derive(Clone, Copy)]
pub(crate) struct RateLimit {
    pub(crate) burst: f64,
    pub(crate) per_minute: f64,
}

/// Slack's limit for creating, updating or deleting users, each of which it counts separately.
pub(crate) const SLACK_LIMIT: RateLimit = RateLimit { burst: 20.0, per_minute: 180.0 };

#[derive(Clone, Debug)]
pub(crate) struct ReceivedRequest {
    /// The method, path and decoded body; for SMTP, the recipient.
    pub(crate) text: String,
    pub(crate) time: Instant,
    pub(crate) fault: Option<Fault>,
}

#[derive(Default)]
pub(crate) struct ReceiverState {
    pub(crate) requests: Vec<ReceivedRequest>,
    pub(crate) directory: scim::Directory,
    pub(crate) limit: Option<RateLimit>,
    /// Each fault with the text of the requests that it applies to, and the number of times that it still does.
    pub(crate) faults: Vec<(String, Fault, usize)>,
    /// The tokens of each bucket, and when they were counted.
    buckets: BTreeMap<String, (f64, Instant)>,
}

impl ReceiverState {
    fn take_token(&mut self, kind: &str) -> bool {
        let Some(limit) = self.limit else { return true };
        let (tokens, counted) = self.buckets.entry(kind.to_owned()).or_insert((limit.burst, Instant::now()));
        let available = limit.burst.min(*tokens + counted.elapsed().as_secs_f64() * limit.per_minute / 60.0);
        *counted = Instant::now();
        *tokens = if available >= 1.0 { available - 1.0 } else { available };
        available >= 1.0
    }

    /// Records a request, and returns the fault that it meets.
    fn receive(&mut self, kind: &str, text: String) -> Option<Fault> {
        let fault = if self.take_token(kind) {
            let rule = self.faults.iter_mut().find(|(pattern, _, times)| *times != 0 && text.contains(pattern));
            rule.map(|(_, fault, times)| {
                *times -= 1;
                *fault
            })
        } else {
            Some(Fault::Throttle(1))
        };
        self.requests.push(ReceivedRequest { text, time: Instant::now(), fault });
        fault
    }

    pub(crate) fn matching(&self, pattern: &str) -> Vec<ReceivedRequest> {
        self.requests.iter().filter(|request| request.text.contains(pattern)).cloned().collect()
    }

    pub(crate) fn has_accepted(&self, pattern: &str) -> bool {
        self.matching(pattern).iter().any(|request| request.fault.is_none())
    }
}

#[derive(Clone, Default)]
pub(crate) struct Receiver(Arc<Mutex<ReceiverState>>);

impl Receiver {
    pub(crate) fn state(&self) -> MutexGuard<'_, ReceiverState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Applies a fault to the next request that contains a text.
    pub(crate) fn fail_once(&self, pattern: &str, fault: Fault) {
        self.state().faults.push((pattern.to_owned(), fault, 1));
    }

    /// Applies a fault to every request that contains a text.
    pub(crate) fn fail_always(&self, pattern: &str, fault: Fault) {
        self.state().faults.push((pattern.to_owned(), fault, usize::MAX));
    }

    pub(crate) async fn wait_until(&self, description: &str, condition: impl Fn(&ReceiverState) -> bool) -> Result<()> {
        self.wait_at_most(TIMEOUT, description, condition).await
    }

    pub(crate) async fn wait_at_most(
        &self,
        timeout: Duration,
        description: &str,
        condition: impl Fn(&ReceiverState) -> bool,
    ) -> Result<()> {
        let result = eventually(description, timeout, async || condition(&self.state()).then_some(())).await;
        result.map(drop).with_context(|| {
            let requests = &self.state().requests;
            format!("the last of {} requests: {:#?}", requests.len(), requests.rchunks(5).next())
        })
    }
}
