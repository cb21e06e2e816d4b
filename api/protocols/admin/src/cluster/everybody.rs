//! Sends a query to every cluster member.

use raft_store_core::cluster::ClusterControl;
use serde::de::DeserializeOwned;

use crate::question::Question;

/// Returns each member with its response to a query. The response is `None` if the member does not respond or its
/// version does not support the query. Waits at most one second.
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
