use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use tokio::task::JoinSet;
use woad_tests::{Browser, BrowserPage, PASSWORD, TestUser, eventually, parse_forms};

use crate::fixture::{Fixture, SCOPE};

/// The total number of guesses.
const GUESSES: usize = 1_000;
/// The number of concurrent guesses.
const CONCURRENCY: usize = 20;
/// The maximum number of guesses that may be verified: five are free, then one each after 1, 2, 4 ... s.
const MAX_VERIFIED: u64 = 20;
/// The longest that the delay may be afterwards.
const MAX_DELAY: Duration = Duration::from_secs(60);

/// Submits a password on the login page and returns the resulting page.
async fn attempt_login(fixture: &Fixture, mut browser: Browser, name: &str, password: &str) -> Result<BrowserPage> {
    let page = browser.open(&fixture.confidential_client.authorization_url(SCOPE, &[])).await?;
    browser.log_in(page, name, password).await
}

/// Returns what a rejected attempt reveals to the requester: the status and the body, without the form values that
/// differ between pages.
fn page_fingerprint(page: &BrowserPage) -> Result<(u16, String)> {
    let response = page.response()?;
    let mut body = response.body.clone();
    for form in parse_forms(&response.body) {
        for (_, value) in &form.fields {
            if value.len() > 8 {
                body = body.replace(value.as_str(), "");
            }
        }
    }
    Ok((response.status, body))
}

/// Makes a throttled attempt. Returns the seconds that it is told to wait, and its [`page_fingerprint`] without that
/// countdown.
async fn throttled_attempt(fixture: &Fixture, user: &TestUser, password: &str) -> Result<(u32, (u16, String))> {
    let (status, body) =
        page_fingerprint(&attempt_login(fixture, fixture.browser(), &user.user_name, password).await?)?;
    let (before, rest) = body.split_once("Try again in ").context("the attempt was not throttled")?;
    let (countdown, after) = rest.split_once('.').context("the countdown does not end with a full stop")?;
    // A count of one may be written as a word.
    let count = countdown.split_whitespace().next().and_then(|number| number.parse().ok()).unwrap_or(1);
    let unit = if countdown.contains("minute") { 60 } else { 1 };
    Ok((count * unit, (status, format!("{before}{after}"))))
}

/// Returns the number of password hashes computed so far, summed over all nodes.
async fn count_password_hashes(fixture: &Fixture) -> Result<u64> {
    let mut sum = 0;
    for node in &fixture.cluster.nodes {
        let text = node.admin.get("/metrics").await?.expect_status(200)?.body;
        let counters = text.lines().filter(|line| line.starts_with("woad_password_hashes_total"));
        for line in counters {
            let sample = line.rsplit(' ').next().context("no figure")?;
            sum += sample.parse::<u64>().with_context(|| line.to_owned())?;
        }
    }
    Ok(sum)
}

async fn guess_passwords(fixture: &Fixture, name: &str) -> Result<()> {
    let mut tasks = JoinSet::new();
    for start in 0..CONCURRENCY {
        // Each task opens its own login page, on the nodes in turn, and keeps posting its form.
        let mut browser = Browser::for_node(fixture.https(start), &fixture.realm.issuer);
        let page = browser.open(&fixture.confidential_client.authorization_url(SCOPE, &[])).await?;
        let form = page.form("password")?.with("username", name);
        tasks.spawn(async move {
            for number in (start..GUESSES).step_by(CONCURRENCY) {
                let form = form.clone().with("password", &format!("guess number {number}"));
                let response = browser.fetch(Method::POST, &form.action, Some(&form.fields)).await?;
                ensure!(
                    matches!(response.status, 200 | 400 | 401 | 403 | 429 | 503),
                    "{} {}",
                    response.status,
                    response.body
                );
            }
            Ok(())
        });
    }
    while let Some(result) = tasks.join_next().await {
        result??;
    }
    Ok(())
}

async fn can_sign_in(fixture: &Fixture, browser: &mut Browser, user: &TestUser) -> Result<bool> {
    let page = fixture.confidential_client.run_authorization_flow(browser, user, SCOPE).await?;
    Ok(!page.parameter("code").is_empty())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn thousand_guesses_on_three_nodes_share_one_throttle_and_lock_out_no_known_device() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.create_user(0, "alice").await?;
    let mut owner_browser = fixture.browser();
    ensure!(
        can_sign_in(&fixture, &mut owner_browser, &user).await?,
        "the owner cannot sign in even before the guessing"
    );
    owner_browser.set_cookie("__Host-woad", "");

    let before = count_password_hashes(&fixture).await?;
    guess_passwords(&fixture, &user.user_name).await?;
    let verified = count_password_hashes(&fixture).await? - before;
    ensure!(verified > 0, "the metric counted no password checks");
    ensure!(verified <= MAX_VERIFIED, "{verified} of {GUESSES} guesses were verified");

    // While the account is locked, the correct password gets the same response as a wrong one, so further guesses
    // reveal nothing. A lock that has just started outlasts the requests below.
    let counted = count_password_hashes(&fixture).await?;
    let trigger_next_lock = async || {
        attempt_login(&fixture, fixture.browser(), &user.user_name, "one more guess").await.ok()?;
        (count_password_hashes(&fixture).await.ok()? > counted).then_some(())
    };
    eventually("the delay is over", MAX_DELAY, trigger_next_lock).await?;
    let (wait_before, wrong_guess_response) = throttled_attempt(&fixture, &user, "another guess").await?;
    let (wait, right) = throttled_attempt(&fixture, &user, PASSWORD).await?;
    let (wait_after, _) = throttled_attempt(&fixture, &user, "a last guess").await?;
    ensure!((wait_after..=wait_before).contains(&wait), "the right password changes the countdown");
    ensure!(
        wrong_guess_response == right,
        "a locked account reveals whether the password is right: {wrong_guess_response:?} {right:?}"
    );

    ensure!(can_sign_in(&fixture, &mut owner_browser, &user).await?, "the owner's own device is locked out");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn login_page_does_not_reveal_which_users_exist() -> Result<()> {
    let fixture = Fixture::new().await?;
    let active_user = fixture.create_user(0, "alice").await?;
    let suspended = fixture.create_user(1, "bobby").await?;
    fixture.scim_at(0).set_active(&suspended, false).await?;
    let mut fingerprints = Vec::new();
    for (name, password) in [
        (active_user.user_name.as_str(), "wrong password 1"),
        ("carol", "wrong password 1"),
        (&suspended.user_name, "wrong password 1"),
        (&suspended.user_name, PASSWORD),
    ] {
        let (status, body) = page_fingerprint(&attempt_login(&fixture, fixture.browser(), name, password).await?)?;
        fingerprints.push((status, body.replace(name, "NAME")));
    }
    for fingerprint in &fingerprints {
        ensure!(fingerprint == &fingerprints[0], "the responses can be told apart: {fingerprints:?}");
    }
    fixture.cluster.finish().await
}
