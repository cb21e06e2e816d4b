//! Fixtures: a test table, and clusters of real members on loopback.

use std::fs::File;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use prost::Message;
use raft_store::{CompactionPolicy, Node, NodeOptions, RecoveryBundle, Watermarks};
use raft_store_core::cluster::JoinOptions;
use raft_store_core::{
    AbortError, Freshness, Index, IndexId, RecordSet, SetAccessPath, SetId, Store, StoreError, StoreRequest, Table,
    TableId, Timestamp, TxDecision, UniqueIndex,
};
use tempfile::TempDir;

/// The table of named items, each with an owner.
pub(crate) struct Items;

#[derive(Clone, PartialEq, Message)]
pub(crate) struct Item {
    #[prost(string, tag = "1")]
    pub name: String,
    #[prost(string, tag = "2")]
    pub owner: String,
    #[prost(uint64, tag = "3")]
    pub count: u64,
    #[prost(uint64, tag = "4")]
    pub expires_ms: u64,
}

pub(crate) struct ByName;
impl Index for ByName {
    type Table = Items;
    type Key = String;
    const ID: IndexId = IndexId(9001);
    const NAME: &'static str = "name";
    const UNIQUE: bool = true;
    fn keys(_: &u64, row: &Item) -> Vec<String> {
        vec![row.name.clone()]
    }
}
impl UniqueIndex for ByName {}

pub(crate) struct ByOwner;
impl Index for ByOwner {
    type Table = Items;
    type Key = String;
    const ID: IndexId = IndexId(9002);
    const NAME: &'static str = "owner";
    const UNIQUE: bool = false;
    fn keys(_: &u64, row: &Item) -> Vec<String> {
        vec![row.owner.clone()]
    }
}

pub(crate) struct ItemsOfOwner;
impl RecordSet for ItemsOfOwner {
    type Table = Items;
    type Prefix = String;
    const ID: SetId = SetId(9001);
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(IndexId(9002));
    fn prefixes(_: &u64, row: &Item) -> Vec<String> {
        vec![row.owner.clone()]
    }
}

impl Table for Items {
    type Key = u64;
    type Row = Item;
    type Indexes = (ByName, ByOwner);
    type Sets = (ItemsOfOwner,);
    const ID: TableId = TableId(9001);
    const NAME: &'static str = "things";
    fn expires(row: &Item) -> Option<Timestamp> {
        (row.expires_ms != 0).then_some(Timestamp(row.expires_ms))
    }
}

pub(crate) fn new_item(id: u64) -> Item {
    Item { name: format!("thing-{id}"), owner: "system".to_owned(), count: 0, expires_ms: 0 }
}

/// Returns a port that no other test gets, even while its member is stopped.
pub(crate) fn free_port() -> u16 {
    crate::ports::free().unwrap().port()
}

pub(crate) fn test_options(dir: &Path, port: u16) -> NodeOptions {
    let listen: SocketAddr = format!("127.0.0.1:{port}").parse().unwrap();
    NodeOptions {
        data_dir: dir.to_owned(),
        peer_listen: listen,
        peer_advertise: listen.to_string(),
        peer_addresses: std::collections::BTreeMap::new(),
        cluster_key_file: None,
        debug_fsync_delay: None,
        debug_certificate_lifetime: None,
        compaction: CompactionPolicy::default(),
        watermarks: Watermarks::default(),
        tables: vec![raft_store_core::TableDescriptor::for_table::<Items>()],
        late_indexes: Vec::new(),
        version: "test".to_owned(),
        audit_observer: None,
    }
}

/// One member and its data directory.
pub(crate) struct TestMember {
    _dir: TempDir,
    pub options: NodeOptions,
    pub node: Option<Node>,
}

impl TestMember {
    /// Wraps a node that was opened elsewhere.
    pub(crate) fn new(dir: TempDir, node: Node, options: NodeOptions) -> Self {
        Self { _dir: dir, options, node: Some(node) }
    }

    pub(crate) fn store(&self) -> Store {
        self.node.as_ref().unwrap().store()
    }

    /// Stops the member. Also waits for disk work that outlasts the shutdown, such as a snapshot; in a real node, that
    /// work ends with the process.
    pub(crate) async fn stop(&mut self) {
        if let Some(node) = self.node.take() {
            let lock = File::open(self.options.data_dir.join("woad.lock")).unwrap();
            node.shutdown().await;
            wait_until("the data directory is unlocked", || lock.try_lock().is_ok()).await;
            lock.unlock().unwrap();
        }
    }

    pub(crate) fn node(&self) -> &Node {
        self.node.as_ref().unwrap()
    }

    pub(crate) async fn start(&mut self) {
        self.node = Some(raft_store::start(self.options.clone()).await.unwrap());
    }
}

pub(crate) async fn init_member(configure: impl Fn(&mut NodeOptions)) -> TestMember {
    init_member_with_bundle(configure).await.0
}

pub(crate) async fn init_member_with_bundle(configure: impl Fn(&mut NodeOptions)) -> (TestMember, RecoveryBundle) {
    let dir = tempfile::tempdir().unwrap();
    let port = free_port();
    let mut options = test_options(dir.path(), port);
    configure(&mut options);
    let (node, bundle) = raft_store::init(options.clone()).await.unwrap();
    (TestMember { _dir: dir, options, node: Some(node) }, bundle)
}

pub(crate) async fn join_member(existing: &TestMember, configure: impl Fn(&mut NodeOptions)) -> TestMember {
    join_member_as(existing, JoinOptions::default(), configure).await
}

pub(crate) async fn join_member_as(
    existing: &TestMember,
    join_options: JoinOptions,
    configure: impl Fn(&mut NodeOptions),
) -> TestMember {
    let control = existing.node.as_ref().unwrap().control();
    let token =
        control.create_join_token(&StoreRequest::new("test"), Duration::from_secs(60), join_options).await.unwrap();
    let dir = tempfile::tempdir().unwrap();
    let port = free_port();
    let mut options = test_options(dir.path(), port);
    configure(&mut options);
    let node = raft_store::join(options.clone(), &token.token).await.unwrap();
    TestMember { _dir: dir, options, node: Some(node) }
}

/// Starts a cluster of three voters.
pub(crate) async fn start_cluster(configure: impl Fn(&mut NodeOptions)) -> Vec<TestMember> {
    start_cluster_with_bundle(configure).await.0
}

/// Starts a cluster of three voters, and also returns the recovery bundle.
pub(crate) async fn start_cluster_with_bundle(
    configure: impl Fn(&mut NodeOptions),
) -> (Vec<TestMember>, RecoveryBundle) {
    let (first_member, bundle) = init_member_with_bundle(&configure).await;
    let second_member = join_member(&first_member, &configure).await;
    let third_member = join_member(&first_member, &configure).await;
    let members = vec![first_member, second_member, third_member];
    wait_until("three voters", || {
        members.iter().all(|member| {
            let status = member.node.as_ref().unwrap().control().status();
            status.members.iter().filter(|member| member.voter).count() == 3 && status.leader.is_some()
        })
    })
    .await;
    (members, bundle)
}

/// Waits until a running member is the leader of the newest term that any member knows, and returns its index in
/// `members`.
pub(crate) async fn wait_for_leader(members: &[TestMember]) -> usize {
    let mut leader = None;
    wait_until("a member leads", || {
        let statuses: Vec<_> = members.iter().map(|member| Some(member.node.as_ref()?.control().status())).collect();
        let newest = statuses.iter().flatten().map(|status| status.term).max();
        leader = statuses.iter().position(|status| {
            status.as_ref().is_some_and(|status| status.state == "leader" && Some(status.term) == newest)
        });
        leader.is_some()
    })
    .await;
    leader.unwrap()
}

/// Waits for a condition, which must become true within a minute.
pub(crate) async fn wait_until(description: &str, mut condition: impl FnMut() -> bool) {
    for _ in 0..1200 {
        if condition() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    panic!("never: {description}");
}

pub(crate) async fn insert(store: &Store, id: u64, row: Item) -> Result<bool, StoreError> {
    let response = store
        .transact(&StoreRequest::new("test"), |tx| {
            Ok(match tx.insert::<Items>(id, row.clone())? {
                Ok(()) => TxDecision::Commit(true),
                Err(_) => TxDecision::NoWrite(false),
            })
        })
        .await?;
    Ok(response.value)
}

pub(crate) async fn get(store: &Store, freshness: Freshness, id: u64) -> Result<Option<Item>, StoreError> {
    let response = store
        .view(&StoreRequest::new("test"), freshness, |view| {
            Ok::<_, AbortError>(view.get::<Items>(&id)?.map(|stored| stored.row))
        })
        .await?;
    Ok(response.value)
}
