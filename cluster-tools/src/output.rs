//! Prints results to standard output, and errors and notes to standard error.

use std::ffi::OsString;
use std::io::{self, IsTerminal as _, Write as _};
use std::path::Path;
use std::sync::OnceLock;

use anstream::{AutoStream, ColorChoice};
use clap::ValueEnum;
use serde_json::Value;

use crate::failure::Failure;
use crate::units::duration;

/// The output format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    // No documentation comments here: clap would give each value a paragraph in every command's help.
    Table,
    Wide,
    Json,
    #[value(alias = "yml")]
    Yaml,
}

impl Format {
    /// Extracts the requested format from a command line that could not be parsed.
    pub(crate) fn of_words(words: &[OsString]) -> Self {
        let text = |word: &OsString| word.to_str().unwrap_or_default().to_owned();
        let value = |(place, word): (usize, &OsString)| match text(word).as_str() {
            "-o" | "--output" => words.get(place + 1).map(text),
            word => word.strip_prefix("--output=").or_else(|| word.strip_prefix("-o")).map(str::to_owned),
        };
        let known = |value: String| Self::from_str(&value, true).ok();
        words.iter().enumerate().filter_map(value).filter_map(known).next_back().unwrap_or(Self::Table)
    }

    /// Prints a response. With `--stale`, JSON and YAML output include the age of the data as a field; tables come with
    /// a note instead.
    pub(crate) fn show(self, answer: &Value, table: impl FnOnce(&Value) -> String) -> Result<(), Failure> {
        let aged = match (AGE.get(), answer) {
            (Some(age), Value::Object(members)) if !self.is_table() => {
                let mut members = members.clone();
                members.insert("age_seconds".to_owned(), Value::from(*age));
                Some(Value::Object(members))
            }
            _ => None,
        };
        let answer = aged.as_ref().unwrap_or(answer);
        match self {
            Self::Table | Self::Wide => write(&table(answer)),
            Self::Json => write(&format!("{answer:#}\n")),
            Self::Yaml => write(&yaml(answer)),
        }
    }

    /// Returns whether the output is a table for humans, in which IDs should be resolved to names.
    pub(crate) fn is_table(self) -> bool {
        matches!(self, Self::Table | Self::Wide)
    }

    /// Returns whether tables show all their columns.
    pub(crate) fn is_wide(self) -> bool {
        self == Self::Wide
    }

    /// Prints to standard error why the command failed.
    pub(crate) fn fail(self, failure: &Failure) {
        let mut err = io::stderr().lock();
        // If standard error is closed, there is nowhere to report that.
        let _ = match self {
            Self::Table | Self::Wide => writeln!(err, "woadctl: {failure}"),
            Self::Json => writeln!(err, "{}", failure.to_json()),
            Self::Yaml => write!(err, "{}", yaml(&failure.to_json())),
        };
    }
}

fn yaml(value: &Value) -> String {
    // Every JSON value is valid YAML, so this cannot fail.
    yaml_serde::to_string(value).unwrap_or_default()
}

/// When to use colours in tables.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Colour {
    Auto,
    Always,
    Never,
}

/// The width and colour support of standard output.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Screen {
    /// The line width in columns, or `None` if it is unlimited.
    pub(crate) width: Option<usize>,
    pub(crate) has_colours: bool,
}

static SCREEN: OnceLock<Screen> = OnceLock::new();

impl Screen {
    /// Returns the process-wide settings of standard output.
    pub(crate) fn get() -> Self {
        SCREEN.get().copied().unwrap_or_default()
    }

    /// Detects the settings of standard output. Call this once, before anything is written.
    pub(crate) fn open(format: Format, colour: Colour) {
        let out = io::stdout();
        let width = if format.is_wide() || !out.is_terminal() { None } else { columns() };
        let has_colours = match colour {
            Colour::Auto => AutoStream::choice(&out) != ColorChoice::Never,
            Colour::Always => true,
            Colour::Never => false,
        };
        // Fails only if this function is called twice.
        let _ = SCREEN.set(Self { width, has_colours });
    }
}

/// Returns the width of the terminal, or `None` if it is unknown.
fn columns() -> Option<usize> {
    let size = rustix::termios::tcgetwinsize(io::stdout()).ok()?;
    Some(usize::from(size.ws_col)).filter(|columns| *columns > 0)
}

/// With `--stale`, the age in seconds of the state that responses are based on.
static AGE: OnceLock<u64> = OnceLock::new();
/// The age that a node reports if it has not seen a quorum since it started.
const UNKNOWN_AGE: u64 = 1 << 31;

/// Reports, only once, the age of the state from which the node responds.
pub(crate) fn tell_age(seconds: u64) {
    if AGE.set(seconds).is_ok() {
        note(&if seconds >= UNKNOWN_AGE {
            "this is the node's local state; its age is unknown".to_owned()
        } else {
            format!("this is the node's state as of {} ago; other nodes may have newer data", duration(seconds).unwrap_or_default())
        });
    }
}

/// Writes to standard output.
pub(crate) fn write(text: &str) -> Result<(), Failure> {
    let mut out = io::stdout().lock();
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        // The reader has closed the pipe, and needs no more output.
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        written => written.map_err(|source| Failure::File { path: Path::new("standard output").to_owned(), source }),
    }
}

/// Prints a note for the operator to standard error.
pub(crate) fn note(text: &str) {
    // If standard error is closed, there is nowhere to report that.
    let _ = writeln!(io::stderr(), "woadctl: {text}");
}
