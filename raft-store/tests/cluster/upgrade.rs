//! Tests raising the level of a cluster that the first release created.

use std::path::Path;
use std::process::Command;

use raft_store_core::Request;
use raft_store_core::cluster::ClusterError;

use crate::world::{Member, another, free_port, options, until};

/// Starts this version on the data that a node of the first release has stored.
async fn released() -> Member {
    let folder = tempfile::tempdir().unwrap();
    let stored = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/released/bcc1b0a/data.tar.gz");
    let unpacked = Command::new("tar").arg("xzf").arg(stored).arg("-C").arg(folder.path()).status().unwrap();
    assert!(unpacked.success());
    let options = options(&folder.path().join("data"), free_port());
    let node = raft_store::start(options.clone()).await.unwrap();
    Member::of(folder, node, options)
}

/// The member might be restarted with an older version, which would be locked out.
#[tokio::test(flavor = "multi_thread")]
async fn the_level_does_not_rise_while_a_member_that_has_just_stopped_is_away() {
    let mut one = released().await;
    until("it is known where it is now", || {
        one.node().control().status().members.iter().any(|member| member.peer_address == one.options.peer_advertise)
    })
    .await;
    let (mut two, mut three) = (another(&one, |_| {}).await, another(&one, |_| {}).await);
    let control = one.node().control();
    until("three vote", || control.status().members.iter().filter(|member| member.voter).count() == 3).await;
    until("all can do more", || control.upgrade_plan().possible > control.status().level).await;

    three.stop().await;
    let refused = control.raise_level(&Request::new("test")).await;
    assert!(
        matches!(&refused, Err(ClusterError::Unsafe(why)) if why.contains("node 3 does not answer")),
        "{refused:?}"
    );
    three.start().await;
    until("it is back", || control.upgrade_plan().possible > control.status().level).await;
    let raised = control.raise_level(&Request::new("test")).await;
    assert_eq!(raised, Ok(control.upgrade_plan().newest));
    for member in [&mut one, &mut two, &mut three] {
        member.stop().await;
    }
}
