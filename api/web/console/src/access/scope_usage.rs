//! Lists the policies, clients and claims that use a scope, before it is deleted.

use askama::filters::Safe;
use raft_store_core::{AbortError, View};
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::protocols::oauth::exchange::policy::ClientSelector;
use woad_identity::references::ReferenceTarget;
use woad_identity::tokens::realm_scope::NewRealmScope;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::error::PageError;
use woad_ui::html::{internal_link, message_with_html, message_with_text, plain};
use woad_ui::i18n::Lang;

use super::{exchange_policies, scope_policies};
use crate::references::{DeletionNotice, MAX_LISTED, join_first};

/// Returns whether a text is this scope, with any path if it takes one.
fn is_scope(scope: &NewRealmScope, text: &str) -> bool {
    text.strip_prefix(&scope.value).is_some_and(|rest| rest.is_empty() || (scope.path && rest.starts_with(":/")))
}

fn list_policy_links(
    lang: Lang,
    reader: ReadAccess<'_, View<'_>>,
    scope: &NewRealmScope,
) -> Result<Vec<String>, AbortError> {
    let mut links = Vec::new();
    for policy in reader.policies()? {
        if policy.row.scopes.iter().any(|text| is_scope(scope, text)) {
            let label = lang.with("referrer-scope-policy", "name", policy.key.1.to_string());
            links.push(internal_link(&scope_policies::href(policy.key.1), &label).0);
        }
    }
    for policy in reader.exchange_policies()? {
        let fields = policy.row.to_fields()?;
        let selects = |selector: &ClientSelector| matches!(selector, ClientSelector::ByScope(held) if is_scope(scope, held.as_str()));
        if selects(&fields.origin)
            || selects(&fields.destination)
            || fields.scopes.iter().any(|rule| is_scope(scope, &rule.scope))
        {
            let label = lang.with("referrer-exchange-policy", "name", policy.key.1.to_string());
            links.push(internal_link(&exchange_policies::href(policy.key.1), &label).0);
        }
    }
    Ok(links)
}

/// Returns the names of the first clients that have the scope. There is one more than is shown, if it exists.
async fn list_client_names(request: &AuthenticatedRequest, scope: &NewRealmScope) -> Result<Vec<String>, PageError> {
    let names = request.read_listings(Permission::ReadClients, |reader, lists| {
        let mut names = Vec::new();
        for id in lists.clients_with_scope(|text| is_scope(scope, text), MAX_LISTED + 1) {
            names.extend(reader.client(&id)?.map(|client| client_summary::display_name(&client).to_owned()));
        }
        Ok(names)
    });
    names.await
}

/// Returns one paragraph for each kind of object that uses the scope.
pub(super) async fn describe_usage(
    request: &AuthenticatedRequest,
    scope: &NewRealmScope,
) -> Result<Vec<Safe<String>>, PageError> {
    let lang = request.lang();
    let mut paragraphs = Vec::new();
    let links = request
        .read(|view| list_policy_links(lang, request.authorize_read(view, Permission::ReadRealm)?, scope))
        .await?;
    if !links.is_empty() {
        paragraphs.push(message_with_html(lang, "referrers-kept", &[("list", join_first(links))]));
    }
    let names = list_client_names(request, scope).await?;
    if !names.is_empty() {
        paragraphs.push(message_with_text(lang, "policy-scope-clients", "list", &join_first(names)));
    }
    let notice =
        DeletionNotice::read(request, Permission::ReadRealm, &[ReferenceTarget::Scope(scope.value.clone())]).await?;
    paragraphs.extend(notice.cascade.as_deref().map(plain));
    Ok(paragraphs)
}
