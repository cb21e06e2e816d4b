//! Tests for the contents of reports.

use std::time::Duration;

use proptest::prelude::*;
use woad_identity::group::{self, Span};
use woad_identity::policy::{self, PolicyFields, Rule};
use woad_identity::role::Holder::{Group, Person};
use woad_identity::step::Step as _;
use woad_identity::user::{self, Attribute, Provenance};
use woad_identity::{figures, realm};

use super::*;
use crate::role;
use crate::testing::{BEN, DENIED, HOUR_MS, MIRA, World, cells, gid, hour, named, refused, root, vo};

#[test]
fn a_list_is_complete_or_says_where_it_goes_on() {
    let world = World::new();
    let group = world.group(1, "cms", None);
    world.define("wiki/reader", &[]);
    world.give("wiki/reader", Group(group));
    for person in world.crowd(120) {
        world.join(person, group);
    }
    let (mut after, mut pages, mut names) = (String::new(), 0, std::collections::BTreeSet::new());
    loop {
        let page =
            world.fill(world.begin("access", &[("role", "wiki/reader"), ("after", &after)], &root()).unwrap(), 50);
        assert_eq!(page.complete, page.next.is_none());
        assert!(cells(&page, &["user_name"]).into_iter().all(|name| names.insert(name)));
        pages += 1;
        let Some(next) = page.next else { break };
        after = next;
    }
    assert_eq!((pages, names.len()), (3, 120));

    let mut cut = world.begin("access", &[("role", "wiki/reader"), ("at_ms", &hour(0).to_string())], &root()).unwrap();
    world.look(|view| cut.step(view, 50)).unwrap();
    let cut = cut.into_table();
    assert!(!cut.complete && cut.missing.is_some());
}

#[test]
fn access_says_why_and_to_those_who_may_know() {
    let world = World::new();
    world.join(MIRA, world.group(1, "cms", None));
    world.define("wiki/reader", &[]);
    world.define("staff", &["wiki/reader"]);
    world.give("staff", Group(gid(1)));
    let why = ["user_name", "access", "by_group", "through"];
    assert_eq!(cells(&world.report("access", &[("application", "wiki")]), &why), ["mira wiki/reader cms staff"]);
    refused(world.begin("access", &[("user", "ben")], &world.caller("mira")), DENIED);
    refused(world.begin("weak", &[("user", "ben")], &root()), "none called user");
    refused(world.begin("access", &[("role", "wiki/raeder")], &root()), "no-such-role");
}

#[test]
fn a_dry_run_names_exactly_those_whose_scopes_change() {
    let world = World::new();
    let crowd = world.crowd(60);
    for (person, provenance) in
        [(crowd[3], Provenance::Administrator), (crowd[59], Provenance::Administrator), (BEN, Provenance::Themselves)]
    {
        let attribute = Attribute { name: "trained".into(), value: "yes".into(), ..Attribute::default() };
        world.decided(|tx| {
            user::set_attribute(tx, &realm::get(tx, &vo())?.unwrap(), person, &attribute, provenance, &root())
        });
    }
    let deny =
        PolicyFields { rule: Rule::Deny, scopes: Some(vec!["compute.create".into()]), ..PolicyFields::permit_all() };
    let permit =
        PolicyFields { rule: Rule::Permit, attribute: Some(PolicyFields::condition("trained=yes")), ..deny.clone() };
    let tried = |fields| {
        world.fill(
            world.look(|view| of_scope_policy(view, &vo(), (None, Some(fields)), None, &root())).unwrap(),
            usize::MAX,
        )
    };
    assert_eq!(cells(&tried(&deny), &["gains", "loses"]), [r#"[] ["compute.create"]"#; 65]);
    world.decided(|tx| policy::create(tx, &vo(), &deny, &root()));
    assert_eq!(
        cells(&tried(&permit), &["user_name", "gains"]),
        [r#"p3 ["compute.create"]"#, r#"p59 ["compute.create"]"#]
    );
    world.decided(|tx| policy::create(tx, &vo(), &permit, &root()));
    assert_eq!(cells(&world.report("access", &[("scope", "compute.create")]), &["user_name"]), ["p3", "p59"]);
}

#[test]
fn tokens_are_added_up_and_what_is_unused_or_weak_is_named() {
    let world = World::new();
    let today = world.memory.look(|view| Ok(figures::day(raft_store_core::Read::now(view)))).unwrap();
    for (day, client, tokens) in
        [(today - 40, "batch", 99), (today - 1, "wiki", 2), (today, "wiki", 3), (today, "batch", 1)]
    {
        world.memory.run(|tx| figures::write_by_client(tx, day, &[(vo(), client.to_owned(), tokens)])).unwrap();
    }
    assert_eq!(cells(&world.report("tokens", &[]), &["client_id", "tokens"]), ["batch 1", "wiki 5"]);
    assert!(world.report("unused-accounts", &[]).rows.is_empty());
    world.pass(Duration::from_secs(731 * 86_400));
    world.session_of("mira");
    assert_eq!(cells(&world.report("unused-accounts", &[]), &["user_name"]), ["ada", "ben", "helen", "olaf"]);
    assert_eq!(cells(&world.report("unused-clients", &[]), &["client_id"]), ["batch", "wiki"]);
    assert_eq!(
        cells(&world.report("weak", &[]), &["client_id", "code"]),
        ["- no-second-factor", "batch old-secret", "wiki old-secret"]
    );
}

#[test]
fn the_weak_report_lists_open_parents_exempt_clients_and_local_passwords_across_pages() {
    let world = World::new();
    let crowd = world.crowd(60);
    world.provide(crowd[0], &[]);
    world.provide(MIRA, &[]);
    let wiki = "wiki".parse().unwrap();
    world.decided(|tx| woad_identity::client::registration::add_owner(tx, &vo(), &wiki, BEN, &root()));
    for path in ["storage.read:/secret", "storage.modify:/"] {
        let (matching, scopes) = (policy::Matching::Path, Some(vec![path.to_owned()]));
        let denial = PolicyFields { rule: Rule::Deny, matching, scopes, ..PolicyFields::permit_all() };
        world.decided(|tx| policy::create(tx, &vo(), &denial, &root()));
    }
    let (mut rows, mut after) = (Vec::new(), None::<String>);
    loop {
        let parameters: Vec<_> = after.iter().map(|after| ("after", after.as_str())).collect();
        let page = world.fill(world.begin("weak", &parameters, &root()).unwrap(), 1);
        rows.extend(cells(&page, &["name", "code"]));
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    rows.retain(|row| !row.ends_with("no-second-factor"));
    rows.sort();
    assert_eq!(rows, ["mira local-password", "scope policy 2 parents-open", "wiki owner-exempt"]);
}

#[test]
fn the_weak_report_lists_a_registered_client_outside_its_pairwise_sector() {
    let world = World::new();
    for (id, uri) in [("shop", "https://shop.example/cb"), ("poll", "https://poll.example/cb")] {
        let fields = serde_json::json!({
            "client_name": id, "grant_types": ["authorization_code"], "redirect_uris": [uri], "pairwise_sector": "shop.example",
        });
        let (id, fields) = (id.parse().unwrap(), serde_json::from_value(fields).unwrap());
        world.client("vo", &woad_identity::client::NewClient { id, fields, dynamically_registered: true });
    }
    let mut rows = cells(&world.report("weak", &[]), &["client_id", "code"]);
    rows.retain(|row| row.ends_with("sector"));
    assert_eq!(rows, ["poll unverified-sector"]);
}

const ROLES: [&str; 3] = ["wiki/reader", "wiki/editor", "staff"];

/// Attempts a change, which may be rejected.
fn change(world: &World, now: u64, (what, one, other, hours): (u8, u8, u8, [u64; 2])) {
    let (person, group, role) = ([MIRA, BEN][usize::from(one % 2)], gid(other + 1), named(ROLES[usize::from(other)]));
    let [starts_ms, ends_ms] = hours.map(|hours| if hours < 2 { 0 } else { now + (hours - 1) * HOUR_MS });
    let (span, holder) =
        (Span { starts_ms, ends_ms }, if what % 2 == 0 { Person(person) } else { Group(gid(one + 1)) });
    let _ = match what {
        0..=2 => world.run(|tx| {
            group::add_member(tx, &vo(), person, group, Some(span), Provenance::Administrator, &root()).step().map(drop)
        }),
        3 => world.run(|tx| group::remove_member(tx, &vo(), person, group, &root()).step()),
        4..=7 => world.run(|tx| role::grant(tx, &vo(), (&role, holder), span, &root()).map(drop)),
        8 | 9 => world.run(|tx| role::withdraw(tx, &vo(), (&role, holder), &root())),
        10 => world.run(|tx| role::delete(tx, &vo(), &role, &root())),
        11 | 12 => world.define_as(ROLES[usize::from(other)], &ROLES[..usize::from(one.min(other))], false, &root()),
        13 => world.run(|tx| {
            group::set_parent(tx, &vo(), group, (one != other).then(|| gid(one + 1)), &root()).step().map(drop)
        }),
        _ => world.run(|tx| user::set_status(tx, &vo(), person, other != 0, &root()).step().map(drop)),
    };
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn the_past_is_what_was_the_present_then(changes in prop::collection::vec((0..15_u8, 0..3_u8, 0..3_u8, [0..3_u64, 0..7_u64]), 1..25)) {
        let world = World::new();
        world.group(1, "cms", None);
        world.group(2, "pilots", Some(1));
        world.group(3, "atlas", None);
        for role in ROLES {
            world.define(role, &[]);
        }
        let seen = |at_ms: &str| {
            let columns = ["kind", "user_name", "active", "access", "by_group", "through"];
            let mut rows = ["mira", "ben"].map(|user| cells(&world.report("access", &[("user", user), ("at_ms", at_ms)]), &columns)).concat();
            rows.retain(|row| !row.starts_with("scope"));
            rows
        };
        let mut then = Vec::new();
        for (hours, step) in (0..).zip(changes) {
            change(&world, hour(hours), step);
            then.push(seen(""));
            world.pass(Duration::from_secs(3600));
        }
        for (hours, expected) in (0..).zip(then) {
            prop_assert_eq!(seen(&hour(hours).to_string()), expected, "after change {}", hours);
        }
    }
}
