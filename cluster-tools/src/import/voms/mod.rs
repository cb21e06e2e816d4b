//! Imports the database of VOMS Admin, with the same mapping as INDIGO IAM's importer: a role becomes an optional
//! subgroup of the group in which it is held.

mod inventory;
mod users;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::import::{ImportRecordKind, ImportedRegistration};
use woad_admin_api::user::Certificate;

use super::dump::{DatabaseDump, DumpArgs, DumpRow, RowIndex, SourceSchema};
use super::plan::parse_typed;
use super::{ImportPlan, RowVerdict};
use crate::error::CliError;

#[derive(Args)]
pub(crate) struct ImportVomsArgs {
    #[command(flatten)]
    dump: DumpArgs,
    /// Generic attribute that holds the user names, such as nickname. Without this option, or for users without the
    /// attribute, the user name is voms.ID.
    #[arg(long, value_name = "NAME")]
    user_name_attribute: Option<String>,
    /// File with the text of the AUP, such as the old server's vo-aup.txt. Users keep their signatures.
    #[arg(long, value_name = "FILE")]
    aup_text_file: Option<PathBuf>,
    /// URL at which the AUP is published, instead of the one in the dump. Users keep their signatures.
    #[arg(long, value_name = "URL")]
    aup_url: Option<String>,
    /// Import users who are past their end time, but not suspended, without an end time.
    #[arg(long)]
    drop_past_end_times: bool,
}

/// The bit mask of all ACL permissions.
const ALL_PERMISSIONS: u64 = 16_383;
/// The DN prefix of the built-in administrators, which are not users.
const SYSTEM_ADMIN_PREFIX: &str = "/O=VOMS/O=System/";

pub(super) const SCHEMA: SourceSchema = SourceSchema {
    product: "VOMS Admin",
    inventory: inventory::INVENTORY,
    required_tables: &[
        ("usr", &["userid", "suspended", "end_time"]),
        ("certificate", &["usr_id", "subject_string", "ca_id", "suspended"]),
        ("ca", &["cid", "subject_string"]),
        ("groups", &["gid", "dn"]),
        ("m", &["userid", "gid", "rid"]),
    ],
    should_keep_row: |_, _| true,
    has_timestamps: |_| false,
};

/// The dump, with indexes of the tables that others refer to.
struct VomsDatabase<'a> {
    dump: &'a DatabaseDump,
    name: &'a str,
    users: RowIndex<'a>,
    cas: RowIndex<'a>,
    groups: RowIndex<'a>,
    roles: RowIndex<'a>,
    attributes: RowIndex<'a>,
    /// Certificates by their subject.
    certificates: RowIndex<'a>,
    now_ms: u64,
}

/// Returns the plan key of a group, which is based on its FQAN.
fn group_key(fqan: &str) -> String {
    format!("group:voms:{fqan}")
}

impl<'a> VomsDatabase<'a> {
    fn user_key(&self, row_id: &str) -> String {
        format!("person:voms:{}:{row_id}", self.name)
    }

    fn user_label(&self, row_id: &str) -> String {
        self.users
            .find_first(row_id)
            .map_or_else(|| row_id.to_owned(), |row| format!("{} {} ({row_id})", row.text("name"), row.text("surname")))
    }

    fn issuer(&self, row_id: &str) -> &'a str {
        self.cas.find_first(row_id).map_or("", |row| row.text("subject_string"))
    }

    fn map_certificate(&self, row: DumpRow<'_>) -> Certificate {
        Certificate {
            subject: row.text("subject_string").to_owned(),
            issuer: self.issuer(row.text("ca_id")).to_owned(),
            ..Certificate::default()
        }
    }

    /// Returns the row ID of the user who has this certificate, if there is exactly one.
    fn find_holder(&self, subject: &str, issuer: &str) -> Option<&'a str> {
        let rows = self
            .certificates
            .find_all(subject)
            .iter()
            .filter(|row| self.issuer(row.text("ca_id")) == issuer && !row.is_true("suspended"));
        let mut holders: BTreeSet<&str> = rows.map(|row| row.text("usr_id")).collect();
        holders.pop_first().filter(|_| holders.is_empty())
    }

    /// Returns the FQAN of a group, or of a role in it. Returns `None` if the dump lacks the group or the role.
    fn fqan(&self, group: &str, role: &str) -> Option<String> {
        let group = self.groups.find_first(group)?.text("dn");
        Some(if role.is_empty() {
            group.to_owned()
        } else {
            format!("{group}/Role={}", self.roles.find_first(role)?.text("role"))
        })
    }

    fn attribute_name(&self, row: DumpRow<'_>) -> &'a str {
        self.attributes.find_first(row.text("a_id")).map_or("", |entry| entry.text("a_name"))
    }

    fn map_attributes(&self, rows: impl IntoIterator<Item = DumpRow<'a>>) -> Vec<Value> {
        rows.into_iter().map(|row| json!({ "name": self.attribute_name(row), "value": row.text("a_value") })).collect()
    }
}

fn add_groups(plan: &mut ImportPlan, vo: &VomsDatabase<'_>) {
    let group_attributes = vo.dump.index_by("group_attrs", "g_id");
    let role_attributes = vo.dump.index_by("role_attrs", "g_id");
    let plain_groups = vo.dump.rows("groups").map(|row| (row.text("gid"), ""));
    let held_roles: BTreeSet<_> =
        vo.dump.rows("m").map(|row| (row.text("gid"), row.text("rid"))).filter(|(_, role)| !role.is_empty()).collect();
    for (row_id, role) in plain_groups.chain(held_roles.iter().copied()) {
        let Some((fqan, row)) = vo.fqan(row_id, role).zip(vo.groups.find_first(row_id)) else { continue };
        // Derive the parent from the name, because the root group is stored as its own parent.
        let (parent_path, leaf) = fqan.rsplit_once('/').unwrap_or_default();
        let name = leaf.strip_prefix("Role=").unwrap_or(leaf);
        let row_ref = (&*row.location("gid"), fqan.as_str());
        let own_attributes = if role.is_empty() { &group_attributes } else { &role_attributes };
        let attributes =
            vo.map_attributes(own_attributes.find_all(row_id).iter().copied().filter(|row| row.text("r_id") == role));
        if !attributes.is_empty() {
            let reason = if role.is_empty() {
                "its generic attributes are copied to the current members, and do not follow later membership changes"
            } else {
                "its generic attributes stay on its group, and appear in no attribute certificate"
            };
            plan.report_row(RowVerdict::Altered, row_ref, reason);
        }
        let group = json!({
            "parent": (!parent_path.is_empty()).then(|| group_key(parent_path)), "name": name, "attributes": attributes,
            "description": role.is_empty().then(|| row.text("description")),
            "labels": (!role.is_empty()).then(|| json!([{ "name": "voms.role" }, { "name": "wlcg.optional-group" }])),
        });
        // Merging a role and a group with the same name would give the members of each the access of the other.
        if !role.is_empty() && plan.contains(&group_key(&format!("{parent_path}/{name}"))) {
            plan.reject(row_ref, "a sibling group has the same name as this role");
            continue;
        }
        match parse_typed(group) {
            Ok(group) => {
                plan.add_at_depth(fqan.matches('/').count(), row_ref, group_key(&fqan), ImportRecordKind::Group(group));
            }
            Err(reason) => plan.reject(row_ref, reason),
        }
    }
    for role in vo.dump.rows("roles").filter(|role| held_roles.iter().all(|(_, held)| *held != role.text("rid"))) {
        let reason = "no user holds this role, so no group is created for it";
        plan.report_row(RowVerdict::LeftBehind, (&role.location("rid"), role.text("role")), reason);
    }
    let unassigned =
        vo.dump.rows("role_attrs").filter(|row| !held_roles.contains(&(row.text("g_id"), row.text("r_id"))));
    plan.skip_rows("role_attrs", unassigned.count(), "no user holds these roles");
    let mut memberships: Vec<_> = vo.dump.rows("m").collect();
    memberships.sort_by_key(|row| row.number("userid"));
    for row in memberships {
        let fqan = vo.fqan(row.text("gid"), row.text("rid")).unwrap_or_default();
        let row_label = format!("{}: {fqan}", vo.user_label(row.text("userid")));
        plan.add_membership(
            (&row.location("mapping_id"), &row_label),
            &vo.user_key(row.text("userid")),
            &group_key(&fqan),
        );
    }
}

/// Adds administrators and group managers. Full permissions on the VO's root group make a realm administrator; full
/// permissions on another group make a manager of that group.
fn add_administrators(plan: &mut ImportPlan, vo: &VomsDatabase<'_>) {
    let acls = vo.dump.index_by("acl2", "acl_id");
    let permissions = vo.dump.index_by("acl2_permissions", "admin_id");
    let mut holders: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for row in vo.dump.rows("m") {
        holders
            .entry(vo.fqan(row.text("gid"), row.text("rid")).unwrap_or_default())
            .or_default()
            .push(row.text("userid"));
    }
    for admin in vo.dump.rows("admins").filter(|admin| !admin.text("dn").starts_with(SYSTEM_ADMIN_PREFIX)) {
        let row_ref = (&*admin.location("adminid"), admin.text("dn"));
        let rows = permissions.find_all(admin.text("adminid"));
        let is_full = |permission: &&DumpRow<'_>| {
            permission.number("permissions").is_some_and(|mask| mask & ALL_PERMISSIONS == ALL_PERMISSIONS)
        };
        let full_access =
            rows.iter().filter(is_full).filter_map(|permission| acls.find_first(permission.text("acl_id")));
        let full_access = full_access.filter(|list| list.text("role_id").is_empty() && !list.is_true("defaultacl"));
        let groups: BTreeSet<String> = full_access.filter_map(|list| vo.fqan(list.text("group_id"), "")).collect();
        let users = holders
            .get(row_ref.1)
            .cloned()
            .unwrap_or_else(|| vo.find_holder(row_ref.1, vo.issuer(admin.text("ca"))).into_iter().collect());
        let is_root = groups.contains(&format!("/{}", vo.name));
        if !rows.is_empty() && users.is_empty() {
            let is_fqan = row_ref.1.split('/').nth(1) == Some(vo.name);
            plan.reject(row_ref, if is_fqan { "no user has this FQAN" } else { "no user has this certificate" });
        } else if !is_root && rows.iter().any(|permission| !is_full(&permission)) {
            plan.reject(row_ref, "partial permissions on a group have no equivalent in Woad");
        }
        for user in users.into_iter().map(|row_id| vo.user_key(row_id)) {
            if is_root {
                plan.add_administrator(row_ref, &user);
            } else {
                for group in &groups {
                    plan.add_manager(row_ref, &user, &group_key(group));
                }
            }
        }
    }
}

fn add_requests(plan: &mut ImportPlan, vo: &VomsDatabase<'_>) {
    let index_by_request = |table| vo.dump.index_by(table, "request_id");
    let membership_requests = index_by_request("vo_membership_req");
    let groups = index_by_request("group_membership_req");
    let roles = index_by_request("role_membership_req");
    let requesters = vo.dump.index_by("requester_info", "id");
    let (decided, pending): (Vec<_>, Vec<_>) =
        vo.dump.rows("req").partition(|row| ["APPROVED", "REJECTED"].contains(&row.text("status")));
    plan.skip_rows("req", decided.len(), "these requests have already been decided");
    for row in pending {
        let id = row.text("request_id");
        let requester = requesters.find_first(row.text("requester_info_id"));
        let requester_text = |column| requester.map_or("", |requester| requester.text(column));
        let location = row.location("request_id");
        let key = format!("request:voms:{}:{id}", vo.name);
        let row_ref = (location.as_str(), requester_text("certificatesubject"));
        let role_fqan =
            roles.find_first(id).map(|entry| format!("{}/Role={}", entry.text("groupname"), entry.text("rolename")));
        let group = groups.find_first(id).map(|entry| entry.text("groupname").to_owned()).or(role_fqan);
        if let Some((group, user)) = group.zip(vo.find_holder(row_ref.1, requester_text("certificateissuer"))) {
            plan.add_record(
                row_ref,
                key,
                ImportRecordKind::GroupRequest {
                    user: vo.user_key(user),
                    group: group_key(&group),
                    notes: row.text("user_message").to_owned(),
                },
            );
        } else if membership_requests.find_first(id).is_some() && row.text("status") != "SUBMITTED" {
            let registration = ImportedRegistration {
                user_name: format!("voms.applicant{id}"),
                given: requester_text("name").to_owned(),
                family: requester_text("surname").to_owned(),
                email: requester_text("emailaddress").to_owned(),
                affiliation: requester_text("institution").to_owned(),
                certificate: Some(Certificate {
                    subject: row_ref.1.to_owned(),
                    issuer: requester_text("certificateissuer").to_owned(),
                    ..Certificate::default()
                }),
                created_ms: row.timestamp_ms("creationdate"),
                ..ImportedRegistration::default()
            };
            plan.add_record(row_ref, key, ImportRecordKind::Application(Box::new(registration)));
        } else {
            plan.reject(
                row_ref,
                "only confirmed registration requests, and members' requests for groups and roles, \
                are imported: this request must be submitted again",
            );
        }
    }
}

/// Reads the dump and builds the import plan. `users_by_label` maps label names and values to the IDs of the realm's
/// users.
///
/// # Errors
/// When the dump cannot be read, or is not from VOMS Admin.
pub(crate) fn build_plan(
    args: &ImportVomsArgs,
    users_by_label: &BTreeMap<(String, String), String>,
    now_ms: u64,
) -> Result<ImportPlan, CliError> {
    let dump = &args.dump.read(&SCHEMA)?;
    let root = dump.rows("groups").find_map(|row| row.text("dn").strip_prefix('/').filter(|name| !name.contains('/')));
    let name = root.filter(|_| dump.count_rows("usr") != 0);
    let vo = VomsDatabase {
        dump,
        name: name.ok_or_else(|| {
            let missing = if root.is_some() { "users" } else { "root group" };
            CliError::Aborted(format!("the dump has no {missing}: was it created with --no-data?"))
        })?,
        users: dump.index_by("usr", "userid"),
        cas: dump.index_by("ca", "cid"),
        groups: dump.index_by("groups", "gid"),
        roles: dump.index_by("roles", "rid"),
        attributes: dump.index_by("attributes", "a_id"),
        certificates: dump.index_by("certificate", "subject_string"),
        now_ms,
    };
    let mut plan = ImportPlan::default();
    let aup_version = users::add_aup(&mut plan, &vo, args)?;
    users::add_users(&mut plan, &vo, args, users_by_label, aup_version);
    add_groups(&mut plan, &vo);
    add_administrators(&mut plan, &vo);
    add_requests(&mut plan, &vo);
    SCHEMA.inventory.report_omissions(&mut plan, dump);
    Ok(plan)
}
