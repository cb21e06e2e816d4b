//! Leaving a group.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::response::Response;
use raft_store_core::TxDecision;
use tokio::sync::Mutex;
use woad_authorization::policy::MembershipPolicies;
use woad_enrolment::group_request::{self, LeaveGroupError};
use woad_http::UnavailableError;
use woad_http::page::PageErrorKind;
use woad_identity::access::Permission;
use woad_identity::{GroupId, RealmId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use crate::error::PageError;
use crate::html::plain;
use crate::page;

/// Lets one request of each realm at a time parse policies, which can take seconds and which any user can trigger.
#[derive(Default)]
struct ParserLocks(Mutex<BTreeMap<RealmId, Arc<Mutex<()>>>>);

async fn groups_free_of_cedar_denials(request: &AuthenticatedRequest) -> Result<BTreeSet<GroupId>, PageError> {
    let locks = request.page.services.extension::<ParserLocks>();
    let realm_lock = Arc::clone(locks.0.lock().await.entry(request.realm().clone()).or_default());
    let lock = realm_lock.lock_owned().await;
    let policies = request.read(|view| MembershipPolicies::load(view, request.realm(), request.user_id())).await?;
    let parsed = tokio::task::spawn_blocking(move || {
        let _lock = lock;
        policies.groups_free_of_denials()
    });
    parsed.await.map_err(|_| request.page.unavailable(UnavailableError::TEMPORARY))
}

/// Removes the user from a group after a confirmation, because rejoining needs someone's approval.
pub(super) async fn leave(request: &AuthenticatedRequest, id: &str) -> Result<Response, PageError> {
    let id = GroupId::parse(id).map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
    let lang = request.lang();
    let user_id = request.user_id();
    let groups = request
        .read(|view| request.authorize_read(view, Permission::ManageSessions(user_id))?.user_groups(user_id))
        .await?;
    // A user who has already left, perhaps in another window, is sent to the current list.
    let Some(group) = groups.iter().find(|group| group.id == id) else { return Ok(page::see_other("/account/groups")) };
    let name = group.full_name.as_str();
    let subgroups =
        groups.iter().filter(|other| other.full_name.strip_prefix(name).is_some_and(|rest| rest.starts_with('/')));
    let subgroups = subgroups.count();
    let is_confirmed = request.has_confirmed(&format!("{id} {subgroups}"));
    let free = groups_free_of_cedar_denials(request).await?;
    let result = request.transact(|tx| {
        let decision = group_request::leave(tx, request.realm(), id, &free, &request.caller)?;
        // Before the confirmation this is a dry run, so that the user is not asked to confirm something they cannot do.
        Ok(if is_confirmed { decision } else { TxDecision::NoWrite(decision.into_inner()) })
    });
    if let Err(error) = result.await? {
        let message = match error {
            LeaveGroupError::Mandatory(group) => lang.with("groups-leave-mandatory", "group", group),
            LeaveGroupError::ManagedBySource => lang.with("groups-leave-from-source", "group", name),
        };
        return request.redirect_with_outcome("/account/groups", FlashMessage::failure(message)).await;
    }
    if !is_confirmed {
        let subgroup_warning = (subgroups > 0).then(|| lang.with("groups-leave-below", "count", subgroups));
        let prompt = ConfirmationPrompt {
            title: lang.with("groups-leave-title", "group", name),
            text: [Some(lang.text("groups-leave-text")), subgroup_warning]
                .iter()
                .flatten()
                .map(|text| plain(text))
                .collect(),
            submit: lang.text("groups-leave-submit"),
            is_destructive: true,
            action: "/account/groups".to_owned(),
            fields: vec![("leave".to_owned(), id.to_string())],
            confirmation_value: format!("{id} {subgroups}"),
            back_url: "/account/groups".to_owned(),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::OwnGroups, prompt).await;
    }
    request
        .redirect_with_outcome("/account/groups", FlashMessage::success(lang.with("groups-left", "group", name)))
        .await
}
