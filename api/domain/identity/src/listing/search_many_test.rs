//! Compares searches with a linear scan, between rounds of changes, on lists too large to be searched row by row.

use std::collections::BTreeMap;
use std::ops::Range;

use proptest::prelude::*;
use raft_store_core::Stored;

use super::fields::Written;
use super::follow::PEOPLE;
use super::people::{COUNTED, Place, Query};
use super::*;
use crate::ids::UserId;
use crate::testing::vo;
use crate::user::{Authority, Email, Label, Name, Status, User, Users};

const GIVEN: [&str; 6] = ["Anna", "Anna Maria", "Zoë", "", "Ben", "Mirabella"];
const FAMILY: [&str; 7] = ["Miller", "Müller", "", "Annan", "Li", "de la Cruz", "Straße"];
const TEXTS: [&str; 14] =
    ["", "a", "an", "ann", "anna m", "a m", "MILLER", "ria li", "user1", "99@x", "strasse", "zq", "7", "nobody"];
const SITES: [&str; 3] = ["CNAF", "RAL", ""];

type People = BTreeMap<Id, User>;

fn id(number: u16) -> Id {
    // Spread over the whole range, as random ids are.
    u128::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835).to_be_bytes()
}

fn user(number: u16, name: u16) -> User {
    let name = usize::from(name);
    User {
        user_name: format!("user{}-{number}", name % 40),
        status: if name.is_multiple_of(11) { Status::Suspended } else { Status::Active }.stored(),
        name: Some(Name { given: GIVEN[name % 6].into(), family: FAMILY[name % 7].into(), ..Name::default() }),
        emails: (0..name % 3).map(|at| Email { value: format!("{at}{name}@x.example"), ..Email::default() }).collect(),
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
fn is_named(user: &User, text: &str) -> bool {
    let addresses = user.emails.iter().map(|email| &email.value);
    [&full_name(user), &user.user_name].into_iter().chain(addresses).any(|value| folded(value).contains(&folded(text)))
}

/// Computes the expected page of matches in a sort order.
fn page<K: Ord>(
    people: &People,
    is_found: impl Fn(&Id, &User) -> bool,
    key: impl Fn(&User) -> K,
    descending: bool,
    places: Range<usize>,
) -> Found {
    let mut found: Vec<(K, Id)> =
        people.iter().filter(|(id, user)| is_found(id, user)).map(|(id, user)| (key(user), *id)).collect();
    found.sort();
    if descending {
        found.reverse();
    }
    Found {
        total: found.len(),
        ids: found.into_iter().skip(places.start).take(places.len()).map(|(_, id)| id).collect(),
    }
}

fn key(by: SearchOrder, user: &User) -> (bool, String, String) {
    let name = user.name.as_ref().unwrap();
    match by {
        SearchOrder::Name => (full_name(user).is_empty(), folded(&name.given), folded(&name.family)),
        SearchOrder::UserName => (false, folded(&user.user_name), String::new()),
        SearchOrder::Email => {
            (user.emails.is_empty(), user.emails.first().map_or(String::new(), |one| one.value.clone()), String::new())
        }
        SearchOrder::Created => (false, user.created_ms.to_string(), String::new()),
    }
}

fn check(lists: &OfRealm, people: &People, start: usize) -> Result<(), TestCaseError> {
    let places = start..start + 7;
    for text in TEXTS {
        for by in [SearchOrder::Name, SearchOrder::UserName, SearchOrder::Email, SearchOrder::Created] {
            for descending in [false, true] {
                let begins = |id: &Id| UserId(*id).to_string().starts_with(text);
                let is_found = |id: &Id, user: &User| is_named(user, text) || begins(id);
                let expected = page(people, is_found, |user| key(by, user), descending, places.clone());
                let found = lists.search_people(&Search { text, by, descending, summary_only: false }, places.clone());
                prop_assert_eq!(found, expected, "{:?} {:?} {}", text, by, descending);
            }
        }
        let some: Vec<Id> = (0..3000).step_by(17).map(id).collect();
        let by_name = |is_found: &dyn Fn(&Id, &User) -> bool| {
            page(people, is_found, |user| key(SearchOrder::UserName, user), false, places.clone())
        };
        let among = by_name(&|id, user| some.contains(id) && is_named(user, text));
        prop_assert_eq!(lists.among(&some, text, places.clone()), among);
        let others = by_name(&|id, user| !some.contains(id) && is_named(user, text));
        prop_assert_eq!(lists.others(&some, text, places.clone()), others);
    }
    let by_name = |is_found: &dyn Fn(&User) -> bool| {
        page(people, |_, user| is_found(user), |user| key(SearchOrder::UserName, user), false, places.clone())
    };
    for value in [None, Some("CNAF"), Some("nowhere")] {
        let has = |user: &User| {
            user.labels.iter().any(|one| one.name == "site4" && value.is_none_or(|value| one.value == value))
        };
        prop_assert_eq!(lists.people_labelled("x.example", "site4", value, places.clone()), by_name(&has));
    }
    prop_assert_eq!(lists.people_with(Authority::Reader, places.clone()), by_name(&|user| user.reader));
    Ok(())
}

/// Checks the first two pages of the console's user list, both with few matches and with more than are counted.
fn check_pages(lists: &OfRealm, people: &People) -> Result<(), TestCaseError> {
    for (text, active) in
        TEXTS.into_iter().zip([None, Some(true), Some(false)].into_iter().cycle()).chain([("", Some(false))])
    {
        let is_found = |_: &Id, user: &User| {
            let is_active = user.status == Status::Active.stored();
            active.is_none_or(|active| active == is_active) && text.split(' ').all(|word| is_named(user, word))
        };
        let expected = page(people, is_found, |user| key(SearchOrder::UserName, user), false, 0..14);
        let query = Query { words: Query::words(text), active, count: 7, ..Query::default() };
        let first = query.page(&lists.users);
        let after = first.next.as_ref().and_then(|next| Place::parse(query.by, false, next));
        let second = after.map(|after| Query { after: Some(after), ..query.clone() }.page(&lists.users).ids);
        prop_assert_eq!([first.ids, second.unwrap_or_default()].concat(), expected.ids, "{:?}", query);
        let counted = Some(expected.total).filter(|total| text.is_empty() || *total <= COUNTED);
        prop_assert_eq!(first.total, counted, "{:?}", query);
        prop_assert_eq!(query.number(&lists.users), expected.total, "{:?}", query);
    }
    Ok(())
}

proptest! {
    #![proptest_config(crate::testing::cases(1, 6))]
    #[test]
    fn searches_among_many_find_what_a_look_at_each_finds(
        rounds in proptest::collection::vec(
            proptest::collection::vec((0_u16..3000, proptest::option::weighted(0.9, any::<u16>())), 1..2500),
            2..4,
        ),
        start in 0_usize..300,
    ) {
        let (mut people, mut lists) = (People::new(), OfRealm::default());
        for round in rounds {
            let mut changes = Changes::new();
            for (number, name) in round {
                let user = name.map(|name| user(number, name));
                let stored = |user: &User| {
                    let key = (vo(), UserId(id(number)));
                    Written::user(&Stored::<Users>::uncommitted(key, user.clone()))
                };
                changes.insert(id(number), user.as_ref().and_then(stored));
                match user {
                    Some(user) => people.insert(id(number), user),
                    None => people.remove(&id(number)),
                };
            }
            lists.users.change(&changes, PEOPLE);
            check(&lists, &people, start)?;
            check_pages(&lists, &people)?;
        }
    }
}
