//! Checks whether a user name or an email address is available. Only callers who may read users get the real result.
//! For all others everything is available, and the email sent to the address reports any conflict.

use axum::Json;
use raft_store_core::{AbortError, View};
use woad_http::IamError;
use woad_identity::access::{Permission, ReadAccess};

use crate::operation::{AuthenticatedCall, IamCall};
use crate::path::{EmailPath, UserNamePath};

async fn check_available(
    call: &AuthenticatedCall,
    value: &str,
    is_taken: impl Fn(ReadAccess<'_, View<'_>>, &str) -> Result<bool, AbortError> + Send + Sync,
) -> Result<Json<bool>, IamError> {
    call.read(|view| match call.authorize_read(view, Permission::ReadUsers) {
        Ok(access) => Ok(Json(!is_taken(access, value.trim())?)),
        Err(abort) if abort.denial().is_some() => Ok(Json(true)),
        Err(abort) => Err(abort.into()),
    })
    .await
}

pub(super) async fn check_user_name(call: IamCall<(), UserNamePath>) -> Result<Json<bool>, IamError> {
    check_available(&call, &call.path.name, |access, name| Ok(access.user_by_name(name)?.is_some())).await
}

pub(super) async fn check_email(call: IamCall<(), EmailPath>) -> Result<Json<bool>, IamError> {
    check_available(&call, &call.path.email, |access, email| Ok(!access.users_by_email(email)?.is_empty())).await
}
