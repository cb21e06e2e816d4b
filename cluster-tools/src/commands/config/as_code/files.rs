//! Reads and writes configuration files: YAML, with secrets given by reference.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::configuration::{ConfigSection, DesiredItem, ItemFields, LIST, SectionFormat};
use yaml_serde::Value as Yaml;
use zeroize::Zeroizing;

use super::view::format_item_name;
use super::yaml_quoting;
use crate::commands::config::yaml_limits;
use crate::error::CliError;
use crate::input;

const MAX_BYTES: u64 = 64 * 1024 * 1024;
/// The only top-level key that is not a section.
pub(super) const EXPORTED_AT: &str = "exported_at";
const EXPORT_HEADER: &str = "\
# For woadctl config plan, apply and drift. An omitted section is not managed by this file; an empty one means \"none\".
# Secrets are not exported, and stay unchanged unless you specify them: secret: {file: PATH} or secret: {env: VARIABLE}.
";

/// The desired state that the files describe.
#[derive(Default)]
pub(super) struct ConfigFiles {
    pub(super) sections: BTreeMap<ConfigSection, BTreeMap<String, DesiredItem>>,
    pub(super) export_position: Option<u64>,
}

/// Formats an export as YAML, with its sections in the order in which they are applied.
pub(super) fn to_yaml(document: &Value) -> Result<String, CliError> {
    let names = std::iter::once(EXPORTED_AT).chain(ConfigSection::ALL.iter().map(|(_, name, _)| *name));
    let parts = names.map(|name| yaml_quoting::to_string(&json!({ name: document.get(name) })));
    Ok(EXPORT_HEADER.to_owned()
        + &parts.collect::<Result<Vec<_>, _>>().map_err(|_| CliError::InvalidResponse)?.join("\n"))
}

/// Converts YAML to JSON. Keys such as `2027` or `true` become strings.
fn yaml_to_json(yaml: Yaml) -> Result<Value, String> {
    let convert_entry = |(key, value): (Yaml, Yaml)| match yaml_to_json(key)? {
        Value::String(name) => Ok((name, yaml_to_json(value)?)),
        name @ (Value::Number(_) | Value::Bool(_)) => Ok((name.to_string(), yaml_to_json(value)?)),
        _ => Err("a key is not a string, number or boolean".to_owned()),
    };
    match yaml {
        Yaml::Mapping(entries) => {
            entries.into_iter().map(convert_entry).collect::<Result<ItemFields, _>>().map(Value::Object)
        }
        Yaml::Sequence(items) => items.into_iter().map(yaml_to_json).collect(),
        Yaml::Tagged(tagged) => Err(format!("the tag {} is not supported", tagged.tag)),
        plain => serde_json::to_value(plain).map_err(|error| error.to_string()),
    }
}

fn read_document(path: &Path) -> Result<ItemFields, CliError> {
    let invalid = |reason: String| CliError::Usage(format!("{}: {reason}", path.display()));
    let bytes = File::open(path).and_then(|file| woad_text_file::read(file, MAX_BYTES));
    let bytes = bytes.map_err(|source| CliError::File { path: path.to_owned(), source })?;
    let text = woad_text_file::decode_utf8(&bytes).map_err(|error| invalid(error.to_string()))?;
    yaml_limits::check(text).map_err(|error| invalid(error.to_string()))?;
    let mut yaml: Yaml = yaml_serde::from_str(text).map_err(|error| invalid(error.to_string()))?;
    yaml.apply_merge().map_err(|error| invalid(error.to_string()))?;
    match yaml_to_json(yaml).map_err(invalid)? {
        Value::Object(sections) => Ok(sections),
        _ => Err(invalid("the file has no sections; woadctl config export shows the format".to_owned())),
    }
}

/// Resolves `{file: PATH}` or `{env: VARIABLE}` to its text. Returns `None` if the value is not a reference.
fn resolve_reference(value: &Value, dir: &Path) -> Result<Option<Zeroizing<String>>, CliError> {
    let Some(reference) = value.as_object().filter(|reference| reference.len() == 1) else { return Ok(None) };
    if let Some(path) = reference.get("file").and_then(Value::as_str) {
        return input::read_text(&dir.join(path)).map(Some);
    }
    let Some(name) = reference.get("env").and_then(Value::as_str) else { return Ok(None) };
    let text = std::env::var(name).ok().filter(|text| !text.is_empty());
    text.map(|text| Some(text.into())).ok_or_else(|| CliError::Usage(format!("the variable {name} is not set")))
}

fn build_item(section: ConfigSection, name: &str, raw_fields: ItemFields, dir: &Path) -> Result<DesiredItem, CliError> {
    let mut fields = ItemFields::new();
    let mut secrets = BTreeMap::new();
    for (field, value) in raw_fields {
        match resolve_reference(&value, dir)? {
            Some(text) if section.has_secrets() => {
                secrets.insert(field, Secret(text.trim_end_matches(['\r', '\n']).to_owned().into()));
            }
            text => drop(fields.insert(field, text.map_or(value, |text| text.as_str().into()))),
        }
    }
    let is_none = fields.is_empty()
        && matches!(
            section,
            ConfigSection::Aup
                | ConfigSection::ApplicationPolicies
                | ConfigSection::ClientClaims
                | ConfigSection::ScopeClaims
                | ConfigSection::SignInRules
                | ConfigSection::ClientSignInRules
        );
    Ok(DesiredItem { section, name: name.to_owned(), fields: (!is_none).then_some(fields), secrets, fingerprint: None })
}

/// Returns the items of a section, with their names.
fn parse_section(section: ConfigSection, value: Value) -> Result<Vec<(String, ItemFields)>, String> {
    let is_empty = value.as_array().is_some_and(Vec::is_empty) || value.as_object().is_some_and(ItemFields::is_empty);
    let list_fields = |entries| ItemFields::from_iter([(LIST.to_owned(), Value::Array(entries))]);
    let to_named_item = |(name, fields): (String, Value)| match fields {
        Value::Object(fields) => Ok((name, fields)),
        Value::Null => Ok((name, ItemFields::new())),
        _ => Err(format!("{} must be a mapping of fields", format_item_name(section, &name))),
    };
    match (section.format(), value) {
        (_, Value::Null) => Err(format!("{}: write [] for none, or omit the section", section.name())),
        (SectionFormat::Named, _) if is_empty => Ok(Vec::new()),
        (SectionFormat::Single, _) if is_empty => Ok(vec![(String::new(), ItemFields::new())]),
        (SectionFormat::List, _) if is_empty => Ok(vec![(String::new(), list_fields(Vec::new()))]),
        (SectionFormat::Named, Value::Object(items)) => items.into_iter().map(to_named_item).collect(),
        (SectionFormat::Single, Value::Object(fields)) => Ok(vec![(String::new(), fields)]),
        (SectionFormat::List, Value::Array(entries)) => Ok(vec![(String::new(), list_fields(entries))]),
        (SectionFormat::List, _) => Err(format!("{} must be a list", section.name())),
        (SectionFormat::Named | SectionFormat::Single, _) => Err(format!("{} must be a mapping", section.name())),
    }
}

impl ConfigFiles {
    pub(super) fn read(paths: &[PathBuf]) -> Result<Self, CliError> {
        let mut files = Self::default();
        for path in paths {
            let invalid = |reason: String| CliError::Usage(format!("{}: {reason}", path.display()));
            for (key, value) in read_document(path)? {
                if key == EXPORTED_AT {
                    let position = value.as_u64().ok_or_else(|| invalid(format!("{EXPORTED_AT} must be a number")))?;
                    files.export_position = Some(files.export_position.map_or(position, |other| other.min(position)));
                    continue;
                }
                let section_names = ConfigSection::ALL.map(|(_, name, _)| name).join(", ");
                let section = ConfigSection::from_name(&key)
                    .ok_or_else(|| invalid(format!("unknown section {key}; the sections are {section_names}")))?;
                let items = files.sections.entry(section).or_default();
                for (name, fields) in parse_section(section, value).map_err(invalid)? {
                    let item = build_item(section, &name, fields, path.parent().unwrap_or(Path::new(".")))?;
                    if items.insert(name.clone(), item).is_some() {
                        return Err(invalid(format!(
                            "{} is already defined in an earlier file",
                            format_item_name(section, &name)
                        )));
                    }
                }
            }
        }
        Ok(files)
    }
}
