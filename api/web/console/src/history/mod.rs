//! `/history`: the organisation's audit log, showing what happened, who did it, when and from where.

mod file;
mod filter;
mod latest;
mod look;
mod sentences;
mod show;
mod words;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) use latest::latest;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![Route::get("/history", show::show)]
}
