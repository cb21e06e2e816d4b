//! Scans all records of a table page by page, each page in its own view, so that a long list does not delay other
//! requests.

use raft_store_core::{Abort, Freshness, Read, Request, Store, StoreError, Stored, Table, View};
use woad_identity::access::{Right, Seen, see};
use woad_identity::{Caller, RealmId};

/// Applies `keep` to each record of a table and collects the results, for a caller with this permission. `page` reads
/// the records after a key, and an empty page ends the scan. Returns `None` if there are more than `most` records.
///
/// The pages are read at different times, so a record written during the scan may or may not be included.
///
/// # Errors
/// As [`Store::view`].
pub async fn walk<T: Table, K: Send>(
    store: &Store,
    request: &Request,
    (realm, caller, right): (&RealmId, &Caller, Right),
    most: usize,
    page: impl Fn(Seen<'_, View<'_>>, Option<&T::Key>) -> Result<Vec<Stored<T>>, Abort> + Send + Sync,
    keep: impl Fn(Seen<'_, View<'_>>, Stored<T>) -> Result<Option<K>, Abort> + Send + Sync,
) -> Result<Option<Vec<K>>, StoreError>
where
    T::Key: Send + Sync,
{
    let (mut kept, mut read, mut after, mut fresh) = (Vec::new(), 0, None, Freshness::Linearizable);
    loop {
        let step = store.view(request, fresh, |view| {
            let seen = see(view, realm, caller, right)?;
            let records = page(seen, after.as_ref())?;
            let (count, last) = (records.len(), records.last().map(|record| record.key.clone()));
            let some = records.into_iter().filter_map(|record| keep(seen, record).transpose());
            Ok((count, last, some.collect::<Result<Vec<K>, _>>()?, view.revision()))
        });
        let (count, last, some, revision) = step.await?.answer;
        kept.extend(some);
        read += count;
        if read > most {
            return Ok(None);
        }
        if last.is_none() {
            return Ok(Some(kept));
        }
        (after, fresh) = (last, Freshness::AtLeast(revision));
    }
}
