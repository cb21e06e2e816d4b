//! The console's lists, opened by an administrator and by the manager of one group.

use std::net::Ipv4Addr;

use anyhow::Context as _;
use http::header::{AUTHORIZATION, COOKIE};
use serde_json::{Value, json};
use woad_tests::TestUser;

use super::groups::CreatedGroups;
use super::scenarios::{ListScenario, SAMPLE_SIZE, sample_positions};
use crate::harness::{BenchCluster, open_browser, sign_in};
use crate::load::LoadTarget;
use crate::scim::user_name;

/// The number of rows on a page of users.
const ROWS_PER_PAGE: usize = 50;
/// A string that every user's email address contains.
const EMAIL_DOMAIN: &str = "example.org";

/// Creates a user with a role, and signs them in.
async fn sign_in_with_role(cluster: &BenchCluster, name: &str, mut role: Value) -> anyhow::Result<LoadTarget> {
    let admin = cluster.admin()?;
    let realm = &cluster.realm;
    let node = cluster.leader()?;
    let user_marker = TestUser::create(admin, realm, name).await?;
    role.as_object_mut().context("no role")?.insert("user".to_owned(), json!(user_marker.id));
    let granted = admin.post(&format!("/v1/realms/{}/roles", realm.id), &role).await?;
    anyhow::ensure!(granted.status < 300, "no role for {name}: {}", granted.body);
    let mut browser = open_browser(node, Ipv4Addr::LOCALHOST, realm);
    sign_in(&mut browser, &user_marker).await?;
    cluster.target(node)?.without_header(&AUTHORIZATION).with_header(COOKIE, &browser.cookie_header())
}

/// Returns all console scenarios for this number of users. `busy_user_id` is the ID of the user who is in many groups.
pub(crate) async fn console_scenarios(
    cluster: &BenchCluster,
    users: usize,
    groups: &CreatedGroups,
    busy_user_id: &str,
) -> anyhow::Result<Vec<ListScenario>> {
    let ids = groups.ids.borrow().clone();
    let administrator = sign_in_with_role(cluster, "administrator", json!({"role": "administrator"})).await?;
    let manager = sign_in_with_role(cluster, "manager", json!({"role": "manager", "of": "own-199"})).await?;
    let scenario = |name, paths: Vec<String>, needle| ListScenario::new(name, &administrator, paths, needle);
    let single_path_scenario = |name, path: &str, needle| scenario(name, vec![path.to_owned()], needle);
    let page_after = |position: usize| format!("/people?after={}", user_name(position));
    // Use more searches than a node caches, so that each is a cache miss.
    let single_match_paths =
        |page: &str| sample_positions(users).map(|index| format!("{page}?search={}", user_name(index))).collect();
    let substring_ranges =
        (1..=2).flat_map(|length| (0..=EMAIL_DOMAIN.len() - length).map(move |index| index..index + length));
    let short_searches =
        substring_ranges.filter_map(|part| EMAIL_DOMAIN.get(part)).map(|text| format!("/people?search={text}"));
    let without_matches = (0..SAMPLE_SIZE).map(|index| format!("/people?search=vogt{index}"));
    let members = sample_positions(ids.len()).filter_map(|index| ids.get(index)).map(|id| format!("/groups/{id}"));
    let next = "rel=\"next\"";
    let user_marker = "@example.org";
    Ok(vec![
        single_path_scenario("console: users, first page", "/people", next),
        single_path_scenario("console: users, second page", &page_after(ROWS_PER_PAGE), next),
        single_path_scenario("console: users, last page", &page_after(users - ROWS_PER_PAGE - 1), user_marker),
        single_path_scenario("console: users, pages of 10", "/people?rows=10", next),
        single_path_scenario("console: users, pages of 100", "/people?rows=100", next),
        single_path_scenario("console: users, newest first", "/people?sort=newest", next),
        single_path_scenario("console: suspended users", "/people?only=suspended", "No users"),
        single_path_scenario("console: users with a role", "/people?only=role", "1 user"),
        scenario("console: search with one match", single_match_paths("/people"), "1 user"),
        scenario("console: search for letters that match every user", short_searches.collect(), next),
        scenario("console: search with no match", without_matches.collect(), "No users"),
        scenario("console: search of users, groups and clients", single_match_paths("/search"), "1 user"),
        single_path_scenario("console: user with 200 groups", &format!("/people/{busy_user_id}"), "own-199"),
        scenario("console: group members", members.collect(), "100 members"),
        single_path_scenario("console: groups, first page", "/groups", next),
        single_path_scenario("console: groups, substring search", "/groups?search=own-199", "own-199</bdi>"),
        ListScenario::new("console: groups, as a group manager", &manager, vec!["/groups".to_owned()], "own-199</bdi>"),
        single_path_scenario("console: audit log, pages of 100", "/history?rows=100", next),
        single_path_scenario("console: dashboard", "/overview", "What changed"),
    ])
}
