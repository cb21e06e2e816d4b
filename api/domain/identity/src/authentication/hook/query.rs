//! The question that an operation has for its hooks.

use serde_json::{Map, Value};

use super::record::HookPoint;
use crate::ids::{ClientId, RealmId, UserId};

/// A request for the hooks that must answer before an operation can succeed. It holds no password or token.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the hook {} has not answered", .hooks.join(", "))]
pub struct HookQuery {
    /// The realm of the hooks.
    pub realm: RealmId,
    /// The occasion.
    pub point: HookPoint,
    /// The user concerned, if they have an account.
    pub user: Option<UserId>,
    /// The names of the hooks.
    pub(super) hooks: Vec<String>,
    /// The party concerned. An answer counts only for this party.
    pub(super) subject: String,
    /// The clients that the token is for, beginning with the requesting one.
    pub(super) clients: Vec<ClientId>,
    /// The member `data` of the requests.
    pub(super) data: Map<String, Value>,
}

impl HookQuery {
    /// Returns the client that requests a token.
    #[must_use]
    pub fn client(&self) -> Option<&ClientId> {
        self.clients.first()
    }
}
