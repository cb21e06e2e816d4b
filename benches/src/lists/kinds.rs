//! What is asked of people and groups, with few and with many.

use super::groups::{GROUPS, Groups};
use crate::load::{Ask, Call};
use crate::scim::{USERS, by_id, listed, user_name};
use crate::world::encoded;

/// People or groups that are asked for in turn.
pub(super) const IN_TURN: usize = 100;

/// A kind of request.
pub(crate) struct Kind {
    pub(crate) name: &'static str,
    /// Who asks, and where.
    pub(crate) call: Call,
    /// In turn.
    pub(crate) asks: Vec<Ask>,
    /// What each answer holds.
    pub(crate) needle: &'static str,
}

impl Kind {
    pub(super) fn new(name: &'static str, call: &Call, paths: Vec<String>, needle: &'static str) -> Self {
        Self { name, call: call.clone(), asks: paths.into_iter().map(Ask::get).collect(), needle }
    }
}

/// [`IN_TURN`] places among so many.
pub(super) fn spread(count: usize) -> impl Iterator<Item = usize> {
    (0..IN_TURN).map(move |at| at * count / IN_TURN)
}

fn filter(text: &str) -> String {
    listed(&format!("filter={}", encoded(text)))
}

/// A search for a part of a name or an address, as a page for administrators makes it.
fn search(text: &str) -> String {
    filter(&format!("userName co \"{text}\" or displayName co \"{text}\" or emails co \"{text}\""))
}

/// A page of a group's members.
fn members(group: &str) -> String {
    filter(&format!("groups.value eq \"{group}\""))
}

/// Every kind, where there are so many people. What it finds is as long as with few people. `busy`: the id of whoever is in
/// many groups.
pub(crate) async fn kinds(call: &Call, users: usize, groups: &Groups, busy: &str) -> anyhow::Result<Vec<Kind>> {
    let total = "\"totalResults\":";
    let kind = |name, paths: Vec<String>, needle| Kind::new(name, call, paths, needle);
    let one = |name, path: String| kind(name, vec![path], total);
    let names = || spread(users).map(user_name).map(|name| filter(&format!("userName eq \"{name}\""))).collect();
    let by_name = kind("`userName eq`", names(), "\"totalResults\":1");
    let ids = groups.ids.borrow().clone();
    let in_turn = || spread(ids.len()).filter_map(|at| ids.get(at));
    let indigo_members = in_turn().map(|id| format!("/scim/Groups/{id}/members?count=100")).collect();
    // More searches than a node remembers, so that each is a new one.
    let one_found = spread(users).map(|number| search(&format!("{number:07}"))).collect();
    // With letters that no id has, which this search looks at, too.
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
