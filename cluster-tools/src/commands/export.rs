//! `woadctl export`: writes the users and groups of a realm as JSON lines.

use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};

use clap::Args;

use super::Operator;
use crate::export::{Broken, export};
use crate::failure::Failure;
use crate::import::records::Progress;
use crate::output::note;
use crate::private_file;

#[derive(Args)]
pub(crate) struct ExportArgs {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    /// File to create, with mode 0600 because it contains personal data; - for standard output.
    #[arg(long = "out", alias = "file", value_name = "FILE")]
    file: PathBuf,
}

pub(crate) async fn run(operator: &Operator, args: ExportArgs) -> Result<(), Failure> {
    let broken = |broken: Broken| match broken {
        Broken::Node(failure) => failure,
        Broken::Writing(source) => Failure::File { path: args.file.clone(), source },
    };
    let progress = Progress::new(note);
    let exported = if args.file == Path::new("-") {
        let mut out = BufWriter::new(io::stdout());
        export(&operator.admin, &args.realm, &mut out, &progress).await.map_err(broken)?
    } else {
        let file = private_file::create(&args.file).map_err(|error| broken(error.into()))?;
        let mut out = BufWriter::new(file);
        let exported = export(&operator.admin, &args.realm, &mut out, &progress).await.map_err(broken)?;
        out.flush().and_then(|()| out.get_ref().sync_all()).map_err(|error| broken(error.into()))?;
        exported
    };
    note(&format!(
        "{} groups, {} users, {} memberships and {} managers written; passwords are never included",
        exported.groups, exported.users, exported.memberships, exported.managers
    ));
    Ok(())
}
