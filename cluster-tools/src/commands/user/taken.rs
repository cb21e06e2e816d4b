//! Explains conflicts by finding the user who already has a requested user name or email address.

use serde_json::{Map, Value};
use woad_admin_api::user::{LIST, SHOW};

use crate::admin::{Call, reference};
use crate::commands::Operator;
use crate::failure::Failure;
use crate::table::{cell, list};

/// The user name and email addresses in a request to create or update a user.
pub(super) struct Names {
    user_name: Option<String>,
    emails: Vec<String>,
}

impl Names {
    pub(super) fn of(fields: &Map<String, Value>) -> Self {
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let emails = fields.get("emails").and_then(Value::as_array).into_iter().flatten();
        Self {
            user_name: fields.get("user_name").and_then(text),
            emails: emails.filter_map(|email| text(email.get("value")?)).collect(),
        }
    }

    /// Rewrites a conflict error to say which value is taken, and by which user. The existing name may look different:
    /// names are case-insensitive, and an email address also counts as a user name.
    pub(super) async fn explain(self, operator: &Operator, realm: &str, failure: Failure) -> Failure {
        let (what, wanted) = if failure.is_kind("name-taken") || failure.is_kind("exists") {
            ("user name", self.user_name.into_iter().collect())
        } else if failure.is_kind("email-taken") {
            ("email address", self.emails)
        } else {
            return failure;
        };
        for value in wanted {
            if let Some(holder) = holder(operator, realm, &value).await {
                return failure.saying(format!("the {what} {value} is taken by {holder}; woadctl user show {holder}"));
            }
        }
        failure
    }
}

/// Returns the user name of the user who has this value as a user name or email address.
async fn holder(operator: &Operator, realm: &str, text: &str) -> Option<String> {
    if let Ok(user) = operator.call(Call::ask(&SHOW, &[realm, &reference(text)])).await {
        return Some(cell(&user, "user_name"));
    }
    let found = operator.call(Call::ask(&LIST, &[realm]).with("email", text)).await.ok()?;
    list(&found, "users").first().map(|user| cell(user, "user_name"))
}
