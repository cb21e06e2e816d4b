//! The requests for users and groups that are measured with small and large data sets.

use super::groups::{CreatedGroups, GROUPS_PATH};
use crate::harness::url_encode;
use crate::load::{LoadTarget, RequestSpec};
use crate::measure::{RUN_DURATIONS, RunDurations};
use crate::scim::{USERS_PATH, list_path, requests_by_id, user_name};

/// The number of users or groups that are requested in rotation.
pub(super) const SAMPLE_SIZE: usize = 100;

/// One kind of list or lookup request.
pub(crate) struct ListScenario {
    pub(crate) name: &'static str,
    /// The node to send the requests to, and the credentials to use.
    pub(crate) target: LoadTarget,
    /// The requests, which are sent in rotation.
    pub(crate) requests: Vec<RequestSpec>,
    /// A string that every response must contain.
    pub(crate) needle: &'static str,
    pub(crate) durations: RunDurations,
}

impl ListScenario {
    pub(super) fn new(name: &'static str, target: &LoadTarget, paths: Vec<String>, needle: &'static str) -> Self {
        Self {
            name,
            target: target.clone(),
            requests: paths.into_iter().map(RequestSpec::get).collect(),
            needle,
            durations: RUN_DURATIONS,
        }
    }
}

/// Returns [`SAMPLE_SIZE`] evenly spaced positions among `count`.
pub(super) fn sample_positions(count: usize) -> impl Iterator<Item = usize> {
    (0..SAMPLE_SIZE).map(move |index| index * count / SAMPLE_SIZE)
}

fn filter_path(text: &str) -> String {
    list_path(&format!("filter={}", url_encode(text)))
}

/// Builds a substring search over names and email addresses, as an administration page would send.
fn search_path(text: &str) -> String {
    filter_path(&format!("userName co \"{text}\" or displayName co \"{text}\" or emails co \"{text}\""))
}

/// Builds the path for a page of group members.
fn members_path(group: &str) -> String {
    filter_path(&format!("groups.value eq \"{group}\""))
}

/// Returns all scenarios for this number of users. Their results have the same size as with few users. `busy_user_id`
/// is the ID of the user who is in many groups.
pub(crate) async fn scim_scenarios(
    call: &LoadTarget,
    users: usize,
    groups: &CreatedGroups,
    busy_user_id: &str,
) -> anyhow::Result<Vec<ListScenario>> {
    let total = "\"totalResults\":";
    let scenario = |name, paths: Vec<String>, needle| ListScenario::new(name, call, paths, needle);
    let single_path_scenario = |name, path: String| scenario(name, vec![path], total);
    let name_filter_paths =
        || sample_positions(users).map(user_name).map(|name| filter_path(&format!("userName eq \"{name}\""))).collect();
    let by_name = scenario("`userName eq`", name_filter_paths(), "\"totalResults\":1");
    let ids = groups.ids.borrow().clone();
    let sampled_ids = || sample_positions(ids.len()).filter_map(|index| ids.get(index));
    let indigo_members = sampled_ids().map(|id| format!("/scim/Groups/{id}/members?count=100")).collect();
    // Use more searches than a node caches, so that each is a cache miss.
    let one_found = sample_positions(users).map(|number| search_path(&format!("{number:07}"))).collect();
    // Include letters that no ID contains, because this search matches IDs too.
    let by_name_at_indigo =
        sample_positions(users).map(|number| format!("/iam/account/search?filter={}", user_name(number)));
    let fragments = ["r0000", "er0000", "ser0000", "user0000"];
    let hundred_found =
        fragments.iter().flat_map(|text| (0..10).map(move |digit| search_path(&format!("{text}{digit}"))));
    Ok(vec![
        ListScenario {
            name: "get user by ID",
            target: call.clone(),
            durations: RUN_DURATIONS,
            requests: requests_by_id(call, &by_name.requests).await?,
            needle: "\"userName\":",
        },
        by_name,
        scenario("user with 200 groups", vec![format!("{USERS_PATH}/{busy_user_id}")], "\"groups\":"),
        single_path_scenario("first page", list_path("")),
        single_path_scenario("middle page", list_path(&format!("startIndex={}", users / 2))),
        scenario("page by cursor", vec![list_path("cursor=")], "\"nextCursor\":"),
        single_path_scenario(
            "sorted by userName, middle page",
            list_path(&format!("sortBy=userName&startIndex={}", users / 2)),
        ),
        single_path_scenario("sorted by displayName", list_path("sortBy=displayName")),
        single_path_scenario("`userName sw`, matching all users", filter_path("userName sw \"user\"")),
        single_path_scenario(
            "`meta.lastModified gt`, matching all users",
            filter_path("meta.lastModified gt \"2020-01-01T00:00:00Z\""),
        ),
        scenario("search with one match", one_found, "\"totalResults\":1,"),
        scenario("search at `/iam/account/search`", by_name_at_indigo.collect(), "\"totalResults\":1,"),
        scenario("search with 100 matches", hundred_found.collect(), "\"totalResults\":100,"),
        single_path_scenario("search matching all users", search_path("user")),
        scenario("page of group members", sampled_ids().map(|id| members_path(id)).collect(), "\"totalResults\":100,"),
        scenario("group members at `/scim/Groups/{id}/members`", indigo_members, "\"totalResults\":100,"),
        single_path_scenario("groups, first page", format!("{GROUPS_PATH}?count=100&attributes=displayName")),
        single_path_scenario(
            "groups, substring search",
            format!("{GROUPS_PATH}?attributes=displayName&filter={}", url_encode("displayName co \"own-1\"")),
        ),
    ])
}
