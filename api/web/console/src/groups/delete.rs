//! `POST /groups/{id}/delete`: deletes a group and everything that depends on it, after confirmation.

use std::collections::BTreeSet;

use askama::filters::Safe;
use axum::response::Response;
use raft_store_core::{PermissionDenial, TxDecision};
use woad_enrolment::invitation::link::{self, LinkStatus};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::references::ReferenceTarget;
use woad_identity::tokens::scope_policy::UserSelector;
use woad_identity::users::group::delete_with_members;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::html::plain;
use woad_ui::i18n::Lang;
use woad_ui::menu::MenuSection;

use super::member_list::MAX_SMALL_GROUP;
use super::{GroupContext, href};
use crate::path::IdPath;
use crate::references::{DeletionNotice, join_first};

/// The maximum number of subgroups deleted together with a group.
const MAX_SUBGROUPS: usize = 100;

/// Everything that is deleted together with a group.
#[derive(Debug, PartialEq, Eq)]
struct DeletionImpact {
    members: usize,
    /// All subgroups, each after its ancestors.
    subgroups: Vec<GroupId>,
    /// The number of scope policies for members of these groups.
    policies: usize,
    /// The number of roles that members hold through these groups.
    roles: usize,
}

impl DeletionImpact {
    async fn load(request: &AuthenticatedRequest, context: &GroupContext) -> Result<Self, PageError> {
        let impact = request.read_listings(Permission::ManageGroup(context.id), |reader, lists| {
            let subgroups: Vec<GroupId> =
                lists.descendant_groups(&context.id.0, 0..MAX_SUBGROUPS + 1).ids.into_iter().map(GroupId).collect();
            let subtree: BTreeSet<GroupId> = subgroups.iter().copied().chain([context.id]).collect();
            let mut policies = 0;
            let mut roles = 0;
            for policy in reader.policies()? {
                let applies =
                    matches!(policy.row.to_fields()?.selector, UserSelector::Group(group) if subtree.contains(&group));
                policies += usize::from(applies);
            }
            for group in &subtree {
                roles += reader.group_roles(*group)?.len();
            }
            Ok(Self {
                members: reader.members(context.id, None, MAX_SMALL_GROUP + 1)?.len(),
                subgroups,
                policies,
                roles,
            })
        });
        impact.await
    }

    /// Returns a sentence for each kind of affected object.
    fn paragraphs(&self, lang: Lang) -> Vec<Safe<String>> {
        let members = if self.members > MAX_SMALL_GROUP {
            lang.format_count("group-page-delete-many", MAX_SMALL_GROUP)
        } else {
            lang.format_count("group-page-delete-members", self.members)
        };
        let counts = [
            ("group-page-delete-below", self.subgroups.len()),
            ("group-page-delete-policies", self.policies),
            ("group-page-delete-roles", self.roles),
        ];
        let count_messages =
            counts.into_iter().filter(|(_, count)| *count > 0).map(|(key, count)| lang.format_count(key, count));
        [members].into_iter().chain(count_messages).map(|message| plain(&message)).collect()
    }

    /// Returns the value that the user confirms, which identifies these counts.
    fn confirmation_token(&self) -> String {
        format!("{} {} {} {}", self.members, self.subgroups.len(), self.policies, self.roles)
    }
}

/// Returns a sentence about the invitation links that stop working without these groups, if there are any.
async fn describe_invitation_links(
    request: &AuthenticatedRequest,
    groups: &[ReferenceTarget],
) -> Result<Option<String>, PageError> {
    let affected = request.read(|view| {
        let mut names = Vec::new();
        for found in link::list(view, request.realm(), &request.caller)? {
            let mut joined = found.link.row.to_invitation().groups()?.into_iter().map(ReferenceTarget::Group);
            if found.status == LinkStatus::Active && joined.any(|group| groups.contains(&group)) {
                names.push(found.link.row.name);
            }
        }
        Ok(names)
    });
    let names = affected.await?;
    Ok((!names.is_empty()).then(|| request.lang().with("group-page-delete-links", "list", join_first(names))))
}

/// `POST /groups/{id}/delete`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let context = GroupContext::load(&request, &path, Permission::ManageGroup).await?;
    let lang = request.lang();
    let impact = DeletionImpact::load(&request, &context).await?;
    if impact.subgroups.len() > MAX_SUBGROUPS {
        return request
            .redirect_with_outcome(
                &context.href(),
                FlashMessage::failure(lang.format_count("group-page-delete-first", MAX_SUBGROUPS)),
            )
            .await;
    }
    let targets: Vec<ReferenceTarget> =
        impact.subgroups.iter().copied().chain([context.id]).map(ReferenceTarget::Group).collect();
    let notice = DeletionNotice::read(&request, Permission::ManageGroup(context.id), &targets).await?;
    if let Some(error) = notice.error {
        return request.redirect_with_outcome(&context.href(), FlashMessage::failure(error)).await;
    }
    let confirmation = impact.confirmation_token();
    if request.is_redisplay() || !request.has_confirmed(&confirmation) {
        let links = describe_invitation_links(&request, &targets).await?;
        let mut text = impact.paragraphs(lang);
        text.extend(notice.cascade.as_deref().map(plain));
        text.insert(0, plain(&lang.text("group-page-delete-effect")));
        text.extend(links.as_deref().map(plain));
        let prompt = ConfirmationPrompt {
            title: lang.with("group-page-delete-title", "group", context.full_name.as_str()),
            text,
            submit: lang.with("group-page-delete", "group", context.row.name.as_str()),
            is_destructive: true,
            action: format!("{}/delete", context.href()),
            confirmation_value: confirmation,
            back_url: context.href(),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(context.menu_section, prompt).await;
    }
    // Deepest first: a group that has subgroups cannot be deleted.
    for group in impact.subgroups.into_iter().rev().chain([context.id]) {
        let deleted = request.transact(|tx| match delete_with_members(tx, request.realm(), group, &request.caller) {
            Err(abort) if abort.denial() == Some(PermissionDenial::Outranked) => Ok(TxDecision::NoWrite(false)),
            decided => Ok(decided?.map(|result| result.is_ok())),
        });
        if !deleted.await? {
            return request
                .redirect_with_outcome(&context.href(), FlashMessage::failure(lang.text("group-page-not-deleted")))
                .await;
        }
    }
    let outcome = FlashMessage::success(lang.with("group-page-deleted", "group", context.full_name.as_str()));
    let parent = context.row.parent();
    let parent = request.read(|view| {
        let can_read =
            parent.map_or(Ok(false), |parent| request.has_permission(view, Permission::ReadGroup(parent)))?;
        Ok(parent.filter(|_| can_read))
    });
    let next = match parent.await? {
        Some(parent) => href(parent),
        // A caller who managed only this group may no longer see the tree.
        _ if context.menu_section == MenuSection::OwnGroups => MenuSection::OwnGroups.href().to_owned(),
        _ => MenuSection::Groups.href().to_owned(),
    };
    request.redirect_with_outcome(&next, outcome).await
}
