use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use tokio::task::JoinSet;
use woad_tests::{Browser, PASSWORD, Page, Person, eventually, forms};

use crate::world::{SCOPE, World};

/// The total number of guesses.
const GUESSES: usize = 1_000;
/// The number of concurrent guesses.
const AT_ONCE: usize = 20;
/// The maximum number of guesses that may be verified: five are free, then one each after 1, 2, 4 ... s.
const LOOKED_AT: u64 = 20;
/// The longest that the delay may be afterwards.
const DELAY: Duration = Duration::from_secs(60);

/// Submits a password on the login page and returns the resulting page.
async fn attempt(world: &World, mut browser: Browser, name: &str, password: &str) -> Result<Page> {
    let page = browser.open(&world.confidential.authorize(SCOPE, &[])).await?;
    browser.log_in(page, name, password).await
}

/// Returns what a rejected attempt reveals to the requester: the status and the body, without the form values that
/// differ between pages.
fn look_of(page: &Page) -> Result<(u16, String)> {
    let answer = page.answer()?;
    let mut body = answer.body.clone();
    for form in forms(&answer.body) {
        for (_, value) in &form.fields {
            if value.len() > 8 {
                body = body.replace(value.as_str(), "");
            }
        }
    }
    Ok((answer.status, body))
}

/// Makes a throttled attempt. Returns the seconds that it is told to wait, and its [`look_of`] without that countdown.
async fn throttled_attempt(world: &World, person: &Person, password: &str) -> Result<(u32, (u16, String))> {
    let (status, body) = look_of(&attempt(world, world.browser(), &person.user_name, password).await?)?;
    let (before, rest) = body.split_once("Try again in ").context("the attempt was not throttled")?;
    let (countdown, after) = rest.split_once('.').context("the countdown has no end")?;
    // A count of one may be written as a word.
    let count = countdown.split_whitespace().next().and_then(|number| number.parse().ok()).unwrap_or(1);
    let unit = if countdown.contains("minute") { 60 } else { 1 };
    Ok((count * unit, (status, format!("{before}{after}"))))
}

/// Returns the number of password hashes computed so far, summed over all nodes.
async fn compared(world: &World) -> Result<u64> {
    let mut sum = 0;
    for node in &world.cluster.nodes {
        let text = node.admin.get("/metrics").await?.expect(200)?.body;
        let counters = text.lines().filter(|line| line.starts_with("woad_password_hashes_total"));
        for line in counters {
            let figure = line.rsplit(' ').next().context("no figure")?;
            sum += figure.parse::<u64>().with_context(|| line.to_owned())?;
        }
    }
    Ok(sum)
}

async fn guess(world: &World, name: &str) -> Result<()> {
    let mut guessing = JoinSet::new();
    for start in 0..AT_ONCE {
        // Each task opens its own login page, on the nodes in turn, and keeps posting its form.
        let mut browser = Browser::at(world.https(start), &world.realm.issuer);
        let page = browser.open(&world.confidential.authorize(SCOPE, &[])).await?;
        let form = page.form("password")?.with("username", name);
        guessing.spawn(async move {
            for number in (start..GUESSES).step_by(AT_ONCE) {
                let form = form.clone().with("password", &format!("guess number {number}"));
                let answer = browser.fetch(Method::POST, &form.action, Some(&form.fields)).await?;
                ensure!(
                    matches!(answer.status, 200 | 400 | 401 | 403 | 429 | 503),
                    "{} {}",
                    answer.status,
                    answer.body
                );
            }
            Ok(())
        });
    }
    while let Some(done) = guessing.join_next().await {
        done??;
    }
    Ok(())
}

async fn signs_in(world: &World, browser: &mut Browser, person: &Person) -> Result<bool> {
    let page = world.confidential.visit(browser, person, SCOPE).await?;
    Ok(!page.parameter("code").is_empty())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_thousand_guesses_at_three_nodes_are_one_stream_and_lock_no_known_device_out() -> Result<()> {
    let world = World::new().await?;
    let person = world.person(0, "alice").await?;
    let mut own = world.browser();
    ensure!(signs_in(&world, &mut own, &person).await?, "the owner can't sign in before");
    own.set_cookie("__Host-woad", "");

    let before = compared(&world).await?;
    guess(&world, &person.user_name).await?;
    let looked_at = compared(&world).await? - before;
    ensure!(looked_at > 0, "the metric counts nothing");
    ensure!(looked_at <= LOOKED_AT, "{looked_at} of {GUESSES} guesses were looked at");

    // While the account is locked, the correct password gets the same response as a wrong one, so further guesses
    // reveal nothing. A lock that has just started outlasts the requests below.
    let counted = compared(&world).await?;
    let locked_again = async || {
        attempt(&world, world.browser(), &person.user_name, "one more guess").await.ok()?;
        (compared(&world).await.ok()? > counted).then_some(())
    };
    eventually("the delay is over", DELAY, locked_again).await?;
    let (wait_before, wrong) = throttled_attempt(&world, &person, "another guess").await?;
    let (wait, right) = throttled_attempt(&world, &person, PASSWORD).await?;
    let (wait_after, _) = throttled_attempt(&world, &person, "a last guess").await?;
    ensure!((wait_after..=wait_before).contains(&wait), "the right password changes the countdown");
    ensure!(wrong == right, "a locked account tells: {wrong:?} {right:?}");

    ensure!(signs_in(&world, &mut own, &person).await?, "the owner's own device is locked out");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_learns_from_the_login_page_who_exists() -> Result<()> {
    let world = World::new().await?;
    let (known, suspended) = (world.person(0, "alice").await?, world.person(1, "bobby").await?);
    world.scim_at(0).set_active(&suspended, false).await?;
    let mut looks = Vec::new();
    for (name, password) in [
        (known.user_name.as_str(), "wrong password 1"),
        ("carol", "wrong password 1"),
        (&suspended.user_name, "wrong password 1"),
        (&suspended.user_name, PASSWORD),
    ] {
        let (status, body) = look_of(&attempt(&world, world.browser(), name, password).await?)?;
        looks.push((status, body.replace(name, "NAME")));
    }
    for look in &looks {
        ensure!(look == &looks[0], "told apart: {looks:?}");
    }
    world.cluster.finish().await
}
