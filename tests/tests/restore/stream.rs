//! Load generator that creates users at a steady rate and records the time window in which each was created.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime};

use anyhow::Result;
use http::Method;
use tokio::task::JoinSet;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use woad_tests::{Endpoint, Scim, eventually};

/// The number of concurrent requests on each node.
const TASKS: u32 = 4;
const GOES_ON: Duration = Duration::from_secs(30);

/// A user whose creation was acknowledged.
#[derive(Clone, Debug)]
pub(crate) struct Made {
    pub(crate) user_name: String,
    pub(crate) asked: SystemTime,
    pub(crate) answered: SystemTime,
}

/// A stream of requests that runs until it is stopped.
pub(crate) struct Stream {
    tasks: JoinSet<()>,
    stop: CancellationToken,
    made: Arc<Mutex<Vec<Made>>>,
}

async fn make(at: &Scim, user_name: String) -> Result<Made> {
    let mut body = Scim::person_body(&user_name);
    // Leave out the password, because hashing would dominate the work.
    body.as_object_mut().map(|body| body.remove("password"));
    let asked = SystemTime::now();
    at.send(Method::POST, "/Users", Some(&body)).await?.expect(201)?;
    Ok(Made { user_name, asked, answered: SystemTime::now() })
}

impl Stream {
    /// Starts creating `rate` users per second, spread over these nodes.
    pub(crate) fn start(scim: &Scim, nodes: &[Endpoint], rate: u32) -> Self {
        let (mut tasks, stop, made) = (JoinSet::new(), CancellationToken::new(), Arc::<Mutex<Vec<Made>>>::default());
        let count = TASKS * u32::try_from(nodes.len()).unwrap_or(1);
        for (place, node) in nodes.iter().enumerate() {
            for task in 0..TASKS {
                let (scim, stop, made) = (scim.at(node), stop.clone(), Arc::clone(&made));
                let mut ticks = tokio::time::interval(Duration::from_secs(1) * count / rate);
                ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
                tasks.spawn(async move {
                    for number in 0.. {
                        ticks.tick().await;
                        if stop.is_cancelled() {
                            return;
                        }
                        if let Ok(one) = make(&scim, format!("s{place}-{task}-{number}")).await {
                            made.lock().unwrap_or_else(PoisonError::into_inner).push(one);
                        }
                    }
                });
            }
        }
        Self { tasks, stop, made }
    }

    fn count(&self) -> usize {
        self.made.lock().unwrap_or_else(PoisonError::into_inner).len()
    }

    /// Waits until `more` additional users have been created.
    pub(crate) async fn goes_on(&self, more: usize) -> Result<()> {
        let goal = self.count() + more;
        let look = async || (self.count() >= goal).then_some(());
        eventually("the stream goes on", GOES_ON, look).await.map(drop)
    }

    /// Stops the load and returns the users that were created.
    pub(crate) async fn stop(mut self) -> Vec<Made> {
        self.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
        std::mem::take(&mut *self.made.lock().unwrap_or_else(PoisonError::into_inner))
    }
}
