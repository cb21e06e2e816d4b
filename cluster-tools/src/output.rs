//! Prints results to standard output, and errors and notes to standard error.

use std::ffi::OsString;
use std::io::{self, IsTerminal as _, Write as _};
use std::path::Path;
use std::sync::OnceLock;

use anstream::{AutoStream, ColorChoice};
use clap::ValueEnum;
use serde_json::Value;

use crate::error::CliError;
use crate::units::format_duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum OutputFormat {
    // No documentation comments here: clap would give each value a paragraph in every command's help.
    Table,
    Wide,
    Json,
    #[value(alias = "yml")]
    Yaml,
}

impl OutputFormat {
    /// Extracts the requested format from a command line that could not be parsed.
    pub(crate) fn from_raw_args(args: &[OsString]) -> Self {
        let to_text = |arg: &OsString| arg.to_str().unwrap_or_default().to_owned();
        let output_value = |(index, arg): (usize, &OsString)| match to_text(arg).as_str() {
            "-o" | "--output" => args.get(index + 1).map(to_text),
            arg => arg.strip_prefix("--output=").or_else(|| arg.strip_prefix("-o")).map(str::to_owned),
        };
        let parse = |value: String| Self::from_str(&value, true).ok();
        args.iter().enumerate().filter_map(output_value).filter_map(parse).next_back().unwrap_or(Self::Table)
    }

    /// Prints a response. With `--stale`, JSON and YAML output include the age of the data as a field; tables come with
    /// a note instead.
    pub(crate) fn print(self, response: &Value, render: impl FnOnce(&Value) -> String) -> Result<(), CliError> {
        let with_age = match (STALE_AGE_SECONDS.get(), response) {
            (Some(age), Value::Object(fields)) if !self.is_table() => {
                let mut fields = fields.clone();
                fields.insert("age_seconds".to_owned(), Value::from(*age));
                Some(Value::Object(fields))
            }
            _ => None,
        };
        let response = with_age.as_ref().unwrap_or(response);
        match self {
            Self::Table | Self::Wide => write_stdout(&render(response)),
            Self::Json => write_stdout(&format!("{response:#}\n")),
            Self::Yaml => write_stdout(&to_yaml(response)),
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
    pub(crate) fn print_error(self, error: &CliError) {
        let mut stderr = io::stderr().lock();
        // If standard error is closed, there is nowhere to report that.
        let _ = match self {
            Self::Table | Self::Wide => writeln!(stderr, "woadctl: {error}"),
            Self::Json => writeln!(stderr, "{}", error.to_json()),
            Self::Yaml => write!(stderr, "{}", to_yaml(&error.to_json())),
        };
    }
}

fn to_yaml(value: &Value) -> String {
    // Every JSON value is valid YAML, so this cannot fail.
    yaml_serde::to_string(value).unwrap_or_default()
}

/// When to use colours in tables.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ColourMode {
    Auto,
    Always,
    Never,
}

/// The width and colour support of standard output.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ScreenSettings {
    /// The line width in columns, or `None` if it is unlimited.
    pub(crate) width: Option<usize>,
    pub(crate) has_colours: bool,
}

static SCREEN: OnceLock<ScreenSettings> = OnceLock::new();

impl ScreenSettings {
    /// Returns the process-wide settings of standard output.
    pub(crate) fn get() -> Self {
        SCREEN.get().copied().unwrap_or_default()
    }

    /// Detects the settings of standard output. Call this once, before anything is written.
    pub(crate) fn init(format: OutputFormat, colour: ColourMode) {
        let stdout = io::stdout();
        let width = if format.is_wide() || !stdout.is_terminal() { None } else { terminal_width() };
        let has_colours = match colour {
            ColourMode::Auto => AutoStream::choice(&stdout) != ColorChoice::Never,
            ColourMode::Always => true,
            ColourMode::Never => false,
        };
        // Fails only if this function is called twice.
        let _ = SCREEN.set(Self { width, has_colours });
    }
}

/// Returns the width of the terminal, or `None` if it is unknown.
fn terminal_width() -> Option<usize> {
    let size = rustix::termios::tcgetwinsize(io::stdout()).ok()?;
    Some(usize::from(size.ws_col)).filter(|columns| *columns > 0)
}

/// With `--stale`, the age in seconds of the state that responses are based on.
static STALE_AGE_SECONDS: OnceLock<u64> = OnceLock::new();
/// The age that a node reports if it has not seen a quorum since it started.
const UNKNOWN_AGE: u64 = 1 << 31;

/// Reports, only once, the age of the state from which the node responds.
pub(crate) fn report_stale_age(seconds: u64) {
    if STALE_AGE_SECONDS.set(seconds).is_ok() {
        print_note(&if seconds >= UNKNOWN_AGE {
            "this is the node's local state; its age is unknown".to_owned()
        } else {
            format!(
                "this is the node's state as of {} ago; other nodes may have newer data",
                format_duration(seconds).unwrap_or_default()
            )
        });
    }
}

/// Writes to standard output.
pub(crate) fn write_stdout(text: &str) -> Result<(), CliError> {
    let mut stdout = io::stdout().lock();
    match stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush()) {
        // The reader has closed the pipe, and needs no more output.
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        result => result.map_err(|source| CliError::File { path: Path::new("standard output").to_owned(), source }),
    }
}

/// Prints a note for the operator to standard error.
pub(crate) fn print_note(text: &str) {
    // If standard error is closed, there is nowhere to report that.
    let _ = writeln!(io::stderr(), "woadctl: {text}");
}
