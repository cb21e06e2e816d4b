//! Parses YAML files with settings: INDIGO IAM's own, Docker Compose files and Kubernetes manifests.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize as _;
use yaml_serde::{Deserializer, Mapping, Value};

/// An entry found in a YAML file.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Said {
    /// An environment variable and its value.
    Variable(String, String),
    /// A YAML property, such as `iam.baseUrl`, and its value.
    Property(String, String),
    /// The content of a file that is embedded in this one.
    File(String),
    /// The name of another file with more settings.
    Named(String),
}

/// A file that cannot be parsed. The message never quotes the file, which may contain a secret.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Fault {
    #[error("line {0} is neither a variable (NAME=value) nor YAML")]
    Line(usize),
    #[error("contains neither variables (NAME=value) nor settings in YAML")]
    Whole,
}

/// Parses all entries of a file, which may contain several documents.
///
/// # Errors
/// When the file cannot be parsed: see [`Fault`].
pub(super) fn read(text: &str) -> Result<Vec<Said>, Fault> {
    let wrong = |error: yaml_serde::Error| error.location().map_or(Fault::Whole, |place| Fault::Line(place.line()));
    let mut all = Vec::new();
    for document in Deserializer::from_str(text) {
        let mut document = Value::deserialize(document).map_err(wrong)?;
        document.apply_merge().map_err(wrong)?;
        match &document {
            Value::Null => {}
            Value::Mapping(parts) if parts.contains_key("apiVersion") || parts.contains_key("services") => {
                deployed(&document, &mut all);
            }
            Value::Mapping(_) => properties("", &document, &mut all),
            _ => return Err(Fault::Whole),
        }
    }
    Ok(all)
}

/// Converts a scalar to the text of a variable. Returns `None` for any other value.
fn single(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Bool(yes) => Some(yes.to_string()),
        Value::Number(number) => Some(number.to_string()),
        Value::Null => Some(String::new()),
        _ => None,
    }
}

/// Collects the properties of a tree, each named by its path.
fn properties(path: &str, value: &Value, all: &mut Vec<Said>) {
    match value {
        Value::Mapping(parts) => {
            for (name, part) in parts {
                let name = single(name).unwrap_or_default();
                properties(&if path.is_empty() { name } else { format!("{path}.{name}") }, part, all);
            }
        }
        Value::Sequence(parts) if parts.iter().all(|part| single(part).is_some()) => {
            let text: Vec<String> = parts.iter().filter_map(single).collect();
            all.push(Said::Property(path.to_owned(), text.join(",")));
        }
        Value::Sequence(parts) => {
            for (place, part) in parts.iter().enumerate() {
                properties(&format!("{path}[{place}]"), part, all);
            }
        }
        value => all.extend(single(value).map(|text| Said::Property(path.to_owned(), text))),
    }
}

/// Collects the environment variables of containers, at any depth of a manifest.
fn deployed(value: &Value, all: &mut Vec<Said>) {
    let Value::Mapping(parts) = value else {
        value.as_sequence().into_iter().flatten().for_each(|part| deployed(part, all));
        return;
    };
    let is_secret = parts.get("kind").and_then(Value::as_str) == Some("Secret");
    for (name, part) in parts {
        match (name.as_str().unwrap_or_default(), part) {
            ("data" | "stringData", Value::Mapping(files)) => data(files, is_secret && name == "data", all),
            ("environment" | "env", Value::Mapping(variables)) => {
                let variable = |(name, value)| Some(Said::Variable(single(name)?, single(value)?));
                all.extend(variables.iter().filter_map(variable));
            }
            ("environment" | "env", Value::Sequence(variables)) => all.extend(variables.iter().filter_map(listed)),
            ("env_file", part) => named(part, all),
            _ => deployed(part, all),
        }
    }
}

/// Collects the names in `env_file`, where Docker Compose accepts one name, a list of names, or mappings with a path.
fn named(value: &Value, all: &mut Vec<Said>) {
    match value {
        Value::Sequence(parts) => parts.iter().for_each(|part| named(part, all)),
        Value::Mapping(parts) => all.extend(parts.get("path").and_then(single).map(Said::Named)),
        value => all.extend(single(value).map(Said::Named)),
    }
}

/// Parses an item of an environment list: `NAME=value`, or a mapping with name and value.
fn listed(variable: &Value) -> Option<Said> {
    if let Value::String(text) = variable {
        let (name, value) = text.split_once('=')?;
        return Some(Said::Variable(name.to_owned(), value.to_owned()));
    }
    Some(Said::Variable(single(variable.get("name")?)?, single(variable.get("value")?)?))
}

/// Collects the content of a `ConfigMap` or `Secret`: variables and whole files.
fn data(files: &Mapping, is_encoded: bool, all: &mut Vec<Said>) {
    for (name, content) in files {
        let (Some(name), Some(mut content)) = (name.as_str(), single(content)) else { continue };
        if is_encoded {
            let decoded = STANDARD.decode(content.trim()).ok().and_then(|bytes| String::from_utf8(bytes).ok());
            content = decoded.unwrap_or_default();
        }
        if [".yml", ".yaml", ".env", ".conf"].iter().any(|end| name.ends_with(end)) {
            all.push(Said::File(content));
        } else {
            all.push(Said::Variable(name.to_owned(), content));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variable(name: &str, value: &str) -> Said {
        Said::Variable(name.to_owned(), value.to_owned())
    }

    fn property(name: &str, value: &str) -> Said {
        Said::Property(name.to_owned(), value.to_owned())
    }

    #[test]
    fn settings_are_named_by_their_path() {
        let said =
            read("iam:\n  baseUrl: https://a\n  issuer:\noidc:\n  providers:\n  - name: x\n    trusted: [a, 1]\n");
        let expected = [
            property("iam.baseUrl", "https://a"),
            property("iam.issuer", ""),
            property("oidc.providers[0].name", "x"),
            property("oidc.providers[0].trusted", "a,1"),
        ];
        assert_eq!(said.unwrap(), expected);
    }

    #[test]
    fn containers_are_given_variables_in_many_ways() {
        let compose = "x: &d {IAM_PORT: 80}\nservices:\n  a:\n    environment:\n      <<: *d\n      IAM_HOST: h\n  b:\n    env_file: [a.env]\n    environment: [IAM_HOST=i, X]\n";
        let said = read(compose).unwrap();
        assert_eq!(said.len(), 4);
        assert!(said.contains(&Said::Named("a.env".to_owned())));
        assert!(
            [variable("IAM_PORT", "80"), variable("IAM_HOST", "h"), variable("IAM_HOST", "i")]
                .iter()
                .all(|one| said.contains(one))
        );

        let kubernetes = "apiVersion: v1\nkind: ConfigMap\ndata:\n  IAM_HOST: h\n  application-oidc.yml: |\n    oidc: {}\n---\n\
                          apiVersion: v1\nkind: Secret\ndata: {IAM_DB_PASSWORD: cHdk}\nstringData: {B: c}\n---\n\
                          apiVersion: apps/v1\nspec: {containers: [{env: [{name: IAM_PORT, value: '80'}, {name: S, valueFrom: {}}]}]}\n";
        let expected = [
            variable("IAM_HOST", "h"),
            Said::File("oidc: {}\n".to_owned()),
            variable("IAM_DB_PASSWORD", "pwd"),
            variable("B", "c"),
            variable("IAM_PORT", "80"),
        ];
        assert_eq!(read(kubernetes).unwrap(), expected);
    }

    #[test]
    fn what_is_neither_is_refused_by_its_line_and_not_quoted() {
        assert_eq!(read("a: 1\nb: [s3cret\n").unwrap_err(), Fault::Line(3));
        assert_eq!(read("s3cret word\n").unwrap_err(), Fault::Whole);
    }
}
