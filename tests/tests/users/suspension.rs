use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context as _, Result, ensure};
use tokio::task::JoinSet;
use woad_tests::{TokenSet, quick_or_full};

use crate::fixture::{Fixture, SCOPE};

/// The number of users that are suspended concurrently.
const USER_COUNT: usize = 4;

async fn suspend_repeatedly(fixture: Arc<Fixture>, number: usize, remaining: Arc<AtomicUsize>) -> Result<()> {
    let user = fixture.create_user(number, &format!("user-{number}")).await?;
    let mut browser = fixture.browser();
    let mut previous: Option<TokenSet> = None;
    while let Ok(round) =
        remaining.try_update(Ordering::Relaxed, Ordering::Relaxed, |remaining| remaining.checked_sub(1))
    {
        let application = if round % 2 == 0 { &fixture.confidential_client } else { &fixture.public_client };
        let tokens = application.sign_in(&mut browser, fixture.https(round), &user, SCOPE).await?;
        if round % 20 == 0 {
            fixture.assert_active(round + 1, &user, &tokens).await?;
        }
        fixture.scim_at(round).set_active(&user, false).await?;
        fixture.assert_revoked_everywhere(application, &tokens).await.with_context(|| format!("round {round}"))?;
        if let Some(previous) = &previous {
            let introspection = fixture.introspect(round, &previous.access_token).await?;
            ensure!(
                introspection["active"] == false,
                "a token from before an earlier suspension is active again: {introspection}"
            );
        }
        fixture.scim_at(round + 1).set_active(&user, true).await?;
        previous = Some(tokens);
    }
    let last = previous.context("no round")?;
    // Tokens revoked by a suspension stay revoked after the user is resumed.
    fixture.assert_revoked_everywhere(&fixture.confidential_client, &last).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn acknowledged_suspension_is_in_effect_on_every_node() -> Result<()> {
    let fixture = Arc::new(Fixture::new().await?);
    crate::roles::assert_role_revocation_is_immediate(&fixture).await.context("the check of role revocation failed")?;
    let remaining = Arc::new(AtomicUsize::new(quick_or_full(40, 1_000)));
    let mut tasks = JoinSet::new();
    for number in 0..USER_COUNT {
        tasks.spawn(suspend_repeatedly(Arc::clone(&fixture), number, Arc::clone(&remaining)));
    }
    while let Some(user) = tasks.join_next().await {
        user??;
    }
    ensure!(remaining.load(Ordering::Relaxed) == 0, "some rounds did not run");
    Arc::into_inner(fixture).context("the fixture is still in use")?.cluster.finish().await
}
