//! Brings one user at a SCIM target into the desired state.

use axum::http::{Method, StatusCode};
use serde_json::{Value, json};
use woad_events::scim::{DesiredScimUser, ProvisioningOutcome, ProvisioningTask};

use super::client::{ScimClient, UNSUPPORTED_STATUSES, attribute, parse_json, resource_id, resource_path};
use crate::jobs::subscriptions::send::SendError;

const USERS: &str = "Users";

/// Returns the attributes to replace in an existing account.
fn to_changes(resource: &Value) -> Vec<(String, Value)> {
    let mut attributes = resource.as_object().cloned().unwrap_or_default();
    attributes.remove("schemas");
    // An address that the user has lost must not stay with their account.
    attributes.entry("emails").or_insert_with(|| json!([]));
    attributes.into_iter().collect()
}

impl ScimClient<'_> {
    /// Finds a user's account at the target. One that only has the same name may belong to a different user, so it is
    /// returned only if the subscription adopts accounts.
    async fn find_user(&self, task: &ProvisioningTask) -> Result<Option<String>, SendError> {
        if let Some(account) = self.find(USERS, "externalId", &task.external_id).await? {
            return resource_id(&account).map(Some);
        }
        // Some targets cannot search by `externalId`.
        let Some(user_name) = &task.user_name else { return Ok(None) };
        let Some(account) = self.find(USERS, "userName", user_name).await? else { return Ok(None) };
        let id = resource_id(&account)?;
        // An inactive account may be that of a former user who had the name.
        let can_adopt = self.target.scim_options().adopt
            && matches!(task.desired, DesiredScimUser::Active(_))
            && account.get("active") != Some(&Value::Bool(false));
        let is_match =
            attribute(&account, "externalId") == task.external_id || (can_adopt && !self.is_provisioned(&id).await?);
        Ok(is_match.then_some(id))
    }

    /// Returns whether an account at the target already belongs to one of the realm's users.
    async fn is_provisioned(&self, id: &str) -> Result<bool, SendError> {
        let mut after = None;
        loop {
            let page = self.read(|view| self.target.list_remote_ids(view, after)).await?;
            if page.is_empty() || page.iter().any(|(_, remote_id)| remote_id == id) {
                return Ok(!page.is_empty());
            }
            after = page.last().map(|(user, _)| *user);
            tokio::task::yield_now().await;
        }
    }

    /// Replaces these attributes of an account, and keeps its others.
    async fn update_user(&self, id: String, changes: Vec<(String, Value)>) -> Result<ProvisioningOutcome, SendError> {
        let path = resource_path(USERS, &id);
        let to_outcome = |exists| if exists { ProvisioningOutcome::Accepted(id) } else { ProvisioningOutcome::Absent };
        if self.target.scim_options().patch {
            let operations: Vec<Value> =
                changes.iter().map(|(name, value)| json!({ "op": "replace", "path": name, "value": value })).collect();
            let response = self.patch(&path, &operations).await?;
            // These statuses can also mean that the target lacks PATCH, or this form of it.
            if !matches!(response.status.as_u16(), 400 | 404 | 405 | 501) {
                return self.is_found(&response).await.map(to_outcome);
            }
        }
        let response = self.request(Method::GET, &path, None).await?;
        if !self.is_found(&response).await? {
            return Ok(ProvisioningOutcome::Absent);
        }
        let mut account = parse_json(&response)?;
        if changes.iter().all(|(name, value)| account.get(name) == Some(value)) {
            return Ok(to_outcome(true));
        }
        if let Some(attributes) = account.as_object_mut() {
            attributes.extend(changes);
        }
        self.is_found(&self.request(Method::PUT, &path, Some(&account)).await?).await.map(to_outcome)
    }

    async fn create_user(&self, task: &ProvisioningTask, resource: &Value) -> Result<ProvisioningOutcome, SendError> {
        let response = self.request(Method::POST, USERS, Some(resource)).await?;
        if response.status == StatusCode::CONFLICT
            && let Some(id) = self.find_user(task).await?
        {
            return self.update_user(id, to_changes(resource)).await;
        }
        resource_id(&parse_json(&response)?).map(ProvisioningOutcome::Accepted)
    }

    /// Deactivates an account. None of the newer data of a user who has left is sent.
    async fn deactivate_user(&self, id: String) -> Result<ProvisioningOutcome, SendError> {
        self.update_user(id, vec![("active".to_owned(), false.into())]).await
    }

    /// Synchronises one user.
    pub(super) async fn send_user(&self, task: &ProvisioningTask) -> Result<ProvisioningOutcome, SendError> {
        let remote_id = match &task.remote_id {
            // An earlier attempt may have reached the target.
            Some(id) if id.is_empty() => self.find_user(task).await?,
            remote_id => remote_id.clone(),
        };
        match (&task.desired, remote_id) {
            (DesiredScimUser::Active(resource), Some(id)) => {
                match self.update_user(id.clone(), to_changes(resource)).await {
                    Ok(ProvisioningOutcome::Absent) => self.create_user(task, resource).await,
                    // The user's access must follow even if the target rejects another attribute, such as a name that is taken.
                    Err(error @ SendError::Rejected(_)) => {
                        let mut changes = to_changes(resource);
                        changes.retain(|(name, _)| name == "active" || name == "roles");
                        self.update_user(id, changes).await.and(Err(error))
                    }
                    result => result,
                }
            }
            (DesiredScimUser::Active(resource), None) => self.create_user(task, resource).await,
            (DesiredScimUser::Inactive, Some(id)) => self.deactivate_user(id).await,
            (DesiredScimUser::Deleted, Some(id)) => {
                let response = self.request(Method::DELETE, &resource_path(USERS, &id), None).await?;
                match self.is_found(&response).await {
                    Ok(_) => {}
                    // An account that cannot be deleted must not stay active.
                    Err(error @ (SendError::Rejected(_) | SendError::Ambiguous(_))) => {
                        self.deactivate_user(id).await?;
                        if !UNSUPPORTED_STATUSES.contains(&response.status) {
                            return Err(error);
                        }
                    }
                    Err(error) => return Err(error),
                }
                Ok(ProvisioningOutcome::Absent)
            }
            (DesiredScimUser::Inactive | DesiredScimUser::Deleted, None) => Ok(ProvisioningOutcome::Absent),
        }
    }
}
