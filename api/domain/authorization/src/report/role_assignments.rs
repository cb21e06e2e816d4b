//! The report on the assignments of application roles.

use raft_store_core::{Key as _, View, backfill};
use woad_identity::RealmId;
use woad_identity::users::app_role::{AssignmentKey, AssignmentsByRole, CatalogueCache, RoleAssignments};

use super::parameters::ReportParameters;
use super::table::{ReportColumns, ReportStep, scan_listed_records};
use crate::error::AuthorizationResult;
use crate::time::format_timestamp;
use crate::{find, role};

/// Starts the report of role assignments, including those that start later.
pub(super) fn start(
    view: &View<'_>,
    realm: &RealmId,
    parameters: &ReportParameters,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let role_filter = parameters.get("role").map(role::parse_name).transpose()?;
    let client_filter =
        parameters.get("application").map(|id| find::client(view, realm, id)).transpose()?.map(|client| client.key.1);
    let is_indexed = backfill::is_readable::<AssignmentsByRole>(view)?;
    let role_prefix = role_filter.clone().map(|role| (realm.clone(), role));
    let client_prefix = client_filter.as_ref().map(|id| (realm.clone(), id.to_string()));
    let realm_prefix = realm.clone();
    let list = move |view: &View<'_>, after: Option<&AssignmentKey>, limit: usize| {
        let index_key = after.map(|(realm, _, role)| (realm.clone(), role.clone()));
        let cursor = index_key.as_ref().zip(after);
        match (&role_prefix, &client_prefix) {
            (Some(role), _) if is_indexed => view.page_index::<AssignmentsByRole>(role, cursor, limit),
            (_, Some(client)) if is_indexed => view.page_index::<AssignmentsByRole>(client, cursor, limit),
            _ => view.scan::<RoleAssignments>(&realm_prefix, after, limit),
        }
    };
    let step = scan_listed_records::<RoleAssignments>(realm.to_bytes(), list, move |view, realm, assignment| {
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
                .chain([assignment.row.starts_ms, assignment.row.expires_ms].map(format_timestamp))
                .collect()
        };
        Ok(find::holder_name(view, &realm.key, holder)?.map(build_row).into_iter().collect())
    });
    Ok((&["role", "holder", "id", "name", "starts", "ends"], step))
}
