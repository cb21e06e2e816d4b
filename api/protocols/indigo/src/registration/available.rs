//! Checks whether a user name or an email address is available. Only callers who may read users get the real result.
//! For all others everything is available, and the email sent to the address reports any conflict.

use axum::Json;
use raft_store_core::{AbortError, View};
use woad_http::IamError;
use woad_identity::access::{Permission, ReadAccess};

use crate::operation::{IamCall, MemberCall};

async fn check_available(
    call: &MemberCall,
    is_taken: impl Fn(ReadAccess<'_, View<'_>>, &str) -> Result<bool, AbortError> + Send + Sync,
) -> Result<Json<bool>, IamError> {
    call.read(|view| match call.authorize_read(view, Permission::ReadUsers) {
        Ok(access) => Ok(Json(!is_taken(access, call.path_param(0).trim())?)),
        Err(abort) if abort.denial().is_some() => Ok(Json(true)),
        Err(abort) => Err(abort.into()),
    })
    .await
}

pub(super) async fn check_user_name(call: IamCall) -> Result<Json<bool>, IamError> {
    check_available(&call, |access, name| Ok(access.user_by_name(name)?.is_some())).await
}

pub(super) async fn check_email(call: IamCall) -> Result<Json<bool>, IamError> {
    check_available(&call, |access, email| Ok(!access.users_by_email(email)?.is_empty())).await
}
