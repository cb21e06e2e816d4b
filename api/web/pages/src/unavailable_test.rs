//! Tests of what users see when there is no quorum, and when the server is overloaded.

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

use prometheus::Registry;
use raft_store_core::{AttemptId, StoreError};
use woad_http::{Metrics, PasswordPool, Services};

use crate::testing::{PASSWORD, Page, World};

#[tokio::test]
async fn without_a_quorum_nobody_signs_in_and_is_told_so() {
    let mut world = World::new();
    let consent = world.continuation("rp", &[]);
    let retry = Duration::from_millis(300);
    for (error, words) in [
        (StoreError::NotDone { retry }, "Not possible right now"),
        (StoreError::Unknown { attempt: AttemptId([0; 16]) }, "The outcome is not known"),
    ] {
        let services = Services::new(world.cut_off(false, error), Metrics::register(&Registry::new()).unwrap());
        world.router = crate::router(services.with_pages(Arc::new(woad_ui::error::Pages)));
        let browser = world.browser();
        let answer = browser.sign_in("/login", "alice", PASSWORD).await;
        assert_eq!(answer.status, 503);
        assert!(answer.says(words));
        assert_eq!(answer.headers["retry-after"], "1");
        // A user who came from a client can get back to it through the page that they were on.
        let login = format!("/login?continue={consent}");
        let failed = browser.sign_in(&login, "alice", PASSWORD).await;
        assert!(
            failed.text.contains(&format!("<a class=\"button\" href=\"{login}\">Try again</a>")),
            "{}",
            failed.text
        );
        for path in [format!("/consent?continue={consent}"), "/logout".to_owned(), format!("/link/{}", "a".repeat(43))]
        {
            let answer = browser.get(&path).await;
            assert_eq!(answer.status, 503, "{path}");
            assert!(answer.page().iter().any(|element| element.get("href") == Some(&path)), "{path}: {}", answer.text);
        }
    }
}

#[tokio::test]
async fn more_passwords_than_fit_the_pool_are_sent_away() {
    let mut world = World::new();
    let metrics = Metrics::register(&Registry::new()).unwrap();
    let pool = PasswordPool::new(NonZeroUsize::MIN, 0, metrics.clone());
    let services = Services::new(world.store(), metrics);
    world.router = crate::router(services.with_passwords(pool).with_pages(Arc::new(woad_ui::error::Pages)));
    // More tries than a username is allowed without throttling: a password that was never checked is not a failed
    // attempt.
    for _ in 0..8 {
        let (one, other) = (world.browser(), world.browser());
        let (one, other) =
            tokio::join!(one.sign_in("/login", "alice", PASSWORD), other.sign_in("/login", "bob", PASSWORD));
        let mut statuses = [one.status, other.status];
        statuses.sort_unstable();
        assert_eq!(statuses, [303, 503]);
        let refused = if one.status == 503 { one } else { other };
        assert!(refused.says("Not possible right now"));
        assert!(refused.headers.contains_key("retry-after"));
    }
}
