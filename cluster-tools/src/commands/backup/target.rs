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
use woad_backup::{Address, BackupKey, Credentials, KeyRing, Life, Target};
use zeroize::Zeroizing;

use super::Operator;
use crate::admin::Call;
use crate::failure::Failure;
use crate::table::{cell, list};

/// The maximum size of a recovery bundle.
const MAX_BUNDLE: u64 = 64 * 1024;

/// Credentials for the object store.
#[derive(Args)]
pub(crate) struct StoreArgs {
    /// File with the object store's credentials, in lines such as `access_key_id = …`. It can also set endpoint,
    /// region, `path_style` and `ca_file`. Default: `AWS_ACCESS_KEY_ID` and the related variables.
    #[arg(long, value_name = "FILE")]
    pub(crate) credentials: Option<PathBuf>,
}

/// An existing backup target.
#[derive(Args)]
pub(crate) struct FromArgs {
    /// Backup target: a directory, or `s3://BUCKET/PREFIX`. Default: the target of the cluster's backup schedule.
    #[arg(long, alias = "to", value_name = "PLACE", value_parser = address)]
    from: Option<Address>,
    #[command(flatten)]
    store: StoreArgs,
    /// ID of the cluster whose backups to use. Default: the only cluster at the target, or this node's cluster.
    #[arg(long, value_name = "CLUSTER-ID")]
    cluster: Option<String>,
}

pub(crate) fn address(text: &str) -> Result<Address, String> {
    text.parse().map_err(|error: woad_backup::AddressError| error.to_string())
}

/// Wraps an error of the backup target, keeping its message.
pub(crate) fn failed(error: impl std::fmt::Display) -> Failure {
    Failure::Backup(error.to_string())
}

/// The address of a backup target, with the credentials of its object store.
pub(crate) struct Place {
    pub(crate) address: Address,
    pub(crate) credentials: Option<PathBuf>,
}

impl Place {
    /// Returns the target given with `option` on the command line, or else the target of the cluster's backup schedule.
    pub(crate) async fn find(
        operator: &Operator,
        option: &str,
        named: Option<&Address>,
        store: &StoreArgs,
    ) -> Result<Self, Failure> {
        match named {
            Some(named) => Ok(Self { address: named.clone(), credentials: store.credentials.clone() }),
            None => Self::scheduled(operator, option, store).await,
        }
    }

    async fn scheduled(operator: &Operator, option: &str, store: &StoreArgs) -> Result<Self, Failure> {
        let settings = operator.call(Call::ask(&SHOW, &[])).await.map_err(|failure| match failure {
            Failure::Unreachable { place, why } => {
                Failure::Unreachable { place, why: format!("{why}. Without a node, pass {option} PLACE") }
            }
            other => other,
        })?;
        let schedule = settings.pointer("/settings/backup").cloned().unwrap_or_default();
        let text = |name: &str| schedule.get(name).and_then(Value::as_str).filter(|text| !text.is_empty());
        let Some(to) = text("to") else {
            return Err(Failure::Usage(format!(
                "no backups are scheduled, so there is no default target: pass {option} PLACE, or create a \
                 schedule with woadctl settings set backup.to=PLACE"
            )));
        };
        let address = address(to).map_err(|_| Failure::Answer)?;
        if matches!(address, Address::Folder(_)) && !operator.admin.is_local() {
            return Err(Failure::Usage(format!(
                "scheduled backups go to {to} on the nodes' hosts; if this machine has that directory, pass \
                 {option} {to}"
            )));
        }
        let credentials = text("credentials_file").map(PathBuf::from).filter(|path| path.is_file());
        Ok(Self { address, credentials: store.credentials.clone().or(credentials) })
    }

    pub(crate) fn open(&self) -> Result<Target, Failure> {
        let credentials = self.credentials.clone().map(Credentials::file);
        Target::open(&self.address, credentials.as_ref()).map_err(failed)
    }
}

impl FromArgs {
    /// Opens the target and returns it with the selected cluster's backups.
    pub(super) async fn open(&self, operator: &Operator) -> Result<(Target, Life), Failure> {
        let place = Place::find(operator, "--from", self.from.as_ref(), &self.store).await?;
        let target = place.open()?;
        let life = self.life(operator, &place.address, &target).await?;
        Ok((target, life))
    }

    async fn life(&self, operator: &Operator, place: &Address, target: &Target) -> Result<Life, Failure> {
        let catalogue = target.catalogue().await.map_err(failed)?;
        let mut lives = catalogue.lives;
        let wanted = match &self.cluster {
            Some(id) => id.trim().to_ascii_lowercase(),
            None if lives.len() > 1 => {
                // If no node is reachable, the cluster ID is unknown and the operator has to specify it.
                let status = operator.call(Call::ask(&STATUS, &[])).await.unwrap_or_default();
                cell(&status, "cluster_id")
            }
            None => lives.first().map(|life| life.cluster.clone()).unwrap_or_default(),
        };
        if let Some(at) = lives.iter().position(|life| life.cluster == wanted) {
            return Ok(lives.swap_remove(at));
        }
        let known: Vec<_> = lives.iter().map(|life| life.cluster.as_str()).collect();
        if known.is_empty() {
            return Err(failed(format!("{place}: there are no backups here")));
        }
        let choice = known.join(" or --cluster ");
        Err(Failure::Usage(format!("{place}: specify the cluster whose backups to use: --cluster {choice}")))
    }
}

/// The source of the keys that decrypt backups.
#[derive(Args)]
pub(crate) struct KeyArgs {
    /// Recovery bundle that opens the backups. Default: request the keys from the node.
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
}

impl KeyArgs {
    pub(super) async fn keys(&self, operator: &Operator) -> Result<KeyRing, Failure> {
        let Some(path) = &self.bundle else { return of_node(operator).await };
        let file = |source: io::Error| Failure::File { path: path.clone(), source };
        let bytes = fs::File::open(path).and_then(|bundle| woad_text_file::read(bundle, MAX_BUNDLE)).map_err(file)?;
        let text = std::str::from_utf8(&bytes).map_err(|_| file(io::Error::other("is not a recovery bundle")))?;
        KeyRing::from_bundle(text).map_err(|error| file(io::Error::other(error.to_string())))
    }
}

async fn of_node(operator: &Operator) -> Result<KeyRing, Failure> {
    let answer = operator.call(Call::ask(&KEYS, &[])).await.map_err(|failure| match failure {
        Failure::Unreachable { place, why } => {
            Failure::Unreachable { place, why: format!("{why}. Without a node, pass --bundle FILE for the keys") }
        }
        other => other,
    })?;
    let key = |text: &Value| {
        let bytes = Zeroizing::new(HEXLOWER_PERMISSIVE.decode(text.as_str()?.as_bytes()).ok()?);
        let secret = Zeroizing::new(<[u8; 32]>::try_from(bytes.as_slice()).ok()?);
        BackupKey::from_secret(&secret).ok()
    };
    let keys: Option<Vec<BackupKey>> = list(&answer, "secrets").iter().map(key).collect();
    let mut keys = keys.unwrap_or_default().into_iter();
    let sealing = keys.next().ok_or(Failure::Answer)?;
    Ok(KeyRing { sealing, earlier: keys.collect() })
}
