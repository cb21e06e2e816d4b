//! `woadctl config`: manages a realm's configuration as code, and converts the configuration of another server.

pub(crate) mod as_code;
mod env;
mod given;
mod issuer;
mod node;
mod notes;
mod providers;
mod realm;
mod reference;
mod registration;
mod saml;
mod setting;
mod yaml;

use std::fs::File;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};

use crate::failure::Failure;
use crate::output::{note, write};
use given::AllGiven;
use issuer::Issuer;
use notes::Notes;

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Convert INDIGO IAM's configuration into a node configuration, and into commands that create the realm.
    #[command(after_help = FORMS)]
    FromIndigo(FromIndigoArgs),
    #[command(flatten)]
    AsCode(as_code::Command),
}

#[derive(Args)]
pub(crate) struct FromIndigoArgs {
    /// Environment files and YAML files; - for standard input. Later values override earlier ones.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Write the node's configuration to this new file. Default: print everything to standard output, as one woad.toml.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// ID of the new realm. Default: derived from the organisation's name.
    #[arg(long, value_name = "ID", value_parser = realm::id_of)]
    realm_id: Option<String>,
}

const FORMS: &str = "\
Files:
  variables as systemd (EnvironmentFile), Docker (.env) and shells (export A=b) read them; INDIGO IAM's YAML files; Docker \
    Compose; ConfigMaps, Secrets and containers of Kubernetes
Secrets in them are not shown. With --out, what is printed is a shell script that makes the realm.";

/// A line of the shell script that creates the realm.
enum Step {
    Comment(String),
    Command(String),
}

fn script(steps: &[Step], is_comment: bool) -> String {
    let before = if is_comment { "#   " } else { "" };
    let line = |step: &Step| match step {
        Step::Comment(text) if text.is_empty() => "#\n".to_owned(),
        Step::Comment(text) => format!("# {text}\n"),
        Step::Command(text) => format!("{before}{text}\n"),
    };
    steps.iter().map(line).collect()
}

/// Writes a new file that others can read, because the node runs as another user. It contains no secrets.
fn write_new(path: &Path, text: &str) -> Result<(), Failure> {
    let written = File::create_new(path).and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|source| Failure::File { path: path.to_owned(), source })
}

/// Returns the node's configuration and the script that creates the realm, including the notes for the operator.
fn translated(files: &[PathBuf], realm_id: Option<String>) -> Result<(String, Vec<Step>), Failure> {
    let given = AllGiven::read(files)?;
    let mut notes = Notes::default();
    let issuer = Issuer::of(&given, &mut notes)?;
    let node = node::configuration(&given, &issuer);
    let mut steps = realm::steps(&given, &issuer, realm_id, &mut notes);
    steps.extend(notes.told(&given));
    Ok((node, steps))
}

pub(crate) fn from_indigo(args: FromIndigoArgs) -> Result<(), Failure> {
    let (node, steps) = translated(&args.files, args.realm_id)?;
    let Some(path) = args.out else { return write(&format!("{node}\n{}", script(&steps, true))) };
    write_new(&path, &node)?;
    note(&format!("wrote the node configuration to {}; validate it with woad check-config {0}", path.display()));
    write(&script(&steps, false))
}

#[cfg(test)]
mod tests;
