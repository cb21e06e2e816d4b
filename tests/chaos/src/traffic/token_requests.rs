//! Clients that request tokens, and verifiers that fetch the signing keys.

use std::time::Duration;

use super::{RequestRecord, Worker, timed};

/// The interval between two token requests to a node.
const TOKEN_INTERVAL: Duration = Duration::from_millis(80);
/// The interval between two requests for a node's signing keys.
const JWKS_INTERVAL: Duration = Duration::from_millis(200);

impl Worker {
    pub(super) async fn request_tokens(self, node: usize) {
        let Ok(target) = self.node(node) else { return };
        while self.sleep_unless_stopped(TOKEN_INTERVAL).await {
            let (interval, response) =
                timed(target.https.request_token(&self.participants.client, "storage.read:/")).await;
            self.recorder.record_read(&response);
            let status = response.map_or_default(|response| response.status);
            self.recorder.lock().token_requests.push(RequestRecord { node, interval, status });
        }
    }

    pub(super) async fn fetch_keys(self, node: usize) {
        let Ok(target) = self.node(node) else { return };
        while self.sleep_unless_stopped(JWKS_INTERVAL).await {
            let (interval, response) = timed(target.https.get("/jwk")).await;
            self.recorder.record_read(&response);
            let status = response.map_or_default(|response| response.status);
            self.recorder.lock().jwks_requests.push(RequestRecord { node, interval, status });
        }
    }
}
