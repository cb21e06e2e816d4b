//! Compares searches with a linear scan, between rounds of changes, on lists too large to be searched row by row.

use std::collections::BTreeMap;
use std::ops::Range;

use proptest::prelude::*;
use raft_store_core::StoredRecord;

use super::fields::RowEncoder;
use super::sync::USER_SORT_ORDERS;
use super::users::{MAX_COUNTED, PageCursor, UserListQuery};
use super::*;
use crate::ids::UserId;
use crate::testing::vo;
use crate::users::user::{Authority, Email, Label, NameParts, User, UserStatus, Users};

const GIVEN: [&str; 6] = ["Anna", "Anna Maria", "Zoë", "", "Ben", "Mirabella"];
const FAMILY: [&str; 7] = ["Miller", "Müller", "", "Annan", "Li", "de la Cruz", "Straße"];
const TEXTS: [&str; 14] =
    ["", "a", "an", "ann", "anna m", "a m", "MILLER", "ria li", "user1", "99@x", "strasse", "zq", "7", "absent"];
const SITES: [&str; 3] = ["CNAF", "RAL", ""];

type UserMap = BTreeMap<ResourceId, User>;

fn id(number: u16) -> ResourceId {
    // Spread over the whole range, as random IDs are.
    u128::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835).to_be_bytes()
}

fn user(number: u16, name: u16) -> User {
    let name = usize::from(name);
    User {
        user_name: format!("user{}-{number}", name % 40),
        status: if name.is_multiple_of(11) { UserStatus::Suspended } else { UserStatus::Active }.to_stored(),
        name: Some(NameParts {
            given: GIVEN[name % 6].into(),
            family: FAMILY[name % 7].into(),
            ..NameParts::default()
        }),
        emails: (0..name % 3)
            .map(|index| Email { value: format!("{index}{name}@x.example"), ..Email::default() })
            .collect(),
        labels: SITES[..name % 3].iter().map(|site| label("x.example", &format!("site{}", site.len()), site)).collect(),
        reader: name.is_multiple_of(50),
        created_ms: u64::try_from(name % 9).unwrap(),
        ..User::default()
    }
}

fn label(prefix: &str, name: &str, value: &str) -> Label {
    Label { prefix: prefix.into(), name: name.into(), value: value.into() }
}

fn full_name(user: &User) -> String {
    let name = user.name.as_ref().unwrap();
    format!("{} {}", name.given, name.family).trim().to_owned()
}

/// Returns whether a name or an email address contains the text.
fn matches_text(user: &User, text: &str) -> bool {
    let addresses = user.emails.iter().map(|email| &email.value);
    [&full_name(user), &user.user_name]
        .into_iter()
        .chain(addresses)
        .any(|value| fold_text(value).contains(&fold_text(text)))
}

/// Computes the expected page of matches in a sort order.
fn expected_page<K: Ord>(
    users: &UserMap,
    is_match: impl Fn(&ResourceId, &User) -> bool,
    key: impl Fn(&User) -> K,
    descending: bool,
    positions: Range<usize>,
) -> SearchResults {
    let mut matching: Vec<(K, ResourceId)> =
        users.iter().filter(|(id, user)| is_match(id, user)).map(|(id, user)| (key(user), *id)).collect();
    matching.sort();
    if descending {
        matching.reverse();
    }
    SearchResults {
        total: matching.len(),
        ids: matching.into_iter().skip(positions.start).take(positions.len()).map(|(_, id)| id).collect(),
    }
}

/// Computes the expected page of matches in ascending order of user name.
fn expected_page_by_user_name(
    users: &UserMap,
    is_match: impl Fn(&ResourceId, &User) -> bool,
    positions: Range<usize>,
) -> SearchResults {
    let descending = false;
    expected_page(users, is_match, |user| key(SearchOrder::UserName, user), descending, positions)
}

fn key(sort_order: SearchOrder, user: &User) -> (bool, String, String) {
    let name = user.name.as_ref().unwrap();
    match sort_order {
        SearchOrder::Name => (full_name(user).is_empty(), fold_text(&name.given), fold_text(&name.family)),
        SearchOrder::UserName => (false, fold_text(&user.user_name), String::new()),
        SearchOrder::Email => (
            user.emails.is_empty(),
            user.emails.first().map_or(String::new(), |email| email.value.clone()),
            String::new(),
        ),
        SearchOrder::Created => (false, user.created_ms.to_string(), String::new()),
    }
}

fn check(lists: &RealmLists, users: &UserMap, start: usize) -> Result<(), TestCaseError> {
    let positions = start..start + 7;
    for text in TEXTS {
        for sort_order in [SearchOrder::Name, SearchOrder::UserName, SearchOrder::Email, SearchOrder::Created] {
            for descending in [false, true] {
                let matches_id_prefix = |id: &ResourceId| UserId(*id).to_string().starts_with(text);
                let is_match = |id: &ResourceId, user: &User| matches_text(user, text) || matches_id_prefix(id);
                let expected =
                    expected_page(users, is_match, |user| key(sort_order, user), descending, positions.clone());
                let results = lists.search_users(
                    &UserSearch { text, sort_by: sort_order, descending, summary_only: false },
                    positions.clone(),
                );
                prop_assert_eq!(results, expected, "{:?} {:?} {}", text, sort_order, descending);
            }
        }
        let candidate_ids: Vec<ResourceId> = (0..3000).step_by(17).map(id).collect();
        let expected_by_name = |is_match: &dyn Fn(&ResourceId, &User) -> bool| {
            expected_page_by_user_name(users, is_match, positions.clone())
        };
        let among = expected_by_name(&|id, user| candidate_ids.contains(id) && matches_text(user, text));
        let candidates = lists.users.select_ids(candidate_ids.iter());
        prop_assert_eq!(lists.search_selected_users(&candidates, text, positions.clone()), among.clone());
        prop_assert_eq!(lists.search_users_among(&candidate_ids, text, positions.clone()), among);
        let others = expected_by_name(&|id, user| !candidate_ids.contains(id) && matches_text(user, text));
        prop_assert_eq!(lists.search_users_excluding(&candidates, text, positions.clone()), others);
    }
    let expected_users = |is_match: &dyn Fn(&User) -> bool| {
        expected_page_by_user_name(users, |_, user| is_match(user), positions.clone())
    };
    for value in [None, Some("CNAF"), Some("nowhere")] {
        let has_label = |user: &User| {
            user.labels.iter().any(|label| label.name == "site4" && value.is_none_or(|value| label.value == value))
        };
        prop_assert_eq!(
            lists.users_with_label("x.example", "site4", value, positions.clone()),
            expected_users(&has_label)
        );
    }
    prop_assert_eq!(
        lists.users_with_authority(Authority::Reader, positions.clone()),
        expected_users(&|user| user.reader)
    );
    Ok(())
}

/// Checks the first two pages of the console's user list, both with few matches and with more than are counted.
fn check_pages(lists: &RealmLists, users: &UserMap) -> Result<(), TestCaseError> {
    for (text, active) in
        TEXTS.into_iter().zip([None, Some(true), Some(false)].into_iter().cycle()).chain([("", Some(false))])
    {
        let is_match = |_: &ResourceId, user: &User| {
            let is_active = user.status == UserStatus::Active.to_stored();
            active.is_none_or(|active| active == is_active) && text.split(' ').all(|word| matches_text(user, word))
        };
        let expected = expected_page_by_user_name(users, is_match, 0..14);
        let query =
            UserListQuery { terms: UserListQuery::parse_terms(text), active, page_size: 7, ..UserListQuery::default() };
        let first = query.fetch_page(&lists.users);
        let after = first.next.as_ref().and_then(|next| PageCursor::parse(query.sort_by, query.is_reverse, next));
        let second =
            after.map(|after| UserListQuery { after: Some(after), ..query.clone() }.fetch_page(&lists.users).ids);
        prop_assert_eq!([first.ids, second.unwrap_or_default()].concat(), expected.ids, "{:?}", query);
        let counted = Some(expected.total).filter(|total| text.is_empty() || *total <= MAX_COUNTED);
        prop_assert_eq!(first.total, counted, "{:?}", query);
        prop_assert_eq!(query.count_matches(&lists.users), expected.total, "{:?}", query);
    }
    Ok(())
}

proptest! {
    #![proptest_config(crate::testing::proptest_config(1, 6))]
    #[test]
    fn searches_of_large_lists_match_a_linear_scan(
        rounds in proptest::collection::vec(
            proptest::collection::vec((0_u16..3000, proptest::option::weighted(0.9, any::<u16>())), 1..2500),
            2..4,
        ),
        start in 0_usize..300,
    ) {
        let (mut users, mut lists) = (UserMap::new(), RealmLists::default());
        for round in rounds {
            let mut changes = RowChanges::new();
            for (number, name) in round {
                let user = name.map(|name| user(number, name));
                let stored = |user: &User| {
                    let key = (vo(), UserId(id(number)));
                    RowEncoder::encode_user(&StoredRecord::<Users>::uncommitted(key, user.clone()))
                };
                changes.insert(id(number), user.as_ref().and_then(stored));
                match user {
                    Some(user) => users.insert(id(number), user),
                    None => users.remove(&id(number)),
                };
            }
            lists.users.apply_changes(&changes, USER_SORT_ORDERS);
            check(&lists, &users, start)?;
            check_pages(&lists, &users)?;
        }
    }
}
