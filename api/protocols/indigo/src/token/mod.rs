//! Endpoints for the tokens that clients hold, one file per path. Token values are never returned.

mod access;
mod own_tokens;
mod refresh;
mod refresh_scan;
mod view;

#[cfg(test)]
mod format_test;

use woad_http::IamError;

use crate::operation::OperationTable;

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    [access::add_operations, refresh::add_operations, own_tokens::add_operations]
        .into_iter()
        .fold(table, |table, add| add(table))
}

fn token_not_found(id: &str) -> IamError {
    IamError::not_found(format!("The requested token with id {id} could not be found."))
}
