//! Scope policies, which determine the scopes that users get, and token exchange policies, which determine the clients
//! that may exchange tokens.

mod exchange;
mod scope;

#[cfg(test)]
mod tests;

use woad_http::IamError;

use crate::operation::OperationTable;

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    exchange::add_operations(scope::add_operations(table))
}

/// Prefixes the error for an unparsable policy body with INDIGO IAM's message.
fn map_parse_error(prefix: &str, error: IamError) -> IamError {
    match error {
        IamError::Message(status, message) => {
            let text = format!("{prefix}: could not parse the policy JSON representation: {message}");
            IamError::Message(status, text)
        }
        other => other,
    }
}
