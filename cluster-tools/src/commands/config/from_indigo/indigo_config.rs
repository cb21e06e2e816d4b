//! INDIGO IAM's configuration, merged from the operator's files in any supported format.

use std::path::Path;

use zeroize::Zeroizing;

use super::env_file::{self, is_env_file};
use super::indigo_setting::{self, IndigoSetting, Translation};
use super::interpolation::{Fallback, ValuePart, VariableReference, escape_literal, refers_to, split_value};
use super::yaml::{self, YamlEntry};
use crate::error::CliError;
use crate::input;

/// The maximum number of settings in YAML files. INDIGO IAM has a few hundred, and each is compared with all others.
const MAX_YAML_SETTINGS: usize = 2000;
/// The maximum depth of files embedded in other files. Deeper ones are ignored.
const MAX_NESTING: usize = 3;
/// The maximum number of references to follow for one value. More are treated as a cycle.
const MAX_REFERENCES: usize = 32;
/// The Java option that selects the active Spring profiles.
const PROFILES_OPTION: &str = "-Dspring.profiles.active=";

/// One variable or property from an input file.
pub(super) struct ConfigEntry {
    /// The name as written in the file.
    pub(super) name: String,
    /// The INDIGO IAM setting with this name, or `None` if it is unknown.
    pub(super) setting: Option<&'static IndigoSetting>,
    /// The value, with its references unexpanded. It may be secret.
    value: Zeroizing<String>,
    /// The file and line of the entry.
    pub(super) location: String,
}

/// The entries of all input files. Later values override earlier ones, as in the systems that the files come from.
#[derive(Default)]
pub(super) struct IndigoConfig {
    entries: Vec<ConfigEntry>,
    /// Further files that the input refers to, as pairs of the referring file and the name.
    pub(super) referenced_files: Vec<(String, String)>,
}

/// The name of a referenced variable that no file defines.
struct UnresolvedReference(String);

impl IndigoConfig {
    /// Reads all files.
    ///
    /// # Errors
    /// When a file cannot be read, or is not a configuration file.
    pub(super) fn read(files: &[impl AsRef<Path>]) -> Result<Self, CliError> {
        let mut config = Self::default();
        for path in files.iter().map(AsRef::as_ref) {
            let text = input::read_text(path)?;
            let name = if path == Path::new("-") { "standard input".to_owned() } else { path.display().to_string() };
            config.add(&name, &text, MAX_NESTING).map_err(|reason| CliError::Usage(format!("{name}: {reason}")))?;
        }
        config.add_profiles();
        Ok(config)
    }

    fn add(&mut self, file: &str, text: &str, depth: usize) -> Result<(), String> {
        let location = file.to_owned();
        if is_env_file(text) {
            for env_file::EnvVariable { line, name, value } in
                env_file::parse(text).map_err(|error| error.to_string())?
            {
                self.push(name, value.unwrap_or_default(), format!("{location}:{line}"));
            }
            return Ok(());
        }
        let yaml_entries = yaml::parse(text).map_err(|error| error.to_string())?;
        if self.entries.len() + yaml_entries.len() > MAX_YAML_SETTINGS {
            return Err(format!("has more than {MAX_YAML_SETTINGS} settings"));
        }
        for yaml_entry in yaml_entries {
            match yaml_entry {
                YamlEntry::Variable(name, value) => self.push(name, value, location.clone()),
                YamlEntry::Property(name, value) => self.push(name, escape_literal(&value), location.clone()),
                YamlEntry::FileReference(name) => self.referenced_files.push((location.clone(), name)),
                YamlEntry::EmbeddedFile(text) if depth > 0 => self.add(file, &text, depth - 1)?,
                YamlEntry::EmbeddedFile(_) => {}
            }
        }
        Ok(())
    }

    fn push(&mut self, name: String, value: String, location: String) {
        let setting = indigo_setting::find_by_name(&name)
            .or_else(|| indigo_setting::find_by_property(&name).map(|(setting, _)| setting));
        self.entries.push(ConfigEntry { name, setting, value: value.into(), location });
    }

    /// Adds each active Spring profile as an entry of its own.
    fn add_profiles(&mut self) {
        let options = self.get("IAM_JAVA_OPTS").into_iter().flat_map(|(entry, value)| {
            let profiles = value
                .split_whitespace()
                .filter_map(|word| word.trim_matches(['"', '\'']).strip_prefix(PROFILES_OPTION));
            profiles.map(|names| (names.to_owned(), entry.location.clone())).collect::<Vec<_>>()
        });
        let variable = self.get("SPRING_PROFILES_ACTIVE").map(|(entry, value)| (value, entry.location.clone()));
        let profile_lists: Vec<(String, String)> = options.chain(variable).collect();
        for (names, location) in profile_lists {
            for name in names.split(',').map(str::trim).filter(|name| !name.is_empty()) {
                self.push(format!("profile={name}"), String::new(), location.clone());
            }
        }
    }

    /// Returns all entries, in order.
    pub(super) fn iter(&self) -> impl Iterator<Item = &ConfigEntry> {
        self.entries.iter()
    }

    /// Returns the entry of a setting with its resolved value, or `None` if it is unset, empty or cannot be resolved.
    pub(super) fn get(&self, name: &str) -> Option<(&ConfigEntry, String)> {
        let entry = self.find_last(name)?;
        let value = self.resolve(&entry.value).ok()?;
        Some((entry, value.trim().to_owned())).filter(|(_, value)| !value.is_empty())
    }

    fn find_last(&self, name: &str) -> Option<&ConfigEntry> {
        debug_assert!(indigo_setting::find_by_name(name).is_some(), "{name} is not listed in settings.txt");
        let is_exact = |entry: &&ConfigEntry| {
            entry.name == name || indigo_setting::find_by_property(&entry.name).is_some_and(|(_, is_exact)| is_exact)
        };
        self.entries
            .iter()
            .rev()
            .filter(|entry| entry.setting.is_some_and(|setting| setting.name == name))
            .find(is_exact)
    }

    /// Returns the entries under a YAML property: the rest of each name, in lower case and without hyphens, and its
    /// value.
    pub(super) fn entries_under<'a>(&'a self, name: &'a str) -> impl Iterator<Item = (String, String)> + 'a {
        let relative_name = move |entry: &ConfigEntry| {
            Some(indigo_setting::normalise_property(&entry.name).strip_prefix(name)?.strip_prefix('.')?.to_owned())
        };
        self.entries
            .iter()
            .filter_map(move |entry| Some((relative_name(entry)?, self.resolve(&entry.value).ok()?.trim().to_owned())))
    }

    /// Returns the entries that are needed for the translation but refer to an undefined variable, each with that
    /// variable's name.
    pub(super) fn unresolved_entries(&self) -> impl Iterator<Item = (&ConfigEntry, String)> {
        let is_translated = |setting: &IndigoSetting| {
            matches!(setting.translation, Translation::RealmOption { .. } | Translation::Used(_))
        };
        let used = self.entries.iter().filter(move |entry| entry.setting.is_some_and(is_translated));
        used.filter_map(|entry| Some((entry, self.resolve(&entry.value).err()?.0)))
    }

    /// Returns whether any value refers to this name.
    pub(super) fn is_referenced(&self, name: &str) -> bool {
        self.entries.iter().any(|entry| refers_to(&entry.value, name))
    }

    /// Returns whether an entry has one of these values, ignoring letter case.
    pub(super) fn is_one_of(entry: &ConfigEntry, values: &[&str]) -> bool {
        values.iter().any(|value| entry.value.trim().eq_ignore_ascii_case(value))
    }

    /// Expands the references in a value.
    fn resolve(&self, value: &str) -> Result<String, UnresolvedReference> {
        self.resolve_with_budget(value, &mut { MAX_REFERENCES })
    }

    /// Expands the references in a value. `budget` is the number of references that may still be followed.
    fn resolve_with_budget(&self, value: &str, budget: &mut usize) -> Result<String, UnresolvedReference> {
        let mut out = String::new();
        for part in split_value(value) {
            match part {
                ValuePart::Text(text) => out.push_str(text),
                ValuePart::Reference(VariableReference { name, empty_is_unset, fallback }) => {
                    *budget = budget.checked_sub(1).ok_or_else(|| UnresolvedReference("itself".to_owned()))?;
                    let referenced = self
                        .find_referenced_value(name)
                        .map(|referenced| self.resolve_with_budget(referenced, budget))
                        .transpose()?;
                    let referenced = referenced.filter(|referenced| !(empty_is_unset && referenced.is_empty()));
                    out.push_str(&match (referenced, fallback) {
                        (Some(_), Fallback::Alternative(text)) | (None, Fallback::Default(text)) => {
                            self.resolve_with_budget(text, budget)?
                        }
                        (Some(referenced), _) => referenced,
                        (None, Fallback::Alternative(_)) => String::new(),
                        (None, Fallback::None) => return Err(UnresolvedReference(name.to_owned())),
                    });
                }
            }
        }
        Ok(out)
    }

    /// Returns the value that a name in a reference stands for.
    fn find_referenced_value(&self, name: &str) -> Option<&str> {
        let is_candidate = |entry: &&ConfigEntry| {
            let is_same_setting = |setting: &IndigoSetting| {
                Some(setting.name) == indigo_setting::find_by_property(name).map(|(candidate, _)| candidate.name)
            };
            let is_match = entry.name == name || (name.contains('.') && entry.setting.is_some_and(is_same_setting));
            // Docker Compose passes variables through, as in `IAM_HOST: ${IAM_HOST}`, with the value in an earlier
            // file.
            is_match && !refers_to(&entry.value, name)
        };
        self.entries.iter().rev().find(is_candidate).map(|entry| entry.value.as_str())
    }
}
