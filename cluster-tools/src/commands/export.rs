//! `woadctl export`: writes the users and groups of a realm as JSON lines.

use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};

use clap::Args;

use super::OperatorContext;
use crate::error::CliError;
use crate::import::records::Progress;
use crate::output::print_note;
use crate::private_file;
use crate::realm_export::{ExportError, export_realm};
use crate::units;

#[derive(Args)]
pub(crate) struct ExportRealmArgs {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    /// File to create, with mode 0600 because it contains personal data; - for standard output.
    #[arg(long = "out", alias = "file", value_name = "FILE")]
    file: PathBuf,
}

pub(crate) async fn run(operator: &OperatorContext, args: ExportRealmArgs) -> Result<(), CliError> {
    let to_failure = |to_failure: ExportError| match to_failure {
        ExportError::Node(failure) => failure,
        ExportError::Write(source) => CliError::File { path: args.file.clone(), source },
    };
    let progress = Progress::new(print_note);
    let exported = if args.file == Path::new("-") {
        let mut out = BufWriter::new(io::stdout());
        export_realm(&operator.admin, &args.realm, &mut out, &progress).await.map_err(to_failure)?
    } else {
        let file = private_file::create(&args.file).map_err(|error| to_failure(error.into()))?;
        let mut out = BufWriter::new(file);
        let exported = export_realm(&operator.admin, &args.realm, &mut out, &progress).await.map_err(to_failure)?;
        out.flush().and_then(|()| out.get_ref().sync_all()).map_err(|error| to_failure(error.into()))?;
        exported
    };
    print_note(&format!(
        "{}, {}, {} and {} written; passwords are never included",
        units::pluralise(exported.groups, "group"),
        units::pluralise(exported.users, "user"),
        units::pluralise(exported.memberships, "membership"),
        units::pluralise(exported.managers, "manager"),
    ));
    Ok(())
}
