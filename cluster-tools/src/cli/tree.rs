//! What every command of the tree has, and no declaration of one says: other names, examples, and how its realm may be
//! given.

use clap::{Arg, Command, CommandFactory as _};

use super::Cli;
use super::examples::EXAMPLES;

/// The argument that names a command's realm: its first word, or `--realm`.
pub(super) const REALM: &str = "realm";
/// `--realm` where the realm is a word.
pub(super) const NAMED_REALM: &str = "named_realm";

/// What the same is called elsewhere: in `kubectl`, or in a shell.
const VERBS: [(&str, &[&str]); 4] =
    [("list", &["ls"]), ("show", &["get", "describe"]), ("delete", &["rm"]), ("remove", &["rm"])];
/// The same, not mentioned by the help: of both words each noun has one.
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
/// Characters of a line of help, where the terminal is not narrower.
const MAX_WIDTH: usize = 100;
/// These speak to no node.
const ALONE: [&str; 4] = ["config", "demo", "completion", "man"];

const LEFT_OUT: &str = "The realm's id. Default: that of --realm, of the variable WOAD_REALM, or the only one there is";
const LEFT_OUT_OPTION: &str = "The realm's id. Default: that of the variable WOAD_REALM, or the only one there is";
const INSTEAD: &str = "The realm, in place of its word before the others";

/// Nouns whose lists and entries can be shown as one node knows them, without asking the others.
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

/// The whole command line, as it is parsed and completed.
pub(crate) fn command() -> Command {
    let mut root = declared();
    // Hands global options down, so that each command has them.
    root.build();
    with_usage(root)
}

/// Gives each command the usage that its help shows for its errors, too. That of the parser's own errors takes an option for
/// required that the environment has set.
fn with_usage(mut command: Command) -> Command {
    let usage = command.render_usage().to_string();
    let usage = usage.trim_start_matches("Usage:").trim().to_owned();
    for below in command.get_subcommands_mut() {
        *below = with_usage(std::mem::take(below));
    }
    command.override_usage(usage)
}

/// The same without what clap adds itself.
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

/// Says of a command that speaks to no node which options it does not need.
fn alone(command: Command, globals: &[Arg]) -> Command {
    if command.has_subcommands() {
        return command.mut_subcommands(|below| alone(below, globals));
    }
    // An argument that is there already is not handed down from the root.
    let is_there = |arg: &&Arg| command.get_arguments().any(|own| own.get_id() == arg.get_id());
    let idle: Vec<Arg> = globals.iter().filter(|arg| !is_there(arg)).cloned().collect();
    let names: Vec<String> = idle.iter().filter_map(|arg| Some(format!("--{}", arg.get_long()?))).collect();
    let before = command.get_after_help().map(|text| format!("{text}\n\n")).unwrap_or_default();
    let told = format!("{before}Without effect here: {}", names.join(", "));
    command.args(idle.into_iter().map(|arg| arg.hide(true))).after_help(told)
}

/// Takes the values of a choice in any letter case, as `JSON` or `DENY`.
fn in_any_case(arg: Arg) -> Arg {
    let has_values = arg.get_action().takes_values();
    if has_values { arg.ignore_case(true) } else { arg }
}

/// Completes a command and those below it. `path` is what is written to get there; `stale` is the option of those that only
/// look.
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

/// Whether a command does something itself. `import` does, and has commands below it as well.
fn acts(command: &Command) -> bool {
    !command.has_subcommands() || command.is_subcommand_negates_reqs_set()
}

/// Whether an example is one of this command.
fn is_of(example: &str, path: &str) -> bool {
    let words = example.strip_prefix("woadctl ").and_then(|rest| rest.strip_prefix(path));
    words.is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
}

/// Lets the realm be left out. It stays required for the parser: see [`super::realm_word`].
fn with_realm(command: Command, path: &str) -> Command {
    let Some(realm) = command.get_arguments().find(|arg| arg.get_id() == REALM && arg.is_required_set()) else {
        return command;
    };
    let is_word = realm.is_positional();
    let usage = usage(&command, path);
    // Not `mut_arg`, which puts the argument behind all others.
    let text = if is_word { LEFT_OUT } else { LEFT_OUT_OPTION };
    let explained = |arg: Arg| if arg.get_id() == REALM { arg.help(text) } else { arg };
    let command = command.override_usage(usage).mut_args(explained);
    if !is_word {
        return command;
    }
    command.arg(Arg::new(NAMED_REALM).long(REALM).value_name("REALM").help(INSTEAD))
}

/// What is written after the command: what must be there, and the realm, which need not.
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

    /// Every command that does something, with what is written to get there.
    fn leaves(command: &Command, path: &str, out: &mut Vec<(String, Command)>) {
        for below in command.get_subcommands().filter(|below| below.get_name() != "help") {
            let path = format!("{path} {}", below.get_name());
            leaves(below, &path, out);
            if acts(below) {
                out.push((path.trim().to_owned(), below.clone()));
            }
        }
    }

    /// What a shell makes of a line.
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
