//! Adds one object of each remaining kind to the sample organisation, so that links lead to all console pages.

use std::time::{Duration, SystemTime};

use anyhow::Result;
use raft_store_core::DAY_SECS;
use woad_tests::{Cluster, Realm, find_program, free_address, tools};

/// `woadctl` commands. After the first `|`, that character separates the arguments. `*` marks the end of free text.
const COMMANDS: &str = "\
    realm update --cluster-health true --view-as-user-minutes 15 --display-name|River Survey*
    user update mira --given|Mira*|--family|Okafor*|--affiliation|Kestrel Laboratory*
    user attribute set mira|office=B12*
    group update river/fish --description|Fish counts*
    client update portal --name|Data portal*|--description|Measurements and maps*
    client logo set portal --file|LOGO_FILE
    app-role create portal/editor --description|Corrects measurements*
    app-role grant portal/editor --user mira
    scope create river.write --description|record measurements*
    policy create --rule deny --scope river.write --user mira --description|Training pending*
    invitation create una@example.org --group river --name|Una Berg*
    source create hr --preset scim --name|Staff register*
    organisation create staff --name|Survey office*
    review create --group river --ends NEXT_MONTH --name|Spring review*
    subscription create accounts --event user. --to https://ADDRESS/events
    sign-in-rule set training --if false --action deny --message|Complete the training first*
    hook set hr --point sign-in --endpoint https://ADDRESS/hook --attribute office --disabled
    voms create river --host localhost --port PORT";

/// Creates the objects, and appends `suffix` to their names and descriptions.
pub(crate) fn add_sample_objects(cluster: &Cluster, realm: &Realm, suffix: &str) -> Result<()> {
    let program = find_program("woadctl")?.display().to_string();
    let socket = cluster.node(0)?.data_dir().join("woad.sock").display().to_string();
    let next_month = time::OffsetDateTime::from(SystemTime::now() + Duration::from_secs(30 * DAY_SECS)).date();
    let commands = COMMANDS
        .replace("ADDRESS", &free_address()?.to_string())
        .replace("PORT", &free_address()?.port().to_string())
        .replace("NEXT_MONTH", &next_month.to_string())
        .replace('*', suffix)
        .replace("LOGO_FILE", concat!(env!("CARGO_MANIFEST_DIR"), "/web/application_logo.png"));
    for line in commands.lines() {
        let mut parts = line.split('|');
        let words = parts.next().unwrap_or_default().split_whitespace();
        let args: Vec<&str> = words.chain(parts).chain(["--socket", &socket, "--realm", &realm.id]).collect();
        tools::run(&program, &args)?;
    }
    Ok(())
}
