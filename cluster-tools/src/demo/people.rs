//! A thousand generated users in a tree of groups.

use serde_json::{Map, Value, json};
use uuid::Uuid;

use crate::import::records::{Kind, Line};

/// The number of users, including the three who can sign in.
pub(super) const PEOPLE: usize = 1_000;
/// The top-level groups.
const TOP: [&str; 5] = ["atlas", "belle", "cms", "dune", "lhcb"];
/// The subgroups of each top-level group.
const BELOW: [&str; 9] =
    ["analysis", "calibration", "computing", "production", "pilot", "simulation", "software", "trigger", "upgrade"];
/// The total number of groups.
pub(super) const GROUPS: usize = TOP.len() * (1 + BELOW.len());
const GIVEN: [&str; 8] = ["Ada", "Emmy", "Enrico", "Hedwig", "Lise", "Maria", "Niels", "Wolfgang"];
const FAMILY: [&str; 7] = ["Bohr", "Fermi", "Kohn", "Lovelace", "Meitner", "Noether", "Pauli"];

/// A user who can sign in. Does not implement `Debug`, because it holds a password.
#[derive(Clone)]
pub(super) struct Person {
    pub(super) name: String,
    pub(super) password: String,
}

impl Person {
    fn new(name: &str) -> Self {
        let random = Uuid::new_v4().simple().to_string();
        // Four groups of four characters, so that the password is easy to type.
        let parts: Vec<&str> = [0..4, 4..8, 16..20, 28..32].into_iter().filter_map(|part| random.get(part)).collect();
        Self { name: name.to_owned(), password: parts.join("-") }
    }
}

/// The generated users, and the records that import them into a realm.
pub(super) struct People {
    /// The realm's administrator.
    pub(super) administrator: Person,
    /// Stays active, so that the demo's user can sign in as her.
    pub(super) alice: Person,
    /// Is suspended during the demo.
    pub(super) bob: Person,
    /// The import records, in file order.
    pub(super) lines: Vec<Line>,
}

fn record(value: Value) -> Map<String, Value> {
    match value {
        Value::Object(record) => record,
        _ => Map::new(),
    }
}

impl People {
    /// Generates the users and groups. Only the three users who sign in have passwords, because hashing a thousand
    /// would be slow.
    pub(super) fn new() -> Self {
        let [alice, bob, administrator] = ["alice", "bob", "admin"].map(Person::new);
        let mut records = Vec::new();
        let mut leaves = Vec::new();
        for top in TOP {
            records
                .push((Kind::Group, record(json!({ "full_name": top, "description": format!("Experiment {top}") }))));
            for below in BELOW {
                let name = format!("{top}/{below}");
                // Tokens include an optional group only on request.
                let labels = if below == "pilot" { json!([{ "name": "wlcg.optional-group" }]) } else { json!([]) };
                records.push((Kind::Group, record(json!({ "full_name": name, "labels": labels }))));
                leaves.push(name);
            }
        }
        let given = GIVEN.iter().cycle();
        let family = FAMILY.iter().cycle();
        let groups = leaves.iter().cycle();
        for (number, ((given, family), group)) in (0..PEOPLE).zip(given.zip(family).zip(groups)) {
            let test = match number {
                0 => Some(&alice),
                1 => Some(&bob),
                2 => Some(&administrator),
                _ => None,
            };
            let name = test.map_or_else(|| format!("person{number:04}"), |person| person.name.clone());
            let mut user = record(json!({
                "user_name": name, "name": { "given": given, "family": family },
                "emails": [{ "value": format!("{name}@example.org"), "primary": true, "verified": true }],
                "affiliation": "Demo",
            }));
            if let Some(person) = test {
                user.insert("password".to_owned(), person.password.as_str().into());
            }
            if name == administrator.name {
                user.insert("administrator".to_owned(), true.into());
            }
            records.push((Kind::User, user));
            records.push((Kind::Membership, record(json!({ "user": name, "group": group }))));
        }
        let lines = (1..).zip(records).map(|(number, (kind, record))| Line::new(number, kind, record)).collect();
        Self { administrator, alice, bob, lines }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_thousand_people_have_different_names_and_three_can_sign_in() {
        let people = People::new();
        let of = |kind| people.lines.iter().filter(move |line| line.kind == kind);
        let names: BTreeSet<String> = of(Kind::User).map(|line| line.text("user_name")).collect();
        assert_eq!((names.len(), of(Kind::Group).count(), GROUPS), (PEOPLE, 50, 50));
        assert_eq!(of(Kind::Membership).count(), PEOPLE);
        assert_eq!(of(Kind::User).filter(|line| line.record().contains_key("password")).count(), 3);
        assert_ne!(people.alice.password, people.bob.password);
    }
}
