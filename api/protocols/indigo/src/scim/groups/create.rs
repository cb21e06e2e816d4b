//! `POST /scim/Groups`. The extension's `parentGroup` makes it a subgroup.

use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::group::{self, CreateGroupError, MAX_FULL_NAME, NewGroup};

use super::{name, refused, shown};
use crate::objects::GroupObject;
use crate::operation::{Call, Made, Scim};

/// A group in a request. Its members are ignored.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct SentGroup {
    /// The group's own name, without its parents' names.
    pub(super) display_name: String,
    #[serde(rename = "urn:indigo-dc:scim:schemas:IndigoGroup")]
    pub(super) indigo: Option<SentGroupExtension>,
}

/// INDIGO IAM's group extension.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct SentGroupExtension {
    parent_group: Option<SentReference>,
    pub(super) description: Option<String>,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
struct SentReference {
    /// The group's ID.
    value: String,
}

pub(super) async fn handle(call: Call<SentGroup>) -> Result<Scim<Made<GroupObject>>, IamError> {
    let sent = call.body(Right::MakeSubgroups).await?;
    let id = GroupId::from_random(call.services.random()?);
    let extension = sent.indigo.unwrap_or_default();
    let above = extension.parent_group.map(|parent| parent.value).filter(|parent| !parent.is_empty());
    let done = call.transact(|tx| {
        let seen = call.see(tx, Right::MakeSubgroups)?;
        let leaf = name::leaf(&sent.display_name)?;
        let mut full_name = leaf.to_owned();
        let mut parent = None;
        if let Some(text) = &above {
            let unknown = || IamError::not_found(format!("Parent group '{text}' not found"));
            let id = GroupId::parse(text).map_err(|_| unknown())?;
            full_name = format!("{}/{leaf}", seen.full_name(id)?.ok_or_else(unknown)?);
            parent = Some(id);
        }
        let description = extension.description.clone().unwrap_or_default();
        let new = NewGroup { id, name: leaf.to_owned(), parent, description, ..NewGroup::default() };
        match group::create(tx, call.realm_id(), &new, &call.caller)?.into_inner() {
            Ok(_) => Ok(()),
            Err(CreateGroupError::NameTaken) => {
                Err(IamError::conflict(format!("Duplicated group '{full_name}'")).into())
            }
            Err(CreateGroupError::NameTooLong) => {
                let text = format!("Group displayName length cannot exceed {MAX_FULL_NAME} characters");
                Err(IamError::bad(text).into())
            }
            Err(other) => Err(refused(other)),
        }
    });
    let revision = done.await?.revision;
    call.read_at(revision, |view| shown(&call, view, Right::ManageGroup(id), id)).await.map(|group| Scim(Made(group)))
}
