//! Roles of a realm: what people may do there beside using their own account.

use clap::ValueEnum;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// What somebody may do in a realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum RoleName {
    /// Everything that is not left to operators.
    Administrator,
    /// See everything but the history.
    Reader,
    /// See everything, and the history.
    Auditor,
    /// Make, change and approve people, help with their passwords, and manage groups.
    PeopleAdministrator,
    /// Manage clients.
    ClientAdministrator,
    /// Manage a group, and all below it.
    Manager,
}

impl RoleName {
    /// Its name.
    #[must_use]
    pub fn name(self) -> String {
        self.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
    }
}

/// A role to be, for a person or for everybody in a group.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GrantRole {
    /// `administrator`, `reader`, `auditor`, `people-administrator`, `client-administrator` or `manager`.
    pub role: String,
    /// The group that a manager manages, by id or full name. Other roles have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub of: Option<String>,
    /// The person, by id or user name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// The group whose members get it, by id or full name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// Until when, ms since 1970; without it, for ever.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_ms: Option<u64>,
}

endpoints! {
    /// Give a role to a person or a group, or another end to one that they have for a time.
    GRANT: Post "/v1/realms/{realm}/roles" [Required GrantRole];
    /// List who has which role in a realm, or the roles of a person or a group.
    LIST: Get "/v1/realms/{realm}/roles" {"user" "group" "stale"};
    /// Take a role from a person or a group.
    WITHDRAW: Delete "/v1/realms/{realm}/roles" {"role" "of" "user" "group"};
}
