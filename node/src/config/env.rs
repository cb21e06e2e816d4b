//! Settings from environment variables: `WOAD_<SECTION>_<KEY>`.

use std::ffi::OsString;
use std::sync::LazyLock;

use schemars::generate::SchemaSettings;
use serde_json::Value as Json;
use toml::Value;
use woad_admin::ShellVariable;

use super::Config;

/// The prefix of Woad's environment variables.
pub const PREFIX: &str = "WOAD_";

/// Variables with the prefix that are not settings, in addition to those in [`ShellVariable`]: the path of the
/// configuration file, and variables that the test suites read.
const NOT_SETTINGS: [&str; 6] =
    ["WOAD_CONFIG", "WOAD_REQUIRE_ALL", "WOAD_BIN_DIR", "WOAD_PYTHON", "WOAD_SOCKET", "WOAD_CACHE"];

/// The schema of [`Config`] with all references inlined, generated once.
pub(crate) static SCHEMA: LazyLock<Json> = LazyLock::new(|| {
    let settings = SchemaSettings::draft2020_12().with(|settings| settings.inline_subschemas = true);
    settings.into_generator().into_root_schema_for::<Config>().to_value()
});

/// A setting found in the environment.
#[derive(Clone, Debug)]
pub(super) struct EnvSetting {
    /// The name of the variable.
    pub(super) name: String,
    /// The configuration section.
    pub(super) section: String,
    /// The key within the section.
    pub(super) key: String,
    /// The value, converted to the key's type if possible.
    pub(super) value: Value,
}

/// An invalid environment variable.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum EnvVarError {
    /// The variable matches no setting.
    #[error("{0} is not a known setting (see `woad config-reference`)")]
    UnknownSetting(String),
    /// The variable's value is not UTF-8.
    #[error("{0} is not UTF-8")]
    NotUtf8(String),
}

/// Returns whether a variable with the prefix is meant for other programs. A node may be started from a shell that has
/// the demo's variables.
fn is_ignored(name: &str) -> bool {
    NOT_SETTINGS.contains(&name) || ShellVariable::ALL.iter().any(|variable| variable.name() == name)
}

/// Returns all settings in an environment, sorted by variable name. Variables of other programs are ignored.
pub(super) fn parse_settings(
    env: impl IntoIterator<Item = (OsString, OsString)>,
) -> Result<Vec<EnvSetting>, EnvVarError> {
    let mut settings = Vec::new();
    for (name, text) in env {
        let name = name.to_string_lossy().into_owned();
        if !name.starts_with(PREFIX) || is_ignored(&name) {
            continue;
        }
        let text = text.into_string().map_err(|_| EnvVarError::NotUtf8(name.clone()))?;
        let (section, key, schema) = find_key(&name).ok_or_else(|| EnvVarError::UnknownSetting(name.clone()))?;
        settings.push(EnvSetting { value: parse_value(schema, &text), name, section, key });
    }
    settings.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(settings)
}

/// Returns the name of the variable that sets a key.
pub(crate) fn variable_name(section: &str, key: &str) -> String {
    format!("{PREFIX}{}_{}", section.to_uppercase(), key.to_uppercase())
}

fn find_key(name: &str) -> Option<(String, String, &'static Json)> {
    let sections = SCHEMA.get("properties")?.as_object()?;
    sections.iter().find_map(|(section, schema)| {
        let keys = schema.get("properties")?.as_object()?;
        let (key, schema) = keys.iter().find(|(key, _)| variable_name(section, key) == name)?;
        Some((section.clone(), key.clone(), schema))
    })
}

/// Returns whether a key's schema allows a JSON type.
pub(crate) fn allows_type(schema: &Json, kind: &str) -> bool {
    let matches_type = |value: &Json| match value {
        Json::String(type_name) => type_name == kind,
        Json::Array(names) => names.iter().any(|type_name| type_name == kind),
        _ => false,
    };
    let nested = ["anyOf", "oneOf"].iter().filter_map(|name| schema.get(name)?.as_array()).flatten();
    schema.get("type").is_some_and(matches_type)
        || (kind == "string" && schema.get("enum").is_some())
        || nested.into_iter().any(|inner| allows_type(inner, kind))
}

/// Parses a variable's value as TOML, or takes it as a string if it is not valid TOML. A string key gets the text
/// unchanged, so a token of digits stays a string. A list key also accepts elements separated by commas or spaces. A
/// trailing newline is removed, because it comes from the file that the variable was read from.
fn parse_value(schema: &Json, text: &str) -> Value {
    let text = text.trim_end_matches(['\r', '\n']);
    let table = format!("value = {text}").parse::<toml::Table>().ok();
    // Further lines would define other keys.
    let parsed = table.filter(|table| table.len() == 1).and_then(|mut table| table.remove("value"));
    let parsed = match parsed {
        Some(value) if value.is_str() || !allows_type(schema, "string") => value,
        _ => Value::String(text.to_owned()),
    };
    match parsed {
        Value::String(text) if allows_type(schema, "array") => {
            let elements = text.split([',', ' ', '\t', '\n']).map(str::trim).filter(|element| !element.is_empty());
            Value::Array(elements.map(|element| Value::String(element.to_owned())).collect())
        }
        value if allows_type(schema, "array") && !value.is_array() => Value::Array(vec![value]),
        value => value,
    }
}
