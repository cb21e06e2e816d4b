//! Brings one user at a SCIM target into the desired state (RFC 7644).

use axum::http::{Method, StatusCode};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;
use woad_events::DeliveryTarget;
use woad_events::scim::{DesiredScimUser, ProvisioningOutcome, ProvisioningTask};
use woad_outgoing::OutgoingResponse;

use crate::jobs::JobContext;
use crate::jobs::subscriptions::send::{SendError, describe_response, request_headers, send};

/// Statuses that concern only this user. Any other failure is attributed to the target, and holds up all users.
const USER_REJECTION_STATUSES: [StatusCode; 4] =
    [StatusCode::BAD_REQUEST, StatusCode::CONFLICT, StatusCode::PAYLOAD_TOO_LARGE, StatusCode::UNPROCESSABLE_ENTITY];

pub(super) struct ScimClient<'a> {
    pub(super) ctx: &'a JobContext,
    pub(super) target: &'a DeliveryTarget,
}

fn percent_encode(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string().replace("%2D", "-")
}

fn parse_json(response: &OutgoingResponse) -> Result<Value, SendError> {
    let body = serde_json::from_slice(&response.body).ok().filter(Value::is_object);
    body.filter(|_| response.status.is_success()).ok_or_else(|| describe_response(response).into())
}

fn resource_id(resource: &Value) -> Option<String> {
    resource.get("id")?.as_str().filter(|id| (1..=256).contains(&id.len())).map(str::to_owned)
}

fn to_outcome(response: &OutgoingResponse, success: ProvisioningOutcome) -> Result<ProvisioningOutcome, SendError> {
    match response.status {
        status if status.is_success() => Ok(success),
        status if USER_REJECTION_STATUSES.contains(&status) => {
            Ok(ProvisioningOutcome::Rejected(describe_response(response)))
        }
        _ => Err(describe_response(response).into()),
    }
}

impl ScimClient<'_> {
    async fn request(&self, method: Method, suffix: &str, body: Option<&Value>) -> Result<OutgoingResponse, SendError> {
        let url = format!("{}/Users{suffix}", self.target.url().trim_end_matches('/'));
        send(
            self.ctx,
            self.target,
            method,
            &url,
            request_headers(self.target, "application/scim+json"),
            body.map(Value::to_string).unwrap_or_default(),
        )
        .await
    }

    /// Finds the remote ID of a user who was sent before. Never searches by user name, which may belong to a different
    /// user at the target.
    async fn find_remote_id(&self, task: &ProvisioningTask) -> Result<Option<String>, SendError> {
        let filter = percent_encode(&format!("externalId eq \"{}\"", task.external_id));
        let response = self.request(Method::GET, &format!("?filter={filter}"), None).await?;
        // The target does not support this filter.
        if [StatusCode::BAD_REQUEST, StatusCode::NOT_IMPLEMENTED].contains(&response.status) {
            return Ok(None);
        }
        let list = parse_json(&response)?;
        // Some targets ignore the filter.
        let is_match = |resource: &&Value| resource.get("externalId").is_some_and(|id| *id == task.external_id);
        Ok(list.get("Resources").and_then(Value::as_array).into_iter().flatten().find(is_match).and_then(resource_id))
    }

    /// Replaces a user. Returns `None` if the target has no user with this ID.
    async fn replace(&self, id: String, resource: &Value) -> Result<Option<ProvisioningOutcome>, SendError> {
        let response = self.request(Method::PUT, &format!("/{}", percent_encode(&id)), Some(resource)).await?;
        if response.status == StatusCode::NOT_FOUND {
            Ok(None)
        } else {
            to_outcome(&response, ProvisioningOutcome::Accepted(id)).map(Some)
        }
    }

    async fn create(&self, task: &ProvisioningTask, resource: &Value) -> Result<ProvisioningOutcome, SendError> {
        let response = self.request(Method::POST, "", Some(resource)).await?;
        if response.status.is_success() {
            return resource_id(&parse_json(&response)?)
                .map(ProvisioningOutcome::Accepted)
                .ok_or_else(|| format!("{}, without an id", response.status).into());
        }
        if response.status == StatusCode::CONFLICT
            && let Some(id) = self.find_remote_id(task).await?
            && let Some(success) = self.replace(id, resource).await?
        {
            return Ok(success);
        }
        to_outcome(&response, ProvisioningOutcome::Absent)
    }

    /// Deactivates a user with GET and PUT, which every target supports. None of the newer data of a user who has left
    /// is sent.
    async fn deactivate(&self, id: String) -> Result<ProvisioningOutcome, SendError> {
        let response = self.request(Method::GET, &format!("/{}", percent_encode(&id)), None).await?;
        if response.status == StatusCode::NOT_FOUND {
            return Ok(ProvisioningOutcome::Absent);
        }
        let mut resource = parse_json(&response)?;
        if resource.as_object_mut().and_then(|attributes| attributes.insert("active".to_owned(), false.into()))
            == Some(Value::Bool(false))
        {
            return Ok(ProvisioningOutcome::Accepted(id));
        }
        Ok(self.replace(id, &resource).await?.unwrap_or(ProvisioningOutcome::Absent))
    }

    /// Synchronises one user. Returns the outcome for the user, or an error if the target is failing.
    pub(super) async fn sync(&self, task: &ProvisioningTask) -> Result<ProvisioningOutcome, SendError> {
        let remote_id = match &task.remote_id {
            // An earlier attempt may have reached the target.
            Some(id) if id.is_empty() => self.find_remote_id(task).await?,
            remote_id => remote_id.clone(),
        };
        match (&task.desired, remote_id) {
            (DesiredScimUser::Active(resource), Some(id)) => match self.replace(id, resource).await? {
                Some(success) => Ok(success),
                None => self.create(task, resource).await,
            },
            (DesiredScimUser::Active(resource), None) => self.create(task, resource).await,
            (DesiredScimUser::Inactive, Some(id)) => self.deactivate(id).await,
            (DesiredScimUser::Deleted, Some(id)) => {
                let response = self.request(Method::DELETE, &format!("/{}", percent_encode(&id)), None).await?;
                match response.status {
                    StatusCode::NOT_FOUND => Ok(ProvisioningOutcome::Absent),
                    // Some targets do not support deleting users.
                    StatusCode::METHOD_NOT_ALLOWED | StatusCode::NOT_IMPLEMENTED => {
                        self.deactivate(id).await.map(|_| ProvisioningOutcome::Absent)
                    }
                    _ => to_outcome(&response, ProvisioningOutcome::Absent),
                }
            }
            (DesiredScimUser::Inactive | DesiredScimUser::Deleted, None) => Ok(ProvisioningOutcome::Absent),
        }
    }
}
