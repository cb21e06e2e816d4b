//! `GET /account/applications`: lists the clients that have access to the user's account, and those the user owns.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use url::Url;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RecordKey as _;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::realms::realm::{ClientRegistrationPolicy, Realm};
use woad_identity::tokens::consent::ClientAccess;
use woad_ui::access_summary::AccessSummary;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{PageSelector, Pagination};
use woad_ui::scopes::CustomScopeDescriptions;
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{client_logo, client_summary, page};

use super::used::list_used;
use super::{create, csrf_token, href};

const PAGE: PageSelector = PageSelector { parameter: "from", size: 20 };
const OWNED_PAGE: PageSelector = PageSelector { parameter: "owned", size: 20 };

#[derive(Template)]
#[template(path = "own_clients.html")]
struct OwnClientListPage {
    layout: PageLayout,
    csrf: String,
    heading: String,
    used: Vec<UsedClientRow>,
    paging: Pagination,
    /// Whether more clients have access than are shown.
    has_more: bool,
    owned: Vec<OwnClientRow>,
    owned_paging: Pagination,
    /// The URL for registering a client; `None` if the realm allows no registration.
    register_url: Option<&'static str>,
}

/// A client that the user has used.
struct UsedClientRow {
    name: String,
    logo_url: Option<String>,
    last_login: Option<FormattedTime>,
    authorized: Option<AuthorizedClientRow>,
}

/// A client with access to the account, through a remembered consent, refresh tokens or both.
struct AuthorizedClientRow {
    id: String,
    access: AccessSummary,
    audiences: Option<Safe<String>>,
    since: FormattedTime,
    until: Option<FormattedTime>,
    /// A note on how the client obtained access, if that is unusual.
    note: Option<String>,
    /// The sentence that names the host of the client's metadata document, if it follows one.
    publisher: Option<String>,
    /// The label of the revoke button, including the client's name.
    revoke_label: String,
}

/// A client that the user owns.
struct OwnClientRow {
    name: String,
    logo_url: Option<String>,
    /// `None` if the client is suspended and cannot be edited.
    href: Option<String>,
    /// The day the client will be deleted unless it is used.
    expires_on: Option<String>,
}

impl AuthorizedClientRow {
    fn from_access(
        view: &View<'_>,
        lang: Lang,
        custom: &CustomScopeDescriptions,
        realm: &Realm,
        access: &ClientAccess,
    ) -> Result<Self, AbortError> {
        let name = client_summary::display_name(&access.client);
        let document_url =
            access.client.row.document.as_ref().and_then(|_| Url::parse(access.client.client_id().as_str()).ok());
        let host = document_url.as_ref().and_then(Url::host_str);
        let note = if access.client.row.approved_for_everybody {
            Some("own-applications-preapproved")
        } else {
            (!access.remembered).then_some("own-applications-once")
        };
        Ok(Self {
            id: access.client.client_id().to_string(),
            access: AccessSummary::for_client(lang, custom, realm, &access.client.row, &access.scopes)?,
            audiences: client_summary::render_audiences(
                view,
                access.client.realm_id(),
                lang,
                &access.audiences,
                &access.client.row.role_audiences,
            )?,
            since: time_format::format_date(lang, access.granted_ms),
            until: access.expires_ms.map(|until| time_format::format_date_time(lang, until)),
            note: note.map(|key| lang.text(key)),
            publisher: host.map(|host| lang.with("consent-warn-document", "host", host)),
            revoke_label: lang.with("own-applications-revoke-name", "name", name),
        })
    }
}

fn list_own_clients(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    reader: ReadAccess<'_, View<'_>>,
) -> Result<Vec<OwnClientRow>, AbortError> {
    let mut rows = Vec::new();
    for id in reader.owned_clients(request.user_id())? {
        let Some(client) = reader.client(&id)? else { continue };
        rows.push(OwnClientRow {
            name: client_summary::display_name(&client).to_owned(),
            logo_url: client_logo::url(&client),
            href: client.row.active.then(|| href(&id)),
            expires_on: super::describe_expiry(request, view, &id)?,
        });
    }
    rows.sort_by_cached_key(|row| row.name.to_lowercase());
    Ok(rows)
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let realm = &request.page.call.realm;
    let template = request.read(|view| {
        let reader = request.authorize_read(view, Permission::ManageSessions(request.user_id()))?;
        let accesses = list_used(reader, request.user_id())?;
        let scope_descriptions = CustomScopeDescriptions::load(view, &realm.key)?;
        let mut used = Vec::new();
        let range = PAGE.range(&request.page.call, accesses.clients.len());
        for entry in accesses.clients.iter().take(range.end).skip(range.start) {
            let to_row = |access| AuthorizedClientRow::from_access(view, lang, &scope_descriptions, &realm.row, access);
            used.push(UsedClientRow {
                name: client_summary::display_name(&entry.client).to_owned(),
                logo_url: client_logo::url(&entry.client),
                last_login: entry.used_ms.map(|used_ms| time_format::format_date(lang, used_ms)),
                authorized: entry.access.as_ref().map(to_row).transpose()?,
            });
        }
        let authorized_count = accesses.clients.iter().filter(|entry| entry.access.is_some()).count();
        let owned = list_own_clients(&request, view, reader)?;
        let owned_range = OWNED_PAGE.range(&request.page.call, owned.len());
        let layout = request.layout(view, MenuSection::OwnApplications)?;
        Ok(OwnClientListPage {
            csrf: csrf_token(&layout),
            heading: lang.with("own-applications-count", "count", authorized_count),
            used,
            paging: Pagination::new(lang, &request.page.call, PAGE, accesses.clients.len()),
            has_more: accesses.has_more,
            owned_paging: Pagination::new(lang, &request.page.call, OWNED_PAGE, owned.len()),
            owned: owned.into_iter().take(owned_range.end).skip(owned_range.start).collect(),
            register_url: (realm.row.client_registration_policy()? != ClientRegistrationPolicy::Disabled)
                .then_some(create::PATH),
            layout,
        })
    });
    Ok(page::render_console(StatusCode::OK, &template.await?))
}
