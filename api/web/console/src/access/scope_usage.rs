//! Lists the policies, clients and claims that use a scope, before it is deleted.

use askama::filters::Safe;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::{PermissionCheck, scan_table};
use woad_identity::ClientId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::clients::client::Clients;
use woad_identity::clients::client::MAX_PAGE;
use woad_identity::protocols::oauth::exchange::policy::ClientSelector;
use woad_identity::references::ReferenceTarget;
use woad_identity::tokens::realm_scope::NewRealmScope;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::error::PageError;
use woad_ui::html::{internal_link, message_with_html, message_with_text, plain};
use woad_ui::i18n::Lang;

use super::{exchange_policies, scope_policies};
use crate::references::{DeletionNotice, join_first};

/// The maximum number of clients scanned. They have no index by scope.
const MAX_SCANNED_CLIENTS: usize = 10_000;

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

/// Returns the names of the clients that have the scope, or `None` if the realm has too many clients.
async fn list_client_names(
    request: &AuthenticatedRequest,
    scope: &NewRealmScope,
) -> Result<Option<Vec<String>>, PageError> {
    let load_page = |reader: ReadAccess<'_, View<'_>>, after: Option<&(_, ClientId)>| {
        reader.clients(after.map(|(_, id)| id), MAX_PAGE)
    };
    let to_name = |_: ReadAccess<'_, View<'_>>, client: StoredRecord<Clients>| -> Result<Option<String>, AbortError> {
        let has_scope = client.row.scope.split(' ').any(|text| is_scope(scope, text));
        Ok(has_scope.then(|| client_summary::display_name(&client).to_owned()))
    };
    let store = &request.page.services.store;
    let store_request = request.page.call.context.store_request();
    let check =
        PermissionCheck { realm: request.realm(), caller: &request.caller, permission: Permission::ReadClients };
    let names = scan_table::<Clients, _>(store, &store_request, check, MAX_SCANNED_CLIENTS, load_page, to_name).await;
    names.map_err(|error| request.page.store_error(error))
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
    match list_client_names(request, scope).await? {
        Some(names) if names.is_empty() => {}
        Some(names) => paragraphs.push(message_with_text(lang, "policy-scope-clients", "list", &join_first(names))),
        None => paragraphs.push(plain(&lang.text("policy-scope-many-clients"))),
    }
    let notice =
        DeletionNotice::read(request, Permission::ReadRealm, &[ReferenceTarget::Scope(scope.value.clone())]).await?;
    paragraphs.extend(notice.cascade.as_deref().map(plain));
    Ok(paragraphs)
}
