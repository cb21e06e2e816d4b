//! The requests for users and groups that are measured with small and large data sets.

use super::groups::{GROUPS, Groups};
use crate::load::{Ask, Call};
use crate::scim::{USERS, by_id, listed, user_name};
use crate::world::encoded;

/// The number of users or groups that are requested in rotation.
pub(super) const IN_TURN: usize = 100;

/// One kind of list or lookup request.
pub(crate) struct Kind {
    pub(crate) name: &'static str,
    /// The node to send the requests to, and the credentials to use.
    pub(crate) call: Call,
    /// The requests, which are sent in rotation.
    pub(crate) asks: Vec<Ask>,
    /// A string that every response must contain.
    pub(crate) needle: &'static str,
}

impl Kind {
    pub(super) fn new(name: &'static str, call: &Call, paths: Vec<String>, needle: &'static str) -> Self {
        Self { name, call: call.clone(), asks: paths.into_iter().map(Ask::get).collect(), needle }
    }
}

/// Returns [`IN_TURN`] evenly spaced positions among `count`.
pub(super) fn spread(count: usize) -> impl Iterator<Item = usize> {
    (0..IN_TURN).map(move |at| at * count / IN_TURN)
}

fn filter(text: &str) -> String {
    listed(&format!("filter={}", encoded(text)))
}

/// Builds a substring search over names and email addresses, as an administration page would send.
fn search(text: &str) -> String {
    filter(&format!("userName co \"{text}\" or displayName co \"{text}\" or emails co \"{text}\""))
}

/// Builds the path for a page of a group's members.
fn members(group: &str) -> String {
    filter(&format!("groups.value eq \"{group}\""))
}

/// Returns all scenarios for this number of users. Their results have the same size as with few users. `busy` is the ID
/// of the user who is in many groups.
pub(crate) async fn kinds(call: &Call, users: usize, groups: &Groups, busy: &str) -> anyhow::Result<Vec<Kind>> {
    let total = "\"totalResults\":";
    let kind = |name, paths: Vec<String>, needle| Kind::new(name, call, paths, needle);
    let one = |name, path: String| kind(name, vec![path], total);
    let names = || spread(users).map(user_name).map(|name| filter(&format!("userName eq \"{name}\""))).collect();
    let by_name = kind("`userName eq`", names(), "\"totalResults\":1");
    let ids = groups.ids.borrow().clone();
    let in_turn = || spread(ids.len()).filter_map(|at| ids.get(at));
    let indigo_members = in_turn().map(|id| format!("/scim/Groups/{id}/members?count=100")).collect();
    // Use more searches than a node caches, so that each is a cache miss.
    let one_found = spread(users).map(|number| search(&format!("{number:07}"))).collect();
    // Include letters that no ID contains, because this search matches IDs too.
    let by_name_at_indigo = spread(users).map(|number| format!("/iam/account/search?filter={}", user_name(number)));
    let beginnings = ["r0000", "er0000", "ser0000", "user0000"];
    let hundred_found = beginnings.iter().flat_map(|text| (0..10).map(move |digit| search(&format!("{text}{digit}"))));
    Ok(vec![
        Kind {
            name: "get by id",
            call: call.clone(),
            asks: by_id(call, &by_name.asks).await?,
            needle: "\"userName\":",
        },
        by_name,
        kind("somebody with 200 groups", vec![format!("{USERS}/{busy}")], "\"groups\":"),
        one("first page", listed("")),
        one("page in the middle", listed(&format!("startIndex={}", users / 2))),
        kind("page by cursor", vec![listed("cursor=")], "\"nextCursor\":"),
        one("sorted by userName, in the middle", listed(&format!("sortBy=userName&startIndex={}", users / 2))),
        one("sorted by displayName", listed("sortBy=displayName")),
        one("`userName sw`, all of them", filter("userName sw \"user\"")),
        one("`meta.lastModified gt`, all of them", filter("meta.lastModified gt \"2020-01-01T00:00:00Z\"")),
        kind("search that finds one", one_found, "\"totalResults\":1,"),
        kind("search at `/iam/account/search`", by_name_at_indigo.collect(), "\"totalResults\":1,"),
        kind("search that finds a hundred", hundred_found.collect(), "\"totalResults\":100,"),
        one("search that finds everybody", search("user")),
        kind("page of a group's members", in_turn().map(|id| members(id)).collect(), "\"totalResults\":100,"),
        kind("the same at `/scim/Groups/{id}/members`", indigo_members, "\"totalResults\":100,"),
        one("groups, first page", format!("{GROUPS}?count=100&attributes=displayName")),
        one(
            "groups by a part of their name",
            format!("{GROUPS}?attributes=displayName&filter={}", encoded("displayName co \"own-1\"")),
        ),
    ])
}
