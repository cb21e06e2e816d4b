//! Adds to every command what its declaration lacks: aliases, examples and the optional realm.

use clap::{Arg, Command, CommandFactory as _};

use super::Cli;
use super::examples::EXAMPLES;

/// The ID of a command's realm argument, which is either its first positional argument or `--realm`.
pub(super) const REALM: &str = "realm";
/// The ID of `--realm` in commands that take the realm as a positional argument.
pub(super) const NAMED_REALM: &str = "named_realm";

/// Aliases of verbs, as known from `kubectl` and the shell.
const VERBS: [(&str, &[&str]); 4] =
    [("list", &["ls"]), ("show", &["get", "describe"]), ("delete", &["rm"]), ("remove", &["rm"])];
/// Aliases that the help does not show. A noun has either `delete` or `remove`, and accepts both.
const HIDDEN_VERBS: [(&str, &str); 3] = [("delete", "remove"), ("remove", "delete"), ("update", "edit")];
const NOUNS: [(&str, &str); 16] = [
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
    ("mail", "mails"),
    ("webhook", "webhooks"),
    ("token", "tokens"),
    ("completion", "completions"),
];
/// The width of help text in characters, unless the terminal is narrower.
const MAX_WIDTH: usize = 100;
/// Commands that do not connect to a node.
const ALONE: [&str; 4] = ["config", "demo", "completion", "man"];

const LEFT_OUT: &str = "Realm ID. Default: --realm, the variable WOAD_REALM, or the only realm";
const LEFT_OUT_OPTION: &str = "Realm ID. Default: the variable WOAD_REALM, or the only realm";
const INSTEAD: &str = "Realm ID, as an alternative to the first argument";

/// Nouns whose read commands support `--stale`, which reads from one node's local state.
const STALE: [&str; 22] = [
    "realm",
    "client",
    "user",
    "group",
    "member",
    "manager",
    "admin",
    "role",
    "rules",
    "registration",
    "invite",
    "idm",
    "lifecycle",
    "policy",
    "scope",
    "exchange",
    "voms",
    "key",
    "audit",
    "letter",
    "mail",
    "webhook",
];
const LOOKS: [&str; 3] = ["list", "show", "tree"];

/// Builds the complete command tree, for parsing and for shell completion.
pub(crate) fn command() -> Command {
    let mut root = declared();
    // Propagates the global options to every subcommand.
    root.build();
    with_usage(root)
}

/// Makes each command's errors show the same usage line as its help. The parser's own usage line shows an option as
/// required if it was set from the environment.
fn with_usage(mut command: Command) -> Command {
    let usage = command.render_usage().to_string();
    let usage = usage.trim_start_matches("Usage:").trim().to_owned();
    for below in command.get_subcommands_mut() {
        *below = with_usage(std::mem::take(below));
    }
    command.override_usage(usage)
}

/// Builds the command tree without the parts that clap adds itself.
pub(crate) fn declared() -> Command {
    let root = Cli::command().max_term_width(MAX_WIDTH).mut_args(in_any_case);
    let globals: Vec<Arg> = root.get_arguments().filter(|arg| arg.is_global_set()).cloned().collect();
    root.mut_subcommands(|command| {
        let command = match NOUNS.iter().find(|(name, _)| *name == command.get_name()) {
            Some((_, plural)) => command.alias(*plural),
            None => command,
        };
        let command = if ALONE.contains(&command.get_name()) { alone(command, &globals) } else { command };
        let path = command.get_name().to_owned();
        let stale = globals.iter().find(|arg| arg.get_id() == "stale").filter(|_| STALE.contains(&&*path));
        complete(command, &path, stale)
    })
}

/// Hides the global options of a command that does not connect to a node, and lists them as having no effect.
fn alone(command: Command, globals: &[Arg]) -> Command {
    if command.has_subcommands() {
        return command.mut_subcommands(|below| alone(below, globals));
    }
    // An argument that the command already has is not propagated from the root.
    let is_there = |arg: &&Arg| command.get_arguments().any(|own| own.get_id() == arg.get_id());
    let idle: Vec<Arg> = globals.iter().filter(|arg| !is_there(arg)).cloned().collect();
    let names: Vec<String> = idle.iter().filter_map(|arg| Some(format!("--{}", arg.get_long()?))).collect();
    let before = command.get_after_help().map(|text| format!("{text}\n\n")).unwrap_or_default();
    let told = format!("{before}These options have no effect here: {}", names.join(", "));
    command.args(idle.into_iter().map(|arg| arg.hide(true))).after_help(told)
}

/// Accepts enumerated values in any letter case, such as `JSON` or `DENY`.
fn in_any_case(arg: Arg) -> Arg {
    let has_values = arg.get_action().takes_values();
    if has_values { arg.ignore_case(true) } else { arg }
}

/// Adds aliases, examples and realm handling to a command and its subcommands. `path` is the command's full name;
/// `stale` is the option to show on read commands.
fn complete(command: Command, path: &str, stale: Option<&Arg>) -> Command {
    let mut command = command.mut_args(in_any_case);
    if command.has_subcommands() {
        command = command.mut_subcommands(|below| {
            let below = match VERBS.iter().find(|(name, _)| *name == below.get_name()) {
                Some((_, names)) => below.visible_aliases(*names),
                None => below,
            };
            let hidden = HIDDEN_VERBS.iter().find(|(name, _)| *name == below.get_name());
            let below = hidden.into_iter().fold(below, |below, (_, other)| below.alias(*other));
            let path = format!("{path} {}", below.get_name());
            let stale = stale.filter(|_| LOOKS.contains(&below.get_name()));
            complete(below, &path, stale)
        });
    }
    if !acts(&command) {
        return command;
    }
    let command = stale.into_iter().fold(command, |command, stale| command.arg(stale.clone().hide(false)));
    let examples: String =
        EXAMPLES.iter().filter(|line| is_of(line, path)).map(|line| ["\n  ", line].concat()).collect();
    let before = command.get_after_help().map(|text| format!("{text}\n\n")).unwrap_or_default();
    with_realm(command.after_help(format!("{before}Example:{examples}")), path)
}

/// Returns whether a command can be run without a subcommand. `import` can, although it has subcommands.
fn acts(command: &Command) -> bool {
    !command.has_subcommands() || command.is_subcommand_negates_reqs_set()
}

/// Returns whether an example belongs to the command at `path`.
fn is_of(example: &str, path: &str) -> bool {
    let words = example.strip_prefix("woadctl ").and_then(|rest| rest.strip_prefix(path));
    words.is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
}

/// Documents the realm as optional. The parser still requires it: see [`super::realm_word`].
fn with_realm(command: Command, path: &str) -> Command {
    let Some(realm) = command.get_arguments().find(|arg| arg.get_id() == REALM && arg.is_required_set()) else {
        return command;
    };
    let is_word = realm.is_positional();
    let usage = usage(&command, path);
    // Not `mut_arg`, which moves the argument to the end.
    let text = if is_word { LEFT_OUT } else { LEFT_OUT_OPTION };
    let explained = |arg: Arg| if arg.get_id() == REALM { arg.help(text) } else { arg };
    let command = command.override_usage(usage).mut_args(explained);
    if !is_word {
        return command;
    }
    command.arg(Arg::new(NAMED_REALM).long(REALM).value_name("REALM").help(INSTEAD))
}

/// Formats the usage line, with the required arguments and with the realm as optional.
fn usage(command: &Command, path: &str) -> String {
    let must = |arg: &&Arg| arg.is_required_set() && arg.get_id() != REALM;
    let option = |arg: &Arg| Some(format!("--{} <{}>", arg.get_long()?, value_name(arg)));
    let word = |arg: &Arg| {
        let name = value_name(arg);
        if must(&arg) { format!("<{name}>") } else { format!("[{name}]") }
    };
    let start = ["woadctl".to_owned(), path.to_owned(), "[OPTIONS]".to_owned()];
    let options = command.get_arguments().filter(must).filter_map(option);
    start.into_iter().chain(options).chain(command.get_positionals().map(word)).collect::<Vec<_>>().join(" ")
}

fn value_name(arg: &Arg) -> String {
    let name = arg.get_value_names().and_then(|names| names.first());
    name.map_or_else(|| arg.get_id().as_str().to_ascii_uppercase(), ToString::to_string)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Collects every runnable command with its full name.
    fn leaves(command: &Command, path: &str, out: &mut Vec<(String, Command)>) {
        for below in command.get_subcommands().filter(|below| below.get_name() != "help") {
            let path = format!("{path} {}", below.get_name());
            leaves(below, &path, out);
            if acts(below) {
                out.push((path.trim().to_owned(), below.clone()));
            }
        }
    }

    /// Splits a line into arguments as a shell would.
    fn words(line: &str) -> Vec<std::ffi::OsString> {
        let line = line.split(" > ").next().unwrap();
        let quoted = line.split('\'').enumerate();
        let parts = quoted.flat_map(|(place, part)| match place % 2 {
            0 => part.split_whitespace().collect(),
            _ => vec![part],
        });
        parts.map(Into::into).collect()
    }

    #[test]
    fn each_command_has_an_example_that_can_be_used() {
        let mut all = Vec::new();
        leaves(&command(), "", &mut all);
        let without: Vec<_> = all
            .iter()
            .filter(|(path, _)| !EXAMPLES.iter().any(|line| is_of(line, path)))
            .map(|(path, _)| path)
            .collect();
        assert!(without.is_empty(), "a line in cli/examples.rs is missing for {without:?}");
        for example in EXAMPLES {
            assert!(example.len() + 2 <= MAX_WIDTH, "{example}: would be broken into two lines");
            assert!(all.iter().any(|(path, _)| is_of(example, path)), "{example}: of no command");
            assert!(super::super::read(words(example), None).is_ok(), "{example}");
        }
    }

    #[test]
    fn own_options_come_before_those_of_the_connection() {
        let mut all = Vec::new();
        leaves(&command(), "", &mut all);
        for (path, mut command) in all {
            let help = command.render_help().to_string();
            let place = |heading: &str| help.find(&format!("\n{heading}:\n"));
            assert!(place("Options").is_some(), "{help}");
            assert!(place("Connection").is_none_or(|at| Some(at) > place("Options")), "{help}");
            assert_eq!(place("Connection").is_none(), ALONE.contains(&path.split(' ').next().unwrap()), "{help}");
        }
    }
}
