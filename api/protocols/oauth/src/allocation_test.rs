//! Counts the allocations of a request from the router inwards, on an in-memory store. Unlike timings, allocations
//! hardly vary from run to run. `make test` builds without optimisation, so a release build allocates at most as much.

use std::ops::RangeInclusive;

use allocation_counter::{AllocationInfo, measure};
use tokio::runtime::{Builder, Runtime};

use crate::testing::{Answer, World};

/// The allocation budget (count, bytes) of a client credentials token request, including sending the request and
/// reading the response. The count varies by one: the crypto provider first encodes an ES256 signature in 70 to 72
/// bytes and copies it, with one more allocation, unless it has 72. It usually copies, and the budget includes that.
const TOKEN: (u64, u64) = (186, 23_500);
/// The allocation budget (count, bytes) for introspecting that token.
const INTROSPECTION: (u64, u64) = (265, 26_200);

/// The number of requests sent before the measured one, to fill caches and initialise lazy statics.
const WARM: usize = 3;

/// Measures the allocations of one request, after [`WARM`] identical requests.
fn allocated(runtime: &Runtime, request: impl AsyncFn() -> Answer) -> AllocationInfo {
    for _ in 0..WARM {
        assert_eq!(runtime.block_on(request()).status, 200);
    }
    measure(|| assert_eq!(runtime.block_on(request()).status, 200))
}

/// Returns the accepted range: at most the budget, and at most a tenth below it, or else the budget is out of date.
const fn about(most: u64) -> RangeInclusive<u64> {
    most * 9 / 10 + 1..=most
}

fn check(what: &str, found: AllocationInfo, (count, bytes): (u64, u64)) {
    let found = (found.count_total, found.bytes_total);
    let holds = about(count).contains(&found.0) && about(bytes).contains(&found.1);
    assert!(holds, "{what}: (allocations, bytes) {found:?}, not within a tenth below ({count}, {bytes})");
}

fn runtime() -> Runtime {
    Builder::new_current_thread().enable_time().build().unwrap()
}

#[test]
fn a_token_allocates_no_more_than_it_did() {
    let (runtime, world) = (runtime(), World::new());
    let token = async || world.form("/token", "reader", "grant_type=client_credentials").await;
    check("token", allocated(&runtime, token), TOKEN);
}

#[test]
fn an_introspection_allocates_no_more_than_it_did() {
    let (runtime, world) = (runtime(), World::new());
    let form = format!("token={}", runtime.block_on(world.token("reader", "")));
    let introspection = async || world.form("/introspect", "watcher", &form).await;
    check("introspection", allocated(&runtime, introspection), INTROSPECTION);
}
