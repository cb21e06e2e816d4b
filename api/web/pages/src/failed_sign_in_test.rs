//! Tests that failed sign-ins reach the user's page in the console.

use std::sync::Arc;

use woad_identity::events::rejection::{self, FlushKind, ProcessRun, RejectionCounter};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, UserId};

use crate::testing::{Fixture, PASSWORD, PageExt as _, vo};

const ALICE: UserId = UserId([1; 16]);
const BOB: UserId = UserId([2; 16]);

#[tokio::test]
async fn failed_sign_ins_are_shown_with_reasons_and_throttled_ones_write_nothing() {
    let counter = Arc::new(RejectionCounter::default());
    let fixture = Fixture::with_services(|mut services| {
        services.rejections = Arc::clone(&counter);
        services
    });
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), BOB, Authority::Administrator, &Caller::system()));
    let browser = fixture.browser();
    for _ in 0..6 {
        assert_eq!(browser.sign_in("/login", "alice", "wrong horse battery").await.status, 403);
    }
    let revision = fixture.revision();
    for _ in 0..20 {
        assert_eq!(browser.sign_in("/login", "ALICE", "wrong horse battery").await.status, 429);
    }
    assert_eq!(fixture.revision(), revision);
    fixture.set_user_active(ALICE, false);
    assert_eq!(browser.sign_in("/login", "alice@example.org", PASSWORD).await.status, 403);
    let (chain, batch) = counter.pending_batches(FlushKind::Periodic).remove(0);
    fixture
        .memory_store
        .run(|tx| rejection::write_batch(tx, &ProcessRun { node: 1, id: [1; 8] }, &chain, &batch))
        .unwrap();
    let page = fixture.signed_in("bob").await.get(&format!("/people/{ALICE}")).await;
    for text in ["Wrong password, 6 times", "Too many attempts, 20 times", "Account suspended"] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
}
