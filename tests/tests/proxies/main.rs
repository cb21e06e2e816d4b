//! Tests three nodes behind nginx and `HAProxy`, configured with the examples in `deploy/` as shipped. Only names,
//! ports and paths are replaced.

mod example;
mod fixture;
mod lossy_link;
mod restart;

use std::net::{IpAddr, Ipv4Addr};

use anyhow::Result;
use woad_tests::skip_test;

use example::{HAPROXY, HAPROXY_PASSTHROUGH, NGINX, NGINX_PASSTHROUGH, ProxyExample};
use fixture::Fixture;

/// The user's IP address. The proxies are at 127.0.0.1.
const USER_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 2));

/// Checks that users sign in through the proxy, by password and by certificate, and do not notice a rolling restart.
async fn run_scenario(example: &'static ProxyExample) -> Result<()> {
    if let Some(missing) = example.find_missing_file() {
        return skip_test(&format!("{missing} is not installed"));
    }
    let mut fixture = Fixture::new(example).await?;
    fixture.assert_password_sign_in().await?;
    fixture.assert_certificate_sign_in().await?;
    fixture.assert_retried_refresh_succeeds().await?;
    restart::assert_rolling_restart_is_transparent(&mut fixture).await?;
    restart::assert_lost_response_signs_no_client_out(&mut fixture).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nginx_works_with_tls_termination() -> Result<()> {
    run_scenario(&NGINX).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nginx_works_with_tls_passthrough() -> Result<()> {
    run_scenario(&NGINX_PASSTHROUGH).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn haproxy_works_with_tls_termination() -> Result<()> {
    run_scenario(&HAPROXY).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn haproxy_works_with_tls_passthrough() -> Result<()> {
    run_scenario(&HAPROXY_PASSTHROUGH).await
}
