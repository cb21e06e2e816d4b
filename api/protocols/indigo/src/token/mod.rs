//! Endpoints for the tokens that clients hold, one file per path. Token values are never returned.

mod access;
mod own;
mod refresh;
mod view;

#[cfg(test)]
mod shapes_test;

use woad_http::IamError;

use crate::operation::OperationTable;

pub(crate) fn operations(all: OperationTable) -> OperationTable {
    [access::operations, refresh::operations, own::operations].into_iter().fold(all, |all, more| more(all))
}

fn token_not_found(id: &str) -> IamError {
    IamError::not_found(format!("The requested token with id {id} could not be found."))
}
