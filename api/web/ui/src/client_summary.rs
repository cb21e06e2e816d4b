//! Describes a client that requests access: what it will be able to do, and who runs it.

use askama::filters::Safe;
use raft_store_core::{AbortError, Read, StoredRecord};
use url::Url;
use woad_http::limits::MAX_BEARER_BYTES;
use woad_identity::clients::client::{self, Client, Clients};
use woad_identity::realms::realm::Realm;
use woad_identity::text::to_single_line;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::WLCG_ANY_AUDIENCE;
use woad_identity::{ClientId, RealmId, RecordKey as _};

use crate::access_summary::AccessSummary;
use crate::client_logo;
use crate::html::{message_with_text, plain};
use crate::i18n::Lang;
use crate::scopes::{self, CustomScopeDescriptions, ScopeLine};

/// The part of a page that the list of scopes may take. It is twice the size of the largest token, so the scopes of every
/// request that can succeed are listed completely.
const MAX_SCOPE_LIST_BYTES: usize = 2 * MAX_BEARER_BYTES;

/// The description of a client, for `templates/access.html`.
pub struct ClientSummary {
    /// The URL of the client's logo.
    pub logo_url: Option<String>,
    /// A summary of what the client learns and may do.
    pub access: AccessSummary,
    /// The individual scopes behind the summary.
    pub scopes: Vec<ScopeLine>,
    /// Links to the client's own pages.
    pub links: Vec<ClientInfoLink>,
    /// The sentence that lists the client's contacts.
    pub contacts: Option<Safe<String>>,
}

/// A link to one of the client's own pages.
pub struct ClientInfoLink {
    /// The link's URL.
    pub href: String,
    /// The link's text.
    pub text: String,
}

impl ClientSummary {
    /// Builds the description of a client and its requested scopes.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub fn new(
        lang: Lang,
        custom: &CustomScopeDescriptions,
        realm: &Realm,
        client: &StoredRecord<Clients>,
        scopes: &ScopeList,
    ) -> Result<Self, AbortError> {
        let contacts = client.row.contacts.join(", ");
        Ok(Self {
            logo_url: client_logo::url(client),
            access: AccessSummary::for_client(lang, custom, realm, &client.row, scopes)?,
            scopes: describe_scopes(lang, custom, scopes),
            links: list_links(lang, &client.row),
            contacts: (!contacts.is_empty())
                .then(|| message_with_text(lang, "consent-contacts", "contacts", &contacts)),
        })
    }
}

/// Describes each scope. If that would take too much of a page, one entry lists the scopes without descriptions.
fn describe_scopes(lang: Lang, custom: &CustomScopeDescriptions, scopes: &ScopeList) -> Vec<ScopeLine> {
    let lines: Vec<_> = scopes.iter().map(|scope| scopes::describe(lang, custom, scope.as_str())).collect();
    if lines.iter().map(|line| line.text.0.len() + line.scope.len()).sum::<usize>() <= MAX_SCOPE_LIST_BYTES {
        return lines;
    }
    let names: Vec<&str> = lines.iter().map(|line| line.scope.as_str()).collect();
    let text = plain(&lang.with("consent-scope-count", "count", lines.len()));
    vec![ScopeLine { text, scope: to_single_line(&names.join(" "), MAX_SCOPE_LIST_BYTES) }]
}

/// Returns the client's name, or its ID if it has none.
#[must_use]
pub fn display_name(client: &StoredRecord<Clients>) -> &str {
    if client.row.client_name.is_empty() { client.client_id().as_str() } else { &client.row.client_name }
}

/// Returns the warning for a dynamically registered client, which the organisation has not reviewed.
#[must_use]
pub fn render_warning(lang: Lang, client: &StoredRecord<Clients>, organisation: &str) -> Option<Safe<String>> {
    let registered = client.row.dynamically_registered;
    registered.then(|| message_with_text(lang, "consent-warn-registered", "organisation", organisation))
}

/// Renders the sentence that lists the audiences of a request, if it has any. A client is shown with its name and ID.
/// The client's role audiences are always listed, because it can still choose them at the token endpoint.
///
/// # Errors
/// When storage fails.
pub fn render_audiences(
    read: &dyn Read,
    realm: &RealmId,
    lang: Lang,
    values: &[String],
    role_audiences: &[String],
) -> Result<Option<Safe<String>>, AbortError> {
    let mut labels = Vec::new();
    for value in values.iter().chain(role_audiences.iter().filter(|audience| !values.contains(audience))) {
        let name = ClientId::parse(value).map_or(Ok(None), |id| client::load_name(read, realm, &id))?;
        labels.push(match name {
            _ if value == WLCG_ANY_AUDIENCE => lang.text("consent-any-audience"),
            _ if value == "*" => lang.text("consent-any-application"),
            Some(name) if name != *value => format!("{name} ({value})"),
            _ => value.clone(),
        });
    }
    Ok((!labels.is_empty()).then(|| message_with_text(lang, "consent-audiences", "services", &labels.join(", "))))
}

/// Returns the client's links to its home page, policy and terms, if they are HTTP or HTTPS URLs.
fn list_links(lang: Lang, client: &Client) -> Vec<ClientInfoLink> {
    let candidates = [
        ("consent-home", &client.client_uri),
        ("consent-policy", &client.policy_uri),
        ("consent-terms", &client.tos_uri),
    ];
    let is_web_url = |href: &str| Url::parse(href).is_ok_and(|url| matches!(url.scheme(), "https" | "http"));
    let links = candidates.into_iter().filter(|(_, href)| is_web_url(href));
    links.map(|(key, href)| ClientInfoLink { href: href.clone(), text: lang.text(key) }).collect()
}
