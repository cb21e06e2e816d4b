//! Application-level queries between members. The store only transports them.

use std::time::Duration;

use futures::future::join_all;
use raft_store_core::NodeId;

use super::Cluster;
use crate::proto;

/// How long to wait for a response.
const ANSWERS: Duration = Duration::from_secs(1);
/// Maximum size of a query, and of a response, in bytes.
const QUESTION_BYTES: usize = 1024;
const ANSWER_BYTES: usize = 64 * 1024;

impl Cluster {
    /// Returns this node's response; `None` if the application does not know the query.
    pub(crate) fn answer(&self, question: &str) -> Option<String> {
        let answerer = self.answerer.get().filter(|_| question.len() <= QUESTION_BYTES)?;
        answerer(question).filter(|answer| answer.len() <= ANSWER_BYTES)
    }

    /// Returns the responses of all members that have information.
    pub(super) async fn ask_all(&self, question: &str) -> Vec<(NodeId, String)> {
        let own = self.answer(question).map(|answer| (NodeId(self.node), answer));
        let others = self.members().into_iter().filter(|(id, _)| *id != self.node);
        let asked = others.map(|(id, peer)| {
            let mut client = self.client(id, &peer.address);
            let request = proto::AskRequest { question: question.to_owned() };
            async move {
                // A member that is down or runs an older version gives no response.
                let answer = tokio::time::timeout(ANSWERS, client.ask(request)).await.ok()?.ok()?.into_inner().answer;
                (!answer.is_empty() && answer.len() <= ANSWER_BYTES).then_some((NodeId(id), answer))
            }
        });
        own.into_iter().chain(join_all(asked).await.into_iter().flatten()).collect()
    }
}
