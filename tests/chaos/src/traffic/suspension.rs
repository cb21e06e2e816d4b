//! An administrator who suspends a user, while the user's clients keep using their tokens at every node.

use std::time::Duration;

use anyhow::{Result, ensure};
use http::Method;
use serde_json::json;
use woad_tests::{Browser, HttpResponse, TestUser, TokenSet};

use super::{SCOPE, Worker, timed};
use crate::oracle::suspension::Suspension;

/// The interval between two suspensions.
const PAUSE: Duration = Duration::from_millis(300);
const PATCH_SCHEMA: &str = "urn:ietf:params:scim:api:messages:2.0:PatchOp";

impl Worker {
    pub(super) async fn suspend_repeatedly(self, user: TestUser) {
        for number in 0.. {
            // If a fault leaves the user suspended, the next round resumes the user.
            let _ = self.suspend_once(&user, number).await;
            if !self.sleep_unless_stopped(PAUSE).await {
                return;
            }
        }
    }

    async fn set_active(&self, user: &TestUser, node: usize, active: bool) -> Result<HttpResponse> {
        let operation = json!({"op": "replace", "path": "active", "value": active});
        let body = json!({"schemas": [PATCH_SCHEMA], "Operations": [operation]});
        self.node(node)?.scim.send(Method::PATCH, &format!("/Users/{}", user.id), Some(&body)).await
    }

    async fn suspend_once(&self, user: &TestUser, number: usize) -> Result<()> {
        let status = self.set_active(user, number, true).await?.status;
        ensure!(status < 300, "resuming the user returned status {status}");
        let endpoints: Vec<_> = self.participants.nodes.iter().map(|target| target.https.clone()).collect();
        let mut browser = Browser::new(&endpoints, &self.participants.realm.issuer);
        let application = &self.participants.confidential_client;
        let tokens = application.sign_in(&mut browser, &self.node(number)?.https, user, SCOPE).await?;
        let position = {
            let mut records = self.recorder.lock();
            records.suspensions.push(Suspension::default());
            records.suspensions.len() - 1
        };
        // Use the tokens during the suspension request, and after it.
        let suspend = async {
            let (interval, response) = timed(self.set_active(user, number + 1, false)).await;
            let outcome = self.recorder.record_write(self.node(number + 1)?.index, interval, &response);
            if let Some(suspension) = self.recorder.lock().suspensions.get_mut(position) {
                suspension.request = Some((interval, outcome));
            }
            anyhow::Ok(())
        };
        let (result, ()) = tokio::join!(suspend, self.use_tokens(&tokens, position, number));
        result?;
        for node in number..number + self.participants.nodes.len() {
            self.use_tokens(&tokens, position, node).await;
        }
        Ok(())
    }

    /// Uses the user's tokens at a node and records the results.
    async fn use_tokens(&self, tokens: &TokenSet, position: usize, node: usize) {
        let Ok(target) = self.node(node) else { return };
        let client = &self.participants.client;
        let application = &self.participants.confidential_client;
        let (userinfo, introspection, refresh) = tokio::join!(
            timed(target.https.get_with_bearer("/userinfo", &tokens.access_token)),
            timed(target.https.introspect(client, &tokens.access_token)),
            timed(application.refresh(&target.https, &tokens.refresh_token)),
        );
        let attempts = [
            ("userinfo", userinfo.0, userinfo.1.is_ok_and(|response| response.status == 200)),
            ("an access token", introspection.0, introspection.1.is_ok_and(|response| response.active() == Some(true))),
            ("a refresh token", refresh.0, refresh.1.is_ok_and(|response| response.status == 200)),
        ];
        let mut records = self.recorder.lock();
        records.operations += attempts.len();
        if let Some(suspension) = records.suspensions.get_mut(position) {
            suspension.attempts.extend(
                attempts.map(|(credential, interval, was_accepted)| (target.index, credential, interval, was_accepted)),
            );
        }
    }
}
