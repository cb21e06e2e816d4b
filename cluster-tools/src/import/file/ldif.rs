//! Imports users with their password hashes, and groups, from LDIF (RFC 2849) as written by `slapcat`, `ldapsearch` and
//! `ldifde`.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::json;
use woad_admin_api::import::{ImportRecordKind, ImportedGroup, ImportedUser};
use woad_admin_api::user::SshKey;

use super::super::ImportPlan;
use super::super::plan::{RowRef, is_uuid, non_empty_secret};
use crate::units::DAY_MS;

const USER_CLASSES: [&str; 4] = ["person", "inetorgperson", "posixaccount", "user"];
const GROUP_CLASSES: [&str; 4] = ["groupofnames", "groupofuniquenames", "posixgroup", "group"];
/// Milliseconds from 1601, the epoch of Active Directory, to 1970.
const WINDOWS_EPOCH_MS: u64 = 11_644_473_600_000;

/// An LDIF entry, with its values by lowercase attribute name.
#[derive(Default)]
struct LdifEntry {
    line: usize,
    values: BTreeMap<String, Vec<String>>,
    error: Option<&'static str>,
}

impl LdifEntry {
    fn all_values(&self, name: &str) -> &[String] {
        self.values.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the first value of the first of these attributes that the entry has.
    fn first_value(&self, names: &[&str]) -> &str {
        names.iter().find_map(|name| self.all_values(name).first()).map_or("", String::as_str)
    }

    fn has_object_class(&self, classes: &[&str]) -> bool {
        self.all_values("objectclass").iter().any(|class| classes.contains(&class.to_lowercase().as_str()))
    }

    fn user_name(&self) -> &str {
        self.first_value(&["uid", "samaccountname"])
    }

    fn is_user(&self) -> bool {
        self.has_object_class(&USER_CLASSES) && !self.has_object_class(&["computer"])
    }

    fn user_key(&self) -> String {
        let id = Some(self.first_value(&["entryuuid"])).filter(|id| is_uuid(id));
        id.map_or_else(|| format!("person:name:{}", self.user_name().to_lowercase()), |id| format!("person:{id}"))
    }

    fn add_line(&mut self, line: &str) {
        let Some((name, value)) = line.split_once(':') else {
            self.error = Some("one of its lines has no colon");
            return;
        };
        let value = match value.strip_prefix(':').map(|encoded| BASE64_STANDARD.decode(encoded.trim())) {
            Some(Ok(bytes)) => String::from_utf8_lossy(&bytes).into_owned(),
            None if !value.starts_with('<') => value.trim_start().to_owned(),
            _ => {
                self.error = Some("one of its values is invalid base64, or refers to another file");
                return;
            }
        };
        if name.to_lowercase().contains(";range=") || (name == "changetype" && value != "add") {
            self.error = Some("it is a change record, or only part of an entry");
        }
        self.values.entry(name.to_lowercase()).or_default().push(value);
    }
}

/// Returns whether a text starts like LDIF.
pub(super) fn is_ldif(text: &str) -> bool {
    let first = text
        .lines()
        .find(|line| !line.trim().is_empty() && !line.starts_with(['#', ' ']))
        .unwrap_or_default()
        .to_lowercase();
    first.starts_with("dn:") || first.starts_with("version:")
}

fn parse_entries(text: &str) -> Vec<LdifEntry> {
    // A line that starts with a space continues the previous line.
    let mut lines: Vec<(usize, String)> = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        match (line.strip_prefix(' '), lines.last_mut().filter(|(_, last)| !last.is_empty())) {
            (Some(extra), Some((_, last))) => last.push_str(extra),
            _ => lines.push((number, line.trim_start().to_owned())),
        }
    }
    let parse_entry = |lines: &[(usize, String)]| {
        let mut entry = LdifEntry::default();
        for (number, line) in lines.iter().filter(|(_, line)| !line.starts_with('#')) {
            entry.add_line(line);
            entry.line = if entry.line == 0 && entry.values.contains_key("dn") { *number } else { entry.line };
        }
        entry
    };
    lines.split(|(_, line)| line.is_empty()).map(parse_entry).filter(|entry| entry.line != 0).collect()
}

fn add_user(plan: &mut ImportPlan, row_ref: RowRef<'_>, entry: &LdifEntry) {
    let number_attribute = |name| entry.first_value(&[name]).parse::<u64>().ok();
    let is_locked = !entry.all_values("pwdaccountlockedtime").is_empty()
        || entry.first_value(&["nsaccountlock"]).eq_ignore_ascii_case("true")
        || number_attribute("useraccountcontrol").is_some_and(|bits| bits & 2 != 0);
    let windows_expiry =
        number_attribute("accountexpires").filter(|file_time| (1..i64::MAX.unsigned_abs()).contains(file_time));
    let end = windows_expiry
        .map(|file_time| (file_time / 10_000).saturating_sub(WINDOWS_EPOCH_MS))
        .or(number_attribute("shadowexpire").map(|days| days.saturating_mul(DAY_MS)));
    let password = entry.first_value(&["userpassword"]);
    let is_hash = password.starts_with('{');
    let id = Some(entry.first_value(&["entryuuid"])).filter(|id| is_uuid(id));
    let emails: Vec<_> = entry
        .all_values("mail")
        .iter()
        .enumerate()
        .map(|(position, value)| json!({ "value": value, "primary": position == 0 }))
        .collect();
    let fields = json!({
        "id": id, "user_name": entry.user_name(), "active": !is_locked, "end_time_ms": end.map(|end| end.max(1)), "emails": emails,
        "name": { "given": entry.first_value(&["givenname"]), "family": entry.first_value(&["sn"]) }, "display_name": entry.first_value(&["displayname", "cn"]),
        "phones": [{ "value": entry.first_value(&["telephonenumber"]) }], "title": entry.first_value(&["title"]), "affiliation": entry.first_value(&["o", "company"]),
        "preferred_language": entry.first_value(&["preferredlanguage"]), "password": (!is_hash).then_some(password),
    });
    let same_as = Some(id.map_or_else(|| format!("name:{}", entry.user_name()), str::to_owned));
    let temporary = entry.first_value(&["pwdreset"]).eq_ignore_ascii_case("true");
    let extra = ImportedUser {
        password_hash: non_empty_secret(password).filter(|_| is_hash),
        temporary,
        same_as,
        ..ImportedUser::default()
    };
    plan.add_user(row_ref, &entry.user_key(), fields, extra);
    for value in entry.all_values("sshpublickey") {
        plan.add_ssh_key(
            row_ref,
            &entry.user_key(),
            SshKey { value: value.trim().to_owned(), label: String::new(), primary: false },
        );
    }
}

/// Normalises a DN for comparison, ignoring letter case and spaces around its components.
fn normalise_dn(dn: &str) -> String {
    dn.split(',').map(|part| part.trim().to_lowercase()).collect::<Vec<_>>().join(",")
}

/// Adds a group with its members, including the members of nested groups.
fn add_group(
    plan: &mut ImportPlan,
    (position, name): RowRef<'_>,
    entry: &LdifEntry,
    entries_by_name: &BTreeMap<String, &LdifEntry>,
) {
    let key = format!("group:name:{}", name.to_lowercase());
    let group = ImportedGroup {
        name: name.to_owned(),
        description: entry.first_value(&["description"]).to_owned(),
        ..ImportedGroup::default()
    };
    let is_repeated = plan.contains(&key);
    plan.add_record((position, name), key.clone(), ImportRecordKind::Group(group));
    let mut pending = Vec::from_iter((!is_repeated).then_some(entry));
    let mut visited = BTreeSet::from([entry.line]);
    while let Some(current) = pending.pop() {
        for member in ["member", "uniquemember", "memberuid"]
            .iter()
            .flat_map(|name| current.all_values(name))
            .filter(|member| !member.is_empty())
        {
            let row_ref = (position, &*format!("{name}: {member}"));
            match entries_by_name.get(&normalise_dn(member)) {
                Some(member_entry) if member_entry.is_user() => {
                    plan.add_membership(row_ref, &member_entry.user_key(), &key);
                }
                Some(member_entry) => pending.extend(visited.insert(member_entry.line).then_some(member_entry)),
                None => plan.reject(row_ref, "this member is not in the file"),
            }
        }
    }
}

pub(super) fn add_to_plan(plan: &mut ImportPlan, text: &str) {
    let entries = parse_entries(text);
    let mut entries_by_name = BTreeMap::new();
    for entry in &entries {
        entries_by_name.insert(normalise_dn(entry.first_value(&["dn"])), entry);
        // `memberUid` refers to users by user name.
        entries_by_name.entry(normalise_dn(entry.user_name())).or_insert(entry);
    }
    let mut skipped = 0;
    for entry in &entries {
        let position = format!("line {}", entry.line);
        let dn = entry.first_value(&["dn"]);
        match entry.error {
            Some(reason) => plan.reject((&position, dn), reason),
            None if entry.is_user() && entry.user_name().is_empty() => {
                plan.reject((&position, dn), "it has neither uid nor sAMAccountName");
            }
            None if entry.is_user() => add_user(plan, (&position, entry.user_name()), entry),
            None if entry.has_object_class(&GROUP_CLASSES) => {
                add_group(plan, (&position, entry.first_value(&["cn"])), entry, &entries_by_name);
            }
            None => skipped += 1,
        }
    }
    plan.skip_rows("entries", skipped, "neither users nor groups");
}
