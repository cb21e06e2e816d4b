//! Handlers for cluster-wide settings.

use axum::Json;
use http::StatusCode;
use raft_store_core::{Abort, Freshness, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::Object;
use woad_admin_api::settings::{RollBack, UpdateSettings};
use woad_http::Problem;
use woad_identity::settings::{self, BackupSchedule, ClusterSettings, Difference, SettingsVersion, differences};
use woad_identity::step::Step;

use crate::call::{Call, ClusterCall};

/// The current cluster settings.
#[derive(Serialize, JsonSchema)]
pub(crate) struct SettingsView {
    /// Zero if the settings have never been changed.
    version: u64,
    /// The time at which this version was created; null if the settings have never been changed.
    changed_ms: Option<u64>,
    /// The operator who created this version; empty if the cluster did.
    changed_by: String,
    settings: ClusterSettings,
    /// The revision of the settings, for `If-Match`.
    revision: u64,
}

impl SettingsView {
    fn of(view: &View<'_>) -> Result<Self, Abort> {
        let (row, revision) = settings::newest(view)?.map(|stored| (stored.row, stored.revision.0)).unwrap_or_default();
        Ok(Self {
            version: row.version,
            changed_ms: (row.version > 0).then_some(row.changed_ms),
            settings: row.settings()?,
            changed_by: row.by,
            revision,
        })
    }
}

/// A version of the settings.
#[derive(Serialize, JsonSchema)]
struct VersionView {
    version: u64,
    changed_ms: u64,
    /// The operator who created this version; empty if the cluster did.
    changed_by: String,
    /// The changes from the previous version; null if that version is no longer stored.
    changes: Option<Vec<Difference>>,
    settings: ClusterSettings,
}

impl VersionView {
    fn of(version: &SettingsVersion, before: Option<&SettingsVersion>) -> Result<Self, Abort> {
        let settings = version.settings()?;
        let before = match before {
            Some(before) => Some(before.settings()?),
            None => (version.version == 1).then(ClusterSettings::default),
        };
        Ok(Self {
            version: version.version,
            changed_ms: version.changed_ms,
            changed_by: version.by.clone(),
            changes: before.map(|before| differences(&before, &settings)),
            settings,
        })
    }
}

/// The stored versions of the settings, newest first.
#[derive(Serialize, JsonSchema)]
pub(crate) struct HistoryView {
    versions: Vec<VersionView>,
    /// The revision of the newest version, for `If-Match`.
    revision: u64,
}

async fn shown(call: &ClusterCall, fresh: Freshness) -> Result<Json<SettingsView>, Problem> {
    call.view(fresh, |view| Ok(SettingsView::of(view)?)).await.map(Json)
}

pub(crate) async fn show(call: Call) -> Result<Json<SettingsView>, Problem> {
    shown(&call, call.freshness()).await
}

pub(crate) async fn history(call: Call) -> Result<Json<HistoryView>, Problem> {
    let history = call.read(|view| {
        let versions = settings::history(view)?;
        let before = versions.iter().skip(1).map(Some).chain([None]);
        let shown = versions.iter().zip(before).map(|(version, before)| VersionView::of(version, before));
        let revision = settings::newest(view)?.map_or(0, |stored| stored.revision.0);
        Ok(HistoryView { versions: shown.collect::<Result<_, _>>()?, revision })
    });
    history.await.map(Json)
}

pub(crate) async fn update(call: Call<UpdateSettings>) -> Result<Json<SettingsView>, Problem> {
    let if_revision = call.if_match()?;
    let edit = |settings: &mut ClusterSettings| apply(&call.body, settings);
    look_at_place(&call, edit).await?;
    let done = call.transact(|tx| Ok(settings::update(tx, edit, if_revision, &call.caller).step()?));
    shown(&call, Freshness::AtLeast(done.await?.revision)).await
}

pub(crate) async fn roll_back(call: Call<RollBack>) -> Result<Json<SettingsView>, Problem> {
    let if_revision = call.if_match()?;
    let version = call.body.version;
    let former = call.read(|view| Ok(settings::former(view, version)?));
    if let Some(former) = former.await? {
        look_at_place(&call, |settings| settings.clone_from(&former)).await?;
    }
    let done = call.transact(|tx| Ok(settings::roll_back(tx, version, if_revision, &call.caller).step()?));
    shown(&call, Freshness::AtLeast(done.await?.revision)).await
}

/// Has the nodes verify the backup target of a schedule that is about to be saved.
async fn look_at_place(call: &ClusterCall, edit: impl Fn(&mut ClusterSettings) + Sync) -> Result<(), Problem> {
    let Some(backups) = &call.running.backups else { return Ok(()) };
    let planned = call.read(|view| Ok(settings::new_place(view, &edit, &call.caller)?)).await?;
    let Some(schedule) = planned else { return Ok(()) };
    let agreed = backups.agree_on_place(&*call.running.control, &schedule).await;
    agreed.map_err(|why| Problem::new(StatusCode::UNPROCESSABLE_ENTITY, why).of_kind("place-not-usable"))
}

/// Sets the fields that a request specifies. Null resets a field to its default.
fn apply(change: &UpdateSettings, settings: &mut ClusterSettings) {
    match &change.backup {
        None => {}
        Some(None) => settings.backup = None,
        Some(Some(Object(named))) => {
            let defaults = BackupSchedule::with_defaults();
            let backup = settings.backup.get_or_insert_with(BackupSchedule::with_defaults);
            set(&mut backup.to, named.to.clone());
            set(&mut backup.every_seconds, named.every_seconds.map(|value| value.unwrap_or(defaults.every_seconds)));
            set(&mut backup.keep, named.keep.map(|value| value.unwrap_or(defaults.keep)));
            set(&mut backup.keep_for_seconds, named.keep_for_seconds);
            let ship_log = named.ship_log_seconds.map(|value| value.unwrap_or(defaults.ship_log_seconds));
            set(&mut backup.ship_log_seconds, ship_log);
            set(&mut backup.log_cap_bytes, named.log_cap_bytes.map(|value| value.unwrap_or(defaults.log_cap_bytes)));
            set(&mut backup.recipients, named.recipients.clone().map(Option::unwrap_or_default));
            set(&mut backup.credentials_file, named.credentials_file.clone().map(Option::unwrap_or_default));
            set(&mut backup.drill_every_seconds, named.drill_every_seconds);
        }
    }
}

fn set<T>(field: &mut T, named: Option<T>) {
    if let Some(value) = named {
        *field = value;
    }
}
