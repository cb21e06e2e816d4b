//! `GET /access`: lists the scope policies, each as a sentence.

use std::cmp::Reverse;

use axum::response::Response;
use raft_store_core::{Abort, Stored, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Seen;
use woad_identity::policy::{PolicyFields, PolicyId, Rule, ScopePolicies, Selector};
use woad_ui::error::PageError;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::list::{self, About, Line, Tab};
use super::sentence::{about, whom};
use super::words::written;

const ABOUT: About = About {
    tab: Tab::Rules,
    title: "rules-of-access-title",
    intro: "rules-of-access-intro",
    count: "rules-of-access-count",
    search: "rules-of-access-search",
    none: "rules-of-access-none",
    add: ("/access/rules/new", "rules-of-access-add"),
    file: "rules-of-access-file",
    heads: &["rule", "for", "name", "matching", "scopes", "note"],
};

/// Returns the URL of a policy's page.
pub(super) fn href(id: PolicyId) -> String {
    format!("/access/rules/{id}")
}

/// Returns the name of a selector's kind, as used in the form and the CSV export.
pub(super) const fn kind(selector: Selector) -> &'static str {
    match selector {
        Selector::Everybody => "everybody",
        Selector::Group(_) => "group",
        Selector::Account(_) => "person",
    }
}

/// Returns the sort key in order of precedence: user policies, group policies, then policies for all users. Within each
/// kind, the newest is listed first.
const fn rank(selector: Selector) -> u8 {
    match selector {
        Selector::Account(_) => 0,
        Selector::Group(_) => 1,
        Selector::Everybody => 2,
    }
}

fn line(lang: Lang, seen: Seen<'_, View<'_>>, (id, fields): (PolicyId, PolicyFields)) -> Result<Line, Abort> {
    let name = whom(lang, seen, fields.selector)?;
    Ok(Line {
        words: about(lang, &name, &fields),
        href: Some(href(id)),
        notes: vec![written(&fields.description)],
        forbids: fields.rule == Rule::Deny,
        cells: vec![
            fields.rule.name().to_owned(),
            kind(fields.selector).to_owned(),
            name,
            fields.matching.name().to_owned(),
            fields.scopes.unwrap_or_default().join(" "),
            fields.description,
        ],
    })
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let entries = |_: &View<'_>, seen: Seen<'_, View<'_>>| {
        let parsed = |stored: Stored<ScopePolicies>| Ok((stored.key.1, stored.row.fields()?));
        let mut all = seen.policies()?.into_iter().map(parsed).collect::<Result<Vec<_>, Abort>>()?;
        all.sort_by_key(|(id, fields)| (rank(fields.selector), Reverse(*id)));
        Ok(all)
    };
    list::show(&visitor, &ABOUT, entries, |seen, policy, _| line(visitor.lang(), seen, policy)).await
}
