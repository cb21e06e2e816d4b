//! Computes the changes that applying configuration items would make.

use std::collections::BTreeSet;

use http::StatusCode;
use raft_store_core::{Freshness, Read, Tx, TxDecision, View};
use serde_json::Value;
use woad_admin_api::configuration::{
    ConfigItemsRequest, ConfigPlan, ConfigSection, DesiredItem, FieldDifference, ItemFields, LIST, MAX_ITEMS,
    PlanAction, PlanRejection, PlanStep, SectionFormat,
};
use woad_http::Problem;
use woad_identity::access::Permission;
use woad_identity::realms::applied_config::{self, AppliedItem};
use woad_identity::transaction_step::{self, HandlerError};

use super::author::{self, AuthorLookup};
use super::effects;
use super::item::{ConfigContext, ConfigResult, StoredItem, WriteReport, compute_digest, compute_fingerprint};
use super::section::{self, PreparedInput};
use crate::call::bad_request;

/// A plan step, with the identifier by which the author of its item's last change is found.
#[derive(Debug)]
pub(super) struct SimulatedStep {
    pub(super) step: PlanStep,
    /// The item's identifier in audit events.
    pub(super) audit_object: String,
}

pub(super) fn validate_item_count(items: &ConfigItemsRequest) -> Result<(), Problem> {
    if items.items.len() > MAX_ITEMS {
        Err(bad_request(format!("A request can have at most {MAX_ITEMS} items")))
    } else {
        Ok(())
    }
}

/// Returns the stored item if the files contain exactly what an export would.
pub(super) fn find_unchanged(
    read: &dyn Read,
    context: &ConfigContext,
    desired: &DesiredItem,
) -> ConfigResult<Option<StoredItem>> {
    match section::read(read, context, desired.section, &desired.name) {
        Ok(item) => Ok(item.filter(|item| desired.secrets.is_empty() && Some(&item.fields) == desired.fields.as_ref())),
        Err(HandlerError::Response(_)) => Ok(None),
        Err(abort) => Err(abort),
    }
}

pub(super) fn to_rejection(desired: &DesiredItem, problem: &Problem) -> PlanRejection {
    // These sections refer to groups, clients or realm settings, and are rejected as invalid while those are missing.
    let has_references = matches!(
        desired.section,
        ConfigSection::Settings
            | ConfigSection::IdentitySources
            | ConfigSection::ExchangePolicies
            | ConfigSection::ApplicationPolicies
            | ConfigSection::ClientClaims
            | ConfigSection::ScopeClaims
    ) || problem.depends_on_other_record();
    let is_retryable = problem.status() == StatusCode::NOT_FOUND || desired.fields.is_none() || has_references;
    PlanRejection { detail: problem.detail().to_owned(), retryable: is_retryable }
}

fn list_entries(fields: Option<&ItemFields>) -> &[Value] {
    fields.and_then(|fields| fields.get(LIST)?.as_array()).map_or(&[], Vec::as_slice)
}

fn diff_fields(section: ConfigSection, old: Option<&ItemFields>, new: Option<&ItemFields>) -> Vec<FieldDifference> {
    if section.format() == SectionFormat::List {
        let mut added = list_entries(new).to_vec();
        let mut removed = Vec::new();
        for entry in list_entries(old) {
            match added.iter().position(|other| other == entry) {
                Some(position) => drop(added.remove(position)),
                None => removed.push((entry.clone(), Value::Null)),
            }
        }
        let differences = removed.into_iter().chain(added.into_iter().map(|entry| (Value::Null, entry)));
        return differences.map(|(from, to)| FieldDifference { field: LIST.to_owned(), from, to }).collect();
    }
    let names: BTreeSet<&String> = old.into_iter().chain(new).flat_map(ItemFields::keys).collect();
    let field_value = |fields: Option<&ItemFields>, name: &str| {
        fields.and_then(|fields| fields.get(name)).cloned().unwrap_or_default()
    };
    let differences = names.into_iter().map(|name| FieldDifference {
        field: name.clone(),
        from: field_value(old, name),
        to: field_value(new, name),
    });
    differences.filter(|difference| difference.from != difference.to).collect()
}

/// Returns whether a step would revert a change made after the last apply.
pub(super) fn reverts_manual_change(step: &PlanStep, stored: Option<&StoredItem>, applied: &AppliedItem) -> bool {
    let Some(stored) = stored else { return true };
    let has_drifted =
        |field: &String| stored.fields.get(field).map(compute_digest).as_ref() != applied.field_digests.get(field);
    step.changes.iter().any(|difference| has_drifted(&difference.field))
        || (!step.secrets.is_empty() && stored.secrets_set_at_ms != applied.secrets_set_at_ms)
}

/// Rejects a step after which a signed-in administrator could not apply the remaining ones.
fn check_caller_keeps_access(tx: &Tx<'_>, context: &ConfigContext) -> ConfigResult<()> {
    match context.authorize(tx, Permission::Administer) {
        Err(HandlerError::Abort(abort)) if abort.denial().is_some() => Err(bad_request(
            "This change would end your own login or role: keep the item as config export shows it, or ask an operator",
        )
        .into()),
        result => result,
    }
}

/// Computes the plan step for an item. Returns `None` if nothing differs.
///
/// This writes to `tx`, so the caller must discard the transaction unless it runs in a `Sandbox`.
pub(super) fn simulate_step(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    desired: &DesiredItem,
    prepared: Result<&PreparedInput, &Problem>,
) -> ConfigResult<Option<SimulatedStep>> {
    let DesiredItem { section, name, .. } = desired;
    let applied = applied_config::get(tx, &context.realm, section.name(), name, &context.caller)?;
    let mut old = None;
    let mut try_write = || {
        old = section::read_existing(tx, context, desired)?;
        let written = section::write(tx, context, desired, old.as_ref(), prepared.map_err(Problem::clone)?);
        check_caller_keeps_access(tx, context)?;
        let written = written?;
        Ok((section::read(tx, context, *section, name)?.map(|new| new.fields), written))
    };
    let (new, written, rejection) = match try_write() {
        Ok((new, written)) => (new, written, None),
        Err(HandlerError::Response(problem)) => {
            let secrets = desired.secrets.keys().cloned().collect();
            (
                desired.fields.clone(),
                WriteReport { changed_secrets: secrets, ..WriteReport::default() },
                Some(to_rejection(desired, &problem)),
            )
        }
        Err(abort) => return Err(abort),
    };
    let mut changes = diff_fields(*section, old.as_ref().map(|old| &old.fields), new.as_ref());
    if let Some(rejection) = &rejection {
        // A permanently rejected value may be a secret in the wrong field, so it is not shown. Every rejection of an
        // identity source counts as retryable, even one for an invalid value, so its values are not shown either.
        // Settings that the files omit stay unchanged.
        let is_kept = |difference: &FieldDifference| {
            matches!(section, ConfigSection::Realm | ConfigSection::Settings) && difference.to.is_null()
        };
        changes.retain(|difference| {
            rejection.retryable && *section != ConfigSection::IdentitySources && !is_kept(difference)
        });
    }
    // A group's name is the item's name, not one of its fields. Only the old state of a renamed group has it as a
    // field, so the difference would otherwise show the name as removed.
    for change in
        changes.iter_mut().filter(|change| *section == ConfigSection::Groups && change.field == section::GROUP_NAME)
    {
        change.to = name.as_str().into();
    }
    let action = match (&old, &new) {
        (None, Some(_)) => PlanAction::Create,
        (Some(_), None) => PlanAction::Delete,
        _ if !changes.is_empty() || !written.changed_secrets.is_empty() || rejection.is_some() => PlanAction::Update,
        _ if written.operator_only_changes.is_empty() => return Ok(None),
        _ => PlanAction::OperatorOnly,
    };
    let removed_entries =
        changes.iter().filter(|difference| section.format() == SectionFormat::List && difference.to.is_null()).count();
    let mut step = PlanStep {
        section: *section,
        name: name.clone(),
        action,
        deletions: removed_entries + usize::from(action == PlanAction::Delete),
        changes,
        secrets: written.changed_secrets,
        effects: Vec::new(),
        operator_only_changes: written.operator_only_changes,
        reverts_manual_change: false,
        applied: applied.is_some(),
        last_manual_change: None,
        rejection,
        fingerprint: compute_fingerprint(old.as_ref()),
    };
    if step.rejection.is_none() {
        step.effects = effects::describe(tx, context, &step, old.as_ref())?;
    }
    step.reverts_manual_change =
        applied.as_ref().is_some_and(|applied| reverts_manual_change(&step, old.as_ref(), applied));
    let audit_object =
        old.map(|old| old.audit_object).or(applied.map(|applied| applied.audit_object)).unwrap_or_else(|| name.clone());
    Ok(Some(SimulatedStep { step, audit_object }))
}

/// Adds the authors of manual changes to the steps. For an item that was never applied, the audit chain determines
/// whether there was a manual change.
pub(super) async fn attribute_authors(
    context: &ConfigContext,
    steps: &mut [SimulatedStep],
    export_position: Option<u64>,
) -> Result<(), Problem> {
    let needs_author = |step: &PlanStep| {
        step.reverts_manual_change
            || (!step.applied && (export_position.is_some() || step.action == PlanAction::Delete))
    };
    let steps: Vec<_> = steps
        .iter_mut()
        .filter(|SimulatedStep { step, .. }| needs_author(step) && step.action != PlanAction::OperatorOnly)
        .collect();
    let mut lookups: Vec<_> = steps
        .iter()
        .map(|SimulatedStep { step, audit_object }| AuthorLookup {
            section: step.section,
            audit_object: audit_object.clone(),
            changes: step.changes.clone(),
            last_change: None,
        })
        .collect();
    let since = export_position
        .filter(|_| steps.iter().all(|simulated| !simulated.step.reverts_manual_change))
        .unwrap_or_default();
    let unsearched = author::find(context, &mut lookups, since).await?;
    for (SimulatedStep { step, .. }, AuthorLookup { last_change, .. }) in steps.into_iter().zip(lookups) {
        let is_unknown = Some(unsearched) > export_position && step.action != PlanAction::Create;
        step.reverts_manual_change |= !step.applied
            && export_position.is_some_and(|position| {
                last_change.as_ref().map_or(is_unknown, |change| change.event_number > position)
            });
        step.last_manual_change = last_change
            .filter(|_| step.reverts_manual_change || step.action == PlanAction::Delete)
            .map(|change| (change.actor, change.at_ms));
    }
    Ok(())
}

/// Returns a step for each item that differs from the realm, without writing anything.
///
/// # Errors
/// If there are too many items, the caller lacks the permission, or the store fails.
pub async fn plan(context: &ConfigContext, items: &ConfigItemsRequest) -> Result<ConfigPlan, Problem> {
    validate_item_count(items)?;
    let store = &context.services.store;
    let check_items = |view: &View<'_>| -> ConfigResult<_> {
        context.authorize(view, Permission::Administer)?;
        let unchanged = items.items.iter().map(|desired| Ok(find_unchanged(view, context, desired)?.is_some()));
        let warnings = items.items.iter().map(|desired| section::list_warnings(view, context, desired));
        Ok((unchanged.collect::<ConfigResult<Vec<bool>>>()?, warnings.collect::<ConfigResult<Vec<_>>>()?.concat()))
    };
    let (unchanged, warnings) = store
        .view(&context.request, Freshness::Linearizable, |view| transaction_step::split_abort(check_items(view)))
        .await?
        .value?;
    let mut steps = Vec::new();
    for (desired, _) in items.items.iter().zip(unchanged).filter(|(_, unchanged)| !unchanged) {
        let prepared = section::prepare(context, desired).await;
        let request = context.renewed_request();
        let simulated = store.transact(&request, |tx| {
            transaction_step::split_abort(simulate_step(tx, context, desired, prepared.as_ref()))
                .map(TxDecision::NoWrite)
        });
        steps.extend(simulated.await?.value?);
    }
    attribute_authors(context, &mut steps, items.export_position).await?;
    Ok(ConfigPlan { steps: steps.into_iter().map(|simulated| simulated.step).collect(), warnings })
}
