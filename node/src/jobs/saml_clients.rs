//! Refreshes the metadata of SAML applications, and counts the SAML problems that need an administrator.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use futures::{StreamExt as _, stream};
use raft_store_core::StoreError;
use woad_connectors::saml_client_metadata;
use woad_identity::clients::client::saml_maintenance::{
    self, SamlClientCursor, SamlClientPage, SamlClientProblem, SamlClientStatus,
};
use woad_identity::{ClientId, RealmId};

use super::{JobContext, RealmJob};

const REFRESH_INTERVAL: Duration = Duration::from_secs(3600);
const RETRY_INTERVAL: Duration = Duration::from_secs(300);
/// The number of a realm's clients whose metadata is fetched concurrently.
const MAX_CONCURRENT_FETCHES: usize = 4;

/// The job that maintains SAML clients, one page in each round.
#[derive(Default)]
pub(super) struct SamlClientJob {
    cursor: Option<SamlClientCursor>,
    /// When each client's metadata is next due. A new leader fetches all of it.
    due_at: BTreeMap<ClientId, Instant>,
    /// The number of clients with problems on the earlier pages of this scan.
    problem_count: usize,
}

/// Returns a client's problems after refreshing it, or `None` if the step failed.
async fn refresh(ctx: &JobContext, status: &SamlClientStatus, is_due: bool) -> Option<SamlClientProblem> {
    let fetched = match status.metadata_url.as_ref().filter(|_| is_due) {
        Some(url) => {
            ctx.read_and_permit_send(|_| Ok(())).await.ok()?;
            Some(saml_client_metadata::fetch(&ctx.services, &status.key.0, url).await)
        }
        None if status.is_outdated => None,
        None => return Some(status.problem.clone()),
    };
    let caller = ctx.caller();
    let stored = ctx
        .store()
        .transact(&ctx.request(), |tx| saml_maintenance::refresh(tx, status, fetched.as_ref(), &caller))
        .await;
    let problem = stored.ok()?.value;
    if fetched.is_some() && !problem.refresh_error.is_empty() {
        let (realm, client_id) = &status.key;
        tracing::warn!(%realm, %client_id, error = problem.refresh_error, "the metadata of a SAML client could not be refreshed");
    }
    ctx.record_success();
    Some(problem)
}

impl RealmJob for SamlClientJob {
    const NAME: &'static str = "saml_clients";
    const INTERVAL: Duration = Duration::from_secs(5);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let after = self.cursor.as_ref();
        let scanned = ctx.read(|view| saml_maintenance::scan_clients(view, realm, after)).await?;
        let SamlClientPage { clients: page, unreadable_count, next } = scanned;
        if unreadable_count != 0 {
            tracing::warn!(%realm, count = unreadable_count, "SAML clients could not be read; will retry");
            ctx.record_failure();
        }
        let now = Instant::now();
        self.due_at.retain(|_, due_at| *due_at > now);
        let mut steps = Vec::new();
        for status in &page {
            steps.push(refresh(ctx, status, !self.due_at.contains_key(&status.key.1)));
        }
        let problems: Vec<_> = stream::iter(steps).buffered(MAX_CONCURRENT_FETCHES).collect().await;
        for (status, problem) in page.iter().zip(problems) {
            let Some(problem) = problem else {
                ctx.record_failure();
                continue;
            };
            self.problem_count += usize::from(problem != SamlClientProblem::default());
            if status.metadata_url.is_some() {
                let delay = if problem.refresh_error.is_empty() { REFRESH_INTERVAL } else { RETRY_INTERVAL };
                self.due_at.entry(status.key.1.clone()).or_insert(now + delay);
            }
        }
        self.cursor = next;
        if self.cursor.is_none() {
            let problem_count = std::mem::take(&mut self.problem_count);
            let idp_expiry = ctx.read(|view| saml_maintenance::find_imminent_idp_expiry(view, realm)).await?;
            ctx.metrics.saml_warnings.set(realm, problem_count + usize::from(idp_expiry.is_some()));
        }
        Ok(())
    }
}
