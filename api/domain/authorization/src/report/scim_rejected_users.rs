//! The report on the users, groups and events that a subscription's endpoint has rejected.

use raft_store_core::{Read as _, Table as _, View};
use serde_json::Value;
use woad_identity::events::delivery_log::RejectedEvents;
use woad_identity::events::subscription::{ProvisionedGroups, ProvisionedUsers, Subscriptions, provisioning_key};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::{RealmId, RecordKey as _};

use super::parameters::ReportParameters;
use super::table::{ReportColumns, ReportRow, ReportStep, scan_records};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// Returns a row about a group or an event. It has no user, and names the item before the response.
fn item_row(item: &str, response: &str) -> ReportRow {
    vec![Value::Null, Value::Null, format!("{item}: {response}").into()]
}

fn scan_events(prefix: (RealmId, String)) -> ReportStep {
    scan_records::<RejectedEvents>(prefix, |_, _, rejected| {
        Ok(vec![item_row(&format!("event {} ({})", rejected.row.position, rejected.row.event), &rejected.row.response)])
    })
}

/// Lists the rejected groups on the first page, and then the rejected users and memberships.
fn scan_users_and_groups(view: &View<'_>, prefix: (RealmId, String)) -> AuthorizationResult<ReportStep> {
    let groups = if view.level() < ProvisionedGroups::SINCE {
        Vec::new()
    } else {
        view.scan::<ProvisionedGroups>(&prefix, None, usize::MAX)?
    };
    let rejected = groups.iter().filter(|group| !group.row.rejection.is_empty());
    let mut group_rows =
        rejected.map(|group| item_row(&format!("group {}", group.row.name), &group.row.rejection)).collect();
    let mut users = scan_records::<ProvisionedUsers>(prefix, move |view, realm, sent| {
        let memberships = groups.iter().filter_map(|group| {
            let membership = sent.row.groups.get(&group.row.remote_id)?;
            (!membership.rejection.is_empty())
                .then(|| format!("membership in {}: {}", group.row.name, membership.rejection))
        });
        let own = Some(sent.row.rejection.clone()).filter(|response| !response.is_empty());
        let to_row = |response: String| {
            let name = find::holder_name(view, &realm.key, RoleHolder::User(sent.user_id()))?;
            Ok(vec![sent.user_id().to_string().into(), name.into(), response.into()])
        };
        own.into_iter().chain(memberships).map(to_row).collect()
    });
    Ok(Box::new(move |view, realm, table| {
        if table.next.is_none() {
            table.rows.append(&mut group_rows);
        }
        users(view, realm, table)
    }))
}

/// Starts the report.
pub(super) fn start(
    view: &View<'_>,
    realm: &RealmId,
    parameters: &ReportParameters,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let id = parameters.required("receiver")?;
    let subscription = view
        .get::<Subscriptions>(&(realm.clone(), id.to_owned()))?
        .ok_or_else(|| AuthorizationError::SubscriptionNotFound(find::truncate_for_error(id)))?;
    let prefix = (realm.clone(), provisioning_key(&subscription));
    let has_events = subscription.row.kind != "scim" && view.level() >= RejectedEvents::SINCE;
    let step = if has_events { scan_events(prefix) } else { scan_users_and_groups(view, prefix)? };
    Ok((&["user_id", "user_name", "answer"], step))
}
