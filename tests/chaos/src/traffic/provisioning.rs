//! SCIM clients that create users and read them back. Sometimes two clients create the same user name at two nodes at
//! once.

use std::time::Duration;

use anyhow::Result;
use http::Method;
use serde_json::{Value, json};
use woad_tests::HttpResponse;

use super::{NodeEndpoints, Worker, timed};
use crate::invariant;
use crate::oracle::WriteOutcome;
use crate::verdict::Violation;

const PAUSE: Duration = Duration::from_millis(60);
/// Every nth name is created at two nodes concurrently.
const CONTENDED_EVERY: usize = 3;
const USER_SCHEMA: &str = "urn:ietf:params:scim:schemas:core:2.0:User";

/// Builds the body of a SCIM request that creates a user. It has no password, because hashing load belongs to another
/// test.
pub(crate) fn build_scim_user(name: &str, display: &str) -> Value {
    json!({
        "schemas": [USER_SCHEMA],
        "userName": name,
        "name": {"givenName": "Test", "familyName": name},
        "displayName": display,
        "emails": [{"value": format!("{name}@example.org"), "type": "work", "primary": true}],
        "active": true,
    })
}

/// Returns the resource ID in a SCIM response.
pub(super) fn parse_resource_id(response: &Result<HttpResponse>) -> Option<String> {
    let body = response.as_ref().ok()?.json().ok()?;
    Some(body.get("id")?.as_str()?.to_owned())
}

impl Worker {
    pub(super) async fn create_users(self, node: usize) {
        for number in 0.. {
            if !self.sleep_unless_stopped(PAUSE).await {
                return;
            }
            let name = format!("p{}-{node}-{number}", self.participants.run_number);
            let Ok(target) = self.node(node) else { return };
            if number % CONTENDED_EVERY == 0 {
                let Ok(other) = self.node(node + 1) else { return };
                tokio::join!(self.create_user(target, &name), self.create_user(other, &name));
            } else {
                self.create_user(target, &name).await;
            }
        }
    }

    /// Creates a user, then reads it back at the same node and at the next one.
    async fn create_user(&self, target: &NodeEndpoints, name: &str) {
        let body = build_scim_user(name, "v0");
        let (interval, response) = timed(target.scim.send(Method::POST, "/Users", Some(&body))).await;
        let outcome = self.recorder.record_write(target.index, interval, &response);
        let id = parse_resource_id(&response);
        let creation = (interval, outcome, id.clone());
        self.recorder.lock().creations_by_name.entry(name.to_owned()).or_default().push(creation);
        let (WriteOutcome::Succeeded, Some(id)) = (outcome, id) else { return };
        let Ok(next) = self.node(target.index + 1) else { return };
        tokio::join!(self.check_user_visible(target, &id), self.check_user_visible(next, &id));
    }

    /// Checks that a node that responds at all finds a user who was just created.
    async fn check_user_visible(&self, target: &NodeEndpoints, id: &str) {
        let response = target.scim.send(Method::GET, &format!("/Users/{id}"), None).await;
        self.recorder.record_read(&response);
        if response.is_ok_and(|response| response.status == 404) {
            let message = format!("node {} does not find a user who was just created", target.index + 1);
            self.recorder.lock().violations.push(Violation::new(invariant::READ_YOUR_WRITES, message));
        }
    }
}
