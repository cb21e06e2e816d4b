//! The translation of each INDIGO IAM setting, read from `settings.txt`.

use std::sync::LazyLock;

const TABLE: &str = include_str!("settings.txt");

/// The largest edit distance at which a name is treated as a typo of another.
const MAX_TYPO_DISTANCE: usize = 2;

/// An INDIGO IAM setting.
#[derive(Clone, Debug)]
pub(super) struct IndigoSetting {
    /// The environment variable, or the YAML property if there is no variable.
    pub(super) name: &'static str,
    /// The YAML property; empty if there is none.
    property: &'static str,
    pub(super) translation: Translation,
}

/// The translation of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Translation {
    /// It becomes an option of `woadctl realm create`.
    RealmOption { name: &'static str, syntax: &'static str },
    /// It is combined with other settings.
    Used(&'static str),
    /// Woad configures this somewhere else.
    ConfiguredElsewhere(&'static str),
    /// Woad does not support this yet.
    Unsupported(&'static str),
    /// It does not apply to Woad.
    NotApplicable(&'static str),
}

static SETTINGS: LazyLock<Vec<IndigoSetting>> = LazyLock::new(|| {
    let mut settings = Vec::new();
    let mut translation = None;
    for line in TABLE.lines().filter(|line| !line.starts_with('#')) {
        let Some(names) = line.strip_prefix("    ") else {
            translation = parse_translation(line);
            continue;
        };
        let Some(translation) = translation else { continue };
        let (name, property) = names.split_once(' ').unwrap_or((names, ""));
        let is_property = name.starts_with(|first: char| first.is_ascii_lowercase()) && !name.contains('=');
        settings.push(IndigoSetting { name, property: if is_property { name } else { property }, translation });
    }
    settings
});

fn parse_translation(line: &'static str) -> Option<Translation> {
    let (kind, text) = line.split_once(' ')?;
    Some(match kind {
        "option" => {
            let (name, syntax) = text.split_once(' ')?;
            Translation::RealmOption { name, syntax }
        }
        "used" => Translation::Used(text),
        "elsewhere" => Translation::ConfiguredElsewhere(text),
        "later" => Translation::Unsupported(text),
        "nothing" => Translation::NotApplicable(text),
        _ => return None,
    })
}

/// Returns all known settings.
pub(super) fn all() -> &'static [IndigoSetting] {
    &SETTINGS
}

/// Finds a setting by name: a variable, or `profile=NAME`.
pub(super) fn find_by_name(name: &str) -> Option<&'static IndigoSetting> {
    all().iter().find(|setting| setting.name == name)
}

/// Normalises a YAML property name. Hyphens, underscores and letter case are not significant.
pub(super) fn normalise_property(property: &str) -> String {
    property.chars().filter(|c| !matches!(c, '-' | '_')).collect::<String>().to_ascii_lowercase()
}

/// Finds the setting that a YAML property belongs to, and returns whether the property is that setting itself rather
/// than one below it.
pub(super) fn find_by_property(property: &str) -> Option<(&'static IndigoSetting, bool)> {
    let normalised = normalise_property(property);
    let is_prefix = |setting: &&IndigoSetting| {
        let rest =
            normalised.strip_prefix(&normalise_property(setting.property)).filter(|_| !setting.property.is_empty());
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
    };
    let nearest = all().iter().filter(is_prefix).max_by_key(|setting| setting.property.len())?;
    Some((nearest, normalise_property(nearest.property) == normalised))
}

/// Returns the name of the setting that a misspelt name most likely refers to.
pub(super) fn suggest_name(name: &str) -> Option<&'static str> {
    let distance = |setting: &IndigoSetting| strsim::damerau_levenshtein(name, setting.name);
    let nearest = all().iter().min_by_key(|setting| distance(setting))?;
    (distance(nearest) <= MAX_TYPO_DISTANCE).then_some(nearest.name)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_table_line_parses_and_no_name_has_two_translations() {
        for line in TABLE.lines().filter(|line| !line.starts_with('#') && !line.is_empty()) {
            assert!(line.starts_with("    ") || parse_translation(line).is_some(), "{line}");
        }
        let names: BTreeSet<_> = all().iter().map(|setting| setting.name).collect();
        assert_eq!(names.len(), all().len());
        assert!(names.len() > 200, "{}", names.len());
    }

    #[test]
    fn properties_are_found_in_any_spelling() {
        let lookup = |property| find_by_property(property).map(|(setting, is_exact)| (setting.name, is_exact));
        assert_eq!(lookup("iam.base-url"), Some(("IAM_BASE_URL", true)));
        assert_eq!(lookup("oidc.providers[0].client.clientSecret"), Some(("oidc.providers", false)));
        assert_eq!(lookup("oidcs"), None);
    }

    #[test]
    fn typing_mistakes_are_recognised() {
        // The second typo is from INDIGO IAM's documentation.
        for (typo, expected) in [
            ("IAM_TOP_BAR_TITLE", "IAM_TOPBAR_TITLE"),
            ("IAM_LOGO_HEIGTH", "IAM_LOGO_HEIGHT"),
            ("IAM_ORGANIZATION_NAME", "IAM_ORGANISATION_NAME"),
        ] {
            assert_eq!(suggest_name(typo), Some(expected));
        }
        assert_eq!(suggest_name("IAM_CILOGON_CLIENT_ID"), None);
    }
}
