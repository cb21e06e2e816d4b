//! Tests that failed sign-ins reach the user's page in the console.

use std::sync::Arc;

use woad_identity::clients::client::ClientPatch;
use woad_identity::events::rejection::{self, FlushKind, ProcessRun, RejectionCounter};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, UserId};

use crate::testing::{Fixture, PASSWORD, PageExt as _, vo};

const ALICE: UserId = UserId([1; 16]);
const BOB: UserId = UserId([2; 16]);

fn login_url_of_wiki(fixture: &Fixture) -> String {
    fixture.patch_client("rp", &ClientPatch { client_name: Some("Team wiki".into()), ..ClientPatch::default() });
    format!("/login?continue={}", fixture.continuation("rp", &[]))
}

#[tokio::test]
async fn failed_sign_ins_are_shown_with_reasons_and_throttled_ones_write_nothing() {
    let counter = Arc::new(RejectionCounter::default());
    let fixture = Fixture::with_services(|mut services| {
        services.rejections = Arc::clone(&counter);
        services
    });
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), BOB, Authority::Administrator, &Caller::system()));
    let browser = fixture.browser();
    let login_url = login_url_of_wiki(&fixture);
    for _ in 0..6 {
        assert_eq!(browser.sign_in(&login_url, "alice", "wrong horse battery").await.status, 403);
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
    for text in ["Wrong password, 6 times", "Too many attempts, 20 times", "Account suspended", "Team wiki"] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
}

#[tokio::test]
async fn application_is_named_only_to_those_who_may_see_the_users_applications() {
    let fixture = Fixture::new();
    assert_eq!(fixture.browser().sign_in(&login_url_of_wiki(&fixture), "alice", PASSWORD).await.status, 303);
    for (role, is_named) in [(Role::UserAdministrator, false), (Role::Administrator, true)] {
        fixture.run_operation(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(BOB), None, &Caller::system()));
        let page = fixture.signed_in("bob").await.get(&format!("/people/{ALICE}")).await;
        assert!(page.status == 200 && page.contains_text("Team wiki") == is_named, "{}", page.text);
    }
}
