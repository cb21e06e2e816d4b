//! Imports users with their certificates, and the acceptable use policy (AUP) that they have signed.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;
use woad_admin_api::aup::SetAupRequest;
use woad_admin_api::import::{ImportRecordKind, ImportedUser};

use super::{ImportVomsArgs, VomsDatabase};
use crate::error::CliError;
use crate::import::dump::DumpRow;
use crate::import::{ImportPlan, RowVerdict};
use crate::input;
use crate::units::pluralise;

/// Adds the acceptable use policy. Returns the row ID of its active version.
///
/// # Errors
/// When the file with its text cannot be read.
pub(super) fn add_aup<'a>(
    plan: &mut ImportPlan,
    vo: &VomsDatabase<'a>,
    args: &ImportVomsArgs,
) -> Result<Option<&'a str>, CliError> {
    let file_text = args.aup_text_file.as_deref().map(input::read_text).transpose()?;
    let is_replaced = file_text.is_some() || args.aup_url.is_some();
    let Some(version) = vo.dump.rows("aup_version").find(|row| row.is_true("active")) else {
        return if is_replaced {
            Err(CliError::Usage("the dump has no acceptable use policy to replace".to_owned()))
        } else {
            Ok(None)
        };
    };
    let row_ref = (&*version.location("id"), "the acceptable use policy");
    if !is_replaced && version.text("url").starts_with("file:") {
        let reason = format!(
            "it is in {} on the old server: pass --aup-text-file or --aup-url in the first real run, or all users must \
             sign it again",
            version.text("url")
        );
        plan.reject(row_ref, reason);
        return Ok(Some(version.text("id")));
    }
    let days = vo
        .dump
        .index_by("aup", "id")
        .find_first(version.text("aup_id"))
        .and_then(|aup| u32::try_from(aup.number("reacceptanceperiod")?).ok());
    let (url, text) = if is_replaced {
        (args.aup_url.clone().unwrap_or_default(), file_text.map_or_default(|text| text.replace("\r\n", "\n")))
    } else {
        (version.text("url").to_owned(), version.text("text").to_owned())
    };
    let aup_body = SetAupRequest { url: Some(url), text: Some(text), validity_days: days, ..SetAupRequest::default() };
    let data = ImportRecordKind::Aup { rules: aup_body, since_ms: version.timestamp_ms("lastforcedreacceptancetime") };
    plan.add_record(row_ref, format!("rules:voms:{}", vo.name), data);
    Ok(Some(version.text("id")))
}

/// Returns whether a user is past their end time without being suspended. VOMS Admin has a grace period, and two
/// settings, under which such users keep their access.
fn is_expired_but_active(row: DumpRow<'_>, now_ms: u64) -> bool {
    !row.is_true("suspended") && (1..=now_ms).contains(&row.timestamp_ms("end_time"))
}

fn report_expired_users(plan: &mut ImportPlan, vo: &VomsDatabase<'_>, args: &ImportVomsArgs) {
    let count = vo.dump.rows("usr").filter(|row| is_expired_but_active(*row, vo.now_ms)).count();
    let (verdict, reason) = if args.drop_past_end_times {
        (
            RowVerdict::Altered,
            "without the end time, which has passed, unless an earlier run imported it: woadctl user set-end-time removes that",
        )
    } else {
        (
            RowVerdict::Urgent,
            "past the end time but not suspended, so Woad issues no attribute certificates. If it should, \
             pass --drop-past-end-times in the first real run",
        )
    };
    if count != 0 {
        plan.report_row(verdict, ("usr", &pluralise(count, "user")), reason);
    }
}

/// Adds the users. `version` is the row ID of the AUP's active version.
pub(super) fn add_users(
    plan: &mut ImportPlan,
    vo: &VomsDatabase<'_>,
    args: &ImportVomsArgs,
    users_by_label: &BTreeMap<(String, String), String>,
    version: Option<&str>,
) {
    report_expired_users(plan, vo, args);
    let signatures = vo.dump.index_by("aup_acc_record", "usr_id");
    let certificates = vo.dump.index_by("certificate", "usr_id");
    let attributes = vo.dump.index_by("usr_attrs", "u_id");
    let label = format!("voms.{}.id", vo.name);
    let memberships = vo.dump.index_by("m", "userid");
    let group_attributes = vo.dump.index_by("group_attrs", "g_id");
    for row in vo.dump.rows("usr") {
        let row_id = row.text("userid");
        let own_attributes = attributes.find_all(row.text("userid"));
        let preferred_name =
            own_attributes.iter().find(|entry| Some(vo.attribute_name(**entry)) == args.user_name_attribute.as_deref());
        let preferred_name = preferred_name.map(|entry| entry.text("a_value")).filter(|name| !name.is_empty());
        // Attribute certificates contain only the user's own attributes, each name once.
        let groups = memberships.column_values(row_id, "gid");
        let mut names = BTreeSet::new();
        let rows =
            own_attributes.iter().chain(groups.iter().flat_map(|group| group_attributes.find_all(group))).copied();
        let attributes = vo.map_attributes(rows.filter(|entry| names.insert(entry.text("a_id"))));
        let mut labels = vec![json!({ "name": label, "value": row_id })];
        for (prefix, name, column) in
            [("hr.cern", "cern_person_id", "orgdb_id"), ("", "voms.suspension", "suspension_reason_code")]
        {
            labels.extend(
                (!row.text(column).is_empty())
                    .then(|| json!({ "prefix": prefix, "name": name, "value": row.text(column) })),
            );
        }
        let email = row.text("email_address").trim();
        let phone = row.text("phone_number");
        let keeps_end_time = !(args.drop_past_end_times && is_expired_but_active(row, vo.now_ms));
        let fields = json!({
            "user_name": preferred_name.map_or_else(|| format!("voms.{row_id}"), str::to_owned), "active": !row.is_true("suspended"),
            "name": { "given": row.text("name"), "family": row.text("surname") }, "affiliation": row.text("institution"),
            "emails": (!email.is_empty()).then(|| json!([{ "value": email, "kind": "work", "primary": true }])),
            "phones": [{ "value": phone }], "addresses": [{ "formatted": row.text("address") }], "attributes": attributes,
            "labels": labels, "end_time_ms": Some(row.timestamp_ms("end_time")).filter(|end| *end != 0 && keeps_end_time),
        });
        let signed = signatures
            .find_all(row_id)
            .iter()
            .filter(|entry| Some(entry.text("aup_version_id")) == version && entry.flag("valid") != Some(false));
        let user_certificates = certificates
            .find_all(row_id)
            .iter()
            .filter(|entry| !entry.is_true("suspended") || row.is_true("suspended"));
        let extra = ImportedUser {
            created_ms: row.timestamp_ms("creation_time"),
            signed_ms: signed.map(|entry| entry.timestamp_ms("last_acceptance_date")).max().unwrap_or_default(),
            same_as: users_by_label.get(&(label.clone(), row_id.to_owned())).cloned(),
            same_as_holder_of: user_certificates.map(|entry| vo.map_certificate(*entry)).collect(),
            ..ImportedUser::default()
        };
        plan.add_user((&row.location("userid"), &vo.user_label(row_id)), &vo.user_key(row_id), fields, extra);
    }
    let mut rows: Vec<_> = vo.dump.rows("certificate").collect();
    rows.sort_by_key(|row| row.number("usr_id"));
    for row in rows {
        let row_id = row.text("usr_id");
        let location = row.location("id");
        let row_label = format!("{}: {}", vo.user_label(row_id), row.text("subject_string"));
        // VOMS Admin suspends a user's certificates together with the user, with the same reason code. These become
        // valid again when the user is resumed.
        let is_suspended_with_user = |user: DumpRow<'_>| {
            user.is_true("suspended") && user.text("suspension_reason_code") == row.text("suspension_reason_code")
        };
        if row.is_true("suspended") && !vo.users.find_first(row_id).is_some_and(is_suspended_with_user) {
            plan.reject(
                (&location, &row_label),
                format!("the certificate is suspended: {}", row.text("suspended_reason")),
            );
        } else {
            plan.add_certificate((&location, &row_label), &vo.user_key(row_id), vo.map_certificate(row));
        }
    }
}
