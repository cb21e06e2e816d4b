//! Deletes a scope policy, after a question that says how many people lose what.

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

/// Members of a group that are counted; of more, the question says so.
const COUNTED: usize = 1_000;

/// The fields of a form that deletes a policy without a question, if it is still what it was.
pub(super) fn as_form(stored: &Stored<ScopePolicies>) -> Vec<(&'static str, String)> {
    vec![("act", "delete".to_owned()), ("sure", stored.revision.0.to_string())]
}

/// How many people a policy concerns, and how that is written.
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

/// What happens when the policy is gone.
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

/// See the module's documentation. If the policy has changed since the question, it is asked again.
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
