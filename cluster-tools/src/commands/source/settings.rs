//! Generates a command-line option for each identity source setting.

use std::path::PathBuf;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches, value_parser};
use woad_admin_api::Secret;
use woad_admin_api::identity_source::SourceSettingValues;
use woad_settings::source_setting::{SETTINGS, SettingType, SourceKind, SourceSetting};

use crate::error::CliError;
use crate::input;

const UNSET: &str = "unset";

/// The settings whose option has a different name, each with that option. The setting's name is a hidden alias.
const OPTION_NAMES: [(&str, &str); 9] = [
    ("base", "base-dn"),
    ("group_base", "group-base-dn"),
    ("newcomers", "jit"),
    ("institutes", "idps"),
    ("second_factor", "mfa"),
    ("trust_addresses", "trust-emails"),
    ("equal_addresses", "equal-emails"),
    ("secret_ends", "secret-expires"),
    ("vouches_for", "reauth-interval"),
];

enum SettingInput {
    Text(String),
    File(PathBuf),
    Default,
}

/// The settings given on the command line, by their names in the API.
pub(crate) struct SourceSettingArgs(Vec<(String, SettingInput)>);

/// Returns whether a setting is read from a file. Secrets do not belong on a command line, and certificates and
/// metadata come as files.
const fn is_file(setting: &SourceSetting) -> bool {
    matches!(setting.value_type, SettingType::Secret | SettingType::Pem | SettingType::Xml)
}

fn help_heading(setting: &SourceSetting) -> &'static str {
    match setting.kinds {
        [SourceKind::Ldap] => "Directories",
        [SourceKind::Saml] => "SAML",
        kinds if kinds.contains(&SourceKind::Ldap) => "Settings",
        _ => "Providers",
    }
}

/// Returns the name of a setting in the API, given that name or the name of its option.
pub(super) fn to_setting_name(name: &str) -> String {
    let renamed = OPTION_NAMES.iter().find(|(_, option)| *option == name.replace('_', "-"));
    renamed.map_or(name, |(setting, _)| *setting).replace('-', "_")
}

/// Adds the option to a rejection that names a setting whose option has a different name.
pub(super) fn add_option_hint(error: CliError) -> CliError {
    let reason = error.reason();
    let is_named = |setting: &str| {
        reason.split_once(": ").is_some_and(|(name, _)| name.eq_ignore_ascii_case(setting))
            || reason.strip_suffix(setting).is_some_and(|rest| rest.ends_with("no setting "))
    };
    match OPTION_NAMES.iter().find(|(setting, _)| is_named(setting)) {
        Some((_, option)) => error.with_message(format!("{reason} (option --{option})")),
        None => error,
    }
}

/// Parses one of the choices. The API's `refuse` is listed as `reject`, and both spellings are sent as `refuse`.
fn choice_parser(choices: &'static [&'static str]) -> impl TypedValueParser<Value = String> {
    let values = choices.iter().map(|&choice| {
        if choice == "refuse" { PossibleValue::new("reject").alias(choice) } else { PossibleValue::new(choice) }
    });
    PossibleValuesParser::new(values)
        .map(|choice: String| if choice.eq_ignore_ascii_case("reject") { "refuse".to_owned() } else { choice })
}

fn build_arg(setting: &'static SourceSetting) -> Arg {
    let long_name = format!("{}{}", setting.name.replace('_', "-"), if is_file(setting) { "-file" } else { "" });
    let help = setting.help.strip_suffix('.').unwrap_or(setting.help);
    // clap needs names that live as long as the program.
    let long_name: &'static str = long_name.leak();
    let option = Arg::new(setting.name).help_heading(help_heading(setting));
    let option = match OPTION_NAMES.iter().find(|(name, _)| *name == setting.name) {
        Some((name, renamed)) => option.long(*renamed).alias(long_name).help(format!("{help} [setting: {name}]")),
        None => option.long(long_name).help(help),
    };
    match setting.value_type {
        SettingType::Secret | SettingType::Pem | SettingType::Xml => {
            option.value_name("FILE").value_parser(value_parser!(PathBuf))
        }
        SettingType::Switch => option.value_name("BOOL").num_args(0..=1).default_missing_value("true"),
        SettingType::Choice(choices) => option.value_name("WORD").value_parser(choice_parser(choices)),
        SettingType::Words => option.value_name("WORD").action(ArgAction::Append),
        SettingType::Lines => option.value_name("LINE").action(ArgAction::Append),
        SettingType::Text => option.value_name("TEXT"),
        SettingType::Url => option.value_name("URL"),
        SettingType::Number(..) => option.value_name("NUMBER"),
        SettingType::Duration => option.value_name("DURATION"),
        SettingType::Date => option.value_name("DAY"),
    }
}

impl Args for SourceSettingArgs {
    fn augment_args(command: Command) -> Command {
        let unset = Arg::new(UNSET).long(UNSET).value_name("SETTING").action(ArgAction::Append);
        command
            .arg(unset.help("Reset a setting to its default, or remove a secret, by setting or option name"))
            .args(SETTINGS.iter().copied().map(build_arg))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for SourceSettingArgs {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let read_input = |setting: &SourceSetting| {
            if is_file(setting) {
                return matches.get_one::<PathBuf>(setting.name).cloned().map(SettingInput::File);
            }
            Some(SettingInput::Text(matches.get_many::<String>(setting.name)?.cloned().collect::<Vec<_>>().join("\n")))
        };
        let unset = matches
            .get_many::<String>(UNSET)
            .into_iter()
            .flatten()
            .map(|name| (to_setting_name(name), SettingInput::Default));
        Ok(Self(
            unset
                .chain(SETTINGS.iter().filter_map(|setting| Some((setting.name.to_owned(), read_input(setting)?))))
                .collect(),
        ))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        self.0.extend(Self::from_arg_matches(matches)?.0);
        Ok(())
    }
}

impl SourceSettingArgs {
    /// Returns the settings, reading those that were given as files.
    pub(super) fn into_settings(self) -> Result<SourceSettingValues, CliError> {
        let resolve_input = |provided| match provided {
            SettingInput::Text(text) => Ok(Some(Secret(text.into()))),
            SettingInput::File(path) => input::read_text(&path).map(|text| Some(Secret(text))),
            SettingInput::Default => Ok(None),
        };
        self.0.into_iter().map(|(name, provided)| Ok((name, resolve_input(provided)?))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unset_accepts_setting_and_option_names() {
        for (setting, option) in OPTION_NAMES {
            assert!(SETTINGS.iter().any(|known| known.name == setting), "{setting}");
            assert!(SETTINGS.iter().all(|known| known.name != option.replace('-', "_")), "{option}");
            for name in [setting, option, setting.replace('_', "-").as_str()] {
                assert_eq!(to_setting_name(name), setting);
            }
        }
        assert_eq!(to_setting_name("bind-dn"), "bind_dn");
    }
}
