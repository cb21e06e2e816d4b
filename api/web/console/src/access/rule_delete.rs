//! Deletes a scope policy after a confirmation that states how many users are affected, and how.

use askama::filters::Safe;
use axum::response::Response;
use fluent_bundle::FluentArgs;
use raft_store_core::{Abort, Stored, View};
use woad_identity::access::{Right, Seen};
use woad_identity::listing::OfRealm;
use woad_identity::policy::{self, DeletePolicyError, PolicyFields, PolicyId, Rule, ScopePolicies, Selector};
use woad_ui::error::PageError;
use woad_ui::html::escaped;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::policies::href;
use super::rule::{self, gone};
use super::sentence;
use super::sheet::undone_by;
use super::words::plain;

/// The maximum number of group members counted. Beyond it, the confirmation page says "more than".
const COUNTED: usize = 1_000;

/// Returns the form fields that delete a policy without confirmation, provided that it is unchanged.
pub(super) fn as_form(stored: &Stored<ScopePolicies>) -> Vec<(&'static str, String)> {
    vec![("act", "delete".to_owned()), ("sure", stored.revision.0.to_string())]
}

/// Returns the number of users that a policy affects, and that number formatted for display.
fn people(lang: Lang, seen: Seen<'_, View<'_>>, lists: &OfRealm, selector: Selector) -> Result<(usize, String), Abort> {
    let count = match selector {
        Selector::Everybody => lists.users.len(),
        Selector::Account(_) => 1,
        Selector::Group(group) => seen.members(group, None, COUNTED + 1)?.len(),
    };
    Ok(if count > COUNTED && selector != Selector::Everybody {
        (count, lang.with("rules-of-access-more-than", "number", lang.number(COUNTED)))
    } else {
        (count, lang.number(count))
    })
}

/// Describes the effect of deleting the policy.
fn effect(
    lang: Lang,
    seen: Seen<'_, View<'_>>,
    lists: &OfRealm,
    (id, fields): (PolicyId, &PolicyFields),
) -> Result<String, Abort> {
    let permits = |other: &Stored<ScopePolicies>| -> Result<bool, Abort> {
        Ok(other.key.1 != id && other.row.fields()?.rule == Rule::Permit)
    };
    let others: Vec<bool> = seen.policies()?.iter().map(permits).collect::<Result<_, _>>()?;
    if fields.rule == Rule::Permit && !others.contains(&true) {
        return Ok(lang.text("rules-of-access-last"));
    }
    let (count, number) = people(lang, seen, lists, fields.selector)?;
    let mut args = FluentArgs::new();
    args.set("count", count);
    args.set("number", number);
    let key = if fields.rule == Rule::Permit { "rules-of-access-loses" } else { "rules-of-access-gains" };
    Ok(lang.format(key, &args))
}

/// Deletes a policy after confirmation. If the policy has changed since it was confirmed, asks again.
pub(super) async fn delete(visitor: &Visitor, id: PolicyId) -> Result<Response, PageError> {
    let lang = visitor.lang();
    loop {
        let found = visitor.lists(Right::Administer, |seen, lists| {
            let Some(stored) = seen.policy(id)? else { return Ok(None) };
            let fields = stored.row.fields()?;
            let effect = effect(lang, seen, lists, (id, &fields))?;
            Ok(Some((sentence::of(lang, seen, &fields)?, effect, stored.revision, fields)))
        });
        let Some((says, effect, revision, fields)) = found.await? else { return gone(visitor).await };
        let sure = revision.0.to_string();
        if !visitor.is_sure(&sure) {
            let question = Question {
                title: lang.text("rules-of-access-delete-title"),
                words: vec![Safe(says), Safe(escaped(&effect))],
                submit: lang.text("rules-of-access-delete"),
                action: href(id),
                fields: vec![("act".to_owned(), "delete".to_owned())],
                sure,
                back: href(id),
                ..Question::default()
            };
            return visitor.ask(Place::Access, question).await;
        }
        let deleted = visitor.transact(|tx| policy::delete(tx, visitor.realm(), id, Some(revision), &visitor.caller));
        match deleted.await? {
            Ok(()) => {
                let outcome = Outcome::good(lang.with("rules-of-access-done-deleted", "rule", plain(&says)));
                return visitor.tell("/access", undone_by(outcome, "/access/rules/new", &rule::as_form(&fields))).await;
            }
            Err(DeletePolicyError::NotFound) => return gone(visitor).await,
            Err(DeletePolicyError::Changed) => {}
        }
    }
}
