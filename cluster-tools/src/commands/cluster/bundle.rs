//! Saves recovery bundles. The node returns a bundle only once, so it must not be lost.

use std::fs;
use std::io::Write as _;
use std::path::PathBuf;

use clap::Args;
use serde_json::Value;

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::output::{print_note, write_stdout};
use crate::private_file;

const CUSTODY_NOTE: &str = "the recovery bundle contains the cluster key and the CA key. It is shown only once and opens \
    every copy of the data: store it encrypted, away from the nodes, in two places";

#[derive(Args)]
pub(crate) struct RecoveryBundleArgs {
    /// Write the recovery bundle to this new file, with mode 0600. Default: standard output.
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
}

/// The destination that a recovery bundle was written to.
pub(super) enum BundleDestination {
    /// Standard output.
    Stdout,
    /// A file. The bundle is included because the command's output shows its cluster ID.
    File(PathBuf, Value),
    /// The response contained no bundle.
    None,
}

impl RecoveryBundleArgs {
    pub(super) const fn for_file(file: PathBuf) -> Self {
        Self { bundle: Some(file) }
    }

    /// Sends a request whose response may contain a recovery bundle, and writes the bundle to the file or to standard
    /// output.
    pub(super) async fn call_and_save(
        self,
        operator: &OperatorContext,
        call: ApiCall,
    ) -> Result<BundleDestination, CliError> {
        let Some(path) = self.bundle else {
            let Some(bundle) = take_bundle(operator.call(call).await?) else { return Ok(BundleDestination::None) };
            write_stdout(&format!("{bundle:#}\n"))?;
            print_note(CUSTODY_NOTE);
            return Ok(BundleDestination::Stdout);
        };
        // Create the file before the request: the node returns a bundle only once, so it must not be lost because the
        // file cannot be created.
        let file_error = |source| CliError::File { path: path.clone(), source };
        let mut file = private_file::create(&path).map_err(file_error)?;
        let response = operator.call(call).await;
        let bundle = match response.map(take_bundle) {
            Ok(Some(bundle)) => bundle,
            other => {
                // Without a bundle, remove the file: it is empty, and was created above.
                let _ = fs::remove_file(&path);
                return other.map(|_| BundleDestination::None);
            }
        };
        let text = format!("{bundle:#}\n");
        if let Err(error) = file.write_all(text.as_bytes()).and_then(|()| file.sync_all()) {
            print_note(&format!("{}: {error}; here is the bundle instead", path.display()));
            write_stdout(&text)?;
            return Ok(BundleDestination::Stdout);
        }
        print_note(CUSTODY_NOTE);
        Ok(BundleDestination::File(path, bundle))
    }
}

fn take_bundle(mut response: Value) -> Option<Value> {
    response.get_mut("recovery_bundle").map(Value::take).filter(|bundle| !bundle.is_null())
}
