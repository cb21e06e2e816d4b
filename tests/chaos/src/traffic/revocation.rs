//! Clients that revoke their tokens, and resource servers that introspect them.

use std::time::Duration;

use anyhow::Result;

use super::{Worker, timed};
use crate::oracle::revocation::TokenHistory;

const PAUSE: Duration = Duration::from_millis(25);

impl Worker {
    pub(super) async fn revoke_tokens(self, node: usize) {
        while self.sleep_unless_stopped(PAUSE).await {
            // If the node is down, try again in the next round.
            let _ = self.issue_and_revoke_token(node).await;
        }
    }

    async fn issue_and_revoke_token(&self, node: usize) -> Result<()> {
        let client = &self.participants.client;
        let target = self.node(node)?;
        let token = target.https.obtain_token(client).await?;
        let history = {
            let mut records = self.recorder.lock();
            records.token_histories.push(TokenHistory { token: token.clone(), ..TokenHistory::default() });
            records.token_histories.len() - 1
        };
        self.introspect(node + 1, &token, history).await?;
        let (interval, response) = timed(target.https.revoke(client, &token)).await;
        let outcome = self.recorder.record_write(node, interval, &response);
        if let Some(history) = self.recorder.lock().token_histories.get_mut(history) {
            history.revocations.push((interval, outcome));
        }
        let (one, two, three) = tokio::join!(
            self.introspect(node, &token, history),
            self.introspect(node + 1, &token, history),
            self.introspect(node + 2, &token, history)
        );
        one.and(two).and(three)
    }

    /// Introspects a token at a node and records the result.
    async fn introspect(&self, node: usize, token: &str, history: usize) -> Result<()> {
        let target = self.node(node)?;
        let (interval, response) = timed(target.https.introspect(&self.participants.client, token)).await;
        self.recorder.record_read(&response);
        if let (Some(active), Some(history)) = (
            response.ok().and_then(|response| response.active()),
            self.recorder.lock().token_histories.get_mut(history),
        ) {
            history.introspections.push((target.index, interval, active));
        }
        Ok(())
    }
}
