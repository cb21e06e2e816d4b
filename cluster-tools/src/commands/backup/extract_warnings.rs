//! The ways in which an extracted file may differ from what the operator expects.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::admin::{AdminClient, ApiCall};
use crate::error::CliError;
use crate::realm_export::extract::{ExtractSummary, ExtractTarget};
use crate::table::{array_field, format_cell};

/// The maximum number of users listed on one line, so that an emptied group does not bury the other warnings.
const MAX_NAMES: usize = 20;
const REAPPLIED_HEADING: &str =
    "these later revocations are applied to the file, unless --exclude-author names their author";
const NOT_REAPPLIED_HEADING: &str = "these later restrictions are not applied to the file. An import brings back the users, memberships \
    and managers that are missing, and does not change existing ones";

/// Collects the warnings about an extracted file, from the restored copy and its restore report.
pub(super) async fn collect_warnings(
    copy: &AdminClient,
    report: &Value,
    realm: &str,
    selection: ExtractTarget<'_>,
    file: &ExtractSummary,
) -> Result<Vec<String>, CliError> {
    let realm = realm.to_ascii_lowercase();
    let kind = if matches!(selection, ExtractTarget::Group(_)) { "group" } else { "user" };
    let omissions = report.get("extract_omissions").and_then(|realms| realms.get(&realm));
    let omitted: Vec<&str> = omissions
        .iter()
        .flat_map(|realm_omissions| array_field(realm_omissions, kind))
        .filter_map(Value::as_str)
        .collect();
    let mut warnings = Vec::new();
    if !omitted.is_empty() {
        warnings.push(format!("records of these kinds are in the realm but not in the file: {}", omitted.join(", ")));
    }
    for (reapplied, heading) in [(true, REAPPLIED_HEADING), (false, NOT_REAPPLIED_HEADING)] {
        let mut users: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for entry in array_field(report, "later_restrictions") {
            if format_cell(entry, "realm") == realm
                && is_reapplied(entry) == reapplied
                && affects_file(entry, selection, file)
                && let Some(name) = find_user_name(copy, &realm, &format_cell(entry, "user"), file).await?
            {
                users.entry(format_cell(entry, "change")).or_default().insert(name);
            }
        }
        let lines: Vec<String> = users.iter().map(|(change, names)| format_line(change, names)).collect();
        if !lines.is_empty() {
            warnings.push(format!("{heading}:\n{}", lines.join("\n")));
        }
    }
    Ok(warnings)
}

fn format_line(change: &str, names: &BTreeSet<String>) -> String {
    let listed_names: Vec<&str> = names.iter().take(MAX_NAMES).map(String::as_str).collect();
    let rest = match names.len() - listed_names.len() {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    format!("{:>8}  {change}; users: {}{rest}", names.len(), listed_names.join(", "))
}

fn is_reapplied(entry: &Value) -> bool {
    entry.get("repeated") == Some(&Value::Bool(true))
}

/// Returns whether a restriction concerns a record that is in the file, or would be if the restriction were not
/// reapplied.
fn affects_file(entry: &Value, selection: ExtractTarget<'_>, file: &ExtractSummary) -> bool {
    let user = format_cell(entry, "user");
    let is_written = file.user_names.contains_key(&user);
    match (selection, entry.get("group").and_then(Value::as_str)) {
        (ExtractTarget::Group(_), Some(group)) => file.group_ids.contains(group) && (is_written || is_reapplied(entry)),
        _ => is_written || (is_reapplied(entry) && file.omitted_user_ids.contains(&user)),
    }
}

/// Returns the name to list, marked if the user is not in the file. `None` for a user who was erased, or created after
/// the restore point.
async fn find_user_name(
    copy: &AdminClient,
    realm: &str,
    id: &str,
    file: &ExtractSummary,
) -> Result<Option<String>, CliError> {
    if let Some(name) = file.user_names.get(id) {
        return Ok(Some(name.clone()));
    }
    match copy.call(ApiCall::new(&woad_admin_api::user::SHOW, &[realm, id])).await {
        Ok(user) => Ok(Some(format!("{} (not in the file)", format_cell(&user, "user_name")))),
        Err(failure) if failure.is_kind("no-such-user") => Ok(None),
        Err(failure) => Err(failure),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_counts_all_users_and_names_the_first_twenty() {
        let format_suspended =
            |count: usize| format_line("suspended", &(0..count).map(|n| format!("u{n:03}")).collect());
        assert_eq!(format_suspended(2), "       2  suspended; users: u000, u001");
        assert!(format_suspended(20).ends_with("u018, u019"), "{}", format_suspended(20));
        assert!(
            format_suspended(200).starts_with("     200  ") && format_suspended(200).ends_with("u019 and 180 more"),
            "{}",
            format_suspended(200)
        );
    }
}
