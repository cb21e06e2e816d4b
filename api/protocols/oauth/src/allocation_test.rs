//! Counts the allocations of a request from the router inwards, on an in-memory store. Unlike timings, allocations
//! hardly vary from run to run. `make test` builds without optimisation, so a release build allocates at most as much.

use std::ops::RangeInclusive;

use allocation_counter::{AllocationInfo, measure};
use tokio::runtime::{Builder, Runtime};

use crate::testing::{Fixture, TestResponse};

/// The maximum number and total size of a request's allocations.
#[derive(Clone, Copy)]
struct AllocationBudget {
    count: u64,
    bytes: u64,
}

/// The allocation budget of a client credentials token request, including sending the request and reading the
/// response. The count varies by one: the crypto provider first encodes an ES256 signature in 70 to 72 bytes and
/// copies it, with one more allocation, unless it has 72. It usually copies, and the budget includes that.
const TOKEN_BUDGET: AllocationBudget = AllocationBudget { count: 74, bytes: 15_300 };
/// The allocation budget for introspecting that token.
const INTROSPECTION_BUDGET: AllocationBudget = AllocationBudget { count: 59, bytes: 12_900 };

/// The number of requests sent before the measured one, to fill caches and initialise lazy statics.
const WARM_UP_REQUESTS: usize = 3;

/// Measures the allocations of one request, after [`WARM_UP_REQUESTS`] identical requests.
fn measure_allocations(runtime: &Runtime, request: impl AsyncFn() -> TestResponse) -> AllocationInfo {
    for _ in 0..WARM_UP_REQUESTS {
        assert_eq!(runtime.block_on(request()).status, 200);
    }
    measure(|| assert_eq!(runtime.block_on(request()).status, 200))
}

/// Returns the accepted range: at most the budget, and at most a tenth below it, or else the budget is out of date.
const fn accepted_range(budget: u64) -> RangeInclusive<u64> {
    budget * 9 / 10 + 1..=budget
}

fn assert_within_budget(label: &str, measured: AllocationInfo, budget: AllocationBudget) {
    let AllocationBudget { count, bytes } = budget;
    let measured = (measured.count_total, measured.bytes_total);
    let is_within_budget = accepted_range(count).contains(&measured.0) && accepted_range(bytes).contains(&measured.1);
    assert!(
        is_within_budget,
        "{label}: (allocations, bytes) {measured:?}, not within a tenth below ({count}, {bytes})"
    );
}

fn runtime() -> Runtime {
    Builder::new_current_thread().enable_time().build().unwrap()
}

#[test]
fn token_request_stays_within_allocation_budget() {
    let runtime = runtime();
    let fixture = Fixture::new();
    let request_token = async || fixture.post_form("/token", "reader", "grant_type=client_credentials").await;
    assert_within_budget("token", measure_allocations(&runtime, request_token), TOKEN_BUDGET);
}

#[test]
fn introspection_stays_within_allocation_budget() {
    let runtime = runtime();
    let fixture = Fixture::new();
    let form = format!("token={}", runtime.block_on(fixture.obtain_client_token("reader", "")));
    let post_introspection = async || fixture.post_form("/introspect", "watcher", &form).await;
    assert_within_budget("introspection", measure_allocations(&runtime, post_introspection), INTROSPECTION_BUDGET);
}
