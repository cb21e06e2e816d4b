//! Applies configuration items, each in a transaction that also records it as applied.

use http::StatusCode;
use raft_store_core::{AbortError, Tx, TxDecision};
use woad_admin_api::configuration::{ApplyConfigResponse, ConfigItemsRequest, DesiredItem, PlanRejection};
use woad_http::Problem;
use woad_identity::access::Permission;
use woad_identity::realms::applied_config;
use woad_identity::transaction_step::HandlerError;

use super::item::{ConfigContext, ConfigResult, StoredItem, compute_fingerprint};
use super::plan::{find_unchanged, to_rejection, validate_item_count};
use super::section::{self, PreparedInput};

const OUTDATED_PLAN_MESSAGE: &str = "The item was changed after the plan was made: plan again";

fn record_applied(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    desired: &DesiredItem,
    item: Option<&StoredItem>,
) -> Result<(), AbortError> {
    applied_config::record(
        tx,
        &context.realm,
        desired.section.name(),
        &desired.name,
        item.map(StoredItem::to_applied),
        &context.caller,
    )
}

enum WriteOutcome {
    Changed,
    /// The item already has the desired state. This is never rejected, so that a request can be repeated.
    Unchanged(Option<StoredItem>),
    Rejected(PlanRejection),
}

fn write_item(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    desired: &DesiredItem,
    prepared: &PreparedInput,
) -> ConfigResult<WriteOutcome> {
    let old = section::read_existing(tx, context, desired)?;
    let written = section::write(tx, context, desired, old.as_ref(), prepared)?;
    let new = section::read(tx, context, desired.section, &desired.name)?;
    let has_changes = !written.changed_secrets.is_empty()
        || old.as_ref().map(|old| &old.fields) != new.as_ref().map(|new| &new.fields);
    if !has_changes {
        return Ok(WriteOutcome::Unchanged(old));
    }
    if desired.fingerprint != Some(compute_fingerprint(old.as_ref())) {
        return Ok(WriteOutcome::Rejected(PlanRejection {
            detail: OUTDATED_PLAN_MESSAGE.to_owned(),
            retryable: false,
        }));
    }
    record_applied(tx, context, desired, new.as_ref())?;
    Ok(WriteOutcome::Changed)
}

async fn apply_item(context: &ConfigContext, desired: &DesiredItem) -> Result<Option<PlanRejection>, Problem> {
    let prepared = match section::prepare(context, desired).await {
        Err(problem) if problem.status() != StatusCode::SERVICE_UNAVAILABLE => {
            return Ok(Some(to_rejection(desired, &problem)));
        }
        prepared => prepared?,
    };
    let request = context.renewed_request();
    let result = context.services.store.transact(&request, |tx| match write_item(tx, context, desired, &prepared) {
        Ok(WriteOutcome::Changed) => Ok(TxDecision::Commit(WriteOutcome::Changed)),
        // The write may have replaced a record with an equal one and added audit events, so discard it.
        Ok(other) => Ok(TxDecision::NoWrite(other)),
        Err(HandlerError::Response(problem)) => {
            Ok(TxDecision::NoWrite(WriteOutcome::Rejected(to_rejection(desired, &problem))))
        }
        Err(HandlerError::Abort(abort)) => Err(abort),
    });
    let unchanged = match result.await?.value {
        WriteOutcome::Changed => return Ok(None),
        WriteOutcome::Unchanged(unchanged) => unchanged,
        WriteOutcome::Rejected(rejection) => return Ok(Some(rejection)),
    };
    let request = context.renewed_request();
    let recorded = context.services.transact::<_, Problem>(&request, |tx| {
        let current = section::read(tx, context, desired.section, &desired.name)?;
        if current == unchanged {
            record_applied(tx, context, desired, current.as_ref())?;
        }
        Ok(None)
    });
    Ok(recorded.await?.value)
}

/// Applies the items in order, and returns the rejection of each one that fails.
///
/// # Errors
/// If there are too many items, the caller lacks the permission, or the store fails.
pub async fn apply(context: &ConfigContext, items: &ConfigItemsRequest) -> Result<ApplyConfigResponse, Problem> {
    validate_item_count(items)?;
    let recorded = context.services.transact::<_, Problem>(&context.request, |tx| {
        context.authorize(tx, Permission::Administer)?;
        let mut is_unchanged = Vec::new();
        for desired in &items.items {
            // An item that has a plan step may differ only after an earlier step has renamed a group.
            let item = if desired.fingerprint.is_some() { None } else { find_unchanged(tx, context, desired)? };
            is_unchanged
                .push(item.map(|item| record_applied(tx, context, desired, Some(&item))).transpose()?.is_some());
        }
        Ok(is_unchanged)
    });
    let mut rejections = Vec::new();
    for (desired, is_unchanged) in items.items.iter().zip(recorded.await?.value) {
        rejections.push(if is_unchanged { None } else { apply_item(context, desired).await? });
    }
    Ok(ApplyConfigResponse { rejections })
}
