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
use woad_identity::idm::{Feed, Report};
use woad_identity::text::one_line;
use woad_identity_sources::runs::{self, Plan};
use woad_identity_sources::saml::feeds::{self, FeedSetting};
use woad_identity_sources::saml::{institutes, load};
use woad_identity_sources::{Source, setting};
use woad_saml::{Institute, Unusable, certificate, metadata};

use super::download;
use crate::fault::Fault;
use crate::remote::Remote;
use crate::write::{Asker, Mode};

/// The maximum number of IdPs in one feed: several times as many as eduGAIN has.
const MAX_INSTITUTES: u64 = 50_000;
/// The maximum number of IdPs that one transaction compares, and their maximum total size in bytes.
const AT_ONCE: (usize, usize) = (200, 256 * 1024);

fn from_start(mut file: &File) -> io::Result<BufReader<&File>> {
    file.rewind().map(|()| BufReader::with_capacity(64 * 1024, file))
}

/// Verifies a document and checks that the source can accept its number of IdPs. Returns the document's expiry.
fn verify(file: &File, source: &Source, feed: &FeedSetting, now: u64) -> Result<Option<u64>, Fault> {
    let valid_until = metadata::verify(from_start(file)?, &feed.certificates, now)?;
    let (mut usable, mut unusable) = (0, None);
    metadata::read(from_start(file)?, now, |found| {
        match found {
            Ok(one) => usable += u64::from(institutes::is_listed(source, &one.entity_id)),
            Err(why) => unusable = Some(why),
        }
        true
    })?;
    let why = match usable {
        0 => unusable.map_or("the metadata describes no listed SAML 2 identity provider".to_owned(), |why| why.to_string()),
        2.. if !source.is_on(setting::FEDERATION) => {
            format!("the metadata describes {usable} identity providers: name one in institutes, or use the preset edugain")
        }
        _ if usable > MAX_INSTITUTES => format!("the metadata describes more than {MAX_INSTITUTES} identity providers"),
        _ => return Ok(valid_until),
    };
    Err(Fault::Answer(why))
}

/// The state of one load of all feeds.
struct Loader<'a> {
    asker: &'a Asker<'a>,
    remote: &'a Remote,
    mode: Mode,
    report: Report,
    /// The expiry in ms of the single IdP's last certificate; zero for a federation.
    certificate_ends_ms: u64,
}

impl Loader<'_> {
    async fn write(&mut self, url: &str, some: &[Institute]) -> Result<(), Fault> {
        let source = self.remote.source();
        let (created, changed) =
            self.asker.transact(source, self.mode, |tx, _| load::write(tx, source, url, some)).await?;
        self.report.created += created;
        self.report.changed += changed;
        Ok(())
    }

    /// Writes the IdPs as they are parsed. Returns the hashes of their entity IDs.
    async fn take(
        &mut self,
        url: &str,
        mut found: mpsc::Receiver<Result<Institute, Unusable>>,
    ) -> Result<BTreeSet<[u8; 32]>, Fault> {
        let (source, mut seen, mut some, mut bytes) = (self.remote.source(), BTreeSet::new(), Vec::new(), 0);
        while let Some(next) = found.recv().await {
            let entity_id = next.as_ref().map_or_else(|unusable| &unusable.entity_id, |one| &one.entity_id);
            if !institutes::is_listed(source, entity_id) {
                continue;
            }
            let why = match next {
                Ok(one) if seen.insert(load::key(source, url, &one.entity_id).3) => {
                    if !source.is_on(setting::FEDERATION) {
                        self.certificate_ends_ms = certificate::last_end(&one.certificates).unwrap_or_default() * 1000;
                    }
                    bytes += one.size();
                    some.push(one);
                    if some.len() == AT_ONCE.0 || bytes >= AT_ONCE.1 {
                        self.write(url, &std::mem::take(&mut some)).await?;
                        bytes = 0;
                    }
                    continue;
                }
                Ok(one) => format!("{}: appears twice; the first entry is used", one.entity_id),
                Err(unusable) => unusable.to_string(),
            };
            self.report.left_out += 1;
            runs::note(&mut self.report, &why);
        }
        self.write(url, &some).await.map(|()| seen)
    }

    async fn remove_others(&mut self, url: &str, seen: &BTreeSet<[u8; 32]>) -> Result<(), Fault> {
        let (source, mut after) = (self.remote.source(), None);
        loop {
            let look = |view: &View<'_>| load::gone(view, (source, url), seen, after.as_ref());
            let (gone, Some(next)) = self.asker.view(Freshness::Local, look).await? else { return Ok(()) };
            if !gone.is_empty() {
                self.asker.transact(source, self.mode, |tx, _| load::remove(tx, source, &gone)).await?;
            }
            self.report.removed += gone.len() as u64;
            after = Some(next);
        }
    }

    async fn feed(&mut self, feed: &FeedSetting, folder: &Path) -> Result<Feed, Fault> {
        let (file, now) = (download::into_file(self.remote, &feed.url, folder).await?, self.report.began_ms / 1000);
        let (source, setting) = (self.remote.source().clone(), feed.clone());
        let verified = spawn_blocking(move || verify(&file, &source, &setting, now).map(|end| (file, end)));
        let (file, valid_until) = verified.await.map_err(io::Error::other)??;
        let (sender, found) = mpsc::channel(AT_ONCE.0);
        let reading = spawn_blocking(move || {
            Ok::<_, Fault>(metadata::read(from_start(&file)?, now, |one| sender.blocking_send(one).is_ok())?)
        });
        let seen = self.take(&feed.url, found).await?;
        // IdPs are removed only after the document has been read completely.
        reading.await.map_err(io::Error::other)??;
        self.remove_others(&feed.url, &seen).await?;
        self.report.read += seen.len() as u64;
        let valid_until_ms = valid_until.unwrap_or_default() * 1000;
        Ok(Feed { url: feed.url.clone(), institutes: seen.len() as u64, valid_until_ms, fault: String::new() })
    }
}

/// Loads all metadata feeds of an identity source, using temporary files in `folder`.
///
/// # Errors
/// When the store fails or the settings have changed; the load is then due again. Failures of a feed are recorded in
/// the report instead.
pub async fn load(asker: &Asker<'_>, remote: &Remote, plan: &Plan, folder: &Path) -> Result<Report, Fault> {
    let began_ms = asker.view(Freshness::Linearizable, |view| Ok(view.now().0)).await?;
    let report = Report { began_ms, dry_run: plan.dry_run, full: true, ..Report::default() };
    let mode = if plan.dry_run { Mode::DryRun } else { Mode::Write };
    let (source, mut loader) = (remote.source(), Loader { asker, remote, mode, report, certificate_ends_ms: 0 });
    let mut outcomes = Vec::new();
    for feed in feeds::of(source)? {
        outcomes.push(match loader.feed(&feed, folder).await {
            Ok(loaded) => {
                remote.count("metadata", "done");
                loaded
            }
            Err(fault) if fault.is_ours() || matches!(fault, Fault::Changed) => return Err(fault),
            Err(fault) => {
                remote.failed("metadata", &fault);
                Feed { url: feed.url, fault: one_line(&fault.to_string(), 300), ..Feed::default() }
            }
        });
    }
    let faults =
        outcomes.iter().filter(|feed| !feed.fault.is_empty()).map(|feed| format!("{}: {}", feed.url, feed.fault));
    let report = Report { fault: faults.collect::<Vec<_>>().join("; "), ..loader.report };
    let found = (outcomes.as_slice(), loader.certificate_ends_ms);
    asker
        .transact(source, Mode::Write, |tx, _| load::finish(tx, source, (plan, &report), found, &asker.caller))
        .await?;
    Ok(report)
}
