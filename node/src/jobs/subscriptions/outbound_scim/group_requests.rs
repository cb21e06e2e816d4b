//! Brings one group, or some of its members, at a SCIM target into the desired state.

use axum::http::{Method, StatusCode};
use serde_json::{Value, json};
use woad_events::scim::{GroupTask, MembershipTask, ProvisioningOutcome, RemoteGroups};

use super::client::{ScimClient, attribute, parse_json, require_success, resource_id, resource_path};
use crate::jobs::subscriptions::send::SendError;

const GROUPS: &str = "Groups";

impl ScimClient<'_> {
    /// Creates a group. Targets may allow several groups with one name, so this searches for an existing one first.
    async fn create_group(&self, task: &GroupTask, name: &str, known: &RemoteGroups) -> Result<String, SendError> {
        let external_id = task.group.to_string();
        let Some(existing) = self.find(GROUPS, "displayName", name).await? else {
            let schemas = ["urn:ietf:params:scim:schemas:core:2.0:Group"];
            let group = json!({ "schemas": schemas, "externalId": external_id, "displayName": name });
            return resource_id(&parse_json(&self.request(Method::POST, GROUPS, Some(&group)).await?)?);
        };
        let id = resource_id(&existing)?;
        if attribute(&existing, "externalId") == external_id {
            Ok(id)
        } else if known.iter().any(|(other, group)| *other != task.group && group.remote_id == id) {
            Err(SendError::Rejected(
                "another group was sent under this name: rename or delete it at the target".to_owned(),
            ))
        } else if self.target.scim_options().adopt {
            Ok(id)
        } else {
            Err(SendError::Rejected("the target already has a group with this name: see the option adopt".to_owned()))
        }
    }

    /// Deletes a group that was created for the realm's group. An adopted one stays, and only loses the realm's members.
    async fn delete_group(&self, task: &GroupTask, id: &str) -> Result<ProvisioningOutcome, SendError> {
        let path = resource_path(GROUPS, id);
        let response = self.request(Method::GET, &path, None).await?;
        if self.is_found(&response).await? {
            if attribute(&parse_json(&response)?, "externalId") != task.group.to_string() {
                return Ok(ProvisioningOutcome::Accepted(id.to_owned()));
            }
            self.is_found(&self.request(Method::DELETE, &path, None).await?).await?;
        }
        Ok(ProvisioningOutcome::Absent)
    }

    /// Creates, renames or deletes a group.
    pub(super) async fn send_group(
        &self,
        task: &GroupTask,
        known: &RemoteGroups,
    ) -> Result<ProvisioningOutcome, SendError> {
        let remote_id = task.sent.as_ref().map(|sent| &sent.remote_id).filter(|id| !id.is_empty());
        let Some(name) = &task.name else {
            return match remote_id {
                Some(id) => self.delete_group(task, id).await,
                None => Ok(ProvisioningOutcome::Absent),
            };
        };
        let rename = json!({ "op": "replace", "path": "displayName", "value": name });
        if let Some(id) = remote_id
            && self.is_found(&self.patch(&resource_path(GROUPS, id), &[rename]).await?).await?
        {
            return Ok(ProvisioningOutcome::Accepted(id.clone()));
        }
        self.create_group(task, name, known).await.map(ProvisioningOutcome::Accepted)
    }

    /// Adds members to the group with this ID at the target.
    pub(super) async fn add_members(
        &self,
        group: &str,
        tasks: &[MembershipTask],
    ) -> Result<ProvisioningOutcome, SendError> {
        let members: Vec<Value> = tasks.iter().map(|task| json!({ "value": task.remote_user })).collect();
        let operation = json!({ "op": "add", "path": "members", "value": members });
        require_success(&self.patch(&resource_path(GROUPS, group), &[operation]).await?)?;
        Ok(ProvisioningOutcome::Accepted(group.to_owned()))
    }

    /// Removes a member. The path selects them, because a removal from `members` with a value empties some targets' groups.
    pub(super) async fn remove_member(&self, task: &MembershipTask) -> Result<ProvisioningOutcome, SendError> {
        let path = format!("members[value eq {}]", Value::from(task.remote_user.as_str()));
        let response =
            self.patch(&resource_path(GROUPS, &task.remote_group), &[json!({ "op": "remove", "path": path })]).await?;
        let error: Value = serde_json::from_slice(&response.body).unwrap_or_default();
        if response.status != StatusCode::BAD_REQUEST || attribute(&error, "scimType") != "noTarget" {
            self.is_found(&response).await?;
        }
        Ok(ProvisioningOutcome::Absent)
    }
}
