//! `GET /access/exchange`: lists the token exchange policies, each as a sentence that says which client may exchange
//! which client's tokens.

use std::cmp::Reverse;

use axum::response::Response;
use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::ClientId;
use woad_identity::RecordKey as _;
use woad_identity::access::ReadAccess;
use woad_identity::protocols::oauth::exchange::policy::{
    ClientSelector, ExchangePolicies, ExchangePolicyFields, ExchangePolicyId, ScopeRule,
};
use woad_identity::tokens::scope_policy::PolicyRule;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::error::PageError;
use woad_ui::html::{escape_text, isolate, message_with_html};
use woad_ui::i18n::Lang;

use super::html::{ListedScopes, code_html, format_scopes, short_note_html, strip_html};
use super::list::{self, ListConfig, ListRow};
use super::tabs::AccessTab;

const LIST_CONFIG: ListConfig = ListConfig {
    tab: AccessTab::ExchangePolicies,
    title: "policy-tab-exchange",
    intro: "policy-exchange-intro",
    count: "policy-count",
    search: "policy-exchange-search",
    empty_message: "policy-exchange-none",
    add_link: ("/access/exchange/new", "policy-add"),
    file_name: "policy-file",
    csv_header: &["rule", "from", "to", "says", "scopes", "note"],
};

/// Returns the URL of a policy's page.
pub(super) fn href(id: ExchangePolicyId) -> String {
    format!("/access/exchange/{id}")
}

/// Returns a client's name as HTML, or its ID if the client was deleted.
fn client_name_html(reader: ReadAccess<'_, impl Read>, id: &ClientId) -> Result<String, AbortError> {
    Ok(isolate(
        &reader.client(id)?.map_or_else(|| id.to_string(), |client| client_summary::display_name(&client).to_owned()),
    ))
}

/// Describes a policy as an HTML sentence, without its scopes.
pub(super) fn describe(
    lang: Lang,
    reader: ReadAccess<'_, impl Read>,
    fields: &ExchangePolicyFields,
) -> Result<String, AbortError> {
    let (key, to) = match (&fields.destination, fields.rule) {
        (ClientSelector::Any, PolicyRule::Permit) => ("policy-exchange-all-may", String::new()),
        (ClientSelector::Any, PolicyRule::Deny) => ("policy-exchange-all-not", String::new()),
        (ClientSelector::ById(id), PolicyRule::Permit) => ("policy-exchange-one-may", client_name_html(reader, id)?),
        (ClientSelector::ById(id), PolicyRule::Deny) => ("policy-exchange-one-not", client_name_html(reader, id)?),
        (ClientSelector::ByScope(scope), PolicyRule::Permit) => ("policy-exchange-with-may", code_html(scope.as_str())),
        (ClientSelector::ByScope(scope), PolicyRule::Deny) => ("policy-exchange-with-not", code_html(scope.as_str())),
    };
    let from = match &fields.origin {
        ClientSelector::Any => escape_text(&lang.text("policy-exchange-any")),
        ClientSelector::ById(id) => client_name_html(reader, id)?,
        ClientSelector::ByScope(scope) => {
            message_with_html(lang, "policy-exchange-with", &[("scope", code_html(scope.as_str()))]).0
        }
    };
    Ok(message_with_html(lang, key, &[("from", from), ("to", to)]).0)
}

/// Describes the scopes to which a policy applies, as lines of HTML. Returns no lines if it applies to all scopes.
pub(super) fn describe_scopes(lang: Lang, fields: &ExchangePolicyFields, listed: ListedScopes) -> Vec<String> {
    let describe_rule = |rule: PolicyRule, key: &str| {
        let rules: Vec<&ScopeRule> = fields.scopes.iter().filter(|scope_rule| scope_rule.rule == rule).collect();
        let scope_list = format_scopes(
            lang,
            rule,
            rules.iter().map(|scope_rule| (scope_rule.matching, scope_rule.scope.as_str())),
            listed,
        );
        (!rules.is_empty()).then(|| message_with_html(lang, key, &[("what", scope_list)]).0)
    };
    let permitted_scopes_text = describe_rule(PolicyRule::Permit, "policy-exchange-only");
    // A scope needs at least one rule that permits it.
    let describe_no_scopes = || vec![escape_text(&lang.text("policy-exchange-nothing"))];
    match (fields.scopes.is_empty(), permitted_scopes_text) {
        (true, _) => Vec::new(),
        (false, None) => describe_no_scopes(),
        (false, Some(only)) => {
            std::iter::once(only).chain(describe_rule(PolicyRule::Deny, "policy-exchange-but")).collect()
        }
    }
}

/// Formats one side of a policy for the CSV export.
fn selector_cell(selector: &ClientSelector) -> String {
    match selector {
        ClientSelector::Any => String::new(),
        ClientSelector::ById(id) => id.to_string(),
        ClientSelector::ByScope(scope) => format!("scope {}", scope.as_str()),
    }
}

fn build_row(
    lang: Lang,
    reader: ReadAccess<'_, View<'_>>,
    id: ExchangePolicyId,
    fields: &ExchangePolicyFields,
) -> Result<ListRow, AbortError> {
    let description = describe(lang, reader, fields)?;
    let mut notes = describe_scopes(lang, fields, ListedScopes::First);
    let cells = vec![
        fields.rule.name().to_owned(),
        selector_cell(&fields.origin),
        selector_cell(&fields.destination),
        strip_html(&description),
        strip_html(&describe_scopes(lang, fields, ListedScopes::All).join(" ")),
        fields.description.clone(),
    ];
    notes.push(short_note_html(&fields.description));
    Ok(ListRow {
        text: description,
        href: Some(href(id)),
        notes,
        badges: vec![list::rule_badge(lang, fields.rule)],
        cells,
    })
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let load_entries = |_: &View<'_>, reader: ReadAccess<'_, View<'_>>| {
        let parse_policy = |stored: StoredRecord<ExchangePolicies>| Ok((stored.id(), stored.row.to_fields()?));
        let mut policies =
            reader.exchange_policies()?.into_iter().map(parse_policy).collect::<Result<Vec<_>, AbortError>>()?;
        policies.sort_by_key(|(id, _)| Reverse(*id));
        Ok(policies)
    };
    list::show(&request, &LIST_CONFIG, load_entries, |reader, (id, fields), _| {
        build_row(request.lang(), reader, id, &fields)
    })
    .await
}
