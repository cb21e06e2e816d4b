//! Requests to join a group. They work the same for all users: administrators also have to ask the group's managers.

use axum::response::Response;
use raft_store_core::{Abort, TxDecision, View};
use url::form_urlencoded::Serializer;
use woad_enrolment::group_request::{self, AskError};
use woad_http::page::PageFault;
use woad_identity::access::{self, Right};
use woad_identity::text::{fold, trimmed};
use woad_identity::{RequestId, realm};
use woad_ui::visitor::Visitor;

use crate::error::PageError;
use crate::faults::Faults;
use crate::page;

pub(super) const GROUP: &str = "group";
pub(super) const NOTES: &str = "notes";
/// The maximum number of groups suggested for a mistyped name. The next two constants limit the scan for them.
const ALIKE: usize = 10;
const LOOKED_AT: usize = 5_000;
const PIECE: usize = 500;

/// Suggests groups whose own names contain the last segment of the entered name.
pub(super) fn alike(visitor: &Visitor, view: &View<'_>, typed: &str) -> Result<Vec<(String, String)>, Abort> {
    let wanted = fold::group_name(typed.rsplit('/').find(|part| !part.is_empty()).unwrap_or_default());
    let seen = visitor.see(view, Right::ReadGroups)?;
    let (mut found, mut after, mut looked_at) = (Vec::new(), None, 0);
    while !wanted.is_empty() && found.len() < ALIKE && looked_at < LOOKED_AT {
        let some = seen.groups(after, PIECE)?;
        let Some(last) = some.last() else { break };
        after = Some(last.key.1);
        looked_at += some.len();
        for group in some.iter().filter(|group| fold::group_name(&group.row.name).contains(&wanted)) {
            found.extend(seen.full_name(group.key.1)?);
        }
    }
    // Do not suggest the entered name itself: that group exists, so the error is a different one.
    let typed = fold::group_name(typed.trim().trim_matches('/'));
    found.retain(|name: &String| fold::group_name(name) != typed);
    found.sort();
    found.truncate(ALIKE);
    let linked = |name: String| {
        let query = Serializer::new(String::new()).append_pair(GROUP, &name).finish();
        (format!("/account/groups?{query}"), name)
    };
    Ok(found.into_iter().map(linked).collect())
}

/// Returns the form field that an error belongs to, and its message key.
const fn fault(error: AskError) -> (&'static str, &'static str) {
    match error {
        AskError::NoSuchGroup => (GROUP, "groups-unknown"),
        AskError::Member => (GROUP, "groups-member"),
        AskError::Asked => (GROUP, "groups-asked"),
        AskError::TooMany => (GROUP, "groups-too-many"),
        AskError::TooEarly => (GROUP, "groups-too-early"),
        AskError::NoNotes => (NOTES, "register-needed"),
        AskError::Notes(_) => (NOTES, "register-wrong"),
    }
}

/// Submits the join request in the form, or returns the form's errors.
pub(super) async fn ask(visitor: &Visitor) -> Result<Result<(), Faults>, PageError> {
    let (lang, form, caller) = (visitor.lang(), visitor.form(), &visitor.caller);
    let name = trimmed(form.get(GROUP).unwrap_or_default()).trim_matches('/');
    if name.is_empty() {
        return Ok(Err(Faults::one(GROUP, lang.text("register-needed"))));
    }
    let (notes, id) = (form.get(NOTES).unwrap_or_default(), RequestId::from_random(visitor.visit.random()?));
    let done = visitor.transact(|tx| {
        let refused = |error| Ok(TxDecision::NoWrite(Err(error)));
        let Some(realm) = realm::get(tx, visitor.realm())? else { return refused(AskError::NoSuchGroup) };
        let group = access::see(tx, &realm.key, caller, Right::ReadGroups)?.group_by_full_name(name)?;
        let Some(group) = group else { return refused(AskError::NoSuchGroup) };
        Ok(group_request::ask(tx, &realm, group.key.1, notes, id, caller)?.map(|done| done.map(drop)))
    });
    Ok(done.await?.map_err(|error| {
        let (field, key) = fault(error);
        Faults::one(field, lang.text(key))
    }))
}

/// Withdraws a request. The response is the same if it no longer exists.
pub(super) async fn withdraw(visitor: &Visitor, id: &str) -> Result<Response, PageError> {
    let id = RequestId::parse(id).map_err(|_| visitor.visit.fail(PageFault::BadRequest))?;
    let (realm, caller) = (visitor.realm(), &visitor.caller);
    let _already_gone = visitor.transact(|tx| group_request::withdraw(tx, realm, id, caller)).await?;
    Ok(page::see_other("/account/groups?done=withdrawn"))
}
