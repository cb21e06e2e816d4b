//! Tests of what users see when there is no quorum, and when the server is overloaded.

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

use prometheus::Registry;
use raft_store_core::{AttemptId, StoreError};
use woad_http::{Metrics, PasswordPool, Services};

use crate::testing::{Fixture, PASSWORD, PageExt};

#[tokio::test]
async fn without_quorum_sign_in_fails_with_an_explanation() {
    let mut fixture = Fixture::new();
    let consent = fixture.continuation("rp", &[]);
    let retry = Duration::from_millis(300);
    for (error, expected) in [
        (StoreError::Unavailable { retry_after: retry }, "Temporarily unavailable"),
        (StoreError::OutcomeUnknown { attempt: AttemptId([0; 16]) }, "The outcome is not known"),
    ] {
        let is_within_grace = false;
        let services =
            Services::new(fixture.isolated_store(is_within_grace, error), Metrics::register(&Registry::new()).unwrap());
        fixture.router = crate::router(services.with_page_renderer(Arc::new(woad_ui::error::DefaultPageRenderer)));
        let browser = fixture.browser();
        let response = browser.sign_in("/login", "alice", PASSWORD).await;
        assert_eq!(response.status, 503);
        assert!(response.contains_text(expected));
        assert_eq!(response.headers["retry-after"], "1");
        // A user who came from a client can get back to it through the page that they were on.
        let login = format!("/login?continue={consent}");
        let failed = browser.sign_in(&login, "alice", PASSWORD).await;
        assert!(
            failed.text.contains(&format!("<a class=\"button primary\" href=\"{login}\">Try again</a>")),
            "{}",
            failed.text
        );
        for path in [format!("/consent?continue={consent}"), "/logout".to_owned(), format!("/link/{}", "a".repeat(43))]
        {
            let response = browser.get(&path).await;
            assert_eq!(response.status, 503, "{path}");
            assert!(
                response.elements().iter().any(|element| element.get("href") == Some(&path)),
                "{path}: {}",
                response.text
            );
        }
    }
}

#[tokio::test]
async fn sign_ins_beyond_the_hashing_pool_capacity_are_rejected() {
    let mut fixture = Fixture::new();
    let metrics = Metrics::register(&Registry::new()).unwrap();
    let pool = PasswordPool::new(NonZeroUsize::MIN, 0, metrics.clone());
    let services = Services::new(fixture.store(), metrics);
    fixture.router = crate::router(
        services.with_password_pool(pool).with_page_renderer(Arc::new(woad_ui::error::DefaultPageRenderer)),
    );
    // More tries than a username is allowed without throttling: a password that was never checked is not a failed
    // attempt.
    for _ in 0..8 {
        let alice = fixture.browser();
        let bob = fixture.browser();
        let (first, second) =
            tokio::join!(alice.sign_in("/login", "alice", PASSWORD), bob.sign_in("/login", "bob", PASSWORD));
        let mut statuses = [first.status, second.status];
        statuses.sort_unstable();
        assert_eq!(statuses, [303, 503]);
        let error = if first.status == 503 { first } else { second };
        assert!(error.contains_text("Temporarily unavailable"));
        assert!(error.headers.contains_key("retry-after"));
    }
}
