//! Questions that every member answers.

use raft_store_core::cluster::ClusterControl;
use serde::de::DeserializeOwned;

use crate::question::Question;

/// Each member with what it answers to a question; `None`: it does not answer, or its version does not know the question.
/// Waits a second at most.
pub(crate) async fn everybody<T: DeserializeOwned>(
    control: &dyn ClusterControl,
    question: Question<'_>,
) -> Vec<(u64, Option<T>)> {
    let answers = question.ask(control).await;
    let members = control.status().members.into_iter().map(|member| {
        let answer = answers.iter().find(|(node, _)| *node == member.id);
        (member.id.0, answer.and_then(|(_, text)| serde_json::from_str(text).ok()))
    });
    members.collect()
}
