//! `PUT /scim/Users/{id}`. Fields that INDIGO IAM does not show are left unchanged, so that a client can send back what
//! it has read.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;

use super::identities::UserIdentities;
use super::input::UserInput;
use super::password::NewPassword;
use super::patch::{conflict_messages, set_fields};
use super::{load_user_object, parse_user_id, user_not_found};
use crate::objects::UserObject;
use crate::operation::{IamCall, ScimResponse};
use crate::path::IdPath;

pub(super) async fn handle(call: IamCall<UserInput, IdPath>) -> Result<ScimResponse<Json<UserObject>>, IamError> {
    let input = call.body(Permission::Provision).await?;
    let id = parse_user_id(&call.path);
    let validated = input.validate_required().and_then(|()| UserIdentities::from_input(input.extension()));
    let password = NewPassword::from_input(&call, input.password.as_ref()).await?;
    let outcome = call.transact(|tx| {
        let access = call.authorize_read(tx, Permission::Provision)?;
        let id = id.clone()?;
        let user = access.user(id)?.ok_or_else(|| user_not_found(&id.to_string()))?;
        let identities = validated.clone()?;
        let realm = call.load_realm(tx)?;
        let fields = input.to_patch(&user.row)?;
        let messages = conflict_messages(&fields);
        let changed = set_fields(tx, &call, &realm, id, &fields, messages)?;
        if let Some(password) = &password {
            password.set(tx, &call, &realm, &changed)?;
        }
        identities.replace(tx, &changed, &call.caller)?;
        Ok(id)
    });
    let outcome = outcome.await?;
    let user =
        call.read_at(outcome.revision, |view| load_user_object(&call, view, Permission::Provision, outcome.value));
    user.await.map(|user| ScimResponse(Json(user)))
}
