//! Handlers for cluster-wide settings.

use axum::Json;
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::JsonObject;
use woad_admin_api::settings::{RollBackSettingsRequest, UpdateSettingsRequest};
use woad_http::Problem;
use woad_identity::cluster_settings::{
    self, BackupSchedule, ClusterSettings, SettingDifference, SettingsVersion, diff,
};
use woad_identity::transaction_step::TransactionStep;

use crate::call::{AdminCall, ClusterCall};

/// The current cluster settings.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "SettingsView")]
pub(crate) struct ClusterSettingsView {
    /// Zero if the settings have never been changed.
    version: u64,
    /// The time at which this version was created; null if the settings have never been changed.
    changed_ms: Option<u64>,
    /// The operator who created this version; empty if it was created automatically.
    changed_by: String,
    settings: ClusterSettings,
    /// The revision of the settings, for `If-Match`.
    revision: u64,
}

impl ClusterSettingsView {
    fn load(view: &View<'_>) -> Result<Self, AbortError> {
        let (row, revision) =
            cluster_settings::load_latest_version(view)?.map_or_default(|stored| (stored.row, stored.revision.0));
        Ok(Self {
            version: row.version,
            changed_ms: (row.version > 0).then_some(row.changed_ms),
            settings: row.settings()?,
            changed_by: row.author,
            revision,
        })
    }
}

/// A version of the settings.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "VersionView")]
struct SettingsVersionView {
    version: u64,
    changed_ms: u64,
    /// The operator who created this version; empty if it was created automatically.
    changed_by: String,
    /// The changes from the previous version; null if that version is no longer stored.
    changes: Option<Vec<SettingDifference>>,
    settings: ClusterSettings,
}

impl SettingsVersionView {
    fn from_version(version: &SettingsVersion, before: Option<&SettingsVersion>) -> Result<Self, AbortError> {
        let settings = version.settings()?;
        let before = match before {
            Some(before) => Some(before.settings()?),
            None => (version.version == 1).then(ClusterSettings::default),
        };
        Ok(Self {
            version: version.version,
            changed_ms: version.changed_ms,
            changed_by: version.author.clone(),
            changes: before.map(|before| diff(&before, &settings)),
            settings,
        })
    }
}

/// The stored versions of the settings, newest first.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "HistoryView")]
pub(crate) struct SettingsHistoryView {
    versions: Vec<SettingsVersionView>,
    /// The revision of the newest version, for `If-Match`.
    revision: u64,
}

async fn load_view(call: &ClusterCall, freshness: Freshness) -> Result<Json<ClusterSettingsView>, Problem> {
    call.read_at(freshness, |view| Ok(ClusterSettingsView::load(view)?)).await.map(Json)
}

/// Handles `GET /v1/cluster/settings`.
pub(crate) async fn show(call: AdminCall) -> Result<Json<ClusterSettingsView>, Problem> {
    load_view(&call, call.freshness()).await
}

/// Handles `GET /v1/cluster/settings/history`.
pub(crate) async fn show_history(call: AdminCall) -> Result<Json<SettingsHistoryView>, Problem> {
    let history = call.read(|view| {
        let versions = cluster_settings::list_versions(view)?;
        let before = versions.iter().skip(1).map(Some).chain([None]);
        let views =
            versions.iter().zip(before).map(|(version, before)| SettingsVersionView::from_version(version, before));
        let revision = cluster_settings::load_latest_version(view)?.map_or(0, |stored| stored.revision.0);
        Ok(SettingsHistoryView { versions: views.collect::<Result<_, _>>()?, revision })
    });
    history.await.map(Json)
}

/// Handles `PATCH /v1/cluster/settings`.
pub(crate) async fn update(call: AdminCall<UpdateSettingsRequest>) -> Result<Json<ClusterSettingsView>, Problem> {
    let if_revision = call.if_match()?;
    let edit = |settings: &mut ClusterSettings| apply_update(&call.body, settings);
    verify_backup_target(&call, edit).await?;
    let result = call.transact(|tx| Ok(cluster_settings::update(tx, edit, if_revision, &call.caller).into_result()?));
    load_view(&call, Freshness::AtLeast(result.await?.revision)).await
}

/// Handles `POST /v1/cluster/settings/roll-back`.
pub(crate) async fn roll_back(call: AdminCall<RollBackSettingsRequest>) -> Result<Json<ClusterSettingsView>, Problem> {
    let if_revision = call.if_match()?;
    let version = call.body.version;
    let target = call.read(|view| Ok(cluster_settings::load_earlier_version(view, version)?));
    if let Some(target) = target.await? {
        verify_backup_target(&call, |settings| settings.clone_from(&target)).await?;
    }
    let result =
        call.transact(|tx| Ok(cluster_settings::roll_back(tx, version, if_revision, &call.caller).into_result()?));
    load_view(&call, Freshness::AtLeast(result.await?.revision)).await
}

/// Asks the nodes to verify the backup target before the schedule is saved.
async fn verify_backup_target(call: &ClusterCall, edit: impl Fn(&mut ClusterSettings) + Sync) -> Result<(), Problem> {
    let Some(backups) = &call.node()?.backups else { return Ok(()) };
    let new_schedule =
        call.read(|view| Ok(cluster_settings::find_new_backup_target(view, &edit, &call.caller)?)).await?;
    let Some(schedule) = new_schedule else { return Ok(()) };
    let verified = backups.verify_target(&*call.node()?.control, &schedule).await;
    verified.map_err(|reason| Problem::new(StatusCode::UNPROCESSABLE_ENTITY, reason).with_kind("place-not-usable"))
}

/// Sets the fields that a request specifies. Null resets a field to its default.
fn apply_update(change: &UpdateSettingsRequest, settings: &mut ClusterSettings) {
    match &change.backup {
        None => {}
        Some(None) => settings.backup = None,
        Some(Some(JsonObject(input))) => {
            let defaults = BackupSchedule::with_defaults();
            let backup = settings.backup.get_or_insert_with(BackupSchedule::with_defaults);
            set_if_present(&mut backup.to, input.to.clone());
            set_if_present(
                &mut backup.every_seconds,
                input.every_seconds.map(|value| value.unwrap_or(defaults.every_seconds)),
            );
            set_if_present(&mut backup.keep, input.keep.map(|value| value.unwrap_or(defaults.keep)));
            set_if_present(&mut backup.keep_for_seconds, input.keep_for_seconds);
            let ship_log = input.ship_log_seconds.map(|value| value.unwrap_or(defaults.ship_log_seconds));
            set_if_present(&mut backup.ship_log_seconds, ship_log);
            set_if_present(
                &mut backup.log_cap_bytes,
                input.log_cap_bytes.map(|value| value.unwrap_or(defaults.log_cap_bytes)),
            );
            set_if_present(&mut backup.recipients, input.recipients.clone().map(Option::unwrap_or_default));
            set_if_present(&mut backup.credentials_file, input.credentials_file.clone().map(Option::unwrap_or_default));
            set_if_present(&mut backup.drill_every_seconds, input.drill_every_seconds);
        }
    }
}

fn set_if_present<T>(field: &mut T, input: Option<T>) {
    if let Some(value) = input {
        *field = value;
    }
}
