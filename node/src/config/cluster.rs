//! The `[cluster]` section: the credentials for joining and belonging to a cluster.

use std::path::{Path, PathBuf};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ConfigReport, SecretText};
use crate::config::read_bounded;

/// The credentials that the node needs to join a cluster and to be a member of it.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Cluster")]
pub struct ClusterConfig {
    /// File that holds the cluster key, to keep it separate from the data it decrypts. Default: a file in
    /// `node.data_dir`, written when the cluster is created or joined.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_file: Option<PathBuf>,
    /// File that contains a join token (`woadctl token create join`). Used only while `node.data_dir` is empty. Its
    /// mode must be 0640 or stricter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub join_token_file: Option<PathBuf>,
    /// The join token itself, for nodes that are configured through the environment.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub join_token: Option<SecretText>,
}

impl ClusterConfig {
    pub(super) fn check(&self, is_member: bool, report: &mut ConfigReport) {
        if self.join_token.is_some() && self.join_token_file.is_some() {
            report.error("cluster.join_token", "is set together with cluster.join_token_file; choose one");
        }
        if self.join_token.as_ref().is_some_and(|token| token.reveal().trim().is_empty()) {
            report.error("cluster.join_token", "is empty");
        }
        if is_member {
            // A join token is used only once, so its file may be gone by the next start.
        } else if let Some(path) = &self.join_token_file
            && let Some(bytes) = report.read_secret_file("cluster.join_token_file", path)
            && bytes.trim_ascii().is_empty()
        {
            report.error("cluster.join_token_file", format!("{} is empty", path.display()));
        }
        if let Some(path) = &self.key_file {
            check_key_file(path, report);
        }
    }

    /// Returns the configured join token, from its file or from the inline setting.
    ///
    /// # Errors
    /// When the token file cannot be read.
    pub fn load_join_token(&self) -> std::io::Result<Option<SecretText>> {
        let Some(path) = &self.join_token_file else {
            return Ok(self.join_token.clone().map(|token| SecretText::new(token.reveal().trim().to_owned())));
        };
        let bytes = read_bounded(path)?;
        let text = std::str::from_utf8(&bytes).map_err(|_| std::io::Error::other("is not valid UTF-8"))?;
        Ok(Some(SecretText::new(text.trim().to_owned())))
    }
}

/// The file may still be missing: making or joining the cluster writes it.
fn check_key_file(path: &Path, report: &mut ConfigReport) {
    const KEY: &str = "cluster.key_file";
    if path.exists() {
        if report.read_key_file(KEY, path).is_some() {
            report.info(KEY, path.display().to_string());
        }
    } else if path.parent().is_some_and(|parent| parent.as_os_str().is_empty() || parent.is_dir()) {
        report.info(KEY, format!("{} will be written when the cluster is created or joined", path.display()));
    } else {
        report.error(KEY, format!("{}: the parent directory does not exist", path.display()));
    }
}
