//! Downloads SAML metadata: completely into a file for a load, or only its beginning for a connection test.

use std::fs::File;
use std::path::Path;

use bytes::Bytes;
use futures::TryFutureExt as _;
use futures::future::try_join_all;
use tokio::io::AsyncWriteExt as _;
use tokio::sync::mpsc;
use woad_identity_sources::saml::feeds::{self, FeedSetting};
use woad_identity_sources::setting;
use woad_outgoing::Trust;
use woad_saml::metadata;

use crate::fault::Fault;
use crate::remote::Remote;

/// The maximum size of a metadata document: several times that of eduGAIN.
const MAX_DOCUMENT: usize = 512 * 1024 * 1024;
/// The number of bytes that a connection test examines.
const BEGINNING: usize = 256 * 1024;
/// The number of chunks that may be queued for writing.
const WAITING: usize = 4;

impl Remote {
    async fn fetch(&self, url: &str, pieces: mpsc::Sender<Bytes>) -> Result<(), Fault> {
        let trust = Trust { certificates: self.source().text(setting::CERTIFICATE), identity: "" };
        Ok(self.outgoing()?.metadata(url, trust, pieces).await?)
    }
}

/// Downloads a document into an anonymous temporary file. Nothing can modify the file between verification and parsing,
/// and it disappears with the process.
pub(super) async fn into_file(remote: &Remote, url: &str, folder: &Path) -> Result<File, Fault> {
    let mut file = tokio::fs::File::from_std(tempfile::tempfile_in(folder)?);
    let (sender, mut pieces) = mpsc::channel::<Bytes>(WAITING);
    let writing = async {
        let mut bytes = 0;
        while let Some(piece) = pieces.recv().await {
            bytes += piece.len();
            if bytes > MAX_DOCUMENT {
                return Err(Fault::Answer("the metadata is larger than 512 MiB".to_owned()));
            }
            file.write_all(&piece).await?;
        }
        Ok(file.flush().await?)
    };
    tokio::try_join!(remote.fetch(url, sender), writing)?;
    Ok(file.into_std().await)
}

async fn test_one(remote: &Remote, feed: &FeedSetting, now: u64) -> Result<(), Fault> {
    let (sender, mut pieces) = mpsc::channel::<Bytes>(WAITING);
    let reading = async move {
        let mut beginning = Vec::new();
        while beginning.len() < BEGINNING
            && let Some(piece) = pieces.recv().await
        {
            beginning.extend_from_slice(&piece);
        }
        Ok(beginning)
    };
    let ((), beginning) = tokio::try_join!(remote.fetch(&feed.url, sender), reading)?;
    if beginning.len() >= BEGINNING {
        return Ok(metadata::verify_beginning(&beginning[..], &feed.certificates, now)?);
    }
    metadata::verify(&beginning[..], &feed.certificates, now)?;
    let source = remote.source();
    if source.is_on(setting::FEDERATION) || !source.text(setting::INSTITUTES).is_empty() {
        return Ok(());
    }
    metadata::single(&beginning, now).map(drop).map_err(Fault::Answer)
}

/// Checks that each feed returns metadata with the expected signature. Only the beginning of a large feed is fetched.
pub(crate) async fn test(remote: &Remote, now: u64) -> Result<(), Fault> {
    let feeds = feeds::of(remote.source())?;
    let mut tests = Vec::new();
    for feed in &feeds {
        tests.push(test_one(remote, feed, now).map_err(|fault| Fault::Server(feed.url.clone(), Box::new(fault))));
    }
    try_join_all(tests).await.map(drop)
}
