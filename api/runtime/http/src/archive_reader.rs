//! The interface through which handlers read the audit archive.

use std::sync::Arc;

use futures::future::BoxFuture;
use woad_identity::events::audit::archive::{OpenedPart, PartContent};

/// Reads archived parts from the backup target; implemented by the node.
pub trait ArchiveReader: Send + Sync {
    /// Returns a part's verified content. If `is_continuation`, the caller has read other events of this part before,
    /// and may get a recent copy. The error is a message for operators, with the address of the part's object.
    fn read<'a>(
        &'a self,
        part: &'a OpenedPart,
        is_continuation: bool,
    ) -> BoxFuture<'a, Result<Arc<PartContent>, String>>;
}
