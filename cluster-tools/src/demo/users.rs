//! A thousand generated users in a tree of groups.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};
use unicode_normalization::UnicodeNormalization as _;
use uuid::Uuid;

use super::certificates::CA_NAME;
use crate::import::records::{RecordKind, RecordLine};

/// The total number of users.
pub(super) const USER_COUNT: usize = 1_000;
/// One in this many generated users has a password, because hashing a thousand would be slow.
const PASSWORD_INTERVAL: usize = 49;
const TOP_LEVEL_GROUPS: [&str; 5] = ["atlas", "belle", "cms", "dune", "lhcb"];
/// The names and descriptions of each top-level group's subgroups.
const SUBGROUPS: [(&str, &str); 9] = [
    ("analysis", "Physics analysis"),
    ("calibration", "Detector calibration and alignment"),
    ("computing", "Site and service operators"),
    ("production", "Central data processing"),
    ("pilot", "Pilot job submission"),
    ("simulation", "Monte Carlo simulation"),
    ("software", "Software developers"),
    ("trigger", "Trigger and data acquisition"),
    ("upgrade", "Detector upgrade"),
];
/// The total number of groups.
pub(super) const GROUP_COUNT: usize = TOP_LEVEL_GROUPS.len() * (1 + SUBGROUPS.len());
/// The lengths of the two lists of names are coprime, so that no full name repeats.
const GIVEN_NAMES: [&str; 31] = [
    "Amara", "Andrés", "Anouk", "Arjun", "Chiara", "Daniel", "Elif", "Émile", "Farah", "Giulia", "Hana", "Henrik",
    "Inês", "Ivan", "Jonas", "Kenji", "Laila", "Lucía", "Marco", "Mateus", "Mei", "Nadia", "Olga", "Omar", "Priya",
    "Rafael", "Sofia", "Tomás", "Wei", "Yuki", "Zoë",
];
const FAMILY_NAMES: [&str; 37] = [
    "Abara",
    "Åberg",
    "Almeida",
    "Bauer",
    "Bellini",
    "Chen",
    "Costa",
    "Diallo",
    "Dubois",
    "Dvořák",
    "Eriksen",
    "Ferreira",
    "García",
    "Gupta",
    "Horváth",
    "Ito",
    "Jansen",
    "Kim",
    "Kowalczyk",
    "Laurent",
    "Mensah",
    "Moreau",
    "Müller",
    "Nakamura",
    "Novak",
    "Okafor",
    "Öztürk",
    "Popescu",
    "Quinn",
    "Raman",
    "Rossi",
    "Santos",
    "Schmid",
    "Tanabe",
    "Varga",
    "Weber",
    "Zhang",
];
/// The names and email domains of the users' fictional institutions.
const INSTITUTIONS: [(&str, &str); 4] = [
    ("University of Nordhavn", "nordhavn.example"),
    ("Istituto Valdoro", "valdoro.example"),
    ("Institut Belmont", "belmont.example"),
    ("Kestrel Laboratory", "kestrel.example"),
];

/// A user who can sign in. Does not implement `Debug`, because it holds a password.
#[derive(Clone)]
pub(super) struct DemoUser {
    pub(super) name: String,
    pub(super) password: String,
}

impl DemoUser {
    fn new(name: &str) -> Self {
        let random = Uuid::new_v4().simple().to_string();
        // Four groups of four characters, so that the password is easy to type.
        let parts: Vec<&str> = [0..4, 4..8, 16..20, 28..32].into_iter().filter_map(|part| random.get(part)).collect();
        Self { name: name.to_owned(), password: parts.join("-") }
    }
}

/// The generated users, and the records that import them into a realm.
pub(super) struct DemoUsers {
    /// The realm's administrator.
    pub(super) administrator: DemoUser,
    /// Stays active, so that the demo's user can sign in as her.
    pub(super) alice: DemoUser,
    /// Is suspended during the demo.
    pub(super) bob: DemoUser,
    /// Further users with a password, who sign in during the last step.
    pub(super) members: Vec<DemoUser>,
    /// The import records, in file order.
    pub(super) records: Vec<RecordLine>,
}

fn into_object(value: Value) -> Map<String, Value> {
    match value {
        Value::Object(record) => record,
        _ => Map::new(),
    }
}

/// Returns a user name such as `eaberg`, with a number if that name is taken.
fn unique_user_name(given: &str, family: &str, counts: &mut BTreeMap<String, usize>) -> String {
    let letters = given.chars().take(1).chain(family.chars());
    let name = letters.nfd().filter(char::is_ascii).collect::<String>().to_lowercase();
    let count = counts.entry(name.clone()).or_default();
    *count += 1;
    if *count == 1 { name } else { format!("{name}{count}") }
}

impl DemoUsers {
    /// Generates the users and groups. Most users have only a grid certificate.
    pub(super) fn new() -> Self {
        let [alice, bob, administrator] = ["alice", "bob", "admin"].map(DemoUser::new);
        let mut records = Vec::new();
        let mut leaves = Vec::new();
        for top in TOP_LEVEL_GROUPS {
            records.push((
                RecordKind::Group,
                into_object(json!({ "full_name": top, "description": format!("All members of {top}") })),
            ));
            for (subgroup, description) in SUBGROUPS {
                let name = format!("{top}/{subgroup}");
                // Tokens include an optional group only on request.
                let labels = if subgroup == "pilot" { json!([{ "name": "wlcg.optional-group" }]) } else { json!([]) };
                records.push((
                    RecordKind::Group,
                    into_object(json!({ "full_name": name, "description": description, "labels": labels })),
                ));
                leaves.push(name);
            }
        }
        let mut members = Vec::new();
        let mut name_counts = BTreeMap::new();
        let given_names = GIVEN_NAMES.iter().cycle();
        let family = FAMILY_NAMES.iter().cycle();
        let groups = leaves.iter().cycle().zip(INSTITUTIONS.iter().cycle());
        for (number, ((given_name, family), (group, (institution, domain)))) in
            (0..USER_COUNT).zip(given_names.zip(family).zip(groups))
        {
            let (login_user, given_name, family) = match number {
                0 => (Some(&alice), "Alice", "Moreau"),
                1 => (Some(&bob), "Bob", "Jansen"),
                2 => (Some(&administrator), "Astrid", "Lindqvist"),
                _ => (None, *given_name, *family),
            };
            let (name, domain) = match login_user {
                Some(demo_user) => (demo_user.name.clone(), "example.org"),
                None => (unique_user_name(given_name, family, &mut name_counts), *domain),
            };
            let mut user = into_object(json!({
                "user_name": name, "name": { "given": given_name, "family": family },
                "emails": [{ "value": format!("{name}@{domain}"), "primary": true, "verified": true }],
                "affiliation": institution,
            }));
            if let Some(demo_user) = login_user {
                user.insert("password".to_owned(), demo_user.password.as_str().into());
            } else if number.is_multiple_of(PASSWORD_INTERVAL) {
                let member = DemoUser::new(&name);
                user.insert("password".to_owned(), member.password.as_str().into());
                members.push(member);
            } else {
                let certificate =
                    json!({ "subject": format!("CN={name},O={institution}"), "issuer": format!("CN={CA_NAME}") });
                user.insert("certificates".to_owned(), json!([certificate]));
            }
            if name == administrator.name {
                user.insert("administrator".to_owned(), true.into());
            }
            records.push((RecordKind::User, user));
            records.push((RecordKind::Membership, into_object(json!({ "user": name, "group": group }))));
        }
        let lines = (1..).zip(records).map(|(number, (kind, record))| RecordLine::new(number, kind, record)).collect();
        Self { administrator, alice, bob, members, records: lines }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn users_have_unique_names_and_few_have_passwords() {
        let users = DemoUsers::new();
        let records_with_kind = |kind| users.records.iter().filter(move |line| line.kind == kind);
        let names: BTreeSet<String> =
            records_with_kind(RecordKind::User).map(|line| line.string_field("user_name")).collect();
        assert_eq!((names.len(), records_with_kind(RecordKind::Group).count(), GROUP_COUNT), (USER_COUNT, 50, 50));
        assert_eq!(records_with_kind(RecordKind::Membership).count(), USER_COUNT);
        assert_eq!(
            records_with_kind(RecordKind::User).filter(|line| line.record().contains_key("password")).count(),
            23
        );
        assert_ne!(users.alice.password, users.bob.password);
    }
}
