//! The requirements that a request and its client place on the user's sign-in.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::prompt::Prompt;
use super::request::AuthorizationRequest;
use crate::access;
use crate::clients::client::{self, Client};
use crate::ids::{ClientId, RealmId};

/// The requirements and hints to pass on to an upstream provider.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LoginRequirements {
    /// The maximum time since the user authenticated, in seconds.
    pub max_age: Option<u32>,
    /// Whether a second factor is required.
    pub needs_mfa: bool,
    /// Whether the user is to select an account.
    pub selects_account: bool,
    /// The user whom the client expects. This is untrusted input.
    pub login_hint: Option<String>,
}

/// Returns the maximum time since the user authenticated, in seconds.
pub(super) fn effective_max_age(client: &Client, request: &AuthorizationRequest) -> Option<u32> {
    if request.prompts().has(Prompt::Login) {
        return Some(0);
    }
    request.max_age().or(Some(client.default_max_age).filter(|age| *age != 0))
}

impl LoginRequirements {
    /// Determines the requirements of a request.
    ///
    /// # Errors
    /// When storage fails.
    pub fn from_request(read: &dyn Read, realm: &RealmId, request: &AuthorizationRequest) -> Result<Self, AbortError> {
        let Ok(id) = ClientId::parse(request.client_id()) else { return Ok(Self::default()) };
        // A client with a metadata document is not stored before the first consent, but its request still applies.
        let client = client::get(read, realm, &id)?
            .unwrap_or_else(|| StoredRecord::uncommitted((realm.clone(), id), Client::default()));
        Ok(Self {
            max_age: effective_max_age(&client.row, request),
            needs_mfa: request.prefers_second_factor()
                || access::requires_second_factor(read, &client, &request.effective_audience(&client.row))?,
            selects_account: request.prompts().has(Prompt::SelectAccount),
            login_hint: request.login_hint().map(str::to_owned),
        })
    }
}
