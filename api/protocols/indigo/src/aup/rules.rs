//! `/iam/aup` and `/iam/aup/touch`.

use axum::Json;
use raft_store_core::Freshness;
use woad_http::{IamError, PublicCall, Services};
use woad_identity::access::Right;
use woad_identity::rules::{self, Renewal, Rules, RulesPatch};

use super::object::{Aup, NewAup};
use super::{not_defined, of_rules};
use crate::operation::{Call, Empty};

pub(super) async fn show(services: Services, call: PublicCall) -> Result<Json<Aup>, IamError> {
    let (request, realm) = (call.context.request(), &call.realm);
    let found = services.store.view(&request, Freshness::Linearizable, |view| rules::get(view, &realm.key)).await?;
    Ok(Json(Aup::new(&realm.row, found.answer.ok_or_else(not_defined)?)))
}

/// Updates the existing AUP or, if `new` is true, creates it.
async fn set<B>(call: &Call<B>, patch: &RulesPatch, new: bool) -> Result<Rules, IamError> {
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        match (rules::get(tx, call.realm_id())?, new) {
            (Some(_), true) => return Err(IamError::conflict("AUP already exists").into()),
            (None, false) => return Err(not_defined().into()),
            _ => {}
        }
        Ok(rules::set(tx, call.realm_id(), patch, &call.caller)?.into_inner().map_err(of_rules)?)
    });
    Ok(done.await?.answer)
}

pub(super) async fn create(call: Call<NewAup>) -> Result<Empty<201>, IamError> {
    let new = call.body(Right::Administer).await?;
    call.read(|view| {
        call.may(view, Right::Administer)?;
        let exists = rules::get(view, call.realm_id())?.is_some();
        if exists { Err(IamError::conflict("AUP already exists").into()) } else { Ok(()) }
    })
    .await?;
    new.whole()?;
    set(&call, &new.patch(&call.realm.row)?, true).await.map(|_| Empty)
}

pub(super) async fn update(call: Call<NewAup>) -> Result<Json<Aup>, IamError> {
    let change = call.body(Right::Administer).await?;
    call.read(|view| Ok(call.may(view, Right::Administer).map(drop)?)).await?;
    let patch = RulesPatch { renewal: Renewal::Stay, ..change.patch(&call.realm.row)? };
    Ok(Json(Aup::new(&call.realm.row, set(&call, &patch, false).await?)))
}

pub(super) async fn touch(call: Call) -> Result<Json<Aup>, IamError> {
    let patch = RulesPatch { renewal: Renewal::AtOnce, ..RulesPatch::default() };
    Ok(Json(Aup::new(&call.realm.row, set(&call, &patch, false).await?)))
}

pub(super) async fn remove(call: Call) -> Result<Empty<204>, IamError> {
    let done =
        call.transact(|tx| Ok(rules::remove(tx, call.realm_id(), &call.caller)?.into_inner().map_err(of_rules)?));
    done.await.map(|_| Empty)
}
