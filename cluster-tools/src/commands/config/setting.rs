//! The translation of each INDIGO IAM setting, read from `settings.txt`.

use std::sync::LazyLock;

const TABLE: &str = include_str!("settings.txt");

/// The largest edit distance at which a name is treated as a typo of another.
const TYPING_MISTAKES: usize = 2;

/// An INDIGO IAM setting.
#[derive(Clone, Debug)]
pub(super) struct Setting {
    /// The environment variable, or the YAML property if there is no variable.
    pub(super) name: &'static str,
    /// The YAML property; empty if there is none.
    property: &'static str,
    pub(super) outcome: Outcome,
}

/// The translation of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// It becomes an option of `woadctl realm create`.
    Option { name: &'static str, reading: &'static str },
    /// It is combined with other settings.
    Used(&'static str),
    /// Woad configures this somewhere else.
    Elsewhere(&'static str),
    /// Woad does not support this yet.
    Later(&'static str),
    /// It does not apply to Woad.
    Nothing(&'static str),
}

static SETTINGS: LazyLock<Vec<Setting>> = LazyLock::new(|| {
    let (mut all, mut outcome) = (Vec::new(), None);
    for line in TABLE.lines().filter(|line| !line.starts_with('#')) {
        let Some(names) = line.strip_prefix("    ") else {
            outcome = read(line);
            continue;
        };
        let Some(outcome) = outcome else { continue };
        let (name, property) = names.split_once(' ').unwrap_or((names, ""));
        let is_property = name.starts_with(|first: char| first.is_ascii_lowercase()) && !name.contains('=');
        all.push(Setting { name, property: if is_property { name } else { property }, outcome });
    }
    all
});

fn read(line: &'static str) -> Option<Outcome> {
    let (kind, text) = line.split_once(' ')?;
    Some(match kind {
        "option" => {
            let (name, reading) = text.split_once(' ')?;
            Outcome::Option { name, reading }
        }
        "used" => Outcome::Used(text),
        "elsewhere" => Outcome::Elsewhere(text),
        "later" => Outcome::Later(text),
        "nothing" => Outcome::Nothing(text),
        _ => return None,
    })
}

/// Returns all known settings.
pub(super) fn all() -> &'static [Setting] {
    &SETTINGS
}

/// Finds a setting by name: a variable, or `profile=NAME`.
pub(super) fn named(name: &str) -> Option<&'static Setting> {
    all().iter().find(|setting| setting.name == name)
}

/// Normalises a YAML property name. Hyphens, underscores and letter case are not significant.
pub(super) fn plain(property: &str) -> String {
    property.chars().filter(|c| !matches!(c, '-' | '_')).collect::<String>().to_ascii_lowercase()
}

/// Finds the setting that a YAML property belongs to, and returns whether the property is that setting itself rather
/// than one below it.
pub(super) fn at(property: &str) -> Option<(&'static Setting, bool)> {
    let wanted = plain(property);
    let within = |setting: &&Setting| {
        let rest = wanted.strip_prefix(&plain(setting.property)).filter(|_| !setting.property.is_empty());
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
    };
    let nearest = all().iter().filter(within).max_by_key(|setting| setting.property.len())?;
    Some((nearest, plain(nearest.property) == wanted))
}

/// Returns the name of the setting that a misspelt name most likely refers to.
pub(super) fn like(name: &str) -> Option<&'static str> {
    let distance = |setting: &Setting| strsim::damerau_levenshtein(name, setting.name);
    let nearest = all().iter().min_by_key(|setting| distance(setting))?;
    (distance(nearest) <= TYPING_MISTAKES).then_some(nearest.name)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_line_of_the_table_is_understood_and_no_name_has_two_outcomes() {
        for line in TABLE.lines().filter(|line| !line.starts_with('#') && !line.is_empty()) {
            assert!(line.starts_with("    ") || read(line).is_some(), "{line}");
        }
        let names: BTreeSet<_> = all().iter().map(|setting| setting.name).collect();
        assert_eq!(names.len(), all().len());
        assert!(names.len() > 200, "{}", names.len());
    }

    #[test]
    fn names_are_found_as_files_have_them() {
        let found = |property| at(property).map(|(setting, exactly)| (setting.name, exactly));
        assert_eq!(found("iam.base-url"), Some(("IAM_BASE_URL", true)));
        assert_eq!(found("oidc.providers[0].client.clientSecret"), Some(("oidc.providers", false)));
        assert_eq!(found("oidcs"), None);
    }

    #[test]
    fn typing_mistakes_are_recognised() {
        // The second typo is from INDIGO IAM's documentation.
        for (written, meant) in [
            ("IAM_TOP_BAR_TITLE", "IAM_TOPBAR_TITLE"),
            ("IAM_LOGO_HEIGTH", "IAM_LOGO_HEIGHT"),
            ("IAM_ORGANIZATION_NAME", "IAM_ORGANISATION_NAME"),
        ] {
            assert_eq!(like(written), Some(meant));
        }
        assert_eq!(like("IAM_CILOGON_CLIENT_ID"), None);
    }
}
