//! Explains conflicts by finding the user who already has a requested user name or email address.

use serde_json::{Map, Value};
use woad_admin_api::user::{LIST, SHOW};

use crate::admin::{ApiCall, format_reference};
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::table::{array_field, format_cell};

/// The user name and email addresses in a request to create or update a user.
pub(super) struct RequestedLogins {
    user_name: Option<String>,
    emails: Vec<String>,
}

impl RequestedLogins {
    pub(super) fn from_fields(fields: &Map<String, Value>) -> Self {
        let to_login = |value: &Value| value.as_str().map(str::to_owned);
        let emails = fields.get("emails").and_then(Value::as_array).into_iter().flatten();
        Self {
            user_name: fields.get("user_name").and_then(to_login),
            emails: emails.filter_map(|email| to_login(email.get("value")?)).collect(),
        }
    }

    /// Rewrites a conflict error to say which value is taken, and by which user. The existing name may look different:
    /// names are case-insensitive, and an email address also counts as a user name.
    pub(super) async fn explain_conflict(self, operator: &OperatorContext, realm: &str, failure: CliError) -> CliError {
        let (field, values) = if failure.is_kind("name-taken") || failure.is_kind("exists") {
            ("user name", self.user_name.into_iter().collect())
        } else if failure.is_kind("email-taken") {
            ("email address", self.emails)
        } else {
            return failure;
        };
        for value in values {
            if let Some(owner) = find_owner(operator, realm, &value).await {
                let conflict = if owner == value {
                    format!("user {owner} already exists")
                } else {
                    format!("the {field} {value} is taken by {owner}")
                };
                return failure.with_message(format!("{conflict}; woadctl user show {owner}"));
            }
        }
        failure
    }
}

/// Returns the user name of the user who has this value as a user name or email address.
async fn find_owner(operator: &OperatorContext, realm: &str, login: &str) -> Option<String> {
    if let Ok(user) = operator.call(ApiCall::new(&SHOW, &[realm, &format_reference(login)])).await {
        return Some(format_cell(&user, "user_name"));
    }
    let response = operator.call(ApiCall::new(&LIST, &[realm]).query("email", login)).await.ok()?;
    array_field(&response, "users").first().map(|user| format_cell(user, "user_name"))
}
