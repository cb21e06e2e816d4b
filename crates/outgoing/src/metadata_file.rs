//! Reads SAML metadata from the one directory that the operator has set aside for it.

use std::io;
use std::path::Path;

use bytes::BytesMut;
use tokio::fs::{self, File};
use tokio::io::AsyncReadExt as _;
use tokio::sync::mpsc;
use url::Url;

use crate::error::FetchError;

const CHUNK_BYTES: usize = 64 * 1024;

async fn open(dir: &Path, path: &Path) -> io::Result<Option<File>> {
    // The name is checked before the file, so that errors reveal nothing about other directories.
    if !path.starts_with(dir) || path.components().any(|part| part == std::path::Component::ParentDir) {
        return Ok(None);
    }
    let target = fs::canonicalize(path).await?;
    // Opening a named pipe would block.
    let is_allowed = target.starts_with(fs::canonicalize(dir).await?) && fs::metadata(&target).await?.is_file();
    if is_allowed { File::open(target).await.map(Some) } else { Ok(None) }
}

/// Forwards the file at a `file:` URL in chunks, for as long as the receiver is open.
pub(crate) async fn stream(
    dir: Option<&Path>,
    url: &Url,
    chunks: mpsc::Sender<bytes::Bytes>,
) -> Result<(), FetchError> {
    let (Some(dir), Ok(path)) = (dir, url.to_file_path()) else { return Err(FetchError::FileDenied) };
    let mut file = open(dir, &path).await.map_err(FetchError::File)?.ok_or(FetchError::FileDenied)?;
    loop {
        let mut chunk = BytesMut::with_capacity(CHUNK_BYTES);
        let length = file.read_buf(&mut chunk).await.map_err(FetchError::File)?;
        if length == 0 || chunks.send(chunk.freeze()).await.is_err() {
            return Ok(());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_regular_files_in_the_directory_are_read() {
        let root = tempfile::tempdir().unwrap();
        let dir = root.path().join("metadata");
        std::fs::create_dir_all(dir.join("nested")).unwrap();
        std::fs::write(dir.join("feed.xml"), "feed").unwrap();
        std::fs::write(root.path().join("other.xml"), "other").unwrap();
        std::os::unix::fs::symlink(root.path().join("other.xml"), dir.join("link.xml")).unwrap();
        let read = async |dir: Option<&Path>, name: &str| {
            let url = Url::parse(&format!("file://{}/{name}", root.path().display())).unwrap();
            let (sender, mut chunks) = mpsc::channel(1);
            stream(dir, &url, sender).await.map(|()| chunks.try_recv().unwrap())
        };
        assert_eq!(read(Some(&dir), "metadata/feed.xml").await.unwrap(), "feed");
        assert!(matches!(read(Some(&dir), "metadata/missing.xml").await, Err(FetchError::File(_))));
        assert!(matches!(read(None, "metadata/feed.xml").await, Err(FetchError::FileDenied)));
        let outside = ["other.xml", "missing.xml", "metadata/../other.xml", "metadata/..%2Fother.xml"];
        for name in outside.into_iter().chain(["metadata/link.xml", "metadata/nested"]) {
            assert!(matches!(read(Some(&dir), name).await, Err(FetchError::FileDenied)), "{name}");
        }
    }
}
