//! `/overview/ends`: approval of mass expiries. When many accounts or clients would be suspended or removed at once,
//! they wait for an administrator's approval.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_enrolment::account_expiry::{self, ExemptError, ExpiryListEntry};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity::lifecycle::expiry::{ExpiryCause, ExpiryStage, LifecycleSubject};
use woad_identity::realms::realm;
use woad_identity::{ClientId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use crate::clients;

const PATH: &str = "/overview/ends";
/// The form field with the account or client to exempt.
const EXEMPT_FIELD: &str = "keep";
/// The number of expiries read or approved per batch.
const BATCH_SIZE: usize = 500;
/// The maximum number of batches read for one page.
const MAX_BATCHES: usize = 40;
/// The maximum number of entries listed on the page.
const MAX_LISTED: usize = 100;

#[derive(Template)]
#[template(path = "expiry_approval.html")]
struct ExpiryApprovalPage {
    layout: PageLayout,
    csrf: String,
    title: String,
    /// The fingerprint of the list that the user confirms.
    fingerprint: String,
    /// Whether the list has changed since the page was last shown.
    changed: bool,
    rows: Vec<PendingExpiryRow>,
    /// Text such as "And 12 more"; empty if all entries are listed.
    overflow_text: String,
}

/// An account or a client whose expiry awaits approval.
struct PendingExpiryRow {
    name: String,
    href: String,
    /// The pending action. `why` is its cause.
    action: String,
    reason: String,
    /// The form value and the label of the button that exempts it.
    exempt_button: (String, String),
}

impl PendingExpiryRow {
    fn from_entry(lang: Lang, entry: &ExpiryListEntry) -> Self {
        let (href, value) = match &entry.subject {
            LifecycleSubject::User(id) => (format!("/people/{id}"), format!("account/{id}")),
            LifecycleSubject::Client(id) => (clients::href(id, ""), format!("client/{id}")),
        };
        let name = if entry.name.is_empty() { entry.subject.to_string() } else { entry.name.clone() };
        Self {
            href,
            action: lang.text(if entry.stage == ExpiryStage::PendingRemoval {
                "overview-removed"
            } else {
                "overview-suspended"
            }),
            reason: lang.text(if entry.cause == ExpiryCause::Unused { "overview-unused" } else { "overview-ended" }),
            exempt_button: (value, lang.with("overview-keep", "name", name.as_str())),
            name,
        }
    }
}

/// Parses the account or client from a button's value.
fn parse_subject(value: &str) -> Option<LifecycleSubject> {
    match value.split_once('/')? {
        ("account", id) => UserId::parse(id).ok().map(LifecycleSubject::User),
        ("client", id) => ClientId::parse(id).ok().map(LifecycleSubject::Client),
        _ => None,
    }
}

/// Lists all expiries that await approval.
async fn list_pending(request: &AuthenticatedRequest) -> Result<Vec<ExpiryListEntry>, PageError> {
    let mut pending_entries = Vec::new();
    let mut after = None;
    for _ in 0..MAX_BATCHES {
        let read = request.read(|view| {
            request.authorize_read(view, Permission::Administer)?;
            account_expiry::list(view, request.realm(), after.as_ref(), BATCH_SIZE, &request.caller)
        });
        let batch = read.await?;
        after = batch.last().filter(|_| batch.len() == BATCH_SIZE).map(|last| last.subject.clone());
        pending_entries.extend(batch.into_iter().filter(|entry| entry.awaits_approval));
        if after.is_none() {
            break;
        }
    }
    Ok(pending_entries)
}

/// Returns a value that identifies exactly these expiries.
fn fingerprint(entries: &[ExpiryListEntry]) -> String {
    let mut hasher = DefaultHasher::new();
    for entry in entries {
        (&entry.subject, entry.stage.name()).hash(&mut hasher);
    }
    format!("{} {:x}", entries.len(), hasher.finish())
}

/// The notice above the list: none, or that the list has changed since the page was last shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Notice {
    None,
    ListChanged,
}

async fn render(
    request: &AuthenticatedRequest,
    entries: &[ExpiryListEntry],
    notice: Notice,
) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, entries, notice)).await
}

async fn render_once(
    request: &AuthenticatedRequest,
    entries: &[ExpiryListEntry],
    notice: Notice,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let layout = request.read(|view| request.layout(view, MenuSection::Overview)).await?;
    let page_size = request.page.call.fit_rows(MAX_LISTED);
    let hidden_count = entries.len().saturating_sub(page_size);
    let template = ExpiryApprovalPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout,
        title: lang.with("overview-ends-title", "count", entries.len()),
        fingerprint: fingerprint(entries),
        changed: notice == Notice::ListChanged,
        rows: entries.iter().take(page_size).map(|entry| PendingExpiryRow::from_entry(lang, entry)).collect(),
        overflow_text: if hidden_count == 0 {
            String::new()
        } else {
            lang.with("overview-ends-more", "count", hidden_count)
        },
    };
    Ok(page::render_console(StatusCode::OK, &template))
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let entries = list_pending(&request).await?;
    render(&request, &entries, Notice::None).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let entries = list_pending(&request).await?;
    if request.is_redisplay() {
        return render(&request, &entries, Notice::None).await;
    }
    if let Some(subject) = request.form().get(EXEMPT_FIELD).and_then(parse_subject) {
        return exempt(&request, &entries, &subject).await;
    }
    if !request.has_confirmed(&fingerprint(&entries)) {
        return render(&request, &entries, Notice::ListChanged).await;
    }
    let expiries: Vec<(LifecycleSubject, ExpiryStage)> =
        entries.into_iter().map(|entry| (entry.subject, entry.stage)).collect();
    let mut approved = 0;
    for batch in expiries.chunks(BATCH_SIZE) {
        approved += request.transact(|tx| account_expiry::approve(tx, request.realm(), batch, &request.caller)).await?;
    }
    request
        .redirect_with_outcome(
            "/overview",
            FlashMessage::success(request.lang().with("overview-agreed", "count", approved)),
        )
        .await
}

/// Exempts an account or a client from the pending expiry.
async fn exempt(
    request: &AuthenticatedRequest,
    entries: &[ExpiryListEntry],
    subject: &LifecycleSubject,
) -> Result<Response, PageError> {
    let result = request.transact(|tx| match realm::get(tx, request.realm())? {
        Some(realm) => account_expiry::exempt(tx, &realm, subject, &request.caller),
        None => Ok(TxDecision::NoWrite(Err(ExemptError::ClientNotFound))),
    });
    let lang = request.lang();
    let entry = entries.iter().find(|entry| entry.subject == *subject);
    let name = entry.map_or_else(|| subject.to_string(), |entry| entry.name.clone());
    let outcome = match result.await? {
        Ok(()) => FlashMessage::success(lang.with("overview-kept", "name", name)),
        Err(ExemptError::EndTimePassed) => FlashMessage::failure(lang.with("overview-not-kept-ended", "name", name)),
        Err(_) => FlashMessage::failure(lang.with("overview-not-kept", "name", name)),
    };
    request.redirect_with_outcome(PATH, outcome).await
}
