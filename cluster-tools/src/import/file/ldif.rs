//! Imports users with their password hashes, and groups, from LDIF (RFC 2849) as written by `slapcat`, `ldapsearch` and
//! `ldifde`.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::json;
use woad_admin_api::import::{FormerGroup, FormerPerson, Thing};
use woad_admin_api::user::SshKey;

use super::super::Plan;
use super::super::plan::{Named, is_uuid, secret};

const PEOPLE: [&str; 4] = ["person", "inetorgperson", "posixaccount", "user"];
const GROUPS: [&str; 4] = ["groupofnames", "groupofuniquenames", "posixgroup", "group"];
const DAY_MS: u64 = 86_400_000;
/// Milliseconds from 1601, the epoch of Active Directory, to 1970.
const WINDOWS_EPOCH_MS: u64 = 11_644_473_600_000;

/// An LDIF entry, with its values by lowercase attribute name.
#[derive(Default)]
struct Entry {
    line: usize,
    values: BTreeMap<String, Vec<String>>,
    fault: Option<&'static str>,
}

impl Entry {
    fn all(&self, name: &str) -> &[String] {
        self.values.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the first value of the first of these attributes that the entry has.
    fn one(&self, names: &[&str]) -> &str {
        names.iter().find_map(|name| self.all(name).first()).map_or("", String::as_str)
    }

    fn is(&self, classes: &[&str]) -> bool {
        self.all("objectclass").iter().any(|class| classes.contains(&class.to_lowercase().as_str()))
    }

    fn user_name(&self) -> &str {
        self.one(&["uid", "samaccountname"])
    }

    fn is_person(&self) -> bool {
        self.is(&PEOPLE) && !self.is(&["computer"])
    }

    fn person_key(&self) -> String {
        let id = Some(self.one(&["entryuuid"])).filter(|id| is_uuid(id));
        id.map_or_else(|| format!("person:name:{}", self.user_name().to_lowercase()), |id| format!("person:{id}"))
    }

    fn push(&mut self, line: &str) {
        let Some((name, value)) = line.split_once(':') else {
            self.fault = Some("one of its lines has no colon");
            return;
        };
        let value = match value.strip_prefix(':').map(|encoded| BASE64_STANDARD.decode(encoded.trim())) {
            Some(Ok(bytes)) => String::from_utf8_lossy(&bytes).into_owned(),
            None if !value.starts_with('<') => value.trim_start().to_owned(),
            _ => {
                self.fault = Some("one of its values is invalid base64, or refers to another file");
                return;
            }
        };
        if name.to_lowercase().contains(";range=") || (name == "changetype" && value != "add") {
            self.fault = Some("it is a change record, or only part of an entry");
        }
        self.values.entry(name.to_lowercase()).or_default().push(value);
    }
}

/// Returns whether a text starts like LDIF.
pub(super) fn is_one(text: &str) -> bool {
    let first = text
        .lines()
        .find(|line| !line.trim().is_empty() && !line.starts_with(['#', ' ']))
        .unwrap_or_default()
        .to_lowercase();
    first.starts_with("dn:") || first.starts_with("version:")
}

fn entries(text: &str) -> Vec<Entry> {
    // A line that starts with a space continues the previous line.
    let mut lines: Vec<(usize, String)> = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        match (line.strip_prefix(' '), lines.last_mut().filter(|(_, last)| !last.is_empty())) {
            (Some(rest), Some((_, last))) => last.push_str(rest),
            _ => lines.push((number, line.trim_start().to_owned())),
        }
    }
    let entry = |lines: &[(usize, String)]| {
        let mut entry = Entry::default();
        for (number, line) in lines.iter().filter(|(_, line)| !line.starts_with('#')) {
            entry.push(line);
            entry.line = if entry.line == 0 && entry.values.contains_key("dn") { *number } else { entry.line };
        }
        entry
    };
    lines.split(|(_, line)| line.is_empty()).map(entry).filter(|entry| entry.line != 0).collect()
}

fn person(plan: &mut Plan, named: Named<'_>, entry: &Entry) {
    let number = |name| entry.one(&[name]).parse::<u64>().ok();
    let is_locked = !entry.all("pwdaccountlockedtime").is_empty()
        || entry.one(&["nsaccountlock"]).eq_ignore_ascii_case("true")
        || number("useraccountcontrol").is_some_and(|bits| bits & 2 != 0);
    let windows = number("accountexpires").filter(|at| (1..i64::MAX.unsigned_abs()).contains(at));
    let end = windows
        .map(|at| (at / 10_000).saturating_sub(WINDOWS_EPOCH_MS))
        .or(number("shadowexpire").map(|days| days.saturating_mul(DAY_MS)));
    let password = entry.one(&["userpassword"]);
    let (is_hash, id) = (password.starts_with('{'), Some(entry.one(&["entryuuid"])).filter(|id| is_uuid(id)));
    let emails: Vec<_> = entry
        .all("mail")
        .iter()
        .enumerate()
        .map(|(place, value)| json!({ "value": value, "primary": place == 0 }))
        .collect();
    let fields = json!({
        "id": id, "user_name": entry.user_name(), "active": !is_locked, "end_time_ms": end.map(|end| end.max(1)), "emails": emails,
        "name": { "given": entry.one(&["givenname"]), "family": entry.one(&["sn"]) }, "display_name": entry.one(&["displayname", "cn"]),
        "phones": [{ "value": entry.one(&["telephonenumber"]) }], "title": entry.one(&["title"]), "affiliation": entry.one(&["o", "company"]),
        "preferred_language": entry.one(&["preferredlanguage"]), "password": (!is_hash).then_some(password),
    });
    let same_as = Some(id.map_or_else(|| format!("name:{}", entry.user_name()), str::to_owned));
    let temporary = entry.one(&["pwdreset"]).eq_ignore_ascii_case("true");
    let rest = FormerPerson {
        password_hash: secret(password).filter(|_| is_hash),
        temporary,
        same_as,
        ..FormerPerson::default()
    };
    plan.person(named, &entry.person_key(), fields, rest);
    for value in entry.all("sshpublickey") {
        plan.ssh_key(
            named,
            &entry.person_key(),
            SshKey { value: value.trim().to_owned(), label: String::new(), primary: false },
        );
    }
}

/// Normalises a DN for comparison, ignoring letter case and spaces around its components.
fn plain(dn: &str) -> String {
    dn.split(',').map(|part| part.trim().to_lowercase()).collect::<Vec<_>>().join(",")
}

/// Adds a group with its members, including the members of nested groups.
fn group(plan: &mut Plan, (place, name): Named<'_>, entry: &Entry, known: &BTreeMap<String, &Entry>) {
    let key = format!("group:name:{}", name.to_lowercase());
    let group = FormerGroup {
        name: name.to_owned(),
        description: entry.one(&["description"]).to_owned(),
        ..FormerGroup::default()
    };
    let is_repeated = plan.has(&key);
    plan.add((place, name), key.clone(), Thing::Group(group));
    let (mut open, mut seen) = (Vec::from_iter((!is_repeated).then_some(entry)), BTreeSet::from([entry.line]));
    while let Some(within) = open.pop() {
        for member in ["member", "uniquemember", "memberuid"]
            .iter()
            .flat_map(|name| within.all(name))
            .filter(|member| !member.is_empty())
        {
            let named = (place, &*format!("{name}: {member}"));
            match known.get(&plain(member)) {
                Some(found) if found.is_person() => plan.membership(named, &found.person_key(), &key),
                Some(found) => open.extend(seen.insert(found.line).then_some(found)),
                None => plan.refuse(named, "this member is not in the file"),
            }
        }
    }
}

pub(super) fn add(plan: &mut Plan, text: &str) {
    let all = entries(text);
    let mut known = BTreeMap::new();
    for entry in &all {
        known.insert(plain(entry.one(&["dn"])), entry);
        // `memberUid` refers to users by user name.
        known.entry(plain(entry.user_name())).or_insert(entry);
    }
    let mut others = 0;
    for entry in &all {
        let (place, dn) = (format!("line {}", entry.line), entry.one(&["dn"]));
        match entry.fault {
            Some(why) => plan.refuse((&place, dn), why),
            None if entry.is_person() && entry.user_name().is_empty() => {
                plan.refuse((&place, dn), "it has neither uid nor sAMAccountName");
            }
            None if entry.is_person() => person(plan, (&place, entry.user_name()), entry),
            None if entry.is(&GROUPS) => group(plan, (&place, entry.one(&["cn"])), entry, &known),
            None => others += 1,
        }
    }
    plan.leave("entries", others, "neither users nor groups");
}
