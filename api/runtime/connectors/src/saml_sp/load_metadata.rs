//! Loads the metadata of a SAML identity source. Each feed is fetched and verified before it is parsed, and a failing
//! feed does not affect the others.
//!
//! A load writes only differences, so the next leader can simply repeat a load that was interrupted by a node failure.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, BufReader, Seek as _};
use std::path::Path;

use raft_store_core::{Freshness, Read as _, View};
use tokio::sync::mpsc;
use tokio::task::spawn_blocking;
use woad_identity::text::to_single_line;
use woad_identity::users::identity_source::{MetadataFeed, SyncReport};
use woad_identity_sources::saml_sp::feeds::{self, FeedSetting};
use woad_identity_sources::saml_sp::{idps, store_idps};
use woad_identity_sources::sync_runs::{self, SyncPlan};
use woad_identity_sources::{SourceConfig, source_setting};
use woad_saml::{SamlIdp, UnusableIdpError, certificate, metadata};

use super::download_metadata;
use crate::connector::SourceConnector;
use crate::context::{SourceRequestContext, WriteMode};
use crate::error::ConnectorError;

/// The maximum number of IdPs in one feed: several times as many as eduGAIN has.
const MAX_IDPS: u64 = 50_000;
/// The maximum number of IdPs that one transaction compares, and their maximum total size in bytes.
const BATCH_LIMITS: (usize, usize) = (200, 256 * 1024);

fn rewound_reader(mut file: &File) -> io::Result<BufReader<&File>> {
    file.rewind().map(|()| BufReader::with_capacity(64 * 1024, file))
}

/// Verifies a document and checks that the source can accept its number of IdPs. Returns the document's expiry.
fn verify_document(
    file: &File,
    source: &SourceConfig,
    feed: &FeedSetting,
    now_secs: u64,
) -> Result<Option<u64>, ConnectorError> {
    let valid_until = metadata::verify(rewound_reader(file)?, &feed.certificates, now_secs)?;
    let mut usable = 0;
    let mut unusable = None;
    metadata::read_idps(rewound_reader(file)?, now_secs, |parsed| {
        match parsed {
            Ok(idp) => usable += u64::from(idps::is_listed(source, &idp.entity_id)),
            Err(reason) => unusable = Some(reason),
        }
        true
    })?;
    let reason = match usable {
        0 => unusable.map_or("the metadata describes no listed SAML 2 identity provider".to_owned(), |reason| {
            reason.to_string()
        }),
        2.. if !source.is_on(source_setting::FEDERATION) => {
            format!(
                "the metadata describes {usable} identity providers: set institutes to one, or use the edugain preset"
            )
        }
        _ if usable > MAX_IDPS => format!("the metadata describes more than {MAX_IDPS} identity providers"),
        _ => return Ok(valid_until),
    };
    Err(ConnectorError::BadResponse(reason))
}

/// The state of one load of all feeds.
struct MetadataLoader<'a> {
    context: &'a SourceRequestContext<'a>,
    connector: &'a SourceConnector,
    mode: WriteMode,
    report: SyncReport,
    /// The expiry in ms of the single IdP's last certificate; zero for a federation.
    certificate_expiry_ms: u64,
}

impl MetadataLoader<'_> {
    async fn write_batch(&mut self, url: &str, batch: &[SamlIdp]) -> Result<(), ConnectorError> {
        let source = self.connector.source();
        let (created, changed) =
            self.context.transact(source, self.mode, |tx, _| store_idps::upsert_idps(tx, source, url, batch)).await?;
        self.report.created += created;
        self.report.changed += changed;
        Ok(())
    }

    /// Writes the IdPs as they are parsed. Returns the hashes of their entity IDs.
    async fn import_idps(
        &mut self,
        url: &str,
        mut parsed: mpsc::Receiver<Result<SamlIdp, UnusableIdpError>>,
    ) -> Result<BTreeSet<[u8; 32]>, ConnectorError> {
        let source = self.connector.source();
        let mut seen = BTreeSet::new();
        let mut batch = Vec::new();
        let mut bytes = 0;
        while let Some(next) = parsed.recv().await {
            let entity_id = next.as_ref().map_or_else(|unusable| &unusable.entity_id, |idp| &idp.entity_id);
            if !idps::is_listed(source, entity_id) {
                continue;
            }
            let reason = match next {
                Ok(idp) if seen.insert(store_idps::build_key(source, url, &idp.entity_id).3) => {
                    if !source.is_on(source_setting::FEDERATION) {
                        self.certificate_expiry_ms =
                            certificate::latest_expiry(&idp.certificates).unwrap_or_default() * 1000;
                    }
                    bytes += idp.approximate_size();
                    batch.push(idp);
                    if batch.len() == BATCH_LIMITS.0 || bytes >= BATCH_LIMITS.1 {
                        self.write_batch(url, &std::mem::take(&mut batch)).await?;
                        bytes = 0;
                    }
                    continue;
                }
                Ok(idp) => format!("{}: appears twice; the first entry is used", idp.entity_id),
                Err(unusable) => unusable.to_string(),
            };
            self.report.skipped += 1;
            sync_runs::add_note(&mut self.report, &reason);
        }
        self.write_batch(url, &batch).await.map(|()| seen)
    }

    async fn remove_missing(&mut self, url: &str, imported_ids: &BTreeSet<[u8; 32]>) -> Result<(), ConnectorError> {
        let source = self.connector.source();
        let mut after = None;
        loop {
            let read = |view: &View<'_>| store_idps::find_removed(view, source, url, imported_ids, after.as_ref());
            let (removed, Some(next)) = self.context.view(Freshness::Local, read).await? else { return Ok(()) };
            if !removed.is_empty() {
                self.context.transact(source, self.mode, |tx, _| store_idps::remove_idps(tx, source, &removed)).await?;
            }
            self.report.removed += removed.len() as u64;
            after = Some(next);
        }
    }

    async fn load_feed(&mut self, feed: &FeedSetting, dir: &Path) -> Result<MetadataFeed, ConnectorError> {
        let file = download_metadata::to_temp_file(self.connector, &feed.url, dir).await?;
        let now_secs = self.report.began_ms / 1000;
        let source = self.connector.source().clone();
        let setting = feed.clone();
        let verified =
            spawn_blocking(move || verify_document(&file, &source, &setting, now_secs).map(|end| (file, end)));
        let (file, valid_until) = verified.await.map_err(io::Error::other)??;
        let source = self.connector.source();
        let state = self.context.view(Freshness::Local, |view| sync_runs::load_state(view, source)).await?;
        feeds::check_dates(source, state.feeds.iter().find(|stored| stored.url == feed.url), valid_until)
            .map_err(|error| ConnectorError::BadResponse(error.to_string()))?;
        let (sender, parsed) = mpsc::channel(BATCH_LIMITS.0);
        let reading = spawn_blocking(move || {
            Ok::<_, ConnectorError>(metadata::read_idps(rewound_reader(&file)?, now_secs, |idp| {
                sender.blocking_send(idp).is_ok()
            })?)
        });
        let imported_ids = self.import_idps(&feed.url, parsed).await?;
        // IdPs are removed only after the document has been read completely.
        reading.await.map_err(io::Error::other)??;
        self.remove_missing(&feed.url, &imported_ids).await?;
        self.report.read += imported_ids.len() as u64;
        let valid_until_ms = valid_until.unwrap_or_default() * 1000;
        Ok(MetadataFeed {
            url: feed.url.clone(),
            idp_count: imported_ids.len() as u64,
            valid_until_ms,
            last_error: String::new(),
            first_loaded_ms: self.report.began_ms,
        })
    }
}

/// Loads all metadata feeds of an identity source, using temporary files in `dir`.
///
/// # Errors
/// When the store fails or the settings have changed; the load is then due again. Failures of a feed are recorded in
/// the report instead.
pub async fn load_metadata(
    context: &SourceRequestContext<'_>,
    connector: &SourceConnector,
    plan: &SyncPlan,
    dir: &Path,
) -> Result<SyncReport, ConnectorError> {
    let started_ms = context.view(Freshness::Linearizable, |view| Ok(view.now().0)).await?;
    let report = SyncReport { began_ms: started_ms, dry_run: plan.dry_run, full: true, ..SyncReport::default() };
    let mode = if plan.dry_run { WriteMode::DryRun } else { WriteMode::Commit };
    let source = connector.source();
    let mut loader = MetadataLoader { context, connector, mode, report, certificate_expiry_ms: 0 };
    let mut outcomes = Vec::new();
    for feed in feeds::parse_settings(source)? {
        outcomes.push(match loader.load_feed(&feed, dir).await {
            Ok(loaded) => {
                connector.record_outcome("metadata", "done");
                loaded
            }
            Err(error) if error.is_internal() || matches!(error, ConnectorError::SettingsChanged) => return Err(error),
            Err(error) => {
                connector.record_failure("metadata", &error);
                MetadataFeed {
                    url: feed.url,
                    last_error: to_single_line(&error.to_string(), 300),
                    ..MetadataFeed::default()
                }
            }
        });
    }
    let errors = outcomes
        .iter()
        .filter(|feed| !feed.last_error.is_empty())
        .map(|feed| format!("{}: {}", feed.url, feed.last_error));
    let report = SyncReport { error: errors.collect::<Vec<_>>().join("; "), ..loader.report };
    let certificate_expiry_ms = loader.certificate_expiry_ms;
    context
        .transact(source, WriteMode::Commit, |tx, _| {
            store_idps::finish(tx, source, plan, &report, &outcomes, certificate_expiry_ms, &context.caller)
        })
        .await?;
    Ok(report)
}
