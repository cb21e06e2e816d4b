//! Handlers for realms.

use axum::Json;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use raft_store_core::{Abort, Freshness, Stored, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::realm::{CreateRealm, UpdateRealm};
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::RealmId;
use woad_identity::keys::SigningAlg;
use woad_identity::realm::secrets::CLIENT_SECRET_KEY_LEN;
use woad_identity::realm::{self, HostName, Issuer, NewRealm, RealmPatch, Realms, Settings, SettingsPatch};
use woad_identity::references::with_group_names;
use woad_identity::step::Step;

use crate::answer::Created;
use crate::call::{Call, ClusterCall, bad, no_realm};
use crate::keys::new_keys;

/// A realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RealmView {
    id: String,
    issuer: String,
    hosts: Vec<String>,
    display_name: String,
    created_ms: u64,
    settings: SettingsPatch,
    /// The realm's revision, for `If-Match`.
    revision: u64,
}

impl RealmView {
    fn of(view: &View<'_>, realm: &Stored<Realms>) -> Result<Self, Abort> {
        let mut row = with_group_names(view, realm)?;
        // Release 0.3 returned this setting as IDs.
        row.second_factor_groups.clone_from(&realm.row.second_factor_groups);
        Ok(Self {
            id: realm.key.to_string(),
            issuer: row.issuer.clone(),
            hosts: row.hosts.clone(),
            display_name: row.display_name.clone(),
            created_ms: row.created_ms,
            settings: SettingsPatch::from(&row.settings()?),
            revision: realm.revision.0,
        })
    }
}

fn invalid(detail: impl Into<String>) -> Problem {
    bad(detail).of_kind("invalid-realm")
}

fn host_names(hosts: &[String]) -> Result<Vec<HostName>, Problem> {
    let parse = |host: &String| HostName::parse(host).map_err(|error| invalid(format!("hosts: {host}: {error}")));
    hosts.iter().map(parse).collect()
}

fn new_realm(body: &CreateRealm<SettingsPatch>) -> Result<NewRealm, Problem> {
    let id = RealmId::parse(&body.id);
    let id = id.map_err(|_| invalid("id must be at most 63 lower-case letters, digits and inner hyphens"))?;
    let issuer = Issuer::parse(&body.issuer).map_err(|error| invalid(error.to_string()))?;
    let mut hosts = host_names(&body.hosts)?;
    if hosts.is_empty() {
        hosts.push(issuer.host().clone());
    }
    let settings = Settings::of_new(&body.settings.0).map_err(|fault| invalid(fault.to_string()))?;
    Ok(NewRealm { id, issuer, hosts, display_name: body.display_name.clone(), settings })
}

async fn shown(call: &ClusterCall, id: &RealmId, fresh: Freshness) -> Result<RealmView, Problem> {
    call.view(fresh, |view| Ok(RealmView::of(view, &realm::get(view, id)?.ok_or_else(no_realm)?)?)).await
}

pub(crate) async fn create(call: Call<CreateRealm<SettingsPatch>>) -> Result<Created<RealmView>, Problem> {
    let new = new_realm(&call.body)?;
    let key = call.idempotency_key("")?;
    let keys = new_keys(&call, &SigningAlg::FIRST).await?;
    let secret: [u8; CLIENT_SECRET_KEY_LEN] = call.random()?;
    let done = call.transact(|tx| {
        let make = |tx: &mut Tx<'_>| Ok(realm::create(tx, &new, &keys, &secret, &call.caller).step()?);
        idempotent(tx, key.as_ref(), |_| new.id.to_string(), make)
    });
    let done = done.await?;
    let (id, replayed) = match done.answer {
        Creation::Made(_) => (new.id, false),
        Creation::Replayed(id) => (RealmId::parse(&id).map_err(|_| no_realm())?, true),
    };
    let body = shown(&call, &id, Freshness::AtLeast(done.revision)).await?;
    Ok(Created { location: Some(woad_admin_api::realm::SHOW.at(&[id.as_str()])), replayed, body })
}

/// A list of realms.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RealmList {
    realms: Vec<RealmView>,
}

pub(crate) async fn list(call: Call) -> Result<Json<RealmList>, Problem> {
    let realms = call.read(|view| {
        Ok(realm::list(view)?.iter().map(|realm| RealmView::of(view, realm)).collect::<Result<_, _>>()?)
    });
    Ok(Json(RealmList { realms: realms.await? }))
}

pub(crate) async fn show(call: Call) -> Result<Json<RealmView>, Problem> {
    shown(&call, &call.realm_id()?, call.freshness()).await.map(Json)
}

pub(crate) async fn update(call: Call<UpdateRealm<SettingsPatch>>) -> Result<Json<RealmView>, Problem> {
    let (id, body) = (call.realm_id()?, call.body.clone());
    let decode = |text: String| STANDARD.decode(text).map_err(|_| invalid("logo_png must be in base64"));
    let patch = RealmPatch {
        display_name: body.display_name,
        hosts: body.hosts.as_deref().map(host_names).transpose()?,
        logo: body.logo_png.map(decode).transpose()?,
        settings: body.settings.unwrap_or_default().0,
    };
    let if_revision = call.if_match()?;
    let done = call.transact(|tx| Ok(realm::update(tx, &id, &patch, if_revision, &call.caller).step()?));
    shown(&call, &id, Freshness::AtLeast(done.await?.revision)).await.map(Json)
}
