//! `PUT /Users/{id}` (RFC 7644 §3.5.1). Omitted attributes are cleared, except `active` and `password`: a request that
//! omits them must neither reactivate a suspended user nor lock a user out.

use axum::response::Response;
use woad_http::Services;
use woad_scim_resources::schema::USERS;

use super::change::{begin, write};
use super::password::NewPassword;
use super::{Access, fields};
use crate::call::Call;
use crate::fault::Fault;
use crate::one::{changed, projection};

pub(crate) async fn handle(services: Services, call: Call) -> Result<Response, Fault> {
    let access = super::named(&call)?;
    replace(&services, &call, access).await
}

/// Replaces a user. When users replace their own record, the attributes that they may not change keep their values.
pub(crate) async fn replace(services: &Services, call: &Call, access: Access) -> Result<Response, Fault> {
    let conditions = call.conditions()?;
    let projection = projection(call, &USERS)?;
    let mut resource = call.resource(services, &USERS, access.right()).await?;
    let password = resource.remove("password").filter(|_| matches!(access, Access::Provisioning(_)));
    let patch = fields::of(access, &resource);
    let password = NewPassword::of(services, call, access.right(), password).await?;
    let done = call.transact(services, |tx| {
        let (allowed, stored) = begin(tx, call, access, &conditions)?;
        write(tx, call, (access, &stored), patch.clone(), &password)?;
        Ok(allowed)
    });
    let is_told = |name: &str| access.tells(call, name);
    changed(services, call, (&USERS, access.id().0), &projection, done.await?, is_told).await
}
