//! The report on users that a SCIM target has rejected.

use raft_store_core::{Read as _, View};
use woad_identity::events::subscription::{ProvisionedUsers, Subscriptions, provisioning_key};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::{RealmId, RecordKey as _};

use super::parameters::ReportParameters;
use super::table::{ReportColumns, ReportStep, scan_records};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// Starts the report of the users that a SCIM target has rejected.
pub(super) fn start(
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
