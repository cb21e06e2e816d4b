//! Parses YAML files with settings: INDIGO IAM's own, Docker Compose files and Kubernetes manifests.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize as _;
use yaml_serde::{Deserializer, Mapping, Value};

use crate::commands::config::yaml_limits::{self, YamlLimitError};

/// An entry found in a YAML file.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum YamlEntry {
    /// An environment variable and its value.
    Variable(String, String),
    /// A YAML property, such as `iam.baseUrl`, and its value.
    Property(String, String),
    /// The content of a file that is embedded in this one.
    EmbeddedFile(String),
    /// The name of another file with more settings.
    FileReference(String),
}

/// A file that cannot be parsed. The message never quotes the file, which may contain a secret.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum YamlFileError {
    #[error("line {0} is neither a variable (NAME=value) nor YAML")]
    InvalidLine(usize),
    #[error("contains neither variables (NAME=value) nor settings in YAML")]
    UnrecognisedFormat,
    #[error(transparent)]
    TooLarge(YamlLimitError),
}

/// Parses all entries of a file, which may contain several documents.
///
/// # Errors
/// When the file cannot be parsed: see [`YamlFileError`].
pub(super) fn parse(text: &str) -> Result<Vec<YamlEntry>, YamlFileError> {
    let to_error = |error: yaml_serde::Error| {
        error
            .location()
            .map_or(YamlFileError::UnrecognisedFormat, |position| YamlFileError::InvalidLine(position.line()))
    };
    yaml_limits::check(text).map_err(|error| match error {
        YamlLimitError::Syntax { line, .. } => YamlFileError::InvalidLine(line),
        _ => YamlFileError::TooLarge(error),
    })?;
    let mut entries = Vec::new();
    for document in Deserializer::from_str(text) {
        let mut document = Value::deserialize(document).map_err(to_error)?;
        document.apply_merge().map_err(to_error)?;
        match &document {
            Value::Null => {}
            Value::Mapping(parts) if parts.contains_key("apiVersion") || parts.contains_key("services") => {
                collect_container_env(&document, &mut entries);
            }
            Value::Mapping(_) => collect_properties("", &document, &mut entries),
            _ => return Err(YamlFileError::UnrecognisedFormat),
        }
    }
    Ok(entries)
}

/// Converts a scalar to the text of a variable. Returns `None` for any other value.
fn scalar_to_string(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Bool(flag) => Some(flag.to_string()),
        Value::Number(number) => Some(number.to_string()),
        Value::Null => Some(String::new()),
        _ => None,
    }
}

/// Collects the properties of a tree, each named by its path.
fn collect_properties(path: &str, value: &Value, entries: &mut Vec<YamlEntry>) {
    match value {
        Value::Mapping(parts) => {
            for (name, part) in parts {
                let name = scalar_to_string(name).unwrap_or_default();
                collect_properties(&if path.is_empty() { name } else { format!("{path}.{name}") }, part, entries);
            }
        }
        Value::Sequence(parts) if parts.iter().all(|part| scalar_to_string(part).is_some()) => {
            let text: Vec<String> = parts.iter().filter_map(scalar_to_string).collect();
            entries.push(YamlEntry::Property(path.to_owned(), text.join(",")));
        }
        Value::Sequence(parts) => {
            for (position, part) in parts.iter().enumerate() {
                collect_properties(&format!("{path}[{position}]"), part, entries);
            }
        }
        value => entries.extend(scalar_to_string(value).map(|text| YamlEntry::Property(path.to_owned(), text))),
    }
}

/// Collects the environment variables of containers, at any depth of a manifest.
fn collect_container_env(value: &Value, entries: &mut Vec<YamlEntry>) {
    let Value::Mapping(parts) = value else {
        value.as_sequence().into_iter().flatten().for_each(|part| collect_container_env(part, entries));
        return;
    };
    let is_secret = parts.get("kind").and_then(Value::as_str) == Some("Secret");
    for (name, part) in parts {
        match (name.as_str().unwrap_or_default(), part) {
            ("data" | "stringData", Value::Mapping(files)) => collect_data(files, is_secret && name == "data", entries),
            ("environment" | "env", Value::Mapping(variables)) => {
                let to_variable =
                    |(name, value)| Some(YamlEntry::Variable(scalar_to_string(name)?, scalar_to_string(value)?));
                entries.extend(variables.iter().filter_map(to_variable));
            }
            ("environment" | "env", Value::Sequence(variables)) => {
                entries.extend(variables.iter().filter_map(parse_env_item));
            }
            ("env_file", part) => collect_env_files(part, entries),
            _ => collect_container_env(part, entries),
        }
    }
}

/// Collects the names in `env_file`, where Docker Compose accepts one name, a list of names, or mappings with a path.
fn collect_env_files(value: &Value, entries: &mut Vec<YamlEntry>) {
    match value {
        Value::Sequence(parts) => parts.iter().for_each(|part| collect_env_files(part, entries)),
        Value::Mapping(parts) => {
            entries.extend(parts.get("path").and_then(scalar_to_string).map(YamlEntry::FileReference));
        }
        value => entries.extend(scalar_to_string(value).map(YamlEntry::FileReference)),
    }
}

/// Parses an item of an environment list: `NAME=value`, or a mapping with name and value.
fn parse_env_item(variable: &Value) -> Option<YamlEntry> {
    if let Value::String(text) = variable {
        let (name, value) = text.split_once('=')?;
        return Some(YamlEntry::Variable(name.to_owned(), value.to_owned()));
    }
    Some(YamlEntry::Variable(scalar_to_string(variable.get("name")?)?, scalar_to_string(variable.get("value")?)?))
}

/// Collects the content of a `ConfigMap` or `Secret`: variables and whole files.
fn collect_data(files: &Mapping, is_encoded: bool, entries: &mut Vec<YamlEntry>) {
    for (name, content) in files {
        let (Some(name), Some(mut content)) = (name.as_str(), scalar_to_string(content)) else { continue };
        if is_encoded {
            let decoded = STANDARD.decode(content.trim()).ok().and_then(|bytes| String::from_utf8(bytes).ok());
            content = decoded.unwrap_or_default();
        }
        if [".yml", ".yaml", ".env", ".conf"].iter().any(|end| name.ends_with(end)) {
            entries.push(YamlEntry::EmbeddedFile(content));
        } else {
            entries.push(YamlEntry::Variable(name.to_owned(), content));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variable(name: &str, value: &str) -> YamlEntry {
        YamlEntry::Variable(name.to_owned(), value.to_owned())
    }

    fn property(name: &str, value: &str) -> YamlEntry {
        YamlEntry::Property(name.to_owned(), value.to_owned())
    }

    #[test]
    fn settings_are_named_by_their_path() {
        let parsed =
            parse("iam:\n  baseUrl: https://a\n  issuer:\noidc:\n  providers:\n  - name: x\n    trusted: [a, 1]\n");
        let expected = [
            property("iam.baseUrl", "https://a"),
            property("iam.issuer", ""),
            property("oidc.providers[0].name", "x"),
            property("oidc.providers[0].trusted", "a,1"),
        ];
        assert_eq!(parsed.unwrap(), expected);
    }

    #[test]
    fn container_variables_are_found_in_every_form() {
        let compose = "x: &d {IAM_PORT: 80}\nservices:\n  a:\n    environment:\n      <<: *d\n      IAM_HOST: h\n  b:\n    env_file: [a.env]\n    environment: [IAM_HOST=i, X]\n";
        let parsed = parse(compose).unwrap();
        assert_eq!(parsed.len(), 4);
        assert!(parsed.contains(&YamlEntry::FileReference("a.env".to_owned())));
        assert!(
            [variable("IAM_PORT", "80"), variable("IAM_HOST", "h"), variable("IAM_HOST", "i")]
                .iter()
                .all(|one| parsed.contains(one))
        );

        let kubernetes = "apiVersion: v1\nkind: ConfigMap\ndata:\n  IAM_HOST: h\n  application-oidc.yml: |\n    oidc: {}\n---\n\
                          apiVersion: v1\nkind: Secret\ndata: {IAM_DB_PASSWORD: cHdk}\nstringData: {B: c}\n---\n\
                          apiVersion: apps/v1\nspec: {containers: [{env: [{name: IAM_PORT, value: '80'}, {name: S, valueFrom: {}}]}]}\n";
        let expected = [
            variable("IAM_HOST", "h"),
            YamlEntry::EmbeddedFile("oidc: {}\n".to_owned()),
            variable("IAM_DB_PASSWORD", "pwd"),
            variable("B", "c"),
            variable("IAM_PORT", "80"),
        ];
        assert_eq!(parse(kubernetes).unwrap(), expected);
    }

    #[test]
    fn invalid_yaml_is_reported_by_line_and_not_quoted() {
        assert_eq!(parse("a: 1\nb: [s3cret\n").unwrap_err(), YamlFileError::InvalidLine(3));
        assert_eq!(parse("s3cret word\n").unwrap_err(), YamlFileError::UnrecognisedFormat);
    }
}
