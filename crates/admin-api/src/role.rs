//! A realm's administrative roles, which permit users to do more than use their own account.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// An administrative role in a realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum RoleName {
    /// Do everything that is not reserved for operators.
    Administrator,
    /// View everything except the audit log.
    Reader,
    /// View everything, including the audit log.
    Auditor,
    /// Create, update and approve users, help with their passwords, and manage groups. Shown as
    /// `people-administrator` in output and files.
    #[value(name = "user-administrator", alias = "people-administrator")]
    UserAdministrator,
    /// Manage clients.
    ClientAdministrator,
    /// Manage a group and its subgroups.
    Manager,
}

impl RoleName {
    /// Returns the role's name in the API.
    #[must_use]
    pub fn name(self) -> String {
        let name = match self {
            Self::Administrator => "administrator",
            Self::Reader => "reader",
            Self::Auditor => "auditor",
            Self::UserAdministrator => "people-administrator",
            Self::ClientAdministrator => "client-administrator",
            Self::Manager => "manager",
        };
        name.to_owned()
    }
}

/// A role to grant to a user, or to all members of a group.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "GrantRole")]
pub struct GrantRoleRequest {
    /// `administrator`, `reader`, `auditor`, `people-administrator`, `client-administrator` or `manager`.
    pub role: String,
    /// For `manager` only: the managed group, by ID or full name.
    #[serde(rename = "of", skip_serializing_if = "Option::is_none")]
    pub managed_group: Option<String>,
    /// The user who receives the role, by ID or user name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// The group whose members receive the role, by ID or full name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// End time, in ms since the Unix epoch. Default: no expiry.
    #[serde(rename = "ends_ms", skip_serializing_if = "Option::is_none")]
    pub expires_ms: Option<u64>,
}

endpoints! {
    /// Grant a role to a user or a group, or change the end time of a temporary role.
    GRANT: Post "/v1/realms/{realm}/roles" [Required GrantRoleRequest];
    /// List a realm's role assignments, or those of one user or group.
    LIST: Get "/v1/realms/{realm}/roles" {"user" "group" "stale"};
    /// Revoke a role from a user or a group.
    REVOKE: Delete "/v1/realms/{realm}/roles" {"role" "of" "user" "group"};
}
