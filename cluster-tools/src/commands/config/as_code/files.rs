//! Reads and writes configuration files: YAML, with secrets given by reference.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};

use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::configuration::{Fields, Form, LIST, Section, Wanted};
use yaml_serde::Value as Yaml;
use zeroize::Zeroizing;

use super::shown::place;
use crate::failure::Failure;
use crate::input;

const MAX_BYTES: u64 = 64 * 1024 * 1024;
/// The only top-level key that is not a section.
pub(super) const EXPORTED_AT: &str = "exported_at";
const HEAD: &str = "\
# For woadctl config plan, apply and drift. A section that is left out is not managed here; an empty one means \"none\".
# Secrets are not exported, and stay as they are unless they are named: secret: {file: PATH} or secret: {env: VARIABLE}.
";

/// The desired state that the files describe.
#[derive(Default)]
pub(super) struct Files {
    pub(super) sections: BTreeMap<Section, BTreeMap<String, Wanted>>,
    pub(super) exported_at: Option<u64>,
}

/// Formats an export as YAML, with its sections in the order in which they are applied.
pub(super) fn text(document: &Value) -> Result<String, Failure> {
    let names = std::iter::once(EXPORTED_AT).chain(Section::ALL.iter().map(|(_, name, _)| *name));
    let parts = names.map(|name| yaml_serde::to_string(&BTreeMap::from([(name, document.get(name))])));
    Ok(HEAD.to_owned() + &parts.collect::<Result<Vec<_>, _>>().map_err(|_| Failure::Answer)?.join("\n"))
}

/// Converts YAML to JSON. Keys such as `2027` or `true` become strings.
fn json(yaml: Yaml) -> Result<Value, String> {
    let entry = |(key, value): (Yaml, Yaml)| match json(key)? {
        Value::String(name) => Ok((name, json(value)?)),
        name @ (Value::Number(_) | Value::Bool(_)) => Ok((name.to_string(), json(value)?)),
        _ => Err("a key is not a string, number or boolean".to_owned()),
    };
    match yaml {
        Yaml::Mapping(entries) => entries.into_iter().map(entry).collect::<Result<Fields, _>>().map(Value::Object),
        Yaml::Sequence(all) => all.into_iter().map(json).collect(),
        Yaml::Tagged(tagged) => Err(format!("the tag {} is not supported", tagged.tag)),
        plain => serde_json::to_value(plain).map_err(|error| error.to_string()),
    }
}

fn document(path: &Path) -> Result<Fields, Failure> {
    let wrong = |why: String| Failure::Usage(format!("{}: {why}", path.display()));
    let bytes = File::open(path).and_then(|file| woad_text_file::read(file, MAX_BYTES));
    let bytes = bytes.map_err(|source| Failure::File { path: path.to_owned(), source })?;
    let text = woad_text_file::text(&bytes).map_err(|error| wrong(error.to_string()))?;
    let mut yaml: Yaml = yaml_serde::from_str(text).map_err(|error| wrong(error.to_string()))?;
    yaml.apply_merge().map_err(|error| wrong(error.to_string()))?;
    match json(yaml).map_err(wrong)? {
        Value::Object(sections) => Ok(sections),
        _ => Err(wrong("the file has no sections; woadctl config export shows the format".to_owned())),
    }
}

/// Resolves `{file: PATH}` or `{env: VARIABLE}` to its text. Returns `None` if the value is not a reference.
fn referenced(value: &Value, folder: &Path) -> Result<Option<Zeroizing<String>>, Failure> {
    let Some(reference) = value.as_object().filter(|reference| reference.len() == 1) else { return Ok(None) };
    if let Some(path) = reference.get("file").and_then(Value::as_str) {
        return input::text(&folder.join(path)).map(Some);
    }
    let Some(name) = reference.get("env").and_then(Value::as_str) else { return Ok(None) };
    let text = std::env::var(name).ok().filter(|text| !text.is_empty());
    text.map(|text| Some(text.into())).ok_or_else(|| Failure::Usage(format!("the variable {name} is not set")))
}

fn wanted(section: Section, name: &str, given: Fields, folder: &Path) -> Result<Wanted, Failure> {
    let (mut fields, mut secrets) = (Fields::new(), BTreeMap::new());
    for (field, value) in given {
        match referenced(&value, folder)? {
            Some(text) if matches!(section, Section::Clients | Section::IdentityManagers) => {
                secrets.insert(field, Secret(text.trim_end_matches(['\r', '\n']).to_owned().into()));
            }
            text => drop(fields.insert(field, text.map_or(value, |text| text.as_str().into()))),
        }
    }
    let is_none = fields.is_empty() && matches!(section, Section::RulesOfUse | Section::ApplicationPolicies);
    Ok(Wanted { section, name: name.to_owned(), fields: (!is_none).then_some(fields), secrets, seen: None })
}

/// Returns the items of a section, with their names.
fn items(section: Section, value: Value) -> Result<Vec<(String, Fields)>, String> {
    let is_empty = value.as_array().is_some_and(Vec::is_empty) || value.as_object().is_some_and(Fields::is_empty);
    let list = |all| Fields::from_iter([(LIST.to_owned(), Value::Array(all))]);
    let named = |(name, fields): (String, Value)| match fields {
        Value::Object(fields) => Ok((name, fields)),
        Value::Null => Ok((name, Fields::new())),
        _ => Err(format!("{} must be a mapping of fields", place(section, &name))),
    };
    match (section.form(), value) {
        (_, Value::Null) => Err(format!("{}: write [] for none, or omit the section", section.name())),
        (Form::Named, _) if is_empty => Ok(Vec::new()),
        (Form::Single, _) if is_empty => Ok(vec![(String::new(), Fields::new())]),
        (Form::List, _) if is_empty => Ok(vec![(String::new(), list(Vec::new()))]),
        (Form::Named, Value::Object(all)) => all.into_iter().map(named).collect(),
        (Form::Single, Value::Object(fields)) => Ok(vec![(String::new(), fields)]),
        (Form::List, Value::Array(all)) => Ok(vec![(String::new(), list(all))]),
        (Form::List, _) => Err(format!("{} must be a list", section.name())),
        (Form::Named | Form::Single, _) => Err(format!("{} must be a mapping", section.name())),
    }
}

impl Files {
    pub(super) fn read(paths: &[PathBuf]) -> Result<Self, Failure> {
        let mut files = Self::default();
        for path in paths {
            let wrong = |why: String| Failure::Usage(format!("{}: {why}", path.display()));
            for (key, value) in document(path)? {
                if key == EXPORTED_AT {
                    let at = value.as_u64().ok_or_else(|| wrong(format!("{EXPORTED_AT} must be a number")))?;
                    files.exported_at = Some(files.exported_at.map_or(at, |other| other.min(at)));
                    continue;
                }
                let known = Section::ALL.map(|(_, name, _)| name).join(", ");
                let section =
                    Section::by_name(&key).ok_or_else(|| wrong(format!("unknown section {key}; the sections are {known}")))?;
                let all = files.sections.entry(section).or_default();
                for (name, fields) in items(section, value).map_err(wrong)? {
                    let one = wanted(section, &name, fields, path.parent().unwrap_or(Path::new(".")))?;
                    if all.insert(name.clone(), one).is_some() {
                        return Err(wrong(format!("{} is already defined in an earlier file", place(section, &name))));
                    }
                }
            }
        }
        Ok(files)
    }
}
