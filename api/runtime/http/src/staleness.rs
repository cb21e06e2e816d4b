//! Reads for clients that accept state of a limited age (docs/internals/adr/0084).

use std::time::Duration;

use raft_store_core::{AbortError, Freshness, StoreError, StoreRequest, StoreResponse, View};

use crate::services::Services;

impl Services {
    /// Reads from state that is at most `hint` old. `read` returns its result, and the maximum age of the state from
    /// which that result may be used: the limit in the client's record, or zero if the result needs current state. If
    /// the state is older, `read` runs again in a linearizable view.
    ///
    /// # Errors
    /// When a linearizable view is needed and there is no quorum.
    pub async fn view_with_staleness<T: Send>(
        &self,
        request: &StoreRequest,
        hint: Duration,
        mut read: impl FnMut(&View<'_>) -> Result<(T, Duration), AbortError> + Send,
    ) -> Result<StoreResponse<T>, StoreError> {
        let mut response = self.store.view(request, Freshness::Bounded { max_age: hint }, &mut read).await?;
        if response.age > response.value.1 {
            response = self.store.view(request, Freshness::Linearizable, &mut read).await?;
        } else if !response.age.is_zero() {
            self.metrics.record_bounded_staleness_read();
        }
        Ok(StoreResponse { value: response.value.0, revision: response.revision, age: response.age })
    }
}
