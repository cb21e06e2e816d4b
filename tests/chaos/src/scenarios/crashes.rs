//! F57: crashes at chosen points. Instead of using fail-points in the code, strace kills a node as it enters a chosen
//! system call: before a flush, between a write and its flush, or before a rename. This reaches the same points in the
//! binary that operators run.

use std::time::Duration;

use anyhow::Result;

use crate::act::Act;
use crate::cli::Profile;
use crate::field::tracer::Tracer;
use crate::scenario::Row;
use crate::verdict::Must as _;
use crate::world::Stage;

/// A node under load makes the system call within this time. The scenario does not wait for a later one.
const COMES: Duration = Duration::from_secs(8);
/// A sample of crash points: the system calls, and the occurrence at which the node is killed.
const SAMPLE: [(&str, u32); 3] =
    [("fdatasync,fsync", 2), ("write,pwrite64,writev", 40), ("rename,renameat,renameat2", 1)];
const ALL: [(&str, u32); 10] = [
    ("fdatasync,fsync", 1),
    ("fdatasync,fsync", 7),
    ("write,pwrite64,writev", 3),
    ("write,pwrite64,writev", 111),
    ("rename,renameat,renameat2", 1),
    ("unlink,unlinkat", 1),
    ("link,linkat", 1),
    ("mkdir,mkdirat", 1),
    ("rmdir", 1),
    ("sendto,sendmsg", 33),
];

pub(super) const ROWS: &[Row] = &[
    Row {
        ids: &["F57"],
        name: "nodes crash as they enter a flush, a write or a rename",
        profile: Profile::Gate,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(moments(act, &SAMPLE))),
    },
    Row {
        ids: &["F57"],
        name: "the leader and followers crash at ten crash points",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(moments(act, &ALL))),
    },
    // A separate scenario: twenty crashes, some of them awaited in vain, would exceed the timeout of one scenario.
    Row {
        ids: &["F57"],
        name: "the same ten crash points, with the roles swapped",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(turned(act))),
    },
    Row {
        ids: &["F01", "F02"],
        name: "twelve nodes are killed at random times",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(random(act))),
    },
];

async fn moments(act: &mut Act, moments: &[(&str, u32)]) -> Result<()> {
    let mut reached = Vec::new();
    for (number, (calls, when)) in moments.iter().enumerate() {
        let place = if number % 2 == 0 { act.world.leader().await? } else { act.world.follower().await? };
        if act.dies_at(place, calls, *when).await? {
            reached.push(format!("{calls} {when}"));
        }
        act.flows().await.must("I14", "after a crash")?;
    }
    act.note(format!("reached {} of {} crash points: {}", reached.len(), moments.len(), reached.join("; ")));
    Ok(())
}

async fn turned(act: &mut Act) -> Result<()> {
    let mut turned = ALL;
    turned.rotate_left(1);
    moments(act, &turned).await
}

async fn random(act: &mut Act) -> Result<()> {
    for number in 0_u64..12 {
        let places = act.world.running();
        let seed = number.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        let at = usize::try_from(seed >> 33)? % places.len();
        let Some(place) = places.get(at).copied() else { continue };
        act.hold(Duration::from_millis(seed >> 40 & 0x1ff)).await;
        act.node_mut(place)?.kill().await?;
        act.activated(1);
        act.restart(place).await?;
    }
    Ok(())
}

impl Act {
    /// Kills a node when it reaches the crash point, and returns whether it did reach it. The node is running again on
    /// return.
    async fn dies_at(&mut self, place: usize, calls: &str, when: u32) -> Result<bool> {
        let process = self.node(place)?.process()?;
        let tracer = Tracer::attach(self.field.folder(), process, calls, &format!("signal=KILL:when={when}"))?;
        let ended = tokio::time::timeout(COMES, self.node_mut(place)?.exited()).await;
        drop(tracer);
        let died = ended.is_ok();
        if !died {
            self.node_mut(place)?.kill().await?;
        }
        self.activated(usize::from(died));
        self.restart(place).await?;
        Ok(died)
    }
}
