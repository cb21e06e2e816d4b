//! Deletes groups that each have a tenth of a realm's users, to show whether removing a hundred members costs more in a
//! larger group.
//!
//! Both realms delete ten groups and remove the same number of memberships. In the small realm every group has members.
//! In the large realm one group has all of them, and the others are empty.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use serde_json::{Value, json};

use super::SIZE_RATIO;
use super::operations::{JOB_POLLING, wait_for};
use super::sized_realm::SizedRealm;
use crate::lists::groups::{GROUPS_PATH, MEMBERS_PER_GROUP, create_group_request, resource_ids};
use crate::lists::wait_until_idle;
use crate::load::RequestSpec;
use crate::machine::ThreadTimes;
use crate::scim::list_path;

/// The name of the job that removes the memberships of deleted groups.
const JOB: &str = "group_deletion";

/// Adds the first tenth of the users to a group.
async fn add_members(realm: &SizedRealm, id: &str) -> anyhow::Result<()> {
    let target = &realm.provisioning;
    for first in (1..=realm.users / 10).step_by(MEMBERS_PER_GROUP) {
        let page = RequestSpec::get(list_path(&format!("sortBy=userName&attributes=userName&startIndex={first}")));
        let users = resource_ids(&serde_json::from_slice(target.send(0, &page).await?.body())?);
        let members: Vec<Value> = users.iter().map(|id| json!({ "value": id })).collect();
        let patch = json!({
            "schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"],
            "Operations": [{"op": "add", "path": "members", "value": members}],
        });
        let request = RequestSpec::get(format!("{GROUPS_PATH}/{id}?attributes=id")).patch(patch.to_string().into());
        let status = target.send(0, &request).await?.status();
        ensure!(status.is_success(), "adding members failed with {status}");
    }
    Ok(())
}

/// Creates the groups, and returns their IDs, separated by spaces.
pub(super) async fn create_groups(realm: &SizedRealm) -> anyhow::Result<String> {
    let mut ids = Vec::new();
    for number in 0..SIZE_RATIO {
        let request = create_group_request(&format!("deleted{number}"), &[]);
        let created: Value = serde_json::from_slice(realm.provisioning.send(0, &request).await?.body())?;
        let id = created.get("id").and_then(Value::as_str).with_context(|| created.to_string())?;
        if number < realm.scale {
            add_members(realm, id).await?;
        }
        ids.push(id.to_owned());
    }
    wait_until_idle(&realm.cluster).await?;
    Ok(ids.join(" "))
}

/// Deletes the groups, waits until their memberships are removed, and returns the number of steps that this took.
pub(super) async fn delete_groups(realm: &SizedRealm, ids: &str) -> anyhow::Result<usize> {
    // Each step of the job removes a hundred memberships.
    let steps = realm.scale * (realm.users / 10).div_ceil(MEMBERS_PER_GROUP);
    let expected = realm.count_job_steps(JOB).await? + steps;
    for id in ids.split(' ') {
        let status = realm.provisioning.send_once(&RequestSpec::delete(format!("{GROUPS_PATH}/{id}"))).await?;
        ensure!(status.is_success(), "deleting a group failed with {status}");
    }
    wait_for("the deletion of groups", async || Ok(realm.count_job_steps(JOB).await? >= expected)).await?;
    Ok(steps)
}

/// Returns the node's CPU time for being idle and polled for this long. A deletion mostly waits for the job's next
/// round, and a large group needs more rounds.
pub(super) async fn measure_waiting(realm: &SizedRealm, duration: Duration) -> anyhow::Result<Duration> {
    wait_until_idle(&realm.cluster).await?;
    let process = realm.cluster.leader()?.process_id()?;
    let before = ThreadTimes::capture(process)?;
    let started = Instant::now();
    while started.elapsed() < duration {
        tokio::time::sleep(JOB_POLLING.0).await;
        realm.count_job_steps(JOB).await?;
    }
    let cpu_time = ThreadTimes::capture(process)?.since(&before);
    Ok(cpu_time.mul_f64(duration.div_duration_f64(started.elapsed())))
}
