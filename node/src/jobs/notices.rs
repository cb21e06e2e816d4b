//! Notifies users by email of changes to their accounts and clients.

use std::time::Duration;

use raft_store_core::StoreError;
use woad_enrolment::notice;
use woad_identity::RealmId;
use woad_identity::events::outbox::{self, Priority};
use woad_identity::realms::realm;

use super::realm_steps::{self, StepProgress};
use super::{JobContext, RealmJob};

/// The job that queues notification emails.
#[derive(Default)]
pub(super) struct NoticeJob;

impl RealmJob for NoticeJob {
    const NAME: &'static str = "notices";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        realm_steps::run(ctx, realm, || run_step(ctx, realm)).await
    }
}

async fn run_step(ctx: &JobContext, realm: &RealmId) -> Result<StepProgress, StoreError> {
    let view_result = ctx.scan_step(|view| {
        let Some(stored) = realm::get(view, realm)? else { return Ok(None) };
        let Some(due_notice) = notice::find_due(view, &stored)? else { return Ok(None) };
        Ok(Some((due_notice, outbox::has_room_for_email(view, realm, Priority::Notice)?)))
    });
    let Some((due_notice, has_room)) = view_result.await? else { return Ok(StepProgress::Idle) };
    if !has_room {
        return Ok(StepProgress::OutboxFull);
    }
    let Ok(random) = ctx.services.random() else { return Ok(StepProgress::Idle) };
    let queued = ctx.store().transact(&ctx.request(), |tx| notice::send_due(tx, realm, &due_notice, random)).await?;
    Ok(StepProgress::from_accepted(queued.value))
}
