//! Tests shutdown, restart, and data directories that must not be opened.

use std::fs;
use std::io::Write as _;
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

use raft_store::{DataDirState, StartError, inspect_data_dir};
use raft_store_core::Freshness;
use rustix::fs::{CWD, Mode, OFlags, mkfifoat};
use tokio::sync::Notify;
use tokio::task::block_in_place;
use tokio::time::timeout;

use crate::fixture::{
    TestMember, free_port, get, init_member, insert, join_member, new_item, test_options, wait_until,
};

/// Turns a hang into a failure that names the step.
const TIME_LIMIT: Duration = Duration::from_secs(60);

async fn expect_start_error(member: &TestMember) -> StartError {
    match raft_store::start(member.options.clone()).await {
        Ok(_) => panic!("the node started, but must fail"),
        Err(error) => error,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn stopped_member_restarts_with_all_its_data() {
    let mut node1 = init_member(|_| {}).await;
    for round in 0..3 {
        assert!(insert(&node1.store(), round, new_item(round)).await.unwrap());
        node1.stop().await;
        node1.start().await;
        wait_until("node 1 is the leader", || node1.node().control().status().leader.is_some()).await;
        for id in 0..=round {
            assert_eq!(get(&node1.store(), Freshness::Linearizable, id).await.unwrap(), Some(new_item(id)));
        }
    }
    // A second shutdown has no effect, and later requests still get a response.
    let store = node1.store();
    node1.node().shutdown().await;
    node1.node().shutdown().await;
    assert!(get(&store, Freshness::Linearizable, 1).await.is_err());
    assert!(insert(&store, 9, new_item(9)).await.is_err());
}

/// Asserts that the shutdown lasts until `unblock` is called, and that the member can then start immediately.
async fn assert_shutdown_waits(member: &mut TestMember, unblock: impl FnOnce()) {
    {
        // Not `TestMember::stop`, which waits for the lock itself.
        let node = member.node.take().unwrap();
        let mut shutdown = std::pin::pin!(node.shutdown());
        let ended_early = timeout(Duration::from_secs(2), &mut shutdown).await.is_ok();
        unblock();
        assert!(!ended_early, "the shutdown finished while a task still used the database");
        assert!(timeout(TIME_LIMIT, shutdown).await.is_ok(), "the shutdown did not finish after the task did");
    }
    member.start().await;
    member.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn shutdown_waits_for_a_background_task_that_is_blocked_on_a_file() {
    let mut node1 = init_member(|options| options.debug_certificate_lifetime = Some(Duration::from_secs(3))).await;
    // Certificate renewal reads this file. A FIFO in its place blocks the read, as a slow disk would.
    let path = node1.options.data_dir.join("ca.der");
    let authorities = fs::read(&path).unwrap();
    let temporary = path.with_extension("test");
    mkfifoat(CWD, &temporary, Mode::RUSR | Mode::WUSR).unwrap();
    fs::rename(&temporary, &path).unwrap();
    // A non-blocking open for writing fails until the reader has opened the FIFO.
    let mut fifo = None;
    wait_until("certificate renewal opens the file", || {
        fifo = rustix::fs::open(&path, OFlags::WRONLY | OFlags::NONBLOCK | OFlags::CLOEXEC, Mode::empty()).ok();
        fifo.is_some()
    })
    .await;
    let mut fifo = fs::File::from(fifo.unwrap());
    fs::write(&temporary, &authorities).unwrap();
    fs::rename(&temporary, &path).unwrap();

    assert_shutdown_waits(&mut node1, move || fifo.write_all(&authorities).unwrap()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn shutdown_waits_for_a_blocked_peer_request() {
    let mut node1 = init_member(|_| {}).await;
    let mut node2 = join_member(&node1, |_| {}).await;
    let (unblock, unblocked) = mpsc::channel::<()>();
    let unblocked = Mutex::new(unblocked);
    let blocked = Arc::new(Notify::new());
    let notify_blocked = Arc::clone(&blocked);
    node2.node().control().set_query_handler(Arc::new(move |_| {
        notify_blocked.notify_one();
        block_in_place(|| unblocked.lock().unwrap().recv().unwrap_err());
        None
    }));
    let request_until_blocked = async {
        while timeout(Duration::from_millis(10), blocked.notified()).await.is_err() {
            node1.node().control().query_members("version").await;
        }
    };
    assert!(timeout(TIME_LIMIT, request_until_blocked).await.is_ok(), "no request reached the other node");

    assert_shutdown_waits(&mut node2, move || drop(unblock)).await;
    node1.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn member_dropped_without_a_shutdown_can_restart() {
    let mut node1 = init_member(|_| {}).await;
    assert!(insert(&node1.store(), 1, new_item(1)).await.unwrap());
    drop(node1.node.take());
    for _ in 0..100 {
        if let Ok(node) = raft_store::start(node1.options.clone()).await {
            node1.node = Some(node);
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert!(get(&node1.store(), Freshness::Local, 1).await.unwrap().is_some());
    node1.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn data_directory_allows_one_process_and_one_member() {
    let mut node1 = init_member(|_| {}).await;
    let error = expect_start_error(&node1).await;
    assert!(matches!(error, StartError::Locked(_)), "{error}");
    node1.stop().await;
    let error = raft_store::init(node1.options.clone()).await.err().unwrap();
    assert!(matches!(error, StartError::AlreadyMember { node: 1, .. }), "{error}");

    let fresh = tempfile::tempdir().unwrap();
    assert_eq!(inspect_data_dir(fresh.path()).unwrap(), DataDirState::Fresh);
    let error = raft_store::start(test_options(fresh.path(), free_port())).await.err().unwrap();
    assert!(matches!(error, StartError::NotMember), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn directories_that_mix_nodes_or_clusters_are_rejected() {
    let mut node1 = init_member(|_| {}).await;
    let mut node2 = join_member(&node1, |_| {}).await;
    let mut foreign = init_member(|_| {}).await;
    for member in [&mut node1, &mut node2, &mut foreign] {
        member.stop().await;
    }
    let data_dir = |member: &TestMember| member.options.data_dir.clone();

    // The certificate of another node, then that of another cluster.
    for other in [&node2, &foreign] {
        fs::rename(data_dir(&node1).join("peer"), data_dir(&node1).join("own")).unwrap();
        fs::rename(data_dir(other).join("peer"), data_dir(&node1).join("peer")).unwrap();
        let error = expect_start_error(&node1).await;
        assert!(matches!(error, StartError::MismatchedFiles(_)), "{error}");
        fs::rename(data_dir(&node1).join("peer"), data_dir(other).join("peer")).unwrap();
        fs::rename(data_dir(&node1).join("own"), data_dir(&node1).join("peer")).unwrap();
    }
    // The database of another node, then that of another cluster, then none at all.
    fs::rename(data_dir(&node1).join("db"), data_dir(&node1).join("own")).unwrap();
    for other in [&node2, &foreign] {
        fs::rename(data_dir(other).join("db"), data_dir(&node1).join("db")).unwrap();
        let error = expect_start_error(&node1).await;
        assert!(matches!(error, StartError::MismatchedFiles(_)), "{error}");
        fs::rename(data_dir(&node1).join("db"), data_dir(other).join("db")).unwrap();
    }
    let error = expect_start_error(&node1).await;
    assert!(
        matches!(error, StartError::Damaged { .. }),
        "a voter without its database must be reported as damaged: {error}"
    );
    assert!(!data_dir(&node1).join("db").exists(), "an empty database must not be created");
    fs::rename(data_dir(&node1).join("own"), data_dir(&node1).join("db")).unwrap();
    // The member file no longer identifies the directory's owner.
    let member = fs::read_to_string(data_dir(&node1).join("member")).unwrap();
    for nonsense in ["", "1", "x y", "2 invalid"] {
        fs::write(data_dir(&node1).join("member"), nonsense).unwrap();
        let error = expect_start_error(&node1).await;
        assert!(matches!(error, StartError::MismatchedFiles(_)), "{error}");
    }
    fs::write(data_dir(&node1).join("member"), member).unwrap();
    node1.start().await;
    node1.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn port_in_use_is_reported_and_a_retry_succeeds() {
    let mut node1 = init_member(|_| {}).await;
    node1.stop().await;
    let busy_port = std::net::TcpListener::bind(node1.options.peer_listen).unwrap();
    let error = expect_start_error(&node1).await;
    assert!(matches!(error, StartError::Io(_)), "{error}");
    drop(busy_port);
    node1.start().await;
    node1.stop().await;
}
