//! The import plan: all records to be sent, in dependency order.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde::de::DeserializeOwned;
use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::import::{FormerPerson, Record, Thing};
use woad_admin_api::user::{Certificate, LinkedAccount, SshKey};

use super::report::{Report, Verdict};

/// User fields in which other servers keep leading and trailing spaces, which Woad rejects.
const TRIMMED: [&str; 8] =
    ["name", "display_name", "nick_name", "title", "affiliation", "emails", "phones", "addresses"];

/// A record, with the location and label that identify it in the report.
pub(super) struct Item {
    pub(super) place: String,
    pub(super) what: String,
    pub(super) record: Record,
}

/// A set of records of one kind, which are sent either concurrently or sequentially.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Stage {
    order: u8,
    /// The nesting depth. For groups, parents come before their subgroups.
    depth: usize,
    pub(super) kind: &'static str,
    pub(super) in_turn: bool,
}

impl Stage {
    /// Returns the stage of a record. Tokens come last, so that deny policies are in place before anything can be
    /// refreshed.
    const fn of(thing: &Thing, depth: usize) -> Self {
        let (order, kind, in_turn) = match thing {
            Thing::Key { .. } | Thing::PrivateKey { .. } => (0, "signing keys", true),
            Thing::Scope(_) => (1, "scopes", true),
            Thing::Rules { .. } => (2, "rules of use", true),
            Thing::Group(_) => (3, "groups", false),
            Thing::IdentityManager { .. } => (4, "identity managers", true),
            Thing::Person(_) => (5, "people", false),
            Thing::Certificate { .. } => (6, "certificates", false),
            Thing::SshKey { .. } => (7, "SSH keys", false),
            Thing::LinkedAccount { .. } => (8, "linked accounts", false),
            Thing::Membership { .. } => (9, "memberships", false),
            Thing::Manager { .. } | Thing::Administrator { .. } | Thing::Reader { .. } => (10, "roles", true),
            Thing::Client(_) => (11, "clients", false),
            Thing::Owner { .. } => (12, "owners of clients", true),
            Thing::NoPermitAll | Thing::ScopePolicy(_) => (13, "scope policies", true),
            Thing::ExchangePolicy(_) => (14, "exchange policies", true),
            Thing::Application(_) | Thing::GroupRequest { .. } => (15, "requests", true),
            Thing::PairwiseSubject { .. } => (16, "pairwise subjects", false),
            Thing::Approval(_) => (17, "approvals", false),
            Thing::AppRole { .. } => (18, "roles of applications", true),
            Thing::AppRoleHolder { .. } => (19, "holders of roles", false),
            Thing::RefreshToken(_) => (20, "refresh tokens", false),
        };
        Self { order, depth, kind, in_turn }
    }
}

/// The location of a row in its source, and a human-readable label for it.
pub(super) type Named<'a> = (&'a str, &'a str);

/// The records to import, grouped into stages in dependency order, and the report about them.
#[derive(Default)]
pub(crate) struct Plan {
    pub(super) stages: BTreeMap<Stage, Vec<Item>>,
    keys: BTreeSet<String>,
    /// The algorithm of the source's active signing key, if that key is imported.
    pub(super) signed_by: Option<&'static str>,
    pub(crate) report: Report,
}

impl Plan {
    /// Adds a record. A second record with the same key is ignored as a repetition, except that a duplicate user, group
    /// or client is rejected.
    pub(super) fn add(&mut self, named: Named<'_>, key: String, thing: Thing) {
        self.add_below(0, named, key, thing);
    }

    /// Adds a record, such as a group or a membership, at this depth of the tree.
    pub(super) fn add_below(&mut self, depth: usize, (place, what): Named<'_>, key: String, thing: Thing) {
        if self.keys.insert(key.clone()) {
            let stage = self.stages.entry(Stage::of(&thing, depth)).or_default();
            stage.push(Item { place: place.to_owned(), what: what.to_owned(), record: Record { key, thing } });
        } else if matches!(thing, Thing::Person(_) | Thing::Group(_) | Thing::Client(_)) {
            self.refuse((place, what), "an earlier row has the same id or name");
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.stages.is_empty()
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.keys.contains(key)
    }

    pub(super) fn say(&mut self, verdict: Verdict, (place, what): Named<'_>, why: impl Into<String>) {
        self.report.say(verdict, place, what, why);
    }

    pub(super) fn refuse(&mut self, named: Named<'_>, why: impl Into<String>) {
        self.say(Verdict::NotCarried, named, why);
    }

    /// Reports in one line that a number of rows are skipped, with the reason.
    pub(super) fn leave(&mut self, place: &str, rows: usize, why: &str) {
        if rows != 0 {
            self.say(Verdict::LeftBehind, (place, &format!("{rows} {}", if rows == 1 { "row" } else { "rows" })), why);
        }
    }

    /// Adds a user whose fields are in the format of the admin API. Drops empty fields, and trims spaces around names
    /// and addresses.
    pub(super) fn person(&mut self, named: Named<'_>, key: &str, mut fields: Value, rest: FormerPerson) {
        for name in TRIMMED {
            if let Some(field) = fields.get_mut(name) {
                trim(field);
            }
        }
        match typed(fields) {
            Ok(fields) => self.add(named, key.to_owned(), Thing::Person(Box::new(FormerPerson { fields, ..rest }))),
            Err(why) => self.refuse(named, why),
        }
    }

    pub(super) fn certificate(&mut self, named: Named<'_>, person: &str, certificate: Certificate) {
        let names = [&certificate.subject, &certificate.issuer, &certificate.pem];
        let name = if certificate.subject.is_empty() { names.get(2..) } else { names.get(..2) };
        let key = format!("certificate:{person}:{:?}", name.unwrap_or_default());
        self.add(named, key, Thing::Certificate { person: person.to_owned(), certificate });
    }

    pub(super) fn ssh_key(&mut self, named: Named<'_>, person: &str, ssh_key: SshKey) {
        self.add(
            named,
            format!("ssh-key:{person}:{}", ssh_key.value),
            Thing::SshKey { person: person.to_owned(), ssh_key },
        );
    }

    pub(super) fn linked(&mut self, named: Named<'_>, person: &str, account: LinkedAccount) {
        let key = format!("linked:{person}:{} {}", account.issuer, account.subject);
        self.add(named, key, Thing::LinkedAccount { person: person.to_owned(), account });
    }

    pub(super) fn membership(&mut self, named: Named<'_>, person: &str, group: &str) {
        let thing = Thing::Membership { person: person.to_owned(), group: group.to_owned(), starts_ms: 0, ends_ms: 0 };
        self.add(named, format!("membership:{person}:{group}"), thing);
    }

    pub(super) fn manager(&mut self, named: Named<'_>, person: &str, group: &str) {
        let thing = Thing::Manager { person: person.to_owned(), group: group.to_owned() };
        self.add(named, format!("manager:{person}:{group}"), thing);
    }

    pub(super) fn administrator(&mut self, named: Named<'_>, person: &str) {
        self.add(named, format!("administrator:{person}"), Thing::Administrator { person: person.to_owned() });
    }

    pub(super) fn reader(&mut self, named: Named<'_>, person: &str) {
        self.add(named, format!("reader:{person}"), Thing::Reader { person: person.to_owned() });
    }

    /// Removes every certificate that two users share, so that it authenticates neither until an administrator decides.
    /// Reports email addresses that users share and, if the realm requires unique addresses, leaves each with only the
    /// first user.
    pub(crate) fn settle_shared(&mut self, unique_addresses: bool) {
        let mut holders: BTreeMap<(String, String), usize> = BTreeMap::new();
        let names = |item: &Item| match &item.record.thing {
            Thing::Certificate { certificate, .. } if !certificate.subject.is_empty() => {
                Some((certificate.subject.clone(), certificate.issuer.clone()))
            }
            _ => None,
        };
        self.stages.values().flatten().filter_map(names).for_each(|names| *holders.entry(names).or_default() += 1);
        let is_shared = |names: &(String, String)| holders.get(names).is_some_and(|count| *count > 1);
        let mut first: BTreeMap<String, String> = BTreeMap::new();
        for items in self.stages.values_mut() {
            for item in items.extract_if(.., |item| names(item).is_some_and(|names| is_shared(&names))) {
                self.report.say(Verdict::NotCarried, &item.place, &item.what, "two users have this certificate");
            }
            for item in items {
                let Thing::Person(person) = &mut item.record.thing else { continue };
                person.same_as_holder_of.retain(|one| !is_shared(&(one.subject.clone(), one.issuer.clone())));
                let Some(emails) = &mut person.fields.emails else { continue };
                emails.retain(|email| {
                    let holder = first.entry(email.0.value.to_lowercase()).or_insert_with(|| item.what.clone());
                    if *holder != item.what {
                        let how = if unique_addresses { "is imported without" } else { "shares" };
                        let why = format!("{how} the email address {}, which {holder} has", email.0.value);
                        self.report.say(Verdict::Altered, &item.place, &item.what, why);
                    }
                    *holder == item.what || !unique_addresses
                });
            }
        }
    }

    /// Warns if the realm, whose access tokens use this algorithm, would not sign them with the key that services
    /// already trust.
    pub(crate) fn check_algorithm(&mut self, own: &str) {
        if let Some(former) = self.signed_by.filter(|former| *former != own) {
            let why = format!(
                "services don't know the key that would sign them: run woadctl realm update --access-token-alg \
                 {former}"
            );
            self.say(Verdict::Urgent, ("access tokens", own), why);
        }
    }

    /// Summarises the number of records of each kind.
    pub(crate) fn found(&self) -> String {
        let mut counts: Vec<(&str, usize)> = Vec::new();
        for (stage, items) in &self.stages {
            match counts.last_mut().filter(|(kind, _)| *kind == stage.kind) {
                Some((_, count)) => *count += items.len(),
                None => counts.push((stage.kind, items.len())),
            }
        }
        let all: Vec<String> = counts.into_iter().map(|(kind, count)| format!("{kind} {count}")).collect();
        if all.is_empty() { "found nothing".to_owned() } else { format!("found: {}", all.join(", ")) }
    }
}

fn trim(value: &mut Value) {
    match value {
        Value::String(text) => *text = text.trim().to_owned(),
        Value::Array(all) => all.iter_mut().for_each(trim),
        Value::Object(all) => all.values_mut().for_each(trim),
        _ => {}
    }
}

/// Removes null and empty values recursively. Returns whether anything is left.
pub(super) fn prune(value: &mut Value) -> bool {
    match value {
        Value::Null => false,
        Value::String(text) => !text.is_empty(),
        Value::Array(all) => {
            all.retain_mut(prune);
            !all.is_empty()
        }
        Value::Object(all) => {
            all.retain(|_, value| prune(value));
            !all.is_empty()
        }
        Value::Bool(_) | Value::Number(_) => true,
    }
}

/// Deserializes an API body after removing null and empty values. The error never quotes a value.
pub(super) fn typed<T: DeserializeOwned>(mut value: Value) -> Result<T, String> {
    prune(&mut value);
    serde_json::from_value(value).map_err(|error| {
        let text = error.to_string();
        let is_harmless = text.starts_with("unknown field") || text.starts_with("missing field");
        let first = text.split(", expected").next().filter(|_| is_harmless);
        first.unwrap_or("a field has a value of the wrong type").to_owned()
    })
}

/// Wraps a text as a secret. Returns `None` if it is empty.
pub(super) fn secret(text: &str) -> Option<Secret> {
    (!text.is_empty()).then(|| Secret(text.to_owned().into()))
}

pub(super) fn base64(bytes: impl AsRef<[u8]>) -> String {
    BASE64_STANDARD.encode(bytes)
}

/// Returns whether a text is a UUID in the canonical form that Woad uses for IDs.
pub(super) fn is_uuid(text: &str) -> bool {
    uuid::Uuid::try_parse(text).is_ok_and(|id| id.to_string() == text)
}
