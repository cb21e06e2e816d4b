//! Rotation of the cluster key and the CA: the steps of each node and of the leader (docs/internals/store.md, rule 22).

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::cluster::{ClusterError, RotationStatus};
use raft_store_core::{AbortError, Freshness, NodeId, StoreError, StoreRequest, Timestamp, TxDecision, View};
use rustls_pki_types::CertificateDer;
use tokio::time::Instant;
use tonic::Status;
use zeroize::Zeroizing;

use super::{Cluster, nodes};
use crate::certificate_renewal::PeerCredentials;
use crate::proto;
use crate::trust::keyring::{self, DataKey};
use crate::trust::rotation::{self, ConfirmationRow, RotationRow, RotationTarget};
use crate::trust::{CaPin, ClusterCa, ClusterKey, RecoveryBundle, cluster_record, earlier_keys};

/// Time limit for a read of the state and for a step.
const STEP_TIMEOUT: Duration = Duration::from_secs(2);

/// How long a new cluster key is kept although the state shows no rotation. This exceeds the time that the transaction
/// starting a rotation can take. If the key were deleted, no node would have it when the rotation starts.
const NEW_KEY_GRACE: Duration = Duration::from_secs(30);

/// The printable recovery bundle. A secret.
pub(super) type RecoveryBundleText = Zeroizing<String>;

/// The rotations recorded in the replicated state.
struct RotationState {
    trusted_cas: Vec<CertificateDer<'static>>,
    key: Option<RotationRow>,
    ca: Option<RotationRow>,
    confirmation: ConfirmationRow,
    /// Whether all nodes are ready for the leader's next step.
    ready: bool,
    /// Whether the CA's key is sealed with a data key that is no longer used for sealing.
    needs_reseal: bool,
}

impl RotationState {
    fn load(view: &View<'_>, node: u64, sealing: Option<u32>) -> Result<Self, AbortError> {
        let key = rotation::find_in_progress(view, RotationTarget::ClusterKey)?;
        let ca = rotation::find_in_progress(view, RotationTarget::Ca)?;
        let nodes = nodes::current_node_ids(view)?;
        let current = match (&ca, &key) {
            (Some(row), _) => Some((RotationTarget::Ca, row)),
            (None, Some(row)) => Some((RotationTarget::ClusterKey, row)),
            (None, None) => None,
        };
        let ready = match current {
            Some((kind, row)) => rotation::pending_nodes(view, kind, row, &nodes)?.is_empty(),
            None => false,
        };
        let reseal = match sealing {
            Some(sealing) if current.is_none() => cluster_record::needs_reseal(view, sealing)?,
            _ => false,
        };
        let recorded = rotation::load_confirmation(view, node)?;
        Ok(Self {
            trusted_cas: rotation::trusted_cas(view)?,
            key,
            ca,
            confirmation: recorded,
            ready,
            needs_reseal: reseal,
        })
    }

    const fn is_rotating(&self) -> bool {
        self.key.is_some() || self.ca.is_some()
    }

    fn has_skipped(&self, node: u64) -> bool {
        self.key.iter().chain(&self.ca).any(|row| row.skipped_nodes.contains(&node))
    }
}

/// The cluster key that a rotation's material contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClusterKeyChoice {
    GenerateNew,
    KeepCurrent,
}

/// The key material for a new rotation, generated before its transaction.
pub(super) struct RotationMaterial {
    /// The current cluster key.
    current_key: Arc<ClusterKey>,
    new_key: ClusterKey,
    /// The key of an unfinished rotation that this one supersedes. Nodes that already had it have sealed backups with
    /// it.
    abandoned_key: Option<ClusterKey>,
    /// The previous keys that the new recovery bundle also contains.
    previous_keys: Vec<ClusterKey>,
    wrappings: Vec<(u32, keyring::WrappedKey)>,
    ca: ClusterCa,
}

fn rotation_error(error: impl std::fmt::Display) -> ClusterError {
    tracing::error!(%error, "failed to start a rotation");
    ClusterError::Unsafe(error.to_string())
}

impl Cluster {
    fn trust_request() -> StoreRequest {
        StoreRequest { id: "trust".to_owned(), timeout: STEP_TIMEOUT }
    }

    fn local_rotation_state(&self) -> Option<RotationState> {
        let kv = self.shared.view().ok()?;
        let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
        RotationState::load(&view, self.node, self.sealer.sealing_key_id()).ok()
    }

    /// Brings this node's trusted CAs and cluster key in line with the replicated state. A cheap local read shows
    /// whether there is anything to do. If so, a linearizable read decides what, because a replica that is catching up
    /// still shows old rotations.
    pub(crate) async fn sync_trust(&self, credentials: &PeerCredentials) {
        let Some(local) = self.local_rotation_state().filter(|state| !state.trusted_cas.is_empty()) else { return };
        let idle = !local.is_rotating()
            && !local.needs_reseal
            && credentials.tls.trusts_exactly(&local.trusted_cas)
            && !self.files.has_next_key();
        if idle {
            return;
        }
        let request = Self::trust_request();
        let read = self.internal_store.view(&request, Freshness::Linearizable, |view| {
            RotationState::load(view, self.node, self.sealer.sealing_key_id())
        });
        let Ok(state) = read.await.map(|committed| committed.value) else { return };
        if state.trusted_cas.is_empty() {
            return;
        }
        if let Err(error) = tokio::task::block_in_place(|| self.sync_cas(credentials, &state)) {
            tracing::error!(%error, "failed to install the cluster's CA certificates");
            return;
        }
        if let Err(error) = self.sync_cluster_key(&state).await {
            tracing::error!(%error, "failed to store the new cluster key; the rotation waits for this node");
            return;
        }
        self.confirm_rotation_progress(credentials, &state).await;
        if self.raft.as_leader().is_ok() {
            self.advance_rotation(&state).await;
        }
    }

    /// Stores and trusts the cluster's CAs. Once the new CA issues certificates, renews this node's certificate from
    /// it.
    fn sync_cas(&self, credentials: &PeerCredentials, state: &RotationState) -> Result<(), Box<dyn std::error::Error>> {
        let tls = &credentials.tls;
        if !tls.trusts_exactly(&state.trusted_cas) {
            self.files.store_cas(&state.trusted_cas)?;
            tls.set_trusted_cas(&state.trusted_cas)?;
            tracing::info!(authorities = state.trusted_cas.len(), "the trusted CAs have changed");
        }
        if state.ca.as_ref().is_some_and(|row| row.is_issuing)
            && state.trusted_cas.first().and_then(CaPin::from_certificate) != tls.issuer_pin()
        {
            credentials.renew(self.corrected_wall_time())?;
            tracing::info!("the peer certificate was renewed from the new CA");
        }
        Ok(())
    }

    /// Fetches the new cluster key and stores it next to the old one. Once the rotation has finished, it replaces the
    /// old one.
    async fn sync_cluster_key(&self, state: &RotationState) -> Result<(), crate::trust::KeyFileError> {
        let current_key = self.sealer.cluster_key();
        let Some(row) = &state.key else {
            let generated = *self.new_key.lock();
            let is_rotation_starting = |current_key: &ClusterKey| {
                generated
                    .is_some_and(|(id, generated_at)| id != current_key.id() && generated_at.elapsed() < NEW_KEY_GRACE)
            };
            if let Some(current_key) = current_key.filter(|current_key| !is_rotation_starting(current_key)) {
                return tokio::task::block_in_place(|| self.files.finalise_keys(&current_key));
            }
            return Ok(());
        };
        let is_new_key = |key: &ClusterKey| key.id().0 == row.cluster_key_id.as_slice();
        if state.ca.is_some() || current_key.is_some_and(|current_key| is_new_key(&current_key)) {
            return Ok(());
        }
        let stored = tokio::task::block_in_place(|| self.files.load_keys())?.into_iter().find(is_new_key);
        let key = if let Some(key) = stored {
            key
        } else {
            let Some(key) = self.fetch_key(row).await.filter(is_new_key) else { return Ok(()) };
            tokio::task::block_in_place(|| self.files.store_next_key(&key))?;
            key
        };
        let unseal = || -> Option<()> {
            let kv = self.shared.view().ok()?;
            let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
            self.sealer.unseal(key, &view).ok()?.ok()
        };
        if unseal().is_some() {
            tracing::info!("this node has the new cluster key");
        }
        Ok(())
    }

    /// Requests the new cluster key from the members, starting with the one that generated it.
    async fn fetch_key(&self, row: &RotationRow) -> Option<ClusterKey> {
        let mut members = self.members();
        members.retain(|(id, _)| *id != self.node);
        members.sort_by_key(|(id, _)| *id != row.key_holder_node);
        for (id, peer) in members {
            let mut client = self.client(id, &peer.address);
            let request = proto::ClusterKeyRequest { id: row.cluster_key_id.clone() };
            let timeout = self.channels.timeouts.for_peer(id).call;
            let response = tokio::time::timeout(timeout, client.cluster_key(request)).await;
            if let Ok(Ok(response)) = response {
                let bytes = Zeroizing::new(response.into_inner().key);
                return ClusterKey::from_bytes(&bytes);
            }
        }
        None
    }

    /// Returns the new cluster key to a member, if this node has it and the CA is not being rotated.
    pub(crate) fn handle_key_request(
        &self,
        request: &proto::ClusterKeyRequest,
    ) -> Result<proto::ClusterKeyResponse, Status> {
        let state = self.local_rotation_state().ok_or_else(|| Status::unavailable("the state cannot be read"))?;
        let rotating = state.key.is_some_and(|row| row.cluster_key_id == request.id) && state.ca.is_none();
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
    async fn confirm_rotation_progress(&self, credentials: &PeerCredentials, state: &RotationState) {
        if !state.is_rotating() {
            return;
        }
        let confirmation = ConfirmationRow {
            cluster_key: self.sealer.cluster_key().map_or_default(|key| key.id().0.to_vec()),
            trusted_pins: credentials.tls.trusted_pins().iter().map(|pin| pin.0.to_vec()).collect(),
            issuer_pin: credentials.tls.issuer_pin().map_or_default(|pin| pin.0.to_vec()),
        };
        if confirmation == state.confirmation && !state.has_skipped(self.node) {
            return;
        }
        let request = Self::trust_request();
        let recorded = self.internal_store.transact(&request, |tx| {
            let changed = rotation::confirm(tx, self.node, &confirmation)?;
            Ok(if changed { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
        });
        if let Err(error) = recorded.await {
            tracing::debug!(%error, "rotation progress not recorded yet");
        }
    }

    /// As the leader, takes the next step if all nodes are ready for it.
    async fn advance_rotation(&self, state: &RotationState) {
        let request = Self::trust_request();
        let commit_if_changed =
            |changed: bool| if changed { TxDecision::Commit(changed) } else { TxDecision::NoWrite(changed) };
        let step_result = if state.ca.is_some() && state.ready {
            // A removal relies on the phase that it has read, and holds this lock on the leader.
            let Ok(_change_lock) = self.lock_changes().await else { return };
            if self.raft.as_leader().is_err() {
                return;
            }
            let advance = self.internal_store.transact(&request, |tx| {
                let nodes = nodes::current_node_ids(tx)?;
                rotation::advance_ca_rotation(tx, &nodes).map(commit_if_changed)
            });
            advance.await
        } else if state.key.is_some() && state.ready {
            let Some((number, wrapping)) = self.generate_data_key() else { return };
            let end = self.internal_store.transact(&request, |tx| {
                let nodes = nodes::current_node_ids(tx)?;
                rotation::finish_key_rotation(tx, &nodes, number, &wrapping).map(commit_if_changed)
            });
            end.await
        } else if state.needs_reseal {
            let reseal = self.internal_store.transact(&request, |tx| {
                cluster_record::reseal(tx)?;
                Ok(TxDecision::Commit(true))
            });
            reseal.await
        } else {
            return;
        };
        match step_result {
            Ok(committed) if committed.value => tracing::info!("a rotation advanced by one step"),
            Ok(_) => {}
            Err(error) => tracing::warn!(%error, "a rotation step failed and will be retried"),
        }
    }

    fn generate_data_key(&self) -> Option<(u32, keyring::WrappedKey)> {
        let fill_random = |buffer: &mut [u8]| self.env.fill_random(buffer);
        let kv = self.shared.view().ok()?;
        let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
        let number = keyring::next_key_id(&view).ok()?;
        let key = DataKey::generate(number, &fill_random);
        keyring::wrap_key(&key, &*self.sealer.cluster_key()?, &fill_random).ok().map(|wrapping| (number, wrapping))
    }

    /// Generates new key material. The new cluster key is stored in this node's key file when this returns.
    pub(super) async fn generate_rotation_material(
        &self,
        cx: &StoreRequest,
        key_choice: ClusterKeyChoice,
    ) -> Result<RotationMaterial, ClusterError> {
        let with_key = key_choice == ClusterKeyChoice::GenerateNew;
        let fill_random = |buffer: &mut [u8]| self.env.fill_random(buffer);
        let current_key = self.sealer.cluster_key().ok_or(StoreError::Sealed)?;
        let now = Timestamp(u64::try_from(self.env.wall_ms()).unwrap_or_default());
        let ca = ClusterCa::generate(self.id, now, self.env.random_id()).map_err(rotation_error)?;
        let key = if with_key { ClusterKey::generate(&fill_random) } else { (*current_key).clone() };
        let read = self.store.view(cx, Freshness::Linearizable, |view| {
            let wrappings =
                if with_key { keyring::rewrap_all(view, &current_key, &key, &fill_random)? } else { Ok(Vec::new()) };
            Ok((earlier_keys::list(view)?, wrappings, rotation::find_in_progress(view, RotationTarget::ClusterKey)?))
        });
        let (mut previous_keys, wrappings, running) = read.await?.value;
        let wrappings = wrappings.map_err(rotation_error)?;
        if !with_key {
            return Ok(RotationMaterial {
                current_key,
                new_key: key,
                abandoned_key: None,
                previous_keys,
                wrappings,
                ca,
            });
        }
        let abandoned_key = match running {
            Some(row) if row.cluster_key_id != current_key.id().0 => self.find_rotation_key(&row).await,
            _ => None,
        };
        let replaced: Vec<ClusterKey> = std::iter::once(&*current_key).chain(&abandoned_key).cloned().collect();
        previous_keys.retain(|key| replaced.iter().all(|replaced| replaced.id() != key.id()));
        let previous_keys = replaced.into_iter().chain(previous_keys).collect();
        *self.new_key.lock() = Some((key.id(), Instant::now()));
        // This can run on the caller's runtime, and must not write after the shutdown has unlocked the data directory.
        let stored = self.tasks.run(async { tokio::task::block_in_place(|| self.files.store_next_key(&key)) });
        stored.await.ok_or(StoreError::Stopped)?.map_err(rotation_error)?;
        Ok(RotationMaterial { current_key, new_key: key, abandoned_key, previous_keys, wrappings, ca })
    }

    /// Returns the new key of a rotation, from this node's files or from another member.
    async fn find_rotation_key(&self, row: &RotationRow) -> Option<ClusterKey> {
        let is_new_key = |key: &ClusterKey| key.id().0 == row.cluster_key_id.as_slice();
        let stored =
            tokio::task::block_in_place(|| self.files.load_keys()).unwrap_or_default().into_iter().find(is_new_key);
        if stored.is_some() { stored } else { self.fetch_key(row).await.filter(is_new_key) }
    }

    /// Starts a rotation of the cluster key, as part of a larger transaction.
    fn begin_key_rotation(
        &self,
        tx: &mut raft_store_core::Tx<'_>,
        material: &RotationMaterial,
    ) -> Result<(), AbortError> {
        if let Some(key) = &material.abandoned_key {
            earlier_keys::archive(tx, key)?;
        }
        rotation::begin_key_rotation(tx, &material.current_key, material.new_key.id(), self.node, &material.wrappings)
    }

    /// Starts rotations of both the CA and the cluster key, as part of a larger transaction.
    pub(super) fn begin_key_and_ca_rotation(
        &self,
        tx: &mut raft_store_core::Tx<'_>,
        material: &RotationMaterial,
    ) -> Result<Result<(), rotation::RotationInProgressError>, AbortError> {
        if let Err(in_progress) = rotation::begin_ca_rotation(tx, &material.ca)? {
            return Ok(Err(in_progress));
        }
        self.begin_key_rotation(tx, material)?;
        Ok(Ok(()))
    }

    pub(super) fn build_recovery_bundle(&self, material: RotationMaterial) -> Result<RecoveryBundleText, ClusterError> {
        let RotationMaterial { new_key: cluster_key, previous_keys, ca, .. } = material;
        let created_at = self.shared.clock.now();
        RecoveryBundle { cluster: self.id, created_at, cluster_key, earlier_keys: previous_keys, ca }
            .to_text()
            .map_err(rotation_error)
    }

    /// Starts a rotation of the cluster key.
    pub(super) async fn start_key_rotation(&self, cx: &StoreRequest) -> Result<RecoveryBundleText, ClusterError> {
        let _change_lock = self.lock_changes().await?;
        let material = self.generate_rotation_material(cx, ClusterKeyChoice::GenerateNew).await?;
        let started = self.store.transact(cx, |tx| {
            self.begin_key_rotation(tx, &material)?;
            Ok(TxDecision::Commit(rotation::load_final_ca(tx)?))
        });
        let ca = started.await?.value.ok_or(StoreError::Stopped)?;
        self.build_recovery_bundle(RotationMaterial { ca, ..material })
    }

    /// Starts a rotation of the CA.
    pub(super) async fn start_ca_rotation(&self, cx: &StoreRequest) -> Result<RecoveryBundleText, ClusterError> {
        let _change_lock = self.lock_changes().await?;
        let material = self.generate_rotation_material(cx, ClusterKeyChoice::KeepCurrent).await?;
        let started = self.store.transact(cx, |tx| {
            let started = rotation::begin_ca_rotation(tx, &material.ca)?;
            Ok(if started.is_ok() { TxDecision::Commit(started) } else { TxDecision::NoWrite(started) })
        });
        started.await?.value.map_err(|_| ClusterError::Unsafe(CA_ROTATION_IN_PROGRESS.to_owned()))?;
        self.build_recovery_bundle(material)
    }

    /// Returns whether the CA is being rotated, according to this replica.
    pub(super) fn is_rotating_ca(&self) -> bool {
        self.local_rotation_state().is_some_and(|state| state.ca.is_some())
    }

    /// Returns the rotations in progress, according to this replica.
    pub(super) fn rotations(&self) -> Vec<RotationStatus> {
        let load = || -> Option<Vec<RotationStatus>> {
            let kv = self.shared.view().ok()?;
            let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
            let nodes = nodes::current_node_ids(&view).ok()?;
            let mut out = Vec::new();
            for kind in [RotationTarget::Ca, RotationTarget::ClusterKey] {
                let Some(row) = rotation::find_in_progress(&view, kind).ok()? else { continue };
                // These are released values of the status API.
                let stage = match (kind, row.is_issuing) {
                    (RotationTarget::ClusterKey, _) => "every node keeps the new key",
                    (RotationTarget::Ca, false) => "every node trusts both",
                    (RotationTarget::Ca, true) => "every node gets a certificate of the new one",
                };
                let waiting = rotation::pending_nodes(&view, kind, &row, &nodes).ok()?;
                out.push(RotationStatus {
                    subject: kind.name().to_owned(),
                    stage: stage.to_owned(),
                    started_at: Timestamp(row.started_ms),
                    waiting_for: waiting.into_iter().map(NodeId).collect(),
                });
            }
            Some(out)
        };
        load().unwrap_or_default()
    }
}

/// The error message when a CA rotation cannot start.
pub(super) const CA_ROTATION_IN_PROGRESS: &str = "the CA is being rotated and the new one already issues certificates: wait for \
    that rotation to finish, or skip the nodes that it is waiting for (woadctl cluster finish-rotation)";
