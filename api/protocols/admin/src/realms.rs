//! Handlers for realms.

use axum::Json;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use raft_store_core::{AbortError, ClusterLevel, Freshness, Read as _, StoredRecord, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::realm::{CreateRealmRequest, UpdateRealmRequest};
use woad_admin_api::realm_restore::RealmRestoreStatus;
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::RealmId;
use woad_identity::realms::realm::secrets::CLIENT_SECRET_KEY_LEN;
use woad_identity::realms::realm::{self, HostName, Issuer, NewRealm, RealmPatch, Realms, Settings, SettingsPatch};
use woad_identity::references::with_group_names;
use woad_identity::tokens::keys::SigningAlg;
use woad_identity::transaction_step::TransactionStep;

use crate::call::{AdminCall, ClusterCall, bad_request, realm_not_found};
use crate::keys::generate_keys;
use crate::responses::CreatedResponse;

/// An earlier issuer that a realm still accepts.
#[derive(Serialize, JsonSchema)]
struct PreviousIssuerView {
    issuer: String,
    accepted_until_ms: u64,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct RealmView {
    id: String,
    issuer: String,
    /// The earlier issuers that are still accepted, newest first; omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    previous_issuers: Vec<PreviousIssuerView>,
    hosts: Vec<String>,
    display_name: String,
    created_ms: u64,
    settings: SettingsPatch,
    /// The realm's revision, for `If-Match`.
    revision: u64,
}

impl RealmView {
    fn from_stored(view: &View<'_>, realm: &StoredRecord<Realms>) -> Result<Self, AbortError> {
        let mut row = with_group_names(view, realm)?;
        // Release 0.3 returned this setting as IDs.
        row.second_factor_groups.clone_from(&realm.row.second_factor_groups);
        let previous = row.previous_issuers.iter().filter(|previous| previous.is_accepted(view.now()));
        let previous = previous.map(|previous| PreviousIssuerView {
            issuer: previous.issuer.clone(),
            accepted_until_ms: previous.accepted_until_ms,
        });
        Ok(Self {
            id: realm.key.to_string(),
            issuer: row.issuer.clone(),
            previous_issuers: previous.collect(),
            hosts: row.hosts.clone(),
            display_name: row.display_name.clone(),
            created_ms: row.created_ms,
            settings: SettingsPatch::from(&row.settings()?),
            revision: realm.revision.0,
        })
    }
}

pub(crate) fn invalid_realm(detail: impl Into<String>) -> Problem {
    bad_request(detail).with_kind("invalid-realm")
}

fn parse_hosts(hosts: &[String]) -> Result<Vec<HostName>, Problem> {
    let parse = |host: &String| HostName::parse(host).map_err(|error| invalid_realm(format!("hosts: {host}: {error}")));
    hosts.iter().map(parse).collect()
}

fn parse_new_realm(body: &CreateRealmRequest<SettingsPatch>) -> Result<NewRealm, Problem> {
    let id = RealmId::parse(&body.id);
    let id = id.map_err(|_| invalid_realm("id must be at most 63 lower-case letters, digits and inner hyphens"))?;
    let issuer = Issuer::parse(&body.issuer).map_err(|error| invalid_realm(error.to_string()))?;
    let mut hosts = parse_hosts(&body.hosts)?;
    if hosts.is_empty() {
        hosts.push(issuer.host().clone());
    }
    let settings = Settings::for_new_realm(&body.settings.0).map_err(|error| invalid_realm(error.to_string()))?;
    Ok(NewRealm { id, issuer, hosts, display_name: body.display_name.clone(), settings })
}

pub(crate) async fn load_view(call: &ClusterCall, id: &RealmId, freshness: Freshness) -> Result<RealmView, Problem> {
    call.read_at(freshness, |view| {
        Ok(RealmView::from_stored(view, &realm::get(view, id)?.ok_or_else(realm_not_found)?)?)
    })
    .await
}

/// A realm that is deleted, but not yet removed.
#[derive(Serialize, JsonSchema)]
pub(crate) struct DeletedRealmView {
    id: String,
    issuer: String,
    hosts: Vec<String>,
    display_name: String,
    deleted_ms: u64,
    /// When the purge begins, or began.
    purge_ms: u64,
    /// Whether the purge has begun, so that the realm cannot be recovered.
    purging: bool,
}

impl From<StoredRecord<Realms>> for DeletedRealmView {
    fn from(StoredRecord { key, row, .. }: StoredRecord<Realms>) -> Self {
        let deletion = row.deletion.unwrap_or_default();
        Self {
            id: key.to_string(),
            issuer: row.issuer,
            hosts: row.hosts,
            display_name: row.display_name,
            deleted_ms: deletion.deleted_ms,
            purge_ms: deletion.purge_ms,
            purging: deletion.is_purging,
        }
    }
}

/// Handles `POST /v1/realms`.
pub(crate) async fn create(
    call: AdminCall<CreateRealmRequest<SettingsPatch>>,
) -> Result<CreatedResponse<RealmView>, Problem> {
    let mut new = parse_new_realm(&call.body)?;
    let key = call.idempotency_key("")?;
    let keys = generate_keys(&call, &SigningAlg::REQUIRED).await?;
    let secret: [u8; CLIENT_SECRET_KEY_LEN] = call.random_bytes()?;
    let result = call.transact(|tx| {
        // Nodes of earlier releases would not offer the reset.
        if call.body.settings.0.password_reset_by_email.is_none() && tx.level() >= ClusterLevel::RELEASE_0_4 {
            "on".clone_into(&mut new.settings.password_reset_by_email);
        }
        let create_realm = |tx: &mut Tx<'_>| Ok(realm::create(tx, &new, &keys, &secret, &call.caller).into_result()?);
        create_once(tx, key.as_ref(), |_| new.id.to_string(), create_realm)
    });
    let result = result.await?;
    let (id, replayed) = match result.value {
        CreateOutcome::Created(_) => (new.id, false),
        CreateOutcome::Replayed(id) => (RealmId::parse(&id).map_err(|_| realm_not_found())?, true),
    };
    let body = load_view(&call, &id, Freshness::AtLeast(result.revision)).await?;
    Ok(CreatedResponse { location: Some(woad_admin_api::realm::SHOW.build_path(&[id.as_str()])), replayed, body })
}

/// A list of realms.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "RealmList")]
pub(crate) struct ListRealmsResponse {
    realms: Vec<RealmView>,
    /// The realms that are deleted but not yet removed; omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    deleted: Vec<DeletedRealmView>,
    /// The realms that are being restored; omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    restoring: Vec<RealmRestoreStatus>,
}

/// Handles `GET /v1/realms`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListRealmsResponse>, Problem> {
    let response = call.read(|view| {
        let realms = realm::list(view)?;
        Ok(ListRealmsResponse {
            realms: realms.iter().map(|realm| RealmView::from_stored(view, realm)).collect::<Result<_, _>>()?,
            deleted: realm::list_deleted(view)?.into_iter().map(DeletedRealmView::from).collect(),
            restoring: crate::realm_restore::list_running(view, &call.caller)?,
        })
    });
    response.await.map(Json)
}

/// Handles `GET /v1/realms/{realm}`.
pub(crate) async fn show(call: AdminCall) -> Result<Json<RealmView>, Problem> {
    load_view(&call, &call.realm_id()?, call.freshness()).await.map(Json)
}

/// Handles `PATCH /v1/realms/{realm}`.
pub(crate) async fn update(call: AdminCall<UpdateRealmRequest<SettingsPatch>>) -> Result<Json<RealmView>, Problem> {
    let id = call.realm_id()?;
    let body = call.body.clone();
    let decode = |text: String| STANDARD.decode(text).map_err(|_| invalid_realm("logo_png must be in base64"));
    let patch = RealmPatch {
        display_name: body.display_name,
        hosts: body.hosts.as_deref().map(parse_hosts).transpose()?,
        logo: body.logo_png.map(decode).transpose()?,
        settings: body.settings.unwrap_or_default().0,
    };
    let if_revision = call.if_match()?;
    let result = call.transact(|tx| Ok(realm::update(tx, &id, &patch, if_revision, &call.caller).into_result()?));
    load_view(&call, &id, Freshness::AtLeast(result.await?.revision)).await.map(Json)
}
