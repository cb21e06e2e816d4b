//! Checks that all nodes see the same backup target, because any of them may have to run the schedule.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use data_encoding::HEXLOWER;
use parking_lot::Mutex;
use raft_store_core::cluster::ClusterControl;
use serde::{Deserialize, Serialize};
use woad_identity::settings::BackupSchedule;

use super::{copy, place};

/// How long to wait for the other nodes.
const LONGEST: Duration = Duration::from_secs(20);
/// The interval at which the other nodes are polled.
const AGAIN: Duration = Duration::from_millis(100);

/// A request to another node to probe a backup target.
#[derive(Serialize, Deserialize)]
struct Question {
    to: String,
    credentials_file: String,
    /// Makes each attempt a distinct request, because the operator may have fixed the problem that the last one found.
    attempt: String,
}

/// The outcome of a node's probe of a backup target: the marker, or the reason why it cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Sight {
    /// The probe is still running.
    Looking,
    /// The target's marker, if there is one.
    Mark(Option<String>),
    /// The reason why the target cannot be used.
    Fault(String),
}

/// This node's recent probe outcomes.
#[derive(Clone, Debug, Default)]
pub(super) struct Sights(Arc<Mutex<HashMap<String, (Instant, Sight)>>>);

impl Sights {
    /// Responds to a probe request. The first call only starts the probe.
    pub(super) fn answer(&self, question: &str) -> Option<String> {
        let asked: Question = serde_json::from_str(question).ok()?;
        let runtime = tokio::runtime::Handle::try_current().ok()?;
        let mut seen = self.0.lock();
        seen.retain(|_, (since, _)| since.elapsed() < 2 * LONGEST);
        if let Some((_, sight)) = seen.get(question) {
            return serde_json::to_string(sight).ok();
        }
        seen.insert(question.to_owned(), (Instant::now(), Sight::Looking));
        let (sights, question) = (self.clone(), question.to_owned());
        runtime.spawn(async move {
            let schedule =
                BackupSchedule { to: asked.to, credentials_file: asked.credentials_file, ..Default::default() };
            let sight = match place::mark(&schedule).await {
                Ok(mark) => Sight::Mark(mark),
                Err(error) => Sight::Fault(error.to_string()),
            };
            sights.0.lock().insert(question, (Instant::now(), sight));
        });
        serde_json::to_string(&Sight::Looking).ok()
    }
}

/// Writes a marker to the target if it is new, and checks that all responding nodes see the same marker.
pub(super) async fn agree(control: &dyn ClusterControl, schedule: &BackupSchedule) -> Result<(), String> {
    let mark = place::make_mark(schedule).await.map_err(|error| error.to_string())?;
    let attempt = copy::random().map_err(|_| "the system's random number generator is unavailable")?;
    let question = Question {
        to: schedule.to.clone(),
        credentials_file: schedule.credentials_file.clone(),
        attempt: HEXLOWER.encode(&attempt),
    };
    let question = serde_json::to_string(&question).map_err(|error| error.to_string())?;
    let begun = Instant::now();
    loop {
        let answers = woad_admin::Question::BackupPlace(&question).ask(control).await;
        let sights: Vec<(u64, Sight)> =
            answers.iter().filter_map(|(node, text)| Some((node.0, serde_json::from_str(text).ok()?))).collect();
        let is_looking = sights.iter().any(|(_, sight)| *sight == Sight::Looking);
        if !is_looking || begun.elapsed() >= LONGEST {
            return sights.iter().try_for_each(|(node, sight)| same(&mark, &schedule.to, *node, sight));
        }
        tokio::time::sleep(AGAIN).await;
    }
}

fn same(mark: &str, place: &str, node: u64, sight: &Sight) -> Result<(), String> {
    match sight {
        Sight::Mark(Some(found)) if found == mark => Ok(()),
        Sight::Mark(_) => Err(format!(
            "{place} is a different directory on node {node}. All nodes must share the same directory over the \
             network, because any of them may have to create the backups"
        )),
        Sight::Fault(why) => Err(format!("node {node} cannot use the backup target: {why}")),
        Sight::Looking => Err(format!("node {node} gets no response from {place}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_folder_under_the_same_path_is_refused() {
        let of = |sight: &Sight| same("a", "/backups", 3, sight);
        assert_eq!(of(&Sight::Mark(Some("a".to_owned()))), Ok(()));
        for other in [Some("b".to_owned()), None] {
            assert!(of(&Sight::Mark(other)).unwrap_err().contains("another folder on node 3"));
        }
        assert!(of(&Sight::Fault("no such file".to_owned())).unwrap_err().contains("no such file"));
        assert!(of(&Sight::Looking).is_err());
    }
}
