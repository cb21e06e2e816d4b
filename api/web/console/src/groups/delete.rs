//! `POST /groups/{id}/delete`: deletes a group and everything that depends on it, after confirmation.

use std::collections::BTreeSet;

use askama::filters::Safe;
use axum::response::Response;
use raft_store_core::{Denied, TxDecision};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::group::delete_with_members;
use woad_identity::policy::Selector;
use woad_identity::references::Target;
use woad_ui::error::PageError;
use woad_ui::html::plain;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::members::SMALL;
use super::{About, href};
use crate::referrers::DeletionNotice;

/// The maximum number of subgroups deleted together with a group.
const BELOW: usize = 100;

/// Everything that is deleted together with a group.
#[derive(Debug, PartialEq, Eq)]
struct Goes {
    members: usize,
    /// All subgroups, each after its ancestors.
    below: Vec<GroupId>,
    /// The number of scope policies for members of these groups.
    policies: usize,
    /// The number of roles that members hold through these groups.
    roles: usize,
}

impl Goes {
    async fn with(visitor: &Visitor, about: &About) -> Result<Self, PageError> {
        let goes = visitor.lists(Right::ManageGroup(about.id), |seen, lists| {
            let below: Vec<GroupId> =
                lists.groups_below(&about.id.0, 0..BELOW + 1).ids.into_iter().map(GroupId).collect();
            let all: BTreeSet<GroupId> = below.iter().copied().chain([about.id]).collect();
            let (mut policies, mut roles) = (0, 0);
            for policy in seen.policies()? {
                let is_theirs = matches!(policy.row.fields()?.selector, Selector::Group(group) if all.contains(&group));
                policies += usize::from(is_theirs);
            }
            for group in &all {
                roles += seen.roles_of_group(*group)?.len();
            }
            Ok(Self { members: seen.members(about.id, None, SMALL + 1)?.len(), below, policies, roles })
        });
        goes.await
    }

    /// Returns a sentence for each kind of affected object.
    fn words(&self, lang: Lang) -> Vec<Safe<String>> {
        let members = if self.members > SMALL {
            lang.counted("group-page-delete-many", SMALL)
        } else {
            lang.counted("group-page-delete-members", self.members)
        };
        let more = [
            ("group-page-delete-below", self.below.len()),
            ("group-page-delete-policies", self.policies),
            ("group-page-delete-roles", self.roles),
        ];
        let more = more.into_iter().filter(|(_, count)| *count > 0).map(|(key, count)| lang.counted(key, count));
        [members].into_iter().chain(more).map(|words| plain(&words)).collect()
    }

    /// Returns the value that the user confirms, which identifies these counts.
    fn sure(&self) -> String {
        format!("{} {} {} {}", self.members, self.below.len(), self.policies, self.roles)
    }
}

/// `POST /groups/{id}/delete`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let about = About::open(&visitor, Right::ManageGroup).await?;
    let (lang, goes) = (visitor.lang(), Goes::with(&visitor, &about).await?);
    if goes.below.len() > BELOW {
        return visitor.tell(&about.href(), Outcome::bad(lang.counted("group-page-delete-first", BELOW))).await;
    }
    let targets: Vec<Target> = goes.below.iter().copied().chain([about.id]).map(Target::Group).collect();
    let notice = DeletionNotice::read(&visitor, Right::ManageGroup(about.id), &targets).await?;
    if let Some(refusal) = notice.refusal {
        return visitor.tell(&about.href(), Outcome::bad(refusal)).await;
    }
    let sure = goes.sure();
    if visitor.only_shows() || !visitor.is_sure(&sure) {
        let question = Question {
            title: lang.with("group-page-delete-title", "group", about.full_name.as_str()),
            words: goes.words(lang).into_iter().chain(notice.cascade.as_deref().map(plain)).collect(),
            submit: lang.with("group-page-delete", "group", about.row.name.as_str()),
            action: format!("{}/delete", about.href()),
            sure,
            back: about.href(),
            ..Question::default()
        };
        return visitor.ask(about.here, question).await;
    }
    // Deepest first: a group that has subgroups cannot be deleted.
    for group in goes.below.into_iter().rev().chain([about.id]) {
        let deleted = visitor.transact(|tx| match delete_with_members(tx, visitor.realm(), group, &visitor.caller) {
            Err(abort) if abort.denial() == Some(Denied::Outranked) => Ok(TxDecision::NoWrite(false)),
            decided => Ok(decided?.map(|done| done.is_ok())),
        });
        if !deleted.await? {
            return visitor.tell(&about.href(), Outcome::bad(lang.text("group-page-not-deleted"))).await;
        }
    }
    let outcome = Outcome::good(lang.with("group-page-deleted", "group", about.full_name.as_str()));
    let above = about.row.parent();
    let above = visitor.read(|view| {
        let may_see = above.map_or(Ok(false), |above| visitor.has(view, Right::ReadGroup(above)))?;
        Ok(above.filter(|_| may_see))
    });
    let next = match above.await? {
        Some(above) => href(above),
        // A caller who managed only this group may no longer see the tree.
        _ if about.here == Place::OwnGroups => Place::OwnGroups.href().to_owned(),
        _ => Place::Groups.href().to_owned(),
    };
    visitor.tell(&next, outcome).await
}
