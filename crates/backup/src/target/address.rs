//! Parses the address of a backup target.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use url::Url;

/// The location of a backup target: a directory, or a prefix in a bucket.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Address {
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
pub enum AddressError {
    /// The address is empty.
    #[error("the backup target is empty; specify a directory or s3://BUCKET/PREFIX")]
    Empty,
    /// The address contains a user name, a password or a key.
    #[error(
        "the address contains a user name, a password or a key, but addresses are displayed and logged; use \
         s3://BUCKET/PREFIX and put the keys in a credentials file"
    )]
    Secret,
    /// The scheme is not supported.
    #[error(
        "{0}: a backup target must be a directory or s3://BUCKET/PREFIX; to use another S3 server, set its URL \
         as `endpoint` in the credentials file"
    )]
    Scheme(String),
    /// The bucket name is invalid.
    #[error("{0:?} is not a valid bucket name: use 3 to 63 letters, digits, dots and hyphens")]
    Bucket(String),
    /// The path is malformed or would resolve to a different location.
    #[error("{0:?}: the path must not contain empty segments, `.`, `..` or control characters")]
    Path(String),
    /// The path starts with `~`, which only a shell expands.
    #[error("{0}: `~` is not expanded here; specify the full path")]
    Home(String),
}

impl FromStr for Address {
    type Err = AddressError;

    fn from_str(text: &str) -> Result<Self, AddressError> {
        let text = text.trim();
        if text.is_empty() {
            return Err(AddressError::Empty);
        }
        let Some((scheme, rest)) = text.split_once("://") else { return folder(text) };
        // Check for secrets before any part of the address can end up in a message. A valid bucket address has neither
        // user information nor a query.
        let authority = rest.split('/').next().unwrap_or_default();
        if authority.contains('@') || rest.contains(['?', '#']) {
            return Err(AddressError::Secret);
        }
        match scheme.to_ascii_lowercase().as_str() {
            "file" => {
                let path = Url::parse(text).ok().and_then(|url| url.to_file_path().ok());
                path.map(Self::Folder).ok_or_else(|| AddressError::Path(text.to_owned()))
            }
            "s3" => bucket(rest),
            _ if authority.contains(':')
                && authority.rsplit(':').next().unwrap_or_default().parse::<u16>().is_err() =>
            {
                Err(AddressError::Secret)
            }
            other => Err(AddressError::Scheme(format!("{other}://{authority}"))),
        }
    }
}

fn folder(text: &str) -> Result<Address, AddressError> {
    if text.starts_with('~') {
        return Err(AddressError::Home(text.to_owned()));
    }
    // The user@host:path form of scp and rsync. A directory with such a name can be written as ./user@host:x.
    let before_slash = text.split('/').next().unwrap_or_default();
    if before_slash.contains('@') && before_slash.contains(':') {
        return Err(AddressError::Secret);
    }
    if text.contains(char::is_control) {
        return Err(AddressError::Path(text.to_owned()));
    }
    Ok(Address::Folder(PathBuf::from(text)))
}

fn bucket(rest: &str) -> Result<Address, AddressError> {
    let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
    // s3://key:secret/…
    if bucket.contains(':') {
        return Err(AddressError::Secret);
    }
    let plain = |character: char| character.is_ascii_alphanumeric() || "-._".contains(character);
    if !(3..=63).contains(&bucket.len()) || !bucket.chars().all(plain) || !bucket.starts_with(char::is_alphanumeric) {
        return Err(AddressError::Bucket(bucket.to_owned()));
    }
    let prefix = prefix.trim_end_matches('/');
    let wrong = |step: &str| step.is_empty() || step == "." || step == ".." || step.contains(char::is_control);
    if !prefix.is_empty() && prefix.split('/').any(wrong) {
        return Err(AddressError::Path(prefix.to_owned()));
    }
    Ok(Address::Bucket { bucket: bucket.to_owned(), prefix: prefix.to_owned() })
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Folder(path) => path.display().fmt(f),
            Self::Bucket { bucket, prefix } if prefix.is_empty() => write!(f, "s3://{bucket}"),
            Self::Bucket { bucket, prefix } => write!(f, "s3://{bucket}/{prefix}"),
        }
    }
}

impl TryFrom<String> for Address {
    type Error = AddressError;

    fn try_from(text: String) -> Result<Self, AddressError> {
        text.parse()
    }
}

impl From<Address> for String {
    fn from(address: Address) -> Self {
        address.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_read_as_people_write_it() {
        for (text, shown) in [
            ("/var/backups/woad", "/var/backups/woad"),
            (" ./x\n", "./x"),
            ("file:///var/my%20backups", "/var/my backups"),
            ("FILE://localhost/x", "/x"),
            ("s3://woad", "s3://woad"),
            ("S3://woad/", "s3://woad"),
            ("s3://woad/a/b c//", "s3://woad/a/b c"),
        ] {
            let address: Address = text.parse().unwrap();
            assert_eq!(address.to_string(), shown);
            assert_eq!(address.to_string().parse(), Ok(address));
        }
    }

    #[test]
    fn a_secret_in_an_address_is_refused_and_not_repeated() {
        for text in [
            "s3://AKIA:s3cret@bucket/x",
            "s3://AKIA:s3cret/x",
            "s3://bucket/x?secret_access_key=s3cret",
            "https://me:s3cret@minio:9000/x",
            "https://me:s3cret",
            "me:s3cret@host:/x",
            "s3://bucket/#s3cret",
        ] {
            let error = text.parse::<Address>().unwrap_err();
            assert_eq!(error, AddressError::Secret, "{text}");
            assert!(!error.to_string().contains("s3cret"));
        }
    }

    #[test]
    fn what_is_no_address_is_named() {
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
            let error = text.parse::<Address>().unwrap_err().to_string();
            assert!(error.contains(part), "{text}: {error}");
        }
    }
}
