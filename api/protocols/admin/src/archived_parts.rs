//! Reads the parts of the audit archive for the handlers that list and search events.

use std::sync::Arc;

use http::StatusCode;
use woad_http::Problem;
use woad_identity::events::audit::archive::{OpenedPart, PartContent};

use crate::call::ClusterCall;

/// Reads and verifies a part. Only operators are told where it is and why it cannot be read.
pub(crate) async fn read_part(
    call: &ClusterCall,
    part: &OpenedPart,
    is_continuation: bool,
) -> Result<Arc<PartContent>, Problem> {
    let content = match &call.services.archive_reader {
        Some(reader) => reader.read(part, is_continuation).await,
        None => Err("this node cannot access backup targets".to_owned()),
    };
    content.map_err(|reason| {
        tracing::warn!(error = reason, chain = part.chain.name(), "a part of an audit archive cannot be read");
        let (first, last) = (part.row.first_event, part.row.last_event);
        let reason = if call.node().is_ok() { reason.as_str() } else { "ask an operator of the cluster" };
        Problem::new(StatusCode::CONFLICT, format!("The archived events {first} to {last} cannot be read: {reason}"))
            .with_kind("archive-unreadable")
    })
}
