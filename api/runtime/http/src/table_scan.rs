//! Scans all records of a table page by page, each page in its own view, so that a long list does not delay other
//! requests.

use raft_store_core::{AbortError, Freshness, Read, Store, StoreError, StoreRequest, StoredRecord, Table, View};
use woad_identity::access::{ReadAccess, authorize_read};

use crate::permission_check::PermissionCheck;

/// Applies `map_record` to each record of a table and collects the results, if the caller passes `check`.
/// `load_page` reads the records after a key, and an empty page ends the scan. Returns `None` if there are more than
/// `max_records` records.
///
/// The pages are read at different times, so a record written during the scan may or may not be included.
///
/// # Errors
/// As [`Store::view`].
pub async fn scan_table<T: Table, K: Send>(
    store: &Store,
    request: &StoreRequest,
    check: PermissionCheck<'_>,
    max_records: usize,
    load_page: impl Fn(ReadAccess<'_, View<'_>>, Option<&T::Key>) -> Result<Vec<StoredRecord<T>>, AbortError> + Send + Sync,
    map_record: impl Fn(ReadAccess<'_, View<'_>>, StoredRecord<T>) -> Result<Option<K>, AbortError> + Send + Sync,
) -> Result<Option<Vec<K>>, StoreError>
where
    T::Key: Send + Sync,
{
    let mut results = Vec::new();
    let mut scanned = 0;
    let mut after = None;
    let mut freshness = Freshness::Linearizable;
    loop {
        let step = store.view(request, freshness, |view| {
            let access = authorize_read(view, check.realm, check.caller, check.permission)?;
            let records = load_page(access, after.as_ref())?;
            let count = records.len();
            let last = records.last().map(|record| record.key.clone());
            let mapped = records.into_iter().filter_map(|record| map_record(access, record).transpose());
            Ok((count, last, mapped.collect::<Result<Vec<K>, _>>()?, view.revision()))
        });
        let (count, last, mapped, revision) = step.await?.value;
        results.extend(mapped);
        scanned += count;
        if scanned > max_records {
            return Ok(None);
        }
        if last.is_none() {
            return Ok(Some(results));
        }
        after = last;
        freshness = Freshness::AtLeast(revision);
    }
}
