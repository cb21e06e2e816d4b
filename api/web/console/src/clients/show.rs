//! `GET /applications/{id}`: shows a client, its usage and the available actions.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::access::{Permission, ReadAccess, can_manage_client};
use woad_identity::clients::client::registration::MAX_OWNERS;
use woad_identity::clients::client::{Clients, GrantType};
use woad_identity::protocols::saml_idp::METADATA_PATH;
use woad_identity::tokens::consent::ClientUserCount;
use woad_identity::tokens::discovery::endpoint_url;
use woad_identity::users::user::Users;
use woad_identity::{ClientId, RecordKey as _, UserId, access};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary::{self, ClientSummary};
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::scopes::CustomScopeDescriptions;
use woad_ui::time_format::{self, FormattedTime};

use super::kind::ClientKind;
use super::{format_user_count, href, not_found_error, path_client_id};
use crate::path::IdPath;

#[derive(Template)]
#[expect(clippy::struct_excessive_bools, reason = "each flag shows or hides a part of the page")]
#[template(path = "client.html")]
struct ClientPage {
    layout: PageLayout,
    csrf: String,
    name: String,
    description: String,
    /// The base URL of the client's pages and forms.
    base_url: String,
    kind: String,
    users: String,
    /// The day of last use; `None` if never used.
    last_used: Option<FormattedTime>,
    /// The day the client was suspended, if it is.
    suspended_on: Option<FormattedTime>,
    /// Whether users are not asked for consent.
    skips_consent: bool,
    dynamically_registered: bool,
    /// The day the client will be deleted unless it is used before then.
    expires_on: Option<FormattedTime>,
    summary: ClientSummary,
    id: String,
    /// The other clients whose roles this client receives.
    role_audiences: String,
    issuer: String,
    /// For a SAML client: its entity ID and the URL of the realm's metadata.
    saml: Option<(String, String)>,
    redirect_uris: Vec<String>,
    /// The day the secret was generated.
    secret: Option<FormattedTime>,
    /// Whether the client needs a secret but has none yet.
    lacks_secret: bool,
    uses_secret: bool,
    owners: Vec<OwnerView>,
    can_add_owner: bool,
    /// Whether the caller may edit the client.
    can_manage: bool,
    /// The URL of the page that previews a sign-in to this client.
    token_preview_url: Option<String>,
}

/// An owner of the client.
struct OwnerView {
    id: String,
    name: String,
    /// The URL of the owner's page, if the caller may read users.
    href: Option<String>,
    /// Whether the owner's status keeps the client from getting the scopes that its owners chose.
    blocks_scopes: bool,
}

impl OwnerView {
    fn new(id: UserId, user: Option<&StoredRecord<Users>>, can_read_users: bool, blocks_scopes: bool) -> Self {
        let name = user.map(|user| match user.row.display_name.as_str() {
            "" => user.row.user_name.clone(),
            name => name.to_owned(),
        });
        let href = user.filter(|_| can_read_users).map(|_| format!("/people/{id}"));
        Self { id: id.to_string(), name: name.unwrap_or_else(|| id.to_string()), href, blocks_scopes }
    }
}

/// Renders a client's page.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_client_id(&request, &path)?;
    let template = request.read(|view| build_page(&request, view, &id)).await?;
    Ok(page::render_console(StatusCode::OK, &template.ok_or_else(|| not_found_error(&request))?))
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id: &ClientId,
) -> Result<Option<ClientPage>, AbortError> {
    let lang = request.lang();
    let realm = &request.page.call.realm;
    let reader = request.authorize_read(view, Permission::ReadClients)?;
    let Some(client) = reader.client(id)? else { return Ok(None) };
    let layout = request.layout(view, MenuSection::Applications)?;
    let can_manage = can_manage_client(view, &realm.key, &request.caller, id)?;
    let owners = load_owners(request, view, reader, &client)?;
    let row = &client.row;
    let method = client.row.auth_method()?;
    let registration = reader.registration(id)?;
    let scope_descriptions = CustomScopeDescriptions::load(view, &realm.key)?;
    let uses_secret = method.needs_secret() && row.saml.is_none();
    let can_try = row.active && row.saml.is_none() && row.allows_grant(GrantType::AuthorizationCode);
    Ok(Some(ClientPage {
        csrf: layout.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        layout,
        name: client_summary::display_name(&client).to_owned(),
        description: row.client_description.clone(),
        base_url: href(id, ""),
        kind: ClientKind::from_client(row)?.label(lang),
        users: match reader.count_client_users(id)? {
            ClientUserCount::Exact(0) => String::new(),
            users => format_user_count(lang, users),
        },
        last_used: (row.last_used_ms != 0).then(|| time_format::format_date(lang, row.last_used_ms)),
        suspended_on: (!row.active).then(|| time_format::format_date(lang, row.status_changed_ms)),
        skips_consent: row.approved_for_everybody,
        dynamically_registered: row.dynamically_registered,
        expires_on: registration
            .filter(|row| row.expires_at_ms != 0)
            .map(|row| time_format::format_date(lang, row.expires_at_ms)),
        summary: describe_client(lang, &scope_descriptions, request, &client)?,
        id: id.to_string(),
        role_audiences: if row.has_all_role_audiences() {
            lang.text("consent-any-application")
        } else {
            row.role_audiences.join(", ")
        },
        issuer: realm.row.issuer.clone(),
        saml: (row.saml.as_ref())
            .map(|saml| (saml.service_provider.entity_id.clone(), endpoint_url(&realm.row.issuer, METADATA_PATH))),
        redirect_uris: row.redirect_uris.clone(),
        secret: row.secrets.iter().map(|secret| secret.created_ms).max().map(|ms| time_format::format_date(lang, ms)),
        lacks_secret: uses_secret && row.secrets.is_empty(),
        uses_secret,
        can_add_owner: owners.len() < MAX_OWNERS,
        owners,
        can_manage,
        token_preview_url: can_try.then(|| woad_ui::urls::build("/try", &[("client", id.as_str())])),
    }))
}

fn describe_client(
    lang: Lang,
    scope_descriptions: &CustomScopeDescriptions,
    request: &AuthenticatedRequest,
    client: &StoredRecord<Clients>,
) -> Result<ClientSummary, AbortError> {
    ClientSummary::new(lang, scope_descriptions, &request.page.call.realm.row, client, &client.row.scopes()?)
}

fn load_owners(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    reader: ReadAccess<'_, View<'_>>,
    client: &StoredRecord<Clients>,
) -> Result<Vec<OwnerView>, AbortError> {
    let can_read_users =
        access::check_permissions(view, request.realm(), &request.caller, &[Permission::ReadUsers])? == [true];
    let blocked = reader.blocked_owners(client)?;
    let load_owner =
        |id: UserId| Ok(OwnerView::new(id, reader.user(id)?.as_ref(), can_read_users, blocked.contains(&id)));
    reader.owners(client.client_id())?.into_iter().map(load_owner).collect()
}
