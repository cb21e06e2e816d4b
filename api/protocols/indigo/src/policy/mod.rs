//! Scope policies, which determine the scopes that users get, and token exchange policies, which determine the clients
//! that may exchange tokens.

mod exchange;
mod scope;

#[cfg(test)]
mod tests;

use woad_http::IamError;

use crate::operation::Operations;

pub(crate) fn operations(all: Operations) -> Operations {
    exchange::operations(scope::operations(all))
}

/// Prefixes the error for an unparsable policy body with INDIGO IAM's message.
fn unreadable(words: &str, error: IamError) -> IamError {
    match error {
        IamError::Said(status, fault) => {
            let text = format!("{words}: could not parse the policy JSON representation: {fault}");
            IamError::Said(status, text)
        }
        other => other,
    }
}
