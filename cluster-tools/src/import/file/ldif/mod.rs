//! Imports users with their password hashes, and groups, from LDIF as written by `slapcat`, `ldapsearch` and `ldifde`.

mod entry;
mod unused;

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;
use woad_admin_api::import::{ImportRecordKind, ImportedGroup, ImportedUser};
use woad_admin_api::user::SshKey;

use crate::import::plan::{RowRef, is_uuid, non_empty_secret};
use crate::import::{ImportPlan, RowVerdict};
use crate::units::DAY_MS;
pub(super) use entry::is_ldif;
use entry::{LdifEntry, LdifError};
use unused::{GROUP_ATTRIBUTES, USER_ATTRIBUTES, UnusedAttributes};

const USER_CLASSES: [&str; 4] = ["person", "inetorgperson", "posixaccount", "user"];
const GROUP_CLASSES: [&str; 4] = ["groupofnames", "groupofuniquenames", "posixgroup", "group"];
/// Milliseconds from 1601, the epoch of Active Directory, to 1970.
const WINDOWS_EPOCH_MS: u64 = 11_644_473_600_000;

/// The attributes that list a group's members.
const MEMBER_ATTRIBUTES: [&str; 3] = ["member", "uniquemember", "memberuid"];
/// The classes of entries that only hold other entries.
const CONTAINER_CLASSES: [&str; 8] =
    ["organizationalunit", "organization", "dcobject", "domain", "container", "nscontainer", "country", "locality"];

impl LdifEntry {
    fn has_object_class(&self, classes: &[&str]) -> bool {
        self.all_values("objectclass").iter().any(|class| classes.contains(&class.trim().to_lowercase().as_str()))
    }

    fn user_name(&self) -> &str {
        self.first_value(&["uid", "samaccountname"])
    }

    /// Returns whether this is a user. Its class may be derived from a known one, or missing from the search.
    fn is_user(&self) -> bool {
        let has_user_attributes = self.has("sn") && !self.user_name().is_empty();
        (has_user_attributes || self.has_object_class(&USER_CLASSES)) && !self.has_object_class(&["computer"])
    }

    fn is_group(&self) -> bool {
        self.has_object_class(&GROUP_CLASSES) || (self.has("cn") && MEMBER_ATTRIBUTES.iter().any(|name| self.has(name)))
    }

    fn uuid(&self) -> Option<&str> {
        Some(self.first_value(&["entryuuid"])).filter(|id| is_uuid(id))
    }

    fn user_key(&self) -> String {
        self.uuid()
            .map_or_else(|| format!("person:name:{}", self.user_name().to_lowercase()), |id| format!("person:{id}"))
    }
}

/// Returns whether a password is locked in the way of `passwd -l`: by `!`, `!!` or a marker such as `*LK*`, either
/// alone or before its hash.
fn is_locked_hash(password: &str) -> bool {
    let after_scheme = password.strip_prefix('{').and_then(|rest| rest.split_once('}')).map(|(_, hash)| hash);
    let value = after_scheme.unwrap_or(password);
    let hash = value.trim_start_matches('!');
    let is_des_hash =
        hash.len() == 13 && hash.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"./".contains(&byte));
    let is_hash = after_scheme.is_some() || hash.is_empty() || hash.starts_with(['{', '$', '*']) || is_des_hash;
    (hash != value && is_hash) || ["*LK*", "*AL*", "*LOCKED*"].iter().any(|marker| value.starts_with(marker))
}

/// Returns whether a user is locked, and their end time in ms. The error is the name of an invalid attribute.
fn parse_status(entry: &LdifEntry) -> Result<(bool, Option<u64>), &'static str> {
    let number = |attribute: &'static str, default| {
        let name = attribute.to_lowercase();
        if entry.has(&name) {
            entry.first_value(&[&name]).trim().parse::<i64>().or(Err(attribute))
        } else {
            Ok(default)
        }
    };
    let has_lock = match entry.first_value(&["nsaccountlock"]).trim().to_ascii_lowercase().as_str() {
        "true" => true,
        "false" | "" => false,
        _ => return Err("nsAccountLock"),
    };
    let is_locked = has_lock
        || entry.has("pwdaccountlockedtime")
        || number("userAccountControl", 0)? & 2 != 0
        || is_locked_hash(entry.first_value(&["userpassword"]))
        || entry.all_values("nsroledn").iter().any(|role| role.to_lowercase().contains("disabledrole"));
    let windows_end = Some(number("accountExpires", 0)?)
        .filter(|file_time| (1..i64::MAX).contains(file_time))
        .map(|file_time| (file_time.unsigned_abs() / 10_000).saturating_sub(WINDOWS_EPOCH_MS));
    let shadow_end = u64::try_from(number("shadowExpire", -1)?).ok().map(|days| days.saturating_mul(DAY_MS));
    Ok((is_locked, windows_end.into_iter().chain(shadow_end).min()))
}

fn add_user(plan: &mut ImportPlan, row_ref: RowRef<'_>, entry: &LdifEntry) {
    if plan.contains(&entry.user_key()) {
        let identifier = if entry.uuid().is_some() { "entryUUID" } else { "user name" };
        return plan.reject(row_ref, format!("an earlier entry has the same {identifier}"));
    }
    let (is_locked, end) = match parse_status(entry) {
        Ok(status) => status,
        Err(attribute) => return plan.reject(row_ref, format!("its {attribute} is invalid")),
    };
    let password =
        Some(entry.first_value(&["userpassword"])).filter(|password| !is_locked_hash(password)).unwrap_or_default();
    // Binary values and crypt hashes without a scheme must not become passwords that anyone with the file knows.
    let is_crypt_hash = password.starts_with('$') && password.matches('$').count() >= 3;
    let is_hash = password.starts_with('{') || is_crypt_hash || password.contains(char::REPLACEMENT_CHARACTER);
    let id = Some(entry.first_value(&["entryuuid"])).filter(|id| is_uuid(id));
    let emails: Vec<_> = entry
        .all_values("mail")
        .iter()
        .enumerate()
        .map(|(position, value)| json!({ "value": value, "primary": position == 0 }))
        .collect();
    let phones: Vec<_> = [("telephonenumber", ""), ("mobile", "mobile")]
        .into_iter()
        .flat_map(|(name, kind)| {
            entry.all_values(name).iter().map(move |value| json!({ "value": value, "kind": kind }))
        })
        .collect();
    let fields = json!({
        "id": id, "user_name": entry.user_name(), "active": !is_locked, "end_time_ms": end.map(|end| end.max(1)),
        "name": { "given": entry.first_value(&["givenname"]), "family": entry.first_value(&["sn"]) },
        "display_name": entry.first_value(&["displayname", "cn"]), "emails": emails, "phones": phones,
        "enterprise": {
            "employee_number": entry.first_value(&["employeenumber", "employeeid"]),
            "department": entry.first_value(&["department"]),
        },
        "title": entry.first_value(&["title"]), "affiliation": entry.first_value(&["o", "company"]),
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

/// The entries that groups can refer to.
#[derive(Default)]
struct MemberIndex<'a> {
    by_name: BTreeMap<String, &'a LdifEntry>,
    by_gid: BTreeMap<&'a str, Vec<&'a LdifEntry>>,
    /// The first lines of the users that were added to the plan. A rejected user may have the key of another.
    planned_users: BTreeSet<usize>,
}

impl MemberIndex<'_> {
    fn add_membership(&self, plan: &mut ImportPlan, row_ref: RowRef<'_>, user: &LdifEntry, group_key: &str) {
        if self.planned_users.contains(&user.line) {
            plan.add_membership(row_ref, &user.user_key(), group_key);
        } else {
            plan.reject(row_ref, "its user was not imported");
        }
    }
}

/// Adds a group with its members, including the members of nested groups and the users whose primary group it is.
fn add_group(plan: &mut ImportPlan, (position, name): RowRef<'_>, entry: &LdifEntry, members: &MemberIndex<'_>) {
    let key = format!("group:name:{}", name.to_lowercase());
    let group = ImportedGroup {
        name: name.to_owned(),
        description: entry.first_value(&["description"]).to_owned(),
        ..ImportedGroup::default()
    };
    if plan.contains(&key) {
        return plan.reject((position, entry.first_value(&["dn"])), format!("an earlier group is also named {name}"));
    }
    plan.add_record((position, name), key.clone(), ImportRecordKind::Group(group));
    let mut pending = vec![entry];
    let mut visited = BTreeSet::from([entry.line]);
    while let Some(current) = pending.pop() {
        for user in members.by_gid.get(current.first_value(&["gidnumber"]).trim()).into_iter().flatten() {
            members.add_membership(plan, (position, &format!("{name}: {}", user.user_name())), user, &key);
        }
        for member in
            MEMBER_ATTRIBUTES.iter().flat_map(|name| current.all_values(name)).filter(|member| !member.is_empty())
        {
            let row_ref = (position, &*format!("{name}: {member}"));
            match members.by_name.get(&normalise_dn(member)) {
                Some(member_entry) if member_entry.is_user() => {
                    members.add_membership(plan, row_ref, member_entry, &key);
                }
                Some(member_entry) => pending.extend(visited.insert(member_entry.line).then_some(member_entry)),
                None => plan.reject(row_ref, "this member is not in the file"),
            }
        }
    }
}

/// Adds the users and groups of a file, and reports everything else.
///
/// # Errors
/// When the file shows that it is incomplete.
pub(super) fn add_to_plan(plan: &mut ImportPlan, text: &str) -> Result<(), LdifError> {
    let mut entries = entry::parse(text)?;
    let mut dns = BTreeSet::new();
    for entry in entries.iter_mut().filter(|entry| entry.has("dn")) {
        if !dns.insert(normalise_dn(entry.first_value(&["dn"]))) {
            entry.error = entry.error.or(Some("an earlier entry has the same DN"));
        }
    }
    if !text.trim_end_matches(' ').ends_with('\n') {
        let reason = "has no line end, so the file may be truncated: check its last entry";
        plan.report_row(RowVerdict::Urgent, ("the last line", ""), reason);
    }
    let mut members = MemberIndex::default();
    for entry in &entries {
        members.by_name.entry(normalise_dn(entry.first_value(&["dn"]))).or_insert(entry);
        // `memberUid` refers to users by user name.
        members.by_name.entry(normalise_dn(entry.user_name())).or_insert(entry);
        let gid = entry.first_value(&["gidnumber"]).trim();
        if entry.is_user() && !gid.is_empty() {
            members.by_gid.entry(gid).or_default().push(entry);
        }
    }
    let mut unused = UnusedAttributes::default();
    let mut containers = 0;
    let mut groups = Vec::new();
    for entry in &entries {
        let position = format!("line {}", entry.line);
        let dn = entry.first_value(&["dn"]);
        match entry.error {
            Some(reason) => plan.reject((&position, dn), reason),
            None if entry.is_user() && entry.user_name().is_empty() => {
                plan.reject((&position, dn), "it has neither uid nor sAMAccountName");
            }
            None if entry.is_user() => {
                let is_new = !plan.contains(&entry.user_key());
                add_user(plan, (&position, entry.user_name()), entry);
                members.planned_users.extend((is_new && plan.contains(&entry.user_key())).then_some(entry.line));
                unused.add(entry, &USER_ATTRIBUTES);
            }
            None if entry.is_group() => {
                groups.push((position, entry));
                unused.add(entry, &GROUP_ATTRIBUTES);
            }
            None if entry.has("ref") => {
                let reason = "it refers to another directory, whose entries are not in the file";
                plan.report_row(RowVerdict::LeftBehind, (&position, entry.first_value(&["ref"])), reason);
            }
            None if entry.has_object_class(&CONTAINER_CLASSES) => containers += 1,
            None if (entry.has("uid") || entry.has("sn")) && !entry.has_object_class(&["computer"]) => {
                plan.reject((&position, dn), "it may be a user, but has neither a user's class nor both uid and sn");
            }
            None => plan.report_row(RowVerdict::LeftBehind, (&position, dn), "it is neither a user nor a group"),
        }
    }
    for (position, entry) in groups {
        add_group(plan, (&position, entry.first_value(&["cn"])), entry, &members);
    }
    plan.skip_rows("entries", containers, "containers, such as organisational units");
    for group in entries.iter().filter(|entry| !entry.is_user() && entry.is_group()) {
        members.by_gid.remove(group.first_value(&["gidnumber"]).trim());
    }
    for (gid, users) in members.by_gid {
        plan.skip_rows(&format!("gidNumber {gid}"), users.len(), "this primary group is not in the file");
    }
    unused.report(plan);
    Ok(())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::import::ImportReport;

    #[test]
    fn locks_and_end_times_are_read_or_rejected() {
        for (lines, expected) in [
            ("nsAccountLock: TRUE ", Some((true, None))),
            ("nsAccountLock: maybe", None),
            ("userAccountControl: 514 ", Some((true, None))),
            ("userAccountControl: disabled", None),
            ("userPassword: {CRYPT}!$6$x", Some((true, None))),
            ("userPassword: !{SSHA}x", Some((true, None))),
            ("userPassword: *LK*$6$x", Some((true, None))),
            ("userPassword: {crypt}*LK*", Some((true, None))),
            ("userPassword: !!$6$x", Some((true, None))),
            ("userPassword: !abcdefghij./1", Some((true, None))),
            ("userPassword: !plain\nshadowExpire: -1", Some((false, None))),
            ("nsRoleDN: cn=nsManagedDisabledRole,dc=lab", Some((true, None))),
            ("accountExpires: 140000000000000000\nshadowExpire: 100 ", Some((false, Some(100 * DAY_MS)))),
        ] {
            assert_eq!(
                parse_status(&entry::parse(&format!("dn: uid=kai\n{lines}")).unwrap()[0]).ok(),
                expected,
                "{lines}"
            );
        }
        assert!(entry::parse("dn: uid=kai\nuserPassword s3cret: x").unwrap()[0].error.is_some());
    }

    proptest! {
        #[test]
        fn unknown_attribute_is_reported_without_its_value(
            entry in prop::sample::select(&["uid: kai\nsn: Wood", "objectClass: posixGroup\ncn: lab"][..]),
            name in "new[A-Za-z-]{1,12}",
        ) {
            let mut plan = ImportPlan::default();
            add_to_plan(&mut plan, &format!("dn: cn=x\n{entry}\n{name}: s3cret\n")).unwrap();
            let dry_run = false;
            let report = ImportReport::render(&plan.report.sort_and_serialize(dry_run));
            prop_assert!(report.contains(&format!("attribute {},", name.to_lowercase())) && !report.contains("s3cret"), "{}", report);
        }
    }
}
