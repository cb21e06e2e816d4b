//! Notes for the operator: how each setting was translated, and which manual steps remain.

use super::ScriptLine;
use super::indigo_config::IndigoConfig;
use super::indigo_setting::{self, Translation};

/// Substrings that mark a setting's name as that of a secret.
const SECRET_NAME_PARTS: [&str; 2] = ["PASSWORD", "SECRET"];
/// Secrets that appear in INDIGO IAM's documentation, or are its defaults.
const EXAMPLE_SECRETS: [&str; 7] =
    ["define_me_please", "pwd", "password", "secret", "actuator-password", "iam", "changeme"];
/// The prefixes of names that only INDIGO IAM uses.
const INDIGO_PREFIXES: [&str; 3] = ["IAM_", "VOMS_AA_", "profile="];

/// The manual steps that remain for the operator.
#[derive(Default)]
pub(super) struct MigrationNotes {
    actions: Vec<String>,
    /// The settings whose values cannot be translated.
    skipped: Vec<&'static str>,
}

/// Setting names grouped by outcome, in the order in which they first appear.
#[derive(Default)]
struct OutcomeGroups(Vec<(String, Vec<String>)>);

impl OutcomeGroups {
    fn add(&mut self, outcome: &str, name: &str) {
        let position = self.0.iter().position(|(existing, _)| existing == outcome);
        match position.and_then(|position| self.0.get_mut(position)) {
            Some((_, names)) if names.iter().any(|existing| existing == name) => {}
            Some((_, names)) => names.push(name.to_owned()),
            None => self.0.push((outcome.to_owned(), vec![name.to_owned()])),
        }
    }

    fn into_lines(self, heading: &str) -> Vec<ScriptLine> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let lines = self.0.into_iter().map(|(outcome, names)| format!("- {outcome} ({})", names.join(", ")));
        [String::new(), heading.to_owned()].into_iter().chain(lines).map(ScriptLine::Comment).collect()
    }
}

impl MigrationNotes {
    pub(super) fn add_action(&mut self, text: String) {
        if !self.actions.contains(&text) {
            self.actions.push(text);
        }
    }

    /// Marks a setting as not translated, and adds an action that gives the reason.
    pub(super) fn skip_setting(&mut self, setting: &'static str, reason: String) {
        self.skipped.push(setting);
        self.add_action(reason);
    }

    /// Adds an action for each secret that has a publicly known value.
    fn warn_about_example_secrets(&mut self, config: &IndigoConfig) {
        for entry in config.iter().filter(|entry| IndigoConfig::is_one_of(entry, &EXAMPLE_SECRETS)) {
            let name = entry.setting.map_or(entry.name.as_str(), |setting| setting.name).to_ascii_uppercase();
            if SECRET_NAME_PARTS.iter().any(|part| name.contains(part)) {
                self.add_action(format!(
                    "{} ({}) is a publicly known example value: change it, since it is a risk for as long as \
                     INDIGO IAM runs",
                    entry.name, entry.location
                ));
            }
        }
    }

    /// Returns all notes as comment lines, to follow the commands.
    pub(super) fn into_lines(mut self, config: &IndigoConfig) -> Vec<ScriptLine> {
        self.warn_about_example_secrets(config);
        for (file, name) in &config.referenced_files {
            self.add_action(format!(
                "{file} refers to the file {name}, which has more settings: pass that file too, if you have not"
            ));
        }
        for (referring, name) in config.unresolved_entries() {
            self.add_action(format!(
                "{} ({}) refers to {name}, which none of these files defines, and was not read",
                referring.name, referring.location
            ));
        }
        let [mut used, mut configured_elsewhere, mut unsupported, mut not_applicable, mut foreign] =
            [(); 5].map(|()| OutcomeGroups::default());
        for entry in config.iter() {
            let Some(setting) = entry.setting else {
                if config.is_referenced(&entry.name) {
                    used.add("referenced by other settings", &entry.name);
                } else if let Some(suggestion) = indigo_setting::suggest_name(&entry.name) {
                    self.add_action(format!(
                        "{} ({}) is not an INDIGO IAM setting; did you mean {suggestion}?",
                        entry.name, entry.location
                    ));
                } else if INDIGO_PREFIXES.iter().any(|start| entry.name.starts_with(start)) || entry.name.contains('.')
                {
                    self.add_action(format!(
                        "{} ({}) is not a known setting, and was not read",
                        entry.name, entry.location
                    ));
                } else {
                    foreign.add("not an INDIGO IAM setting", &entry.name);
                }
                continue;
            };
            match setting.translation {
                _ if self.skipped.contains(&setting.name) => {}
                Translation::RealmOption { name, .. } => used.add(&format!("--{name}"), setting.name),
                Translation::Used(text) => used.add(text, setting.name),
                Translation::ConfiguredElsewhere(position) => configured_elsewhere.add(position, setting.name),
                Translation::Unsupported(text) => unsupported.add(text, setting.name),
                Translation::NotApplicable(reason) => not_applicable.add(reason, setting.name),
            }
        }
        let mut actions = Vec::new();
        if !self.actions.is_empty() {
            let lines = self.actions.into_iter().map(|line| format!("- {line}"));
            actions = [String::new(), "ACTION REQUIRED".to_owned()]
                .into_iter()
                .chain(lines)
                .map(ScriptLine::Comment)
                .collect();
        }
        [
            actions,
            used.into_lines("TRANSLATED above"),
            configured_elsewhere.into_lines("CONFIGURED ELSEWHERE in Woad"),
            unsupported.into_lines("NOT SUPPORTED YET"),
            not_applicable.into_lines("NOT APPLICABLE in Woad"),
            foreign.into_lines("NOT READ"),
        ]
        .into_iter()
        .flatten()
        .collect()
    }
}
