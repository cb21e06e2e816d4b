//! The report on users who depend on an organisation's identity source to sign in.

use std::collections::BTreeSet;

use raft_store_core::View;
use woad_identity::access::{self, Permission};
use woad_identity::users::{identity_source, organisation};
use woad_identity::{Caller, RealmId, SourceId, unchecked};

use super::parameters::ReportParameters;
use super::table::{ReportColumns, ReportStep, scan_listed_users, user_cells};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// Starts the report of the users who can sign in only through an organisation's identity source.
pub(super) fn start(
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
