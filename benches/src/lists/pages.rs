//! The console's lists, opened by an administrator and by the manager of one group.

use std::net::Ipv4Addr;

use anyhow::Context as _;
use http::header::{AUTHORIZATION, COOKIE};
use serde_json::{Value, json};
use woad_tests::Person;

use super::groups::Groups;
use super::kinds::{IN_TURN, Kind, spread};
use crate::load::Call;
use crate::scim::user_name;
use crate::world::{Cluster, browser, sign_in};

/// The number of rows on a page of users.
const ROWS: usize = 50;
/// A string that every user's email address contains.
const OF_EVERYBODY: &str = "example.org";

/// Creates a user with a role, and signs them in.
async fn visitor(cluster: &Cluster, name: &str, mut role: Value) -> anyhow::Result<Call> {
    let (admin, realm, node) = (cluster.admin()?, &cluster.realm, cluster.leader()?);
    let person = Person::create(admin, realm, name).await?;
    role.as_object_mut().context("no role")?.insert("user".to_owned(), json!(person.id));
    let given = admin.post(&format!("/v1/realms/{}/roles", realm.id), &role).await?;
    anyhow::ensure!(given.status < 300, "no role for {name}: {}", given.body);
    let mut browser = browser(node, Ipv4Addr::LOCALHOST, realm);
    sign_in(&mut browser, &person).await?;
    cluster.call(node)?.without(&AUTHORIZATION).with(COOKIE, &browser.cookies())
}

/// Returns all console scenarios for this number of users. `busy` is the ID of the user who is in many groups.
pub(crate) async fn kinds(cluster: &Cluster, users: usize, groups: &Groups, busy: &str) -> anyhow::Result<Vec<Kind>> {
    let ids = groups.ids.borrow().clone();
    let administrator = visitor(cluster, "administrator", json!({"role": "administrator"})).await?;
    let manager = visitor(cluster, "manager", json!({"role": "manager", "of": "own-199"})).await?;
    let kind = |name, paths: Vec<String>, needle| Kind::new(name, &administrator, paths, needle);
    let one = |name, path: &str, needle| kind(name, vec![path.to_owned()], needle);
    let behind = |place: usize| format!("/people?after={}", user_name(place));
    // Use more searches than a node caches, so that each is a cache miss.
    let found_once = |page: &str| spread(users).map(|at| format!("{page}?search={}", user_name(at))).collect();
    let short = (1..=2).flat_map(|length| (0..=OF_EVERYBODY.len() - length).map(move |at| at..at + length));
    let short = short.filter_map(|part| OF_EVERYBODY.get(part)).map(|text| format!("/people?search={text}"));
    let of_nobody = (0..IN_TURN).map(|at| format!("/people?search=vogt{at}"));
    let members = spread(ids.len()).filter_map(|at| ids.get(at)).map(|id| format!("/groups/{id}"));
    let (next, person) = ("rel=\"next\"", "@example.org");
    Ok(vec![
        one("console: people, first page", "/people", next),
        one("console: people, second page", &behind(ROWS), next),
        one("console: people, last page", &behind(users - ROWS - 1), person),
        one("console: people, pages of 10", "/people?rows=10", next),
        one("console: people, pages of 100", "/people?rows=100", next),
        one("console: people, newest first", "/people?sort=newest", next),
        one("console: people who are suspended", "/people?only=suspended", "Nobody"),
        one("console: people with a role", "/people?only=role", "1 person"),
        kind("console: search that finds one", found_once("/people"), "1 person"),
        kind("console: search for letters that are in every name", short.collect(), next),
        kind("console: search for a word that is in none", of_nobody.collect(), "Nobody"),
        kind("console: search in people, groups and applications", found_once("/search"), "1 person"),
        one("console: somebody with 200 groups", &format!("/people/{busy}"), "own-199"),
        kind("console: a group's members", members.collect(), "100 members"),
        one("console: groups, first page", "/groups", next),
        one("console: groups by a part of their name", "/groups?search=own-199", "own-199</bdi>"),
        Kind::new("console: groups of a manager of one", &manager, vec!["/groups".to_owned()], "own-199</bdi>"),
        one("console: history, pages of 100", "/history?rows=100", next),
        one("console: overview", "/overview", "What changed"),
    ])
}
