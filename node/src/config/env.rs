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
pub(super) struct Setting {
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
pub enum Environment {
    /// The variable matches no setting.
    #[error("{0} is not a known setting (see `woad config-reference`)")]
    Unknown(String),
    /// The variable's value is not UTF-8.
    #[error("{0} is not UTF-8")]
    NotText(String),
}

/// Returns whether a variable with the prefix is meant for other programs. A node may be started from a shell that has
/// the demo's variables.
fn is_for_others(name: &str) -> bool {
    NOT_SETTINGS.contains(&name) || ShellVariable::ALL.iter().any(|variable| variable.name() == name)
}

/// Returns all settings in an environment, sorted by variable name. Variables of other programs are ignored.
pub(super) fn settings(env: impl IntoIterator<Item = (OsString, OsString)>) -> Result<Vec<Setting>, Environment> {
    let mut found = Vec::new();
    for (name, text) in env {
        let name = name.to_string_lossy().into_owned();
        if !name.starts_with(PREFIX) || is_for_others(&name) {
            continue;
        }
        let text = text.into_string().map_err(|_| Environment::NotText(name.clone()))?;
        let (section, key, schema) = target(&name).ok_or_else(|| Environment::Unknown(name.clone()))?;
        found.push(Setting { value: value(schema, &text), name, section, key });
    }
    found.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(found)
}

/// Returns the name of the variable that sets a key.
pub(crate) fn variable(section: &str, key: &str) -> String {
    format!("{PREFIX}{}_{}", section.to_uppercase(), key.to_uppercase())
}

fn target(name: &str) -> Option<(String, String, &'static Json)> {
    let sections = SCHEMA.get("properties")?.as_object()?;
    sections.iter().find_map(|(section, schema)| {
        let keys = schema.get("properties")?.as_object()?;
        let (key, schema) = keys.iter().find(|(key, _)| variable(section, key) == name)?;
        Some((section.clone(), key.clone(), schema))
    })
}

/// Returns whether a key's schema allows a JSON type.
pub(crate) fn admits(schema: &Json, kind: &str) -> bool {
    let of = |value: &Json| match value {
        Json::String(one) => one == kind,
        Json::Array(several) => several.iter().any(|one| one == kind),
        _ => false,
    };
    let nested = ["anyOf", "oneOf"].iter().filter_map(|name| schema.get(name)?.as_array()).flatten();
    schema.get("type").is_some_and(of)
        || (kind == "string" && schema.get("enum").is_some())
        || nested.into_iter().any(|inner| admits(inner, kind))
}

/// Parses a variable's value as TOML, or takes it as a string if it is not valid TOML. A string key gets the text
/// unchanged, so a token of digits stays a string. A list key also accepts elements separated by commas or spaces. A
/// trailing newline is removed, because it comes from the file that the variable was read from.
fn value(schema: &Json, text: &str) -> Value {
    let text = text.trim_end_matches(['\r', '\n']);
    let table = format!("value = {text}").parse::<toml::Table>().ok();
    // Further lines would define other keys.
    let parsed = table.filter(|table| table.len() == 1).and_then(|mut table| table.remove("value"));
    let parsed = match parsed {
        Some(value) if value.is_str() || !admits(schema, "string") => value,
        _ => Value::String(text.to_owned()),
    };
    match parsed {
        Value::String(text) if admits(schema, "array") => {
            let elements = text.split([',', ' ', '\t', '\n']).map(str::trim).filter(|element| !element.is_empty());
            Value::Array(elements.map(|element| Value::String(element.to_owned())).collect())
        }
        value if admits(schema, "array") && !value.is_array() => Value::Array(vec![value]),
        value => value,
    }
}
