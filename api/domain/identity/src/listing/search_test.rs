use std::ops::Range;

use proptest::prelude::*;
use raft_store_core::memory::MemoryStore;
use raft_store_core::{Tx, TxDecision};

use super::*;
use crate::access::Seen;
use crate::group::{Group, Groups, full_name};
use crate::ids::{GroupId, UserId};
use crate::testing::{START, vo};
use crate::user::{Authority, Certificate, Email, Label, Name, Status, User, Users};

const ALL: Range<usize> = 0..usize::MAX;
const NOBODY: [u8; 0] = [];

fn label_of(prefix: &str, name: &str, value: &str) -> Label {
    Label { prefix: prefix.into(), name: name.into(), value: value.into() }
}

fn person(given: &str, family: &str, user_name: &str) -> User {
    User {
        user_name: user_name.into(),
        status: Status::Active.stored(),
        name: Some(Name { given: given.into(), family: family.into(), ..Name::default() }),
        emails: vec![Email { value: format!("{user_name}@x.example"), ..Email::default() }],
        ..User::default()
    }
}

fn group(name: &str, parent: Option<u8>, labels: Vec<Label>) -> Group {
    let parent = parent.map(|id| vec![id; 16]).unwrap_or_default();
    Group { name: name.into(), parent, labels, ..Group::default() }
}

/// Builds the lists of a realm with these users and groups. Each ID is one byte repeated sixteen times.
fn lists(people: &[(u8, User)], groups: &[(u8, Group)]) -> (std::sync::Arc<MemoryStore>, OfRealm) {
    let store = MemoryStore::new(START, crate::tables());
    for some in people.chunks(50) {
        let write = |tx: &mut Tx<'_>| {
            for (id, user) in some {
                tx.put::<Users>((vo(), UserId([*id; 16])), user.clone())?.unwrap();
            }
            Ok(TxDecision::Commit(()))
        };
        store.run(write).unwrap();
    }
    let write = |tx: &mut Tx<'_>| {
        for (id, group) in groups {
            tx.put::<Groups>((vo(), GroupId([*id; 16])), group.clone())?.unwrap();
        }
        Ok(TxDecision::Commit(()))
    };
    store.run(write).unwrap();
    let mut lists = Lists::default();
    while !store.look(|view| lists.follow(view, 100)).unwrap() {}
    let lists = lists.of(Seen::new(&(), &vo()));
    (store, lists)
}

/// Returns the repeated byte of each ID found.
fn numbers(found: &Found) -> Vec<u8> {
    found.ids.iter().map(|id| id[0]).collect()
}

fn three_people() -> OfRealm {
    let mut mira = person("Mira", "Straßer", "mira");
    mira.administrator = true;
    mira.labels = vec![label_of("x.example", "site", "CNAF"), label_of("", "expert", "")];
    mira.created_ms = 3;
    let mut anna = person("Anna Maria", "Miller", "zed");
    anna.certificates = vec![Certificate { subject: "CN=Anna Miller,O=Lab".into(), ..Certificate::default() }];
    anna.labels = vec![label_of("x.example", "site", "RAL"), label_of("x.example", "sites", "CNAF")];
    anna.created_ms = 2;
    let mut ben = person("Anna", "Zoë", "ben");
    ben.reader = true;
    ben.administrator = true;
    ben.created_ms = 1;
    lists(&[(0x1a, mira), (0x2b, anna), (0x3c, ben)], &[]).1
}

#[test]
fn people_are_found_by_a_part_of_a_name_or_address_or_the_beginning_of_their_id() {
    let lists = three_people();
    for (text, found) in [
        ("", vec![0x3c, 0x2b, 0x1a]),
        ("MIRA", vec![0x1a]),
        ("strasser", vec![0x1a]),
        ("ｍｉｌｌ", vec![0x2b]),
        ("maria mil", vec![0x2b]),
        ("anna z", vec![0x3c]),
        ("anna", vec![0x3c, 0x2b]),
        ("zoe\u{308}", vec![0x3c]),
        ("ZED@X", vec![0x2b]),
        ("cn=anna miller,o", vec![0x2b]),
        ("2B2B2b2b-2b", vec![0x2b]),
        ("b2b2", vec![]),
        ("mira  strasser", vec![]),
        ("strasser mira", vec![]),
    ] {
        let search = Search { text, ..Search::default() };
        assert_eq!(numbers(&lists.search_people(&search, ALL)), found, "{text}");
    }
}

#[test]
fn people_come_in_the_order_that_was_asked_for_a_page_at_a_time() {
    let lists = three_people();
    for (by, found) in [
        (SearchOrder::Name, [0x3c, 0x2b, 0x1a]),
        (SearchOrder::UserName, [0x3c, 0x1a, 0x2b]),
        (SearchOrder::Email, [0x3c, 0x1a, 0x2b]),
        (SearchOrder::Created, [0x3c, 0x2b, 0x1a]),
    ] {
        let search = Search { text: "", by, ..Search::default() };
        assert_eq!(numbers(&lists.search_people(&search, ALL)), found, "{by:?}");
        let page = lists.search_people(&search, 1..2);
        assert_eq!((page.total, numbers(&page)), (3, vec![found[1]]), "{by:?}");
        let page = lists.search_people(&Search { descending: true, ..search }, 2..9);
        assert_eq!((page.total, numbers(&page)), (3, vec![found[0]]), "{by:?}");
        assert_eq!(lists.search_people(&search, 3..9), Found { total: 3, ids: Vec::new() });
    }
}

#[test]
fn people_are_found_by_label_authority_or_within_a_group() {
    let lists = three_people();
    let labelled = |prefix, name, value| numbers(&lists.people_labelled(prefix, name, value, ALL));
    assert_eq!(labelled("x.example", "site", None), [0x1a, 0x2b]);
    assert_eq!(labelled("x.example", "site", Some("CNAF")), [0x1a]);
    assert_eq!(labelled("x.example", "site", Some("")), NOBODY);
    assert_eq!(labelled("x.example", "Site", None), NOBODY);
    assert_eq!(labelled("", "expert", None), [0x1a]);
    assert_eq!(labelled("", "expert", Some("")), [0x1a]);

    assert_eq!(numbers(&lists.people_with(Authority::Administrator, ALL)), [0x3c, 0x1a]);
    assert_eq!(numbers(&lists.people_with(Authority::Reader, ALL)), [0x3c]);

    let ids = [0x2b, 0x77, 0x1a, 0x2b].map(|id| [id; 16]);
    assert_eq!(lists.among(&ids, "", ALL), Found { total: 2, ids: vec![[0x1a; 16], [0x2b; 16]] });
    assert_eq!(numbers(&lists.among(&ids, "MIR", ALL)), [0x1a]);
    assert_eq!(numbers(&lists.among(&ids, "anna miller", ALL)), NOBODY, "this is in a certificate alone");
    assert_eq!(lists.among(&ids, "", 1..2), Found { total: 2, ids: vec![[0x2b; 16]] });
    assert_eq!(numbers(&lists.others(&ids, "", ALL)), [0x3c]);
    assert_eq!(numbers(&lists.others(&[], "ann", ALL)), [0x3c, 0x2b]);
}

/// Fetches all pages, one user per page, and returns those users and the total count.
fn paged(people: &List, mut query: people::Query) -> (Vec<u8>, usize) {
    query.count = 1;
    let (mut all, number) = (Vec::new(), query.number(people));
    loop {
        let page = query.page(people);
        all.extend(page.ids.iter().map(|id| id[0]));
        let Some(next) = page.next else { return (all, number) };
        query.after = Some(people::Place::parse(query.by, query.is_reverse, &next).unwrap());
    }
}

#[test]
fn a_number_is_that_of_all_pages_whatever_is_looked_for() {
    let ends = |user: User, end_time_ms| User { end_time_ms, ..user };
    let out = User { status: Status::Suspended.stored(), ..person("Ben", "Zoe", "ben") };
    let (_, lists) = lists(
        &[
            (1, ends(person("Mira", "Vogt", "mira"), 50)),
            (2, ends(person("Anna", "Vogt", "anna"), 40)),
            (3, ends(person("Kai", "Lund", "kai"), u64::MAX)),
            (4, out),
        ],
        &[],
    );
    let query = people::Query::default;
    let soon = people::Query { ends: Some(40..51), by: Field::Ends, ..query() };
    let some = people::Query { among: Some([[1; 16], [4; 16], [9; 16]].into()), ..query() };
    for (asked, found) in [
        (query(), vec![2, 4, 3, 1]),
        (people::Query { active: Some(false), ..query() }, vec![4]),
        (people::Query { words: people::Query::words("VOGT  x.example"), ..query() }, vec![2, 1]),
        (soon.clone(), vec![2, 1]),
        (people::Query { is_reverse: true, ..soon.clone() }, vec![1, 2]),
        (people::Query { by: Field::UserName, words: vec!["mira".into()], ..soon }, vec![1]),
        (some.clone(), vec![4, 1]),
        (people::Query { active: Some(true), is_reverse: true, ..some }, vec![1]),
    ] {
        let number = found.len();
        assert_eq!(paged(&lists.users, asked.clone()), (found, number), "{asked:?}");
    }
}

#[test]
fn groups_are_found_by_a_part_of_their_full_name() {
    let labels = vec![label_of("", "wlcg.optional-group", "")];
    let groups =
        [(1, group("Atlas", None, vec![])), (2, group("B", Some(1), labels)), (3, group("b", Some(2), vec![]))];
    let (_, lists) = lists(&[], &groups);
    assert_eq!(lists.group_name(&[3; 16]).as_deref(), Some("Atlas/B/b"));
    assert_eq!(lists.group_name(&[9; 16]), None);
    for (text, found) in [("", vec![1, 2, 3]), ("LAS/", vec![2, 3]), ("b/B", vec![3]), ("0202", vec![2]), ("x", vec![])]
    {
        assert_eq!(numbers(&lists.search_groups(text, ALL)), found, "{text}");
    }
    assert_eq!(lists.search_groups("", 1..2), Found { total: 3, ids: vec![[2; 16]] });
    assert_eq!(numbers(&lists.groups_labelled("", "wlcg.optional-group", None, ALL)), [2]);
    assert_eq!(numbers(&lists.groups_labelled("", "wlcg.optional", None, ALL)), NOBODY);
}

/// A pattern for names that overlap heavily and include letters that fold.
const NAME: &str = "[abAß ]{0,6}";

proptest! {
    #![proptest_config(crate::testing::cases(12, 100))]
    #[test]
    fn a_search_finds_whom_a_look_at_every_record_finds(
        people in proptest::collection::vec((NAME, NAME, "[a-bA-B]{1,4}", NAME), 0..200),
        texts in proptest::collection::vec("[abAß@. ]{0,5}|[0-9]{2}", 10),
        start in 0_usize..50,
    ) {
        let record = |(id, (given, family, user_name, subject)): (usize, &(String, String, String, String))| {
            let mut user = person(given.trim(), family.trim(), user_name);
            let (subject, issuer) = (subject.clone(), format!("CN={id}"));
            user.certificates = vec![Certificate { subject, issuer, ..Certificate::default() }];
            (u8::try_from(id).unwrap(), User { user_name: format!("{user_name}{id}"), ..user })
        };
        let people: Vec<(u8, User)> = people.iter().enumerate().map(record).collect();
        let (store, lists) = lists(&people, &[]);
        let records = store.look(|view| view.scan::<Users>(&vo(), None, 1000)).unwrap();
        for text in texts {
            let wanted = folded(&text);
            let mut found: Vec<(String, Id)> = Vec::new();
            for stored in &records {
                let name = stored.row.name.clone().unwrap();
                let name = format!("{} {}", name.given, name.family);
                let certificate = &stored.row.certificates[0].subject;
                let values = [name.trim(), &stored.row.user_name, &stored.row.emails[0].value, certificate];
                if values.iter().any(|value| folded(value).contains(&wanted)) || stored.key.1.to_string().starts_with(&wanted) {
                    found.push((folded(&stored.row.user_name), stored.key.1.0));
                }
            }
            found.sort();
            let page = found.iter().skip(start).take(20).map(|(_, id)| *id).collect();
            let search = Search { text: &text, by: SearchOrder::UserName, ..Search::default() };
            let expected = Found { total: found.len(), ids: page };
            prop_assert_eq!(lists.search_people(&search, start..start + 20), expected, "{:?}", text);
        }
    }

    #[test]
    fn full_names_are_those_of_the_tree(parents in proptest::collection::vec((0_usize..20, "[abA]{1,3}"), 1..60)) {
        let record = |(at, (parent, name)): (usize, &(usize, String))| {
            let id = u8::try_from(at + 1).unwrap();
            // Every fifth group has no parent. Each of the others is under one of the few before it, so that the tree
            // is never too deep.
            let parent = (at % 5 != 0).then(|| u8::try_from(at - at % 5 + parent % (at % 5) + 1).unwrap());
            (id, group(&format!("{name}{at}"), parent, Vec::new()))
        };
        let groups: Vec<(u8, Group)> = parents.iter().enumerate().map(record).collect();
        let (store, lists) = lists(&[], &groups);
        let mut names = Vec::new();
        for (id, _) in &groups {
            let name = store.look(|view| full_name(view, &vo(), GroupId([*id; 16]))).unwrap();
            prop_assert_eq!(lists.group_name(&[*id; 16]), name.clone());
            names.push((folded(&name.unwrap()), [*id; 16]));
        }
        names.sort();
        let ids: Vec<Id> = names.into_iter().map(|(_, id)| id).collect();
        prop_assert_eq!(lists.search_groups("", ALL).ids, ids);
    }
}

#[test]
fn a_search_of_summaries_matches_no_secondary_address_or_certificate() {
    let mut mira = person("Mira", "Vogt", "mira");
    mira.emails.push(Email { value: "private@home.example".into(), ..Email::default() });
    mira.certificates.push(Certificate { subject: "CN=Robot".into(), ..Certificate::default() });
    let (_, lists) = lists(&[(1, mira)], &[]);
    for (text, is_hidden) in [("mira@x", false), ("private@", true), ("cn=robot", true)] {
        for summary_only in [false, true] {
            let search = Search { text, summary_only, ..Search::default() };
            let query = people::Query {
                words: vec![text.into()],
                certificates: true,
                summary_only,
                ..people::Query::default()
            };
            let expected = usize::from(!(is_hidden && summary_only));
            assert_eq!([lists.search_people(&search, ALL).total, query.number(&lists.users)], [expected; 2], "{text}");
        }
    }
}
