//! Scripts: one step per line, such as `hal: add mira to cms permanently`.
//!
//! Steps refer to objects by name, so a script keeps its meaning when shrinking removes other lines.

use std::fmt;
use std::str::FromStr;

use crate::operations::{self, Operation};
use crate::world::PORTAL;

/// The party that performs a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Actor {
    Operator,
    /// The passing of time, and the cluster's jobs.
    Clock,
    /// An unauthenticated caller, such as an applicant.
    Visitor,
    /// A user in a browser.
    User(String),
    /// A client with an access token for this user.
    UserToken(String),
    /// A user at the admin API, after `woadctl login`.
    CliLogin(String),
    /// A client with its own access token.
    Client(String),
    Source(String),
}

impl Actor {
    fn parse(text: &str) -> Option<Self> {
        Some(match text.split_whitespace().collect::<Vec<_>>()[..] {
            ["operator"] => Self::Operator,
            ["clock"] => Self::Clock,
            ["visitor"] => Self::Visitor,
            ["client", id] => Self::Client(id.into()),
            ["source", id] => Self::Source(id.into()),
            ["token", "of", name] => Self::UserToken(name.into()),
            ["woadctl", "of", name] => Self::CliLogin(name.into()),
            [name] => Self::User(name.into()),
            _ => return None,
        })
    }
}

impl fmt::Display for Actor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Operator => f.write_str("operator"),
            Self::Clock => f.write_str("clock"),
            Self::Visitor => f.write_str("visitor"),
            Self::User(name) => f.write_str(name),
            Self::UserToken(name) => write!(f, "token of {name}"),
            Self::CliLogin(name) => write!(f, "woadctl of {name}"),
            Self::Client(id) => write!(f, "client {id}"),
            Self::Source(id) => write!(f, "source {id}"),
        }
    }
}

/// Returns the text between the angle brackets, if this word of a template is a placeholder.
pub(crate) fn placeholder(word: &str) -> Option<&str> {
    word.strip_prefix('<')?.strip_suffix('>')
}

#[derive(Clone, Debug)]
pub(crate) struct Step {
    pub(crate) actor: Actor,
    pub(crate) operation: &'static Operation,
    /// One word for each placeholder of the operation's template.
    pub(crate) arguments: Vec<String>,
}

/// Returns the arguments if the words fit the template.
fn match_template(template: &str, words: &[&str]) -> Option<Vec<String>> {
    let mut arguments = Vec::new();
    for (expected, word) in template.split(' ').zip(words) {
        match placeholder(expected) {
            Some(kind) if operations::choices(kind).is_none_or(|choices| choices.contains(word)) => {
                arguments.push((*word).to_owned());
            }
            None if expected == *word => {}
            _ => return None,
        }
    }
    (template.split(' ').count() == words.len()).then_some(arguments)
}

impl FromStr for Step {
    type Err = String;

    fn from_str(line: &str) -> Result<Self, String> {
        let (actor, action) = line.split_once(':').ok_or("a step has the form `ACTOR: OPERATION`")?;
        let actor = Actor::parse(actor).ok_or_else(|| format!("`{actor}` is not an actor"))?;
        let words: Vec<&str> = action.split_whitespace().collect();
        let (operation, arguments) = operations::all()
            .find_map(|operation| Some((operation, match_template(operation.template, &words)?)))
            .ok_or_else(|| format!("`{}` matches no operation; the command `operations` lists them", action.trim()))?;
        let mut kinds = operation.template.split(' ').filter_map(placeholder).zip(&arguments);
        if kinds.any(|(kind, name)| kind == "client" && name == PORTAL) {
            return Err(format!("the checks need the client `{PORTAL}` unchanged, so use another one"));
        }
        if !operation.performer.accepts(&actor) {
            return Err(format!("`{actor}` cannot attempt `{}`", operation.template));
        }
        Ok(Self { actor, operation, arguments })
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:", self.actor)?;
        let mut arguments = self.arguments.iter();
        self.operation.template.split(' ').try_for_each(|word| {
            write!(f, " {}", placeholder(word).and_then(|_| arguments.next()).map_or(word, String::as_str))
        })
    }
}

/// A sequence of steps that starts from an empty realm. In its text form, `#` starts a comment.
#[derive(Clone, Debug, Default)]
pub struct Script(pub(crate) Vec<Step>);

impl Script {
    /// Returns the number of steps.
    #[must_use]
    pub const fn step_count(&self) -> usize {
        self.0.len()
    }

    /// Lists the operations that a script can contain, with the possible values of each placeholder that is not a name.
    pub fn templates() -> impl Iterator<Item = String> {
        let expand = |word: &str| {
            placeholder(word).and_then(operations::choices).map_or_else(
                || word.to_owned(),
                |mut choices| {
                    choices.dedup();
                    format!("<{}>", choices.join("|"))
                },
            )
        };
        operations::all().map(move |operation| operation.template.split(' ').map(expand).collect::<Vec<_>>().join(" "))
    }
}

impl FromStr for Script {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let lines = text.trim_start_matches('\u{feff}').lines().map(|line| line.split('#').next().unwrap_or("").trim());
        let steps = (1..).zip(lines).filter(|(_, line)| !line.is_empty());
        let steps = steps.map(|(number, line)| line.parse().map_err(|error| format!("line {number}: {error}")));
        steps.collect::<Result<_, _>>().map(Self)
    }
}

impl fmt::Display for Script {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|step| writeln!(f, "{step}"))
    }
}
