//! The header and the tabs that all pages of one client share.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read as _, StoredRecord, View};
use woad_authorization::role;
use woad_identity::access::{Permission, can_manage_client};
use woad_identity::clients::client::Clients;
use woad_identity::{ClientId, RecordKey as _};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{client_logo, client_summary, page, time_format, urls};

use super::kind::ClientKind;
use super::{find_client, href, not_found_error};
use crate::picker;

/// The template of a tab.
pub(super) trait TabPage: Template + Send {
    /// Returns the fields that may be pickers, which are populated before rendering.
    fn pickers(&mut self) -> Vec<&mut FormInput> {
        Vec::new()
    }
}

/// A tab of a client's page.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ClientTab {
    Access,
    Roles,
    Claims,
    Credentials,
    Integration,
    Settings,
}

impl ClientTab {
    const ALL: [Self; 6] =
        [Self::Access, Self::Roles, Self::Claims, Self::Credentials, Self::Integration, Self::Settings];

    const fn suffix_and_label(self) -> (&'static str, &'static str) {
        match self {
            Self::Access => ("", "client-tab-access"),
            Self::Roles => ("/roles", "client-tab-roles"),
            Self::Claims => ("/claims", "client-tab-claims"),
            Self::Credentials => ("/credentials", "client-tab-credentials"),
            Self::Integration => ("/integration", "client-tab-integration"),
            Self::Settings => ("/settings", "client-tab-settings"),
        }
    }

    pub(super) fn href(self, id: &ClientId) -> String {
        href(id, self.suffix_and_label().0)
    }

    /// Renders this tab for a caller who may read clients. `build` creates its template.
    pub(super) async fn render<T: TabPage>(
        self,
        request: &AuthenticatedRequest,
        id: &ClientId,
        errors: &FormErrors,
        build: impl Fn(&View<'_>, &StoredRecord<Clients>, PageLayout, ClientHeader) -> Result<T, AbortError> + Send + Sync,
    ) -> Result<Response, PageError> {
        let failed = !errors.is_empty();
        let template = request.read(|view| {
            let Some(client) = find_client(request, view, id)? else { return Ok(None) };
            let layout = PageLayout { failed, ..request.layout(view, MenuSection::Applications)? };
            let header = ClientHeader::load(request, view, &client, self)?;
            build(view, &client, layout, header).map(Some)
        });
        let mut template = template.await?.ok_or_else(|| not_found_error(request))?;
        for input in template.pickers() {
            picker::populate(request, std::slice::from_mut(input)).await?;
        }
        Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
    }
}

/// A link to a tab.
pub(super) struct TabLink {
    pub(super) href: String,
    pub(super) text: String,
    /// The number of items on the tab; zero is not shown.
    pub(super) count: usize,
    pub(super) is_current: bool,
}

/// The values for `templates/client.html`.
pub(super) struct ClientHeader {
    pub(super) signed_in_user_id: String,
    pub(super) id: String,
    pub(super) name: String,
    pub(super) logo_url: Option<String>,
    pub(super) kind: ClientKind,
    pub(super) kind_label: String,
    /// The base URL of the client's pages and forms.
    pub(super) base_url: String,
    pub(super) home_url: Option<String>,
    /// The day the client was suspended, if it is.
    pub(super) suspended_on: Option<String>,
    pub(super) warnings: Vec<String>,
    pub(super) tabs: Vec<TabLink>,
    /// Whether the caller may edit the client.
    pub(super) can_manage: bool,
    /// Whether the caller may read roles, policies and other users' claims.
    pub(super) can_read_realm: bool,
}

impl ClientHeader {
    /// Returns the URL of another page, with the client ID as this query parameter.
    pub(super) fn link(&self, path: &str, parameter: &str) -> String {
        urls::build(path, &[(parameter, &self.id)])
    }

    fn load(
        request: &AuthenticatedRequest,
        view: &View<'_>,
        client: &StoredRecord<Clients>,
        current: ClientTab,
    ) -> Result<Self, AbortError> {
        let lang = request.lang();
        let id = client.client_id();
        let row = &client.row;
        let kind = ClientKind::from_client(row)?;
        let can_read_realm = request.has_permission(view, Permission::ReadRealm)?;
        let build_link = |tab: ClientTab| TabLink {
            href: tab.href(id),
            text: lang.text(tab.suffix_and_label().1),
            count: match tab {
                // The tab itself reports a failure.
                ClientTab::Roles => {
                    role::list(view, request.realm(), Some(id.as_str()), &request.caller).map_or(0, |roles| roles.len())
                }
                ClientTab::Credentials => row.secrets.iter().take(1).chain(row.old_secret(view.now())).count(),
                _ => 0,
            },
            is_current: tab == current,
        };
        let tabs = ClientTab::ALL.into_iter().filter(|tab| can_read_realm || *tab != ClientTab::Roles);
        Ok(Self {
            signed_in_user_id: request.user_id().to_string(),
            id: id.to_string(),
            name: client_summary::display_name(client).to_owned(),
            logo_url: client_logo::url(client),
            kind,
            kind_label: kind.label(lang),
            base_url: href(id, ""),
            home_url: Some(row.client_uri.clone())
                .filter(|url| url.starts_with("https://") || url.starts_with("http://")),
            suspended_on: (!row.active).then(|| time_format::format_date(lang, row.status_changed_ms).text),
            warnings: super::saml::list_warnings(request, view, client)?,
            tabs: tabs.map(build_link).collect(),
            can_manage: can_manage_client(view, request.realm(), &request.caller, id)?,
            can_read_realm,
        })
    }
}
