//! Policies: which scopes people get, and which clients may exchange tokens.

mod exchange;
mod scope;

#[cfg(test)]
mod tests;

use woad_http::IamError;

use crate::operation::Operations;

pub(crate) fn operations(all: Operations) -> Operations {
    exchange::operations(scope::operations(all))
}

/// The error of a body that is no policy, with INDIGO IAM's words first.
fn unreadable(words: &str, error: IamError) -> IamError {
    match error {
        IamError::Said(status, fault) => {
            let text = format!("{words}: could not parse the policy JSON representation: {fault}");
            IamError::Said(status, text)
        }
        other => other,
    }
}
