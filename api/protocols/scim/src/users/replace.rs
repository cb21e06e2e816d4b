//! `PUT /Users/{id}` (RFC 7644 §3.5.1). Omitted attributes are cleared, except `active` and `password`: a request that
//! omits them must neither reactivate a suspended user nor lock a user out.

use axum::response::Response;
use woad_http::{Services, WithPath};
use woad_scim_resources::schema::USERS;

use super::password::PasswordChange;
use super::update::{load_for_update, write_user};
use super::{UserAccess, fields};
use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::path::ResourcePath;
use crate::resource::{resolve_projection, respond_updated};

pub(crate) async fn handle(
    services: Services,
    WithPath(call, path): WithPath<ScimCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let access = super::access_from_path(&path)?;
    replace(&services, &call, access).await
}

/// Replaces a user. When users replace their own record, the attributes that they may not change keep their values.
pub(crate) async fn replace(
    services: &Services,
    call: &ScimCall,
    access: UserAccess,
) -> Result<Response, ScimApiError> {
    let conditions = call.conditions()?;
    let projection = resolve_projection(call, &USERS)?;
    let mut resource = call.parse_resource(services, &USERS, access.permission()).await?;
    let password = resource.remove("password").filter(|_| matches!(access, UserAccess::Provisioning(_)));
    let patch = fields::to_patch(access, &resource);
    let password = PasswordChange::from_attribute(services, call, access.permission(), password).await?;
    let committed = call.transact(services, |tx| {
        let (write_access, stored) = load_for_update(tx, call, access, &conditions)?;
        write_user(tx, call, access, &stored, patch.clone(), &password)?;
        Ok(write_access)
    });
    let is_visible = |name: &str| access.is_visible(call, name);
    respond_updated(services, call, (&USERS, access.id().0), &projection, committed.await?, is_visible).await
}
