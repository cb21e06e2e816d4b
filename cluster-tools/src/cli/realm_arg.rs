//! Parses a command line in which the realm may be omitted.
//!
//! The realm is either the first positional argument or the option `--realm`, and the parser requires it. If it is
//! missing, it is inserted and the line is parsed again. A complete command line is therefore never reinterpreted.
//!
//! Every command accepts the realm in both forms: the one that it does not declare is rewritten to the other.

use std::ffi::{OsStr, OsString};

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::parser::ValueSource;
use clap::{ArgMatches, Command, Error, FromArgMatches as _};

use super::Cli;
use super::suggestions::suggest_visible_names;
use super::tree::{CLUSTER_SHORTCUTS, REALM_ARG, REALM_OPTION, build_command_for};

/// Stands in for the realm until it is known.
const PLACEHOLDER_REALM: &str = "realm";

/// A parsed command line.
pub(crate) enum ParsedCli {
    /// The command is ready to run.
    Complete(Box<Cli>),
    /// The command needs a realm, but none was given.
    MissingRealm(Box<PendingCli>),
}

/// A command line that still needs a realm.
pub(crate) struct PendingCli {
    /// The command line, parsed with a placeholder realm.
    pub(crate) cli: Cli,
    argv: Vec<OsString>,
    slot: RealmSlot,
}

/// The position of the realm in a command line.
#[derive(Clone)]
pub(super) struct RealmSlot {
    /// The number of arguments before the realm, up to the end of the command's name.
    position: usize,
    /// Whether the realm is a positional argument instead of an option.
    is_positional: bool,
    /// Whether the command needs a realm. If not, no default is inserted.
    is_required: bool,
    /// The names of the other required positional arguments, such as `user`.
    other_positionals: Vec<String>,
    /// Whether an optional positional argument follows the realm, as the group does in `group tree`.
    has_optional_positional: bool,
    /// The commands that supersede this one, as its help names them.
    replacement: Option<String>,
}

/// The arguments of a command line, after its realm has been put where the parser expects it.
pub(super) struct MatchedLine {
    pub(super) matches: ArgMatches,
    /// The line without a realm, if `matches` only has a placeholder for it.
    pub(super) pending: Option<(Vec<OsString>, RealmSlot)>,
    realm_hint: Option<String>,
}

/// Parses a command line. `default_realm` is used if the line has no realm.
///
/// # Errors
/// When the command line is invalid, or asks for help.
pub(crate) fn parse_args(argv: Vec<OsString>, default_realm: Option<&OsStr>) -> Result<ParsedCli, Error> {
    let command = build_command_for(&argv);
    let MatchedLine { matches, pending, realm_hint } = match_args(&command, argv, default_realm)?;
    let cli = Cli { realm_hint, ..to_cli(&command, matches)? };
    Ok(match pending {
        None => ParsedCli::Complete(Box::new(cli)),
        Some((argv, slot)) => ParsedCli::MissingRealm(Box::new(PendingCli { cli, argv, slot })),
    })
}

/// Matches a command line against the command tree, in whichever way it specifies the realm.
pub(super) fn match_args(
    root: &Command,
    argv: Vec<OsString>,
    default_realm: Option<&OsStr>,
) -> Result<MatchedLine, Error> {
    let (argv, command, slot) = locate_realm(root, normalise_word_order(root, argv));
    let argv = complete_approval_switch(command, argv);
    let parse = |argv: &[OsString]| {
        root.clone().try_get_matches_from(argv).map_err(|error| suggest_visible_names(error, command))
    };
    let complete_line = |matches| MatchedLine { matches, pending: None, realm_hint: None };
    let Some(slot) = slot else { return parse(&argv).map(complete_line) };
    let has_realm_option =
        slot.option_args(&argv).any(|word| word == "--realm" || word.as_encoded_bytes().starts_with(b"--realm="));
    if has_realm_option && slot.is_positional {
        let matches = parse(&slot.insert_realm(&argv, OsStr::new(PLACEHOLDER_REALM))?)?;
        let realm = find_value(&matches, REALM_OPTION).map_or_default(OsString::from);
        return parse(&slot.insert_realm(&argv, &realm)?).map(complete_line);
    }
    let error = match parse(&argv) {
        // The first of several email addresses is not a realm.
        Ok(matches)
            if takes_emails(command) && find_value(&matches, REALM_ARG).is_some_and(|realm| realm.contains('@')) =>
        {
            Error::new(ErrorKind::MissingRequiredArgument)
        }
        Ok(matches) => {
            return Ok(MatchedLine {
                realm_hint: slot.hint().filter(|_| !takes_emails(command)),
                ..complete_line(matches)
            });
        }
        Err(error) if has_realm_option || !error.use_stderr() => return Err(error),
        Err(error) => error,
    };
    if let Some(index) = slot.find_leading_realm(command, &argv) {
        let mut rest = argv;
        let realm = rest.remove(index);
        return match parse(&slot.insert_realm(&rest, &realm)?) {
            // The word is more likely a misspelt subcommand than a realm.
            Err(other) if command.has_subcommands() && other.use_stderr() => Err(error),
            parsed => parsed.map(complete_line),
        };
    }
    if error.kind() != ErrorKind::MissingRequiredArgument || !slot.is_required {
        return Err(error);
    }
    let matches = match parse(&slot.insert_realm(&argv, default_realm.unwrap_or(OsStr::new(PLACEHOLDER_REALM)))?) {
        // The realm is present, so another argument is missing.
        Err(other) if other.kind() == ErrorKind::UnknownArgument => return Err(error),
        parsed => parsed?,
    };
    Ok(MatchedLine { pending: default_realm.is_none().then_some((argv, slot)), ..complete_line(matches) })
}

impl PendingCli {
    /// Parses the command line again with this realm.
    ///
    /// # Errors
    /// When `realm` is not a valid argument.
    pub(crate) fn with_realm(self, realm: &str) -> Result<Cli, Error> {
        let command = build_command_for(&self.argv);
        let argv = self.slot.insert_realm(&self.argv, OsStr::new(realm))?;
        to_cli(&command, command.clone().try_get_matches_from(argv)?)
    }
}

impl RealmSlot {
    /// Returns the arguments that may be options of the command.
    fn option_args<'a>(&self, argv: &'a [OsString]) -> impl Iterator<Item = &'a OsString> {
        argv.iter().skip(self.position).take_while(|word| *word != "--")
    }

    /// Returns the index of the first positional argument, if the command declares the realm as an option and the line
    /// has more positional arguments than the command takes.
    fn find_leading_realm(&self, command: &Command, argv: &[OsString]) -> Option<usize> {
        if self.is_positional {
            return None;
        }
        let mut positionals = Vec::new();
        let mut words = argv.iter().map(|word| word.to_string_lossy()).enumerate().skip(self.position);
        while let Some((index, word)) = words.next() {
            if word == "--" {
                positionals.extend(words.by_ref().map(|(index, _)| index));
            } else if word == "-" || !word.starts_with('-') {
                positionals.push(index);
            } else if takes_separate_value(command, &word) {
                words.next();
            }
        }
        positionals.first().copied().filter(|_| positionals.len() > command.get_positionals().count())
    }

    /// Returns the hint for a first argument that turns out not to be a realm: it may be the verb of a command's
    /// replacement, the first of several users, or the optional argument that follows the realm.
    fn hint(&self) -> Option<String> {
        if let Some(replacement) = &self.replacement {
            return Some(format!("This command takes no verb, and is superseded by {replacement}"));
        }
        if self.is_positional && self.other_positionals.is_empty() && self.has_optional_positional {
            return Some("The first argument is read as the realm, unless you specify one with --realm".to_owned());
        }
        let prefix_with_one = |name: &String| format!("one {name}");
        let others: Vec<String> = self.other_positionals.iter().map(prefix_with_one).collect();
        let expected_arguments = others.join(" and ");
        (self.is_positional && !others.is_empty()).then(|| {
            format!("This command takes {expected_arguments} at a time; an argument before that is read as the realm")
        })
    }

    fn insert_realm(&self, argv: &[OsString], realm: &OsStr) -> Result<Vec<OsString>, Error> {
        if realm.is_empty() || realm.as_encoded_bytes().starts_with(b"-") {
            let mut error = Error::new(ErrorKind::InvalidValue).with_cmd(&build_command_for(&[]));
            error.insert(ContextKind::InvalidArg, ContextValue::String("--realm <REALM>".to_owned()));
            error.insert(ContextKind::InvalidValue, ContextValue::String(realm.to_string_lossy().into_owned()));
            return Err(error);
        }
        let mut word = OsString::from(if self.is_positional { "" } else { "--realm=" });
        word.push(realm);
        let mut filled = argv.to_vec();
        filled.insert(self.position.min(argv.len()), word);
        Ok(filled)
    }
}

fn to_cli(command: &Command, mut matches: ArgMatches) -> Result<Cli, Error> {
    let has_default_socket = matches.value_source("socket") == Some(ValueSource::DefaultValue);
    let mut cli = Cli::from_arg_matches_mut(&mut matches).map_err(|error| error.with_cmd(command))?;
    // `setup` always concerns the node on this host.
    cli.connection.prefers_login = has_default_socket && !matches!(cli.command, super::CliCommand::Setup(_));
    Ok(cli)
}

/// Returns the value of an argument of the innermost subcommand.
fn find_value<'a>(matches: &'a ArgMatches, id: &str) -> Option<&'a String> {
    match matches.subcommand() {
        Some((_, subcommand)) => find_value(subcommand, id),
        None => matches.try_get_one::<String>(id).ok().flatten(),
    }
}

/// Returns whether the command's positional arguments are the realm and a list of email addresses.
fn takes_emails(command: &Command) -> bool {
    command.get_positionals().any(|arg| arg.get_id() == "emails")
}

/// Makes the optional value of `--needs-approval` explicit if the next argument is the realm or the role, which the
/// parser would otherwise take for that value.
fn complete_approval_switch(command: &Command, mut argv: Vec<OsString>) -> Vec<OsString> {
    const SWITCH: &str = "--needs-approval";
    // Only the first two are valid. The others must remain an error instead of meaning "true".
    const BOOLEANS: [&str; 8] = ["true", "false", "yes", "no", "on", "off", "1", "0"];
    let mut words = argv.iter_mut().skip_while(|word| word.as_os_str() != SWITCH);
    if let (Some(switch), Some(next)) = (words.next(), words.next())
        && takes_separate_value(command, SWITCH)
        && !BOOLEANS.iter().any(|value| next.eq_ignore_ascii_case(value))
    {
        switch.push("=true");
    }
    argv
}

/// Moves the noun before the verb in `kubectl`-style lines such as `get users` or `delete user alice`, and inserts the
/// noun for shortcuts such as `status`.
fn normalise_word_order(root: &Command, mut argv: Vec<OsString>) -> Vec<OsString> {
    let mut slot = 1;
    while let Some(word) =
        argv.get(slot).map(|word| word.to_string_lossy().into_owned()).filter(|word| word.starts_with('-'))
    {
        slot += if takes_separate_value(root, &word) { 2 } else { 1 };
    }
    if argv.get(slot).and_then(|word| word.to_str()).is_some_and(|word| CLUSTER_SHORTCUTS.contains(&word)) {
        argv.insert(slot, "cluster".into());
        return argv;
    }
    let arg_at = |slot: usize| argv.get(slot).and_then(|word| word.to_str());
    let (Some(verb), Some(noun)) = (arg_at(slot), arg_at(slot + 1)) else { return argv };
    let is_verb = root.find_subcommand(verb).is_none();
    if is_verb && root.find_subcommand(noun).is_some_and(|noun| noun.find_subcommand(verb).is_some()) {
        let has_no_name = arg_at(slot + 2).is_none_or(|next| next.starts_with('-'));
        let has_list = root.find_subcommand(noun).is_some_and(|noun| noun.find_subcommand("list").is_some());
        let is_list = verb == "get" && has_no_name && has_list;
        argv.swap(slot, slot + 1);
        if let Some(verb) = argv.get_mut(slot + 1).filter(|_| is_list) {
            *verb = "list".into();
        }
    }
    argv
}

/// Finds the subcommand and the position of its realm, which is `None` if it takes no realm. A `--realm` before the
/// subcommand, where `kubectl` accepts `--namespace`, is moved after it.
fn locate_realm(root: &Command, argv: Vec<OsString>) -> (Vec<OsString>, &Command, Option<RealmSlot>) {
    let mut current = root;
    let mut skip = false;
    let mut start: Vec<OsString> = Vec::new();
    let mut moved: Vec<OsString> = Vec::new();
    let mut argv = argv.into_iter();
    let mut first_argument = None;
    start.extend(argv.next());
    while let Some(word) = argv.next() {
        if std::mem::take(&mut skip) {
            start.push(word);
            continue;
        }
        let text = word.to_string_lossy().into_owned();
        if text == "--realm" || text.starts_with("--realm=") {
            let value = if text == "--realm" { argv.next() } else { None };
            moved.extend([word].into_iter().chain(value));
            continue;
        }
        // An option of a command that also has subcommands: its value must not be taken for a subcommand.
        let option = text.strip_prefix("--").and_then(|option| option.split('=').next());
        if current.is_subcommand_negates_reqs_set()
            && current.get_arguments().any(|arg| !arg.is_global_set() && option.is_some() && arg.get_long() == option)
        {
            first_argument = Some(word);
            break;
        }
        start.push(word);
        if text.starts_with('-') {
            skip = takes_separate_value(root, &text);
            continue;
        }
        let Some(subcommand) = current.find_subcommand(&text) else {
            // In a command that can run without a subcommand, this word may be the realm.
            if current.is_subcommand_negates_reqs_set() {
                first_argument = start.pop();
            }
            break;
        };
        current = subcommand;
        if !current.has_subcommands() {
            break;
        }
    }
    let position = start.len();
    start.extend(moved);
    start.extend(first_argument);
    start.extend(argv);
    let realm = current.get_arguments().find(|arg| arg.get_id() == REALM_ARG);
    let others = current.get_positionals().filter(|arg| arg.get_id() != REALM_ARG && arg.is_required_set());
    let others = others.map(|arg| {
        arg.get_value_names()
            .and_then(|names| names.first())
            .map_or_else(|| arg.get_id().as_str().to_owned(), |name| name.to_lowercase())
    });
    let others = others.collect();
    let slot = realm.map(|realm| RealmSlot {
        position,
        is_positional: realm.is_positional(),
        is_required: realm.is_required_set(),
        other_positionals: others,
        has_optional_positional: current.get_positionals().any(|arg| !arg.is_required_set()),
        replacement: current
            .get_about()
            .and_then(|about| about.to_string().strip_prefix("Superseded by ").map(str::to_owned)),
    });
    (start, current, slot)
}

/// Returns whether an option of `command` takes the next argument as its value: `--socket PATH`, but not
/// `--socket=PATH` or `-ojson`.
fn takes_separate_value(command: &Command, word: &str) -> bool {
    let arg = command.get_arguments().find(|arg| {
        let mut names = arg.get_long().into_iter().chain(arg.get_all_aliases().unwrap_or_default());
        let matches_long_name = names.any(|name| word.strip_prefix("--") == Some(name));
        matches_long_name
            || arg.get_short().is_some_and(|name| word.strip_prefix('-') == Some(name.encode_utf8(&mut [0; 4])))
    });
    arg.is_some_and(|arg| arg.get_action().takes_values())
}

#[cfg(test)]
mod tests {
    use clap::error::ErrorKind::{InvalidValue, MissingRequiredArgument, UnknownArgument};

    use super::*;
    use crate::cli;
    use crate::commands::user;

    fn parse_line(text: &str, default_realm: Option<&str>) -> Result<ParsedCli, Error> {
        let argv = ["woadctl"].into_iter().chain(text.split(' ')).map(OsString::from);
        parse_args(argv.collect(), default_realm.map(OsStr::new))
    }

    /// Returns the realm and the user of a `user show` line. The realm is `?` if it still has to be looked up.
    fn parse_user_show(text: &str, default_realm: Option<&str>) -> (String, String) {
        let (cli, is_complete) = match parse_line(text, default_realm).unwrap_or_else(|error| panic!("{text}: {error}"))
        {
            ParsedCli::Complete(cli) => (*cli, true),
            ParsedCli::MissingRealm(pending) => (pending.cli, false),
        };
        let cli::CliCommand::User(user::UserCommand::Show(user)) = cli.command else { panic!("{text}") };
        (if is_complete { user.realm } else { "?".to_owned() }, user.user)
    }

    #[test]
    fn realm_comes_from_argument_option_default_or_lookup() {
        for (text, default_realm, realm) in [
            ("user show vo alice", None, "vo"),
            ("user show vo alice", Some("other"), "vo"),
            ("user show alice", Some("vo"), "vo"),
            ("user show alice", None, "?"),
            ("user show alice --realm vo", Some("other"), "vo"),
            ("user show --realm=vo alice", None, "vo"),
            ("--realm vo -o json user show alice", None, "vo"),
            ("--socket user -ojson users --output json get alice", Some("vo"), "vo"),
        ] {
            assert_eq!(parse_user_show(text, default_realm), (realm.to_owned(), "alice".to_owned()), "{text}");
        }
    }

    #[test]
    fn complete_command_line_ignores_the_default_realm() {
        let parse_tree_args = |text: &str, default_realm| {
            let Ok(ParsedCli::Complete(cli)) = parse_line(text, default_realm) else { panic!("{text}") };
            let cli::CliCommand::Group(crate::commands::group::GroupCommand::Tree(tree)) = cli.command else {
                panic!("{text}")
            };
            (tree.realm, tree.group)
        };
        let atlas = Some("atlas".to_owned());
        assert_eq!(parse_tree_args("group tree atlas", Some("vo")), ("atlas".to_owned(), None));
        assert_eq!(parse_tree_args("group tree vo atlas", Some("x")), ("vo".to_owned(), atlas.clone()));
        assert_eq!(parse_tree_args("group tree --realm vo atlas", Some("x")), ("vo".to_owned(), atlas));
        assert_eq!(parse_tree_args("group tree", Some("vo")), ("vo".to_owned(), None));
        // Without --realm, an audit command applies to the cluster's own chain.
        let Ok(ParsedCli::Complete(cli)) = parse_line("audit list", Some("vo")) else { panic!("audit list") };
        assert!(matches!(cli.command, cli::CliCommand::Audit(_)));
    }

    #[test]
    fn a_verb_may_come_first() {
        assert_eq!(parse_user_show("-o json get user alice --realm vo", None), ("vo".to_owned(), "alice".to_owned()));
        for text in ["get users", "get user --search a", "list users", "-o wide get users --limit 2"] {
            let Ok(ParsedCli::Complete(cli)) = parse_line(text, Some("vo")) else { panic!("{text}") };
            assert!(matches!(cli.command, cli::CliCommand::User(user::UserCommand::List(_))), "{text}");
        }
        for text in ["status", "get nodes", "nodes ls", "-o wide status"] {
            let Ok(ParsedCli::Complete(cli)) = parse_line(text, None) else { panic!("{text}") };
            assert!(
                matches!(cli.command, cli::CliCommand::Cluster(crate::commands::cluster::ClusterCommand::Status)),
                "{text}"
            );
        }
        for text in ["get nothing", "burn users", "get"] {
            assert!(parse_line(text, Some("vo")).is_err(), "{text}");
        }
    }

    #[test]
    fn usage_does_not_require_options_set_in_the_environment() {
        let Err(error) = parse_line("--socket /s cluster promote", None) else { panic!("no node") };
        let text = error.to_string();
        assert!(text.contains("Usage: woadctl cluster promote [OPTIONS] <NODE>"), "{text}");
    }

    #[test]
    fn ambiguous_first_argument_gets_a_hint() {
        let parse_hint = |text: &str| match parse_line(text, None) {
            Ok(ParsedCli::Complete(cli)) => cli.realm_hint,
            _ => panic!("{text}"),
        };
        assert!(parse_hint("user suspend alice bob").unwrap().contains("one user"));
        assert!(parse_hint("member add atlas alice bob").unwrap().contains("one group and one user"));
        assert!(parse_hint("group tree cms").unwrap().contains("--realm"));
        assert_eq!((parse_hint("user list vo"), parse_hint("user show alice --realm vo")), (None, None));
    }

    #[test]
    fn realm_option_can_be_omitted_too() {
        for text in ["export --file f", "import --file f", "explain token --client c", "admin create"] {
            assert!(matches!(parse_line(text, Some("vo")), Ok(ParsedCli::Complete(_))), "{text}");
            assert!(matches!(parse_line(text, None), Ok(ParsedCli::MissingRealm(_))), "{text}");
            assert!(
                matches!(parse_line(&format!("{text} --realm vo"), Some("x")), Ok(ParsedCli::Complete(_))),
                "{text}"
            );
        }
    }

    #[test]
    fn parse_errors_name_the_wrong_argument() {
        for (text, default_realm, kind, expected) in [
            ("user show", None, MissingRequiredArgument, "<USER>"),
            ("user grant vo alice", None, InvalidValue, "<AUTHORITY>"),
            ("user grant alice", None, MissingRequiredArgument, "<AUTHORITY>"),
            ("user grant alice root", Some("vo"), InvalidValue, "administrator"),
            ("user show --realm vo vo alice", None, UnknownArgument, "alice"),
            ("group request reject vo 1", None, MissingRequiredArgument, "--reason"),
            ("user show alice --realm=-x", None, InvalidValue, "--realm"),
            ("user show alice", Some("-x"), InvalidValue, "--realm"),
            ("export vo --realm other --out f", None, UnknownArgument, "vo"),
            ("export vo", Some("other"), MissingRequiredArgument, "--out"),
            ("audit list --user alice", Some("vo"), MissingRequiredArgument, "--realm"),
            ("cluster status --realm vo", None, UnknownArgument, "--realm"),
        ] {
            let Err(error) = parse_line(text, default_realm) else { panic!("{text}") };
            assert!(error.kind() == kind && error.to_string().contains(expected), "{text}: {error}");
        }
    }
}
