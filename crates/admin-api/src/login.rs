//! The sign-in of a realm's administrators with `woadctl login`.

use serde::{Deserialize, Serialize};

/// The scopes that `woadctl login` requests.
pub const SCOPES: &str = "openid offline_access iam:admin.cli";
/// The path that returns the caller's [`LoginView`]. Only a realm's own URL serves it.
pub const WHOAMI_PATH: &str = "/v1/whoami";

/// A signed-in user.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LoginView {
    /// The realm ID.
    pub realm: String,
    /// The user ID.
    pub user: String,
    /// The user name.
    pub user_name: String,
    /// The administrative roles that the user has now.
    pub roles: Vec<String>,
}
