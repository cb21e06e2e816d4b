//! Tests of the cost of requests: their state reads and the size of their transactions. The numbers are exact and the
//! same on every machine: changing one here means that every such request has a different cost.

use raft_store_core::memory::{EntrySize, ReadCounts};
use serde_json::Value;

use crate::testing::{Fixture, TestResponse};
use crate::user_testing::{WEB, WEB_SCOPES};

fn string_field(tokens: &Value, name: &str) -> String {
    tokens[name].as_str().unwrap().to_owned()
}

async fn introspect(fixture: &Fixture, token: &str) -> TestResponse {
    fixture.post_form("/introspect", "watcher", &format!("token={token}")).await
}

async fn revoke(fixture: &Fixture, token: &str) -> TestResponse {
    fixture.post_form("/revoke", "reader", &format!("token={token}")).await
}

/// Returns a fixture that has already served each request once, so that its keys are parsed.
async fn warmed_up_fixture() -> Fixture {
    let fixture = Fixture::with_user();
    let client_token = fixture.obtain_client_token("reader", "").await;
    let tokens = fixture.obtain_user_tokens().await;
    let user_token = string_field(&tokens, "access_token");
    for response in [
        introspect(&fixture, &client_token).await,
        introspect(&fixture, &user_token).await,
        fixture.userinfo(&user_token).await,
        fixture.refresh("web", &string_field(&tokens, "refresh_token"), "").await,
        revoke(&fixture, &client_token).await,
    ] {
        assert_eq!(response.status, 200, "{}", response.text);
    }
    fixture
}

/// Counts the reads of a request.
async fn count_reads(fixture: &Fixture, request: impl Future<Output = TestResponse>) -> ReadCounts {
    let before = fixture.memory_store.read_counts();
    let response = request.await;
    let after = fixture.memory_store.read_counts();
    assert_eq!(response.status, 200, "{}", response.text);
    ReadCounts { keys: after.keys - before.keys, ranges: after.ranges - before.ranges }
}

/// Returns the size of a request's single transaction.
async fn measure_writes(fixture: &Fixture, request: impl Future<Output = TestResponse>) -> EntrySize {
    let before = fixture.revision();
    let response = request.await;
    assert_eq!(response.status, 200, "{}", response.text);
    assert_eq!(fixture.revision().0, before.0 + 1, "one transaction");
    fixture.memory_store.last_entry_size()
}

/// Each transaction reads the apply position, which is one key; a view does so only after a write. The results
/// of these requests are not in the query cache yet.
#[tokio::test]
async fn requests_read_expected_number_of_keys_and_ranges() {
    let fixture = warmed_up_fixture().await;
    let client_token = fixture.obtain_client_token("reader", "").await;
    let tokens = fixture.obtain_user_tokens().await;
    let user_token = string_field(&tokens, "access_token");
    let refresh = string_field(&tokens, "refresh_token");
    let read = [
        ("token", count_reads(&fixture, fixture.post_form("/token", "reader", "grant_type=client_credentials")).await),
        ("introspection of a client's token", count_reads(&fixture, introspect(&fixture, &client_token)).await),
        ("introspection of a user's token", count_reads(&fixture, introspect(&fixture, &user_token)).await),
        ("userinfo", count_reads(&fixture, fixture.userinfo(&user_token)).await),
        ("refresh", count_reads(&fixture, fixture.refresh("web", &refresh, "")).await),
        ("revocation", count_reads(&fixture, revoke(&fixture, &client_token)).await),
    ];
    let read_counts = |keys, ranges| ReadCounts { keys, ranges };
    let expected = [
        ("token", read_counts(11, 0)),
        ("introspection of a client's token", read_counts(9, 0)),
        ("introspection of a user's token", read_counts(15, 1)),
        ("userinfo", read_counts(28, 2)),
        ("refresh", read_counts(26, 1)),
        ("revocation", read_counts(13, 0)),
    ];
    assert_eq!(read, expected);
}

#[tokio::test]
async fn repeated_requests_read_no_record_while_the_state_is_unchanged() {
    let fixture = warmed_up_fixture().await;
    let user_token = string_field(&fixture.obtain_user_tokens().await, "access_token");
    let count_all = async || {
        [
            count_reads(&fixture, fixture.post_form("/token", "reader", "grant_type=client_credentials")).await,
            count_reads(&fixture, introspect(&fixture, &user_token)).await,
            count_reads(&fixture, fixture.userinfo(&user_token)).await,
        ]
    };
    count_all().await;
    // Only the apply position, once for each view.
    assert_eq!(count_all().await, [1, 1, 2].map(|keys| ReadCounts { keys, ranges: 0 }));
}

#[tokio::test]
async fn transactions_have_expected_guards_mutations_events_and_bytes() {
    let fixture = warmed_up_fixture().await;
    let client_token = fixture.obtain_client_token("reader", "").await;
    let cookie = fixture.sign_in();
    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    let refresh = string_field(&fixture.obtain_user_tokens().await, "refresh_token");
    let came = [
        ("revocation", measure_writes(&fixture, revoke(&fixture, &client_token)).await),
        ("refresh with rotation", measure_writes(&fixture, fixture.refresh("web", &refresh, "")).await),
        ("redemption of a code", measure_writes(&fixture, fixture.redeem(&code, "")).await),
    ];
    let entry_size = |guards, mutations, events, bytes| EntrySize { guards, mutations, events, bytes };
    let expected = [
        ("revocation", entry_size(7, 1, 1, 490)),
        ("refresh with rotation", entry_size(15, 2, 0, 601)),
        ("redemption of a code", entry_size(17, 4, 0, 877)),
    ];
    assert_eq!(came, expected);
}

/// A user with many clients and machines signs in as fast as a user with few.
#[tokio::test]
async fn reads_for_new_refresh_family_do_not_depend_on_family_count() {
    let fixture = warmed_up_fixture().await;
    let cookie = fixture.sign_in();
    let mut samples = Vec::new();
    for _ in 0..4 {
        let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
        samples.push(count_reads(&fixture, fixture.redeem(&code, "")).await);
    }
    assert!(samples.iter().all(|reads| *reads == samples[0]), "{samples:?}");
}
