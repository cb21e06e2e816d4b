//! Drops redundant responses to appends.
//!
//! Each response reports how far this node's log matches, which a commit-only request does not change. Repeating it
//! would wake the leader for nothing.

use futures::stream::{Stream, StreamExt, unfold};
use openraft::errors::Fatal;
use openraft::raft::AppendResult;

use crate::types::TypeConfig;

type Answer = Result<AppendResult<TypeConfig>, Fatal<TypeConfig>>;

/// Returns the responses without those that repeat the previous one. A repeat at the very end is still sent, because a
/// request without a response would count as lost.
pub(super) fn news<S: Stream<Item = Answer> + Send + 'static>(answers: S) -> impl Stream<Item = Answer> + Send {
    unfold((Box::pin(answers.fuse()), None, None), |(mut answers, mut said, mut repeated)| async move {
        loop {
            match answers.next().await {
                Some(Ok(Ok(matched))) if said == Some(matched) => repeated = said,
                Some(answer) => {
                    said = answer.as_ref().ok().and_then(|answer| answer.as_ref().ok()).copied();
                    return Some((answer, (answers, said, None)));
                }
                None => return repeated.take().map(|matched| (Ok(Ok(matched)), (answers, None, None))),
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
    async fn what_the_leader_has_heard_is_not_said_again_but_at_the_end() {
        let id = |index| LogId::new(LeaderId::new(1, 1), index);
        let said = async |answers: Vec<AppendResult<TypeConfig>>| {
            news(iter(answers.into_iter().map(Ok))).map(Result::unwrap).collect::<Vec<_>>().await
        };
        let ok = |index| Ok(Some(id(index)));
        assert_eq!(said(vec![ok(4), ok(4), ok(5), ok(5), ok(6)]).await, [ok(4), ok(5), ok(6)]);
        assert_eq!(said(vec![Ok(None)]).await, [Ok(None)]);
        assert_eq!(said(vec![ok(4), ok(4), ok(4)]).await, [ok(4), ok(4)]);
        let conflict = || Err(AppendError::Conflict { log_id: id(4), hint: None });
        assert_eq!(said(vec![ok(4), ok(4), conflict()]).await, [ok(4), conflict()]);
    }
}
