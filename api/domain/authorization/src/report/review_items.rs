//! The report on an access review's items.

use raft_store_core::View;
use woad_identity::users::access_review::ReviewItems;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::{Caller, RealmId, UserId};

use super::parameters::ReportParameters;
use super::table::{ReportColumns, ReportStep, scan_records};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::time::format_timestamp;
use crate::{find, review};

/// Starts the report of an access review's items and their decisions.
pub(super) fn start(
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
