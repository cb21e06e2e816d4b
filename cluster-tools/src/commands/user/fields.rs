//! Command-line options for a user's fields.

use std::path::PathBuf;

use clap::Args;
use serde::{Serialize, Serializer};
use serde_json::{Map, Value};
use woad_admin_api::user::{Attribute, Email, Label};

use crate::commands::labels::{parse_attribute, parse_label};
use crate::error::CliError;
use crate::input;

/// User fields, named as in the API. An empty string clears a field; a list is replaced as a whole.
#[derive(Args, Serialize)]
pub(super) struct UserFieldArgs {
    /// JSON file with fields named as in user show --output json; - for standard input. Options override the file.
    #[arg(long, alias = "from", value_name = "FILE")]
    #[serde(skip)]
    file: Option<PathBuf>,
    #[command(flatten)]
    name: NameArgs,
    /// Display name, if it differs from the first and last name.
    #[arg(long, value_name = "TEXT")]
    display_name: Option<String>,
    /// Email address; can be repeated. The first is the primary address.
    #[arg(long = "email", value_name = "EMAIL")]
    #[serde(serialize_with = "serialize_emails")]
    emails: Vec<String>,
    /// The user's ID in the provisioning system.
    #[arg(long, value_name = "TEXT")]
    external_id: Option<String>,
    /// The user's home institution.
    #[arg(long, value_name = "TEXT")]
    affiliation: Option<String>,
    /// Domain name of the user's home organisation.
    #[arg(long, value_name = "DOMAIN")]
    home_organization: Option<String>,
    /// Attribute; can be repeated.
    #[arg(long = "attribute", value_name = "NAME=VALUE", value_parser = parse_attribute)]
    #[serde(serialize_with = "serialize_non_empty")]
    attributes: Vec<Attribute>,
    /// Label; can be repeated.
    #[arg(long = "label", value_name = "[PREFIX/]NAME[=VALUE]", value_parser = parse_label)]
    #[serde(serialize_with = "serialize_non_empty")]
    labels: Vec<Label>,
    /// Mark the account as a service account, used by a program instead of a human.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    service_account: Option<bool>,
}

#[derive(Args, Serialize)]
struct NameArgs {
    /// First name.
    #[arg(long, value_name = "TEXT")]
    given: Option<String>,
    /// Last name.
    #[arg(long, value_name = "TEXT")]
    family: Option<String>,
}

/// Serializes an empty list as null, since the option was not given.
fn serialize_non_empty<T: Serialize, S: Serializer>(values: &[T], serializer: S) -> Result<S::Ok, S::Error> {
    if values.is_empty() { serializer.serialize_none() } else { values.serialize(serializer) }
}

/// Serializes email addresses, the first as the primary one; null if none is given. A single empty address becomes the
/// empty list, which removes all existing addresses.
fn serialize_emails<S: Serializer>(values: &[String], serializer: S) -> Result<S::Ok, S::Error> {
    if matches!(values, [only] if only.is_empty()) {
        return Vec::<Email>::new().serialize(serializer);
    }
    let to_email =
        |(index, value): (usize, &String)| Email { value: value.clone(), primary: index == 0, ..Email::default() };
    serialize_non_empty(&values.iter().enumerate().map(to_email).collect::<Vec<_>>(), serializer)
}

impl UserFieldArgs {
    pub(super) fn read(&self) -> Result<Map<String, Value>, CliError> {
        input::merge_fields(self.file.as_deref(), self)
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use serde_json::json;

    use super::*;

    #[derive(Parser)]
    struct TestCli {
        #[command(flatten)]
        fields: UserFieldArgs,
    }

    fn read(args: &[&str]) -> Value {
        let cli = TestCli::try_parse_from(["x"].iter().chain(args)).unwrap();
        Value::Object(cli.fields.read().unwrap())
    }

    #[test]
    fn options_set_fields() {
        let args =
            ["--given", "Alice", "--email", "a@x", "--email", "b@x", "--attribute", "n=v=w", "--label", "p.q/n=v"];
        let expected = json!({
            "name": {"given": "Alice"},
            "emails": [
                {"value": "a@x", "kind": "", "display": "", "primary": true, "verified": true},
                {"value": "b@x", "kind": "", "display": "", "primary": false, "verified": true},
            ],
            "attributes": [{"name": "n", "value": "v=w"}],
            "labels": [{"prefix": "p.q", "name": "n", "value": "v"}],
        });
        assert_eq!(read(&args), expected);
        assert_eq!(read(&["--email", "", "--display-name", ""]), json!({"display_name": "", "emails": []}));
    }

    #[test]
    fn name_options_are_merged_with_the_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("user.json");
        std::fs::write(&path, r#"{"name":{"given":"A","family":"B"},"title":"Dr"}"#).unwrap();
        let fields = read(&["--file", path.to_str().unwrap(), "--family", "C"]);
        assert_eq!(fields, json!({"name": {"given": "A", "family": "C"}, "title": "Dr"}));
    }
}
