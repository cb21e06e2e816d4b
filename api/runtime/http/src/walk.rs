//! Reads all records of a table, page by page, each in a view of its own: a long list must not hold up everybody else's
//! requests.

use raft_store_core::{Abort, Freshness, Read, Request, Store, StoreError, Stored, Table, View};
use woad_identity::access::{Right, Seen, see};
use woad_identity::{Caller, RealmId};

/// What `keep` makes of each record of a table, for a caller with this right. `page` reads the records after a key; an empty
/// page is the end. `None`: there are more than `most` records.
///
/// The pages are of different times: a record that is written meanwhile may be among them or not.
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
