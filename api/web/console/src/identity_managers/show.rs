//! `GET /identity-managers/{id}`: shows an identity source's status and the available actions.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_identity::idm::{Feed, Report};
use woad_identity_sources::setting::{self, Setting};
use woad_identity_sources::{Key, Preview, Snapshot, Status};
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{moment, page};

use super::{fields, href, kind, named, warnings};

/// The output of an action, which is shown only in its response.
#[derive(Default)]
pub(super) struct Brought {
    /// A newly generated key for the SCIM endpoint.
    pub(super) key: Option<String>,
    /// The user for whom a preview was requested.
    pub(super) person: String,
    /// The preview, or the reason it failed.
    pub(super) preview: Option<Result<Preview, String>>,
}

#[derive(Template)]
#[template(path = "identity_manager.html")]
struct ManagerTemplate {
    shell: Shell,
    csrf: String,
    at: String,
    manages: bool,
    kind: String,
    warnings: Vec<String>,
    facts: Vec<(String, String)>,
    /// The last synchronisation: a summary and its counts.
    last: Option<(String, Vec<(String, String)>)>,
    /// The ID and details of each key.
    keys: Vec<(String, String)>,
    /// For each part of an account: its label, its current value and its previewed value.
    account: Vec<[String; 3]>,
    manager: Status,
    brought: Brought,
}

/// Summarises a metadata load. A load is recorded only if it was requested manually or found changes.
fn last_load(lang: Lang, report: &Report, feeds: &[Feed]) -> (String, Vec<(String, String)>) {
    let number = |count: u64| lang.number(usize::try_from(count).unwrap_or(usize::MAX));
    let counts = [
        ("idm-count-institutes", report.read),
        ("idm-count-added", report.created),
        ("idm-count-changed", report.changed),
        ("idm-count-removed", report.removed),
        ("idm-count-left-out", report.left_out),
    ];
    let counts =
        counts.into_iter().filter(|(_, count)| *count != 0).map(|(key, count)| (lang.text(key), number(count)));
    let ends = feeds.iter().filter(|feed| feed.valid_until_ms != 0).map(|feed| {
        (feed.url.clone(), lang.with("idm-feed-until", "time", moment::minute(lang, feed.valid_until_ms).words))
    });
    let key = if report.dry_run { "idm-last-dry-run" } else { "idm-last-change" };
    (lang.with(key, "time", moment::minute(lang, report.ended_ms).words), counts.chain(ends).collect())
}

fn last(lang: Lang, report: &Report) -> (String, Vec<(String, String)>) {
    let key = if report.dry_run { "idm-last-dry-run" } else { "idm-last-read" };
    let counts = [
        ("idm-count-read", report.read),
        ("idm-count-created", report.created),
        ("idm-count-changed", report.changed),
        ("idm-count-moved", report.moved),
        ("idm-count-suspended", report.suspended),
        ("idm-count-left-out", report.left_out),
        ("idm-count-waiting", report.waiting),
    ];
    let counts = counts.into_iter().filter(|(key, count)| *count != 0 || *key == "idm-count-read");
    let counts = counts.map(|(key, count)| (lang.text(key), lang.number(usize::try_from(count).unwrap_or(usize::MAX))));
    (lang.with(key, "time", moment::minute(lang, report.ended_ms).words), counts.collect())
}

fn key(lang: Lang, key: &Key) -> (String, String) {
    let days = [("idm-key-made", key.created_ms), ("idm-key-used", key.used_ms), ("idm-key-until", key.ends_ms)];
    let days =
        days.into_iter().filter(|(_, ms)| *ms != 0).map(|(key, ms)| lang.with(key, "day", moment::day(lang, ms).words));
    (key.id.clone(), days.collect::<Vec<_>>().join(" · "))
}

fn account(lang: Lang, preview: &Preview) -> Vec<[String; 3]> {
    let parts = |account: &Snapshot| {
        let attributes: Vec<String> =
            account.attributes.iter().map(|(name, value)| format!("{name}={value}")).collect();
        let status = lang.text(if account.active { "idm-active" } else { "idm-count-suspended" });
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
        [&preview.before, &preview.after].map(|account| account.as_ref().map(parts).unwrap_or_default());
    let names = ["account-user-name", "idm-name", "account-email", "idm-status", "idm-attributes", "menu-groups"];
    let rows = names
        .into_iter()
        .zip(before.into_iter().zip(after))
        .filter(|(_, (before, after))| !before.is_empty() || !after.is_empty());
    rows.map(|(key, (before, after))| [lang.text(key), before, after]).collect()
}

pub(super) async fn draw(visitor: &Visitor, manager: Status, brought: Brought) -> Result<Response, PageError> {
    let read =
        visitor.read(|view| Ok((visitor.shell(view, Place::IdentityManagers)?, visitor.has(view, Right::Administer)?)));
    let ((shell, manages), lang) = (read.await?, visitor.lang());
    let fact =
        |one: &Setting| Some((fields::words(lang, "idm-set-", one.name), manager.settings.get(one.name)?.clone()));
    let facts = [
        setting::SERVERS,
        setting::BASE,
        setting::ISSUER,
        setting::CLIENT_ID,
        setting::ENTITY_ID,
        setting::METADATA_URLS,
        setting::MDQ_URL,
        setting::ENDPOINT,
        setting::GROUP_PARENT,
    ];
    let own = [
        ("idm-id", Some(&manager.id)),
        ("idm-redirect-uri", manager.redirect_uri.as_ref().filter(|_| manager.metadata_url.is_none())),
        ("idm-metadata-url", manager.metadata_url.as_ref()),
        ("idm-scim-url", manager.scim_url.as_ref()),
    ];
    let own = own.into_iter().filter_map(|(key, value)| Some((lang.text(key), value?.clone())));
    let template = ManagerTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        shell,
        at: href(&manager.id),
        manages,
        kind: kind(lang, manager.kind),
        warnings: warnings(lang, &manager),
        facts: own.chain(facts.into_iter().filter_map(fact)).filter(|(_, value)| !value.is_empty()).collect(),
        last: manager.sync.as_ref().and_then(|sync| {
            let report = sync.last.as_ref()?;
            Some(if manager.metadata_url.is_some() { last_load(lang, report, &sync.feeds) } else { last(lang, report) })
        }),
        keys: manager.keys.iter().map(|one| key(lang, one)).collect(),
        account: brought.preview.iter().flatten().flat_map(|preview| account(lang, preview)).collect(),
        manager,
        brought,
    };
    Ok(page::show_console(StatusCode::OK, &template))
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, named(&visitor).await?.1, Brought::default()).await
}
