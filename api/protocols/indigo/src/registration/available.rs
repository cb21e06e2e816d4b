//! Checks whether a user name or an email address is available. Only callers who may read users get the real result.
//! For all others everything is available, and the email sent to the address reports any conflict.

use axum::Json;
use raft_store_core::{Abort, View};
use woad_http::IamError;
use woad_identity::access::{Right, Seen};

use crate::operation::{Call, MemberCall};

async fn is_free(
    call: &MemberCall,
    is_taken: impl Fn(Seen<'_, View<'_>>, &str) -> Result<bool, Abort> + Send + Sync,
) -> Result<Json<bool>, IamError> {
    call.read(|view| match call.see(view, Right::ReadPeople) {
        Ok(seen) => Ok(Json(!is_taken(seen, call.parameter(0).trim())?)),
        Err(abort) if abort.denial().is_some() => Ok(Json(true)),
        Err(abort) => Err(abort.into()),
    })
    .await
}

pub(super) async fn name(call: Call) -> Result<Json<bool>, IamError> {
    is_free(&call, |seen, name| Ok(seen.user_by_name(name)?.is_some())).await
}

pub(super) async fn email(call: Call) -> Result<Json<bool>, IamError> {
    is_free(&call, |seen, email| Ok(!seen.users_by_email(email)?.is_empty())).await
}
