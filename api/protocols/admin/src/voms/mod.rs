//! Handlers for the virtual organisations (VOs) of a realm, which serve clients and sites that use VOMS.

pub(crate) mod members;
pub(crate) mod move_issuer;
pub(crate) mod signer;
mod view;
#[cfg(test)]
mod voms_test;

use axum::Json;
use raft_store_core::{Freshness, Read, StoredRecord, Tx};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::voms::{CreateVoRequest, SHOW, UpdateVoRequest};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::protocols::voms::{self, VoSettings, Vos};
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::{RealmId, VoName};

use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::VoPath;
use crate::responses::CreatedResponse;
use signer::{generate_key, parse_signer_files, parse_subject};
use view::VoView;

fn vo_not_found() -> Problem {
    not_found("VO", "no-such-vo")
}

/// Returns the stored spelling of the VO name in the path, which may be in any letter case.
async fn resolve_vo_name(call: &ClusterCall, path: &VoPath) -> Result<VoName, Problem> {
    call.read(|view| {
        let realm = call.load_realm(view)?.key;
        Ok(voms::find_ignoring_case(view, &realm, &path.vo)?.ok_or_else(vo_not_found)?.key.1)
    })
    .await
}

fn load_vo(read: &dyn Read, realm: &RealmId, name: &VoName) -> Result<StoredRecord<Vos>, HandlerError<Problem>> {
    Ok(voms::get(read, realm, name)?.ok_or_else(vo_not_found)?)
}

async fn load_view(call: &ClusterCall, name: &VoName, freshness: Freshness) -> Result<VoView, Problem> {
    call.read_at(freshness, |view| {
        let realm = call.load_realm(view)?.key;
        Ok(VoView::new(view, call.authorize_read(view, &realm)?, &load_vo(view, &realm, name)?)?)
    })
    .await
}

/// Sets the settings that a request specifies.
fn apply_settings(settings: &mut VoSettings, new: &woad_admin_api::voms::VoSettings) {
    fn set_if_present<T: Clone>(to: &mut T, from: Option<&T>) {
        if let Some(from) = from {
            to.clone_from(from);
        }
    }
    set_if_present(&mut settings.max_lifetime_seconds, new.max_lifetime_seconds.as_ref());
    set_if_present(&mut settings.short_fqans, new.short_fqans.as_ref());
    set_if_present(&mut settings.role_label, new.role_label.as_ref());
    set_if_present(&mut settings.optional_label, new.optional_label.as_ref());
    set_if_present(&mut settings.public_member_list, new.member_list.as_ref());
    set_if_present(&mut settings.extendable_proxies, new.extendable_proxies.as_ref());
}

/// Handles `POST /v1/realms/{realm}/vos`.
pub(crate) async fn create(call: AdminCall<CreateVoRequest>) -> Result<CreatedResponse<VoView>, Problem> {
    let realm = call.realm_id()?;
    let body = &call.body;
    let rule = "name must be dot-separated labels of letters, digits, underscores and inner hyphens";
    let name = VoName::parse(&body.name).map_err(|_| bad_request(rule).with_kind("invalid-vo"))?;
    let mut settings = VoSettings::new(&body.host, body.port);
    apply_settings(&mut settings, &body.settings.0);
    // The private key must not go into the fast hash that identifies a repeated request.
    let without_key = serde_json::to_vec(&CreateVoRequest { key: None, ..body.clone() }).unwrap_or_default();
    let key = call.idempotency_key_for_body(realm.as_str(), &without_key)?;
    let imported = parse_signer_files(&body.certificate, body.key.as_ref())?;
    let subject = parse_subject(&body.subject)?;
    let new = if imported.is_none() { Some(generate_key().await?) } else { None };
    let create_vo = |tx: &mut Tx<'_>| {
        call.load_realm(tx)?;
        voms::create(tx, &realm, &name, &settings, &call.caller).into_result()?;
        let Some(files) = &imported else {
            voms::create_csr(tx, &realm, &name, subject.as_ref(), new.as_ref(), &call.caller).into_result()?;
            return Ok(Vec::new());
        };
        Ok(voms::import(tx, &realm, &name, files, &call.caller).into_result()?.warnings)
    };
    let result = call.transact(|tx| create_once(tx, key.as_ref(), |_| name.to_string(), create_vo)).await?;
    let mut view = load_view(&call, &name, Freshness::AtLeast(result.revision)).await?;
    let (warnings, replayed) = match result.value {
        CreateOutcome::Created(warnings) => (warnings, false),
        CreateOutcome::Replayed(_) => (Vec::new(), true),
    };
    view.add_warnings(&warnings);
    if imported.is_none() {
        view.certificate_request =
            Some(signer::create_certificate_request(&call, &name, subject.as_ref(), None).await?.value);
    }
    let location = Some(SHOW.build_path(&[realm.as_str(), name.as_str()]));
    Ok(CreatedResponse { location, replayed, body: view })
}

/// The VOs of a realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "VoList")]
pub(crate) struct ListVosResponse {
    vos: Vec<VoView>,
}

/// Handles `GET /v1/realms/{realm}/vos`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListVosResponse>, Problem> {
    let vos = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        let realm_vos = voms::list(view)?.into_iter().filter(|vo| vo.key.0 == realm);
        Ok(realm_vos.map(|vo| VoView::new(view, access, &vo)).collect::<Result<_, _>>()?)
    });
    Ok(Json(ListVosResponse { vos: vos.await? }))
}

/// Handles `GET /v1/realms/{realm}/vos/{vo}`.
pub(crate) async fn show(call: AdminCall<EmptyBody, VoPath>) -> Result<Json<VoView>, Problem> {
    load_view(&call, &resolve_vo_name(&call, &call.path).await?, call.freshness()).await.map(Json)
}

/// Handles `PATCH /v1/realms/{realm}/vos/{vo}`.
pub(crate) async fn update(call: AdminCall<UpdateVoRequest, VoPath>) -> Result<Json<VoView>, Problem> {
    let name = resolve_vo_name(&call, &call.path).await?;
    let if_revision = call.if_match()?;
    let body = &call.body;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let apply_changes = |settings: &mut VoSettings| {
            if let Some(host) = &body.host {
                settings.host.clone_from(host);
            }
            settings.port = body.port.unwrap_or(settings.port);
            apply_settings(settings, &body.settings.clone().unwrap_or_default().0);
        };
        Ok(voms::update(tx, &realm, &name, apply_changes, if_revision, &call.caller).into_result()?)
    });
    load_view(&call, &name, Freshness::AtLeast(result.await?.revision)).await.map(Json)
}

/// Handles `DELETE /v1/realms/{realm}/vos/{vo}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, VoPath>) -> Result<(), Problem> {
    let name = resolve_vo_name(&call, &call.path).await?;
    let if_revision = call.if_match()?;
    let deleted = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(voms::delete(tx, &realm, &name, if_revision, &call.caller).into_result()?)
    });
    deleted.await?;
    Ok(())
}
