//! `POST /scim/Users`.

use raft_store_core::Revision;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::user::{self, CreateUserError, NewUser, Provenance, User, UserPatch};
use woad_identity::{DomainError, UserId};

use super::identities::Identities;
use super::password::NewPassword;
use super::sent::SentPerson;
use super::shown;
use crate::objects::PersonObject;
use crate::operation::{Call, Made, MemberCall, Scim};

/// Creates a user. Unlike at `/scim/v2`, the user is inactive unless the request says otherwise.
pub(super) async fn create(call: &MemberCall, sent: &SentPerson) -> Result<(UserId, Revision), IamError> {
    let id = UserId::from_random(call.services.random()?);
    let checked = sent.check_whole().and_then(|()| {
        let fields = sent.fields(&User::default())?;
        Ok((
            UserPatch { active: Some(sent.active.unwrap_or_default()), ..fields },
            Identities::to_add(sent.extension())?,
        ))
    });
    let password = NewPassword::of(call, sent.password.as_ref()).await?;
    let done = call.transact(|tx| {
        call.may(tx, Right::Provision)?;
        let (fields, identities) = checked.clone()?;
        let realm = call.realm(tx)?;
        let name = fields.user_name.clone().unwrap_or_default();
        let email = fields.emails.iter().flatten().next().map(|email| email.value.clone()).unwrap_or_default();
        let new = NewUser { id, fields, provenance: Provenance::Provisioning };
        let hash = password.as_ref().map(|password| &password.hash);
        let made = match user::create(tx, &realm, &new, hash, &call.caller)?.into_inner() {
            Ok(made) => made,
            Err(CreateUserError::NameTaken) => {
                return Err(IamError::conflict(format!("A user with username '{name}' already exists")).into());
            }
            Err(CreateUserError::EmailTaken) => {
                return Err(IamError::conflict(format!("A user linked with email '{email}' already exists")).into());
            }
            Err(other) => return Err(IamError::from(DomainError::from(other)).into()),
        };
        if let Some(password) = &password {
            password.check(&realm, &made)?;
        }
        identities.add(tx, &realm.key, id, &call.caller)
    });
    Ok((id, done.await?.revision))
}

pub(super) async fn handle(call: Call<SentPerson>) -> Result<Scim<Made<PersonObject>>, IamError> {
    let (id, revision) = create(&call, &call.body(Right::Provision).await?).await?;
    call.read_at(revision, |view| shown(&call, view, Right::Provision, id)).await.map(|person| Scim(Made(person)))
}
