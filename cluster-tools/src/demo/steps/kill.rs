//! Demo step: the leader is killed while both other nodes serve requests.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use super::Credentials;
use crate::demo::fault::Fault;
use crate::demo::load::{AFTER, BEFORE, Load, Tally, reasons};
use crate::demo::processor::Share;
use crate::demo::report::{Report, took};
use crate::demo::site::Site;
use crate::demo::turned_away;
use crate::demo::verify::Verifier;
use crate::demo::world::World;

/// The minimum load, in requests per second over both surviving nodes.
const MIN_TOKENS: f64 = 200.0;
const MIN_WRITES: f64 = 50.0;
/// Writes must be acknowledged again within this time after the kill.
const RESUME: Duration = Duration::from_secs(2);
/// Maximum number of failures that are listed individually.
const SHOWN: usize = 10;

/// The nodes and statistics after the kill.
pub(super) struct Survived {
    pub(super) killed: Arc<Site>,
    pub(super) survivors: Vec<Arc<Site>>,
    pub(super) tally: Tally,
    /// The targets that the cluster, or the machine, missed. Empty unless the demo runs with `--check`.
    pub(super) shortfalls: Vec<String>,
    /// The CPU usage during the step.
    pub(super) share: Share,
}

pub(super) async fn run(
    world: &mut World,
    credentials: &Credentials,
    verifier: Verifier,
    report: &Report,
) -> Result<Survived, Fault> {
    let roles = world.roles().await?;
    let (killed, survivors) = (roles.leader, vec![roles.first, roles.second]);
    let names: Vec<String> = survivors.iter().map(|site| site.number.to_string()).collect();
    report.line(&format!(
        "           tokens and revocations to nodes {} from {} s before the kill to {} s after; no token \
         request is retried",
        names.join(" and "),
        BEFORE.as_secs(),
        AFTER.as_secs()
    ));
    let seconds = (BEFORE + AFTER).as_secs();
    report
        .told(&format!("Clients request tokens from nodes {}, and revoke some, for {seconds} s.", names.join(" and ")));
    let load = Load::start(&survivors, credentials, &verifier, report);
    sleep(BEFORE).await;
    let at = world.processes.kill(killed.number).await?;
    report.line(&format!("           SIGKILL to node {}, the leader", killed.number));
    let tally = load.finished(at).await;
    tell(&tally, report);
    report.told(&format!(
        "Node {} was killed. Of {} token requests, {} failed.{}",
        killed.number,
        tally.tokens.sent,
        if tally.tokens.failures.is_empty() { "none".to_owned() } else { tally.tokens.failures.len().to_string() },
        tally
            .resumed
            .map(|time| format!(" Writes resumed after {:.1} s.", time.as_secs_f64()))
            .unwrap_or_default(),
    ));
    let share = world.share();
    let mut shortfalls = shortfalls(&tally);
    if !tally.tokens.failures.is_empty() {
        for site in &survivors {
            shortfalls.extend(turned_away::told(site).await);
        }
    }
    if !report.is_strict() {
        shortfalls.drain(..).for_each(|short| report.slow(&short));
    }
    Ok(Survived { killed, survivors, tally, shortfalls, share })
}

fn tell(tally: &Tally, report: &Report) {
    let line = |text: String| report.line(&format!("           {text}"));
    let tokens = &tally.tokens;
    line(format!(
        "tokens: {} requests, {:.0}/s, all issued tokens verified; p50 {}, p99 {}, slowest {}",
        tokens.sent,
        tally.per_second(tokens.sent),
        took(tokens.latency(0.5)),
        took(tokens.latency(0.99)),
        took(tokens.latency(1.0)),
    ));
    line(format!("failed token requests: {}", tokens.failures.len()));
    for failure in tokens.failures.iter().take(SHOWN) {
        line(format!("  {failure}"));
    }
    line(format!(
        "writes: {} requests, {:.0}/s, {} acknowledged, {} retried with the same token, {} unacknowledged",
        tally.writes_sent,
        tally.per_second(tally.writes_sent),
        tally.acknowledged.len(),
        tally.writes_again,
        tally.unacknowledged,
    ));
    for failure in tally.write_failures.iter().take(SHOWN) {
        line(format!("  {failure}"));
    }
    match tally.resumed {
        Some(time) => line(format!("next durable write: {} after the kill", took(time))),
        None => line("no durable write after the kill".to_owned()),
    }
}

/// Lists the targets that the cluster, or the machine, missed.
fn shortfalls(tally: &Tally) -> Vec<String> {
    let mut short = Vec::new();
    let (tokens, writes) = (&tally.tokens, &tally.write_failures);
    if !tokens.failures.is_empty() {
        let (failed, why) = (tokens.failures.len(), reasons(&tokens.failures));
        short.push(format!("{failed} of {} token requests failed: {why}", tokens.sent));
    }
    if !writes.is_empty() {
        short.push(format!("{} of {} writes were rejected: {}", writes.len(), tally.writes_sent, reasons(writes)));
    }
    for (what, sent, least) in [("tokens", tally.tokens.sent, MIN_TOKENS), ("writes", tally.writes_sent, MIN_WRITES)] {
        if tally.per_second(sent) < least {
            short.push(format!("Fewer than {least} {what} per second were requested"));
        }
    }
    let limit = RESUME.as_secs();
    match tally.resumed {
        None => short.push("No write was acknowledged after the kill".to_owned()),
        Some(time) if time >= RESUME => {
            let time = time.as_secs_f64();
            short.push(format!("Writes resumed only after {time:.1} s; the limit is {limit} s"));
        }
        Some(_) => {}
    }
    short
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_shortfall_is_told() {
        let mut tally = Tally::default();
        (tally.tokens.sent, tally.writes_sent, tally.resumed) = (1000, 100, Some(RESUME / 2));
        assert_eq!(shortfalls(&tally), Vec::<String>::new());
        tally.tokens.failures.push("no answer".to_owned());
        tally.resumed = Some(Duration::from_millis(2769));
        let expected = [
            "1 of 1000 token requests failed: no answer",
            "It took 2.8 s, more than 2 s, until a write was acknowledged again",
        ];
        assert_eq!(shortfalls(&tally), expected);
    }
}
