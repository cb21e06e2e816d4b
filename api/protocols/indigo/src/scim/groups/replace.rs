//! `PUT /scim/Groups/{id}`: renames a group, and sets its description if one is sent. The full names of all its
//! subgroups change accordingly.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::group::{self, GroupPatch, UpdateGroupError};

use super::create::SentGroup;
use super::{existing, name, named, refused, shown};
use crate::objects::GroupObject;
use crate::operation::{Call, Scim};

pub(super) async fn handle(call: Call<SentGroup>) -> Result<Scim<Json<GroupObject>>, IamError> {
    let (sent, id) = (call.body(Right::Provision).await?, named(&call));
    let done = call.transact(|tx| {
        let seen = call.see(tx, Right::Provision)?;
        let id = id.clone()?;
        existing(&call, tx, Right::Provision, id)?;
        let full_name = seen.full_name(id)?.unwrap_or_default();
        let name = name::renamed(&sent.display_name, &full_name)?.to_owned();
        let description = sent.indigo.as_ref().and_then(|more| more.description.clone());
        let patch = GroupPatch { name: Some(name), description, ..GroupPatch::default() };
        match group::update(tx, call.realm_id(), id, &patch, None, &call.caller)?.into_inner() {
            Ok(_) => Ok(id),
            Err(UpdateGroupError::NameTaken) => {
                let text = format!("{} is already mapped to another group", sent.display_name.trim());
                Err(IamError::conflict(text).into())
            }
            Err(other) => Err(refused(other)),
        }
    });
    let done = done.await?;
    let group = call.read_at(done.revision, |view| shown(&call, view, Right::Provision, done.answer));
    group.await.map(|group| Scim(Json(group)))
}
