//! Lists a CA directory in the layout of the IGTF packages, and detects changes to its files.

use std::collections::BTreeMap;
use std::fs::{self, File, Metadata};
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use x509_parser::pem::Pem;

use crate::limits::MAX_FILES;

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// A snapshot of the relevant files in a directory, by name. Symbolic links are followed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct CaDirectory {
    pub(crate) path: PathBuf,
    pub(crate) files: BTreeMap<String, FileState>,
}

/// A file's kind, and the metadata that changes when the file is written to or replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FileState {
    pub(crate) kind: FileKind,
    pub(crate) stamp: FileStamp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct FileStamp {
    device: u64,
    inode: u64,
    size: u64,
    ctime: (i64, i64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FileKind {
    Certificates,
    RevocationList,
    SigningPolicy,
    Namespaces,
}

impl CaDirectory {
    /// Lists the directory without reading any file.
    ///
    /// # Errors
    /// When the directory cannot be listed or has more than [`MAX_FILES`] entries.
    pub(crate) fn scan(path: &Path) -> io::Result<Self> {
        let mut files = BTreeMap::new();
        for (index, entry) in fs::read_dir(path)?.enumerate() {
            if index == MAX_FILES {
                return Err(io::Error::other(format!("more than {MAX_FILES} files: is this a CA directory?")));
            }
            let name = entry?.file_name();
            let Some((name, kind)) = name.to_str().and_then(|name| Some((name, FileKind::from_file_name(name)?)))
            else {
                continue;
            };
            // Removed packages leave dangling links behind. If the target appears later, the next scan finds it.
            let Ok(metadata) = fs::metadata(path.join(name)) else { continue };
            if metadata.is_file() {
                files.insert(name.to_owned(), FileState { kind, stamp: FileStamp::new(&metadata) });
            }
        }
        Ok(Self { path: path.to_owned(), files })
    }

    /// Returns the files of one kind. A file with several names is returned once, with all of its names.
    pub(crate) fn files_of_kind(&self, kind: FileKind) -> Vec<(FileStamp, Vec<&str>)> {
        let mut files: Vec<(FileStamp, Vec<&str>)> = Vec::new();
        let mut indexes = BTreeMap::new();
        for (name, file) in self.files.iter().filter(|(_, file)| file.kind == kind) {
            let index = *indexes.entry(file.stamp).or_insert(files.len());
            match files.get_mut(index) {
                Some((_, names)) => names.push(name),
                None => files.push((file.stamp, vec![name])),
            }
        }
        files
    }

    /// Reads a whole file.
    ///
    /// # Errors
    /// When the file cannot be read or is larger than `limit` bytes.
    pub(crate) fn read(&self, name: &str, limit: u64) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        File::open(self.path.join(name))?.take(limit + 1).read_to_end(&mut bytes)?;
        if bytes.len() as u64 > limit {
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, format!("is larger than {} MiB", limit >> 20)));
        }
        Ok(bytes)
    }
}

impl FileStamp {
    fn new(metadata: &Metadata) -> Self {
        // Unlike the modification time, the inode change time cannot be set back.
        Self {
            device: metadata.dev(),
            inode: metadata.ino(),
            size: metadata.size(),
            ctime: (metadata.ctime(), metadata.ctime_nsec()),
        }
    }
}

impl FileKind {
    fn from_file_name(name: &str) -> Option<Self> {
        let (stem, extension) = name.rsplit_once('.')?;
        let extension = extension.to_ascii_lowercase();
        let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
        match extension.as_str() {
            _ if stem.is_empty() => None,
            "pem" | "crt" | "cer" | "der" => Some(Self::Certificates),
            "crl" => Some(Self::RevocationList),
            "signing_policy" => Some(Self::SigningPolicy),
            "namespaces" => Some(Self::Namespaces),
            extension if is_number(extension) => Some(Self::Certificates),
            extension if extension.strip_prefix('r').is_some_and(is_number) => Some(Self::RevocationList),
            _ => None,
        }
    }
}

/// Returns a file name without its extension. All files of one CA share this stem.
pub(crate) fn file_stem(name: &str) -> &str {
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}

/// Returns the contents of the PEM blocks whose label ends with `label`, or the whole input if it is DER.
pub(super) fn der_blocks<'b>(
    bytes: &'b [u8],
    label: &'b str,
) -> Box<dyn Iterator<Item = Result<Vec<u8>, &'static str>> + 'b> {
    let bytes = strip_bom(bytes);
    // DER certificates and revocation lists start with a long-form SEQUENCE. Its tag alone is not enough, because text
    // may start with the digit 0, which is the same byte.
    if matches!(bytes, [0x30, 0x80..=0xff, ..]) {
        return Box::new(std::iter::once(Ok(bytes.to_vec())));
    }
    let blocks = Pem::iter_from_buffer(bytes).filter_map(move |block| match block {
        Ok(block) => block.label.ends_with(label).then_some(Ok(block.contents)),
        Err(_) => Some(Err("its PEM is damaged")),
    });
    Box::new(blocks)
}

/// Strips the byte order mark that some editors write at the start of a file.
pub(super) fn strip_bom(bytes: &[u8]) -> &[u8] {
    bytes.strip_prefix(BYTE_ORDER_MARK).unwrap_or(bytes)
}
