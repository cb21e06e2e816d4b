//! Limits the suggestions for a misspelt command or option to the names that `--help` lists.
//!
//! The parser also suggests hidden commands and aliases, which exist only for compatibility with earlier releases.

use clap::builder::StyledStr;
use clap::error::{ContextKind, ContextValue};
use clap::{Command, Error};

/// SAML has no command of its own, because it is a protocol of both identity sources and clients.
const SAML_TIPS: [&str; 2] = [
    "to sign users in at a SAML identity provider, use 'woadctl source create --preset saml'",
    "to connect a SAML application, use 'woadctl client create --saml-metadata'",
];

/// Replaces each hidden alias that `error` suggests with its current name, and omits hidden commands and options.
/// `command` is the innermost command that the command line names.
pub(super) fn suggest_visible_names(mut error: Error, command: &Command) -> Error {
    if matches!(error.get(ContextKind::InvalidSubcommand), Some(ContextValue::String(name)) if name == "saml") {
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(SAML_TIPS.map(StyledStr::from).to_vec()));
    }
    if let Some(ContextValue::Strings(suggested)) = error.remove(ContextKind::SuggestedSubcommand) {
        let mut names = Vec::new();
        for name in suggested.iter().filter_map(|name| visible_subcommand_name(command, name)) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        if !names.is_empty() {
            error.insert(ContextKind::SuggestedSubcommand, ContextValue::Strings(names));
        }
    }
    if let Some(ContextValue::String(suggested)) = error.remove(ContextKind::SuggestedArg)
        && let Some(name) = visible_option_name(command, &suggested)
    {
        error.insert(ContextKind::SuggestedArg, ContextValue::String(name));
    }
    error
}

fn visible_subcommand_name(command: &Command, name: &str) -> Option<String> {
    let subcommand = command.find_subcommand(name).filter(|subcommand| !subcommand.is_hide_set())?;
    let visible_alias = subcommand.get_visible_aliases().find(|alias| *alias == name);
    Some(visible_alias.unwrap_or(subcommand.get_name()).to_owned())
}

fn visible_option_name(command: &Command, option: &str) -> Option<String> {
    let name = option.strip_prefix("--")?;
    let arg = command
        .get_arguments()
        .filter(|arg| !arg.is_hide_set())
        .find(|arg| arg.get_long() == Some(name) || arg.get_all_aliases().unwrap_or_default().contains(&name))?;
    Some(format!("--{}", arg.get_long()?))
}

#[cfg(test)]
mod tests {
    use std::ffi::OsString;

    use crate::cli::parse_args;

    /// Returns the names in the suggestion for an invalid command line.
    fn suggested_names(line: &str) -> Vec<String> {
        let argv = ["woadctl"].into_iter().chain(line.split(' ')).map(OsString::from).collect();
        let Err(error) = parse_args(argv, None) else { panic!("{line} is valid") };
        let message = error.to_string();
        let tip = message.lines().find(|line| line.contains("similar")).unwrap_or_default();
        tip.split('\'').skip(1).step_by(2).map(str::to_owned).collect()
    }

    #[test]
    fn suggestions_use_the_current_name_once() {
        for (line, current, hidden) in [
            ("reciever list", "subscription", "receiver"),
            ("usres list", "user", "users"),
            ("registration refuze vo lena", "reject", "refuse"),
            ("user sesions vo alice", "session", "sessions"),
            ("source update vo corp --newcomer reject", "--jit", "--newcomers"),
        ] {
            let names = suggested_names(line);
            assert_eq!(names.iter().filter(|name| *name == current).count(), 1, "{line}: {names:?}");
            assert!(names.iter().all(|name| name != hidden), "{line}: {names:?}");
        }
    }

    #[test]
    fn saml_points_to_sources_and_clients() {
        let Err(error) = parse_args(vec!["woadctl".into(), "saml".into()], None) else { panic!("saml is a command") };
        assert!(super::SAML_TIPS.iter().all(|tip| error.to_string().contains(tip)), "{error}");
    }

    #[test]
    fn hidden_options_are_not_suggested() {
        assert_eq!(suggested_names("user show vo alice --stal"), ["--stale"]);
        assert!(suggested_names("user delete vo alice --stal").is_empty());
    }

    #[test]
    fn visible_names_are_still_suggested() {
        for (line, expected) in
            [("user gett alice", "get"), ("user list vo --serch a", "--search"), ("--sockt /s user list", "--socket")]
        {
            let names = suggested_names(line);
            assert!(names.iter().any(|name| name == expected), "{line}: {names:?}");
        }
    }
}
