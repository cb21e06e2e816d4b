//! Reports that list the entries of a role, an access review, a subscription or an organisation.

use std::collections::BTreeSet;

use raft_store_core::{Read as _, View};
use woad_identity::access::{self, Permission};
use woad_identity::events::subscription::{ProvisionedUsers, Subscriptions};
use woad_identity::users::access_review::ReviewItems;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::{CatalogueCache, RoleAssignments};
use woad_identity::users::{identity_source, organisation};
use woad_identity::{Caller, RealmId, RecordKey as _, SourceId, UserId, unchecked};

use super::parameters::ReportParameters;
use super::table::{ReportColumns, ReportStep, scan_listed_users, scan_records, user_cells};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::time::format_timestamp;
use crate::{find, review, role};
use woad_identity::events::subscription::provisioning_key;

/// Starts the report of role assignments, including those that start later.
pub(super) fn start_assignments(
    view: &View<'_>,
    realm: &RealmId,
    parameters: &ReportParameters,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let role_filter = parameters.get("role").map(role::parse_name).transpose()?;
    let client_filter =
        parameters.get("application").map(|id| find::client(view, realm, id)).transpose()?.map(|client| client.key.1);
    let step = scan_records::<RoleAssignments>(realm.clone(), move |view, realm, assignment| {
        let (_, holder, role) = assignment.key;
        let is_selected = role_filter.as_ref().is_none_or(|only| *only == role)
            && client_filter.as_ref().is_none_or(|id| id.as_str() == role.application());
        if !is_selected
            || CatalogueCache::new(view, &realm.key).find_live_role(&role, assignment.row.created_revision)?.is_none()
        {
            return Ok(Vec::new());
        }
        let build_row = |name: String| {
            let holder_cells =
                [role.to_string().into(), find::holder_kind(holder).into(), holder.to_string().into(), name.into()];
            holder_cells
                .into_iter()
                .chain([assignment.row.starts_ms, assignment.row.ends_ms].map(format_timestamp))
                .collect()
        };
        Ok(find::holder_name(view, &realm.key, holder)?.map(build_row).into_iter().collect())
    });
    Ok((&["role", "holder", "id", "name", "starts", "ends"], step))
}

/// Starts the report of an access review's items and their decisions.
pub(super) fn start_review(
    view: &View<'_>,
    realm: &RealmId,
    parameters: &ReportParameters,
    caller: &Caller,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let review_id = parameters
        .number("review")?
        .ok_or_else(|| AuthorizationError::invalid_field("review", "is required for this report"))?;
    let campaign = review::load_for_reader(view, realm, review_id, caller)?;
    let mut items = scan_records::<ReviewItems>(campaign.key, |view, realm, item| {
        let (_, _, holder, role) = item.key;
        let reviewer_name = find::id_from_bytes(&item.row.decided_by)
            .map(|id| find::holder_name(view, &realm.key, RoleHolder::User(UserId(id))))
            .transpose()?;
        let holder_cells = [
            role.into(),
            find::holder_kind(holder).into(),
            holder.to_string().into(),
            find::holder_name(view, &realm.key, holder)?.into(),
        ];
        Ok(vec![
            holder_cells
                .into_iter()
                .chain([
                    item.row.decision.into(),
                    reviewer_name.flatten().into(),
                    format_timestamp(item.row.decided_at_ms),
                ])
                .collect(),
        ])
    });
    let missing = (campaign.row.opened_ms == 0).then_some("the access review's list is not complete");
    let step: ReportStep = Box::new(move |view, realm, table| {
        table.missing = missing;
        items(view, realm, table)
    });
    Ok((&["role", "holder", "id", "name", "answer", "answered_by", "answered"], step))
}

/// Starts the report of the users that a SCIM target has rejected.
pub(super) fn start_rejected_users(
    view: &View<'_>,
    realm: &RealmId,
    parameters: &ReportParameters,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let id = parameters.required("receiver")?;
    let subscription = view
        .get::<Subscriptions>(&(realm.clone(), id.to_owned()))?
        .ok_or_else(|| AuthorizationError::SubscriptionNotFound(find::truncate_for_error(id)))?;
    let step =
        scan_records::<ProvisionedUsers>((realm.clone(), provisioning_key(&subscription)), |view, realm, sent| {
            if sent.row.rejection.is_empty() {
                return Ok(Vec::new());
            }
            let name = find::holder_name(view, &realm.key, RoleHolder::User(sent.user_id()))?;
            Ok(vec![vec![sent.user_id().to_string().into(), name.into(), sent.row.rejection.into()]])
        });
    Ok((&["user_id", "user_name", "answer"], step))
}

/// Starts the report of the users who can sign in only through an organisation's identity source.
pub(super) fn start_source_only_users(
    view: &View<'_>,
    realm: &RealmId,
    parameters: &ReportParameters,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let group = find::group(view, realm, parameters.required("group")?)?;
    let source = SourceId::parse(
        &organisation::get(view, realm, group)?.ok_or(AuthorizationError::NotAnOrganisation)?.row.source,
    )
    .ok();
    let step = scan_listed_users(
        move |view, realm, after, limit| {
            source.as_ref().map_or(Ok(Vec::new()), |id| unchecked::user::list_by_source(view, realm, id, after, limit))
        },
        |view, realm, user| {
            let id = user.key.1;
            let has_password = unchecked::user::has_password(view, &realm.key, id)?
                && identity_source::password_source(view, &user)?.is_none();
            let has_passkey = !access::authorize_read(view, &realm.key, &Caller::system(), Permission::ReadRealm)?
                .factors(id)?
                .passkeys
                .is_empty();
            let providers: BTreeSet<&str> = user.row.linked.iter().map(|account| account.issuer.as_str()).collect();
            let has_other_method =
                has_password || has_passkey || !user.row.certificates.is_empty() || providers.len() > 1;
            Ok((!has_other_method).then(|| user_cells(&user)).into_iter().collect())
        },
    );
    Ok((&["user_id", "user_name"], step))
}
