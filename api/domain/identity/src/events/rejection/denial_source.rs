//! The rule or hook to which the audit log attributes a failed sign-in.

use serde_json::{Map, Value};

use crate::authentication::signin::SignInFailure;
use crate::ids::ClientId;

/// The rule or hook that stopped a user.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DenialSource {
    /// A sign-in rule denied the user, or required a second factor that could not be requested.
    Rule {
        /// The client that the rule belongs to; `None` for a rule of the realm.
        client: Option<ClientId>,
        /// The rule's name.
        name: String,
    },
    /// The hook with this name denied the user.
    Hook(String),
    /// The hook with this name did not answer properly.
    FailedHook(String),
}

impl DenialSource {
    pub(super) const fn to_failure(&self) -> SignInFailure {
        match self {
            Self::Rule { .. } => SignInFailure::DeniedByRule,
            Self::Hook(_) => SignInFailure::DeniedByHook,
            Self::FailedHook(_) => SignInFailure::HookFailed,
        }
    }

    /// Adds the members that name the source to an entry of an audit event.
    pub(super) fn add_to(&self, entry: &mut Map<String, Value>) {
        match self {
            Self::Rule { client, name } => {
                entry.insert("rule".to_owned(), name.as_str().into());
                entry.extend(client.as_ref().map(|client| ("rule_client".to_owned(), client.as_str().into())));
            }
            Self::Hook(name) | Self::FailedHook(name) => drop(entry.insert("hook".to_owned(), name.as_str().into())),
        }
    }
}
