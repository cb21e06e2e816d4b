//! Load generator that creates users at a steady rate and records the time window in which each was created.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime};

use anyhow::Result;
use http::Method;
use tokio::task::JoinSet;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use woad_tests::{HttpsEndpoint, ScimClient, eventually};

/// The number of concurrent requests on each node.
const TASKS_PER_NODE: u32 = 4;
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(30);

/// A user whose creation was acknowledged.
#[derive(Clone, Debug)]
pub(crate) struct CreatedUser {
    pub(crate) user_name: String,
    pub(crate) requested_at: SystemTime,
    pub(crate) acknowledged_at: SystemTime,
}

/// A stream of requests that runs until it is stopped.
pub(crate) struct LoadGenerator {
    tasks: JoinSet<()>,
    stop: CancellationToken,
    created_users: Arc<Mutex<Vec<CreatedUser>>>,
}

async fn create_user(scim: &ScimClient, user_name: String) -> Result<CreatedUser> {
    let mut body = ScimClient::user_body(&user_name);
    // Leave out the password, because hashing would dominate the work.
    body.as_object_mut().map(|body| body.remove("password"));
    let requested_at = SystemTime::now();
    scim.send(Method::POST, "/Users", Some(&body)).await?.expect_status(201)?;
    Ok(CreatedUser { user_name, requested_at, acknowledged_at: SystemTime::now() })
}

impl LoadGenerator {
    /// Starts creating `rate` users per second, spread over these nodes.
    pub(crate) fn start(scim: &ScimClient, nodes: &[HttpsEndpoint], rate: u32) -> Self {
        let mut tasks = JoinSet::new();
        let stop = CancellationToken::new();
        let created_users = Arc::<Mutex<Vec<CreatedUser>>>::default();
        let count = TASKS_PER_NODE * u32::try_from(nodes.len()).unwrap_or(1);
        for (index, node) in nodes.iter().enumerate() {
            for task in 0..TASKS_PER_NODE {
                let scim = scim.with_endpoint(node);
                let stop = stop.clone();
                let created = Arc::clone(&created_users);
                let mut ticks = tokio::time::interval(Duration::from_secs(1) * count / rate);
                ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
                tasks.spawn(async move {
                    for number in 0.. {
                        ticks.tick().await;
                        if stop.is_cancelled() {
                            return;
                        }
                        if let Ok(user) = create_user(&scim, format!("s{index}-{task}-{number}")).await {
                            created.lock().unwrap_or_else(PoisonError::into_inner).push(user);
                        }
                    }
                });
            }
        }
        Self { tasks, stop, created_users }
    }

    fn count(&self) -> usize {
        self.created_users.lock().unwrap_or_else(PoisonError::into_inner).len()
    }

    /// Waits until `additional_writes` additional users have been created.
    pub(crate) async fn wait_for_progress(&self, additional_writes: usize) -> Result<()> {
        let goal = self.count() + additional_writes;
        let poll = async || (self.count() >= goal).then_some(());
        eventually("the stream goes on", PROGRESS_TIMEOUT, poll).await.map(drop)
    }

    /// Stops the load and returns the users that were created.
    pub(crate) async fn stop(mut self) -> Vec<CreatedUser> {
        self.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
        std::mem::take(&mut *self.created_users.lock().unwrap_or_else(PoisonError::into_inner))
    }
}
