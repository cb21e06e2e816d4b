//! Where backups lie, and what opens them.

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

/// Bytes of a recovery bundle at most.
const MAX_BUNDLE: u64 = 64 * 1024;

/// Keys of the object store.
#[derive(Args)]
pub(crate) struct StoreArgs {
    /// File with the keys of the object store: lines such as `access_key_id = …`; also endpoint, region, `path_style` and
    /// `ca_file`. Default: the variables `AWS_ACCESS_KEY_ID` and so on.
    #[arg(long, value_name = "FILE")]
    pub(crate) credentials: Option<PathBuf>,
}

/// An existing place.
#[derive(Args)]
pub(crate) struct FromArgs {
    /// Where the backups lie: a folder, or `s3://BUCKET/PREFIX`. Default: where the cluster's schedule puts them.
    #[arg(long, alias = "to", value_name = "PLACE", value_parser = address)]
    from: Option<Address>,
    #[command(flatten)]
    store: StoreArgs,
    /// The cluster whose backups are meant, by its id. Default: the only one there, or this node's.
    #[arg(long, value_name = "CLUSTER-ID")]
    cluster: Option<String>,
}

pub(crate) fn address(text: &str) -> Result<Address, String> {
    text.parse().map_err(|error: woad_backup::AddressError| error.to_string())
}

/// A failure at the target, in its own words.
pub(crate) fn failed(error: impl std::fmt::Display) -> Failure {
    Failure::Backup(error.to_string())
}

/// A place, with the keys of its object store.
pub(crate) struct Place {
    pub(crate) address: Address,
    pub(crate) credentials: Option<PathBuf>,
}

impl Place {
    /// The place that the command line names by this option, or else that of the cluster's schedule.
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
                Failure::Unreachable { place, why: format!("{why}. Without a node say {option} PLACE") }
            }
            other => other,
        })?;
        let schedule = settings.pointer("/settings/backup").cloned().unwrap_or_default();
        let text = |name: &str| schedule.get(name).and_then(Value::as_str).filter(|text| !text.is_empty());
        let Some(to) = text("to") else {
            return Err(Failure::Usage(format!(
                "no schedule says where backups lie: say {option} PLACE, or make one by woadctl settings set backup.to=PLACE"
            )));
        };
        let address = address(to).map_err(|_| Failure::Answer)?;
        if matches!(address, Address::Folder(_)) && !operator.admin.is_local() {
            return Err(Failure::Usage(format!(
                "the schedule puts backups into {to} on the nodes' hosts: if this machine has that folder, say {option} {to}"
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
    /// The place with what one cluster has written there.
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
                // Without a node its id is not known, and the operator has to name one.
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
        Err(Failure::Usage(format!("{place}: say whose backups are meant: --cluster {choice}")))
    }
}

/// What opens backups.
#[derive(Args)]
pub(crate) struct KeyArgs {
    /// Recovery bundle that opens the backups. Default: the node is asked for the keys.
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
}

impl KeyArgs {
    pub(super) async fn keys(&self, operator: &Operator) -> Result<KeyRing, Failure> {
        let Some(path) = &self.bundle else { return of_node(operator).await };
        let file = |source: io::Error| Failure::File { path: path.clone(), source };
        let bytes = fs::File::open(path).and_then(|bundle| woad_text_file::read(bundle, MAX_BUNDLE)).map_err(file)?;
        let text = std::str::from_utf8(&bytes).map_err(|_| file(io::Error::other("is no recovery bundle")))?;
        KeyRing::from_bundle(text).map_err(|error| file(io::Error::other(error.to_string())))
    }
}

async fn of_node(operator: &Operator) -> Result<KeyRing, Failure> {
    let answer = operator.call(Call::ask(&KEYS, &[])).await.map_err(|failure| match failure {
        Failure::Unreachable { place, why } => {
            Failure::Unreachable { place, why: format!("{why}. Without a node the keys come from --bundle FILE") }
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
