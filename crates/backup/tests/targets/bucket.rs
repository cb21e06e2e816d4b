//! Tests backups in a bucket: on a real S3 server, and on one that sends misleading responses.

use std::fs::{self, Permissions};
use std::io::{BufRead as _, BufReader};
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Command, Stdio};

use axum::http::{HeaderMap, Method, StatusCode};
use axum::response::{IntoResponse as _, Response};

use crate::fake_s3::{FakeS3, InjectedFault, error_response};
use crate::fixtures::{CLUSTER, create_backup, keys};
use woad_backup::{BackupTarget, CredentialsFile, DAY_MS, RetentionPolicy, TargetErrorKind, prune, verify};

/// A write returns 200 with an error in the body.
fn write_fails_with_200(method: &Method, _: &str, _: &HeaderMap) -> Option<Response> {
    (method == Method::PUT).then(|| error_response(StatusCode::OK, "InternalError"))
}

/// A write returns 200, but nothing is stored.
fn write_is_lost(method: &Method, _: &str, _: &HeaderMap) -> Option<Response> {
    (method == Method::PUT).then(|| [("etag", "\"x\"")].into_response())
}

/// A listing returns 200 with an error in the body.
fn list_fails_with_200(method: &Method, name: &str, _: &HeaderMap) -> Option<Response> {
    (method == Method::GET && name.is_empty()).then(|| error_response(StatusCode::OK, "InternalError"))
}

/// Objects are locked: deletions are denied, and uploads require a checksum.
fn object_lock(method: &Method, _: &str, headers: &HeaderMap) -> Option<Response> {
    if method == Method::PUT && !headers.contains_key("x-amz-checksum-sha256") {
        return Some(error_response(StatusCode::BAD_REQUEST, "InvalidRequest"));
    }
    (method == Method::DELETE).then(|| error_response(StatusCode::FORBIDDEN, "AccessDenied"))
}

/// The manifest, which is the last object of a backup, is rejected.
fn rejects_manifests(method: &Method, name: &str, _: &HeaderMap) -> Option<Response> {
    (method == Method::PUT && name.ends_with("/manifest"))
        .then(|| error_response(StatusCode::FORBIDDEN, "AccessDenied"))
}

/// The oldest backup's manifest cannot be read because the store is overloaded.
fn oldest_manifest_is_throttled(method: &Method, name: &str, _: &HeaderMap) -> Option<Response> {
    let is_oldest = name.contains("-0000000000000010-") && name.ends_with("/manifest");
    (method == Method::GET && is_oldest).then(|| error_response(StatusCode::SERVICE_UNAVAILABLE, "SlowDown"))
}

/// The newest backup's manifest is on a bad disk, and the store returns 500 without an error code.
fn newest_manifest_fails_with_500(method: &Method, name: &str, _: &HeaderMap) -> Option<Response> {
    let is_newest = name.contains("-0000000000000030-") && name.ends_with("/manifest");
    (method == Method::GET && is_newest).then(|| StatusCode::INTERNAL_SERVER_ERROR.into_response())
}

/// Starts moto with TLS and creates its bucket. The script exits when its standard input is closed.
const MOTO_SERVER_SCRIPT: &str = "
import sys, threading, boto3
from moto.server import DomainDispatcherApplication, create_backend_app
from werkzeug.serving import make_server
application = DomainDispatcherApplication(create_backend_app)
server = make_server('127.0.0.1', 0, application, threaded=True, ssl_context=('cert.pem', 'key.pem'))
threading.Thread(target=server.serve_forever, daemon=True).start()
url = 'https://127.0.0.1:%d' % server.port
keys = dict(aws_access_key_id='a', aws_secret_access_key='s3cret', region_name='us-east-1')
boto3.client('s3', endpoint_url=url, verify='cert.pem', **keys).create_bucket(Bucket='woad')
print(url, flush=True)
sys.stdin.read()
";

fn open_target(address: &str, endpoint: &str) -> BackupTarget {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("keys");
    fs::write(&path, format!("access_key_id=a\nsecret_access_key=s3cret\nendpoint={endpoint}\n")).unwrap();
    fs::set_permissions(&path, Permissions::from_mode(0o600)).unwrap();
    BackupTarget::open(&address.parse().unwrap(), Some(&CredentialsFile::new(path))).unwrap()
}

#[tokio::test]
async fn real_s3_server_stores_backups() {
    let Some(python) = std::env::var_os("WOAD_PYTHON") else {
        assert!(std::env::var_os("WOAD_REQUIRE_ALL").is_none_or(|value| value != "1"), "WOAD_PYTHON is not set");
        eprintln!("not exercised: WOAD_PYTHON names no Python with moto");
        return;
    };
    let dir = tempfile::tempdir().unwrap();
    let certificate = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let ca_file = dir.path().join("cert.pem");
    fs::write(&ca_file, certificate.cert.pem()).unwrap();
    fs::write(dir.path().join("key.pem"), certificate.signing_key.serialize_pem()).unwrap();
    let mut server = Command::new(python);
    server.args(["-c", MOTO_SERVER_SCRIPT]).current_dir(dir.path()).env("NO_PROXY", "127.0.0.1");
    server.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut server = server.spawn().unwrap();
    let mut url = String::new();
    BufReader::new(server.stdout.take().unwrap()).read_line(&mut url).unwrap();
    let error = open_target("s3://woad/some/where", url.trim()).ensure_marker().await.unwrap_err().to_string();
    assert!(error.contains("set its CA as `ca_file`"), "{error}");
    let url = &format!("{}\nca_file={}", url.trim(), ca_file.display());

    let target = open_target("s3://woad/some/where", url);
    for day in 1..=3 {
        create_backup(&target, &keys(1), day, day * DAY_MS).await.unwrap();
    }
    let incarnation = target.load_catalogue().await.unwrap().incarnations.remove(0);
    assert_eq!((incarnation.cluster.as_str(), incarnation.backups.len()), (CLUSTER, 3));
    verify(&target, &incarnation.backups[0], &keys(1), |_, _| {}).await.unwrap();
    let policy = RetentionPolicy { keep: Some(1), keep_for_ms: None };
    let pruned = prune(&target, CLUSTER, policy, &keys(1), None).await.unwrap();
    assert_eq!((pruned.removed.len(), pruned.undeletable.len()), (2, 0));
    let incarnation = target.load_catalogue().await.unwrap().incarnations.remove(0);
    assert_eq!(
        (incarnation.backups.len(), incarnation.backups[0].manifest.metadata.index, incarnation.incomplete.len()),
        (1, 3, 0)
    );

    // Another prefix in the same bucket is empty; the bucket itself is not.
    assert!(open_target("s3://woad/some", url).ensure_marker().await.unwrap_err().to_string().contains("where/"));
    open_target("s3://woad/some/where-else", url).ensure_marker().await.unwrap();
    let error = open_target("s3://none/x", url).ensure_marker().await.unwrap_err();
    assert!(matches!(error.kind, TargetErrorKind::BucketNotFound), "{error}");

    drop(server.stdin.take());
    server.wait().unwrap();
}

#[tokio::test]
async fn false_success_response_does_not_produce_a_backup() {
    let store = FakeS3::start().await;
    let target = open_target("s3://woad", &format!("http://{}", store.address));
    assert!(!format!("{target:?}").contains("s3cret"));
    target.ensure_marker().await.unwrap();
    for fault in [write_fails_with_200 as InjectedFault, write_is_lost] {
        store.set_fault(Some(fault));
        let error = create_backup(&target, &keys(1), 1, DAY_MS).await.unwrap_err().to_string();
        assert!(error.contains("InternalError") || error.contains("reads back differently"), "{error}");
        assert!(!error.contains("s3cret"));
        store.set_fault(None);
        assert!(target.load_catalogue().await.unwrap().incarnations.is_empty());
    }
    create_backup(&target, &keys(1), 1, DAY_MS).await.unwrap();
    store.set_fault(Some(list_fails_with_200));
    assert!(target.load_catalogue().await.unwrap_err().to_string().contains("InternalError"));
}

#[tokio::test]
async fn failed_backup_is_cleaned_up_if_deletion_is_allowed() {
    let store = FakeS3::start().await;
    let target = open_target("s3://woad", &format!("http://{}", store.address));
    target.ensure_marker().await.unwrap();
    store.set_fault(Some(rejects_manifests));
    let error = create_backup(&target, &keys(1), 1, DAY_MS).await.unwrap_err().to_string();
    assert!(error.contains("AccessDenied"), "{error}");
    let remaining_keys: Vec<String> = store.objects.lock().unwrap().keys().cloned().collect();
    assert_eq!(remaining_keys, ["woad-backups.json"]);
}

#[tokio::test]
async fn unreadable_manifest_affects_neither_other_backups_nor_its_own_log() {
    let store = FakeS3::start().await;
    let target = open_target("s3://woad", &format!("http://{}", store.address));
    for index in [10, 20, 30] {
        create_backup(&target, &keys(1), index, index * DAY_MS).await.unwrap();
    }
    for (first, last) in [(1, 10), (11, 20), (21, 30)] {
        let key = format!("{CLUSTER}/log/1970-01-02T00-00-00Z-{first:016}-{last:016}-abcdefgh");
        store.objects.lock().unwrap().insert(key, "x".into());
    }
    for (error, unread, others) in
        [(newest_manifest_fails_with_500 as InjectedFault, 30, [10, 20]), (oldest_manifest_is_throttled, 10, [20, 30])]
    {
        store.set_fault(Some(error));
        let incarnation = target.load_incarnation(CLUSTER).await.unwrap().unwrap();
        assert_eq!(incarnation.damaged.iter().map(|damaged| damaged.index).collect::<Vec<_>>(), [unread]);
        assert!(incarnation.damaged[0].reason.contains("cannot be read"), "{}", incarnation.damaged[0].reason);
        assert_eq!(incarnation.backups.iter().map(|backup| backup.manifest.metadata.index).collect::<Vec<_>>(), others);
        verify(&target, &incarnation.backups[0], &keys(1), |_, _| {}).await.unwrap();
    }
    // The log from the temporarily unreadable backup up to the others must be kept.
    let policy = RetentionPolicy { keep: Some(1), keep_for_ms: None };
    let pruned = prune(&target, CLUSTER, policy, &keys(1), None).await.unwrap();
    assert_eq!((pruned.removed.len(), pruned.removed_segments), (1, 1));
    store.set_fault(None);
    let incarnation = target.load_incarnation(CLUSTER).await.unwrap().unwrap();
    assert_eq!(incarnation.backups[0].manifest.metadata.index, 10);
    let chain = incarnation.segments_after(10);
    assert_eq!((chain.segments.last().map(|last| last.last_index), chain.gap), (Some(30), None));
}

#[tokio::test]
async fn store_with_object_lock_accepts_backups_and_reports_denied_deletions() {
    let store = FakeS3::start().await;
    store.set_fault(Some(object_lock));
    let target = open_target("s3://woad/a", &format!("http://{}", store.address));
    for day in 1..=3 {
        let created = create_backup(&target, &keys(1), day, day * DAY_MS).await.unwrap();
        verify(&target, &created, &keys(1), |_, _| {}).await.unwrap();
    }
    let before = store.objects.lock().unwrap().clone();
    let policy = RetentionPolicy { keep: Some(1), keep_for_ms: None };
    let pruned = prune(&target, CLUSTER, policy, &keys(1), None).await.unwrap();
    assert_eq!((pruned.removed.len(), pruned.kept.len(), pruned.undeletable.len()), (0, 1, 2));
    assert!(pruned.undeletable[0].reason.contains("AccessDenied"));
    assert_eq!(*store.objects.lock().unwrap(), before);
}

#[tokio::test]
async fn paginated_listings_are_read_completely() {
    let store = FakeS3::start().await;
    let target = open_target("s3://woad", &format!("http://{}", store.address));
    create_backup(&target, &keys(1), 2990, DAY_MS).await.unwrap();
    for index in 1..=3000 {
        let key = format!("{CLUSTER}/log/1970-01-02T00-00-00Z-{index:016}-{index:016}-abcdefgh");
        store.objects.lock().unwrap().insert(key, "x".into());
    }
    let other = "other/log/1970-01-02T00-00-00Z-0000000000000001-0000000000000001-abcdefgh";
    store.objects.lock().unwrap().insert(other.to_owned(), "x".into());
    let incarnation = target.load_catalogue().await.unwrap().incarnations.remove(0);
    assert_eq!(incarnation.segments_after(0).segments.len(), 3000);
    let pruned = prune(&target, CLUSTER, RetentionPolicy::default(), &keys(1), None).await.unwrap();
    assert_eq!(pruned.removed_segments, 2990);
    assert!(store.objects.lock().unwrap().contains_key(other), "another cluster's object is kept");
    assert_eq!(target.load_catalogue().await.unwrap().incarnations[0].segments_after(2990).segments.len(), 10);
}
