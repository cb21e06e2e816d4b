//! Handlers for the virtual organisations (VOs) of a realm, which serve clients and sites that use VOMS.

pub(crate) mod people;
pub(crate) mod signer;
mod view;
#[cfg(test)]
mod voms_test;

use axum::Json;
use raft_store_core::{Freshness, Read, Stored, Tx};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::voms::{CreateVo, SHOW, UpdateVo};
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::step::{Step, Stop};
use woad_identity::voms::{self, VoSettings, Vos};
use woad_identity::{RealmId, VoName};

use crate::answer::Created;
use crate::call::{Call, ClusterCall, bad, not_found};
use signer::{files, new_key, subject};
use view::VoView;

fn no_vo() -> Problem {
    not_found("VO", "no-such-vo")
}

/// Parses the VO name, which is the second path parameter. VO names are lower case, so the parameter is
/// case-insensitive.
fn vo_name(call: &ClusterCall) -> Result<VoName, Problem> {
    VoName::parse(&call.parameter(1).to_ascii_lowercase()).map_err(|_| no_vo())
}

fn found(read: &impl Read, realm: &RealmId, name: &VoName) -> Result<Stored<Vos>, Stop<Problem>> {
    Ok(voms::get(read, realm, name)?.ok_or_else(no_vo)?)
}

async fn shown(call: &ClusterCall, name: &VoName, fresh: Freshness) -> Result<VoView, Problem> {
    call.view(fresh, |view| {
        let realm = call.realm(view)?.key;
        Ok(VoView::new(view, call.see(view, &realm)?, &found(view, &realm, name)?)?)
    })
    .await
}

/// Sets the settings that a request specifies.
fn edit(settings: &mut VoSettings, new: &woad_admin_api::voms::VoSettings) {
    fn set<T: Clone>(to: &mut T, from: Option<&T>) {
        if let Some(from) = from {
            to.clone_from(from);
        }
    }
    set(&mut settings.longest_seconds, new.max_lifetime_seconds.as_ref());
    set(&mut settings.short_fqans, new.short_fqans.as_ref());
    set(&mut settings.role_label, new.role_label.as_ref());
    set(&mut settings.optional_label, new.optional_label.as_ref());
    set(&mut settings.member_list, new.member_list.as_ref());
    set(&mut settings.extendable_proxies, new.extendable_proxies.as_ref());
}

pub(crate) async fn create(call: Call<CreateVo>) -> Result<Created<VoView>, Problem> {
    let (realm, body) = (call.realm_id()?, &call.body);
    let rule = "name must be dot-separated labels of lower-case letters, digits and hyphens, each beginning with a letter";
    let name = VoName::parse(&body.name).map_err(|_| bad(rule).of_kind("invalid-vo"))?;
    let mut settings = VoSettings::at(&body.host, body.port);
    edit(&mut settings, &body.settings.0);
    // The private key must not go into the fast hash that identifies a repeated request.
    let without_key = serde_json::to_vec(&CreateVo { key: None, ..body.clone() }).unwrap_or_default();
    let key = call.idempotency_key_over(realm.as_str(), &without_key)?;
    let (imported, subject) = (files(&body.certificate, body.key.as_ref())?, subject(&body.subject)?);
    let new = if imported.is_none() { Some(new_key().await?) } else { None };
    let make = |tx: &mut Tx<'_>| {
        call.realm(tx)?;
        voms::create(tx, &realm, &name, &settings, &call.caller).step()?;
        let Some(files) = &imported else {
            voms::request(tx, &realm, &name, subject.as_ref(), new.as_ref(), &call.caller).step()?;
            return Ok(Vec::new());
        };
        Ok(voms::import(tx, &realm, &name, files, &call.caller).step()?.warnings)
    };
    let done = call.transact(|tx| idempotent(tx, key.as_ref(), |_| name.to_string(), make)).await?;
    let mut view = shown(&call, &name, Freshness::AtLeast(done.revision)).await?;
    let (warnings, replayed) = match done.answer {
        Creation::Made(warnings) => (warnings, false),
        Creation::Replayed(_) => (Vec::new(), true),
    };
    view.warn(&warnings);
    if imported.is_none() {
        view.certificate_request = Some(signer::requested(&call, &name, subject.as_ref(), None).await?.answer);
    }
    let location = Some(SHOW.at(&[realm.as_str(), name.as_str()]));
    Ok(Created { location, replayed, body: view })
}

/// The VOs of a realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct VoList {
    vos: Vec<VoView>,
}

pub(crate) async fn list(call: Call) -> Result<Json<VoList>, Problem> {
    let vos = call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        let theirs = voms::list(view)?.into_iter().filter(|vo| vo.key.0 == realm);
        Ok(theirs.map(|vo| VoView::new(view, seen, &vo)).collect::<Result<_, _>>()?)
    });
    Ok(Json(VoList { vos: vos.await? }))
}

pub(crate) async fn show(call: Call) -> Result<Json<VoView>, Problem> {
    shown(&call, &vo_name(&call)?, call.freshness()).await.map(Json)
}

pub(crate) async fn update(call: Call<UpdateVo>) -> Result<Json<VoView>, Problem> {
    let (name, if_revision, body) = (vo_name(&call)?, call.if_match()?, &call.body);
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        let change = |settings: &mut VoSettings| {
            if let Some(host) = &body.host {
                settings.host.clone_from(host);
            }
            settings.port = body.port.unwrap_or(settings.port);
            edit(settings, &body.settings.clone().unwrap_or_default().0);
        };
        Ok(voms::update(tx, &realm, &name, change, if_revision, &call.caller).step()?)
    });
    shown(&call, &name, Freshness::AtLeast(done.await?.revision)).await.map(Json)
}

pub(crate) async fn delete(call: Call) -> Result<(), Problem> {
    let (name, if_revision) = (vo_name(&call)?, call.if_match()?);
    let deleted = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(voms::delete(tx, &realm, &name, if_revision, &call.caller).step()?)
    });
    deleted.await?;
    Ok(())
}
