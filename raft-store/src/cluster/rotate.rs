//! Rotation of the cluster key and the CA: the steps of each node and of the leader (store.md 22).

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::cluster::{ClusterError, RotationStatus};
use raft_store_core::{Abort, Freshness, NodeId, Request, StoreError, Timestamp, TxDecision, View};
use rustls_pki_types::CertificateDer;
use tokio::time::Instant;
use tonic::Status;
use zeroize::Zeroizing;

use super::{Cluster, nodes};
use crate::proto;
use crate::renewal::Credentials;
use crate::trust::keyring::{self, DataKey};
use crate::trust::rotation::{self, ConfirmationRow, RotationRow, What};
use crate::trust::{CaPin, ClusterCa, ClusterKey, RecoveryBundle, cluster_record, earlier_keys};

/// Time limit for a read of the state and for a step.
const WITHIN: Duration = Duration::from_secs(2);
/// How long to wait for a peer's response when requesting the new cluster key.
const KEY_WAIT: Duration = Duration::from_millis(800);

/// How long a new cluster key is kept although the state shows no rotation. This exceeds the time that the transaction
/// starting a rotation can take. If the key were deleted, no node would have it when the rotation starts.
const BEGINNING: Duration = Duration::from_secs(30);

/// The printable recovery bundle. A secret.
pub(super) type Bundle = Zeroizing<String>;

/// The rotations recorded in the replicated state.
struct Seen {
    trusted: Vec<CertificateDer<'static>>,
    key: Option<RotationRow>,
    authority: Option<RotationRow>,
    noted: ConfirmationRow,
    /// Whether all nodes are ready for the leader's next step.
    ready: bool,
    /// Whether the CA's key is sealed with a data key that is no longer used for sealing.
    reseal: bool,
}

impl Seen {
    fn of(view: &View<'_>, node: u64, sealing: Option<u32>) -> Result<Self, Abort> {
        let (key, authority) = (rotation::running(view, What::ClusterKey)?, rotation::running(view, What::Authority)?);
        let nodes = nodes::present_nodes(view)?;
        let current = match (&authority, &key) {
            (Some(row), _) => Some((What::Authority, row)),
            (None, Some(row)) => Some((What::ClusterKey, row)),
            (None, None) => None,
        };
        let ready = match current {
            Some((what, row)) => rotation::awaited(view, what, row, &nodes)?.is_empty(),
            None => false,
        };
        let reseal = match sealing {
            Some(sealing) if current.is_none() => cluster_record::sealed_under_another(view, sealing)?,
            _ => false,
        };
        let noted = rotation::confirmation(view, node)?;
        Ok(Self { trusted: rotation::trusted(view)?, key, authority, noted, ready, reseal })
    }

    const fn rotates(&self) -> bool {
        self.key.is_some() || self.authority.is_some()
    }
}

/// The key material for a new rotation, generated before its transaction.
pub(super) struct Fresh {
    /// The current cluster key.
    held: Arc<ClusterKey>,
    key: ClusterKey,
    /// The key of an unfinished rotation that this one supersedes. Nodes that already had it have sealed backups with
    /// it.
    given_up: Option<ClusterKey>,
    /// The previous keys that the new recovery bundle also contains.
    earlier: Vec<ClusterKey>,
    wrappings: Vec<(u32, keyring::Wrapping)>,
    authority: ClusterCa,
}

fn stopped(error: impl std::fmt::Display) -> ClusterError {
    tracing::error!(%error, "failed to start a rotation");
    ClusterError::Unsafe(error.to_string())
}

impl Cluster {
    fn trust_request() -> Request {
        Request { id: "trust".to_owned(), within: WITHIN }
    }

    fn seen_here(&self) -> Option<Seen> {
        let kv = self.shared.view().ok()?;
        let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
        Seen::of(&view, self.node, self.sealer.sealing()).ok()
    }

    /// Brings this node's trusted CAs and cluster key in line with the replicated state. A cheap local read shows
    /// whether there is anything to do. If so, a linearizable read decides what, because a replica that is catching up
    /// still shows old rotations.
    pub(crate) async fn keep_trust(&self, credentials: &Credentials) {
        let Some(here) = self.seen_here().filter(|seen| !seen.trusted.is_empty()) else { return };
        let idle =
            !here.rotates() && !here.reseal && credentials.tls.trusts(&here.trusted) && !self.files.has_next_key();
        if idle {
            return;
        }
        let request = Self::trust_request();
        let looked = self
            .inside
            .view(&request, Freshness::Linearizable, |view| Seen::of(view, self.node, self.sealer.sealing()));
        let Ok(seen) = looked.await.map(|done| done.answer) else { return };
        if seen.trusted.is_empty() {
            return;
        }
        if let Err(error) = tokio::task::block_in_place(|| self.follow_authorities(credentials, &seen)) {
            tracing::error!(%error, "failed to install the cluster's CA certificates");
            return;
        }
        if let Err(error) = self.follow_key(&seen).await {
            tracing::error!(%error, "failed to store the new cluster key; the rotation waits for this node");
            return;
        }
        self.note(credentials, &seen).await;
        if self.raft.as_leader().is_ok() {
            self.go_on(&seen).await;
        }
    }

    /// Stores and trusts the cluster's CAs. Once the new CA issues certificates, renews this node's certificate from
    /// it.
    fn follow_authorities(&self, credentials: &Credentials, seen: &Seen) -> Result<(), Box<dyn std::error::Error>> {
        let tls = &credentials.tls;
        if !tls.trusts(&seen.trusted) {
            self.files.store_cas(&seen.trusted)?;
            tls.trust(&seen.trusted)?;
            tracing::info!(authorities = seen.trusted.len(), "the trusted CAs have changed");
        }
        if seen.authority.as_ref().is_some_and(|row| row.issues)
            && seen.trusted.first().and_then(CaPin::of) != tls.presented_by()
        {
            credentials.renew(self.true_time())?;
            tracing::info!("the peer certificate was renewed from the new CA");
        }
        Ok(())
    }

    /// Fetches the new cluster key and stores it next to the old one. Once the rotation has finished, it replaces the
    /// old one.
    async fn follow_key(&self, seen: &Seen) -> Result<(), crate::trust::FileError> {
        let held = self.sealer.cluster_key();
        let Some(row) = &seen.key else {
            let made = *self.new_key.lock();
            let begins = |held: &ClusterKey| made.is_some_and(|(id, at)| id != held.id() && at.elapsed() < BEGINNING);
            if let Some(held) = held.filter(|held| !begins(held)) {
                return tokio::task::block_in_place(|| self.files.settle_keys(&held));
            }
            return Ok(());
        };
        let right = |key: &ClusterKey| key.id().0 == row.cluster_key.as_slice();
        if seen.authority.is_some() || held.is_some_and(|held| right(&held)) {
            return Ok(());
        }
        let kept = tokio::task::block_in_place(|| self.files.load_keys())?.into_iter().find(right);
        let key = if let Some(key) = kept {
            key
        } else {
            let Some(key) = self.fetch_key(row).await.filter(right) else { return Ok(()) };
            tokio::task::block_in_place(|| self.files.store_next_key(&key))?;
            key
        };
        let opened = || -> Option<()> {
            let kv = self.shared.view().ok()?;
            let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
            self.sealer.unseal(key, &view).ok()?.ok()
        };
        if opened().is_some() {
            tracing::info!("this node has the new cluster key");
        }
        Ok(())
    }

    /// Requests the new cluster key from the members, starting with the one that generated it.
    async fn fetch_key(&self, row: &RotationRow) -> Option<ClusterKey> {
        let mut members = self.members();
        members.retain(|(id, _)| *id != self.node);
        members.sort_by_key(|(id, _)| *id != row.holder);
        for (id, peer) in members {
            let mut client = self.client(id, &peer.address);
            let request = proto::ClusterKeyRequest { id: row.cluster_key.clone() };
            let answer = tokio::time::timeout(KEY_WAIT, client.cluster_key(request)).await;
            if let Ok(Ok(answer)) = answer {
                let bytes = Zeroizing::new(answer.into_inner().key);
                return ClusterKey::from_bytes(&bytes);
            }
        }
        None
    }

    /// Returns the new cluster key to a member, if this node has it and the CA is not being rotated.
    pub(crate) fn give_key(&self, request: &proto::ClusterKeyRequest) -> Result<proto::ClusterKeyResponse, Status> {
        let seen = self.seen_here().ok_or_else(|| Status::unavailable("the state cannot be read"))?;
        let rotating = seen.key.is_some_and(|row| row.cluster_key == request.id) && seen.authority.is_none();
        if !rotating {
            return Err(Status::failed_precondition("that key is not being distributed now"));
        }
        let keys = tokio::task::block_in_place(|| self.files.load_keys());
        let keys = keys.map_err(|_| Status::unavailable("this node's keys cannot be read"))?;
        let key = keys.iter().find(|key| key.id().0 == request.id.as_slice());
        let key = key.ok_or_else(|| Status::unavailable("this node does not have that key"))?;
        Ok(proto::ClusterKeyResponse { key: key.expose().to_vec() })
    }

    /// Records this node's progress in the rotations.
    async fn note(&self, credentials: &Credentials, seen: &Seen) {
        if !seen.rotates() {
            return;
        }
        let mine = ConfirmationRow {
            cluster_key: self.sealer.cluster_key().map(|key| key.id().0.to_vec()).unwrap_or_default(),
            trusts: credentials.tls.trusted_pins().iter().map(|pin| pin.0.to_vec()).collect(),
            presents: credentials.tls.presented_by().map(|pin| pin.0.to_vec()).unwrap_or_default(),
        };
        if mine == seen.noted {
            return;
        }
        let request = Self::trust_request();
        let noted = self.inside.transact(&request, |tx| {
            let news = rotation::confirm(tx, self.node, &mine)?;
            Ok(if news { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
        });
        if let Err(error) = noted.await {
            tracing::debug!(%error, "rotation progress not recorded yet");
        }
    }

    /// As the leader, takes the next step if all nodes are ready for it.
    async fn go_on(&self, seen: &Seen) {
        let request = Self::trust_request();
        let commit = |did: bool| if did { TxDecision::Commit(did) } else { TxDecision::NoWrite(did) };
        let done = if seen.authority.is_some() && seen.ready {
            let advance = self.inside.transact(&request, |tx| {
                let nodes = nodes::present_nodes(tx)?;
                rotation::advance_authority(tx, &nodes).map(commit)
            });
            advance.await
        } else if seen.key.is_some() && seen.ready {
            let Some((number, wrapping)) = self.next_data_key() else { return };
            let end = self.inside.transact(&request, |tx| {
                let nodes = nodes::present_nodes(tx)?;
                rotation::end_key(tx, &nodes, number, &wrapping).map(commit)
            });
            end.await
        } else if seen.reseal {
            let reseal = self.inside.transact(&request, |tx| {
                cluster_record::reseal(tx)?;
                Ok(TxDecision::Commit(true))
            });
            reseal.await
        } else {
            return;
        };
        match done {
            Ok(done) if done.answer => tracing::info!("a rotation advanced by one step"),
            Ok(_) => {}
            Err(error) => tracing::warn!(%error, "a rotation step failed and will be retried"),
        }
    }

    fn next_data_key(&self) -> Option<(u32, keyring::Wrapping)> {
        let fill = |buffer: &mut [u8]| self.env.fill_random(buffer);
        let kv = self.shared.view().ok()?;
        let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
        let number = keyring::next_number(&view).ok()?;
        let key = DataKey::generate(number, &fill);
        keyring::wrapped(&key, &*self.sealer.cluster_key()?, &fill).ok().map(|wrapping| (number, wrapping))
    }

    /// Generates new key material. The new cluster key is stored in this node's key file when this returns.
    pub(super) async fn fresh(&self, cx: &Request, with_key: bool) -> Result<Fresh, ClusterError> {
        let fill = |buffer: &mut [u8]| self.env.fill_random(buffer);
        let held = self.sealer.cluster_key().ok_or(StoreError::Sealed)?;
        let now = Timestamp(u64::try_from(self.env.wall_ms()).unwrap_or_default());
        let authority = ClusterCa::generate(self.id, now, self.env.random_id()).map_err(stopped)?;
        let key = if with_key { ClusterKey::generate(&fill) } else { (*held).clone() };
        let looked = self.store.view(cx, Freshness::Linearizable, |view| {
            let wrappings = if with_key { keyring::wrapped_again(view, &held, &key, &fill)? } else { Ok(Vec::new()) };
            Ok((earlier_keys::all(view)?, wrappings, rotation::running(view, What::ClusterKey)?))
        });
        let (mut earlier, wrappings, running) = looked.await?.answer;
        let wrappings = wrappings.map_err(stopped)?;
        if !with_key {
            return Ok(Fresh { held, key, given_up: None, earlier, wrappings, authority });
        }
        let given_up = match running {
            Some(row) if row.cluster_key != held.id().0 => self.key_of(&row).await,
            _ => None,
        };
        let replaced: Vec<ClusterKey> = std::iter::once(&*held).chain(&given_up).cloned().collect();
        earlier.retain(|key| replaced.iter().all(|replaced| replaced.id() != key.id()));
        let earlier = replaced.into_iter().chain(earlier).collect();
        *self.new_key.lock() = Some((key.id(), Instant::now()));
        // This can run on the caller's runtime, and must not write after the shutdown has unlocked the data directory.
        let stored = self.tasks.run(async { tokio::task::block_in_place(|| self.files.store_next_key(&key)) });
        stored.await.ok_or(StoreError::Stopped)?.map_err(stopped)?;
        Ok(Fresh { held, key, given_up, earlier, wrappings, authority })
    }

    /// Returns the new key of a rotation, from this node's files or from another member.
    async fn key_of(&self, row: &RotationRow) -> Option<ClusterKey> {
        let right = |key: &ClusterKey| key.id().0 == row.cluster_key.as_slice();
        let kept = tokio::task::block_in_place(|| self.files.load_keys()).unwrap_or_default().into_iter().find(right);
        if kept.is_some() { kept } else { self.fetch_key(row).await.filter(right) }
    }

    /// Starts a rotation of the cluster key, as part of a larger transaction.
    fn begin_key(&self, tx: &mut raft_store_core::Tx<'_>, fresh: &Fresh) -> Result<(), Abort> {
        if let Some(key) = &fresh.given_up {
            earlier_keys::remember(tx, key)?;
        }
        rotation::begin_key(tx, &fresh.held, fresh.key.id(), self.node, &fresh.wrappings)
    }

    /// Starts rotations of both the CA and the cluster key, as part of a larger transaction.
    pub(super) fn begin_both(
        &self,
        tx: &mut raft_store_core::Tx<'_>,
        fresh: &Fresh,
    ) -> Result<Result<(), rotation::UnderWay>, Abort> {
        if let Err(under_way) = rotation::begin_authority(tx, &fresh.authority)? {
            return Ok(Err(under_way));
        }
        self.begin_key(tx, fresh)?;
        Ok(Ok(()))
    }

    pub(super) fn bundle_of(&self, fresh: Fresh) -> Result<Bundle, ClusterError> {
        let Fresh { key: cluster_key, earlier, authority: ca, .. } = fresh;
        let created = self.shared.clock.now();
        RecoveryBundle { cluster: self.id, created, cluster_key, earlier, ca }.to_text().map_err(stopped)
    }

    /// Starts a rotation of the cluster key.
    pub(super) async fn rotate_key_here(&self, cx: &Request) -> Result<Bundle, ClusterError> {
        let _one = self.changing().await?;
        let fresh = self.fresh(cx, true).await?;
        let begun = self.store.transact(cx, |tx| {
            self.begin_key(tx, &fresh)?;
            Ok(TxDecision::Commit(rotation::lasting(tx)?))
        });
        let authority = begun.await?.answer.ok_or(StoreError::Stopped)?;
        self.bundle_of(Fresh { authority, ..fresh })
    }

    /// Starts a rotation of the CA.
    pub(super) async fn rotate_authority_here(&self, cx: &Request) -> Result<Bundle, ClusterError> {
        let _one = self.changing().await?;
        let fresh = self.fresh(cx, false).await?;
        let begun = self.store.transact(cx, |tx| {
            let begun = rotation::begin_authority(tx, &fresh.authority)?;
            Ok(if begun.is_ok() { TxDecision::Commit(begun) } else { TxDecision::NoWrite(begun) })
        });
        begun.await?.answer.map_err(|_| ClusterError::Unsafe(UNDER_WAY.to_owned()))?;
        self.bundle_of(fresh)
    }

    /// Lets the rotations continue without the unresponsive nodes that they are waiting for. Returns those nodes.
    pub(super) async fn finish_rotations(&self, cx: &Request) -> Result<Vec<NodeId>, ClusterError> {
        let waiting: std::collections::BTreeSet<u64> =
            self.rotations().into_iter().flat_map(|rotation| rotation.waiting_for).map(|node| node.0).collect();
        let gone: Vec<u64> = waiting.into_iter().filter(|node| !self.alive(*node)).collect();
        if gone.is_empty() {
            let why = "no rotation is waiting for an unresponsive node".to_owned();
            return Err(ClusterError::Unsafe(why));
        }
        let left = self.store.transact(cx, |tx| {
            let any = rotation::leave_behind(tx, &gone)?;
            Ok(if any { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
        });
        left.await?;
        Ok(gone.into_iter().map(NodeId).collect())
    }

    /// Returns whether the CA is being rotated, according to this replica.
    pub(super) fn rotates_authority(&self) -> bool {
        self.seen_here().is_some_and(|seen| seen.authority.is_some())
    }

    /// Returns the rotations in progress, according to this replica.
    pub(super) fn rotations(&self) -> Vec<RotationStatus> {
        let look = || -> Option<Vec<RotationStatus>> {
            let kv = self.shared.view().ok()?;
            let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
            let nodes = nodes::present_nodes(&view).ok()?;
            let mut out = Vec::new();
            for what in [What::Authority, What::ClusterKey] {
                let Some(row) = rotation::running(&view, what).ok()? else { continue };
                let stage = match (what, row.issues) {
                    (What::ClusterKey, _) => "every node keeps the new key",
                    (What::Authority, false) => "every node trusts both",
                    (What::Authority, true) => "every node gets a certificate of the new one",
                };
                let waiting = rotation::awaited(&view, what, &row, &nodes).ok()?;
                out.push(RotationStatus {
                    what: what.name().to_owned(),
                    stage: stage.to_owned(),
                    since: Timestamp(row.since_ms),
                    waiting_for: waiting.into_iter().map(NodeId).collect(),
                });
            }
            Some(out)
        };
        look().unwrap_or_default()
    }
}

/// The error message when a CA rotation cannot start.
pub(super) const UNDER_WAY: &str = "the CA is being rotated and the new one already issues certificates: wait for \
    that rotation to finish, or skip the nodes that it is waiting for (woadctl cluster finish-rotation)";
