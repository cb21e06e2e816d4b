//! Tests three nodes behind nginx and `HAProxy`, configured with the examples in `deploy/` as shipped. Only names,
//! ports and paths are replaced.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod example;
mod lossy;
mod restart;
mod world;

use std::net::{IpAddr, Ipv4Addr};

use anyhow::Result;
use woad_tests::not_exercised;

use example::{Example, HAPROXY, HAPROXY_PASSTHROUGH, NGINX, NGINX_PASSTHROUGH};
use world::World;

/// The user's IP address. The proxies are at 127.0.0.1.
const USER: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 2));

/// Checks that users sign in through the proxy, by password and by certificate, and do not notice a rolling restart.
async fn serves(example: &'static Example) -> Result<()> {
    if let Some(missing) = example.missing() {
        return not_exercised(&format!("{missing} is not installed"));
    }
    let mut world = World::new(example).await?;
    world.a_person_signs_in().await?;
    world.a_certificate_signs_in().await?;
    world.a_refresh_that_is_sent_twice_gives_a_good_token().await?;
    restart::nobody_notices(&mut world).await?;
    restart::a_lost_answer_signs_nobody_out(&mut world).await?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nginx_that_ends_tls() -> Result<()> {
    serves(&NGINX).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nginx_that_passes_bytes_on() -> Result<()> {
    serves(&NGINX_PASSTHROUGH).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn haproxy_that_ends_tls() -> Result<()> {
    serves(&HAPROXY).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn haproxy_that_passes_bytes_on() -> Result<()> {
    serves(&HAPROXY_PASSTHROUGH).await
}
