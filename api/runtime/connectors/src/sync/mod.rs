//! Directory sync: reads a directory and updates the accounts of all its users.
//!
//! A sync writes only differences, so the next leader can simply repeat a sync that was interrupted by a node failure.

mod leavers;
mod reader;
mod writer;

use std::sync::Arc;

use raft_store_core::{Freshness, Read as _};
use tokio::sync::mpsc;
use woad_identity::idm::Report;
use woad_identity_sources::runs::{self, Plan};

use crate::fault::Fault;
use crate::ldap;
use crate::remote::Remote;
use crate::write::Asker;
use reader::Read;
use writer::Writer;

async fn read_and_write(writer: &mut Writer<'_>, remote: &Arc<Remote>, plan: &Plan) -> Result<Read, Fault> {
    // Read the next page while the previous one is written.
    let (sender, mut pages) = mpsc::channel(1);
    let reading = ldap::apart(reader::read(Arc::clone(remote), plan.clone(), writer.report.began_ms, sender));
    let writing = async {
        while let Some(page) = pages.recv().await {
            writer.take(page).await?;
        }
        Ok(())
    };
    let (read, ()) = tokio::try_join!(reading, writing)?;
    writer.report.full = read.is_full;
    leavers::suspend(writer, plan).await?;
    Ok(read)
}

/// Runs a sync and stores its report.
///
/// # Errors
/// When the store fails or the settings have changed; the sync is then due again. Failures of the directory are
/// recorded in the report instead.
pub async fn run(asker: &Asker<'_>, remote: &Arc<Remote>, plan: &Plan) -> Result<Report, Fault> {
    let began_ms = asker.view(Freshness::Linearizable, |view| Ok(view.now().0)).await?;
    let report = Report { began_ms, dry_run: plan.dry_run, full: plan.changes.is_none(), ..Report::default() };
    let mut writer = Writer::new(asker, remote, report);
    let read = match read_and_write(&mut writer, remote, plan).await {
        Ok(read) => {
            remote.count("sync", "done");
            read
        }
        Err(fault) if fault.is_ours() || matches!(fault, Fault::Changed) => return Err(fault),
        Err(fault) => {
            remote.failed("sync", &fault);
            writer.report.fault = fault.to_string();
            Read::default()
        }
    };
    let (report, server) = (writer.report, (read.server.as_str(), read.certificate_ends_ms));
    let store = &asker.services.store;
    store
        .transact(&asker.request, |tx| runs::finish(tx, remote.source(), (plan, &report), server, &asker.caller))
        .await?;
    Ok(report)
}
