//! `GET /access`: lists the scope policies, each as a sentence.

use std::cmp::Reverse;

use axum::response::Response;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RecordKey as _;
use woad_identity::access::ReadAccess;
use woad_identity::tokens::scope_policy::{PolicyFields, PolicyId, ScopePolicies, UserSelector};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;

use super::html::short_note_html;
use super::list::{self, ListConfig, ListRow};
use super::policy_text::{describe_with_name, subject_name};
use super::tabs::AccessTab;

const LIST_CONFIG: ListConfig = ListConfig {
    tab: AccessTab::ScopePolicies,
    title: "policy-tab-rules",
    intro: "policy-intro",
    count: "policy-count",
    search: "policy-search",
    empty_message: "policy-none",
    add_link: ("/access/rules/new", "policy-add"),
    file_name: "policy-file",
    csv_header: &["rule", "for", "name", "matching", "scopes", "note"],
};

/// Returns the URL of a policy's page.
pub(super) fn href(id: PolicyId) -> String {
    format!("/access/rules/{id}")
}

/// Returns the name of a selector's kind, as used in the form and the CSV export.
pub(super) const fn selector_kind(selector: UserSelector) -> &'static str {
    match selector {
        UserSelector::AllUsers => "everybody",
        UserSelector::Group(_) => "group",
        UserSelector::Account(_) => "person",
    }
}

/// Returns the sort key in order of precedence: user policies, group policies, then policies for all users. Within each
/// kind, the newest is listed first.
const fn rank(selector: UserSelector) -> u8 {
    match selector {
        UserSelector::Account(_) => 0,
        UserSelector::Group(_) => 1,
        UserSelector::AllUsers => 2,
    }
}

fn build_row(
    lang: Lang,
    reader: ReadAccess<'_, View<'_>>,
    id: PolicyId,
    fields: PolicyFields,
) -> Result<ListRow, AbortError> {
    let name = subject_name(lang, reader, fields.selector)?;
    Ok(ListRow {
        text: describe_with_name(lang, &name, &fields),
        href: Some(href(id)),
        notes: vec![short_note_html(&fields.description)],
        badges: vec![list::rule_badge(lang, fields.rule)],
        cells: vec![
            fields.rule.name().to_owned(),
            selector_kind(fields.selector).to_owned(),
            name,
            fields.matching.name().to_owned(),
            fields.scopes.unwrap_or_default().join(" "),
            fields.description,
        ],
    })
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let load_entries = |_: &View<'_>, reader: ReadAccess<'_, View<'_>>| {
        let parse_policy = |stored: StoredRecord<ScopePolicies>| Ok((stored.id(), stored.row.to_fields()?));
        let mut policies = reader.policies()?.into_iter().map(parse_policy).collect::<Result<Vec<_>, AbortError>>()?;
        policies.sort_by_key(|(id, fields)| (rank(fields.selector), Reverse(*id)));
        Ok(policies)
    };
    list::show(&request, &LIST_CONFIG, load_entries, |reader, (id, fields), _| {
        build_row(request.lang(), reader, id, fields)
    })
    .await
}
