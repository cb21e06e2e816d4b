//! Drops redundant responses to appends.
//!
//! Each response reports how far this node's log matches, which a commit-only request does not change. Repeating it
//! would wake the leader for nothing.

use futures::stream::{Stream, StreamExt, unfold};
use openraft::errors::Fatal;
use openraft::raft::AppendResult;

use crate::types::TypeConfig;

type AppendOutcome = Result<AppendResult<TypeConfig>, Fatal<TypeConfig>>;

/// Returns the responses without those that repeat the previous one. A repeat at the very end is still sent, because a
/// request without a response would count as lost.
pub(super) fn dedup_responses<S: Stream<Item = AppendOutcome> + Send + 'static>(
    responses: S,
) -> impl Stream<Item = AppendOutcome> + Send {
    unfold((Box::pin(responses.fuse()), None, None), |(mut responses, mut last_sent, mut repeated)| async move {
        loop {
            match responses.next().await {
                Some(Ok(Ok(matched))) if last_sent == Some(matched) => repeated = last_sent,
                Some(response) => {
                    last_sent = response.as_ref().ok().and_then(|response| response.as_ref().ok()).copied();
                    return Some((response, (responses, last_sent, None)));
                }
                None => return repeated.take().map(|matched| (Ok(Ok(matched)), (responses, None, None))),
            }
        }
    })
}

#[cfg(test)]
mod tests {
    use futures::stream::iter;
    use openraft::raft::AppendError;
    use openraft::vote::RaftLeaderId;

    use super::*;
    use crate::types::{LeaderId, LogId};

    #[tokio::test]
    async fn repeated_response_is_dropped_unless_it_is_the_last() {
        let log_id = |index| LogId::new(LeaderId::new(1, 1), index);
        let deduplicate = async |responses: Vec<AppendResult<TypeConfig>>| {
            dedup_responses(iter(responses.into_iter().map(Ok))).map(Result::unwrap).collect::<Vec<_>>().await
        };
        let ok = |index| Ok(Some(log_id(index)));
        assert_eq!(deduplicate(vec![ok(4), ok(4), ok(5), ok(5), ok(6)]).await, [ok(4), ok(5), ok(6)]);
        assert_eq!(deduplicate(vec![Ok(None)]).await, [Ok(None)]);
        assert_eq!(deduplicate(vec![ok(4), ok(4), ok(4)]).await, [ok(4), ok(4)]);
        let conflict = || Err(AppendError::Conflict { log_id: log_id(4), hint: None });
        assert_eq!(deduplicate(vec![ok(4), ok(4), conflict()]).await, [ok(4), conflict()]);
    }
}
