//! `POST /scim/Users`: creates a user.

use raft_store_core::Revision;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::users::user::{self, CreateUserError, NewUser, Provenance, User, UserPatch};
use woad_identity::{DomainError, UserId};

use super::identities::UserIdentities;
use super::input::UserInput;
use super::load_user_object;
use super::password::NewPassword;
use crate::objects::UserObject;
use crate::operation::{AuthenticatedCall, CreatedResponse, IamCall, ScimResponse};

/// Creates a user. Unlike at `/scim/v2`, the user is inactive unless the request says otherwise.
pub(super) async fn create_user(call: &AuthenticatedCall, input: &UserInput) -> Result<(UserId, Revision), IamError> {
    let id = UserId::from_random(call.services.random()?);
    let validated = input.validate_required().and_then(|()| {
        let fields = input.to_patch(&User::default())?;
        Ok((
            UserPatch { active: Some(input.active.unwrap_or_default()), ..fields },
            UserIdentities::from_input(input.extension())?,
        ))
    });
    let password = NewPassword::from_input(call, input.password.as_ref()).await?;
    let transaction = call.transact(|tx| {
        call.authorize(tx, Permission::Provision)?;
        let (fields, identities) = validated.clone()?;
        let realm = call.load_realm(tx)?;
        let name = fields.user_name.clone().unwrap_or_default();
        let email = fields.emails.iter().flatten().next().map_or_default(|email| email.value.clone());
        let new = NewUser { id, fields, provenance: Provenance::Provisioning };
        let hash = password.as_ref().map(|password| &password.hash);
        let created = match user::create(tx, &realm, &new, hash, &call.caller)?.into_inner() {
            Ok(created) => created,
            Err(CreateUserError::NameTaken) => {
                return Err(IamError::conflict(format!("A user with username '{name}' already exists")).into());
            }
            Err(CreateUserError::EmailTaken) => {
                return Err(IamError::conflict(format!("A user linked with email '{email}' already exists")).into());
            }
            Err(other) => return Err(IamError::from(DomainError::from(other)).into()),
        };
        if let Some(password) = &password {
            password.validate(&realm, &created)?;
        }
        identities.add(tx, &realm.key, id, &call.caller)
    });
    Ok((id, transaction.await?.revision))
}

pub(super) async fn handle(call: IamCall<UserInput>) -> Result<ScimResponse<CreatedResponse<UserObject>>, IamError> {
    let (id, revision) = create_user(&call, &call.body(Permission::Provision).await?).await?;
    call.read_at(revision, |view| load_user_object(&call, view, Permission::Provision, id))
        .await
        .map(|user| ScimResponse(CreatedResponse(user)))
}
