//! Reports on who has access to what and why, on the effect of a change, on usage and on security weaknesses.
//!
//! Each report is a [`ReportTable`] that is filled in short steps, each in its own view, so that a report over 10⁵
//! users does not delay token requests. A table states whether it is complete.

mod access;
mod access_filter;
mod candidates;
mod dry_run;
mod duplicate_identifiers;
mod parameters;
mod past_access;
mod review_items;
mod role_assignments;
mod role_holders;
mod scim_rejected_users;
mod security_findings;
mod source_only_users;
mod table;
mod usage;

#[cfg(test)]
mod tests;

use raft_store_core::View;
use woad_identity::access::Permission;
use woad_identity::listing::RealmLists;
use woad_identity::{Caller, RealmId};

pub use dry_run::{PolicySimulation, simulate_scope_policy};
pub use parameters::ReportParameters;
pub use role_holders::HolderCandidates;
pub use security_findings::WEAKNESSES;
pub use table::{ReportTable, RunningReport};

use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// The name of each report, with its parameters other than `after`.
pub const REPORTS: [(&str, &[&str]); 11] = [
    ("access", &["user", "group", "application", "role", "scope", "at_ms"]),
    ("assignments", &["application", "role"]),
    ("usage", &["days"]),
    ("tokens", &["days"]),
    ("unused-accounts", &["days"]),
    ("unused-clients", &["days"]),
    ("weak", &[]),
    ("review", &["review"]),
    ("refused-people", &["receiver"]),
    ("stranded", &["group"]),
    ("duplicate-identifiers", &[]),
];

/// Starts the report with this name.
pub fn start(
    view: &View<'_>,
    realm: &RealmId,
    name: &str,
    parameters: &ReportParameters,
    caller: &Caller,
) -> AuthorizationResult<RunningReport> {
    start_with_lists(view, realm, name, parameters, None, caller)
}

/// Returns whether [`start_with_lists`] makes this report faster.
#[must_use]
pub fn uses_lists(name: &str, parameters: &ReportParameters) -> bool {
    match name {
        "access" => parameters.get("user").is_some() && parameters.get("at_ms").is_none(),
        _ => matches!(name, "unused-accounts" | "unused-clients" | "weak"),
    }
}

/// Like [`start`], but skips the users and clients that the realm's in-memory lists rule out.
pub fn start_with_lists(
    view: &View<'_>,
    realm: &RealmId,
    name: &str,
    parameters: &ReportParameters,
    lists: Option<&RealmLists>,
    caller: &Caller,
) -> AuthorizationResult<RunningReport> {
    let (name, parameter_names) = REPORTS
        .into_iter()
        .find(|(report_name, _)| *report_name == name)
        .ok_or_else(|| AuthorizationError::ReportNotFound(find::truncate_for_error(name)))?;
    // Group managers can see the access review of their group.
    let permission = match name {
        "review" => Permission::ReadGroups,
        "access" if parameters.get("at_ms").is_some() => Permission::ReadAudit,
        _ => Permission::ReadRealm,
    };
    find::authorize(view, realm, caller, permission)?;
    parameters.reject_unknown(parameter_names)?;
    let (columns, step) = match name {
        "access" => access::start(view, realm, parameters, lists)?,
        "assignments" => role_assignments::start(view, realm, parameters)?,
        "usage" => usage::start_daily_usage(view, parameters)?,
        "tokens" => usage::start_tokens(view, parameters)?,
        "unused-accounts" => usage::start_unused_accounts(view, parameters, lists)?,
        "unused-clients" => usage::start_unused_clients(view, realm, parameters, lists)?,
        "review" => review_items::start(view, realm, parameters, caller)?,
        "refused-people" => scim_rejected_users::start(view, realm, parameters)?,
        "stranded" => source_only_users::start(view, realm, parameters)?,
        "duplicate-identifiers" => duplicate_identifiers::start(),
        _ => security_findings::start(view, realm, lists)?,
    };
    Ok(RunningReport::new(realm, caller, permission, columns, step, parameters.get("after")))
}
