//! Loads the configuration file and applies environment overrides.

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};

use serde::Deserialize as _;
use toml::{Table, Value};

use super::report::read_bounded;
use super::{Config, env};

/// The file that is read, if it exists, when none is specified.
pub const DEFAULT_FILE: &str = "/etc/woad/woad.toml";

/// An error in loading the configuration. No message contains a value that may be secret.
#[derive(Debug, thiserror::Error)]
pub enum ConfigLoadError {
    /// The file cannot be read.
    #[error("{}: {source}", path.display())]
    Read {
        /// The path of the file.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The file is not valid TOML, or has an unknown key or an invalid value.
    #[error("{}:{line}: {message}", path.display())]
    File {
        /// The path of the file.
        path: PathBuf,
        /// The line number, starting at 1.
        line: usize,
        /// The description of the problem.
        message: String,
    },
    /// An environment variable has a value that is invalid for its key.
    #[error("{name}: {message}")]
    Variable {
        /// The name of the variable.
        name: String,
        /// The description of the problem.
        message: String,
    },
    /// An environment variable matches no setting or is not UTF-8.
    #[error(transparent)]
    Environment(#[from] env::EnvVarError),
}

/// Loads the file, if one is given, and applies environment overrides.
///
/// # Errors
/// When the file cannot be read, or the file or a variable is invalid.
pub fn load(
    file: Option<&Path>,
    environment: impl IntoIterator<Item = (OsString, OsString)>,
) -> Result<Config, ConfigLoadError> {
    let mut table = match file {
        Some(path) => read_file(path)?,
        None => Table::new(),
    };
    for setting in env::parse_settings(environment)? {
        let env::EnvSetting { name, section, key, value } = setting;
        let single_setting =
            Table::from_iter([(section.clone(), Value::Table(Table::from_iter([(key.clone(), value.clone())])))]);
        if let Err(error) = Config::deserialize(single_setting) {
            return Err(ConfigLoadError::Variable { name, message: to_single_line(error.message()) });
        }
        let section = table.entry(section).or_insert_with(|| Value::Table(Table::new()));
        if let Value::Table(section) = section {
            section.insert(key, value);
        }
    }
    Config::deserialize(table).map_err(|error| ConfigLoadError::Variable {
        name: "configuration".to_owned(),
        message: to_single_line(error.message()),
    })
}

fn read_file(path: &Path) -> Result<Table, ConfigLoadError> {
    let read_error = |source| ConfigLoadError::Read { path: path.to_owned(), source };
    let bytes = read_bounded(path).map_err(read_error)?;
    let text = woad_text_file::decode_utf8(&bytes).map_err(|error| read_error(io::Error::other(error)))?;
    // Parser errors quote the line, which may contain a secret, so only the line number and the message are shown.
    let parse_error = |error: toml::de::Error| {
        let preceding_text = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
        let line = preceding_text.bytes().filter(|byte| *byte == b'\n').count() + 1;
        ConfigLoadError::File { path: path.to_owned(), line, message: to_single_line(error.message()) }
    };
    let parsed = toml::Deserializer::parse(text).map_err(parse_error)?;
    serde_path_to_error::deserialize::<_, Config>(parsed).map_err(|error| {
        let key = error.path().to_string();
        let mut load_error = parse_error(error.into_inner());
        // For an unknown key, the message already contains its name.
        if let ConfigLoadError::File { message, .. } = &mut load_error
            && !message.starts_with("unknown field")
            && key != "."
        {
            *message = format!("{key}: {message}");
        }
        load_error
    })?;
    toml::from_str::<Table>(text).map_err(parse_error)
}

fn to_single_line(message: &str) -> String {
    message.trim_end().replace('\n', "; ")
}
