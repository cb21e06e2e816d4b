//! Demo step: checks that every node has every acknowledged write, and that tokens are active unless they were revoked.

use std::sync::Arc;
use std::time::Instant;

use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use super::Credentials;
use super::kill::Survived;
use crate::demo::fault::Fault;
use crate::demo::oauth;
use crate::demo::report::Report;
use crate::demo::site::Site;
use crate::demo::world::World;

/// Maximum number of concurrent introspection requests.
const AT_ONCE: usize = 16;

pub(super) async fn run(
    world: &World,
    survived: &Survived,
    credentials: &Credentials,
    report: &Report,
) -> Result<(), Fault> {
    let tally = &survived.tally;
    let mut lost = 0;
    for site in &world.sites {
        let started = Instant::now();
        let alive = count_active(site, credentials, &tally.acknowledged).await?;
        report.event(
            &format!("node {}: {} acknowledged writes read back, {alive} lost", site.number, tally.acknowledged.len()),
            started.elapsed(),
        );
        lost += alive;
        let started = Instant::now();
        let kept = count_active(site, credentials, &tally.kept).await?;
        report.event(
            &format!("node {}: {kept} of {} unrevoked tokens are active", site.number, tally.kept.len()),
            started.elapsed(),
        );
        if kept != tally.kept.len() {
            return Err(Fault::NotHeld(format!("node {} reports unrevoked tokens as inactive", site.number)));
        }
    }
    if lost > 0 {
        return Err(Fault::NotHeld(format!("{lost} acknowledged writes are lost")));
    }
    if tally.acknowledged.is_empty() || tally.kept.is_empty() {
        return Err(Fault::NotHeld("there was nothing to read back".to_owned()));
    }
    report.line("           lost acknowledged writes: 0");
    let writes = tally.acknowledged.len();
    report
        .told(&format!("All three nodes have all {writes} writes that were acknowledged around the kill."));
    Ok(())
}

/// Counts how many of these tokens a node reports as active.
async fn count_active(site: &Arc<Site>, credentials: &Credentials, tokens: &[String]) -> Result<usize, Fault> {
    let free = Arc::new(Semaphore::new(AT_ONCE));
    let mut asked = JoinSet::new();
    for token in tokens {
        let (site, credentials, token) = (Arc::clone(site), credentials.clone(), token.clone());
        let free = Arc::clone(&free);
        asked.spawn(async move {
            // The semaphore is never closed.
            let _turn = free.acquire().await;
            oauth::active(&site, &credentials, &token).await
        });
    }
    let mut active = 0;
    while let Some(answer) = asked.join_next().await {
        let answer = answer.map_err(|error| Fault::NotHeld(error.to_string()))??;
        active += usize::from(answer.value);
    }
    Ok(active)
}
