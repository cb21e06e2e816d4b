//! Brings one user at a SCIM target into the desired state (RFC 7644).

use axum::http::{Method, StatusCode};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;
use woad_events::Target;
use woad_events::scim::{Outcome, Task, Wanted};
use woad_outgoing::Answer;

use super::send::{SendError, headers, send, words};
use crate::jobs::Work;

/// Statuses that concern only this user. Any other failure is attributed to the target, and holds up all users.
const REFUSALS: [StatusCode; 4] =
    [StatusCode::BAD_REQUEST, StatusCode::CONFLICT, StatusCode::PAYLOAD_TOO_LARGE, StatusCode::UNPROCESSABLE_ENTITY];

pub(super) struct Service<'a> {
    pub(super) work: &'a Work,
    pub(super) target: &'a Target,
}

fn encoded(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string().replace("%2D", "-")
}

fn json(answer: &Answer) -> Result<Value, SendError> {
    let body = serde_json::from_slice(&answer.body).ok().filter(Value::is_object);
    body.filter(|_| answer.status.is_success()).ok_or_else(|| words(answer).into())
}

fn id_of(resource: &Value) -> Option<String> {
    resource.get("id")?.as_str().filter(|id| (1..=256).contains(&id.len())).map(str::to_owned)
}

fn outcome(answer: &Answer, done: Outcome) -> Result<Outcome, SendError> {
    match answer.status {
        status if status.is_success() => Ok(done),
        status if REFUSALS.contains(&status) => Ok(Outcome::Refused(words(answer))),
        _ => Err(words(answer).into()),
    }
}

impl Service<'_> {
    async fn ask(&self, method: Method, below: &str, body: Option<&Value>) -> Result<Answer, SendError> {
        let url = format!("{}/Users{below}", self.target.url().trim_end_matches('/'));
        send(
            self.work,
            self.target,
            (method, &url),
            headers(self.target, "application/scim+json"),
            body.map(Value::to_string).unwrap_or_default(),
        )
        .await
    }

    /// Finds the remote ID of a user who was sent before. Never searches by user name, which may belong to a different
    /// user at the target.
    async fn find(&self, task: &Task) -> Result<Option<String>, SendError> {
        let filter = encoded(&format!("externalId eq \"{}\"", task.external_id));
        let answer = self.ask(Method::GET, &format!("?filter={filter}"), None).await?;
        // The target does not support this filter.
        if [StatusCode::BAD_REQUEST, StatusCode::NOT_IMPLEMENTED].contains(&answer.status) {
            return Ok(None);
        }
        let found = json(&answer)?;
        // Some targets ignore the filter.
        let is_meant = |one: &&Value| one.get("externalId").is_some_and(|id| *id == task.external_id);
        Ok(found.get("Resources").and_then(Value::as_array).into_iter().flatten().find(is_meant).and_then(id_of))
    }

    /// Replaces a user. Returns `None` if the target has no user with this ID.
    async fn replace(&self, id: String, resource: &Value) -> Result<Option<Outcome>, SendError> {
        let answer = self.ask(Method::PUT, &format!("/{}", encoded(&id)), Some(resource)).await?;
        if answer.status == StatusCode::NOT_FOUND { Ok(None) } else { outcome(&answer, Outcome::Taken(id)).map(Some) }
    }

    async fn create(&self, task: &Task, resource: &Value) -> Result<Outcome, SendError> {
        let answer = self.ask(Method::POST, "", Some(resource)).await?;
        if answer.status.is_success() {
            return id_of(&json(&answer)?)
                .map(Outcome::Taken)
                .ok_or_else(|| format!("{}, without an id", answer.status).into());
        }
        if answer.status == StatusCode::CONFLICT
            && let Some(id) = self.find(task).await?
            && let Some(done) = self.replace(id, resource).await?
        {
            return Ok(done);
        }
        outcome(&answer, Outcome::Absent)
    }

    /// Deactivates a user with GET and PUT, which every target supports. None of the newer data of a user who has left
    /// is sent.
    async fn switch_off(&self, id: String) -> Result<Outcome, SendError> {
        let answer = self.ask(Method::GET, &format!("/{}", encoded(&id)), None).await?;
        if answer.status == StatusCode::NOT_FOUND {
            return Ok(Outcome::Absent);
        }
        let mut resource = json(&answer)?;
        if resource.as_object_mut().and_then(|all| all.insert("active".to_owned(), false.into()))
            == Some(Value::Bool(false))
        {
            return Ok(Outcome::Taken(id));
        }
        Ok(self.replace(id, &resource).await?.unwrap_or(Outcome::Absent))
    }

    /// Synchronises one user. Returns the outcome for the user, or an error if the target is failing.
    pub(super) async fn run(&self, task: &Task) -> Result<Outcome, SendError> {
        let known = match &task.remote_id {
            // An earlier attempt may have reached the target.
            Some(id) if id.is_empty() => self.find(task).await?,
            known => known.clone(),
        };
        match (&task.wanted, known) {
            (Wanted::Active(resource), Some(id)) => match self.replace(id, resource).await? {
                Some(done) => Ok(done),
                None => self.create(task, resource).await,
            },
            (Wanted::Active(resource), None) => self.create(task, resource).await,
            (Wanted::Off, Some(id)) => self.switch_off(id).await,
            (Wanted::Gone, Some(id)) => {
                let answer = self.ask(Method::DELETE, &format!("/{}", encoded(&id)), None).await?;
                match answer.status {
                    StatusCode::NOT_FOUND => Ok(Outcome::Absent),
                    // Some targets do not support deleting users.
                    StatusCode::METHOD_NOT_ALLOWED | StatusCode::NOT_IMPLEMENTED => {
                        self.switch_off(id).await.map(|_| Outcome::Absent)
                    }
                    _ => outcome(&answer, Outcome::Absent),
                }
            }
            (Wanted::Off | Wanted::Gone, None) => Ok(Outcome::Absent),
        }
    }
}
