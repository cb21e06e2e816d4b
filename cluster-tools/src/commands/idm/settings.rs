//! Generates a command-line option for each identity source setting.

use std::path::PathBuf;

use clap::builder::PossibleValuesParser;
use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches, value_parser};
use woad_admin_api::Secret;
use woad_admin_api::idm::Settings;
use woad_settings::idm::{Kind, SETTINGS, Setting, Type};

use crate::failure::Failure;
use crate::input;

const UNSET: &str = "unset";

enum Given {
    Text(String),
    File(PathBuf),
    Default,
}

/// The settings given on the command line, by their names in the API.
pub(crate) struct SettingArgs(Vec<(String, Given)>);

/// Returns whether a setting is read from a file. Secrets do not belong on a command line, and certificates and
/// metadata come as files.
const fn is_file(setting: &Setting) -> bool {
    matches!(setting.value, Type::Secret | Type::Pem | Type::Xml)
}

fn heading(setting: &Setting) -> &'static str {
    match setting.kinds {
        [Kind::Ldap] => "Directories",
        [Kind::Saml] => "SAML",
        kinds if kinds.contains(&Kind::Ldap) => "Settings",
        _ => "Providers",
    }
}

fn option(setting: &'static Setting) -> Arg {
    let long = format!("{}{}", setting.name.replace('_', "-"), if is_file(setting) { "-file" } else { "" });
    let help = setting.help.strip_suffix('.').unwrap_or(setting.help);
    // clap needs names that live as long as the program.
    let option = Arg::new(setting.name).long(&*long.leak()).help(help).help_heading(heading(setting));
    match setting.value {
        Type::Secret | Type::Pem | Type::Xml => option.value_name("FILE").value_parser(value_parser!(PathBuf)),
        Type::Switch => option.value_name("BOOL").num_args(0..=1).default_missing_value("true"),
        Type::Choice(words) => option.value_name("WORD").value_parser(PossibleValuesParser::new(words)),
        Type::Words => option.value_name("WORD").action(ArgAction::Append),
        Type::Lines => option.value_name("LINE").action(ArgAction::Append),
        Type::Text => option.value_name("TEXT"),
        Type::Url => option.value_name("URL"),
        Type::Number(..) => option.value_name("NUMBER"),
        Type::Span => option.value_name("TIME"),
        Type::Day => option.value_name("DAY"),
    }
}

impl Args for SettingArgs {
    fn augment_args(command: Command) -> Command {
        let unset = Arg::new(UNSET).long(UNSET).value_name("SETTING").action(ArgAction::Append);
        command
            .arg(unset.help("Reset a setting to its default, or remove a secret"))
            .args(SETTINGS.iter().copied().map(option))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for SettingArgs {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let given = |setting: &Setting| {
            if is_file(setting) {
                return matches.get_one::<PathBuf>(setting.name).cloned().map(Given::File);
            }
            Some(Given::Text(matches.get_many::<String>(setting.name)?.cloned().collect::<Vec<_>>().join("\n")))
        };
        let unset = matches
            .get_many::<String>(UNSET)
            .into_iter()
            .flatten()
            .map(|name| (name.replace('-', "_"), Given::Default));
        Ok(Self(
            unset
                .chain(SETTINGS.iter().filter_map(|setting| Some((setting.name.to_owned(), given(setting)?))))
                .collect(),
        ))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        self.0.extend(Self::from_arg_matches(matches)?.0);
        Ok(())
    }
}

impl SettingArgs {
    /// Returns the settings, reading those that were given as files.
    pub(super) fn read(self) -> Result<Settings, Failure> {
        let value = |given| match given {
            Given::Text(text) => Ok(Some(Secret(text.into()))),
            Given::File(path) => input::text(&path).map(|text| Some(Secret(text))),
            Given::Default => Ok(None),
        };
        self.0.into_iter().map(|(name, given)| Ok((name, value(given)?))).collect()
    }
}
