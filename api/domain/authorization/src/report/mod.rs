//! Reports on who has access to what and why, on the effect of a change, on usage and on security weaknesses.
//!
//! Each report is a [`Table`] that is filled in short steps, each in its own view, so that a report over 10⁵ users does
//! not delay token requests. A table states whether it is complete.

mod access;
mod dry_run;
mod lists;
mod parameters;
mod past;
mod subject;
mod table;
mod usage;
mod weak;

#[cfg(test)]
mod tests;

use raft_store_core::View;
use woad_identity::access::Right;
use woad_identity::{Caller, RealmId};

pub use dry_run::{PolicyTrial, of_scope_policy};
pub use parameters::Parameters;
pub use table::{Report, Table};
pub use weak::WEAKNESSES;

use crate::find;
use crate::refused::{Done, Refused};

/// The name of each report, with its parameters other than `after`.
pub const REPORTS: [(&str, &[&str]); 10] = [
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
];

/// Starts the report with this name.
pub fn begin(view: &View<'_>, realm: &RealmId, name: &str, asked: &Parameters, caller: &Caller) -> Done<Report> {
    let (name, known) =
        REPORTS.into_iter().find(|(known, _)| *known == name).ok_or_else(|| Refused::NoReport(find::quoted(name)))?;
    // Group managers can see the access review of their group.
    let right = match name {
        "review" => Right::ReadGroups,
        "access" if asked.get("at_ms").is_some() => Right::ReadHistory,
        _ => Right::ReadRealm,
    };
    find::may(view, realm, caller, right)?;
    asked.are_among(known)?;
    let (columns, step) = match name {
        "access" => access::begin(view, realm, asked)?,
        "assignments" => lists::assignments(view, realm, asked)?,
        "usage" => usage::by_day(view, asked)?,
        "tokens" => usage::tokens(view, asked)?,
        "unused-accounts" => usage::unused_accounts(view, asked)?,
        "unused-clients" => usage::unused_clients(view, realm, asked)?,
        "review" => lists::review(view, realm, asked, caller)?,
        "refused-people" => lists::refused_people(view, realm, asked)?,
        "stranded" => lists::stranded(view, realm, asked)?,
        _ => weak::begin(realm),
    };
    Ok(Report::new((realm, caller, right), columns, step, asked.get("after")))
}
