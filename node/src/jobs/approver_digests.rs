//! Notifies approvers of pending registration requests and requests to join a group.

use std::time::Duration;

use raft_store_core::StoreError;
use woad_enrolment::approver_digest::{self, DigestCursor};
use woad_identity::RealmId;
use woad_identity::events::outbox::{self, Priority};
use woad_identity::realms::realm;

use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::digests";

/// The job that emails digests of pending requests to approvers.
#[derive(Default)]
pub(super) struct DigestJob {
    /// The state for which the digests were last built; `None` if they must be built again.
    cursor: Option<DigestCursor>,
    /// Whether a digest is waiting for room in the outbox.
    is_held: bool,
}

impl DigestJob {
    /// Returns whether building the digests again could result in an email.
    async fn needs_build(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<bool, StoreError> {
        let Some(cursor) = self.cursor.take() else { return Ok(true) };
        if self.is_held && ctx.read(|view| outbox::has_room_for_email(view, realm, Priority::Notice)).await? {
            return Ok(true);
        }
        self.cursor = ctx.read(|view| cursor.advance(view, realm)).await?;
        Ok(self.cursor.is_none())
    }
}

impl RealmJob for DigestJob {
    const NAME: &'static str = "digests";
    const INTERVAL: Duration = Duration::from_secs(5);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        if !self.needs_build(ctx, realm).await? {
            return Ok(());
        }
        // Not a scan step: with thousands of requests it would keep the jobs of other realms waiting.
        let built = ctx.read(|view| {
            let Some(stored) = realm::get(view, realm)? else { return Ok(None) };
            Ok(Some((DigestCursor::from_view(view, realm)?, approver_digest::list_due(view, &stored)?)))
        });
        let Some((cursor, due_digests)) = built.await? else { return Ok(()) };
        let mut has_failed = false;
        self.is_held = false;
        for digest in due_digests {
            if ctx.is_cancelled() {
                return Ok(());
            }
            let Ok(random) = ctx.services.random() else {
                ctx.record_failure();
                return Ok(());
            };
            let request = ctx.request();
            match ctx.store().transact(&request, |tx| approver_digest::send_digest(tx, realm, &digest, random)).await {
                Ok(queued) if queued.value => ctx.record_success(),
                Ok(_) => {
                    self.is_held = true;
                    break;
                }
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to notify approvers of pending requests; will retry");
                    ctx.record_failure();
                    has_failed = true;
                }
            }
        }
        self.cursor = (!has_failed).then_some(cursor);
        ctx.report_backpressure(realm, self.is_held);
        Ok(())
    }
}
