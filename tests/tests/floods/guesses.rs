//! Tests with hundreds of wrong credentials, while another caller at the same IP address has valid ones.

use std::time::Duration;

use anyhow::{Result, ensure};
use woad_tests::{Client, Endpoint, eventually};

use crate::world::World;

async fn introspects(at: &Endpoint, client: &Client) -> Result<(u16, u64)> {
    let answer = at.introspect(client, "no token").await?;
    Ok((answer.status, answer.header("retry-after").parse().unwrap_or_default()))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guesses_are_limited_by_name_or_address_and_nobody_else_is() -> Result<()> {
    let mut world = World::new().await?;
    world.limit("failures = 20\nfailures_per_minute = 6").await?;
    let at = world.target().https.clone();
    let other = world.cluster.client(0, &world.realm, "other").await?;
    ensure!(introspects(&at, &world.client).await?.0 == 200);
    let token = at.token(&world.client).await?;

    let (mut wrong, mut limited) = (0, 0);
    for number in 0..100 {
        let guess = Client { secret: format!("guess {number}"), ..world.client.clone() };
        match introspects(&at, &guess).await? {
            (401, _) => wrong += 1,
            (429, after) => {
                ensure!((1..=10).contains(&after), "Retry-After: {after}");
                limited += 1;
            }
            (status, _) => anyhow::bail!("{status}"),
        }
    }
    println!("{wrong} guesses were looked at, {limited} were not");
    ensure!((20..40).contains(&wrong), "{wrong}");
    let throttled = world.counted("woad_authentications_throttled_total", &[]).await?;
    ensure!(throttled >= 60.0, "{throttled}");
    // Only this client is throttled, because a whole institution may share the IP address.
    let answer = at.ask_token(&other, "storage.read:/").await?;
    ensure!(answer.status == 200, "a neighbour of whom nothing was known here: {}", answer.status);

    // Unknown client IDs count against the IP address, and don't block existing clients.
    for number in 0..40 {
        let nobody = Client { id: format!("nobody-{number}"), secret: "guess".to_owned() };
        ensure!([401, 429].contains(&introspects(&at, &nobody).await?.0));
    }
    let mut answer = at.get_as("/userinfo", "not.a.token").await?;
    if answer.status == 401 {
        // The IP address regains one attempt every ten seconds, which may have just happened.
        answer = at.get_as("/userinfo", "not.a.token").await?;
    }
    ensure!(answer.status == 429 && !answer.header("retry-after").is_empty(), "{}", answer.status);
    // This node learns of a new client shortly after the node that created it.
    let third = world.cluster.client(0, &world.realm, "third").await?;
    let answered = async || at.ask_token(&third, "storage.read:/").await.ok().filter(|answer| answer.status == 200);
    eventually("a client that there is gets its token", Duration::from_secs(10), answered).await?;

    // A caller with valid credentials at the same IP address is never throttled.
    for _ in 0..300 {
        ensure!(introspects(&at, &world.client).await?.0 == 200);
    }
    ensure!(at.introspect(&world.client, &token).await?.active() == Some(true));
    // Each node keeps its own counts.
    for node in world.cluster.nodes.iter().take(2) {
        node.https.token(&other).await?;
    }
    // A request without credentials does not count as a guess.
    ensure!(at.get("/userinfo").await?.status == 401);
    world.cluster.finish().await
}
