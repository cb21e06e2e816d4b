//! `GET /access/exchange`: lists the token exchange policies, each as a sentence that says which client may exchange
//! which client's tokens.

use std::cmp::Reverse;

use axum::response::Response;
use raft_store_core::{Abort, Read, Stored, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::ClientId;
use woad_identity::access::Seen;
use woad_identity::exchange::policy::{ExchangePolicies, ExchangePolicyFields, ExchangePolicyId, ScopeRule, Which};
use woad_identity::policy::Rule;
use woad_ui::client_words;
use woad_ui::error::PageError;
use woad_ui::html::{escaped, fill, isolated};
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::list::{self, About, Line, Tab};
use super::words::{code, plain, scopes, written};

const ABOUT: About = About {
    tab: Tab::Exchange,
    title: "rules-of-access-exchange-title",
    intro: "rules-of-access-exchange-intro",
    count: "rules-of-access-count",
    search: "rules-of-access-exchange-search",
    none: "rules-of-access-exchange-none",
    add: ("/access/exchange/new", "rules-of-access-add"),
    file: "rules-of-access-file",
    heads: &["rule", "from", "to", "says", "scopes", "note"],
};

/// Returns the URL of a policy's page.
pub(super) fn href(id: ExchangePolicyId) -> String {
    format!("/access/exchange/{id}")
}

/// Returns a client's name as HTML, or its ID if the client was deleted.
fn called(seen: Seen<'_, impl Read>, id: &ClientId) -> Result<String, Abort> {
    Ok(isolated(&seen.client(id)?.map_or_else(|| id.to_string(), |client| client_words::name(&client).to_owned())))
}

/// Describes a policy as an HTML sentence, without its scopes.
pub(super) fn sentence(lang: Lang, seen: Seen<'_, impl Read>, fields: &ExchangePolicyFields) -> Result<String, Abort> {
    let (key, to) = match (&fields.destination, fields.rule) {
        (Which::Any, Rule::Permit) => ("rules-of-access-exchange-all-may", String::new()),
        (Which::Any, Rule::Deny) => ("rules-of-access-exchange-all-not", String::new()),
        (Which::ById(id), Rule::Permit) => ("rules-of-access-exchange-one-may", called(seen, id)?),
        (Which::ById(id), Rule::Deny) => ("rules-of-access-exchange-one-not", called(seen, id)?),
        (Which::ByScope(scope), Rule::Permit) => ("rules-of-access-exchange-with-may", code(scope.as_str())),
        (Which::ByScope(scope), Rule::Deny) => ("rules-of-access-exchange-with-not", code(scope.as_str())),
    };
    let from = match &fields.origin {
        Which::Any => escaped(&lang.text("rules-of-access-exchange-any")),
        Which::ById(id) => called(seen, id)?,
        Which::ByScope(scope) => fill(lang, "rules-of-access-exchange-with", &[("scope", code(scope.as_str()))]).0,
    };
    Ok(fill(lang, key, &[("from", from), ("to", to)]).0)
}

/// Describes the scopes to which a policy applies, as lines of HTML. Returns no lines if it applies to all scopes.
pub(super) fn limits(lang: Lang, fields: &ExchangePolicyFields) -> Vec<String> {
    let said = |rule: Rule, key: &str| {
        let rules: Vec<&ScopeRule> = fields.scopes.iter().filter(|one| one.rule == rule).collect();
        let what = scopes(lang, rule, rules.iter().map(|one| (one.matching, one.scope.as_str())));
        (!rules.is_empty()).then(|| fill(lang, key, &[("what", what)]).0)
    };
    let only = said(Rule::Permit, "rules-of-access-exchange-only");
    // A scope needs at least one rule that permits it.
    let nothing = || vec![escaped(&lang.text("rules-of-access-exchange-nothing"))];
    match (fields.scopes.is_empty(), only) {
        (true, _) => Vec::new(),
        (false, None) => nothing(),
        (false, Some(only)) => std::iter::once(only).chain(said(Rule::Deny, "rules-of-access-exchange-but")).collect(),
    }
}

/// Formats one side of a policy for the CSV export.
fn side(which: &Which) -> String {
    match which {
        Which::Any => String::new(),
        Which::ById(id) => id.to_string(),
        Which::ByScope(scope) => format!("scope {}", scope.as_str()),
    }
}

fn line(
    lang: Lang,
    seen: Seen<'_, View<'_>>,
    (id, fields): (ExchangePolicyId, ExchangePolicyFields),
) -> Result<Line, Abort> {
    let (words, mut notes) = (sentence(lang, seen, &fields)?, limits(lang, &fields));
    let cells = vec![
        fields.rule.name().to_owned(),
        side(&fields.origin),
        side(&fields.destination),
        plain(&words),
        plain(&notes.join(" ")),
        fields.description.clone(),
    ];
    notes.push(written(&fields.description));
    Ok(Line { words, href: Some(href(id)), notes, forbids: fields.rule == Rule::Deny, cells })
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let entries = |_: &View<'_>, seen: Seen<'_, View<'_>>| {
        let parsed = |stored: Stored<ExchangePolicies>| Ok((stored.key.1, stored.row.fields()?));
        let mut all = seen.exchange_policies()?.into_iter().map(parsed).collect::<Result<Vec<_>, Abort>>()?;
        all.sort_by_key(|(id, _)| Reverse(*id));
        Ok(all)
    };
    list::show(&visitor, &ABOUT, entries, |seen, policy, _| line(visitor.lang(), seen, policy)).await
}
