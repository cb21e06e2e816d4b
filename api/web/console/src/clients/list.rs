//! `GET /applications`: lists all clients, or those that match a search text and a filter. Also available as CSV.

use askama::Template;
use axum::body::Body;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, StoredRecord};
use url::Url;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::clients::client::{Clients, MAX_PAGE};
use woad_identity::listing::clients::{ClientFilter, ClientListQuery};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{self, Pagination};
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{client_logo, client_summary, csv, page, urls};

use super::href;
use super::kind::ClientKind;
use super::search::fetch_page;

/// Each filter with its name in the query string and the message key of its label.
const FILTERS: [(ClientFilter, &str, &str); 5] = [
    (ClientFilter::All, "", "clients-all"),
    (ClientFilter::Suspended, "suspended", "clients-only-suspended"),
    (ClientFilter::Unused, "unused", "clients-only-unused"),
    (ClientFilter::Registered, "registered", "clients-only-registered"),
    (ClientFilter::Preapproved, "approved", "clients-only-approved"),
];

#[derive(Template)]
#[template(path = "clients.html")]
struct ClientListPage {
    layout: PageLayout,
    /// The number of matching clients, as a sentence.
    count: String,
    search: String,
    filters: Vec<(String, String, bool)>,
    /// Whether any client exists, even if none matches.
    has_clients: bool,
    can_create: bool,
    rows: Vec<ClientRow>,
    paging: Pagination,
}

/// A row of the client list.
struct ClientRow {
    href: String,
    name: String,
    logo_url: Option<String>,
    /// Distinguishes clients with the same name.
    id: String,
    suspended: bool,
    /// Whether users are not asked for consent.
    skips_consent: bool,
    kind: String,
    /// The host of the first redirect URI; empty if the client runs on users' own computers or has no redirect URI.
    host: String,
    /// The day of last use; `None` if never used.
    last_used: Option<FormattedTime>,
}

impl ClientRow {
    fn from_client(lang: Lang, client: &StoredRecord<Clients>) -> Result<Self, AbortError> {
        let row = &client.row;
        Ok(Self {
            href: href(client.client_id(), ""),
            name: client_summary::display_name(client).to_owned(),
            logo_url: client_logo::url(client),
            id: client.client_id().to_string(),
            suspended: !row.active,
            skips_consent: row.approved_for_everybody,
            kind: ClientKind::from_client(row)?.label(lang),
            host: https_host(row.redirect_uris.first()),
            last_used: (row.last_used_ms != 0).then(|| time_format::format_date(lang, row.last_used_ms)),
        })
    }
}

fn https_host(uri: Option<&String>) -> String {
    let url = uri.and_then(|uri| Url::parse(uri).ok()).filter(|url| url.scheme() == "https");
    url.and_then(|url| url.host_str().map(str::to_owned)).unwrap_or_default()
}

/// Renders the client list, or returns it as CSV.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let call = &request.page.call;
    let text = request.query_param("search");
    let chosen = FILTERS.into_iter().find(|(_, name, _)| *name == request.query_param("only"));
    let client_filter = chosen.map_or(ClientFilter::All, |(filter, ..)| filter);
    if request.query_param("as") == "csv" {
        return download_csv(&request, text, client_filter).await;
    }
    let query = ClientListQuery {
        text,
        filter: client_filter,
        after: call.query.get("after"),
        page_size: pagination::page_size(call),
    };
    let found = fetch_page(&request, query, |client| ClientRow::from_client(lang, client)).await?;
    let (layout, can_create) = request
        .read(|view| {
            Ok((
                request.layout(view, MenuSection::Applications)?,
                request.has_permission(view, Permission::ManageClients)?,
            ))
        })
        .await?;
    let count =
        found.format_total(lang, if text.is_empty() { count_key(client_filter) } else { "clients-count-found" });
    let has_clients_or_filter =
        !found.items.is_empty() || !text.is_empty() || client_filter != ClientFilter::All || query.after.is_some();
    let paging = Pagination::from_cursor(call, found.next.as_deref()).with_sizes(call, found.items.len());
    let filter_tab = |(candidate, name, key): (ClientFilter, &str, &str)| {
        (urls::with_parameters(call, &[("only", name)]), lang.text(key), candidate == client_filter)
    };
    let template = ClientListPage {
        layout,
        count,
        search: text.to_owned(),
        filters: FILTERS.map(filter_tab).into(),
        has_clients: has_clients_or_filter,
        can_create,
        paging: if found.items.is_empty() { paging } else { paging.with_csv(call) },
        rows: found.items,
    };
    Ok(page::render_console(StatusCode::OK, &template))
}

/// Returns the message key for the result count, such as "12 suspended applications".
const fn count_key(client_filter: ClientFilter) -> &'static str {
    match client_filter {
        ClientFilter::All => "clients-count",
        ClientFilter::Suspended => "clients-count-suspended",
        ClientFilter::Unused => "clients-count-unused",
        ClientFilter::Registered => "clients-count-registered",
        ClientFilter::Preapproved => "clients-count-approved",
    }
}

/// Returns the list as CSV, with the details of each client. The columns have INDIGO IAM's names.
async fn download_csv(
    request: &AuthenticatedRequest,
    text: &str,
    client_filter: ClientFilter,
) -> Result<Response, PageError> {
    let format_day = |ms: u64| if ms == 0 { String::new() } else { time_format::format_date(Lang::En, ms).datetime };
    let to_csv_row = |client: &StoredRecord<Clients>| {
        let row = &client.row;
        Ok(csv::format_row([
            client.client_id().as_str(),
            &row.client_name,
            &row.client_description,
            &row.redirect_uris.join(" "),
            &row.scope,
            &row.contacts.join(" "),
            if row.active { "true" } else { "false" },
            &format_day(row.created_ms),
            &format_day(row.last_used_ms),
        ]))
    };
    let mut file = csv::format_header([
        "client_id",
        "client_name",
        "client_description",
        "redirect_uris",
        "scope",
        "contacts",
        "active",
        "created_at",
        "last_used",
    ]);
    let mut after: Option<String> = None;
    loop {
        let query = ClientListQuery { text, filter: client_filter, after: after.as_deref(), page_size: MAX_PAGE };
        let found = fetch_page(request, query, to_csv_row).await?;
        file.push_str(&found.items.concat());
        after = found.next;
        if after.is_none() {
            return Ok(csv::download("applications", Body::from(file)));
        }
    }
}
