//! Whether a user name or an e-mail address is free. Only those who may see people are told; for everybody else all are, and the mail
//! to the address says what is.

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
