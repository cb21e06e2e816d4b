//! Stores objects in a bucket, using the S3 protocol.

use std::error::Error;
use std::future::Future;
use std::time::Duration;
use std::{fmt, io};

use bytes::Bytes;
use futures::TryStreamExt as _;
use object_store::aws::{AmazonS3, AmazonS3Builder, Checksum};
use object_store::path::Path;
use object_store::{ObjectStore as _, ObjectStoreExt as _, PutMode, PutPayload, RetryConfig};

use super::client::S3HttpClient;
use super::credentials::S3Settings;
use super::{BASE_TIMEOUT, MIN_BYTES_PER_SECOND, StoredObject, TargetErrorKind};

const MAX_RETRIES: usize = 5;
/// Transient error codes: the same request may succeed later.
const RETRYABLE_CODES: [&str; 10] = [
    "BadGateway",
    "InternalError",
    "OperationAborted",
    "RequestTimeout",
    "ServerBusy",
    "ServiceUnavailable",
    "SlowDown",
    "SlowDownRead",
    "SlowDownWrite",
    "TooManyRequests",
];

#[derive(Clone)]
pub(super) struct BucketStore {
    store: AmazonS3,
    /// The prefix of all object names, without leading or trailing slashes. May be empty.
    prefix: String,
    base_timeout: Duration,
}

impl BucketStore {
    pub(super) fn new(bucket: &str, prefix: &str, settings: S3Settings) -> Result<Self, TargetErrorKind> {
        let client = S3HttpClient::new(&settings)?;
        // A certificate for *.s3.example.org does not match a bucket name that contains a dot.
        let path_style = settings.path_style.unwrap_or(settings.endpoint.is_some() || bucket.contains('.'));
        // With explicit keys, the client does not ask any service of the host for credentials.
        let mut builder = AmazonS3Builder::new()
            .with_bucket_name(bucket)
            .with_access_key_id(settings.access_key_id.as_str())
            .with_secret_access_key(settings.secret_access_key.as_str())
            .with_region(settings.region.as_deref().unwrap_or("us-east-1"))
            .with_virtual_hosted_style_request(!path_style)
            .with_retry(RetryConfig { max_retries: MAX_RETRIES, retry_timeout: BASE_TIMEOUT, ..RetryConfig::default() })
            // A bucket with object locking rejects uploads without a checksum.
            .with_checksum_algorithm(Checksum::SHA256)
            // Not every server supports bulk deletion.
            .with_disable_bulk_delete(true)
            .with_allow_http(true)
            .with_http_connector(client);
        if let Some(token) = &settings.session_token {
            builder = builder.with_token(token.as_str());
        }
        if let Some(mut endpoint) = settings.endpoint {
            if !path_style {
                let host = format!("{bucket}.{}", endpoint.host_str().unwrap_or_default());
                let result = endpoint.set_host(Some(&host));
                result.map_err(|_| {
                    TargetErrorKind::Rejected("path_style = false requires an endpoint with a host name".into())
                })?;
            }
            builder = builder.with_endpoint(endpoint.as_str().trim_end_matches('/'));
        }
        Ok(Self {
            store: builder.build().map_err(|error| classify_error(&error))?,
            prefix: prefix.to_owned(),
            base_timeout: BASE_TIMEOUT,
        })
    }

    pub(super) async fn put(&self, name: &str, bytes: Bytes) -> Result<(), TargetErrorKind> {
        let size = bytes.len() as u64;
        self.with_timeout(size, self.store.put(&self.path(name)?, bytes.into())).await.map(drop)
    }

    /// Writes an object unless one with this name exists.
    pub(super) async fn put_if_absent(&self, name: &str, bytes: Bytes) -> Result<(), TargetErrorKind> {
        let path = self.path(name)?;
        let request = self.store.put_opts(&path, PutPayload::from(bytes.clone()), PutMode::Create.into());
        match self.with_timeout(bytes.len() as u64, request).await {
            Err(TargetErrorKind::Io(error)) if error.kind() == io::ErrorKind::AlreadyExists => Ok(()),
            // Some servers do not support conditional writes.
            Err(TargetErrorKind::Rejected(_) | TargetErrorKind::Busy(_)) => self.put(name, bytes).await,
            created => created.map(drop),
        }
    }

    pub(super) async fn get(&self, name: &str, limit: u64) -> Result<Bytes, TargetErrorKind> {
        let response = self.with_timeout(0, self.store.get(&self.path(name)?)).await?;
        let bytes = response.meta.size;
        if bytes > limit {
            return Err(TargetErrorKind::TooLarge { bytes, limit });
        }
        self.with_timeout(bytes, response.bytes()).await
    }

    /// Returns whether the object has exactly this content.
    pub(super) async fn has_content(&self, name: &str, bytes: &[u8]) -> Result<bool, TargetErrorKind> {
        let response = self.with_timeout(0, self.store.get(&self.path(name)?)).await?;
        let compare = async {
            let mut rest = bytes;
            let mut chunks = response.into_stream();
            while let Some(chunk) = chunks.try_next().await? {
                let Some(after) = rest.strip_prefix(chunk.as_ref()) else { return Ok(false) };
                rest = after;
            }
            Ok(rest.is_empty())
        };
        self.with_timeout(bytes.len() as u64, compare).await
    }

    pub(super) async fn list(&self, prefix: &str) -> Result<Vec<StoredObject>, TargetErrorKind> {
        let mut listing = Vec::new();
        let path = self.path(prefix)?;
        let mut objects = self.store.list(Some(&path));
        while let Some(object) = self.with_timeout(0, objects.try_next()).await? {
            // Web consoles create an object with the name of the directory itself.
            if let Some(name) = self.relative_name(&object.location) {
                let modified_ms = u64::try_from(object.last_modified.timestamp_millis()).unwrap_or_default();
                listing.push(StoredObject { name: name.to_owned(), bytes: object.size, modified_ms });
            }
        }
        Ok(listing)
    }

    /// Returns the name of any existing object.
    pub(super) async fn find_any_object(&self) -> Result<Option<String>, TargetErrorKind> {
        let path = self.path("")?;
        let mut objects = self.store.list(Some(&path));
        while let Some(object) = self.with_timeout(0, objects.try_next()).await? {
            if let Some(name) = self.relative_name(&object.location) {
                return Ok(Some(name.to_owned()));
            }
        }
        Ok(None)
    }

    pub(super) async fn delete(&self, name: &str) -> Result<(), TargetErrorKind> {
        self.with_timeout(0, self.store.delete(&self.path(name)?)).await
    }

    fn path(&self, name: &str) -> Result<Path, TargetErrorKind> {
        let full_name = [self.prefix.as_str(), name]
            .into_iter()
            .filter(|segment| !segment.is_empty())
            .collect::<Vec<_>>()
            .join("/");
        Path::parse(full_name).map_err(|error| TargetErrorKind::Rejected(error.to_string()))
    }

    /// Returns an object's name relative to the prefix.
    fn relative_name<'a>(&self, path: &'a Path) -> Option<&'a str> {
        let name = path.as_ref().strip_prefix(&self.prefix)?;
        if self.prefix.is_empty() { Some(name) } else { name.strip_prefix('/') }
    }

    /// Runs a request with a timeout that allows for transferring `bytes`.
    async fn with_timeout<T>(
        &self,
        bytes: u64,
        work: impl Future<Output = object_store::Result<T>>,
    ) -> Result<T, TargetErrorKind> {
        let limit = self.base_timeout + Duration::from_secs(bytes / MIN_BYTES_PER_SECOND);
        let result = tokio::time::timeout(limit, work).await;
        result.map_err(|_| TargetErrorKind::TimedOut(limit.as_secs()))?.map_err(|error| classify_error(&error))
    }
}

/// Omits the store, which contains the credentials.
impl fmt::Debug for BucketStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BucketStore").field("prefix", &self.prefix).finish_non_exhaustive()
    }
}

/// Converts an `object_store` error. Those contain URLs, headers and whole responses, so only the useful part is kept.
fn classify_error(error: &object_store::Error) -> TargetErrorKind {
    let text = error.to_string();
    let code = text.split_once("<Code>").and_then(|(_, rest)| rest.split_once("</Code>")).map(|(code, _)| code);
    let code = code.filter(|code| code.len() <= 64 && code.bytes().all(|byte| byte.is_ascii_alphanumeric()));
    let error_code = match (code, error) {
        (Some("NoSuchBucket"), _) => return TargetErrorKind::BucketNotFound,
        (_, object_store::Error::AlreadyExists { .. }) => return io::Error::from(io::ErrorKind::AlreadyExists).into(),
        (_, object_store::Error::NotFound { .. }) => return TargetErrorKind::ObjectNotFound,
        (Some("QuotaExceeded" | "XMinioStorageFull" | "XMinioAdminBucketQuotaExceeded"), _) => {
            return TargetErrorKind::StorageFull;
        }
        (Some(code), _) if RETRYABLE_CODES.contains(&code) => return TargetErrorKind::Busy(code.to_owned()),
        (Some(code), _) => code,
        (None, object_store::Error::PermissionDenied { .. } | object_store::Error::Unauthenticated { .. }) => {
            "AccessDenied"
        }
        (None, _) => return TargetErrorKind::Unreachable(describe_root_cause(error)),
    };
    let hint = match error_code {
        "InvalidAccessKeyId" | "SignatureDoesNotMatch" => ": the keys in the credentials are not valid for this store",
        "ExpiredToken" | "InvalidToken" => ": the session token has expired; put new keys in the credentials file",
        "RequestTimeTooSkewed" => ": the clock of this machine or of the store is wrong",
        "AuthorizationHeaderMalformed" | "PermanentRedirect" | "IllegalLocationConstraintException" => {
            ": set the bucket's `region` in the credentials file"
        }
        "AccessDenied" => ": the keys do not have permission for this operation",
        _ => "",
    };
    TargetErrorKind::Rejected(format!("{error_code}{hint}"))
}

/// Returns the message of an error's root cause. The outer messages repeat URLs.
pub(super) fn describe_root_cause(error: &dyn Error) -> String {
    let mut root_cause = error;
    while let Some(source) = root_cause.source() {
        root_cause = source;
    }
    let text = root_cause.to_string();
    let hint = if text.contains("UnknownIssuer") { "; set its CA as `ca_file` in the credentials file" } else { "" };
    format!("{text}{hint}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn new_bucket(endpoint: &str) -> BucketStore {
        let settings = S3Settings { endpoint: Some(endpoint.parse().unwrap()), ..S3Settings::default() };
        BucketStore::new("woad", "a", settings).unwrap()
    }

    #[tokio::test]
    async fn unresponsive_store_times_out() {
        // The listener accepts connections but never responds.
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let silent = BucketStore {
            base_timeout: Duration::from_millis(200),
            ..new_bucket(&format!("http://{}", listener.local_addr().unwrap()))
        };
        assert!(matches!(silent.list("").await, Err(TargetErrorKind::TimedOut(_))));
        assert!(matches!(silent.put("x", Bytes::from_static(b"x")).await, Err(TargetErrorKind::TimedOut(_))));
        assert!(matches!(silent.put_if_absent("x", Bytes::from_static(b"x")).await, Err(TargetErrorKind::TimedOut(_))));
    }

    #[test]
    fn names_are_relative_to_the_prefix() {
        let bucket = new_bucket("http://127.0.0.1:1");
        assert_eq!(bucket.path("b/c").unwrap().as_ref(), "a/b/c");
        assert_eq!(bucket.relative_name(&Path::from("a/b/c")), Some("b/c"));
        assert_eq!(bucket.relative_name(&Path::from("a")), None);
        assert_eq!(bucket.relative_name(&Path::from("ab/c")), None);
    }
}
