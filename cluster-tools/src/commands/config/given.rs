//! INDIGO IAM's configuration, merged from the operator's files in any supported format.

use std::path::Path;

use zeroize::Zeroizing;

use super::env::{self, is_environment};
use super::reference::{Or, Part, Reference, literal, parts, refers};
use super::setting::{self, Outcome, Setting};
use super::yaml::{self, Said};
use crate::failure::Failure;
use crate::input;

/// The maximum depth of files embedded in other files. Deeper ones are ignored.
const DEPTH: usize = 3;
/// The maximum number of references to follow for one value. More are treated as a cycle.
const REFERENCES: usize = 32;
/// The Java option that selects the active Spring profiles.
const PROFILES: &str = "-Dspring.profiles.active=";

/// One variable or property from an input file.
pub(super) struct Given {
    /// The name as written in the file.
    pub(super) name: String,
    /// The INDIGO IAM setting with this name, or `None` if it is unknown.
    pub(super) setting: Option<&'static Setting>,
    /// The value, with its references unexpanded. It may be secret.
    value: Zeroizing<String>,
    /// The file and line of the entry.
    pub(super) place: String,
}

/// The entries of all input files. Later values override earlier ones, as in the systems that the files come from.
#[derive(Default)]
pub(super) struct AllGiven {
    all: Vec<Given>,
    /// Further files that the input refers to, as pairs of the referring file and the name.
    pub(super) named: Vec<(String, String)>,
}

/// The name of a referenced variable that no file defines.
struct Unresolved(String);

impl AllGiven {
    /// Reads all files.
    ///
    /// # Errors
    /// When a file cannot be read, or is not a configuration file.
    pub(super) fn read(files: &[impl AsRef<Path>]) -> Result<Self, Failure> {
        let mut all = Self::default();
        for path in files.iter().map(AsRef::as_ref) {
            let text = input::text(path)?;
            let name = if path == Path::new("-") { "standard input".to_owned() } else { path.display().to_string() };
            all.add(&name, &text, DEPTH).map_err(|why| Failure::Usage(format!("{name}: {why}")))?;
        }
        all.add_profiles();
        Ok(all)
    }

    fn add(&mut self, file: &str, text: &str, depth: usize) -> Result<(), String> {
        let place = file.to_owned();
        if is_environment(text) {
            for env::Variable { line, name, value } in env::read(text).map_err(|fault| fault.to_string())? {
                self.push(name, value.unwrap_or_default(), format!("{place}:{line}"));
            }
            return Ok(());
        }
        for said in yaml::read(text).map_err(|fault| fault.to_string())? {
            match said {
                Said::Variable(name, value) => self.push(name, value, place.clone()),
                Said::Property(name, value) => self.push(name, literal(&value), place.clone()),
                Said::Named(name) => self.named.push((place.clone(), name)),
                Said::File(text) if depth > 0 => self.add(file, &text, depth - 1)?,
                Said::File(_) => {}
            }
        }
        Ok(())
    }

    fn push(&mut self, name: String, value: String, place: String) {
        let setting = setting::named(&name).or_else(|| setting::at(&name).map(|(setting, _)| setting));
        self.all.push(Given { name, setting, value: value.into(), place });
    }

    /// Adds each active Spring profile as an entry of its own.
    fn add_profiles(&mut self) {
        let options = self.get("IAM_JAVA_OPTS").into_iter().flat_map(|(given, value)| {
            let named =
                value.split_whitespace().filter_map(|word| word.trim_matches(['"', '\'']).strip_prefix(PROFILES));
            named.map(|names| (names.to_owned(), given.place.clone())).collect::<Vec<_>>()
        });
        let variable = self.get("SPRING_PROFILES_ACTIVE").map(|(given, value)| (value, given.place.clone()));
        let all: Vec<(String, String)> = options.chain(variable).collect();
        for (names, place) in all {
            for name in names.split(',').map(str::trim).filter(|name| !name.is_empty()) {
                self.push(format!("profile={name}"), String::new(), place.clone());
            }
        }
    }

    /// Returns all entries, in order.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Given> {
        self.all.iter()
    }

    /// Returns the entry of a setting with its resolved value, or `None` if it is unset, empty or cannot be resolved.
    pub(super) fn get(&self, name: &str) -> Option<(&Given, String)> {
        let given = self.last(name)?;
        let value = self.resolved(&given.value).ok()?;
        Some((given, value.trim().to_owned())).filter(|(_, value)| !value.is_empty())
    }

    fn last(&self, name: &str) -> Option<&Given> {
        debug_assert!(setting::named(name).is_some(), "{name} is not listed in settings.txt");
        let exactly =
            |given: &&Given| given.name == name || setting::at(&given.name).is_some_and(|(_, exactly)| exactly);
        self.all.iter().rev().filter(|given| given.setting.is_some_and(|setting| setting.name == name)).find(exactly)
    }

    /// Returns the entries under a YAML property: the rest of each name, in lower case and without hyphens, and its
    /// value.
    pub(super) fn below<'a>(&'a self, name: &'a str) -> impl Iterator<Item = (String, String)> + 'a {
        let rest =
            move |given: &Given| Some(setting::plain(&given.name).strip_prefix(name)?.strip_prefix('.')?.to_owned());
        self.all
            .iter()
            .filter_map(move |given| Some((rest(given)?, self.resolved(&given.value).ok()?.trim().to_owned())))
    }

    /// Returns the entries that are needed for the translation but refer to an undefined variable, each with that
    /// variable's name.
    pub(super) fn unresolved(&self) -> impl Iterator<Item = (&Given, String)> {
        let counts = |setting: &Setting| matches!(setting.outcome, Outcome::Option { .. } | Outcome::Used(_));
        let used = self.all.iter().filter(move |given| given.setting.is_some_and(counts));
        used.filter_map(|given| Some((given, self.resolved(&given.value).err()?.0)))
    }

    /// Returns whether any value refers to this name.
    pub(super) fn is_referred_to(&self, name: &str) -> bool {
        self.all.iter().any(|given| refers(&given.value, name))
    }

    /// Returns whether an entry has one of these values, ignoring letter case.
    pub(super) fn is_one_of(given: &Given, values: &[&str]) -> bool {
        values.iter().any(|value| given.value.trim().eq_ignore_ascii_case(value))
    }

    /// Expands the references in a value.
    fn resolved(&self, value: &str) -> Result<String, Unresolved> {
        self.followed(value, &mut { REFERENCES })
    }

    /// Expands the references in a value. `left` is the number of references that may still be followed.
    fn followed(&self, value: &str, left: &mut usize) -> Result<String, Unresolved> {
        let mut out = String::new();
        for part in parts(value) {
            match part {
                Part::Text(text) => out.push_str(text),
                Part::Reference(Reference { name, filled, or }) => {
                    *left = left.checked_sub(1).ok_or_else(|| Unresolved("itself".to_owned()))?;
                    let meant = self.meant(name).map(|meant| self.followed(meant, left)).transpose()?;
                    let meant = meant.filter(|meant| !(filled && meant.is_empty()));
                    out.push_str(&match (meant, or) {
                        (Some(_), Or::Instead(text)) | (None, Or::Default(text)) => self.followed(text, left)?,
                        (Some(meant), _) => meant,
                        (None, Or::Instead(_)) => String::new(),
                        (None, Or::Nothing) => return Err(Unresolved(name.to_owned())),
                    });
                }
            }
        }
        Ok(out)
    }

    /// Returns the value that a name in a reference stands for.
    fn meant(&self, name: &str) -> Option<&str> {
        let known = |given: &&Given| {
            let same = |setting: &Setting| Some(setting.name) == setting::at(name).map(|(known, _)| known.name);
            let is_meant = given.name == name || (name.contains('.') && given.setting.is_some_and(same));
            // Docker Compose passes variables through, as in `IAM_HOST: ${IAM_HOST}`, with the value in an earlier
            // file.
            is_meant && !refers(&given.value, name)
        };
        self.all.iter().rev().find(known).map(|given| given.value.as_str())
    }
}
