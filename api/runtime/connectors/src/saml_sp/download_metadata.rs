//! Downloads SAML metadata: into a file for a load, into memory if it describes one entity, or only its beginning for a
//! connection test.

use std::fs::File;
use std::path::Path;

use bytes::Bytes;
use futures::TryFutureExt as _;
use futures::future::try_join_all;
use raft_store_core::Freshness;
use tokio::io::AsyncWriteExt as _;
use tokio::sync::mpsc;
use woad_identity::users::identity_source::MetadataFeed;
use woad_identity_sources::saml_sp::feeds::{self, FeedSetting};
use woad_identity_sources::saml_sp::on_demand;
use woad_identity_sources::source_setting;
use woad_identity_sources::sync_runs;
use woad_outgoing::{FetchError, OutgoingClient, RequestPurpose, Requester, TlsOverrides};
use woad_saml::metadata;

use crate::connector::SourceConnector;
use crate::context::SourceRequestContext;
use crate::error::ConnectorError;

/// The maximum size of a metadata document: several times that of eduGAIN.
const MAX_DOCUMENT_BYTES: usize = 512 * 1024 * 1024;
/// The number of bytes that a connection test examines.
const TEST_PREFIX_BYTES: usize = 256 * 1024;
/// The number of chunks that may be queued for writing.
const CHANNEL_CAPACITY: usize = 4;

impl SourceConnector {
    async fn stream_metadata(&self, url: &str, chunks: mpsc::Sender<Bytes>) -> Result<(), ConnectorError> {
        let trust = TlsOverrides { certificates: self.source().text(source_setting::CERTIFICATE), identity: "" };
        let requester = Requester { purpose: RequestPurpose::Metadata, realm: Some(self.source().realm.as_str()) };
        Ok(self.outgoing()?.fetch_saml_metadata(requester, url, trust, chunks).await?)
    }
}

/// Downloads a document into an anonymous temporary file. Nothing can modify the file between verification and parsing,
/// and it disappears with the process.
pub(super) async fn to_temp_file(connector: &SourceConnector, url: &str, dir: &Path) -> Result<File, ConnectorError> {
    let mut file = tokio::fs::File::from_std(tempfile::tempfile_in(dir)?);
    let (sender, mut chunks) = mpsc::channel::<Bytes>(CHANNEL_CAPACITY);
    let writing = async {
        let mut bytes = 0;
        while let Some(chunk) = chunks.recv().await {
            bytes += chunk.len();
            if bytes > MAX_DOCUMENT_BYTES {
                return Err(ConnectorError::BadResponse("the metadata is larger than 512 MiB".to_owned()));
            }
            file.write_all(&chunk).await?;
        }
        Ok(file.flush().await?)
    };
    tokio::try_join!(connector.stream_metadata(url, sender), writing)?;
    Ok(file.into_std().await)
}

/// Downloads a document of at most `max_bytes`.
pub(crate) async fn to_memory(
    outgoing: &OutgoingClient,
    requester: Requester<'_>,
    url: &str,
    certificates: &str,
    max_bytes: usize,
) -> Result<Vec<u8>, FetchError> {
    let (sender, mut chunks) = mpsc::channel::<Bytes>(CHANNEL_CAPACITY);
    let reading = async move {
        let mut document = Vec::new();
        while let Some(chunk) = chunks.recv().await {
            document.extend_from_slice(&chunk);
            if document.len() > max_bytes {
                return Err(FetchError::TooLarge(max_bytes / 1024, None));
            }
        }
        Ok(document)
    };
    let trust = TlsOverrides { certificates, identity: "" };
    Ok(tokio::try_join!(outgoing.fetch_saml_metadata(requester, url, trust, sender), reading)?.1)
}

async fn test_feed(
    connector: &SourceConnector,
    feed: &FeedSetting,
    stored: Option<&MetadataFeed>,
    now_secs: u64,
) -> Result<(), ConnectorError> {
    let (sender, mut chunks) = mpsc::channel::<Bytes>(CHANNEL_CAPACITY);
    let reading = async move {
        let mut prefix = Vec::new();
        while prefix.len() < TEST_PREFIX_BYTES
            && let Some(chunk) = chunks.recv().await
        {
            prefix.extend_from_slice(&chunk);
        }
        Ok(prefix)
    };
    let ((), prefix) = tokio::try_join!(connector.stream_metadata(&feed.url, sender), reading)?;
    let is_complete = prefix.len() < TEST_PREFIX_BYTES;
    let valid_until = if is_complete {
        metadata::verify(&prefix[..], &feed.certificates, now_secs)?
    } else {
        metadata::verify_head(&prefix[..], &feed.certificates, now_secs)?
    };
    let source = connector.source();
    feeds::check_dates(source, stored, valid_until).map_err(|error| ConnectorError::BadResponse(error.to_string()))?;
    if !is_complete || source.is_on(source_setting::FEDERATION) || !source.text(source_setting::IDPS).is_empty() {
        return Ok(());
    }
    metadata::parse_single_idp(&prefix, now_secs).map(drop).map_err(ConnectorError::BadResponse)
}

/// Checks that each feed returns metadata with the expected signature. Only the beginning of a large feed is fetched.
pub(crate) async fn test_feeds(
    context: &SourceRequestContext<'_>,
    connector: &SourceConnector,
    now_secs: u64,
) -> Result<(), ConnectorError> {
    if on_demand::is_enabled(connector.source()) {
        connector.test_query_service().await?;
    }
    let state = context.view(Freshness::Linearizable, |view| sync_runs::load_state(view, connector.source())).await?;
    let feeds = feeds::parse_settings(connector.source())?;
    let mut tests = Vec::new();
    for feed in &feeds {
        tests.push(
            test_feed(connector, feed, state.feeds.iter().find(|stored| stored.url == feed.url), now_secs)
                .map_err(|error| ConnectorError::Server(feed.url.clone(), Box::new(error))),
        );
    }
    try_join_all(tests).await.map(drop)
}
