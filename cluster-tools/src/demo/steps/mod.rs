//! The demo's steps, one per file.

mod catch_up;
mod form;
mod join;
mod kill;
mod people;
mod provision;
mod read_back;
mod restore;
mod revoke;
mod suspend;
mod token;
mod voms;

use serde_json::{Map, Value};
use woad_admin_api::Object;
use woad_admin_api::client::{CREATE, CreateClient};

use super::fault::{Failed, Fault};
use super::report::Report;
use super::world::World;
use crate::admin::Call;

pub(super) use people::Loaded;
pub(super) use provision::Credentials;

/// The objects that the steps created, which the user can try afterwards.
pub(super) struct Story {
    pub(super) credentials: Credentials,
    pub(super) loaded: Loaded,
    /// The step that failed, if the cluster is still usable.
    pub(super) unfinished: Option<Box<Failed>>,
}

const FORM: &str = "Three nodes form a cluster";
const PROVISION: &str = "An organisation gets its own realm";
const PEOPLE: &str = "A thousand users are imported on one node and read back on another";
const SUSPEND: &str = "A user signs in on one node and is suspended on another";
const TOKEN: &str = "A token from one node is verified with the keys from another";
const VOMS: &str = "A user gets a VOMS proxy for the sites of a research grid";
const KILL: &str = "The leader is killed while the other nodes are under load";
const REVOKE: &str = "A token is revoked on one node and rejected on the other";
const CATCH_UP: &str = "The killed node rejoins the cluster";
const READ_BACK: &str = "No acknowledged write is lost";
const RESTORE: &str = "All three nodes lose their data, and it is restored from a backup";
const JOIN: &str = "A user requests an account and is approved";

/// Builds a request that creates a client with these fields.
fn create_client(realm: &str, fields: Value) -> Call {
    let fields = if let Value::Object(fields) = fields { fields } else { Map::default() };
    Call::send(&CREATE, &[realm], &CreateClient { client_id: None, template: None, client: Object(fields) })
}

macro_rules! step {
    ($world:ident, $report:ident, $name:expr, $step:expr) => {{
        $report.step($name);
        $world.begin();
        match $step.await {
            Ok(told) => match $world.processes.check() {
                Ok(()) => told,
                Err(why) => return Err(Failed::boxed($name, why)),
            },
            Err(why) => return Err(Failed::boxed($name, $world.explain(why))),
        }
    }};
}

/// Runs all steps, then leaves the cluster to the user. Without `--check`, it does so even if a later step failed,
/// provided that every node is running.
pub(super) async fn tell(world: &mut World, report: &Report) -> Result<Story, Box<Failed>> {
    step!(world, report, FORM, form::run(world, report));
    let credentials = step!(world, report, PROVISION, provision::run(world, report));
    let loaded = step!(world, report, PEOPLE, people::run(world, &credentials, report));
    let unfinished = match use_it(world, &credentials, &loaded, report).await {
        Ok(()) => None,
        // After a failed restore there is no data left to try.
        Err(failed) if report.is_strict() || failed.step == RESTORE || matches!(failed.why, Fault::Ended { .. }) => {
            return Err(failed);
        }
        Err(failed) => {
            world.start_missing().map_err(|why| Failed::boxed(CATCH_UP, why))?;
            Some(failed)
        }
    };
    Ok(Story { credentials, loaded, unfinished })
}

async fn use_it(
    world: &mut World,
    credentials: &Credentials,
    loaded: &Loaded,
    report: &Report,
) -> Result<(), Box<Failed>> {
    step!(world, report, SUSPEND, suspend::run(world, credentials, loaded, report));
    let verifier = step!(world, report, TOKEN, token::run(world, credentials, report));
    step!(world, report, VOMS, voms::run(world, credentials, loaded, report));
    let survived = step!(world, report, KILL, kill::run(world, credentials, verifier, report));
    let revoked = step!(world, report, REVOKE, revoke::run(&survived.survivors, credentials, report));
    report.told("The token was rejected as soon as the revocation was acknowledged.");
    step!(world, report, CATCH_UP, catch_up::run(world, &survived, &revoked, credentials, report));
    step!(world, report, READ_BACK, read_back::run(world, &survived, credentials, report));
    // Checked only now: a lost write is worse than a slow response, so it takes precedence if both occur.
    if !survived.shortfalls.is_empty() {
        return Err(Failed::boxed(KILL, Fault::Short(survived.shortfalls.join(". ")).with(survived.share)));
    }
    step!(world, report, RESTORE, restore::run(world, credentials, loaded, &revoked, report));
    step!(world, report, JOIN, join::run(world, credentials, loaded, report));
    Ok(())
}
