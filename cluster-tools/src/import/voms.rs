//! Imports the database of VOMS Admin, with the same mapping as INDIGO IAM's importer: a role becomes an optional
//! subgroup of the group in which it is held.

use std::collections::{BTreeMap, BTreeSet};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::import::{FormerApplication, FormerPerson, Thing};
use woad_admin_api::rules::SetRules;
use woad_admin_api::user::Certificate;

use super::dump::{Dump, DumpArgs, Index, Row, Schema};
use super::plan::typed;
use super::{Plan, Verdict};
use crate::failure::Failure;

#[derive(Args)]
pub(crate) struct VomsArgs {
    #[command(flatten)]
    dump: DumpArgs,
    /// Generic attribute that holds the user names, such as nickname. Without this option, or for users without the
    /// attribute, the user name is voms.ID.
    #[arg(long, value_name = "NAME")]
    user_name_attribute: Option<String>,
}

/// Tables that are imported, or that are needed to interpret others.
const READ: &str = "usr certificate ca groups roles m attributes usr_attrs group_attrs role_attrs aup aup_version aup_acc_record admins acl2 \
    acl2_permissions req requester_info vo_membership_req group_membership_req role_membership_req certificate_request membership_rem_req version";
/// The bit mask of all ACL permissions.
const ALL_RIGHTS: u64 = 16_383;
/// The DN prefix of the built-in administrators, which are not users.
const SYSTEM: &str = "/O=VOMS/O=System/";

const SCHEMA: Schema = Schema {
    product: "VOMS Admin",
    needed: &[
        ("usr", &["userid", "suspended", "end_time"]),
        ("certificate", &["usr_id", "subject_string", "ca_id", "suspended"]),
        ("ca", &["cid", "subject_string"]),
        ("groups", &["gid", "dn"]),
        ("m", &["userid", "gid", "rid"]),
    ],
    sieve: |table, _| READ.split(' ').any(|name| name == table.name()),
    has_timestamps: |_| false,
};

/// The dump, with indexes of the tables that others refer to.
struct Vo<'a> {
    dump: &'a Dump,
    name: &'a str,
    people: Index<'a>,
    authorities: Index<'a>,
    groups: Index<'a>,
    roles: Index<'a>,
    attributes: Index<'a>,
    /// Certificates by their subject.
    certificates: Index<'a>,
}

/// Returns the plan key of a group, which is based on its FQAN.
fn group_key(fqan: &str) -> String {
    format!("group:voms:{fqan}")
}

impl<'a> Vo<'a> {
    fn person_key(&self, number: &str) -> String {
        format!("person:voms:{}:{number}", self.name)
    }

    fn called(&self, number: &str) -> String {
        self.people
            .one(number)
            .map_or_else(|| number.to_owned(), |row| format!("{} {} ({number})", row.text("name"), row.text("surname")))
    }

    fn issuer(&self, number: &str) -> &'a str {
        self.authorities.one(number).map_or("", |row| row.text("subject_string"))
    }

    fn certificate(&self, row: Row<'_>) -> Certificate {
        Certificate {
            subject: row.text("subject_string").to_owned(),
            issuer: self.issuer(row.text("ca_id")).to_owned(),
            ..Certificate::default()
        }
    }

    /// Returns the row ID of the user who has this certificate, if there is exactly one.
    fn holder(&self, subject: &str, issuer: &str) -> Option<&'a str> {
        let all = self
            .certificates
            .all(subject)
            .iter()
            .filter(|row| self.issuer(row.text("ca_id")) == issuer && !row.is("suspended"));
        let mut holders: BTreeSet<&str> = all.map(|row| row.text("usr_id")).collect();
        holders.pop_first().filter(|_| holders.is_empty())
    }

    /// Returns the FQAN of a group, or of a role in it. Returns `None` if the dump lacks the group or the role.
    fn fqan(&self, group: &str, role: &str) -> Option<String> {
        let group = self.groups.one(group)?.text("dn");
        Some(if role.is_empty() {
            group.to_owned()
        } else {
            format!("{group}/Role={}", self.roles.one(role)?.text("role"))
        })
    }

    fn attribute_name(&self, row: Row<'_>) -> &'a str {
        self.attributes.one(row.text("a_id")).map_or("", |one| one.text("a_name"))
    }

    fn attributes(&self, rows: impl IntoIterator<Item = Row<'a>>) -> Vec<Value> {
        rows.into_iter().map(|row| json!({ "name": self.attribute_name(row), "value": row.text("a_value") })).collect()
    }
}

fn groups(plan: &mut Plan, vo: &Vo<'_>) {
    let (of_groups, of_roles) = (vo.dump.by("group_attrs", "g_id"), vo.dump.by("role_attrs", "g_id"));
    let plain = vo.dump.rows("groups").map(|row| (row.text("gid"), ""));
    let held: BTreeSet<_> =
        vo.dump.rows("m").map(|row| (row.text("gid"), row.text("rid"))).filter(|(_, role)| !role.is_empty()).collect();
    for (number, role) in plain.chain(held.iter().copied()) {
        let Some((fqan, row)) = vo.fqan(number, role).zip(vo.groups.one(number)) else { continue };
        // Derive the parent from the name, because the root group is stored as its own parent.
        let (above, leaf) = fqan.rsplit_once('/').unwrap_or_default();
        let (name, named) = (leaf.strip_prefix("Role=").unwrap_or(leaf), (&*row.place("gid"), fqan.as_str()));
        let own = if role.is_empty() { &of_groups } else { &of_roles };
        let attributes = vo.attributes(own.all(number).iter().copied().filter(|row| row.text("r_id") == role));
        if !attributes.is_empty() {
            let why = if role.is_empty() {
                "its generic attributes are copied to the current members, and do not follow later membership changes"
            } else {
                "its generic attributes stay on its group, and appear in no attribute certificate"
            };
            plan.say(Verdict::Altered, named, why);
        }
        let group = json!({
            "parent": (!above.is_empty()).then(|| group_key(above)), "name": name, "attributes": attributes,
            "description": role.is_empty().then(|| row.text("description")),
            "labels": (!role.is_empty()).then(|| json!([{ "name": "voms.role" }, { "name": "wlcg.optional-group" }])),
        });
        // Merging a role and a group with the same name would give the members of each the access of the other.
        if !role.is_empty() && plan.has(&group_key(&format!("{above}/{name}"))) {
            plan.refuse(named, "a sibling group has the same name as this role");
            continue;
        }
        match typed(group) {
            Ok(group) => plan.add_below(fqan.matches('/').count(), named, group_key(&fqan), Thing::Group(group)),
            Err(why) => plan.refuse(named, why),
        }
    }
    let unheld = vo.dump.rows("role_attrs").filter(|row| !held.contains(&(row.text("g_id"), row.text("r_id"))));
    plan.leave("role_attrs", unheld.count(), "no user holds these roles");
    let mut memberships: Vec<_> = vo.dump.rows("m").collect();
    memberships.sort_by_key(|row| row.number("userid"));
    for row in memberships {
        let fqan = vo.fqan(row.text("gid"), row.text("rid")).unwrap_or_default();
        let what = format!("{}: {fqan}", vo.called(row.text("userid")));
        plan.membership((&row.place("mapping_id"), &what), &vo.person_key(row.text("userid")), &group_key(&fqan));
    }
}

/// Adds the acceptable use policy (AUP). Returns the row ID of its active version.
fn rules<'a>(plan: &mut Plan, vo: &Vo<'a>) -> Option<&'a str> {
    let version = vo.dump.rows("aup_version").find(|row| row.is("active"))?;
    let days = vo
        .dump
        .by("aup", "id")
        .one(version.text("aup_id"))
        .and_then(|aup| u32::try_from(aup.number("reacceptanceperiod")?).ok());
    let (url, text) = (version.text("url").to_owned(), version.text("text").to_owned());
    let rules = SetRules { url: Some(url), text: Some(text), validity_days: days, ..SetRules::default() };
    let thing = Thing::Rules { rules, since_ms: version.time("lastforcedreacceptancetime") };
    plan.add((&version.place("id"), "the acceptable use policy"), format!("rules:voms:{}", vo.name), thing);
    Some(version.text("id"))
}

fn people(plan: &mut Plan, vo: &Vo<'_>, args: &VomsArgs, labelled: &BTreeMap<(String, String), String>) {
    let version = rules(plan, vo);
    let (signatures, certificates) = (vo.dump.by("aup_acc_record", "usr_id"), vo.dump.by("certificate", "usr_id"));
    let (attributes, label) = (vo.dump.by("usr_attrs", "u_id"), format!("voms.{}.id", vo.name));
    let (memberships, of_groups) = (vo.dump.by("m", "userid"), vo.dump.by("group_attrs", "g_id"));
    for row in vo.dump.rows("usr") {
        let (number, own) = (row.text("userid"), attributes.all(row.text("userid")));
        let chosen = own.iter().find(|one| Some(vo.attribute_name(**one)) == args.user_name_attribute.as_deref());
        let chosen = chosen.map(|one| one.text("a_value")).filter(|name| !name.is_empty());
        // Attribute certificates contain only the user's own attributes, each name once.
        let (groups, mut names) = (memberships.texts(number, "gid"), BTreeSet::new());
        let all = own.iter().chain(groups.iter().flat_map(|group| of_groups.all(group))).copied();
        let attributes = vo.attributes(all.filter(|one| names.insert(one.text("a_id"))));
        let mut labels = vec![json!({ "name": label, "value": number })];
        for (prefix, name, column) in
            [("hr.cern", "cern_person_id", "orgdb_id"), ("", "voms.suspension", "suspension_reason_code")]
        {
            labels.extend(
                (!row.text(column).is_empty())
                    .then(|| json!({ "prefix": prefix, "name": name, "value": row.text(column) })),
            );
        }
        let (email, phone) = (row.text("email_address").trim(), row.text("phone_number"));
        let fields = json!({
            "user_name": chosen.map_or_else(|| format!("voms.{number}"), str::to_owned), "active": !row.is("suspended"),
            "name": { "given": row.text("name"), "family": row.text("surname") }, "affiliation": row.text("institution"),
            "emails": (!email.is_empty()).then(|| json!([{ "value": email, "kind": "work", "primary": true }])),
            "phones": [{ "value": phone }], "addresses": [{ "formatted": row.text("address") }], "attributes": attributes,
            "labels": labels, "end_time_ms": Some(row.time("end_time")).filter(|end| *end != 0),
        });
        let signed = signatures
            .all(number)
            .iter()
            .filter(|one| Some(one.text("aup_version_id")) == version && one.flag("valid") != Some(false));
        let theirs = certificates.all(number).iter().filter(|one| !one.is("suspended") || row.is("suspended"));
        let rest = FormerPerson {
            created_ms: row.time("creation_time"),
            signed_ms: signed.map(|one| one.time("last_acceptance_date")).max().unwrap_or_default(),
            same_as: labelled.get(&(label.clone(), number.to_owned())).cloned(),
            same_as_holder_of: theirs.map(|one| vo.certificate(*one)).collect(),
            ..FormerPerson::default()
        };
        plan.person((&row.place("userid"), &vo.called(number)), &vo.person_key(number), fields, rest);
    }
    let mut all: Vec<_> = vo.dump.rows("certificate").collect();
    all.sort_by_key(|row| row.number("usr_id"));
    for row in all {
        let (number, place) = (row.text("usr_id"), row.place("id"));
        let what = format!("{}: {}", vo.called(number), row.text("subject_string"));
        // VOMS Admin suspends a user's certificates together with the user, with the same reason code. These become
        // valid again when the user is resumed.
        let with_person = |person: Row<'_>| {
            person.is("suspended") && person.text("suspension_reason_code") == row.text("suspension_reason_code")
        };
        if row.is("suspended") && !vo.people.one(number).is_some_and(with_person) {
            plan.refuse((&place, &what), format!("it is suspended: {}", row.text("suspended_reason")));
        } else {
            plan.certificate((&place, &what), &vo.person_key(number), vo.certificate(row));
        }
    }
}

/// Adds administrators and group managers. Full permissions on the VO's root group make a realm administrator; full
/// permissions on another group make a manager of that group.
fn administrators(plan: &mut Plan, vo: &Vo<'_>) {
    let (lists, rights) = (vo.dump.by("acl2", "acl_id"), vo.dump.by("acl2_permissions", "admin_id"));
    let mut holders: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for row in vo.dump.rows("m") {
        holders
            .entry(vo.fqan(row.text("gid"), row.text("rid")).unwrap_or_default())
            .or_default()
            .push(row.text("userid"));
    }
    for admin in vo.dump.rows("admins").filter(|admin| !admin.text("dn").starts_with(SYSTEM)) {
        let (named, all) = ((&*admin.place("adminid"), admin.text("dn")), rights.all(admin.text("adminid")));
        let is_whole =
            |right: &&Row<'_>| right.number("permissions").is_some_and(|mask| mask & ALL_RIGHTS == ALL_RIGHTS);
        let whole = all.iter().filter(is_whole).filter_map(|right| lists.one(right.text("acl_id")));
        let whole = whole.filter(|list| list.text("role_id").is_empty() && !list.is("defaultacl"));
        let groups: BTreeSet<String> = whole.filter_map(|list| vo.fqan(list.text("group_id"), "")).collect();
        let people = holders
            .get(named.1)
            .cloned()
            .unwrap_or_else(|| vo.holder(named.1, vo.issuer(admin.text("ca"))).into_iter().collect());
        let is_root = groups.contains(&format!("/{}", vo.name));
        if !all.is_empty() && people.is_empty() {
            plan.refuse(named, "no member has this certificate or this role");
        } else if !is_root && all.iter().any(|right| !is_whole(&right)) {
            plan.refuse(named, "partial permissions on a group have no equivalent in Woad");
        }
        for person in people.into_iter().map(|number| vo.person_key(number)) {
            if is_root {
                plan.administrator(named, &person);
            } else {
                for group in &groups {
                    plan.manager(named, &person, &group_key(group));
                }
            }
        }
    }
}

fn requests(plan: &mut Plan, vo: &Vo<'_>) {
    let by_request = |table| vo.dump.by(table, "request_id");
    let (joins, groups, roles) =
        (by_request("vo_membership_req"), by_request("group_membership_req"), by_request("role_membership_req"));
    let requesters = vo.dump.by("requester_info", "id");
    let (decided, open): (Vec<_>, Vec<_>) =
        vo.dump.rows("req").partition(|row| ["APPROVED", "REJECTED"].contains(&row.text("status")));
    plan.leave("req", decided.len(), "these requests have already been decided");
    for row in open {
        let (id, who) = (row.text("request_id"), requesters.one(row.text("requester_info_id")));
        let text = |column| who.map_or("", |who| who.text(column));
        let (place, key) = (row.place("request_id"), format!("request:voms:{}:{id}", vo.name));
        let named = (place.as_str(), text("certificatesubject"));
        let of_role = roles.one(id).map(|one| format!("{}/Role={}", one.text("groupname"), one.text("rolename")));
        let group = groups.one(id).map(|one| one.text("groupname").to_owned()).or(of_role);
        if let Some((group, person)) = group.zip(vo.holder(named.1, text("certificateissuer"))) {
            plan.add(
                named,
                key,
                Thing::GroupRequest {
                    person: vo.person_key(person),
                    group: group_key(&group),
                    notes: row.text("user_message").to_owned(),
                },
            );
        } else if joins.one(id).is_some() && row.text("status") != "SUBMITTED" {
            let application = FormerApplication {
                user_name: format!("voms.applicant{id}"),
                given: text("name").to_owned(),
                family: text("surname").to_owned(),
                email: text("emailaddress").to_owned(),
                affiliation: text("institution").to_owned(),
                certificate: Some(Certificate {
                    subject: named.1.to_owned(),
                    issuer: text("certificateissuer").to_owned(),
                    ..Certificate::default()
                }),
                created_ms: row.time("creationdate"),
                ..FormerApplication::default()
            };
            plan.add(named, key, Thing::Application(Box::new(application)));
        } else {
            plan.refuse(named, "only confirmed registration requests, and members' requests for groups and roles, \
                are imported: it must be submitted again");
        }
    }
}

/// Reads the dump and builds the import plan. `labelled` maps label names and values to the IDs of the realm's users.
///
/// # Errors
/// When the dump can't be read, or is not from VOMS Admin.
pub(crate) fn plan(args: &VomsArgs, labelled: &BTreeMap<(String, String), String>) -> Result<Plan, Failure> {
    let dump = &args.dump.read(&SCHEMA)?;
    let root = dump.rows("groups").find_map(|row| row.text("dn").strip_prefix('/').filter(|name| !name.contains('/')));
    let name = root.filter(|_| dump.count("usr") != 0);
    let vo = Vo {
        dump,
        name: name.ok_or_else(|| {
            Failure::Stopped("the dump has no users or no groups: was it created with --no-data?".to_owned())
        })?,
        people: dump.by("usr", "userid"),
        authorities: dump.by("ca", "cid"),
        groups: dump.by("groups", "gid"),
        roles: dump.by("roles", "rid"),
        attributes: dump.by("attributes", "a_id"),
        certificates: dump.by("certificate", "subject_string"),
    };
    let mut plan = Plan::default();
    people(&mut plan, &vo, args, labelled);
    groups(&mut plan, &vo);
    administrators(&mut plan, &vo);
    requests(&mut plan, &vo);
    for (name, table) in dump.tables.iter().filter(|(name, _)| !READ.split(' ').any(|read| read == *name)) {
        let why = match name.as_str() {
            "audit_event" | "audit_event_data" => "keep the dump for as long as you must retain these audit events",
            "managers" | "managers_groups" => "these addresses received email about a group; in Woad, the group's managers do",
            _ => "the old server's own bookkeeping",
        };
        plan.leave(name, table.count, why);
    }
    Ok(plan)
}
