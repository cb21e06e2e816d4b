//! A node with one realm in which everything is in proportion to the number of users.

use std::cell::Cell;
use std::path::Path;
use std::time::Duration;

use anyhow::Context as _;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use serde_json::{Value, json};
use woad_tests::AdminClient;

use super::operations::wait_for;
use crate::harness::BenchCluster;
use crate::lists::clients::client_name;
use crate::lists::console::sign_in_with_role;
use crate::lists::groups::{CreatedGroups, MEMBERS_PER_GROUP};
use crate::lists::{CREDENTIAL_SECONDS, create_users};
use crate::load::LoadTarget;
use crate::policy_decisions::send_admin_request;
use crate::report::print_progress;
use crate::scim::{Provisioner, user_name};

/// The number of concurrent admin requests while the realm is filled.
const IN_FLIGHT: usize = 16;
/// The number of SCIM subscriptions, each of which selects one user.
pub(super) const SUBSCRIPTIONS: usize = 20;
/// Longer than the pause between two rounds of the `schedule` job.
const SCHEDULE_QUIET_PERIOD: Duration = Duration::from_secs(3);

/// A realm in which each user is in a group of a hundred. For every ten users it has one client with a role, one
/// assignment of the role `staff`, and one suspended user. Only the first user has the role `chair`.
pub(super) struct SizedRealm {
    pub(super) cluster: BenchCluster,
    pub(super) users: usize,
    /// How many times larger the large realm is than this one.
    pub(super) scale: usize,
    /// A target for SCIM and the INDIGO IAM API.
    pub(super) provisioning: LoadTarget,
    /// A target for the console, as an administrator.
    pub(super) console: LoadTarget,
    /// The number of users that have been erased, from the last one backwards.
    pub(super) erased_users: Cell<usize>,
}

/// Runs `request` for each number below `count`, several at a time.
async fn for_each(count: usize, request: impl AsyncFn(usize) -> anyhow::Result<()>) -> anyhow::Result<()> {
    stream::iter(0..count).map(|number| request(number)).buffer_unordered(IN_FLIGHT).try_collect().await
}

impl SizedRealm {
    /// Starts the node with this `[outgoing]` section, and fills its realm with `large_users / scale` users.
    pub(super) async fn create(
        dir: &Path,
        large_users: usize,
        scale: usize,
        outgoing: &str,
        scim_url: &str,
    ) -> anyhow::Result<Self> {
        let users = large_users / scale;
        std::fs::create_dir(dir)?;
        let mut cluster = BenchCluster::start_single_node(dir).await?;
        cluster.restart(|spec| spec.config_sections.push_str(outgoing)).await?;
        let lifetimes = json!({"access_token_seconds": CREDENTIAL_SECONDS, "session_idle_seconds": CREDENTIAL_SECONDS});
        let path = format!("/v1/realms/{}", cluster.realm.id);
        send_admin_request(cluster.admin()?, "PATCH", &path, &json!({ "settings": lifetimes })).await?;
        let provisioner = Provisioner::register(&cluster).await?;
        let provisioning = provisioner.target([cluster.leader()?], &cluster)?.with_retries();
        create_users(&provisioning, &provisioner, users).await?;
        CreatedGroups::default().create_up_to(&provisioning, users / MEMBERS_PER_GROUP).await?;
        let console = sign_in_with_role(&cluster, "administrator", json!({"role": "administrator"})).await?;
        let realm = Self { cluster, users, scale, provisioning, console, erased_users: Cell::new(0) };
        realm.create_clients_and_roles().await?;
        realm.create_subscriptions(scim_url).await?;
        realm.wait_for_schedule().await?;
        Ok(realm)
    }

    pub(super) fn admin(&self) -> anyhow::Result<AdminClient> {
        Ok(self.cluster.admin()?.with_long_timeout())
    }

    /// Returns the admin API's path for something in the realm.
    pub(super) fn path(&self, rest: &str) -> String {
        format!("/v1/realms/{}/{rest}", self.cluster.realm.id)
    }

    pub(super) async fn send(&self, method: &str, rest: &str, body: &Value) -> anyhow::Result<()> {
        send_admin_request(&self.admin()?, method, &self.path(rest), body).await
    }

    pub(super) async fn get(&self, rest: &str) -> anyhow::Result<Value> {
        self.admin()?.get_json(&self.path(rest)).await
    }

    async fn create_clients_and_roles(&self) -> anyhow::Result<()> {
        let count = self.users / 10;
        print_progress(&format!("creating {count} clients, roles, assignments and suspensions"));
        for role in ["chair", "staff"] {
            self.send("PUT", &format!("application-roles?role={role}"), &json!({})).await?;
        }
        let assign = async |role: &str, number: usize| {
            self.send("POST", "application-roles/assignments", &json!({"role": role, "user": user_name(number)})).await
        };
        assign("chair", 0).await?;
        for_each(count, async |number| {
            let client =
                json!({"client_name": client_name(number), "grant_types": ["client_credentials"], "scope": "openid"});
            let created = self.cluster.realm.create_client_from(&self.admin()?, &json!({ "client": client })).await?;
            self.send("PUT", &format!("application-roles?role={}/editor", created.id), &json!({})).await?;
            assign("staff", number).await?;
            self.send("POST", &format!("users/name:{}/suspend", user_name(count + number)), &Value::Null).await
        })
        .await
    }

    async fn create_subscriptions(&self, scim_url: &str) -> anyhow::Result<()> {
        self.send("POST", "groups", &json!({"full_name": "selected"})).await?;
        self.send("PUT", &format!("groups/name:selected/members/name:{}", user_name(0)), &json!({})).await?;
        let subscription = json!({
            "kind": "scim", "url": scim_url, "groups": ["selected"], "secret": "token", "scim": {"send_groups": false},
        });
        for number in 0..SUBSCRIPTIONS {
            self.send("PUT", &format!("receivers/target{number}"), &subscription).await?;
        }
        Ok(())
    }

    /// Waits for the end of the pass over all users that a realm's first subscription starts. The job pauses so often
    /// that the node's CPU time does not show reliably whether the pass has ended.
    async fn wait_for_schedule(&self) -> anyhow::Result<()> {
        wait_for("the first pass of the schedule job", async || {
            let before = self.count_job_steps("schedule").await?;
            tokio::time::sleep(SCHEDULE_QUIET_PERIOD).await;
            Ok(before != 0 && self.count_job_steps("schedule").await? == before)
        })
        .await
    }

    /// Returns the number of steps that a job has completed since the node started.
    pub(super) async fn count_job_steps(&self, job: &str) -> anyhow::Result<usize> {
        let metrics = self.admin()?.get("/metrics").await?.body;
        let counter = metrics.lines().find(|line| line.contains(&format!("\"{job}\"")) && line.contains("\"done\""));
        let (_, count) =
            counter.and_then(|line| line.rsplit_once(' ')).with_context(|| format!("no counter for {job}"))?;
        Ok(count.parse()?)
    }

    /// Returns the start of each subscription's last completed full pass, in ms; zero while one is due.
    pub(super) async fn last_full_passes(&self) -> anyhow::Result<Vec<u64>> {
        let response = self.get("receivers").await?;
        let list = response.get("receivers").unwrap_or(&response).as_array().context("no list of subscriptions")?;
        Ok(list.iter().map(|item| item.get("reconciled_ms").and_then(Value::as_u64).unwrap_or_default()).collect())
    }
}
