//! `POST /Users` (RFC 7644 §3.3).

use axum::response::Response;
use woad_http::Services;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_identity::step::Step;
use woad_identity::user::{self, NewUser, Provenance};
use woad_scim_resources::schema::USERS;

use super::password::NewPassword;
use super::{Access, fields};
use crate::call::Call;
use crate::fault::Fault;
use crate::one::{created, projection};

pub(crate) async fn handle(services: Services, call: Call) -> Result<Response, Fault> {
    let projection = projection(&call, &USERS)?;
    let mut resource = call.resource(&services, &USERS, Right::Provision).await?;
    let password = resource.remove("password");
    // Exclude the password, which could otherwise be guessed from the stored digest.
    let key = call.idempotency_key(resource.clone())?;
    let id = UserId::from_random(services.random()?);
    let new =
        NewUser { id, fields: fields::of(Access::Provisioning(id), &resource), provenance: Provenance::Provisioning };
    let password = NewPassword::of(&services, &call, Right::Provision, password).await?;
    let made = call.create(&services, Right::Provision, key.as_ref(), id.0, |tx, _| {
        let realm = call.realm(tx)?;
        let made = match call.supplier(tx)? {
            Some(supplier) => supplier.create(tx, &realm, &new, password.hash()).step()?,
            None => user::create(tx, &realm, &new, password.hash(), &call.caller).step()?,
        };
        Ok(password.check(&realm, &made)?)
    });
    created(&services, &call, &USERS, &projection, made.await?).await
}
