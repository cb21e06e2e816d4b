//! Adds to every command what its declaration lacks: aliases, examples and the optional realm.

use std::ffi::OsString;

use clap::{Arg, Command, CommandFactory as _};

use super::Cli;
use super::examples::EXAMPLES;
use super::help::with_grouped_commands;

/// The ID of a command's realm argument, which is either its first positional argument or `--realm`.
pub(super) const REALM_ARG: &str = "realm";
/// The ID of `--realm` in commands that take the realm as a positional argument.
pub(super) const REALM_OPTION: &str = "named_realm";

/// Aliases of verbs, as known from `kubectl` and the shell.
const VERB_ALIASES: [(&str, &[&str]); 4] =
    [("list", &["ls"]), ("show", &["get", "describe"]), ("delete", &["rm"]), ("remove", &["rm"])];
/// Aliases that the help does not show. A noun has either `delete` or `remove`, and accepts both.
const HIDDEN_VERB_ALIASES: [(&str, &str); 3] = [("delete", "remove"), ("remove", "delete"), ("update", "edit")];
const NOUN_ALIASES: [(&str, &str); 28] = [
    ("backup", "backups"),
    ("settings", "setting"),
    ("realm", "realms"),
    ("client", "clients"),
    ("user", "users"),
    ("group", "groups"),
    ("member", "members"),
    ("manager", "managers"),
    ("admin", "admins"),
    ("role", "roles"),
    ("policy", "policies"),
    ("key", "keys"),
    ("email", "emails"),
    ("email-template", "email-templates"),
    ("source", "sources"),
    ("subscription", "subscriptions"),
    ("invitation", "invitations"),
    ("registration", "registrations"),
    ("organisation", "organisations"),
    ("app-role", "app-roles"),
    ("review", "reviews"),
    ("scope", "scopes"),
    ("exchange", "exchanges"),
    ("webhook", "webhooks"),
    ("sign-in-rule", "sign-in-rules"),
    ("hook", "hooks"),
    ("token", "tokens"),
    ("completion", "completions"),
];
/// The width of help text in characters, unless the terminal is narrower.
pub(super) const MAX_HELP_WIDTH: usize = 100;
/// Commands that do not connect to a node.
const OFFLINE_COMMANDS: [&str; 4] = ["config", "demo", "completion", "man"];

const REALM_ARG_HELP: &str = "Realm ID. Default: --realm, the variable WOAD_REALM, or the only realm";
const REALM_OPTION_HELP: &str =
    "Realm ID, which can also be the first argument. Default: the variable WOAD_REALM, or the only realm";
const REALM_ALTERNATIVE_HELP: &str = "Realm ID, as an alternative to the first argument";

/// Nouns whose read commands support `--stale`, which reads from one node's local state.
const STALE_NOUNS: [&str; 30] = [
    "federation",
    "claim",
    "workload-issuer",
    "sign-in-rule",
    "hook",
    "realm",
    "client",
    "user",
    "group",
    "member",
    "manager",
    "admin",
    "role",
    "aup",
    "registration",
    "invitation",
    "source",
    "lifecycle",
    "policy",
    "scope",
    "exchange",
    "voms",
    "key",
    "audit",
    "email-template",
    "email",
    "subscription",
    "organisation",
    "app-role",
    "webhook",
];
const READ_VERBS: [&str; 3] = ["list", "show", "tree"];

/// The subcommands of `cluster` that can be used without that noun.
pub(super) const CLUSTER_SHORTCUTS: [&str; 2] = ["status", "doctor"];

/// Builds the command tree for parsing `argv`. Top-level commands that no argument names are reduced to what the
/// top-level help and suggestions need, because building all of them takes longer than most commands run.
pub(super) fn build_command_for(argv: &[OsString]) -> Command {
    let is_named = |name: &str| argv.iter().any(|word| word == name);
    finish_command(declared_command_with(&|command| {
        is_named(command.get_name())
            || command.get_all_aliases().any(is_named)
            || (command.get_name() == "cluster" && CLUSTER_SHORTCUTS.into_iter().any(is_named))
    }))
}

/// Builds the complete command tree.
#[cfg(test)]
pub(super) fn build_command() -> Command {
    finish_command(declared_command())
}

fn finish_command(declared: Command) -> Command {
    let mut root = with_grouped_commands(declared);
    // Propagates the global options to every subcommand.
    root.build();
    with_usage(root)
}

/// Makes each command's errors show the same usage line as its help. The parser's own usage line shows an option as
/// required if it was set from the environment.
fn with_usage(mut command: Command) -> Command {
    let usage = command.render_usage().to_string();
    let mut usage = usage.trim_start_matches("Usage:").trim().to_owned();
    // The parser does not know that `--realm` can also be given as the first argument: see `realm_arg`.
    if command.get_arguments().any(|arg| arg.get_id() == REALM_ARG && !arg.is_positional()) {
        let mut words: Vec<&str> = usage.split(' ').collect();
        words.insert(words.len().saturating_sub(command.get_positionals().count()), "[REALM]");
        usage = words.join(" ");
    }
    for subcommand in command.get_subcommands_mut() {
        *subcommand = with_usage(std::mem::take(subcommand));
    }
    command.override_usage(usage)
}

/// Builds the command tree without the parts that clap adds itself.
pub(crate) fn declared_command() -> Command {
    declared_command_with(&|_| true)
}

/// Like [`declared_command`], but with stubs for the top-level commands that are not needed.
fn declared_command_with(is_needed: &dyn Fn(&Command) -> bool) -> Command {
    let root = Cli::command().max_term_width(MAX_HELP_WIDTH).mut_args(ignore_value_case);
    let globals: Vec<Arg> = root.get_arguments().filter(|arg| arg.is_global_set()).cloned().collect();
    root.mut_subcommands(|command| {
        let command = match NOUN_ALIASES.iter().find(|(name, _)| *name == command.get_name()) {
            Some((_, plural)) => command.alias(*plural),
            None => command,
        };
        if !is_needed(&command) {
            return stub_command(&command);
        }
        let command = if OFFLINE_COMMANDS.contains(&command.get_name()) {
            hide_global_options(command, &globals)
        } else {
            command
        };
        let path = command.get_name().to_owned();
        let stale = globals.iter().find(|arg| arg.get_id() == "stale").filter(|_| STALE_NOUNS.contains(&&*path));
        decorate(command, &path, stale)
    })
}

/// Returns a command without its arguments and subcommands. The parser never selects such a stub, because it matches
/// only complete names and aliases.
fn stub_command(command: &Command) -> Command {
    Command::new(command.get_name().to_owned())
        .aliases(command.get_aliases().map(str::to_owned))
        .visible_aliases(command.get_visible_aliases().map(str::to_owned))
        .about(command.get_about().cloned().unwrap_or_default())
        .hide(command.is_hide_set())
}

/// Hides the global options of a command that does not connect to a node, and lists them as having no effect.
fn hide_global_options(command: Command, globals: &[Arg]) -> Command {
    if command.has_subcommands() {
        return command.mut_subcommands(|subcommand| hide_global_options(subcommand, globals));
    }
    // An argument that the command already has is not propagated from the root.
    let is_declared = |arg: &&Arg| command.get_arguments().any(|own| own.get_id() == arg.get_id());
    let unused: Vec<Arg> = globals.iter().filter(|arg| !is_declared(arg)).cloned().collect();
    let names: Vec<String> = unused.iter().filter_map(|arg| Some(format!("--{}", arg.get_long()?))).collect();
    let before = command.get_after_help().map_or_default(|text| format!("{text}\n\n"));
    let help = format!("{before}These options have no effect here: {}", names.join(", "));
    command.args(unused.into_iter().map(|arg| arg.hide(true))).after_help(help)
}

/// Accepts enumerated values in any letter case, such as `JSON` or `DENY`.
fn ignore_value_case(arg: Arg) -> Arg {
    let has_values = arg.get_action().takes_values();
    if has_values { arg.ignore_case(true) } else { arg }
}

/// Adds aliases, examples and realm handling to a command and its subcommands. `path` is the command's full name;
/// `stale` is the option to show on read commands.
fn decorate(command: Command, path: &str, stale: Option<&Arg>) -> Command {
    let mut command = command.mut_args(ignore_value_case);
    if command.has_subcommands() {
        command = command.mut_subcommands(|subcommand| {
            let subcommand = match VERB_ALIASES.iter().find(|(name, _)| *name == subcommand.get_name()) {
                Some((_, names)) => subcommand.visible_aliases(*names),
                None => subcommand,
            };
            let hidden = HIDDEN_VERB_ALIASES.iter().find(|(name, _)| *name == subcommand.get_name());
            let subcommand = hidden.into_iter().fold(subcommand, |subcommand, (_, other)| subcommand.alias(*other));
            let path = format!("{path} {}", subcommand.get_name());
            let stale = stale.filter(|_| READ_VERBS.contains(&subcommand.get_name()));
            decorate(subcommand, &path, stale)
        });
    }
    if !is_runnable(&command) {
        return command;
    }
    let command = stale.into_iter().fold(command, |command, stale| command.arg(stale.clone().hide(false)));
    let examples: String =
        EXAMPLES.iter().filter(|line| is_example_for(line, path)).map(|line| ["\n  ", line].concat()).collect();
    // Hidden commands have no examples.
    if examples.is_empty() {
        return with_optional_realm(command, path);
    }
    let before = command.get_after_help().map_or_default(|text| format!("{text}\n\n"));
    with_optional_realm(command.after_help(format!("{before}Example:{examples}")), path)
}

/// Returns whether a command can be run without a subcommand. `import` can, although it has subcommands.
fn is_runnable(command: &Command) -> bool {
    !command.has_subcommands() || command.is_subcommand_negates_reqs_set()
}

/// Returns whether an example belongs to the command at `path`.
fn is_example_for(example: &str, path: &str) -> bool {
    let remainder = example.strip_prefix("woadctl ").and_then(|rest| rest.strip_prefix(path));
    remainder.is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
}

/// Documents the realm as optional. The parser still requires it: see [`super::realm_arg`].
fn with_optional_realm(command: Command, path: &str) -> Command {
    let Some(realm) = command.get_arguments().find(|arg| arg.get_id() == REALM_ARG && arg.is_required_set()) else {
        return command;
    };
    let is_positional = realm.is_positional();
    let usage = format_usage(&command, path);
    // Not `mut_arg`, which moves the argument to the end.
    let text = if is_positional { REALM_ARG_HELP } else { REALM_OPTION_HELP };
    let with_help = |arg: Arg| if arg.get_id() == REALM_ARG { arg.help(text) } else { arg };
    let command = command.override_usage(usage).mut_args(with_help);
    if !is_positional {
        return command;
    }
    command.arg(Arg::new(REALM_OPTION).long(REALM_ARG).value_name("REALM").help(REALM_ALTERNATIVE_HELP))
}

/// Formats the usage line, with the required arguments and with the realm as optional.
fn format_usage(command: &Command, path: &str) -> String {
    let is_required = |arg: &&Arg| arg.is_required_set() && arg.get_id() != REALM_ARG;
    let format_option = |arg: &Arg| Some(format!("--{} <{}>", arg.get_long()?, value_name(arg)));
    let format_positional = |arg: &Arg| {
        let name = value_name(arg);
        if is_required(&arg) { format!("<{name}>") } else { format!("[{name}]") }
    };
    let start = ["woadctl".to_owned(), path.to_owned(), "[OPTIONS]".to_owned()];
    let options = command.get_arguments().filter(is_required).filter_map(format_option);
    start
        .into_iter()
        .chain(options)
        .chain(command.get_positionals().map(format_positional))
        .collect::<Vec<_>>()
        .join(" ")
}

fn value_name(arg: &Arg) -> String {
    let name = arg.get_value_names().and_then(|names| names.first());
    name.map_or_else(|| arg.get_id().as_str().to_ascii_uppercase(), ToString::to_string)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::realm_arg::match_args;

    /// Collects every visible, runnable command with its full name.
    fn collect_runnable(command: &Command, path: &str, out: &mut Vec<(String, Command)>) {
        for subcommand in
            command.get_subcommands().filter(|subcommand| subcommand.get_name() != "help" && !subcommand.is_hide_set())
        {
            let path = format!("{path} {}", subcommand.get_name());
            collect_runnable(subcommand, &path, out);
            if is_runnable(subcommand) {
                out.push((path.trim().to_owned(), subcommand.clone()));
            }
        }
    }

    /// Splits a line into arguments as a shell would.
    fn split_shell_words(line: &str) -> Vec<std::ffi::OsString> {
        let line = line.split(" > ").next().unwrap();
        let quote = line.chars().find(|c| matches!(c, '\'' | '"')).unwrap_or('\'');
        let quoted = line.split(quote).enumerate();
        let parts = quoted.flat_map(|(position, part)| match position % 2 {
            0 => part.split_whitespace().collect(),
            _ => vec![part],
        });
        parts.map(Into::into).collect()
    }

    #[test]
    fn every_command_has_a_valid_example() {
        let mut commands = Vec::new();
        collect_runnable(&build_command(), "", &mut commands);
        let missing_examples: Vec<_> = commands
            .iter()
            .filter(|(path, _)| !EXAMPLES.iter().any(|line| is_example_for(line, path)))
            .map(|(path, _)| path)
            .collect();
        assert!(missing_examples.is_empty(), "cli/examples.rs has no example for {missing_examples:?}");
        for example in EXAMPLES {
            assert!(example.len() + 2 <= MAX_HELP_WIDTH, "the example is too long for one line: {example}");
            assert!(commands.iter().any(|(path, _)| is_example_for(example, path)), "no such command: {example}");
            assert!(super::super::parse_args(split_shell_words(example), None).is_ok(), "{example}");
        }
    }

    #[test]
    fn reduced_tree_gives_the_same_help_and_errors_as_the_complete_tree() {
        let complete = build_command();
        let lines = [
            "",
            "-h",
            "--help",
            "help",
            "help users list",
            "usr list",
            "idp list",
            "saml",
            "--bogus user list",
            "--realm vo user lst",
            "get users --bogus",
            "idm create --help",
            "status --help",
            "doctor --bogus",
            "demo --help",
            "import --help",
            "user show",
        ];
        let names = complete.get_subcommands().flat_map(Command::get_name_and_visible_aliases);
        let hidden_aliases = complete.get_subcommands().flat_map(Command::get_aliases);
        let help_lines = names.chain(hidden_aliases).map(|name| format!("{name} --help"));
        for line in lines.map(str::to_owned).into_iter().chain(help_lines) {
            let argv = split_shell_words(&format!("woadctl {line}"));
            let [expected, actual] = [&complete, &build_command_for(&argv)]
                .map(|root| match_args(root, argv.clone(), None).err().unwrap().to_string());
            assert_eq!(actual, expected, "{line}");
        }
    }

    #[test]
    fn examples_use_current_option_names() {
        let mut commands = Vec::new();
        collect_runnable(&build_command(), "", &mut commands);
        for example in EXAMPLES {
            // Subcommands are collected before their parent, so the first match is the innermost command.
            let (_, command) = commands.iter().find(|(path, _)| is_example_for(example, path)).unwrap();
            for option in example.split(' ').filter_map(|word| word.strip_prefix("--")) {
                assert!(command.get_arguments().any(|arg| arg.get_long() == Some(option)), "{example}: --{option}");
            }
        }
    }

    #[test]
    fn names_and_aliases_do_not_collide() {
        fn check(command: &Command) {
            let mut used_names = std::collections::BTreeSet::new();
            for subcommand in command.get_subcommands() {
                for name in std::iter::once(subcommand.get_name()).chain(subcommand.get_all_aliases()) {
                    assert!(used_names.insert(name), "{} has two commands named {name}", command.get_name());
                }
                check(subcommand);
            }
        }
        let root = declared_command();
        check(&root);
        for noun in NOUN_ALIASES.map(|(noun, _)| noun).into_iter().chain(STALE_NOUNS).chain(OFFLINE_COMMANDS) {
            assert_eq!(root.find_subcommand(noun).map(Command::get_name), Some(noun));
        }
    }

    #[test]
    fn every_command_accepts_the_realm_in_the_same_ways() {
        let mut runnable_commands = Vec::new();
        collect_runnable(&build_command(), "", &mut runnable_commands);
        for (path, command) in &runnable_commands {
            let Some(realm) = command.get_arguments().find(|arg| arg.get_id() == REALM_ARG) else { continue };
            let is_own = |example: &&&str| {
                runnable_commands
                    .iter()
                    .find(|(path, _)| is_example_for(example, path))
                    .is_some_and(|(owner, _)| owner == path)
            };
            let example = EXAMPLES.iter().find(is_own).unwrap().strip_prefix(&format!("woadctl {path}")).unwrap();
            let (arguments, _) = example.split_once(" > ").unwrap_or((example, ""));
            let mut rest = split_shell_words(arguments);
            rest.retain(|word| word != "vo" && word != "--realm");
            let root = build_command_for(&split_shell_words(path));
            // Returns the realm that the command gets, or `?` if it still has to be looked up.
            let resolve = |before: &str, after: &str, variable: Option<&str>| {
                let argv =
                    [split_shell_words(&format!("woadctl {path} {before}")), rest.clone(), split_shell_words(after)];
                let line = match_args(&root, argv.concat(), variable.map(std::ffi::OsStr::new))
                    .unwrap_or_else(|error| panic!("{path} {before} {rest:?} {after}: {error}"));
                let mut matches = &line.matches;
                while let Some((_, inner)) = matches.subcommand() {
                    matches = inner;
                }
                if line.pending.is_some() {
                    Some("?".to_owned())
                } else {
                    matches.get_one::<String>(REALM_ARG).cloned()
                }
            };
            assert_eq!(resolve("vo", "", Some("other")).as_deref(), Some("vo"), "{path}");
            assert_eq!(resolve("", "--realm vo", Some("other")).as_deref(), Some("vo"), "{path}");
            if realm.is_required_set() {
                assert_eq!(resolve("", "", Some("vo")).as_deref(), Some("vo"), "{path}");
                assert_eq!(resolve("", "", None).as_deref(), Some("?"), "{path}");
            } else {
                // `audit` then means the cluster's log, and `backup extract` chooses among the backup's realms.
                assert!(path.starts_with("audit ") || path == "backup extract", "{path}");
                assert_eq!(resolve("", "", Some("vo")), None, "{path}");
            }
            assert!(command.clone().render_usage().to_string().contains("[REALM]"), "{path}");
        }
    }

    #[test]
    fn command_options_precede_connection_options() {
        let mut commands = Vec::new();
        collect_runnable(&build_command(), "", &mut commands);
        for (path, mut command) in commands {
            let help = command.render_help().to_string();
            let heading_position = |heading: &str| help.find(&format!("\n{heading}:\n"));
            assert!(heading_position("Options").is_some(), "{help}");
            assert!(
                heading_position("Connection").is_none_or(|position| Some(position) > heading_position("Options")),
                "{help}"
            );
            assert_eq!(
                heading_position("Connection").is_none(),
                OFFLINE_COMMANDS.contains(&path.split(' ').next().unwrap()),
                "{help}"
            );
        }
    }
}
