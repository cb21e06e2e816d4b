//! Who has a name or an address that somebody else was to have.

use serde_json::{Map, Value};
use woad_admin_api::user::{LIST, SHOW};

use crate::admin::{Call, reference};
use crate::commands::Operator;
use crate::failure::Failure;
use crate::table::{cell, list};

/// The names and addresses in a request about a person.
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

    /// Names what is taken, and by whom. A name may look different: letter case does not count, and somebody's address counts as
    /// a name.
    pub(super) async fn explain(self, operator: &Operator, realm: &str, failure: Failure) -> Failure {
        let (what, wanted) = if failure.is_kind("name-taken") || failure.is_kind("exists") {
            ("user name", self.user_name.into_iter().collect())
        } else if failure.is_kind("email-taken") {
            ("e-mail address", self.emails)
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

/// The user name of who has this text as their name or as an address.
async fn holder(operator: &Operator, realm: &str, text: &str) -> Option<String> {
    if let Ok(user) = operator.call(Call::ask(&SHOW, &[realm, &reference(text)])).await {
        return Some(cell(&user, "user_name"));
    }
    let found = operator.call(Call::ask(&LIST, &[realm]).with("email", text)).await.ok()?;
    list(&found, "users").first().map(|user| cell(user, "user_name"))
}
