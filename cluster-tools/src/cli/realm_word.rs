//! Parses a command line in which the realm may be omitted.
//!
//! The realm is either the first positional argument or the option `--realm`, and the parser requires it. If it is
//! missing, it is inserted and the line is parsed again. A complete command line is therefore never reinterpreted.

use std::ffi::{OsStr, OsString};

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{ArgMatches, Command, Error, FromArgMatches as _};

use super::Cli;
use super::tree::{NAMED_REALM, REALM, command};

/// Stands in for the realm until it is known.
const UNKNOWN: &str = "realm";

/// A parsed command line.
pub(crate) enum Line {
    /// The command is ready to run.
    Whole(Box<Cli>),
    /// The command needs a realm, but none was given.
    WithoutRealm(Box<Unfinished>),
}

/// A command line that still needs a realm.
pub(crate) struct Unfinished {
    /// The command line, parsed with a placeholder realm.
    pub(crate) cli: Cli,
    words: Vec<OsString>,
    place: Place,
}

/// The position of the realm in a command line.
#[derive(Clone)]
struct Place {
    /// The number of arguments before the realm, up to the end of the command's name.
    behind: usize,
    /// Whether the realm is a positional argument instead of an option.
    is_word: bool,
    /// The names of the other required positional arguments, such as `user`.
    others: Vec<String>,
}

/// Parses a command line. `usual` is used if the line has no realm.
///
/// # Errors
/// When the command line is invalid, or asks for help.
pub(crate) fn read(words: Vec<OsString>, usual: Option<&OsStr>) -> Result<Line, Error> {
    let command = command();
    let (words, place) = find(&command, noun_first(&command, words));
    let whole = |cli| Line::Whole(Box::new(cli));
    let Some(place) = place else { return parse(&command, &words).map(whole) };
    let is_named =
        place.options(&words).any(|word| word == "--realm" || word.as_encoded_bytes().starts_with(b"--realm="));
    if is_named && place.is_word {
        let matches = command.clone().try_get_matches_from(place.fill(&words, OsStr::new(UNKNOWN))?)?;
        let realm = named(&matches).unwrap_or_default();
        return parse(&command, &place.fill(&words, &realm)?).map(whole);
    }
    let missing = match parse(&command, &words) {
        Err(error) if error.kind() == ErrorKind::MissingRequiredArgument && !is_named => error,
        parsed => return parsed.map(|cli| whole(Cli { realm_hint: place.hint(), ..cli })),
    };
    let cli = match parse(&command, &place.fill(&words, usual.unwrap_or(OsStr::new(UNKNOWN)))?) {
        // The realm is present, so another argument is missing.
        Err(error) if error.kind() == ErrorKind::UnknownArgument => return Err(missing),
        parsed => parsed?,
    };
    Ok(if usual.is_some() { whole(cli) } else { Line::WithoutRealm(Box::new(Unfinished { cli, words, place })) })
}

impl Unfinished {
    /// Parses the command line again with this realm.
    ///
    /// # Errors
    /// When `realm` is not a valid argument.
    pub(crate) fn with(self, realm: &str) -> Result<Cli, Error> {
        parse(&command(), &self.place.fill(&self.words, OsStr::new(realm))?)
    }
}

impl Place {
    /// Returns the arguments that may be options of the command.
    fn options<'a>(&self, words: &'a [OsString]) -> impl Iterator<Item = &'a OsString> {
        words.iter().skip(self.behind).take_while(|word| *word != "--")
    }

    /// Returns the hint for a first argument that turns out not to be a realm: it may be the first of several users.
    fn hint(&self) -> Option<String> {
        let one = |name: &String| format!("one {name}");
        let others: Vec<String> = self.others.iter().map(one).collect();
        let takes = others.join(" and ");
        (self.is_word && !others.is_empty())
            .then(|| format!("This command takes {takes} at a time; an argument before that is read as the realm"))
    }

    fn fill(&self, words: &[OsString], realm: &OsStr) -> Result<Vec<OsString>, Error> {
        if realm.is_empty() || realm.as_encoded_bytes().starts_with(b"-") {
            let mut error = Error::new(ErrorKind::InvalidValue).with_cmd(&command());
            error.insert(ContextKind::InvalidArg, ContextValue::String("--realm <REALM>".to_owned()));
            error.insert(ContextKind::InvalidValue, ContextValue::String(realm.to_string_lossy().into_owned()));
            return Err(error);
        }
        let mut word = OsString::from(if self.is_word { "" } else { "--realm=" });
        word.push(realm);
        let mut filled = words.to_vec();
        filled.insert(self.behind.min(words.len()), word);
        Ok(filled)
    }
}

fn parse(command: &Command, words: &[OsString]) -> Result<Cli, Error> {
    let mut matches = command.clone().try_get_matches_from(words)?;
    Cli::from_arg_matches_mut(&mut matches).map_err(|error| error.with_cmd(command))
}

/// Returns the value of `--realm` of the innermost subcommand.
fn named(matches: &ArgMatches) -> Option<OsString> {
    match matches.subcommand() {
        Some((_, below)) => named(below),
        None => matches.try_get_one::<String>(NAMED_REALM).ok().flatten().map(OsString::from),
    }
}

/// The subcommands of `cluster` that can be used without that noun.
const OF_CLUSTER: [&str; 2] = ["status", "doctor"];

/// Moves the noun before the verb in `kubectl`-style lines such as `get users` or `delete user alice`, and inserts the
/// noun for shortcuts such as `status`.
fn noun_first(root: &Command, mut words: Vec<OsString>) -> Vec<OsString> {
    let mut place = 1;
    while let Some(word) =
        words.get(place).map(|word| word.to_string_lossy().into_owned()).filter(|word| word.starts_with('-'))
    {
        place += if takes_next(root, &word) { 2 } else { 1 };
    }
    if words.get(place).and_then(|word| word.to_str()).is_some_and(|word| OF_CLUSTER.contains(&word)) {
        words.insert(place, "cluster".into());
        return words;
    }
    let text = |place: usize| words.get(place).and_then(|word| word.to_str());
    let (Some(verb), Some(noun)) = (text(place), text(place + 1)) else { return words };
    let is_verb = root.find_subcommand(verb).is_none();
    if is_verb && root.find_subcommand(noun).is_some_and(|noun| noun.find_subcommand(verb).is_some()) {
        let names_none = text(place + 2).is_none_or(|next| next.starts_with('-'));
        let lists = verb == "get" && names_none;
        words.swap(place, place + 1);
        if let Some(verb) = words.get_mut(place + 1).filter(|_| lists) {
            *verb = "list".into();
        }
    }
    words
}

/// Finds the subcommand and the position of its realm, which is `None` if it needs no realm. A `--realm` before the
/// subcommand, where `kubectl` accepts `--namespace`, is moved after it.
fn find(root: &Command, words: Vec<OsString>) -> (Vec<OsString>, Option<Place>) {
    let (mut at, mut skip) = (root, false);
    let (mut start, mut moved): (Vec<OsString>, Vec<OsString>) = (Vec::new(), Vec::new());
    let (mut words, mut own) = (words.into_iter(), None);
    start.extend(words.next());
    while let Some(word) = words.next() {
        if std::mem::take(&mut skip) {
            start.push(word);
            continue;
        }
        let text = word.to_string_lossy().into_owned();
        if text == "--realm" || text.starts_with("--realm=") {
            let value = if text == "--realm" { words.next() } else { None };
            moved.extend([word].into_iter().chain(value));
            continue;
        }
        // An option of a command that also has subcommands: its value must not be taken for a subcommand.
        let option = text.strip_prefix("--").and_then(|option| option.split('=').next());
        if at.is_subcommand_negates_reqs_set()
            && at.get_arguments().any(|arg| !arg.is_global_set() && option.is_some() && arg.get_long() == option)
        {
            own = Some(word);
            break;
        }
        start.push(word);
        if text.starts_with('-') {
            skip = takes_next(root, &text);
            continue;
        }
        let Some(below) = at.find_subcommand(&text) else { break };
        at = below;
        if !at.has_subcommands() {
            break;
        }
    }
    let behind = start.len();
    start.extend(moved);
    start.extend(own);
    start.extend(words);
    let realm = at.get_arguments().find(|arg| arg.get_id() == REALM && arg.is_required_set());
    let others = at.get_positionals().filter(|arg| arg.get_id() != REALM && arg.is_required_set());
    let others = others.map(|arg| {
        arg.get_value_names()
            .and_then(|names| names.first())
            .map_or_else(|| arg.get_id().as_str().to_owned(), |name| name.to_lowercase())
    });
    let others = others.collect();
    (start, realm.map(|realm| Place { behind, is_word: realm.is_positional(), others }))
}

/// Returns whether a global option takes the next argument as its value: `--socket PATH`, but not `--socket=PATH` or
/// `-ojson`.
fn takes_next(root: &Command, word: &str) -> bool {
    let arg = root.get_arguments().find(|arg| {
        let long = arg.get_long().is_some_and(|name| word.strip_prefix("--") == Some(name));
        long || arg.get_short().is_some_and(|name| word.strip_prefix('-') == Some(name.encode_utf8(&mut [0; 4])))
    });
    arg.is_some_and(|arg| arg.get_action().takes_values())
}

#[cfg(test)]
mod tests {
    use clap::error::ErrorKind::{InvalidValue, MissingRequiredArgument, UnknownArgument};

    use super::*;
    use crate::cli;
    use crate::commands::user;

    fn line(text: &str, usual: Option<&str>) -> Result<Line, Error> {
        let words = ["woadctl"].into_iter().chain(text.split(' ')).map(OsString::from);
        read(words.collect(), usual.map(OsStr::new))
    }

    /// Returns the realm and the user of a `user show` line. The realm is `?` if it still has to be looked up.
    fn shown(text: &str, usual: Option<&str>) -> (String, String) {
        let (cli, is_whole) = match line(text, usual).unwrap_or_else(|error| panic!("{text}: {error}")) {
            Line::Whole(cli) => (*cli, true),
            Line::WithoutRealm(unfinished) => (unfinished.cli, false),
        };
        let cli::Command::User(user::Command::Show(user)) = cli.command else { panic!("{text}") };
        (if is_whole { user.realm } else { "?".to_owned() }, user.user)
    }

    #[test]
    fn the_realm_is_a_word_an_option_the_usual_one_or_to_be_found_out() {
        for (text, usual, realm) in [
            ("user show vo alice", None, "vo"),
            ("user show vo alice", Some("other"), "vo"),
            ("user show alice", Some("vo"), "vo"),
            ("user show alice", None, "?"),
            ("user show alice --realm vo", Some("other"), "vo"),
            ("user show --realm=vo alice", None, "vo"),
            ("--realm vo -o json user show alice", None, "vo"),
            ("--socket user -ojson users --output json get alice", Some("vo"), "vo"),
        ] {
            assert_eq!(shown(text, usual), (realm.to_owned(), "alice".to_owned()), "{text}");
        }
    }

    #[test]
    fn a_line_that_was_whole_means_what_it_meant() {
        let below = |text: &str, usual| {
            let Ok(Line::Whole(cli)) = line(text, usual) else { panic!("{text}") };
            let cli::Command::Group(crate::commands::group::Command::Tree(tree)) = cli.command else {
                panic!("{text}")
            };
            (tree.realm, tree.group)
        };
        let atlas = Some("atlas".to_owned());
        assert_eq!(below("group tree atlas", Some("vo")), ("atlas".to_owned(), None));
        assert_eq!(below("group tree vo atlas", Some("x")), ("vo".to_owned(), atlas.clone()));
        assert_eq!(below("group tree --realm vo atlas", Some("x")), ("vo".to_owned(), atlas));
        assert_eq!(below("group tree", Some("vo")), ("vo".to_owned(), None));
        // Without --realm, an audit command applies to the cluster's own chain.
        let Ok(Line::Whole(cli)) = line("audit list", Some("vo")) else { panic!("audit list") };
        assert!(matches!(cli.command, cli::Command::Audit(_)));
    }

    #[test]
    fn a_verb_may_come_first() {
        assert_eq!(shown("-o json get user alice --realm vo", None), ("vo".to_owned(), "alice".to_owned()));
        for text in ["get users", "get user --search a", "list users", "-o wide get users --limit 2"] {
            let Ok(Line::Whole(cli)) = line(text, Some("vo")) else { panic!("{text}") };
            assert!(matches!(cli.command, cli::Command::User(user::Command::List(_))), "{text}");
        }
        for text in ["status", "get nodes", "nodes ls", "-o wide status"] {
            let Ok(Line::Whole(cli)) = line(text, None) else { panic!("{text}") };
            assert!(matches!(cli.command, cli::Command::Cluster(crate::commands::cluster::Command::Status)), "{text}");
        }
        for text in ["get nothing", "burn users", "get"] {
            assert!(line(text, Some("vo")).is_err(), "{text}");
        }
    }

    #[test]
    fn an_option_that_the_environment_gives_is_not_called_for() {
        let Err(error) = line("--socket /s cluster promote", None) else { panic!("no node") };
        let text = error.to_string();
        assert!(text.contains("Usage: woadctl cluster promote [OPTIONS] <NODE>"), "{text}");
    }

    #[test]
    fn a_first_word_that_may_be_no_realm_is_explained() {
        let hint = |text: &str| match line(text, None) {
            Ok(Line::Whole(cli)) => cli.realm_hint,
            _ => panic!("{text}"),
        };
        assert!(hint("user suspend alice bob").unwrap().contains("one user"));
        assert!(hint("member add atlas alice bob").unwrap().contains("one group and one user"));
        assert_eq!((hint("user list vo"), hint("user show alice --realm vo")), (None, None));
    }

    #[test]
    fn options_name_the_realm_too() {
        for text in ["export --file f", "import --file f", "explain token --client c", "admin create"] {
            assert!(matches!(line(text, Some("vo")), Ok(Line::Whole(_))), "{text}");
            assert!(matches!(line(text, None), Ok(Line::WithoutRealm(_))), "{text}");
            assert!(matches!(line(&format!("{text} --realm vo"), Some("x")), Ok(Line::Whole(_))), "{text}");
        }
    }

    #[test]
    fn an_error_is_about_what_is_wrong() {
        for (text, usual, kind, told) in [
            ("user show", None, MissingRequiredArgument, "<USER>"),
            ("user grant vo alice", None, InvalidValue, "<AUTHORITY>"),
            ("user grant alice", None, MissingRequiredArgument, "<AUTHORITY>"),
            ("user grant alice root", Some("vo"), InvalidValue, "administrator"),
            ("user show --realm vo vo alice", None, UnknownArgument, "alice"),
            ("group request refuse vo 1", None, MissingRequiredArgument, "--reason"),
            ("user show alice --realm=-x", None, InvalidValue, "--realm"),
            ("user show alice", Some("-x"), InvalidValue, "--realm"),
            ("cluster status --realm vo", None, UnknownArgument, "--realm"),
        ] {
            let Err(error) = line(text, usual) else { panic!("{text}") };
            assert!(error.kind() == kind && error.to_string().contains(told), "{text}: {error}");
        }
    }
}
