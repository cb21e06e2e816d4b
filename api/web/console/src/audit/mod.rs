//! `/history`: the organisation's audit log, showing what happened, who did it, when and from where.

mod export;
mod filter;
mod formatter;
mod messages;
mod recent;
mod rejections;
mod row;
mod scan;
mod show;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) use recent::recent_changes;
pub(crate) use row::AuditEventRow;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![Route::get("/history", show::show)]
}
