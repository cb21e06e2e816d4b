//! `GET /identity-managers/{id}`: shows an identity source's status and the available actions.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::users::identity_source::{MetadataFeed, SyncReport};
use woad_identity_sources::source_setting::{self, SourceSetting};
use woad_identity_sources::{AccountSnapshot, MappingPreview, ScimKeyView, SourceView};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{page, time_format};

use super::sample::{self, SampleResult};
use super::{fields, format_warnings, href, kind_label, load_source};
use crate::path::IdPath;

/// The output of an action, which is shown only in its response.
#[derive(Default)]
pub(super) struct ActionOutput {
    /// A newly generated key for the SCIM endpoint.
    pub(super) key: Option<String>,
    /// The user for whom a preview was requested.
    pub(super) user: String,
    /// The preview, or the reason it failed.
    pub(super) preview: Option<Result<MappingPreview, String>>,
    /// The first accounts that a directory would supply.
    pub(super) sample: Option<SampleResult>,
}

#[derive(Template)]
#[template(path = "identity_source.html")]
struct SourcePage {
    layout: PageLayout,
    csrf: String,
    base_url: String,
    can_manage: bool,
    kind: String,
    warnings: Vec<String>,
    /// The ID, label and value of each URL that is entered at the source.
    urls: Vec<(&'static str, String, String)>,
    details: Vec<(String, String)>,
    /// The last synchronisation: a summary and its counts.
    last_sync: Option<(String, Vec<(String, String)>)>,
    /// The URL and expiry of each metadata feed.
    feeds: Vec<(String, String)>,
    /// The ID and details of each key.
    keys: Vec<(String, String)>,
    /// For each part of an account: its label, its current value and its previewed value.
    account: Vec<[String; 3]>,
    source: SourceView,
    action_output: ActionOutput,
}

/// Summarises a metadata load. A load is recorded only if it was requested manually or found changes.
fn summarise_metadata_load(lang: Lang, report: &SyncReport) -> (String, Vec<(String, String)>) {
    let format_count = |count: u64| lang.format_number(usize::try_from(count).unwrap_or(usize::MAX));
    let counts = [
        ("source-count-idps", report.read),
        ("source-count-added", report.created),
        ("source-count-changed", report.changed),
        ("source-count-removed", report.removed),
        ("source-count-left-out", report.skipped),
    ];
    let counts =
        counts.into_iter().filter(|(_, count)| *count != 0).map(|(key, count)| (lang.text(key), format_count(count)));
    let key = if report.dry_run { "source-last-dry-run" } else { "source-last-change" };
    (lang.with(key, "time", time_format::format_date_time(lang, report.ended_ms).text), counts.collect())
}

fn describe_feed(lang: Lang, feed: &MetadataFeed) -> Option<(String, String)> {
    let expiry = (feed.valid_until_ms != 0).then(|| time_format::format_date_time(lang, feed.valid_until_ms))?;
    Some((feed.url.clone(), lang.with("source-feed-until", "time", expiry.text)))
}

fn summarise_sync(lang: Lang, report: &SyncReport) -> (String, Vec<(String, String)>) {
    let key = if report.dry_run { "source-last-dry-run" } else { "source-last-read" };
    let counts = [
        ("source-count-read", report.read),
        ("source-count-created", report.created),
        ("source-count-changed", report.changed),
        ("source-count-moved", report.moved),
        ("source-count-suspended", report.suspended),
        ("source-count-left-out", report.skipped),
        ("source-count-waiting", report.pending_suspensions),
    ];
    let counts = counts.into_iter().filter(|(key, count)| *count != 0 || *key == "source-count-read");
    let counts =
        counts.map(|(key, count)| (lang.text(key), lang.format_number(usize::try_from(count).unwrap_or(usize::MAX))));
    (lang.with(key, "time", time_format::format_date_time(lang, report.ended_ms).text), counts.collect())
}

fn describe_key(lang: Lang, key: &ScimKeyView) -> (String, String) {
    let days = [
        ("source-key-created", key.created_ms),
        ("source-key-used", key.used_ms),
        ("source-key-until", key.expires_ms),
    ];
    let days = days
        .into_iter()
        .filter(|(_, ms)| *ms != 0)
        .map(|(key, ms)| lang.with(key, "day", time_format::format_date(lang, ms).text));
    (key.id.clone(), days.collect::<Vec<_>>().join(" · "))
}

fn account_comparison(lang: Lang, preview: &MappingPreview) -> Vec<[String; 3]> {
    let account_values = |account: &AccountSnapshot| {
        let attributes: Vec<String> =
            account.attributes.iter().map(|(name, value)| format!("{name}={value}")).collect();
        let status = lang.text(if account.active { "source-active" } else { "source-count-suspended" });
        [
            account.user_name.clone(),
            account.name.clone(),
            account.email.clone(),
            status,
            attributes.join(", "),
            account.groups.join(", "),
        ]
    };
    let [before, after] =
        [&preview.before, &preview.after].map(|account| account.as_ref().map_or_default(account_values));
    let names =
        ["source-user-name", "source-name", "source-email", "source-status", "source-attributes", "menu-groups"];
    let rows = names
        .into_iter()
        .zip(before.into_iter().zip(after))
        .filter(|(_, (before, after))| !before.is_empty() || !after.is_empty());
    rows.map(|(key, (before, after))| [lang.text(key), before, after]).collect()
}

pub(super) async fn render(
    request: &AuthenticatedRequest,
    source: SourceView,
    output: ActionOutput,
) -> Result<Response, PageError> {
    let read = request.read(|view| {
        Ok((request.layout(view, MenuSection::IdentitySources)?, request.has_permission(view, Permission::Administer)?))
    });
    let (layout, can_manage) = read.await?;
    let lang = request.lang();
    let setting_fact = |setting: &SourceSetting| {
        Some((fields::setting_text(lang, "source-set-", setting.name), source.settings.get(setting.name)?.clone()))
    };
    let facts = [
        source_setting::SERVERS,
        source_setting::BASE,
        source_setting::ISSUER,
        source_setting::CLIENT_ID,
        source_setting::ENTITY_ID,
        source_setting::METADATA_URLS,
        source_setting::MDQ_URL,
        source_setting::ENDPOINT,
        source_setting::GROUP_PARENT,
    ];
    let urls = [
        ("source-redirect-uri", source.redirect_uri.as_ref().filter(|_| source.metadata_url.is_none())),
        ("source-metadata-url", source.metadata_url.as_ref()),
        ("source-scim-url", source.scim_url.as_ref()),
    ];
    let template = SourcePage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout,
        base_url: href(&source.id),
        can_manage,
        kind: kind_label(lang, source.kind),
        warnings: format_warnings(lang, &source),
        urls: urls.into_iter().filter_map(|(key, url)| Some((key, lang.text(key), url?.clone()))).collect(),
        details: std::iter::once((lang.text("source-id"), source.id.clone()))
            .chain(facts.into_iter().filter_map(setting_fact))
            .filter(|(_, value)| !value.is_empty())
            .collect(),
        last_sync: source.sync.as_ref().and_then(|sync| {
            let report = sync.last_report.as_ref()?;
            Some(if source.metadata_url.is_some() {
                summarise_metadata_load(lang, report)
            } else {
                summarise_sync(lang, report)
            })
        }),
        feeds: source.sync.iter().flat_map(|sync| &sync.feeds).filter_map(|feed| describe_feed(lang, feed)).collect(),
        keys: source.keys.iter().map(|key| describe_key(lang, key)).collect(),
        account: output.preview.iter().flatten().flat_map(|preview| account_comparison(lang, preview)).collect(),
        source,
        action_output: output,
    };
    Ok(page::render_console(StatusCode::OK, &template))
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let (id, source) = load_source(&request, &path).await?;
    let sample = sample::load(&request, &id, &source).await?;
    render(&request, source, ActionOutput { sample, ..ActionOutput::default() }).await
}
