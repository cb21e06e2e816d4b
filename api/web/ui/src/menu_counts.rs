//! The numbers beside the entries of the administration's navigation.

use raft_store_core::{AbortError, View};
use woad_enrolment::PendingCounts;
use woad_identity::access::{self, Caller, Permission};
use woad_identity::transaction_step::OperationError;
use woad_identity::users::identity_source;

use crate::menu::{Menu, MenuCount, MenuSection};
use crate::page_request::PageRequest;

/// Adds the numbers to the entries that the navigation has, and so to those whose pages the user may open.
pub(crate) fn add_counts(
    menu: &mut Menu,
    view: &View<'_>,
    request: &PageRequest,
    caller: &Caller,
) -> Result<(), AbortError> {
    let mut add = |section, alert, count: &dyn Fn() -> Result<usize, AbortError>| -> Result<(), AbortError> {
        if let Some(entry) = menu.entry_mut(section) {
            let count = count()?;
            entry.count = (count != 0).then(|| MenuCount { number: request.lang.format_number(count), alert });
        }
        Ok(())
    };
    let totals = request.services.listings.totals(&request.call.realm.key).unwrap_or_default();
    add(MenuSection::Requests, Some(("info", "menu-pending")), &|| {
        let counts = PendingCounts::count(view, &request.call.realm, caller)?;
        Ok(counts.registrations + counts.group_requests + counts.claims + counts.deletions + counts.certificates)
    })?;
    add(MenuSection::Webhooks, Some(("bad", "menu-failing")), &|| count_failing_subscriptions(view, request, caller))?;
    // Group managers may search for users, but not read all of them.
    add(MenuSection::Users, None, &|| {
        let granted = access::check_permissions(view, &request.call.realm.key, caller, &[Permission::ReadUsers])?;
        Ok(if granted == [true] { totals.users } else { 0 })
    })?;
    add(MenuSection::Groups, None, &|| Ok(totals.groups))?;
    add(MenuSection::Applications, None, &|| Ok(totals.clients))?;
    add(MenuSection::IdentitySources, None, &|| Ok(identity_source::list(view, &request.call.realm.key)?.len()))
}

fn count_failing_subscriptions(view: &View<'_>, request: &PageRequest, caller: &Caller) -> Result<usize, AbortError> {
    match woad_events::list(view, &request.call.realm.key, caller) {
        Ok(subscriptions) => Ok(subscriptions.iter().filter(|subscription| subscription.state == "failing").count()),
        // Subscriptions are unavailable until an upgrade is finalised.
        Err(OperationError::Rejected(_)) => Ok(0),
        Err(OperationError::Abort(abort)) => Err(abort),
    }
}
