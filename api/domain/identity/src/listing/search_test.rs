use std::ops::Range;

use proptest::prelude::*;
use raft_store_core::memory::MemoryStore;
use raft_store_core::{Tx, TxDecision};

use super::*;
use crate::RecordKey as _;
use crate::access::ReadAccess;
use crate::ids::{GroupId, UserId};
use crate::testing::{START, vo};
use crate::users::group::{Group, Groups, full_name};
use crate::users::user::{Authority, Certificate, Email, Label, NameParts, User, UserStatus, Users};

const ALL: Range<usize> = 0..usize::MAX;
const NO_MATCHES: [u8; 0] = [];

fn new_label(prefix: &str, name: &str, value: &str) -> Label {
    Label { prefix: prefix.into(), name: name.into(), value: value.into() }
}

fn new_user(given_name: &str, family_name: &str, user_name: &str) -> User {
    User {
        user_name: user_name.into(),
        status: UserStatus::Active.to_stored(),
        name: Some(NameParts { given: given_name.into(), family: family_name.into(), ..NameParts::default() }),
        emails: vec![Email { value: format!("{user_name}@x.example"), ..Email::default() }],
        ..User::default()
    }
}

fn group(name: &str, parent: Option<u8>, labels: Vec<Label>) -> Group {
    let parent = parent.map_or_default(|id| vec![id; 16]);
    Group { name: name.into(), parent, labels, ..Group::default() }
}

/// Builds the lists of a realm with these users and groups. Each ID is one byte repeated sixteen times.
fn lists(users: &[(u8, User)], groups: &[(u8, Group)]) -> (std::sync::Arc<MemoryStore>, RealmLists) {
    let store = MemoryStore::new(START, crate::tables());
    for batch in users.chunks(50) {
        let write = |tx: &mut Tx<'_>| {
            for (id, user) in batch {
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
    let mut list_cache = ListCache::default();
    while !store.with_view(|view| list_cache.sync(view, 100)).unwrap() {}
    let lists = store.with_view(|view| Ok(list_cache.for_realm(ReadAccess::new(view, &vo())))).unwrap();
    (store, lists)
}

/// Returns the repeated byte of each ID found.
fn id_bytes(results: &SearchResults) -> Vec<u8> {
    results.ids.iter().map(|id| id[0]).collect()
}

fn three_users() -> RealmLists {
    let mut mira = new_user("Mira", "Straßer", "mira");
    mira.administrator = true;
    mira.labels = vec![new_label("x.example", "site", "CNAF"), new_label("", "expert", "")];
    mira.created_ms = 3;
    let mut anna = new_user("Anna Maria", "Miller", "zed");
    anna.certificates = vec![Certificate { subject: "CN=Anna Miller,O=Lab".into(), ..Certificate::default() }];
    anna.labels = vec![new_label("x.example", "site", "RAL"), new_label("x.example", "sites", "CNAF")];
    anna.created_ms = 2;
    let mut ben = new_user("Anna", "Zoë", "ben");
    ben.reader = true;
    ben.administrator = true;
    ben.created_ms = 1;
    lists(&[(0x1a, mira), (0x2b, anna), (0x3c, ben)], &[]).1
}

#[test]
fn users_are_found_by_part_of_name_or_email_or_by_id_prefix() {
    let lists = three_users();
    for (text, expected) in [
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
        let search = UserSearch { text, ..UserSearch::default() };
        assert_eq!(id_bytes(&lists.search_users(&search, ALL)), expected, "{text}");
    }
}

#[test]
fn users_are_paged_in_the_requested_order() {
    let lists = three_users();
    for (sort_order, expected) in [
        (SearchOrder::Name, [0x3c, 0x2b, 0x1a]),
        (SearchOrder::UserName, [0x3c, 0x1a, 0x2b]),
        (SearchOrder::Email, [0x3c, 0x1a, 0x2b]),
        (SearchOrder::Created, [0x3c, 0x2b, 0x1a]),
    ] {
        let search = UserSearch { text: "", sort_by: sort_order, ..UserSearch::default() };
        assert_eq!(id_bytes(&lists.search_users(&search, ALL)), expected, "{sort_order:?}");
        let page = lists.search_users(&search, 1..2);
        assert_eq!((page.total, id_bytes(&page)), (3, vec![expected[1]]), "{sort_order:?}");
        let page = lists.search_users(&UserSearch { descending: true, ..search }, 2..9);
        assert_eq!((page.total, id_bytes(&page)), (3, vec![expected[0]]), "{sort_order:?}");
        assert_eq!(lists.search_users(&search, 3..9), SearchResults { total: 3, ids: Vec::new() });
    }
}

#[test]
fn users_are_found_by_label_authority_or_within_a_group() {
    let lists = three_users();
    let ids_with_label = |prefix, name, value| id_bytes(&lists.users_with_label(prefix, name, value, ALL));
    assert_eq!(ids_with_label("x.example", "site", None), [0x1a, 0x2b]);
    assert_eq!(ids_with_label("x.example", "site", Some("CNAF")), [0x1a]);
    assert_eq!(ids_with_label("x.example", "site", Some("")), NO_MATCHES);
    assert_eq!(ids_with_label("x.example", "Site", None), NO_MATCHES);
    assert_eq!(ids_with_label("", "expert", None), [0x1a]);
    assert_eq!(ids_with_label("", "expert", Some("")), [0x1a]);

    assert_eq!(id_bytes(&lists.users_with_authority(Authority::Administrator, ALL)), [0x3c, 0x1a]);
    assert_eq!(id_bytes(&lists.users_with_authority(Authority::Reader, ALL)), [0x3c]);

    let ids = [0x2b, 0x77, 0x1a, 0x2b].map(|id| [id; 16]);
    assert_eq!(lists.search_users_among(&ids, "", ALL), SearchResults { total: 2, ids: vec![[0x1a; 16], [0x2b; 16]] });
    assert_eq!(id_bytes(&lists.search_users_among(&ids, "MIR", ALL)), [0x1a]);
    assert_eq!(
        id_bytes(&lists.search_users_among(&ids, "anna miller", ALL)),
        NO_MATCHES,
        "this text appears only in a certificate"
    );
    assert_eq!(lists.search_users_among(&ids, "", 1..2), SearchResults { total: 2, ids: vec![[0x2b; 16]] });
    assert_eq!(id_bytes(&lists.search_users_excluding(&lists.users.select_ids(ids.iter()), "", ALL)), [0x3c]);
    assert_eq!(id_bytes(&lists.search_users_excluding(&RowSelection::default(), "ann", ALL)), [0x3c, 0x2b]);
}

/// Fetches all pages, one user per page, and returns those users and the total count.
fn collect_pages(users: &ResourceList, mut query: users::UserListQuery) -> (Vec<u8>, usize) {
    query.page_size = 1;
    let mut collected_ids = Vec::new();
    let number = query.count_matches(users);
    loop {
        let page = query.fetch_page(users);
        collected_ids.extend(page.ids.iter().map(|id| id[0]));
        let Some(next) = page.next else { return (collected_ids, number) };
        query.after = Some(users::PageCursor::parse(query.sort_by, query.is_reverse, &next).unwrap());
    }
}

#[test]
fn count_covers_all_pages_for_any_filter() {
    let with_end_time = |user: User, end_time_ms| User { end_time_ms, ..user };
    let out = User { status: UserStatus::Suspended.to_stored(), ..new_user("Ben", "Zoe", "ben") };
    let (_, lists) = lists(
        &[
            (1, with_end_time(new_user("Mira", "Vogt", "mira"), 50)),
            (2, with_end_time(new_user("Anna", "Vogt", "anna"), 40)),
            (3, with_end_time(new_user("Kai", "Lund", "kai"), u64::MAX)),
            (4, out),
        ],
        &[],
    );
    let query = users::UserListQuery::default;
    let ending_soon_query =
        users::UserListQuery { end_time_range: Some(40..51), sort_by: ListField::EndTime, ..query() };
    let batch = users::UserListQuery { only_ids: Some([[1; 16], [4; 16], [9; 16]].into()), ..query() };
    for (user_query, expected) in [
        (query(), vec![2, 4, 3, 1]),
        (users::UserListQuery { active: Some(false), ..query() }, vec![4]),
        (users::UserListQuery { terms: users::UserListQuery::parse_terms("VOGT  x.example"), ..query() }, vec![2, 1]),
        (ending_soon_query.clone(), vec![2, 1]),
        (users::UserListQuery { is_reverse: true, ..ending_soon_query.clone() }, vec![1, 2]),
        (
            users::UserListQuery { sort_by: ListField::UserName, terms: vec!["mira".into()], ..ending_soon_query },
            vec![1],
        ),
        (batch.clone(), vec![4, 1]),
        (users::UserListQuery { active: Some(true), is_reverse: true, ..batch }, vec![1]),
    ] {
        let number = expected.len();
        assert_eq!(collect_pages(&lists.users, user_query.clone()), (expected, number), "{user_query:?}");
    }
}

#[test]
fn groups_are_found_by_a_part_of_their_full_name() {
    let labels = vec![new_label("", "wlcg.optional-group", "")];
    let groups =
        [(1, group("Atlas", None, vec![])), (2, group("B", Some(1), labels)), (3, group("b", Some(2), vec![]))];
    let (_, lists) = lists(&[], &groups);
    assert_eq!(lists.group_name(&[3; 16]).as_deref(), Some("Atlas/B/b"));
    assert_eq!(lists.group_name(&[9; 16]), None);
    for (text, expected) in
        [("", vec![1, 2, 3]), ("LAS/", vec![2, 3]), ("b/B", vec![3]), ("0202", vec![2]), ("x", vec![])]
    {
        assert_eq!(id_bytes(&lists.search_groups(text, ALL)), expected, "{text}");
    }
    assert_eq!(lists.search_groups("", 1..2), SearchResults { total: 3, ids: vec![[2; 16]] });
    assert_eq!(id_bytes(&lists.groups_with_label("", "wlcg.optional-group", None, ALL)), [2]);
    assert_eq!(id_bytes(&lists.groups_with_label("", "wlcg.optional", None, ALL)), NO_MATCHES);
}

/// A pattern for names that overlap heavily and include letters that fold.
const NAME: &str = "[abAß ]{0,6}";

proptest! {
    #![proptest_config(crate::testing::proptest_config(12, 100))]
    #[test]
    fn search_matches_a_scan_of_all_records(
        users in proptest::collection::vec((NAME, NAME, "[a-bA-B]{1,4}", NAME), 0..200),
        texts in proptest::collection::vec("[abAß@. ]{0,5}|[0-9]{2}", 10),
        start in 0_usize..50,
    ) {
        let record = |(id, (given, family, user_name, subject)): (usize, &(String, String, String, String))| {
            let mut user = new_user(given.trim(), family.trim(), user_name);
            let (subject, issuer) = (subject.clone(), format!("CN={id}"));
            user.certificates = vec![Certificate { subject, issuer, ..Certificate::default() }];
            (u8::try_from(id).unwrap(), User { user_name: format!("{user_name}{id}"), ..user })
        };
        let users: Vec<(u8, User)> = users.iter().enumerate().map(record).collect();
        let (store, lists) = lists(&users, &[]);
        let records = store.with_view(|view| view.scan::<Users>(&vo(), None, 1000)).unwrap();
        for text in texts {
            let needle = fold_text(&text);
            let mut found: Vec<(String, ResourceId)> = Vec::new();
            for stored in &records {
                let name = stored.row.name.clone().unwrap();
                let name = format!("{} {}", name.given, name.family);
                let certificate = &stored.row.certificates[0].subject;
                let values = [name.trim(), &stored.row.user_name, &stored.row.emails[0].value, certificate];
                if values.iter().any(|value| fold_text(value).contains(&needle)) || stored.id().to_string().starts_with(&needle) {
                    found.push((fold_text(&stored.row.user_name), stored.id().0));
                }
            }
            found.sort();
            let page = found.iter().skip(start).take(20).map(|(_, id)| *id).collect();
            let search = UserSearch { text: &text, sort_by: SearchOrder::UserName, ..UserSearch::default() };
            let expected = SearchResults { total: found.len(), ids: page };
            prop_assert_eq!(lists.search_users(&search, start..start + 20), expected, "{:?}", text);
        }
    }

    #[test]
    fn full_names_match_the_group_tree(parents in proptest::collection::vec((0_usize..20, "[abA]{1,3}"), 1..60)) {
        let record = |(index, (parent, name)): (usize, &(usize, String))| {
            let id = u8::try_from(index + 1).unwrap();
            // Every fifth group has no parent. Each of the others is under one of the few before it, so that the tree
            // is never too deep.
            let parent = (index % 5 != 0).then(|| u8::try_from(index - index % 5 + parent % (index % 5) + 1).unwrap());
            (id, group(&format!("{name}{index}"), parent, Vec::new()))
        };
        let groups: Vec<(u8, Group)> = parents.iter().enumerate().map(record).collect();
        let (store, lists) = lists(&[], &groups);
        let mut names = Vec::new();
        for (id, _) in &groups {
            let name = store.with_view(|view| full_name(view, &vo(), GroupId([*id; 16]))).unwrap();
            prop_assert_eq!(lists.group_name(&[*id; 16]), name.clone());
            names.push((fold_text(&name.unwrap()), [*id; 16]));
        }
        names.sort();
        let ids: Vec<ResourceId> = names.into_iter().map(|(_, id)| id).collect();
        prop_assert_eq!(lists.search_groups_by_code_point("", ALL).ids, ids);
    }
}

#[test]
fn summary_search_matches_no_secondary_email_or_certificate() {
    let mut mira = new_user("Mira", "Vogt", "mira");
    mira.emails.push(Email { value: "private@home.example".into(), ..Email::default() });
    mira.certificates.push(Certificate { subject: "CN=Robot".into(), ..Certificate::default() });
    let (_, lists) = lists(&[(1, mira)], &[]);
    for (text, is_hidden) in [("mira@x", false), ("private@", true), ("cn=robot", true)] {
        for summary_only in [false, true] {
            let search = UserSearch { text, summary_only, ..UserSearch::default() };
            let query = users::UserListQuery {
                terms: vec![text.into()],
                search_certificates: true,
                summary_only,
                ..users::UserListQuery::default()
            };
            let expected = usize::from(!(is_hidden && summary_only));
            assert_eq!(
                [lists.search_users(&search, ALL).total, query.count_matches(&lists.users)],
                [expected; 2],
                "{text}"
            );
        }
    }
}

/// Returns the matches of a query, read in pages of one user.
fn page_through(lists: &RealmLists, mut query: users::UserListQuery) -> Vec<u8> {
    query.page_size = 1;
    let mut found = Vec::new();
    loop {
        let page = query.fetch_page(&lists.users);
        found.extend(page.ids.iter().map(|id| id[0]));
        let Some(next) = page.next else { return found };
        query.after = users::PageCursor::parse(query.sort_by, query.is_reverse, &next);
    }
}

#[test]
fn only_the_dictionary_collation_ignores_the_accents_of_users() {
    let names = ["Abel", "Ärni", "Łukasz", "Muller", "Müller", "Mumm", "Zeller"];
    let mut rows: Vec<(u8, User)> = (1..).zip(names.map(|name| new_user("Kim", name, name))).collect();
    rows[0].1.emails.push(Email { value: "privé@x.example".into(), ..Email::default() });
    let (_, lists) = lists(&rows, &[]);
    let query = |collation: Collation, text| users::UserListQuery {
        collation,
        terms: collation.parse_terms(text),
        ..Default::default()
    };
    for sort_by in [ListField::UserName, ListField::FamilyName] {
        let sorted = |collation| page_through(&lists, users::UserListQuery { sort_by, ..query(collation, "") });
        assert_eq!(sorted(Collation::Dictionary), [1, 2, 3, 4, 5, 6, 7]);
        assert_eq!(sorted(Collation::CodePoint), [1, 4, 6, 5, 7, 2, 3]);
    }
    for (text, expected) in [("muller", &[4, 5][..]), ("kim MÜLL", &[4, 5]), ("lu", &[3]), ("prive", &[1])] {
        assert_eq!(page_through(&lists, query(Collation::Dictionary, text)), expected, "{text}");
    }
    assert_eq!(page_through(&lists, query(Collation::CodePoint, "muller")), [4]);
    assert_eq!(id_bytes(&lists.search_users(&UserSearch { text: "muller", ..UserSearch::default() }, ALL)), [4]);
    let as_manager = users::UserListQuery { summary_only: true, ..query(Collation::Dictionary, "prive") };
    assert_eq!(page_through(&lists, as_manager), NO_MATCHES);
}

#[test]
fn groups_are_found_and_sorted_without_accents() {
    let groups: Vec<_> = (1..).zip(["data", "Équipe", "zoo"].map(|name| group(name, None, Vec::new()))).collect();
    let (_, lists) = lists(&[], &groups);
    assert_eq!(id_bytes(&lists.search_groups("equi", ALL)), [2]);
    assert_eq!(id_bytes(&lists.search_groups("", ALL)), [1, 2, 3]);
    assert_eq!(id_bytes(&lists.child_groups(None, ALL)), [1, 2, 3]);
    assert_eq!(id_bytes(&lists.search_groups_among(&[[3; 16], [2; 16]], "", ALL)), [2, 3]);
    assert_eq!(id_bytes(&lists.search_groups_by_code_point("equi", ALL)), NO_MATCHES);
    assert_eq!(id_bytes(&lists.search_groups_by_code_point("", ALL)), [1, 3, 2]);
}
