//! Leaving a group.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::response::Response;
use raft_store_core::TxDecision;
use woad_authorization::policy::MembershipPolicies;
use woad_enrolment::group_request::{self, LeaveGroupError};
use woad_http::Unavailable;
use woad_http::page::PageFault;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use crate::error::PageError;
use crate::html::plain;
use crate::page;

/// Lets one request at a time parse policies, which can take seconds and which any user can trigger.
#[derive(Default)]
struct ParserLock(Arc<tokio::sync::Mutex<()>>);

async fn groups_free_of_cedar_denials(visitor: &Visitor) -> Result<BTreeSet<GroupId>, PageError> {
    let lock = Arc::clone(&visitor.visit.services.memory::<ParserLock>().0).lock_owned().await;
    let policies = visitor.read(|view| MembershipPolicies::read(view, visitor.realm(), visitor.id())).await?;
    let parsed = tokio::task::spawn_blocking(move || {
        let _lock = lock;
        policies.groups_free_of_denials()
    });
    parsed.await.map_err(|_| visitor.visit.unavailable(Unavailable::NOT_NOW))
}

/// Removes the user from a group after a confirmation, because rejoining needs someone's approval.
pub(super) async fn leave(visitor: &Visitor, id: &str) -> Result<Response, PageError> {
    let id = GroupId::parse(id).map_err(|_| visitor.visit.fail(PageFault::BadRequest))?;
    let (lang, person) = (visitor.lang(), visitor.id());
    let groups = visitor.read(|view| visitor.see(view, Right::ActFor(person))?.groups_of(person)).await?;
    // A user who has already left, perhaps in another window, is sent to the current list.
    let Some(group) = groups.iter().find(|group| group.id == id) else { return Ok(page::see_other("/account/groups")) };
    let name = group.full_name.as_str();
    let below =
        groups.iter().filter(|other| other.full_name.strip_prefix(name).is_some_and(|rest| rest.starts_with('/')));
    let below = below.count();
    let is_confirmed = visitor.is_sure(&format!("{id} {below}"));
    let free = groups_free_of_cedar_denials(visitor).await?;
    let left = visitor.transact(|tx| {
        let decision = group_request::leave(tx, visitor.realm(), id, &free, &visitor.caller)?;
        // Before the confirmation this is a dry run, so that the user is not asked to confirm something they cannot do.
        Ok(if is_confirmed { decision } else { TxDecision::NoWrite(decision.into_inner()) })
    });
    if let Err(error) = left.await? {
        let message = match error {
            LeaveGroupError::Mandatory(group) => lang.with("groups-leave-mandatory", "group", group),
            LeaveGroupError::FromSource => lang.with("groups-leave-from-source", "group", name),
        };
        return visitor.tell("/account/groups", Outcome::bad(message)).await;
    }
    if !is_confirmed {
        let more = (below > 0).then(|| lang.with("groups-leave-below", "count", below));
        let question = Question {
            title: lang.with("groups-leave-title", "group", name),
            words: [Some(lang.text("groups-leave-words")), more].iter().flatten().map(|words| plain(words)).collect(),
            submit: lang.text("groups-leave-submit"),
            action: "/account/groups".to_owned(),
            fields: vec![("leave".to_owned(), id.to_string())],
            sure: format!("{id} {below}"),
            back: "/account/groups".to_owned(),
            ..Question::default()
        };
        return visitor.ask(Place::OwnGroups, question).await;
    }
    visitor.tell("/account/groups", Outcome::good(lang.with("groups-left", "group", name))).await
}
