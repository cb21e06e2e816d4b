//! `PUT /scim/Users/{id}`. Fields that INDIGO IAM does not show are left unchanged, so that a client can send back what
//! it has read.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;

use super::identities::Identities;
use super::operations::{set_fields, taken_words};
use super::password::NewPassword;
use super::sent::SentPerson;
use super::{named, not_found, shown};
use crate::objects::PersonObject;
use crate::operation::{Call, Scim};

pub(super) async fn handle(call: Call<SentPerson>) -> Result<Scim<Json<PersonObject>>, IamError> {
    let sent = call.body(Right::Provision).await?;
    let (id, checked) = (named(&call), sent.check_whole().and_then(|()| Identities::to_add(sent.extension())));
    let password = NewPassword::of(&call, sent.password.as_ref()).await?;
    let done = call.transact(|tx| {
        let seen = call.see(tx, Right::Provision)?;
        let id = id.clone()?;
        let person = seen.user(id)?.ok_or_else(|| not_found(&id.to_string()))?;
        let identities = checked.clone()?;
        let realm = call.realm(tx)?;
        let fields = sent.fields(&person.row)?;
        let words = taken_words(&fields);
        let changed = set_fields(tx, &call, &realm, id, &fields, words)?;
        if let Some(password) = &password {
            password.set(tx, &call, &realm, &changed)?;
        }
        identities.replace(tx, &changed, &call.caller)?;
        Ok(id)
    });
    let done = done.await?;
    let person = call.read_at(done.revision, |view| shown(&call, view, Right::Provision, done.answer));
    person.await.map(|person| Scim(Json(person)))
}
