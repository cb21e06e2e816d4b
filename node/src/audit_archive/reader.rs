//! Reads parts for requests. A part spans many pages of events, so the last few parts are kept for a short time.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use parking_lot::Mutex;
use raft_store_core::{Freshness, Store, StoreRequest};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use woad_http::ArchiveReader;
use woad_identity::cluster_settings;
use woad_identity::events::audit::archive::{OpenedPart, PartContent};

use super::{ArchiveError, download};

/// The number of parts that are downloaded at the same time, and that are kept.
const MAX_PARTS: usize = 4;
/// How long a part is kept.
const KEEP_FOR: Duration = Duration::from_secs(30);
/// The time limit for one part. It is shorter than the time for which `woadctl` waits for a response.
const READ_TIMEOUT: Duration = Duration::from_secs(20);

struct RecentPart {
    object: String,
    pending_erasures: Vec<u64>,
    content: Arc<PartContent>,
}

/// This node's [`ArchiveReader`].
pub(crate) struct CachingArchiveReader {
    store: Store,
    downloads: Semaphore,
    /// The recently read parts, newest first.
    recent: Arc<Mutex<VecDeque<RecentPart>>>,
}

impl CachingArchiveReader {
    pub(crate) fn new(store: Store) -> Self {
        Self { store, downloads: Semaphore::new(MAX_PARTS), recent: Arc::default() }
    }

    fn find_recent(&self, part: &OpenedPart) -> Option<Arc<PartContent>> {
        let is_same =
            |recent: &&RecentPart| recent.object == part.row.object && recent.pending_erasures == part.pending_erasures;
        self.recent.lock().iter().find(is_same).map(|recent| Arc::clone(&recent.content))
    }

    fn keep(&self, part: &OpenedPart, content: &Arc<PartContent>) {
        let (object, pending_erasures) = (part.row.object.clone(), part.pending_erasures.clone());
        let mut recent = self.recent.lock();
        recent.push_front(RecentPart { object: object.clone(), pending_erasures, content: Arc::clone(content) });
        recent.truncate(MAX_PARTS);
        let shared = Arc::clone(&self.recent);
        tokio::spawn(async move {
            sleep(KEEP_FOR).await;
            shared.lock().retain(|kept| kept.object != object);
        });
    }

    async fn download_and_keep(&self, part: &OpenedPart) -> Result<Arc<PartContent>, ArchiveError> {
        let _permit = self.downloads.acquire().await;
        let request = StoreRequest::new("audit-archive");
        let settings = self.store.view(&request, Freshness::Local, |view| cluster_settings::load_current(view)).await?;
        let content = Arc::new(download(settings.value.backup, part).await?);
        self.keep(part, &content);
        Ok(content)
    }
}

impl ArchiveReader for CachingArchiveReader {
    fn read<'a>(
        &'a self,
        part: &'a OpenedPart,
        is_continuation: bool,
    ) -> BoxFuture<'a, Result<Arc<PartContent>, String>> {
        Box::pin(async move {
            if let Some(content) = self.find_recent(part).filter(|_| is_continuation) {
                return Ok(content);
            }
            match timeout(READ_TIMEOUT, self.download_and_keep(part)).await {
                Ok(Ok(content)) => Ok(content),
                Ok(Err(ArchiveError::Unreadable { reason, .. })) => Err(reason),
                Ok(Err(error)) => Err(format!("{}: {error}", part.row.object)),
                Err(_) => Err(format!("{}: the backup target did not respond in time", part.row.object)),
            }
        })
    }
}
