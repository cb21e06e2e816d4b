//! The demo's story, one file for each step.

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

/// What the story has created and the user can try afterwards.
pub(super) struct Story {
    pub(super) credentials: Credentials,
    pub(super) loaded: Loaded,
    /// The step at which it broke off, when the cluster can be tried all the same.
    pub(super) unfinished: Option<Box<Failed>>,
}

const FORM: &str = "Three nodes form a cluster";
const PROVISION: &str = "An organisation gets a realm of its own";
const PEOPLE: &str = "A thousand people are loaded at one node, and read back at another";
const SUSPEND: &str = "Somebody signs in at one node, and is suspended at another";
const TOKEN: &str = "A token of one node is verified with the keys of another";
const VOMS: &str = "Somebody gets a proxy for the sites of a research grid, by VOMS";
const KILL: &str = "The leading node is killed while the others are busy";
const REVOKE: &str = "A token is revoked at one node, and refused at the other";
const CATCH_UP: &str = "The killed node comes back";
const READ_BACK: &str = "Nothing is lost that was confirmed";
const RESTORE: &str = "All three nodes lose their data, and a backup brings it back";
const JOIN: &str = "Somebody applies for an account, and is approved";

/// A request that creates a client with these fields.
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

/// Runs all steps. After them, the cluster is left to the user. Without `--check` that is so even when a late step did not
/// hold, as long as every node runs.
pub(super) async fn tell(world: &mut World, report: &Report) -> Result<Story, Box<Failed>> {
    step!(world, report, FORM, form::run(world, report));
    let credentials = step!(world, report, PROVISION, provision::run(world, report));
    let loaded = step!(world, report, PEOPLE, people::run(world, &credentials, report));
    let unfinished = match use_it(world, &credentials, &loaded, report).await {
        Ok(()) => None,
        // Where a restore failed there is no data left to try anything with.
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
    report.told("It was refused as soon as the revocation was answered.");
    step!(world, report, CATCH_UP, catch_up::run(world, &survived, &revoked, credentials, report));
    step!(world, report, READ_BACK, read_back::run(world, &survived, credentials, report));
    // Only now: a lost write is worse than a late answer, and is to be told where there are both.
    if !survived.shortfalls.is_empty() {
        return Err(Failed::boxed(KILL, Fault::Short(survived.shortfalls.join(". ")).with(survived.share)));
    }
    step!(world, report, RESTORE, restore::run(world, credentials, loaded, &revoked, report));
    step!(world, report, JOIN, join::run(world, credentials, loaded, report));
    Ok(())
}
