//! Saves recovery bundles. The node returns a bundle only once, so it must not be lost.

use std::fs;
use std::io::Write as _;
use std::path::PathBuf;

use clap::Args;
use serde_json::Value;

use super::Operator;
use crate::admin::Call;
use crate::failure::Failure;
use crate::output::{note, write};
use crate::private_file;

const CUSTODY: &str = "the recovery bundle contains the cluster key and the CA key. It is shown only once and opens \
    every copy of the data: store it encrypted, away from the nodes, in two places";

#[derive(Args)]
pub(crate) struct BundleArgs {
    /// Write the recovery bundle to this new file, with mode 0600. Default: standard output.
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
}

/// The destination that a recovery bundle was written to.
pub(super) enum Kept {
    /// Standard output.
    Shown,
    /// A file. The bundle is included because the command's output shows its cluster ID.
    File(PathBuf, Value),
    /// The response contained no bundle.
    None,
}

impl BundleArgs {
    pub(super) const fn to(file: PathBuf) -> Self {
        Self { bundle: Some(file) }
    }

    /// Sends a request whose response may contain a recovery bundle, and writes the bundle to the file or to standard
    /// output.
    pub(super) async fn keep(self, operator: &Operator, call: Call) -> Result<Kept, Failure> {
        let Some(path) = self.bundle else {
            let Some(bundle) = bundle_of(operator.call(call).await?) else { return Ok(Kept::None) };
            write(&format!("{bundle:#}\n"))?;
            note(CUSTODY);
            return Ok(Kept::Shown);
        };
        // Create the file before the request: the node returns a bundle only once, so it must not be lost because the
        // file cannot be created.
        let failed = |source| Failure::File { path: path.clone(), source };
        let mut file = private_file::create(&path).map_err(failed)?;
        let answer = operator.call(call).await;
        let bundle = match answer.map(bundle_of) {
            Ok(Some(bundle)) => bundle,
            other => {
                // Without a bundle, remove the file: it is empty, and was created above.
                let _ = fs::remove_file(&path);
                return other.map(|_| Kept::None);
            }
        };
        let text = format!("{bundle:#}\n");
        if let Err(error) = file.write_all(text.as_bytes()).and_then(|()| file.sync_all()) {
            note(&format!("{}: {error}; here is the bundle instead", path.display()));
            write(&text)?;
            return Ok(Kept::Shown);
        }
        note(CUSTODY);
        Ok(Kept::File(path, bundle))
    }
}

fn bundle_of(mut answer: Value) -> Option<Value> {
    answer.get_mut("recovery_bundle").map(Value::take).filter(|bundle| !bundle.is_null())
}
