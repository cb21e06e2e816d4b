//! Backup targets, and the keys that decrypt backups.

use std::fs;
use std::io;
use std::path::PathBuf;

use clap::Args;
use data_encoding::HEXLOWER_PERMISSIVE;
use serde_json::Value;
use woad_admin_api::backup::KEYS;
use woad_admin_api::cluster::STATUS;
use woad_admin_api::settings::SHOW;
use woad_backup::{BackupKey, BackupKeyRing, BackupTarget, CredentialsFile, IncarnationBackups, TargetAddress};
use zeroize::Zeroizing;

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{array_field, format_cell};

/// The maximum size of a recovery bundle.
const MAX_BUNDLE_BYTES: u64 = 64 * 1024;

/// Credentials for the object store.
#[derive(Args)]
pub(crate) struct ObjectStoreArgs {
    /// File with the object store's credentials, in lines such as `access_key_id = …`. It can also set endpoint,
    /// region, `path_style` and `ca_file`. Default: `AWS_ACCESS_KEY_ID` and the related variables.
    #[arg(long, value_name = "FILE")]
    pub(crate) credentials: Option<PathBuf>,
}

/// An existing backup target.
#[derive(Args)]
pub(crate) struct BackupTargetArgs {
    /// Backup target: a directory, or `s3://BUCKET/PREFIX`. Default: the target of the cluster's backup schedule.
    #[arg(long, alias = "to", value_name = "TARGET", value_parser = parse_address)]
    from: Option<TargetAddress>,
    #[command(flatten)]
    store: ObjectStoreArgs,
    /// ID of the cluster whose backups to use. Default: the only cluster at the target, or this node's cluster.
    #[arg(long, value_name = "CLUSTER-ID")]
    cluster: Option<String>,
}

pub(crate) fn parse_address(text: &str) -> Result<TargetAddress, String> {
    text.parse().map_err(|error: woad_backup::TargetAddressError| error.to_string())
}

/// Wraps an error of the backup target, keeping its message.
pub(crate) fn backup_error(error: impl std::fmt::Display) -> CliError {
    CliError::Backup(error.to_string())
}

/// The address of a backup target, with the credentials of its object store.
pub(crate) struct TargetLocation {
    pub(crate) address: TargetAddress,
    pub(crate) credentials: Option<PathBuf>,
}

impl TargetLocation {
    /// Returns the target given with `option` on the command line, or else the target of the cluster's backup schedule.
    pub(crate) async fn resolve(
        operator: &OperatorContext,
        option: &str,
        target: Option<&TargetAddress>,
        store: &ObjectStoreArgs,
    ) -> Result<Self, CliError> {
        match target {
            Some(target) => Ok(Self { address: target.clone(), credentials: store.credentials.clone() }),
            None => Self::from_schedule(operator, option, store).await,
        }
    }

    async fn from_schedule(
        operator: &OperatorContext,
        option: &str,
        store: &ObjectStoreArgs,
    ) -> Result<Self, CliError> {
        let settings = operator.call(ApiCall::new(&SHOW, &[])).await.map_err(|failure| match failure {
            CliError::Unreachable { endpoint: location, reason } => CliError::Unreachable {
                endpoint: location,
                reason: format!("{reason}. Without a node, pass {option} TARGET"),
            },
            other => other,
        })?;
        let schedule = settings.pointer("/settings/backup").cloned().unwrap_or_default();
        let schedule_field = |name: &str| schedule.get(name).and_then(Value::as_str).filter(|text| !text.is_empty());
        let Some(to) = schedule_field("to") else {
            return Err(CliError::Usage(format!(
                "no backups are scheduled, so there is no default target: pass {option} TARGET, or create a \
                 schedule with woadctl settings update backup.to=TARGET"
            )));
        };
        let address = parse_address(to).map_err(|_| CliError::InvalidResponse)?;
        if matches!(address, TargetAddress::Folder(_)) && !operator.admin.is_local() {
            return Err(CliError::Usage(format!(
                "scheduled backups go to {to} on the nodes' hosts; if this machine has that directory, pass \
                 {option} {to}"
            )));
        }
        let credentials = schedule_field("credentials_file").map(PathBuf::from).filter(|path| path.is_file());
        Ok(Self { address, credentials: store.credentials.clone().or(credentials) })
    }

    pub(crate) fn open(&self) -> Result<BackupTarget, CliError> {
        let credentials = self.credentials.clone().map(CredentialsFile::new);
        BackupTarget::open(&self.address, credentials.as_ref()).map_err(backup_error)
    }
}

impl BackupTargetArgs {
    /// Opens the target and returns it with the selected cluster's backups.
    pub(super) async fn open(
        &self,
        operator: &OperatorContext,
    ) -> Result<(BackupTarget, IncarnationBackups), CliError> {
        let location = TargetLocation::resolve(operator, "--from", self.from.as_ref(), &self.store).await?;
        let target = location.open()?;
        let incarnation = self.select_incarnation(operator, &location.address, &target).await?;
        Ok((target, incarnation))
    }

    async fn select_incarnation(
        &self,
        operator: &OperatorContext,
        location: &TargetAddress,
        target: &BackupTarget,
    ) -> Result<IncarnationBackups, CliError> {
        let catalogue = target.load_catalogue().await.map_err(backup_error)?;
        let mut incarnations = catalogue.incarnations;
        let cluster_id = match &self.cluster {
            Some(id) => id.trim().to_ascii_lowercase(),
            None if incarnations.len() > 1 => {
                // If no node is reachable, the cluster ID is unknown and the operator has to specify it.
                let status = operator.call(ApiCall::new(&STATUS, &[])).await.unwrap_or_default();
                format_cell(&status, "cluster_id")
            }
            None => incarnations.first().map_or_default(|incarnation| incarnation.cluster.clone()),
        };
        if let Some(position) = incarnations.iter().position(|incarnation| incarnation.cluster == cluster_id) {
            return Ok(incarnations.swap_remove(position));
        }
        let cluster_ids: Vec<_> = incarnations.iter().map(|incarnation| incarnation.cluster.as_str()).collect();
        if cluster_ids.is_empty() {
            return Err(backup_error(format!("{location}: there are no backups here")));
        }
        let choice = cluster_ids.join(" or --cluster ");
        Err(CliError::Usage(format!("{location}: specify the cluster whose backups to use: --cluster {choice}")))
    }
}

/// The source of the keys that decrypt backups.
#[derive(Args)]
pub(crate) struct BackupKeyArgs {
    /// Recovery bundle that opens the backups. Default: request the keys from the node.
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
}

impl BackupKeyArgs {
    pub(super) async fn load_keys(&self, operator: &OperatorContext) -> Result<BackupKeyRing, CliError> {
        let Some(path) = &self.bundle else { return fetch_keys(operator).await };
        let file_error = |source: io::Error| CliError::File { path: path.clone(), source };
        let bytes = fs::File::open(path)
            .and_then(|bundle| woad_text_file::read(bundle, MAX_BUNDLE_BYTES))
            .map_err(file_error)?;
        let text = std::str::from_utf8(&bytes).map_err(|_| file_error(io::Error::other("not a recovery bundle")))?;
        BackupKeyRing::from_bundle(text).map_err(|error| file_error(io::Error::other(error.to_string())))
    }
}

async fn fetch_keys(operator: &OperatorContext) -> Result<BackupKeyRing, CliError> {
    let response = operator.call(ApiCall::new(&KEYS, &[])).await.map_err(|failure| match failure {
        CliError::Unreachable { endpoint: location, reason } => CliError::Unreachable {
            endpoint: location,
            reason: format!("{reason}. Without a node, pass --bundle FILE for the keys"),
        },
        other => other,
    })?;
    let parse_key = |text: &Value| {
        let bytes = Zeroizing::new(HEXLOWER_PERMISSIVE.decode(text.as_str()?.as_bytes()).ok()?);
        let secret = Zeroizing::new(<[u8; 32]>::try_from(bytes.as_slice()).ok()?);
        BackupKey::from_secret(&secret).ok()
    };
    let keys: Option<Vec<BackupKey>> = array_field(&response, "secrets").iter().map(parse_key).collect();
    let mut keys = keys.unwrap_or_default().into_iter();
    let sealing = keys.next().ok_or(CliError::InvalidResponse)?;
    Ok(BackupKeyRing { current: sealing, previous: keys.collect() })
}
