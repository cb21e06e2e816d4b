//! The console's lists, opened by an administrator and by the manager of one group.

use std::net::Ipv4Addr;
use std::time::Duration;

use anyhow::Context as _;
use http::header::{AUTHORIZATION, COOKIE};
use serde_json::{Value, json};
use woad_tests::TestUser;

use super::clients::{client_count, client_name};
use super::groups::CreatedGroups;
use super::scenarios::{ListScenario, SAMPLE_SIZE, sample_positions};
use crate::harness::{BenchCluster, open_browser, sign_in};
use crate::load::LoadTarget;
use crate::measure::RunDurations;
use crate::scim::user_name;

/// Pages are many and respond within milliseconds, so their samples are short.
const PAGE_DURATIONS: RunDurations =
    RunDurations { warm_up: Duration::from_millis(150), run: Duration::from_millis(250) };
/// The number of sign-ins of each of the two users. Together they fill a page of the audit log.
const SIGN_INS: usize = 30;
/// The number of rows on a page of users.
const ROWS_PER_PAGE: usize = 50;
/// A string that every user's email address contains.
const EMAIL_DOMAIN: &str = "example.org";

/// Markup that a picker's response has only if something matches.
const PICKER_MATCH: &str = "data-value=";
/// Markup of every console page, for lists that are empty or equally long in both realms.
const ANY_PAGE: &str = "class=\"sidebar\"";

/// The name, path and expected text of each further page.
const OTHER_PAGES: &[(&str, &str, &str)] = &[
    ("console: applications, first page", "/applications", "portal00000"),
    ("console: applications, search that matches all", "/applications?search=portal", "portal00000"),
    ("console: suspended applications", "/applications?only=suspended", "No matching applications"),
    ("console: unused applications", "/applications?only=unused", "No matching applications"),
    ("console: role with one assignment", "/access/role?name=chair", "user0000000"),
    ("console: role with many assignments", "/access/role?name=staff", "user00"),
    ("console: holders of a role, one", "/reports/access?role=chair", "user0000000"),
    ("console: holders of a role, many", "/reports/access?role=staff", "rel=\"next\""),
    ("console: picker, text that matches every user", "/picker?kind=user&search=user", PICKER_MATCH),
    ("console: picker, one group", "/picker?kind=group&search=own-199", PICKER_MATCH),
    ("console: picker, text that matches most groups", "/picker?kind=group&search=o", PICKER_MATCH),
    ("console: picker, text that matches most applications", "/picker?kind=application&search=portal", PICKER_MATCH),
    ("console: picker, one role", "/picker?kind=role&search=chair", PICKER_MATCH),
    ("console: picker, text that matches most roles", "/picker?kind=role&search=editor", PICKER_MATCH),
    ("console: expiring accounts", "/people?only=ending", ANY_PAGE),
    ("console: pending expiries", "/overview/ends", ANY_PAGE),
    ("console: registration requests", "/requests", ANY_PAGE),
    ("console: group requests", "/requests/groups", ANY_PAGE),
    ("console: invitations", "/requests/invitations", ANY_PAGE),
    ("console: deletion requests", "/requests/deletions", ANY_PAGE),
    ("console: identity sources", "/identity-managers", ANY_PAGE),
    ("console: scope policies", "/access", ANY_PAGE),
    ("console: scopes", "/access/scopes", ANY_PAGE),
    ("console: exchange policies", "/access/exchange", ANY_PAGE),
    ("console: roles", "/access/roles", "rel=\"next\""),
    ("console: Cedar policies", "/access/policies", ANY_PAGE),
    ("console: organisations", "/access/organisations", ANY_PAGE),
    ("console: VOMS", "/voms", ANY_PAGE),
    ("console: webhooks", "/webhooks", ANY_PAGE),
    ("console: access reviews", "/reviews", ANY_PAGE),
    ("console: daily usage", "/reports/usage", ANY_PAGE),
    ("console: tokens by application", "/reports/tokens", ANY_PAGE),
    ("console: unused accounts report", "/reports/unused-accounts", "Nothing to report"),
    ("console: unused applications report", "/reports/unused-clients", "Nothing to report"),
    ("console: weak spots", "/reports/weak", "provisioner"),
    ("console: audit log, sign-ins", "/history?kind=session.", "rel=\"next\""),
    ("console: sent emails", "/settings/sent-emails", ANY_PAGE),
    ("console: home", "/home", ANY_PAGE),
    ("console: own applications", "/account/applications", ANY_PAGE),
    ("console: own groups", "/account/groups", ANY_PAGE),
    ("console: own tokens", "/account/tokens", ANY_PAGE),
];

/// Creates a user with a role, and signs them in.
pub(crate) async fn sign_in_with_role(
    cluster: &BenchCluster,
    name: &str,
    mut role: Value,
) -> anyhow::Result<LoadTarget> {
    let admin = cluster.admin()?;
    let realm = &cluster.realm;
    let node = cluster.leader()?;
    let user_marker = TestUser::create(admin, realm, name).await?;
    role.as_object_mut().context("no role")?.insert("user".to_owned(), json!(user_marker.id));
    let granted = admin.post(&format!("/v1/realms/{}/roles", realm.id), &role).await?;
    anyhow::ensure!(granted.status < 300, "no role for {name}: {}", granted.body);
    for _ in 1..SIGN_INS {
        sign_in(&mut open_browser(node, Ipv4Addr::LOCALHOST, realm), &user_marker).await?;
    }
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
    let mut scenarios = vec![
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
        single_path_scenario("console: dashboard", "/overview", "Recent activity"),
    ];
    let single_client_paths = |page: &str| {
        sample_positions(client_count(users)).map(|index| format!("{page}search={}", client_name(index))).collect()
    };
    let single_user_paths =
        sample_positions(users).map(|index| format!("/picker?kind=user&search={}", user_name(index)));
    scenarios.extend([
        scenario(
            "console: applications, search with one match",
            single_client_paths("/applications?"),
            "1 application found",
        ),
        scenario("console: picker, one application", single_client_paths("/picker?kind=application&"), PICKER_MATCH),
        scenario("console: picker, one user", single_user_paths.collect(), PICKER_MATCH),
    ]);
    scenarios.extend(OTHER_PAGES.iter().map(|&(name, path, needle)| single_path_scenario(name, path, needle)));
    Ok(scenarios.into_iter().map(|page| ListScenario { durations: PAGE_DURATIONS, ..page }).collect())
}
