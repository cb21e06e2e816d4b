//! The `[operations]` section: the listeners for `woadctl` and monitoring.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ConfigReport, address};
use crate::operations::socket;

/// The minimum length of an operator token. A shorter one could be guessed; 32 base64 characters are 192 bits.
pub const MIN_OPERATOR_TOKEN: usize = 32;
/// The maximum length of an operator token. Anything longer indicates the wrong file.
pub const MAX_OPERATOR_TOKEN: usize = 512;

/// The listeners for `woadctl` and monitoring: `/metrics`, `/livez`, `/readyz` and the admin API.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Operations")]
pub struct OperationsConfig {
    /// Path of the Unix socket, created with mode 0600. Any process that can open it has full access. Default:
    /// `woad.sock` in `node.data_dir`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub socket: Option<PathBuf>,
    /// Also listen on this loopback address. It serves metrics and health to all local users, and the admin API to
    /// holders of the operator token.
    #[serde(skip_serializing_if = "Option::is_none", deserialize_with = "address::deserialize_optional")]
    #[schemars(with = "Option<String>")]
    pub listen: Option<SocketAddr>,
    /// File that contains the operator token: 32 to 512 printable ASCII characters without spaces. Its mode must be
    /// 0640 or stricter. Without it, `listen` does not serve the admin API.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token_file: Option<PathBuf>,
}

impl OperationsConfig {
    pub(super) fn check(&self, path: &Path, report: &mut ConfigReport) {
        match socket::validate_path(path) {
            Ok(()) => report.info("operations.socket", path.display().to_string()),
            Err(error) => report.error("operations.socket", error.to_string()),
        }
        if let Some(address) = self.listen {
            if address.port() == 0 {
                report.error("operations.listen", format!("{address} has no port"));
            } else if address.ip().is_loopback() {
                report.info("operations.listen", format!("http://{address}"));
            } else {
                report.error("operations.listen", format!("{address} is not on loopback"));
            }
        }
        if let Some(path) = &self.token_file
            && let Some(bytes) = report.read_secret_file("operations.token_file", path)
            && let Err(reason) = parse_operator_token(&bytes)
        {
            report.error("operations.token_file", format!("{}: {reason}", path.display()));
        }
    }
}

/// Parses the operator token from a file's contents, ignoring surrounding whitespace.
///
/// # Errors
/// When the token is too short, too long, or contains characters that an HTTP header cannot carry.
pub fn parse_operator_token(bytes: &[u8]) -> Result<&str, &'static str> {
    let text = std::str::from_utf8(bytes).map_err(|_| "is not valid UTF-8")?.trim_ascii();
    if !text.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err("must contain a single line of printable ASCII without spaces");
    }
    match text.len() {
        ..MIN_OPERATOR_TOKEN => Err("is shorter than 32 characters"),
        MIN_OPERATOR_TOKEN..=MAX_OPERATOR_TOKEN => Ok(text),
        _ => Err("is longer than 512 characters"),
    }
}
