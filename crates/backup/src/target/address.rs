//! Parses the address of a backup target.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use url::Url;

/// The location of a backup target: a directory, or a prefix in a bucket.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum TargetAddress {
    /// A local or mounted directory.
    Folder(PathBuf),
    /// An S3-compatible object store.
    Bucket {
        /// The bucket's name.
        bucket: String,
        /// The common prefix of all object names, without leading or trailing slashes. May be empty.
        prefix: String,
    },
}

/// The text is not a valid target address. Parts that may contain a secret are not repeated in the error.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TargetAddressError {
    /// The address is empty.
    #[error("the backup target is empty; specify a directory or s3://BUCKET/PREFIX")]
    Empty,
    /// The address contains a user name, a password or a key.
    #[error(
        "the target URL contains a user name, a password or a key, but it is displayed and logged; use \
         s3://BUCKET/PREFIX and put the keys in a credentials file"
    )]
    ContainsSecret,
    /// The scheme is not supported.
    #[error(
        "{0}: a backup target must be a directory or s3://BUCKET/PREFIX; to use another S3 server, set its URL \
         as `endpoint` in the credentials file"
    )]
    UnsupportedScheme(String),
    /// The bucket name is invalid.
    #[error("{0:?} is not a valid bucket name: use 3 to 63 letters, digits, dots and hyphens")]
    InvalidBucketName(String),
    /// The path is malformed or would resolve to a different location.
    #[error("{0:?}: the path must not contain empty segments, `.`, `..` or control characters")]
    InvalidPath(String),
    /// The path starts with `~`, which only a shell expands.
    #[error("{0}: `~` is not expanded here; specify the full path")]
    UnexpandedTilde(String),
}

impl FromStr for TargetAddress {
    type Err = TargetAddressError;

    fn from_str(text: &str) -> Result<Self, TargetAddressError> {
        let text = text.trim();
        if text.is_empty() {
            return Err(TargetAddressError::Empty);
        }
        let Some((scheme, rest)) = text.split_once("://") else { return parse_directory(text) };
        // Check for secrets before any part of the address can end up in a message. A valid bucket address has neither
        // user information nor a query.
        let authority = rest.split('/').next().unwrap_or_default();
        if authority.contains('@') || rest.contains(['?', '#']) {
            return Err(TargetAddressError::ContainsSecret);
        }
        match scheme.to_ascii_lowercase().as_str() {
            "file" => {
                let path = Url::parse(text).ok().and_then(|url| url.to_file_path().ok());
                path.map(Self::Folder).ok_or_else(|| TargetAddressError::InvalidPath(text.to_owned()))
            }
            "s3" => parse_bucket(rest),
            _ if authority.contains(':')
                && authority.rsplit(':').next().unwrap_or_default().parse::<u16>().is_err() =>
            {
                Err(TargetAddressError::ContainsSecret)
            }
            other => Err(TargetAddressError::UnsupportedScheme(format!("{other}://{authority}"))),
        }
    }
}

fn parse_directory(text: &str) -> Result<TargetAddress, TargetAddressError> {
    if text.starts_with('~') {
        return Err(TargetAddressError::UnexpandedTilde(text.to_owned()));
    }
    // The user@host:path form of scp and rsync. A directory with such a name can be written as ./user@host:x.
    let before_slash = text.split('/').next().unwrap_or_default();
    if before_slash.contains('@') && before_slash.contains(':') {
        return Err(TargetAddressError::ContainsSecret);
    }
    if text.contains(char::is_control) {
        return Err(TargetAddressError::InvalidPath(text.to_owned()));
    }
    Ok(TargetAddress::Folder(PathBuf::from(text)))
}

fn parse_bucket(rest: &str) -> Result<TargetAddress, TargetAddressError> {
    let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
    // s3://key:secret/…
    if bucket.contains(':') {
        return Err(TargetAddressError::ContainsSecret);
    }
    let is_allowed = |character: char| character.is_ascii_alphanumeric() || "-._".contains(character);
    if !(3..=63).contains(&bucket.len())
        || !bucket.chars().all(is_allowed)
        || !bucket.starts_with(char::is_alphanumeric)
    {
        return Err(TargetAddressError::InvalidBucketName(bucket.to_owned()));
    }
    let prefix = prefix.trim_end_matches('/');
    let is_invalid =
        |segment: &str| segment.is_empty() || segment == "." || segment == ".." || segment.contains(char::is_control);
    if !prefix.is_empty() && prefix.split('/').any(is_invalid) {
        return Err(TargetAddressError::InvalidPath(prefix.to_owned()));
    }
    Ok(TargetAddress::Bucket { bucket: bucket.to_owned(), prefix: prefix.to_owned() })
}

impl fmt::Display for TargetAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Folder(path) => path.display().fmt(f),
            Self::Bucket { bucket, prefix } if prefix.is_empty() => write!(f, "s3://{bucket}"),
            Self::Bucket { bucket, prefix } => write!(f, "s3://{bucket}/{prefix}"),
        }
    }
}

impl TryFrom<String> for TargetAddress {
    type Error = TargetAddressError;

    fn try_from(text: String) -> Result<Self, TargetAddressError> {
        text.parse()
    }
}

impl From<TargetAddress> for String {
    fn from(address: TargetAddress) -> Self {
        address.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_spellings_of_addresses_are_parsed() {
        for (text, displayed) in [
            ("/var/backups/woad", "/var/backups/woad"),
            (" ./x\n", "./x"),
            ("file:///var/my%20backups", "/var/my backups"),
            ("FILE://localhost/x", "/x"),
            ("s3://woad", "s3://woad"),
            ("S3://woad/", "s3://woad"),
            ("s3://woad/a/b c//", "s3://woad/a/b c"),
        ] {
            let address: TargetAddress = text.parse().unwrap();
            assert_eq!(address.to_string(), displayed);
            assert_eq!(address.to_string().parse(), Ok(address));
        }
    }

    #[test]
    fn address_with_a_secret_is_rejected_without_echoing_it() {
        for text in [
            "s3://AKIA:s3cret@bucket/x",
            "s3://AKIA:s3cret/x",
            "s3://bucket/x?secret_access_key=s3cret",
            "https://me:s3cret@minio:9000/x",
            "https://me:s3cret",
            "me:s3cret@host:/x",
            "s3://bucket/#s3cret",
        ] {
            let error = text.parse::<TargetAddress>().unwrap_err();
            assert_eq!(error, TargetAddressError::ContainsSecret, "{text}");
            assert!(!error.to_string().contains("s3cret"));
        }
    }

    #[test]
    fn invalid_address_is_rejected_with_a_reason() {
        for (text, part) in [
            ("", "empty"),
            ("https://minio:9000/bucket", "https://minio:9000"),
            ("gs://bucket", "gs://bucket"),
            ("s3://", "\"\""),
            ("s3://a", "\"a\""),
            ("s3://bucket//x", "\"/x\""),
            ("s3://bucket/../x", "\"../x\""),
            ("~/x", "~/x"),
            ("file://server/x", "file://server/x"),
        ] {
            let error = text.parse::<TargetAddress>().unwrap_err().to_string();
            assert!(error.contains(part), "{text}: {error}");
        }
    }
}
