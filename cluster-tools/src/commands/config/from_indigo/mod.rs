//! `woadctl config from-indigo`: converts INDIGO IAM's configuration into a node configuration and a script that
//! creates the realm.

mod env_file;
mod indigo_config;
mod indigo_setting;
mod interpolation;
mod issuer;
mod node_config;
mod notes;
mod oidc_providers;
mod realm_script;
mod registration;
mod saml;
mod scope_matchers;
mod yaml;

use std::fs::File;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use clap::Args;

use crate::error::CliError;
use crate::output::{print_note, write_stdout};
use indigo_config::IndigoConfig;
use issuer::Issuer;
use notes::MigrationNotes;

#[derive(Args)]
pub(crate) struct FromIndigoArgs {
    /// Environment files and YAML files; - for standard input. Later values override earlier ones.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Write the node's configuration to this new file. Default: print everything to standard output, as one woad.toml.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// ID of the new realm. Default: derived from the organisation's name.
    #[arg(long, value_name = "ID", value_parser = realm_script::parse_realm_id)]
    realm_id: Option<String>,
}

pub(super) const FILE_FORMATS_HELP: &str = "\
Files:
  environment files in the syntax of systemd (EnvironmentFile), Docker (.env) or a shell (export A=b); INDIGO IAM's YAML \
    files; Docker Compose files; Kubernetes ConfigMaps, Secrets and containers
Secrets in these files are never printed. With --out, the output is a shell script that creates the realm.";

/// A line of the shell script that creates the realm.
enum ScriptLine {
    Comment(String),
    Command(String),
}

/// Whether a script is printed as comments or as commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ScriptStyle {
    Commented,
    Runnable,
}

fn render_script(steps: &[ScriptLine], style: ScriptStyle) -> String {
    let prefix = if style == ScriptStyle::Commented { "#   " } else { "" };
    let format_line = |step: &ScriptLine| match step {
        ScriptLine::Comment(text) if text.is_empty() => "#\n".to_owned(),
        ScriptLine::Comment(text) => format!("# {text}\n"),
        ScriptLine::Command(text) => format!("{prefix}{text}\n"),
    };
    steps.iter().map(format_line).collect()
}

/// Writes a new file that others can read, because the node runs as another user. It contains no secrets.
fn write_new(path: &Path, text: &str) -> Result<(), CliError> {
    let written = File::create_new(path).and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|source| CliError::File { path: path.to_owned(), source })
}

/// Returns the node's configuration and the script that creates the realm, including the notes for the operator.
fn translate(files: &[PathBuf], realm_id: Option<String>) -> Result<(String, Vec<ScriptLine>), CliError> {
    let inputs = IndigoConfig::read(files)?;
    let mut notes = MigrationNotes::default();
    let issuer = Issuer::from_config(&inputs, &mut notes)?;
    let node = node_config::render(&inputs, &issuer);
    let mut steps = realm_script::build_script(&inputs, &issuer, realm_id, &mut notes);
    steps.extend(notes.into_lines(&inputs));
    Ok((node, steps))
}

pub(crate) fn run(args: FromIndigoArgs) -> Result<(), CliError> {
    let (node, steps) = translate(&args.files, args.realm_id)?;
    let Some(path) = args.out else {
        return write_stdout(&format!("{node}\n{}", render_script(&steps, ScriptStyle::Commented)));
    };
    write_new(&path, &node)?;
    print_note(&format!("wrote the node configuration to {}; validate it with woad check-config {0}", path.display()));
    write_stdout(&render_script(&steps, ScriptStyle::Runnable))
}

#[cfg(test)]
mod tests;
