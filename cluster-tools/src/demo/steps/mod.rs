//! The demo's steps, one per file.

mod catch_up;
mod form_cluster;
mod import_users;
mod kill_leader;
mod provision;
mod read_back;
mod registration;
mod restore;
mod revoke;
mod sample_data;
mod suspend;
mod token;
mod voms;

use serde_json::{Map, Value};
use woad_admin_api::JsonObject;
use woad_admin_api::client::{CREATE, CreateClientRequest};

use super::cluster::DemoCluster;
use super::error::{DemoError, DemoStepError};
use super::reporter::Reporter;
use super::user_flows::console_url;
use super::users::DemoUsers;
use crate::admin::ApiCall;

pub(super) use import_users::SeededRealm;
pub(super) use provision::DemoCredentials;

/// The objects that the steps created, which the user can try afterwards.
pub(super) struct DemoOutcome {
    pub(super) credentials: DemoCredentials,
    pub(super) seeded: SeededRealm,
    /// The step that failed, if the cluster is still usable.
    pub(super) failed_step: Option<Box<DemoStepError>>,
}

const FORM_CLUSTER: &str = "Three nodes form a cluster";
const PROVISION: &str = "An organisation gets its own realm";
const IMPORT_USERS: &str = "A thousand users are imported on one node and read back on another";
const SUSPEND: &str = "A user signs in on one node and is suspended on another";
const TOKEN: &str = "A token from one node is verified with the keys from another";
const VOMS: &str = "A user gets a VOMS proxy for the sites of a research grid";
const KILL_LEADER: &str = "The leader is killed while the other nodes are under load";
const REVOKE: &str = "A token is revoked on one node and rejected on the other";
const CATCH_UP: &str = "The killed node rejoins the cluster";
const READ_BACK: &str = "No acknowledged write is lost";
const RESTORE: &str = "All three nodes lose their data, and it is restored from a backup";
const REGISTRATION: &str = "A user requests an account and is approved";
const SAMPLE_DATA: &str = "The realm gets applications, roles and pending requests";

/// Builds a request that creates a client with these fields.
fn build_create_client_request(realm: &str, id: &str, fields: Value) -> ApiCall {
    let fields = if let Value::Object(fields) = fields { fields } else { Map::default() };
    ApiCall::with_body(
        &CREATE,
        &[realm],
        &CreateClientRequest { client_id: Some(id.to_owned()), template: None, client: JsonObject(fields) },
    )
}

macro_rules! step {
    ($cluster:ident, $report:ident, $name:expr, $step:expr) => {{
        $report.begin_step($name);
        $cluster.begin_step();
        match $step.await {
            Ok(value) => match $cluster.processes.check_running() {
                Ok(()) => value,
                Err(error) => return Err(DemoStepError::boxed($name, error)),
            },
            Err(error) => return Err(DemoStepError::boxed($name, $cluster.find_root_cause(error))),
        }
    }};
}

/// Runs all steps, then leaves the cluster to the user. Without `--check`, it does so even if a later step failed,
/// provided that every node is running.
pub(super) async fn run_all(cluster: &mut DemoCluster, reporter: &Reporter) -> Result<DemoOutcome, Box<DemoStepError>> {
    step!(cluster, reporter, FORM_CLUSTER, form_cluster::run(cluster, reporter));
    let credentials = step!(cluster, reporter, PROVISION, provision::run(cluster, reporter));
    let users = DemoUsers::new();
    if let Some(node) = cluster.nodes.first().filter(|_| !reporter.is_strict()) {
        reporter.print_result(&format!("Admin console: {}", console_url(node)));
        let administrator = &users.administrator;
        reporter.print_result(&format!(
            "After the next step, sign in as {} with the password {}",
            administrator.name, administrator.password
        ));
    }
    let seeded = step!(cluster, reporter, IMPORT_USERS, import_users::run(cluster, &credentials, users, reporter));
    let failed_step = match run_scenario_steps(cluster, &credentials, &seeded, reporter).await {
        Ok(()) => None,
        // After a failed restore there is no data left to try.
        Err(error)
            if reporter.is_strict() || error.step == RESTORE || matches!(error.cause, DemoError::NodeExited { .. }) =>
        {
            return Err(error);
        }
        Err(error) => {
            cluster.start_stopped_nodes().map_err(|cause| DemoStepError::boxed(CATCH_UP, cause))?;
            Some(error)
        }
    };
    Ok(DemoOutcome { credentials, seeded, failed_step })
}

async fn run_scenario_steps(
    cluster: &mut DemoCluster,
    credentials: &DemoCredentials,
    seeded: &SeededRealm,
    reporter: &Reporter,
) -> Result<(), Box<DemoStepError>> {
    step!(cluster, reporter, SUSPEND, suspend::run(cluster, credentials, seeded, reporter));
    let verifier = step!(cluster, reporter, TOKEN, token::run(cluster, credentials, reporter));
    step!(cluster, reporter, VOMS, voms::run(cluster, credentials, seeded, reporter));
    let failover = step!(cluster, reporter, KILL_LEADER, kill_leader::run(cluster, credentials, verifier, reporter));
    let revoked = step!(cluster, reporter, REVOKE, revoke::run(&failover.survivors, credentials, reporter));
    reporter.print_result("The token was rejected as soon as the revocation was acknowledged.");
    step!(cluster, reporter, CATCH_UP, catch_up::run(cluster, &failover, &revoked, credentials, reporter));
    step!(cluster, reporter, READ_BACK, read_back::run(cluster, &failover, credentials, reporter));
    // Checked only now: a lost write is worse than a slow response, so it takes precedence if both occur.
    if !failover.missed_targets.is_empty() {
        return Err(DemoStepError::boxed(
            KILL_LEADER,
            DemoError::TargetsMissed(failover.missed_targets.join(". ")).with_cpu_usage(failover.cpu_usage),
        ));
    }
    step!(cluster, reporter, RESTORE, restore::run(cluster, credentials, seeded, &revoked, reporter));
    step!(cluster, reporter, REGISTRATION, registration::run(cluster, credentials, seeded, reporter));
    step!(cluster, reporter, SAMPLE_DATA, sample_data::run(cluster, credentials, seeded, reporter));
    Ok(())
}
