//! The `list` subcommands of `woadctl user attribute`, `label`, `certificate`, `ssh-key` and `linked-account`.

use serde_json::{Value, json};
use woad_admin_api::user::SHOW;

use super::UserArgs;
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::table::{array_field, extract_rows, render_columns};

/// A field of a user that holds a list.
pub(super) struct ListField {
    /// The field's name in the API.
    name: &'static str,
    /// The heading and the API field of each column.
    columns: &'static [(&'static str, &'static str)],
}

pub(super) const ATTRIBUTES: ListField = ListField {
    name: "attributes",
    columns: &[("NAME", "name"), ("VALUE", "value"), ("SELF-ENTERED", "self_entered")],
};
pub(super) const LABELS: ListField =
    ListField { name: "labels", columns: &[("PREFIX", "prefix"), ("NAME", "name"), ("VALUE", "value")] };
pub(super) const CERTIFICATES: ListField = ListField {
    name: "certificates",
    columns: &[("SUBJECT", "subject"), ("ISSUER", "issuer"), ("LABEL", "label"), ("PRIMARY", "primary")],
};
pub(super) const SSH_KEYS: ListField = ListField {
    name: "ssh_keys",
    columns: &[("FINGERPRINT", "fingerprint"), ("LABEL", "label"), ("PRIMARY", "primary")],
};
pub(super) const LINKED_ACCOUNTS: ListField =
    ListField { name: "linked", columns: &[("KIND", "kind"), ("ISSUER", "issuer"), ("SUBJECT", "subject")] };

pub(super) async fn list(operator: &OperatorContext, user: &UserArgs, field: &ListField) -> Result<(), CliError> {
    let response = operator.call(user.request(&SHOW, &[])).await?;
    let (headings, keys): (Vec<&str>, Vec<&str>) = field.columns.iter().copied().unzip();
    let render = |listing: &Value| render_columns(&headings, &extract_rows(listing, field.name, &keys));
    operator.output.print(&json!({ field.name: array_field(&response, field.name) }), render)
}
