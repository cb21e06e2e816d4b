//! Deletes a scope policy after a confirmation that states how many users are affected, and how.

use askama::filters::Safe;
use axum::response::Response;
use fluent_bundle::FluentArgs;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::RecordKey as _;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::RealmLists;
use woad_identity::tokens::scope_policy::{
    self, DeletePolicyError, PolicyFields, PolicyId, PolicyRule, ScopePolicies, UserSelector,
};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_fields::{ACTION_FIELD, CONFIRMATION_FIELD};
use woad_ui::html::escape_text;
use woad_ui::i18n::Lang;
use woad_ui::menu::MenuSection;

use super::detail::with_undo_fields;
use super::html::strip_html;
use super::policy_text;
use super::scope_policies::href;
use super::scope_policy_edit::{self, redirect_not_found};

/// The maximum number of group members counted. Beyond it, the confirmation page says "more than".
const MAX_COUNTED_MEMBERS: usize = 1_000;

/// Returns the form fields that delete a policy without confirmation, provided that it is unchanged.
pub(super) fn to_form_fields(stored: &StoredRecord<ScopePolicies>) -> Vec<(&'static str, String)> {
    vec![(ACTION_FIELD, "delete".to_owned()), (CONFIRMATION_FIELD, stored.revision.0.to_string())]
}

/// Returns the number of users that a policy affects, and that number formatted for display.
fn count_affected_users(
    lang: Lang,
    reader: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
    selector: UserSelector,
) -> Result<(usize, String), AbortError> {
    let count = match selector {
        UserSelector::AllUsers => lists.users.len(),
        UserSelector::Account(_) => 1,
        UserSelector::Group(group) => reader.members(group, None, MAX_COUNTED_MEMBERS + 1)?.len(),
    };
    Ok(if count > MAX_COUNTED_MEMBERS && selector != UserSelector::AllUsers {
        (count, lang.with("policy-more-than", "number", lang.format_number(MAX_COUNTED_MEMBERS)))
    } else {
        (count, lang.format_number(count))
    })
}

/// Describes the effect of deleting the policy.
fn describe_effect(
    lang: Lang,
    reader: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
    id: PolicyId,
    fields: &PolicyFields,
) -> Result<String, AbortError> {
    let is_other_permit = |other: &StoredRecord<ScopePolicies>| -> Result<bool, AbortError> {
        Ok(other.id() != id && other.row.to_fields()?.rule == PolicyRule::Permit)
    };
    let others: Vec<bool> = reader.policies()?.iter().map(is_other_permit).collect::<Result<_, _>>()?;
    if fields.rule == PolicyRule::Permit && !others.contains(&true) {
        return Ok(lang.text("policy-last"));
    }
    let (count, number) = count_affected_users(lang, reader, lists, fields.selector)?;
    let mut args = FluentArgs::new();
    args.set("count", count);
    args.set("number", number);
    let key = if fields.rule == PolicyRule::Permit { "policy-loses" } else { "policy-gains" };
    Ok(lang.format(key, &args))
}

/// Deletes a policy after confirmation. If the policy has changed since it was confirmed, asks again.
pub(super) async fn delete(request: &AuthenticatedRequest, id: PolicyId) -> Result<Response, PageError> {
    let lang = request.lang();
    loop {
        let page_data = request.read_listings(Permission::Administer, |reader, lists| {
            let Some(stored) = reader.policy(id)? else { return Ok(None) };
            let fields = stored.row.to_fields()?;
            let effect = describe_effect(lang, reader, lists, id, &fields)?;
            Ok(Some((policy_text::describe_policy(lang, reader, &fields)?, effect, stored.revision, fields)))
        });
        let Some((sentence, effect, revision, fields)) = page_data.await? else {
            return redirect_not_found(request).await;
        };
        let confirmation = revision.0.to_string();
        if !request.has_confirmed(&confirmation) {
            let prompt = ConfirmationPrompt {
                title: lang.text("policy-delete-title"),
                text: vec![Safe(sentence), Safe(escape_text(&effect))],
                submit: lang.text("policy-delete"),
                action: href(id),
                fields: vec![(ACTION_FIELD.to_owned(), "delete".to_owned())],
                confirmation_value: confirmation,
                back_url: href(id),
                is_destructive: true,
                ..ConfirmationPrompt::default()
            };
            return request.render_confirmation(MenuSection::Access, prompt).await;
        }
        let deleted =
            request.transact(|tx| scope_policy::delete(tx, request.realm(), id, Some(revision), &request.caller));
        match deleted.await? {
            Ok(()) => {
                let outcome = FlashMessage::success(lang.with("policy-done-deleted", "rule", strip_html(&sentence)));
                return request
                    .redirect_with_outcome(
                        "/access",
                        with_undo_fields(outcome, "/access/rules/new", &scope_policy_edit::to_form_fields(&fields)),
                    )
                    .await;
            }
            Err(DeletePolicyError::NotFound) => return redirect_not_found(request).await,
            Err(DeletePolicyError::RevisionMismatch) => {}
        }
    }
}
