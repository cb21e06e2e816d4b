use std::time::Duration;

use anyhow::{Result, ensure};
use woad_tests::{find_python, skip_test};

use crate::fixture::Fixture;

/// The time limit for a run of about 400 requests.
const TIMEOUT: Duration = Duration::from_secs(100);
/// The minimum number of checks for a server with users and groups. Fewer would mean that its schemas describe too
/// little to be checked.
const MIN_CHECKS: usize = 80;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scim2_test_passes_completely_on_a_follower() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("WOAD_PYTHON names no Python with scim2-cli") };
    let fixture = Fixture::new().await?;
    let scim2 = fixture
        .python_tool(&python, "scim2")
        .env("SCIM_CLI_HEADERS", format!("Authorization: Bearer {}", fixture.scim.token()))
        .arg("--url")
        .arg(format!("{}/scim/v2", fixture.origin))
        .arg("test")
        .arg("--verbose");
    // A successful exit status means that every check passed and none was skipped.
    let output = scim2.output(TIMEOUT).await?;
    let passed = output.lines().filter(|line| line.starts_with("SUCCESS")).count();
    let problems = output
        .lines()
        .filter(|line| ["ERROR", "SKIPPED", "CRITICAL", "DEVIATION"].iter().any(|prefix| line.starts_with(prefix)));
    let problems: Vec<&str> = problems.collect();
    ensure!(problems.is_empty(), "{problems:?}");
    ensure!(passed >= MIN_CHECKS, "only {passed} checks:\n{output}");
    println!("scim2 test: {passed} checks passed");
    fixture.cluster.finish().await
}
