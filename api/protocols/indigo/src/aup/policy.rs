//! `/iam/aup` and `/iam/aup/touch`.

use axum::Json;
use raft_store_core::Freshness;
use woad_http::{IamError, PublicCall, Services};
use woad_identity::access::Permission;
use woad_identity::lifecycle::aup::{self, AcceptableUsePolicy, AupPatch, SignatureRenewal};

use super::view::{AupView, SetAupRequest};
use super::{aup_not_defined, map_aup_error};
use crate::operation::{EmptyResponse, IamCall};

pub(super) async fn show(services: Services, call: PublicCall) -> Result<Json<AupView>, IamError> {
    let request = call.context.store_request();
    let realm = &call.realm;
    let response = services.store.view(&request, Freshness::Linearizable, |view| aup::get(view, &realm.key)).await?;
    Ok(Json(AupView::new(&realm.row, response.value.ok_or_else(aup_not_defined)?)))
}

/// Whether a request creates the AUP or updates the existing one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SaveMode {
    Create,
    Update,
}

/// Creates or updates the AUP.
async fn save<B>(call: &IamCall<B>, patch: &AupPatch, mode: SaveMode) -> Result<AcceptableUsePolicy, IamError> {
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        match (aup::get(tx, call.realm_id())?, mode) {
            (Some(_), SaveMode::Create) => return Err(IamError::conflict("AUP already exists").into()),
            (None, SaveMode::Update) => return Err(aup_not_defined().into()),
            _ => {}
        }
        Ok(aup::set(tx, call.realm_id(), patch, &call.caller)?.into_inner().map_err(map_aup_error)?)
    });
    Ok(result.await?.value)
}

pub(super) async fn create(call: IamCall<SetAupRequest>) -> Result<EmptyResponse<201>, IamError> {
    let new = call.body(Permission::Administer).await?;
    call.read(|view| {
        call.authorize(view, Permission::Administer)?;
        let exists = aup::get(view, call.realm_id())?.is_some();
        if exists { Err(IamError::conflict("AUP already exists").into()) } else { Ok(()) }
    })
    .await?;
    new.validate_required()?;
    save(&call, &new.to_patch(&call.realm.row)?, SaveMode::Create).await.map(|_| EmptyResponse)
}

pub(super) async fn update(call: IamCall<SetAupRequest>) -> Result<Json<AupView>, IamError> {
    let change = call.body(Permission::Administer).await?;
    call.read(|view| Ok(call.authorize(view, Permission::Administer).map(drop)?)).await?;
    let patch = AupPatch { renewal: SignatureRenewal::Keep, ..change.to_patch(&call.realm.row)? };
    Ok(Json(AupView::new(&call.realm.row, save(&call, &patch, SaveMode::Update).await?)))
}

pub(super) async fn touch(call: IamCall) -> Result<Json<AupView>, IamError> {
    let patch = AupPatch { renewal: SignatureRenewal::Immediately, ..AupPatch::default() };
    Ok(Json(AupView::new(&call.realm.row, save(&call, &patch, SaveMode::Update).await?)))
}

pub(super) async fn remove(call: IamCall) -> Result<EmptyResponse<204>, IamError> {
    let result =
        call.transact(|tx| Ok(aup::remove(tx, call.realm_id(), &call.caller)?.into_inner().map_err(map_aup_error)?));
    result.await.map(|_| EmptyResponse)
}
