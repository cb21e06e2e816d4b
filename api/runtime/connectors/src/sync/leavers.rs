//! Suspends users who were removed from a directory or disabled there, once a search has completed successfully.

use raft_store_core::{Freshness, Stored, Tx};
use woad_identity::realm::Realms;
use woad_identity_sources::Outcome;
use woad_identity_sources::runs::{self, Plan};

use super::writer::Writer;
use crate::fault::Fault;

/// The number of accounts read at a time.
const PAGE: usize = 500;
/// The number of users suspended in one transaction.
const BATCH: usize = 16;

/// Counts the source's users who are not suspended. After a full search, also marks those that the search did not list
/// as leaving.
async fn count(writer: &mut Writer<'_>) -> Result<u64, Fault> {
    let (source, began_ms) = (writer.source, writer.report.began_ms);
    let (mut after, mut all) = (None, 0);
    loop {
        let page = writer.asker.view(Freshness::Linearizable, |view| source.people(view, after, PAGE)).await?;
        let Some(last) = page.last() else { return Ok(all) };
        after = Some(last.key.1);
        for Stored { key: (_, id), row, .. } in page {
            let Some(managed) = row.managed.filter(|managed| !managed.suspended) else { continue };
            all += 1;
            // A user may have signed in for the first time while the directory was being read.
            let is_newer = managed.vouched_ms.max(managed.read_ms) > began_ms;
            if writer.report.full && !is_newer && !writer.listed.contains(&id) {
                writer.leaving.push(id);
            }
        }
    }
}

/// Suspends the leaving users, unless there are so many that approval is required first.
pub(super) async fn suspend(writer: &mut Writer<'_>, plan: &Plan) -> Result<(), Fault> {
    if !writer.report.full && writer.leaving.is_empty() {
        return Ok(());
    }
    let all = count(writer).await?;
    let leaving = std::mem::take(&mut writer.leaving);
    if !plan.may_suspend(leaving.len() as u64, all) {
        writer.report.waiting = leaving.len() as u64;
        return Ok(());
    }
    let (asker, source, read_ms) = (writer.asker, writer.source, writer.report.began_ms);
    for batch in leaving.chunks(BATCH) {
        let each = |tx: &mut Tx<'_>, _: &Stored<Realms>| {
            let (mut notes, mut suspended) = (Vec::new(), 0);
            for id in batch {
                let outcome = woad_identity_sources::suspend(tx, source, (*id, read_ms), &mut notes, &asker.caller)?;
                suspended += u64::from(outcome == Outcome::Suspended);
            }
            Ok((notes, suspended))
        };
        let (notes, suspended) = asker.transact(source, writer.mode(), each).await?;
        writer.report.suspended += suspended;
        for note in &notes {
            runs::note(&mut writer.report, note);
        }
    }
    Ok(())
}
