use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Result, ensure};
use woad_tests::{Answer, Browser, Tokens, eventually};

use crate::world::{SCOPE, World};

/// The number of concurrent polls.
const TIMES: usize = 12;

fn asks_again(answer: &Answer) -> Result<()> {
    let known = ["authorization_pending", "slow_down"].contains(&answer.error().as_str());
    ensure!(answer.status == 400 && known, "a device would give up: {} {}", answer.status, answer.body);
    Ok(())
}

/// The device code is requested on one node, approved on another and redeemed on all of them. The flow also works while
/// the leader is paused.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_device_begins_at_one_node_is_allowed_at_another_and_gets_one_family_everywhere() -> Result<()> {
    let world = World::new().await?;
    let person = world.person(1, "alice").await?;
    for application in [&world.public, &world.confidential] {
        let codes = application.device_codes(world.https(0), SCOPE).await?;
        asks_again(&application.poll(world.https(2), &codes).await?)?;
        let mut browser = Browser::at(world.https(1), &world.realm.issuer);
        application.allow(&mut browser, &person, &codes).await?;
        let answers = world.at_once(TIMES, |at| {
            let (application, codes) = (application.clone(), codes.clone());
            async move { application.poll(&at, &codes).await }
        });
        let tokens = answers.await?.into_iter().map(Tokens::of).collect::<Result<Vec<_>>>()?;
        let families: BTreeSet<&str> = tokens.iter().map(|tokens| tokens.refresh.as_str()).collect();
        ensure!(families.len() == 1, "{} refresh tokens for one code", families.len());
        world.alive(1, &person, &tokens[0]).await?;
        Tokens::of(application.refresh(world.https(2), &tokens[0].refresh).await?)?;
    }

    let codes = world.public.device_codes(world.https(0), SCOPE).await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    world.cluster.nodes[leader].pause()?;
    let (mut browser, mut polls) = (Browser::at(world.https(leader + 1), &world.realm.issuer), 0);
    let ask = async || {
        // The response may be lost; all that matters is that the device gets its tokens.
        let _ = world.public.allow(&mut browser, &person, &codes).await;
        polls += 1;
        let answer = world.public.poll(world.https(leader + 1 + polls % 2), &codes).await;
        Some(answer).filter(|answer| answer.as_ref().is_ok_and(|answer| asks_again(answer).is_err()))
    };
    let (answer, _) = eventually("a device gets its tokens without the leader", Duration::from_secs(20), ask).await?;
    Tokens::of(answer?)?;
    world.cluster.nodes[leader].wake()?;
    world.cluster.finish().await
}
