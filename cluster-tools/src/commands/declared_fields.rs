//! Generates a command-line option for each field that `woad_settings` declares.

use std::marker::PhantomData;

use clap::builder::{BoolValueParser, StringValueParser, TypedValueParser as _};
use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches, value_parser};
use serde_json::{Map, Value};
use woad_admin_api::duration;
use woad_settings::{CLIENT_FIELDS, FieldDescriptor, FieldType as Kind, REALM_SETTINGS};

/// Other spellings of values: the field, the spelling, and the value that the API expects.
const VALUE_ALIASES: [(&str, &str, &str); 3] = [
    ("client_registration", "users", "people"),
    ("second_factor_for", "all-users", "everybody"),
    ("second_factor_for", "none", "nobody"),
];

/// A set of fields that `woad_settings` declares.
pub(crate) trait DeclaredFields {
    const FIELDS: &'static [FieldDescriptor];
}

/// The settings of a realm.
pub(crate) enum RealmSettings {}

impl DeclaredFields for RealmSettings {
    const FIELDS: &'static [FieldDescriptor] = REALM_SETTINGS;
}

/// The client fields that need no file and no other option.
pub(crate) enum ClientFields {}

impl DeclaredFields for ClientFields {
    const FIELDS: &'static [FieldDescriptor] = CLIENT_FIELDS;
}

/// The fields given on the command line, by their names in the API.
pub(crate) struct DeclaredArgs<D> {
    pub(crate) values: Map<String, Value>,
    marker: PhantomData<D>,
}

impl<D: DeclaredFields> Args for DeclaredArgs<D> {
    fn augment_args(command: Command) -> Command {
        command.args(D::FIELDS.iter().map(build_arg))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl<D: DeclaredFields> FromArgMatches for DeclaredArgs<D> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let values = D::FIELDS.iter().filter_map(|field| Some((field.name.to_owned(), read_value(field, matches)?)));
        Ok(Self { values: values.collect(), marker: PhantomData })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        self.values.extend(Self::from_arg_matches(matches)?.values);
        Ok(())
    }
}

fn build_arg(field: &'static FieldDescriptor) -> Arg {
    let help = field.help.strip_suffix('.').unwrap_or(field.help);
    let option = Arg::new(field.name).long(field.option).aliases(field.aliases).help(help);
    let string_parser = || StringValueParser::new().map(move |text: String| to_api_value(field, &text));
    match field.value {
        Kind::Switch => {
            let parser = BoolValueParser::new().map(Value::from);
            option.value_name("BOOL").num_args(0..=1).default_missing_value("true").value_parser(parser)
        }
        Kind::Number => option.value_name("NUMBER").value_parser(value_parser!(u32).map(Value::from)),
        Kind::Seconds => {
            option.value_name("DURATION").value_parser(|text: &str| duration::parse_seconds(text).map(Value::from))
        }
        Kind::Milliseconds => {
            option.value_name("DURATION").value_parser(|text: &str| duration::parse_millis(text).map(Value::from))
        }
        Kind::Text(name) => option.value_name(name).value_parser(string_parser()),
        Kind::Texts(name) => option.value_name(name).value_parser(string_parser()).action(ArgAction::Append),
    }
}

fn to_api_value(field: &FieldDescriptor, text: &str) -> Value {
    let alias = VALUE_ALIASES.iter().find(|(name, alias, _)| *name == field.name && alias.eq_ignore_ascii_case(text));
    Value::from(alias.map_or(text, |(_, _, value)| *value))
}

/// Returns the value of an option. A single empty value for a list gives the empty list, which unsets the field.
fn read_value(field: &FieldDescriptor, matches: &ArgMatches) -> Option<Value> {
    let mut values = matches.get_many::<Value>(field.name)?.cloned();
    if let Kind::Texts(_) = field.value {
        let texts: Vec<Value> = values.collect();
        return Some(Value::Array(if texts == [""] { Vec::new() } else { texts }));
    }
    values.next()
}

/// Returns the display label and the API name of each field.
pub(crate) fn field_labels<D: DeclaredFields>() -> impl Iterator<Item = (&'static str, &'static str)> {
    D::FIELDS.iter().map(|field| (field.label, field.name))
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use serde_json::json;

    use super::*;

    #[derive(Parser)]
    struct TestCli {
        #[command(flatten)]
        settings: DeclaredArgs<RealmSettings>,
    }

    fn parse_settings(argv: &[&str]) -> Result<Value, clap::Error> {
        let line = TestCli::try_parse_from(["x"].iter().chain(argv))?;
        Ok(Value::Object(line.settings.values))
    }

    #[test]
    fn options_are_converted_to_api_fields() {
        let argv = [
            "--grace=10s",
            "--session-idle-seconds=60",
            "--session-lifetime=1h",
            "--password-min-length=9",
            "--support-email=",
            "--email-unique=false",
            "--hide-statistics",
        ];
        let expected = json!({
            "grace_ms": 10_000, "session_idle_seconds": 60, "session_absolute_seconds": 3600, "password_min_length": 9,
            "support_mail": "", "email_unique": false, "hide_statistics": true
        });
        assert_eq!(parse_settings(&argv).unwrap(), expected);
        assert_eq!(parse_settings(&[]).unwrap(), json!({}));
        for bad in ["--grace=soon", "--email-unique=maybe", "--password-min-length=-1", "--support-email"] {
            assert!(parse_settings(&[bad]).is_err(), "{bad}");
        }
    }
}
